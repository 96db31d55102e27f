package node

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"carbonledger/consensus"
	"carbonledger/consensus/raftlog"
	"carbonledger/consensus/snapshots"
	"carbonledger/genesis"
	"carbonledger/internal/bug"
	"carbonledger/internal/clockconfirm"
	"carbonledger/internal/fdlimit"
	"carbonledger/internal/signer"
	"carbonledger/node/api"
	"carbonledger/node/datadir"
	"carbonledger/node/internal/chainkeeper"
	"carbonledger/node/internal/filetree"
	"carbonledger/node/publish"
	"carbonledger/node/readlog"
	"carbonledger/node/secure"
	"carbonledger/p2p"
	"carbonledger/state"
	"carbonledger/state/disk"
	"carbonledger/tx"
)

// Node is a running validator.
type Node struct {
	config Config
	log    *slog.Logger

	dir   *datadir.Dir
	reads *readlog.Log
	// backupReads fetches the backup's copies of the read logs, which record confidential reads; nil without a backup.
	backupReads *fileSource
	backup      backupWatch
	voided      *voidedImport
	// signer is the external program that holds private keys. It is nil if Config.Signer is empty.
	signer *signer.Program
	// certificate selects the TLS certificate that the node presents on its API, HTTP and metrics ports.
	certificate   secure.CertificateFunc
	host          *p2p.Host
	raftLog       *raftlog.Store
	snapshots     *snapshots.Store
	consensus     *consensus.Node
	chain         *chainkeeper.Keeper
	api           *api.Server
	metrics       *metrics
	metricsServer *http.Server
	// metricsListener is the listener of the Prometheus page. It is nil if Config.MetricsListen is empty.
	metricsListener net.Listener
	// publisher publishes the transparency log. It is nil if the network has no log, or if a forced recovery has left
	// this node out.
	publisher *publish.Publisher
	// http serves the JSON API and the transparency log. It is nil if Config.HTTPListen is empty.
	http         *http.Server
	httpListener net.Listener

	// refounding is the latest forced recovery that this node follows, or nil if there was none.
	refounding *genesis.Refounding
	// superseded is the forced recovery by which the network continued without this node, or nil.
	superseded atomic.Pointer[genesis.Refounding]
	recoveryMu sync.Mutex
	recovery   recoveryState
	bugs       bugState
	governors  governorWatch
	// unbalanced is the number of totals that did not balance in the last conservation check of all accounts.
	unbalanced atomic.Int64
	// surveying is held while a client's request polls all validators for warnings, so that one poll runs at a time.
	surveying sync.Mutex
	// serving is set while the API accepts reads.
	serving atomic.Bool

	// failed is closed when the node hits a fatal error, which failure then holds.
	failed   chan struct{}
	failOnce sync.Once
	failure  error
	work     sync.WaitGroup
	stopping chan struct{}
}

// Start opens the data directory and the ports, and starts the validator. If a step fails, it closes what it has
// opened. It does not wait for peers: the node joins consensus as soon as they admit it.
func Start(c Config) (*Node, error) { return StartContext(context.Background(), c) }

// StartContext is like Start, but stops waiting for an external signer when ctx ends. ctx does not stop a running node.
func StartContext(ctx context.Context, c Config) (*Node, error) {
	c.HTTPListen = cmp.Or(c.HTTPListen, c.LogListen)
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if err := errors.Join(c.Check(), c.CheckFiles(), fdlimit.Check()); err != nil {
		return nil, err
	}
	n := &Node{config: c, log: c.Logger, failed: make(chan struct{}), stopping: make(chan struct{}), metrics: newMetrics()}
	if err := n.open(ctx); err != nil {
		return nil, errors.Join(err, n.abort())
	}
	if fdlimit.Limit() < fdlimit.Ample {
		c.Logger.Warn("a low limit of open files restricts client connections: raise it to 65536",
			"limit", fdlimit.Limit(), "connections_per_port", fdlimit.Connections())
	}
	n.run(n.watch)
	n.run(n.keepChain)
	n.run(n.watchRefounding)
	n.run(n.watchWarnings)
	n.run(n.watchBackup)
	n.run(n.importVoided)
	n.run(n.serveSnapshotRequests)
	n.run(func() { n.watchConservation(conservationEvery) })
	n.run(n.serveMetrics)
	n.run(n.serveHTTP)
	n.run(func() {
		if err := n.api.Serve(); err != nil {
			n.fail(err)
		}
	})
	return n, nil
}

// open creates the node's components. It locks the data directory and binds the ports before it starts consensus.
func (n *Node) open(ctx context.Context) (err error) {
	n.recoveryMu.Lock() // reports of a forced recovery must wait for a ledger that can verify them
	defer n.recoveryMu.Unlock()
	n.log.Info("starting: opening the keys and the ledger", "data", n.config.Data, "version", n.config.Version)
	if err := n.openKeys(ctx); err != nil {
		return err
	}
	path := n.config.Genesis
	if path == "" {
		path = n.dir.Genesis()
	}
	document, err := genesis.Read(path)
	if err != nil {
		return err
	}
	founding := document.Founding()
	stored, _ := filetree.Entries(n.dir.RaftLog()) // opening the log reports an error
	if err := n.config.checkIdentity(&founding, n.dir.Validator(), len(stored) == 0); err != nil {
		return err
	}
	if err := n.readRefounding(&founding); err != nil {
		return err
	}
	if err := n.openHost(&founding); err != nil {
		return err
	}
	if n.certificate, err = n.config.certificate(n.dir.Certificate()); err != nil {
		return err
	}
	n.openBackup(founding)
	n.openChain(&founding)
	n.api, err = api.NewServer(api.Config{
		Name: n.dir.Name(), NodeKey: n.nodeKey().Public().Key, Listen: n.config.APIListen, Certificate: n.dir.Certificate(), Logger: n.log,
		GetCertificate: n.certificate, MaxConnections: fdlimit.Connections(), TrustedProxies: n.config.TrustedProxies,
		ExtractsForOldClients: n.config.ExtractsForOldClients, Now: func() time.Time { return n.consensus.Now() },
	}, &backend{n})
	if err != nil {
		return err
	}
	if err := n.openMetrics(); err != nil {
		return err
	}
	if n.reads, err = readlog.Open(readlog.Config{Dir: n.dir.Reads(), Room: n.roomForReads, RoomFor: n.roomForArchive, Now: time.Now, Logger: n.log}); err != nil {
		return err
	}
	n.raftLog, err = raftlog.Open(n.dir.RaftLog(), raftlog.Options{
		OnFailure: n.fail, Logger: n.log, Synced: func(took time.Duration) { n.metrics.fsync.Observe(took.Seconds()) },
	})
	if err != nil {
		return err
	}
	if err := n.openHTTP(); err != nil {
		return err
	}
	if err := n.startConsensus(founding); err != nil {
		return err
	}
	n.log.Info("ledger opened", "height", n.consensus.Ledger().Head().Height)
	if err := n.checkRefounding(); err != nil {
		return err
	}
	if err := n.startPublisher(&founding); err != nil {
		return err
	}
	n.consensus.SetExaminer(examiner{n})
	n.prepareHTTP()
	return nil
}

func sha256Of(b [32]byte) [32]byte { return sha256.Sum256(b[:]) }

func (n *Node) nodeKey() tx.PrivateKey { return n.dir.Keys().Node }

func (n *Node) openHost(f *tx.Founding) error {
	timing, err := n.config.timing()
	if err != nil {
		return err
	}
	listen := n.config.P2PListen
	if len(listen) == 0 {
		listen = []string{n.dir.P2PAddress()}
	}
	n.host, err = p2p.New(p2p.Config{
		Name: n.dir.Name(), Signer: n.nodeKey().Signer(), Listen: listen, Network: networkID(f, n.refounding), Version: state.ProtocolVersion, Logger: n.log,
		OnReport: n.onPeerReport,
		// With the default lease, the extra quarter lets an idle connection outlast one lost probe.
		Silence: 2*timing.Lease + timing.Lease/4,
	})
	if errors.Is(err, syscall.EADDRINUSE) {
		return fmt.Errorf("node: %v is in use: stop the other program, or choose another address with --p2p-listen: %w", listen, err)
	}
	// Many systems resolve their own host name to a loopback address.
	byName := strings.HasPrefix(listen[0], "/dns") && !strings.Contains(listen[0], "/localhost/")
	if err == nil && byName && strings.HasPrefix(n.host.Address(), "/ip4/127.") {
		n.log.Warn("peers on other machines cannot dial this validator: set p2p-listen", "listen", n.host.Address())
	}
	return err
}

func (n *Node) startConsensus(f tx.Founding) error {
	timing, err := n.config.timing()
	if err != nil {
		return err
	}
	if n.snapshots, err = snapshots.Open(nil, n.dir.Snapshots()); err != nil {
		return err
	}
	var introduced []tx.Validator
	introduce, err := n.introduction(&f, &introduced)
	if err != nil {
		return err
	}
	if err := n.prepareDrill(&f); err != nil {
		return err
	}
	n.loadBugState()
	n.consensus, err = consensus.Start(consensus.Config{
		Name: n.dir.Name(), Incarnation: sha256Of(n.dir.Incarnation()), Key: n.nodeKey(), SignerUp: n.signerUp,
		Founding: f, Verifier: tx.NewVerifier(f.Hash), PrimarySite: n.config.PrimarySite,
		StateDir: n.dir.State(), Log: n.raftLog, Snapshots: n.snapshots, Network: n.host, Timing: timing,
		CheckConservation: n.config.CheckConservation,
		OnValidators:      n.setPeers,
		Keeper:            n.chain,
		Introduce:         introduce,
		Refounding:        n.refounding.Operation(),
		Superseded:        n.supersededBy(),
		Now:               n.config.now,
		ClockConfirmed:    n.clockConfirmed,
		FreeDisk:          func() (uint64, error) { return freeDisk(n.dir.Path()) },
		MinFreeDisk:       n.config.MinFreeDisk,
		SnapshotLogBytes:  n.config.MaxRaftLog,
		OnPanic:           n.notePanic,
		BugKnown:          n.bugKnown,
		NoRoutineTrials:   n.config.DrillBug,
		AwaitExaminer:     true,
		Observer:          n.metrics.observer(),
		Logger:            n.log,
	})
	if err == nil {
		n.chain.Attach(n.consensus.Ledger, introduced)
	}
	return n.remedy(err)
}

// clockConfirmed reports whether network time may follow a jump of the system clocks to now, which an operator must
// confirm. The loopback profile always allows it: in a virtual machine, a host that slept looks like a jump.
func (n *Node) clockConfirmed(now time.Time) bool {
	return n.config.Profile == "loopback" || clockconfirm.Take(n.dir.Path(), now)
}

// roomForReads returns an error if free disk space is below Config.MinFreeDisk, to keep the rest for the ledger. The
// read log then records nothing, so reads of confidential data are refused.
func (n *Node) roomForReads() error {
	free, err := freeDisk(n.dir.Path())
	if err == nil && free < n.config.MinFreeDisk {
		err = fmt.Errorf("node: the data directory has %d MiB free, --min-free-disk requires %d", free>>20, n.config.MinFreeDisk>>20)
	}
	return err
}

// roomForArchive reports whether the read r may be recorded, and so served, although disk space is low. Authorized
// reads of log entries may until 32 MiB remain, because archiving those entries is what frees space.
func (n *Node) roomForArchive(r readlog.Read) bool {
	const reserve = 32 << 20
	free, err := freeDisk(n.dir.Path())
	return r.Method == "entries" && r.Allowed && err == nil && free >= reserve
}

// remedy adds repair instructions to err if it reports a panic in a rule or a damaged state directory, which can be
// rebuilt. It returns other errors unchanged: that of a damaged Raft log has its own instructions.
func (n *Node) remedy(err error) error {
	if r, ok := errors.AsType[*bug.Report](err); ok {
		return n.bugRemedy(r)
	}
	if errors.Is(err, disk.ErrDamaged) && strings.Contains(err.Error(), n.dir.State()) {
		return fmt.Errorf("%w; once the disk is repaired, move %s away and start: it is rebuilt from the newest snapshot and the Raft log; if the node stops again, its snapshot has the fault: treat the disk as lost", err, n.dir.State())
	}
	return err
}

// setPeers updates the p2p allow list. Validators that the ledger lists may open every stream. Those known only from an
// introduction (a signed validator-set update) may open only the streams needed to catch up.
func (n *Node) setPeers(listed, introduced []tx.Validator) {
	var peers []p2p.Peer
	own := n.dir.Validator()
	add := func(all []tx.Validator, streams []string) {
		for _, v := range all {
			switch {
			case v.Name != own.Name:
				peers = append(peers, p2p.Peer{Name: v.Name, Key: v.NodeKey, Address: v.Address, Streams: streams})
			case !bytes.Equal(v.TlsKeySha256, own.TlsKeySha256):
				n.log.Warn("the ledger lists a different TLS key for this node: clients will not trust it without a CA certificate; have the ministry set this validator's line again", "line", datadir.FormatLine(own))
			}
		}
	}
	add(listed, nil)
	add(introduced, consensus.IntroducedStreams())
	n.host.SetPeers(peers)
}

// introduction reads the signed validator-set update that --introduce names, and returns nil if there is none. The
// returned function verifies it against trusted validators, and both returns the new set and stores it in list.
func (n *Node) introduction(f *tx.Founding, list *[]tx.Validator) (func([]tx.Validator) ([]tx.Validator, error), error) {
	if n.config.Introduce == "" {
		return nil, nil
	}
	i, err := genesis.ReadIntroduction(n.config.Introduce)
	if err != nil {
		return nil, err
	}
	return func(trusted []tx.Validator) ([]tx.Validator, error) {
		*list, err = i.Current(f.Hash, trusted)
		return *list, err
	}, nil
}

func (n *Node) run(f func()) { n.work.Go(f) }

// servingEvery is how often the node refreshes the readiness that health checks and the API report.
const servingEvery = 200 * time.Millisecond

// watch periodically passes the consensus status to the API and the status log. It fails the node if consensus stops.
func (n *Node) watch() {
	tick := time.NewTicker(servingEvery)
	defer tick.Stop()
	changes := newStatusLog(n.log, time.Now())
	served := sync.OnceFunc(n.clearDiverged)
	for {
		select {
		case <-n.stopping:
			return
		case <-n.consensus.Done():
			n.noteDiverged(n.consensus.Err())
			n.fail(n.remedy(n.consensus.Err()))
			return
		case <-tick.C:
			s := n.consensus.Status()
			changes.update(&s, n.consensus.Ledger().Head().Height, time.Now())
			if s.Serving {
				s.Problem = "" // a ready node's problem is only for operators
				served()
			}
			if s.Removed {
				s.Problem = api.ProblemRemoved
			}
			n.api.SetProblem(s.Problem)
			n.serving.Store(s.Serving)
		}
	}
}

// fail marks the node as permanently failed, and closes the channel of Failed. Only the first error is kept.
func (n *Node) fail(err error) {
	n.failOnce.Do(func() {
		n.failure = err
		close(n.failed)
	})
}

// Failed returns a channel that is closed when the node hits a fatal error, which Err then returns.
func (n *Node) Failed() <-chan struct{} { return n.failed }

// Err returns the node's fatal error, or nil until the channel of Failed is closed.
func (n *Node) Err() error {
	select {
	case <-n.failed:
		return n.failure
	default:
		return nil
	}
}

// Name returns the validator's name.
func (n *Node) Name() string { return n.dir.Name() }

// APIAddress returns the host:port of the gRPC service.
func (n *Node) APIAddress() string { return n.api.Address() }

// P2PAddress returns the multiaddr on which the node listens for other validators.
func (n *Node) P2PAddress() string { return n.host.Address() }

// MetricsAddress returns the host:port of the Prometheus page, or "" if it is not served.
func (n *Node) MetricsAddress() string {
	if n.metricsListener == nil {
		return ""
	}
	return n.metricsListener.Addr().String()
}

// Stop refuses new requests, lets those in progress finish, hands over leadership and closes everything. If ctx ends
// first, it stops waiting and returns an error.
func (n *Node) Stop(ctx context.Context) error {
	close(n.stopping)
	n.api.SetProblem("stopping")
	n.serving.Store(false)
	done := make(chan error, 1)
	go func() {
		drained, cancel := context.WithTimeout(ctx, drainTime)
		defer cancel()
		err := n.api.Shutdown(drained)
		if n.metricsServer != nil {
			err = errors.Join(err, n.metricsServer.Close())
		}
		err = errors.Join(err, n.stopLog())
		n.flushLedger()
		err = errors.Join(err, n.consensus.Shutdown(ctx))
		n.work.Wait()
		done <- errors.Join(err, n.close())
	}()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return fmt.Errorf("node: %s did not shut down in time; what it acknowledged is safe in the Raft log", n.Name())
	}
}

const drainTime = 5 * time.Second

// flushLedger writes the state of the newest blocks to disk, so that "recover plan --before" can list their outcomes
// without executing anything. A failure loses nothing, because the Raft log has the blocks.
func (n *Node) flushLedger() {
	if n.consensus.Err() != nil {
		return
	}
	if err := n.consensus.Ledger().Flush(); err != nil {
		n.log.Warn("cannot flush the ledger before stopping", "error", err)
	}
}

// abort releases everything that a failed call of open had started or opened.
func (n *Node) abort() error {
	errs := []error{n.stopLog()}
	if n.consensus != nil {
		errs = append(errs, n.consensus.Shutdown(context.Background()))
	}
	if n.metricsListener != nil {
		errs = append(errs, n.metricsListener.Close())
	}
	if n.httpListener != nil {
		errs = append(errs, n.httpListener.Close())
	}
	if n.api != nil {
		errs = append(errs, n.api.Shutdown(context.Background()))
	}
	return errors.Join(append(errs, n.close())...)
}

// close closes the stores, the p2p host, the signer and the data directory. Consensus must be shut down already.
func (n *Node) close() error {
	var errs []error
	if n.raftLog != nil {
		errs = append(errs, n.raftLog.Close())
	}
	if n.host != nil {
		errs = append(errs, n.host.Close())
	}
	if n.reads != nil {
		errs = append(errs, n.reads.Close())
	}
	if n.signer != nil {
		n.signer.Close()
	}
	if n.dir != nil {
		errs = append(errs, n.dir.Close())
	}
	return errors.Join(errs...)
}
