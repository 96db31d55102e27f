// Package process is the harness for tests that run the real program. Use it for signals, files, TLS and exit codes.
// Protocol scenarios belong in test/cluster or test/story, where time is virtual.
//
//	func TestMain(m *testing.M) { os.Exit(process.Main(m)) }
//
//	func TestLeaderDies(t *testing.T) {
//		n := process.Start(t, process.Options{Sites: process.ThreeSites()})
//		load := n.StartLoad()
//		load.AwaitReceipts(20)
//		leader := n.Leader()
//		n.Kill(leader)
//		load.AwaitReceipts(20)
//		n.Start(leader)
//		load.WantKept()
//		n.As("auditor", "query", "money", "entity-1").Want(0, "entity-1")
//	}
//
// [Runner] runs commands and background processes. [Found], [Open] and [New] make a [Network] of validators. Every
// process ends with its test.
//
// # Actions and waits
//
// An action returns when it has taken effect: after [Network.Start] the validator serves and has exchanged reports with
// its running peers, after [Network.Kill] it is gone, and after [Network.Remove] no running peer admits it. Tests wait
// for progress, with [Await] or [Load.AwaitReceipts]. The only wait for a fixed time is [HoldFault].
//
// # Elections
//
// Use one validator unless the test is about replication. Several validators get [LongLease], so that a busy machine
// does not depose their leader. [Network.Start] and [Network.Leader] record the leader and its term. Stopping, killing,
// pausing or removing the leader or its majority asks for an election, and so does [Network.ExpectElection]. Any other
// election is a lost precondition. The harness looks for one before each fault, in [Network.Leader], before it reports
// a failed command or wait, and at the end of the test.
//
// # Two kinds of failure
//
// A lost receipt, a divergence, a panic, a data race or a failed assertion fails the test, which is never run again.
// The log of every process is checked when the test ends. A test that only lost a precondition is skipped, and [Main]
// runs it once more and prints that it did: see [LostPrecondition].
//
// # Environment
//
// CARBONLEDGER_TEST_PROGRAM is the absolute path of a program to test in place of a new build. Give -count=1 with it,
// because the test cache does not know the file. CARBONLEDGER_TEST_RETRIES names a file that gets a line for each test
// that was run again, because "go test" hides the output of a package that passes.
package process
