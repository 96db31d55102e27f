package web_test

import (
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net/http"
	"reflect"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"carbonledger/cli/internal/worstcase"
	"carbonledger/internal/driver"
	"carbonledger/internal/longtest"
	"carbonledger/internal/previewing"
	"carbonledger/internal/readwork"
	"carbonledger/node/api"
	"carbonledger/node/api/preview"
	"carbonledger/state"
	"carbonledger/tx"
)

// previewLimit is the work of ten transactions, of the attempt that crosses that, and of reporting the largest answer.
const previewLimit = readwork.Work(11*state.MaxTransactionWork+240_000) * readwork.Unit

// crowd is the number of companies, and of verification bodies.
const crowd = 2000

// newCrowded has thousands of companies and of banned verification bodies. The exchange needs sixteen persons for a notice.
func newCrowded(tb testing.TB) *flooded {
	n := newFloodedOn(tb, state.ProtocolVersion)
	w := n.world
	w.Firms("f", crowd)
	w.Each("ministry", crowd, func(i int) any { return w.Account(fmt.Sprint("b", i), tx.VerificationBody) })
	w.Each("ministry", crowd, func(i int) any {
		return &tx.BanBody{Body: fmt.Sprint("b", i), Kind: tx.VerifyingBody, Term: tx.BanPermanent, Document: "d"}
	})
	w.Do("verifier", &tx.RecordVerification{Entity: "e0", Year: 2023, Tonnes: 5, ReportSha256: floodHash})
	w.Do("hubei", &tx.SetObligation{Entity: "e0", Year: 2023, Tonnes: 5})
	w.Each("exchange", 14, func(i int) any {
		key, err := tx.ProveKey(w.Founding.Hash, "exchange", worstcase.Key("exchange", 2+i))
		n.must(err)
		return &tx.AddKey{Key: key}
	})
	w.Do("exchange", &tx.SetPolicy{Operation: "PublishNotice", Persons: 16})
	return n
}

// series returns so many dry runs with so many operations each. The signer's first person signs them.
func (n *flooded) series(sender, signer string, parts, operations int, nth func(i int) any) (all []preview.Part) {
	for p := range parts {
		body := &tx.Body{ChainId: n.world.Founding.ChainID, Party: sender, Reference: fmt.Sprint("part-", p)}
		for i := range operations {
			body.Operations = append(body.Operations, driver.Operation(nth(p*operations+i)))
		}
		raw, err := tx.NewDryRun(n.world.Founding.Hash, body, worstcase.Key(signer, 0))
		n.must(err)
		all = append(all, preview.Part{DryRun: raw})
	}
	return all
}

func floodDeposit(i int) any { return &tx.Deposit{Party: fmt.Sprint("f", i%crowd), Amount: 1} }

type heavyPreview struct {
	name, reader string
	parts        []preview.Part
	// want is in the verdict or the explanation.
	want string
}

const tooMuchWork = "more work than a preview may use"

func (n *flooded) heavyPreviews() []heavyPreview {
	const most = previewing.MaxParts
	correction := func(i int) any {
		return &tx.CorrectEmissions{Entity: "e0", Year: 2023, Tonnes: tx.Tonnes(6 + i), ReportSha256: floodHash,
			Document: "d", Reason: "r"}
	}
	notice := func(i int) any {
		return &tx.PublishNotice{Document: fmt.Sprint(i), Kind: tx.GeneralNotice, Title: "t", Paragraphs: []string{"p"}}
	}
	issue := func(i int) any {
		return &tx.IssueAllowances{
			To: fmt.Sprint("f", i%crowd), Instrument: "CEA22", Tonnes: 1, Document: fmt.Sprint(i), Stage: tx.Adjustment,
			TableSha256: floodHash,
		}
	}
	forged := n.series("bank", "bank", most, 500, floodDeposit)
	for _, p := range forged {
		p.DryRun[len(p.DryRun)-1]++
	}
	var booked []preview.Part
	for p := range 20 {
		messages := make([]any, 1000)
		for i := range messages {
			messages[i] = floodDeposit(p*len(messages) + i)
		}
		booked = append(booked, preview.Part{Signed: n.world.Sign("bank", messages...)})
		_, err := driver.Apply(n.Ledger, tx.Block{Proposer: "n1", Transactions: [][]byte{booked[p].Signed}})
		n.must(err)
	}
	return []heavyPreview{
		{"the longest series", "bank", n.series("bank", "bank", most, 700, floodDeposit), tooMuchWork},
		{"the most figures", "bank", n.series("bank", "bank", 8, 1000, floodDeposit), "ACCEPTED"},
		{"issues with stand-ins", "registry", n.series("registry", "registry", 8, 250, issue), "ACCEPTED"},
		{"sixteen stand-ins", "", n.series("exchange", "e1", most, 1, notice), tooMuchWork},
		{"sixteen stand-ins with keys", "ministry", n.series("exchange", "e1", most, 1, notice), tooMuchWork},
		{"a role of thousands", "hubei", n.series("hubei", "hubei", most, 1, correction), tooMuchWork},
		{"a role of thousands with keys", "ministry", n.series("hubei", "hubei", most, 1, correction), tooMuchWork},
		{"bad signatures", "", forged, "BAD_SIGNATURE"},
		{"booked", "bank", booked, "ACCEPTED"},
	}
}

func (n *flooded) ask(c *api.Client, parts ...preview.Part) (*preview.PreviewResponse, error) {
	in := &preview.PreviewRequest{Parts: parts, SinceHeight: 1}
	return preview.NewPreviewsClient(c.Conn()).Preview(n.tb.Context(), in)
}

func TestFloodedPreviews(t *testing.T) {
	longtest.Slow(t)
	n := newCrowded(t)
	for _, c := range n.heavyPreviews() {
		n.work()
		out, err := n.ask(n.client(c.reader), c.parts...)
		work := n.work()
		if err != nil || work > previewLimit || !strings.Contains(fmt.Sprint(out.Verdict, out.Explanation), c.want) {
			t.Errorf("%s takes %d of %d units: %v %s %s", c.name, work/readwork.Unit, previewLimit/readwork.Unit, err,
				out.GetVerdict(), out.GetExplanation())
		}
		t.Logf("%s: %d units", c.name, work/readwork.Unit)
	}

	// Each deposit changes a balance, and the money available.
	const figures = 4000
	for deposits, omitted := range map[int]uint32{figures / 2: 0, figures/2 + 1: 2} {
		nth := func(i int) any {
			if i == crowd {
				return &tx.Deposit{Party: "e2", Amount: 1}
			}
			return floodDeposit(i)
		}
		parts := n.series("bank", "bank", 3, 667, func(i int) any { return nth(min(i, deposits-1)) })
		out, err := preview.Ask(t.Context(), n.client("ministry"), &preview.PreviewRequest{Parts: parts})
		if err != nil || out.Verdict != preview.Accepted || len(out.Changes) != figures || out.Omitted != omitted {
			t.Errorf("%d deposits: %v, %d figures, %d omitted", deposits, err, len(out.GetChanges()), out.GetOmitted())
		}
	}
}

// BenchmarkPreviews reports the time for a unit of work, which should be about a microsecond.
func BenchmarkPreviews(b *testing.B) {
	n := newCrowded(b)
	for _, c := range n.heavyPreviews() {
		b.Run(c.name, func(b *testing.B) {
			client := n.client(c.reader)
			n.work()
			for b.Loop() {
				_, err := n.ask(client, c.parts...)
				n.must(err)
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/float64(n.work()/readwork.Unit), "ns/unit")
		})
	}
}

func TestMalformedPreviews(t *testing.T) {
	n := newFloodedOn(t, state.ProtocolVersion)
	deposit := func(amount tx.Fen) func(int) any {
		return func(int) any { return &tx.Deposit{Party: "e0", Amount: amount} }
	}
	c, good := n.client("bank"), n.series("bank", "bank", previewing.MaxParts+1, 1, deposit(1))
	other := n.series("e0", "e0", 2, 1, floodCancellation)[1]
	for name, test := range map[string]struct {
		parts []preview.Part
		want  string
	}{
		"the most parts": {good[:previewing.MaxParts], "VERDICT_ACCEPTED"},
		"one more":       {good, "InvalidArgument desc = parts: give from 1 to 300"},
		"none":           {nil, "InvalidArgument desc = parts: give from 1 to 300"},
		"an empty part":  {[]preview.Part{good[0], {}}, "InvalidArgument desc = part 1 is empty"},
		"two senders":    {[]preview.Part{good[0], other}, "VERDICT_REJECTED 1 MALFORMED"},
		"one part twice": {[]preview.Part{good[0], good[0]}, "VERDICT_REJECTED 1 REFERENCE_REUSED"},
		"two bodies": {[]preview.Part{{DryRun: good[0].DryRun, Signed: n.world.Sign("bank", deposit(2)(0))}},
			"REJECTED 0 MALFORMED"},
		"garbage": {[]preview.Part{good[0], {DryRun: []byte("garbage")}}, "VERDICT_REJECTED 1 MALFORMED"},
		"garbage beside it": {[]preview.Part{{DryRun: good[0].DryRun, Signed: []byte{0xff}}},
			"VERDICT_REJECTED 0 MALFORMED"},
		"too large": {[]preview.Part{{DryRun: make([]byte, tx.MaxTransactionBytes+1)}},
			"VERDICT_REJECTED 0 TOO_LARGE"},
		"a dry run as real": {[]preview.Part{{Signed: good[0].DryRun}}, "VERDICT_REJECTED 0 BAD_SIGNATURE"},
		"real as a dry run": {[]preview.Part{{DryRun: n.world.Sign("bank", deposit(2)(0))}},
			"VERDICT_REJECTED 0 BAD_SIGNATURE"},
	} {
		out, err := n.ask(c, test.parts...)
		got := fmt.Sprintln(err, out.GetVerdict(), out.GetRejectedPart(), out.GetRejection().GetReason())
		if !strings.Contains(got, test.want) || out.GetVerdict() == preview.Rejected && len(out.Changes) > 0 {
			t.Errorf("%s: %s with %d figures; want %s", name, got, len(out.GetChanges()), test.want)
		}
	}
}

// interruptedView calls a function in the middle of a preview.
type interruptedView struct {
	*countedView
	interrupt func()
}

type interruptingReader struct {
	previewing.Reader
	interrupt func()
}

func (v interruptedView) Preview(parts []previewing.Part, since uint64, r previewing.Reader) (*previewing.Result, error) {
	return v.View.Preview(parts, since, interruptingReader{r, v.interrupt})
}

func (r interruptingReader) Reads(method, party, instrument string) (whole, part bool) {
	r.interrupt()
	return r.Reader.Reads(method, party, instrument)
}

func (n *flooded) interruptPreviews(interrupt func()) {
	n.Lies = func(v api.View) api.View {
		return interruptedView{&countedView{View: v.(*state.View), node: n}, interrupt}
	}
}

func TestPreviewSurvivesPanic(t *testing.T) {
	n := newFloodedOn(t, state.ProtocolVersion)
	c, parts := n.client("e0"), n.series("e0", "e0", 1, 200, floodCancellation)
	n.interruptPreviews(func() { panic("a fault in a rule") })
	if _, err := n.ask(c, parts...); status.Code(err) != codes.Internal || strings.Contains(err.Error(), "a fault") {
		t.Errorf("a panic gives %v", err)
	}
	n.interruptPreviews(func() {})
	if out, err := n.ask(c, parts...); out.GetVerdict() != preview.Accepted {
		t.Errorf("after a panic: %v, %v", out, err)
	}
}

// A preview can cost ten dry runs, so it waits for the same turns. A small one does not.
func TestPreviewsTakeTurns(t *testing.T) {
	longtest.Slow(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2)) // the server then has one turn
	n := newFloodedOn(t, state.ProtocolVersion)
	large, small := n.series("e0", "e0", 1, 200, floodCancellation), n.series("e0", "e0", 1, 1, floodCancellation)
	running, release, done := make(chan bool), make(chan bool), make(chan error)
	var held atomic.Bool
	n.interruptPreviews(func() {
		if !held.Swap(true) {
			close(running)
			<-release
		}
	})
	first, second := n.client("e0"), n.client("e1")
	go func() {
		_, err := n.ask(first, large...)
		done <- err
	}()
	<-running
	if out, err := n.ask(second, small...); out.GetVerdict() != preview.Accepted {
		t.Errorf("a small preview: %v, %v", out, err)
	}
	// Over HTTP, because the Go client would try again.
	request := fmt.Sprintf(`{"parts":[{"dryRun":%q}]}`, base64.StdEncoding.EncodeToString(large[0].DryRun))
	response, err := http.Post(n.url+"/carbonledger.api.preview.v1.Previews/Preview", "application/json",
		strings.NewReader(request))
	n.must(err)
	answer, err := io.ReadAll(response.Body)
	n.must(errors.Join(err, response.Body.Close()))
	if !strings.Contains(string(answer), "too many dry runs") {
		t.Errorf("a second large preview: %.200s", answer)
	}
	close(release)
	n.must(<-done)
}

// The ledger ends a company's orders over several blocks. An outsider must not see that it is doing so.
func TestPreviewHidesSweep(t *testing.T) {
	longtest.Slow(t)
	n := newFloodedOn(t, state.ProtocolVersion, flood{count: 3000, nth: func(i int) any {
		return &tx.PlaceOrder{Reference: fmt.Sprint(i), Day: floodDay, Instrument: "CEA22", Side: tx.Buy, Price: 8000,
			Tonnes: 1}
	}})
	probe := n.series("e0", "e1", 1, 1, func(int) any {
		return &tx.TakeBest{Reference: "probe", Day: floodDay, Instrument: "CEA22", Side: tx.Sell, Price: 8000, Tonnes: 1}
	})
	ask := func(reader string) *preview.PreviewResponse {
		out, err := n.ask(n.client(reader), probe...)
		n.must(err)
		return &preview.PreviewResponse{Verdict: out.Verdict, Explanation: out.Explanation, Missing: out.Missing}
	}
	before := ask("e1")
	n.world.Do("e0", &tx.WithdrawAllOrders{})
	if after := ask("e1"); !reflect.DeepEqual(before, after) {
		t.Errorf("another company reads %v, and then %v", before, after)
	}
	if control := ask("ministry"); control.Verdict != preview.Rejected {
		t.Errorf("the orders have ended at once: %v", control)
	}
}
