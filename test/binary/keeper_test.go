//go:build unix

package binary

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/localnet"
	"carbonledger/internal/envelope"
	"carbonledger/node/api"
	"carbonledger/test/process"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2"
)

const keeperDay = "2025-03-03"

var keeperParties = []string{"registry", "auditor"}

// keptAuction is a network at 09:30 with four companies, two keepers, and the auction A-1 from 10:00 to 10:30.
type keptAuction struct{ *process.Network }

func (n keptAuction) must(errs ...error) {
	n.T.Helper()
	if err := errors.Join(errs...); err != nil {
		n.T.Fatal(err)
	}
}

func startKeptAuction(t *testing.T, validators int) keptAuction {
	return startKeptAuctionOf(t, validators, 4, keeperParties)
}

func startKeptAuctionOf(t *testing.T, validators, companies int, keepers []string) keptAuction {
	parties := []localnet.Party{
		{ID: "ministry", Role: tx.Ministry}, {ID: "region", Role: tx.RegionDepartment}, {ID: "registry", Role: tx.Registry},
		{ID: "exchange", Role: tx.Exchange}, {ID: "bank", Role: tx.SettlementBank}, {ID: "auditor", Role: tx.Auditor},
		{ID: "timekeeper", Role: tx.Timekeeper},
	}
	var deposits []tx.Operation
	for i := 1; i <= companies; i++ {
		id := fmt.Sprint("entity-", i)
		parties = append(parties, localnet.Party{ID: id, Role: tx.KeyEmittingEntity, Region: "region", USCC: tx.PracticeUSCC(i)})
		deposits = append(deposits, process.Deposit(id, 1e12))
	}
	for i := range parties {
		parties[i].Name = parties[i].ID
	}
	day, err := tx.ParseDay(keeperDay)
	if err := errors.Join(err, localnet.NewKeys(parties)); err != nil {
		t.Fatal(err)
	}
	n := keptAuction{process.FoundWith(t, process.Options{AnyLeader: true}, localnet.Options{
		Sites: localnet.Sites(validators), ChainID: "script-keepers", ScriptClock: true, Start: day.At(9*60 + 30), Parties: parties,
		Instruments: []tx.Instrument{{Code: "CEA23", Vintage: 2023, ReferencePrice: 7000}},
		Parameters: []tx.SetParameter{
			{From: day, Name: "engine.day", Value: "ledger"},
			{From: day, Name: "engine.bidding", Value: "ledger"},
			{From: day, Name: "bidding.notice", Value: "0"},
			{From: day, Name: "bidding.fund", Value: "0"},
			{From: day, Name: "auction.share", Value: "50/100"},
			{From: day, Name: "bidding.keepers", Value: strings.Join(keepers, " ")},
		},
	})}
	n.Start(n.Validators...)
	n.Commit(n.Sign("bank", deposits...))
	n.with("registry", "region", "issue --stage final --to entity-1 --instrument CEA23 --tonnes 1000 --document D --table "+n.Genesis)
	n.announce("A-1")
	for _, party := range keepers {
		n.CLI.Run("keeper", "new-secret", n.Path(party+".secret")).Must()
	}
	return n
}

func (n keptAuction) with(party, cosigner, line string) {
	n.T.Helper()
	n.Does(party, append(strings.Fields(line), "--cosign", n.KeyFile(cosigner), "--cosign", n.KeyFile(cosigner+"-2"))...)
}

func (n keptAuction) announce(session string) {
	n.T.Helper()
	body := n.Body("ministry", tx.Operation{Operation: &tx.Operation_AnnounceAuction{AnnounceAuction: &tx.AnnounceAuction{
		Session: session, Instrument: "CEA23", Tonnes: 9_000_000, Reserve: 6000, Day: n.Founding.Start.Day(), From: 600, Until: 630,
		Document: session,
	}}})
	raw, err := tx.NewTransaction(n.Founding.Hash, body, append(n.Keys("ministry"), n.Keys("registry")...)...)
	n.must(err)
	n.Commit(raw)
}

func (n keptAuction) clock(at string) {
	n.T.Helper()
	n.Does("timekeeper", "clock", "set", keeperDay+"T"+at+":00+08:00")
}

type keeperProcess struct {
	*process.Process
	t       *testing.T
	metrics string
}

func (n keptAuction) keeper(party string, flags ...string) keeperProcess {
	return n.keeperAt(n.Validators, party, flags...)
}

func (n keptAuction) keeperAt(at []*process.Validator, party string, flags ...string) keeperProcess {
	metrics := process.FreeAddress(n.T)
	args := n.PartyArgs(at, party, "keeper", "--secret-file", n.Path(party+".secret"), "--keeper-metrics-listen", metrics)
	return keeperProcess{n.CLI.Spawn("keeper-"+party, append(args, flags...)...), n.T, metrics}
}

const keeperWorks, keeperNeverWorked = `success_timestamp_seconds\S+ [1-9]`, `success_timestamp_seconds\S+ 0\n`

func (k keeperProcess) awaitMetric(pattern string) {
	k.t.Helper()
	process.Until(k.t, pattern, func() error {
		response, err := http.Get("http://" + k.metrics + "/metrics")
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if text, _ := io.ReadAll(response.Body); !regexp.MustCompile(pattern).Match(text) {
			return errors.New(k.Tail())
		}
		return nil
	})
}

func (n keptAuction) await(session string, holds func(*tx.BiddingSession) bool) *tx.BiddingSession {
	n.T.Helper()
	client := n.Client("")
	return process.Await(n.T, "the state of "+session, func() (*tx.BiddingSession, error) {
		out, err := client.GetSession(n.T.Context(), &api.GetSessionRequest{Session: session})
		if err == nil && !holds(&out.Session) {
			err = fmt.Errorf("%+v", out.Session)
		}
		return new(out.GetSession()), err
	})
}

func hasAllKeys(s *tx.BiddingSession) bool  { return len(s.Seal.Awaited()) == 0 }
func isConcluded(s *tx.BiddingSession) bool { return s.Concluded }

func (n keptAuction) sealBid(party, reference string, price tx.Fen, tonnes tx.Tonnes) (tx.Operation, *tx.BidTerms) {
	n.T.Helper()
	n.AwaitSame()
	bid := &tx.Bid{Reference: reference, Session: "A-1", Price: price, Tonnes: tonnes}
	op, terms, err := n.Client(party).NewBid(n.T.Context(), party, &n.Keys(party)[0], bid, api.BidBounds{})
	n.must(err)
	return op, terms
}

func (n keptAuction) slotKey(party string, slot []byte) []byte {
	line, err := os.ReadFile(n.Path(party + ".secret"))
	n.must(err)
	secret, _, _ := bytes.Cut(line, []byte("-"))
	_, private := envelope.SlotKeys(secret, slot, party)
	return private
}

// stopAndRead returns what the operators have: all files and output, and, decoded, the blocks and the state.
func (n keptAuction) stopAndRead() (all []byte) {
	head := n.AwaitSame()
	for _, v := range n.Validators {
		n.must(n.Client("auditor", v).EachBlock(n.T.Context(), 1, head.Height, false, func(b *tx.BlockRecord) error {
			all = append(all, b.Block...)
			return nil
		}))
	}
	n.Stop(n.Validators...)
	for _, v := range n.Validators {
		all = append(all, v.Log()...)
		n.must(filepath.WalkDir(v.Dir, func(path string, e fs.DirEntry, err error) error {
			if err != nil || !e.Type().IsRegular() {
				return err
			}
			content, err := os.ReadFile(path)
			all = append(all, bytes.TrimRight(content, "\x00")...)
			if strings.HasPrefix(e.Name(), "marker.manifest") {
				all = append(all, n.readDatabase(filepath.Dir(path))...)
			}
			return err
		}))
	}
	return all
}

func (n keptAuction) readDatabase(dir string) (all []byte) {
	db, err := pebble.Open(dir, &pebble.Options{ReadOnly: true})
	n.must(err)
	it, err := db.NewIter(nil)
	n.must(err)
	for it.First(); it.Valid(); it.Next() {
		all = append(append(all, it.Key()...), it.Value()...)
	}
	n.must(it.Close(), db.Close())
	return all
}

// showsTerms looks for the salt, and for the numbers in forms that are too long to occur by chance.
func showsTerms(data []byte, terms *tx.BidTerms) bool {
	price, tonnes := uint64(terms.Price), uint64(terms.Tonnes)
	return slices.ContainsFunc([][]byte{
		terms.Salt[:], fmt.Appendf(nil, "%x", terms.Salt), binary.AppendUvarint(nil, price*tonnes),
		binary.BigEndian.AppendUint64(nil, tonnes),
		binary.AppendUvarint([]byte{4 << 3}, tonnes), // the field of both a Bid and an OrderRecord
	}, func(form []byte) bool { return bytes.Contains(data, form) })
}

func TestKeepersHideBidsFromValidators(t *testing.T) {
	t.Parallel()
	n := startKeptAuction(t, 5)
	n.keeper("registry")
	n.keeper("registry")
	auditor := n.keeper("auditor")
	seal := n.await("A-1", hasAllKeys).Seal
	auditor.awaitMetric(keeperWorks)
	auditor.Kill()
	n.clock("10:00")
	bids, terms := map[string]*tx.SealedBid{}, map[string]*tx.BidTerms{}
	for i := range 4 {
		party := fmt.Sprint("entity-", i+1)
		op, secret := n.sealBid(party, "b", tx.Fen(7919-101*i), tx.Tonnes(3_141_593+i))
		n.Commit(n.Sign(party, op))
		bids[party], terms[party] = op.GetSealedBid(), secret
	}
	data := n.stopAndRead()
	for party, bid := range bids {
		if !bytes.Contains(data, bid.Envelope) || showsTerms(data, terms[party]) {
			t.Errorf("the validators must have the envelope of %s, and not its terms", party)
		}
		for _, unknown := range []string{"", "registry", "auditor"} {
			for i, k := range seal.Keepers {
				key := n.slotKey(k.Party, seal.Slot)
				if bytes.Contains(data, key) {
					t.Fatalf("the validators have the private key of %s", k.Party)
				}
				if k.Party == unknown {
					key = n.slotKey(seal.Keepers[1-i].Party, seal.Slot)
				}
				seal.Keepers[i].PrivateKey = key
			}
			opener, err := envelope.NewOpener(seal)
			n.must(err)
			if got, _ := opener.Open(party, bid); (got == *terms[party]) != (unknown == "") {
				t.Errorf("without the secret of %q, the bid of %s opens as %v", unknown, party, got)
			}
		}
	}
	n.Start(n.Validators...)
	n.clock("10:30")
	n.keeper("auditor")
	n.await("A-1", isConcluded)
	height := n.AwaitSame().Height
	for i, want := range []tx.Tonnes{3_141_593, 3_141_594, 2_716_813, 0} {
		out, err := n.Client("auditor").GetOrder(t.Context(), &api.GetOrderRequest{Party: fmt.Sprint("entity-", i+1), Reference: "b"})
		if err != nil || out.Order.Filled != want {
			t.Errorf("bid %d must win %d: %v, %v", i+1, want, out, err)
		}
	}
	n.AwaitAudited(height, n.Validators)
	data = n.stopAndRead()
	for party := range bids {
		if !showsTerms(data, terms[party]) {
			t.Errorf("the search misses the opened terms of %s", party)
		}
	}
}

func TestKeepersServeManySessions(t *testing.T) {
	t.Parallel()
	n := startKeptAuction(t, 1)
	const sessions = 20 // more than a keeper serves at once
	for i := 2; i <= sessions; i++ {
		n.announce(fmt.Sprint("A-", i))
	}
	n.keeper("registry")
	n.keeper("auditor")
	for i := range sessions {
		n.await(fmt.Sprint("A-", i+1), hasAllKeys)
	}
	n.clock("10:50")
	for i := range sessions {
		n.await(fmt.Sprint("A-", i+1), func(s *tx.BiddingSession) bool { return s.Seal.Opened() })
	}
}

func TestKeeperAbsent(t *testing.T) {
	t.Parallel()
	n := startKeptAuction(t, 1)
	registry, auditor := n.keeper("registry"), n.keeper("auditor")
	n.await("A-1", hasAllKeys)
	auditor.Stop()
	n.clock("10:00")
	money := func() string {
		out, err := n.Client("entity-1").ListMoney(t.Context(), &api.ListMoneyRequest{Party: "entity-1"})
		n.must(err)
		out.Page = api.Page{}
		return fmt.Sprintf("%+v", *out)
	}
	before := money()
	op, _ := n.sealBid("entity-1", "b", 7100, 1234)
	n.Commit(n.Sign("entity-1", op))
	locked := money()
	n.clock("10:30")
	registry.AwaitLog("key revealed")
	n.clock("10:35")
	if s := n.await("A-1", isConcluded); s.NotHeld != tx.NotHeldKeeperAbsent || !slices.Equal(s.Seal.Awaited(), []string{"auditor"}) {
		t.Errorf("%+v", s)
	}
	if after := money(); after != before || locked == before {
		t.Errorf("money before, during and after the bid:\n%s\n%s\n%s", before, locked, after)
	}
	n.keeper("auditor").awaitMetric(`state="missed"} 1`)
	n.keeper("registry").awaitMetric(`state="missed"} 0`)
	n.clock("18:00")
	n.AwaitStatus(n.Validators[0], "the day's close", func(s *api.StatusResponse) bool { return s.Head.OpenDay == 0 })
}

func TestKeepersAfterForcedRecovery(t *testing.T) {
	t.Parallel()
	n := startKeptAuction(t, 1)
	v := n.Validators[0]
	n.keeper("registry")
	n.keeper("auditor")
	n.await("A-1", hasAllKeys)
	n.clock("10:00")
	old, _ := n.sealBid("entity-1", "old", 7100, 1234)
	n.Stop(v)
	n.must(exec.Command("cp", "-a", v.Dir, n.Path("survivor")).Run())
	n.Start(v)
	n.Commit(n.Sign("entity-1", old))
	n.clock("10:30")
	n.await("A-1", func(s *tx.BiddingSession) bool { return s.Sold == 1234 })
	n.Stop(v)
	n.must(os.RemoveAll(v.Dir), os.Rename(n.Path("survivor"), v.Dir))
	refound(n.Network, v)
	refused := func() {
		t.Helper()
		receipts, err := n.Client("").Submit(t.Context(), [][]byte{n.Sign("entity-1", old)})
		if err != nil || receipts[0].Reason != tx.WrongSeal && receipts[0].Reason != tx.SessionConcluded {
			t.Fatalf("a bid under the revealed keys: %v, %v", receipts, err)
		}
	}
	refused()
	n.await("A-1", func(s *tx.BiddingSession) bool { return s.NotHeld == tx.NotHeldRecovery })
	n.Does("ministry", "auction", "reschedule", "A-1", "--day", keeperDay, "--from", "14:00", "--until", "14:30", "--document", "R")
	n.await("A-1", hasAllKeys)
	n.clock("14:00")
	refused()
	op, _ := n.sealBid("entity-1", "new", 7100, 4321)
	n.Commit(n.Sign("entity-1", op))
	n.clock("14:30")
	n.await("A-1", func(s *tx.BiddingSession) bool { return s.Sold == 4321 })
}

func TestKeeperReportsBadSetup(t *testing.T) {
	t.Parallel()
	n := startKeptAuction(t, 1)
	key := func(rights string) string {
		path := n.Path(rights + ".key")
		n.CLI.Run("keys", "new", path, "--work-factor", "4").Must()
		proven := n.CLI.Run("keys", "prove", path, "--party", "registry", "--genesis", n.Genesis).Must().Text()
		n.Does("registry", "key", "add", proven, "--rights", rights)
		return path
	}
	n.CLI.Env = append(n.CLI.Env, "CARBONLEDGER_PASSPHRASE="+process.Passphrase)
	fails := func(k keeperProcess, cause string) {
		t.Helper()
		k.AwaitLog("turn failed")
		k.awaitMetric(keeperNeverWorked)
		k.Kill()
		if !strings.Contains(k.Log(), cause) {
			t.Errorf("want %q in %s", cause, k.Log())
		}
	}
	unable := n.keeper("registry", "--key", key("view"))
	unable.awaitMetric(`state="unpublished"} 1`)
	fails(unable, "needs the right to trade")
	healthy := n.keeper("registry", "--key", key("trade,view"))
	healthy.awaitMetric(keeperWorks)
	healthy.Stop()
	other, secret := process.Found(t, three()), n.Path("auditor.secret")
	fails(n.keeper("registry", "--key", key("trade")), "the right to read")
	fails(n.keeper("registry", "--policy", other.Path("policy.txt")), "another network")
	fails(n.keeper("bank", "--secret-file", secret), "bank is not a keeper")
	fails(n.keeperAt(other.Validators[:1], "registry"), "refused")
	mismatched := n.keeper("registry", "--secret-file", secret)
	mismatched.awaitMetric(`state="mismatched"} 1`)
	fails(mismatched, "the key of another secret")
	replacing := n.keeper("registry", "--secret-file", secret, "--replace-keys")
	replacing.AwaitLog("key published")
	n.keeper("registry", "--replace-keys").AwaitLog("key published")
	replacing.awaitMetric(`state="mismatched"} 1`)
	n.keeper("auditor").AwaitLog("key published")
	n.clock("10:00")
	n.keeper("registry", "--secret-file", secret, "--replace-keys").awaitMetric(`state="mismatched"} 1`)
	n.Does("auditor", "policy", "set", "RevealSlotKey", "--persons", "2")
	fails(n.keeper("auditor"), "must be able to sign alone")

	line, secretErr := os.ReadFile(secret)
	policy, err := os.ReadFile(other.Path("policy.txt"))
	n.must(secretErr, err)
	bad := n.Path("bad")
	n.As("registry", "keeper", "--secret-file", bad).Want(2, "new-secret")
	n.CLI.Run("keeper", "new-secret", secret).Want(1, "exists")
	for _, damaged := range [][]byte{nil, line[1:], line[:52], append([]byte{line[0] ^ 1}, line[1:]...), []byte("-00000000")} {
		n.must(os.WriteFile(bad, damaged, 0o600))
		n.As("registry", "keeper", "--secret-file", bad).Want(2, "is damaged")
	}
	for _, weaker := range [][2]string{
		{"validators 2", "validators 1"}, {"quorum validators", "quorum none"}, {"quorum validators", "quorum validator/wuhan-1"},
	} {
		n.must(os.WriteFile(bad, []byte(strings.Replace(string(policy), weaker[0], weaker[1], 1)), 0o600))
		n.As("registry", "keeper", "--secret-file", secret, "--policy", bad).Want(2, "must be a majority")
	}
	n.must(os.Chmod(secret, 0o644))
	n.As("registry", "keeper", "--secret-file", secret).Want(2, "chmod 600")
}
