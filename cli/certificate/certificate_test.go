package certificate_test

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"carbonledger/cli/certificate"
	"carbonledger/cli/internal/pagetest"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
	"carbonledger/tx/proof"
	"carbonledger/tx/proof/prooftest"
)

func surrender(application string, amount tx.Tonnes) tx.Operation {
	return tx.Operation{Operation: &tx.Operation_Surrender{Surrender: &tx.Surrender{Instrument: "CEA23", Tonnes: amount, Year: 2023, Application: application}}}
}

func decide(applicant, application string, approved bool) tx.Operation {
	return decideOn(tx.Application{Kind: tx.SurrenderApplication, Applicant: applicant, Application: application, Instrument: "CEA23", Tonnes: 79_000, Beneficiary: applicant, Year: 2023}, approved)
}

func decideOn(a tx.Application, approved bool) tx.Operation {
	return tx.Operation{Operation: &tx.Operation_DecideApplication{DecideApplication: a.Decision(approved)}}
}

func TestCertificateOfApproval(t *testing.T) {
	l := prooftest.New(t)
	application := l.Book("plant", tx.Receipt{}, surrender("S-1", 79_000))
	approval := l.Book("region", tx.Receipt{}, decide("plant", "S-1", true))
	refusal := l.Book("region", tx.Receipt{}, decide("plant", "S-1", false))
	for range 20 {
		l.Book("bank", tx.Receipt{}, tx.Operation{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: "plant", Amount: 1}}})
	}
	shown := pagetest.ShownIn(t, certified(t, l, approval))
	pagetest.RequireShown(t, shown, "|配额清缴证明|", "|Certificate of surrender|",
		"|1. 申请审核|decision on an application|", "Applicant|plant|", "Application number|S-1|",
		"批准 approved", "Instrument|CEA23|", "Tonnes|79,000 t (seventy-nine thousand tonnes)|", "Year|2023|", "Registration number|2|", "Ledger time (UTC+8)|2024-12-31T09:00:00.002+08:00|",
		"Party|region|", "Reference|r-2|", "Height|2|", "ACCEPTED", "Log (origin)|register.example/chain|", "Checkpoint: size|24|",
		"Cosigned by|register.example/chain/wuhan-1|2024-12-31T09:01:40.000+08:00|", "register.example/chain/shanghai-1|2024-12-31T09:01:41.000+08:00|")
	pagetest.RefuseShown(t, shown, "SCRIPT CLOCK", "REJECTED")

	refused := pagetest.ShownIn(t, certified(t, l, refusal))
	pagetest.RequireShown(t, refused, "|登记证明|", "不予批准 refused")
	pagetest.RequireShown(t, pagetest.ShownIn(t, certified(t, l, application)), "|登记证明|",
		"This is an application: what it asks for is done only by an approval")
}

func TestCertificatesOfOtherKinds(t *testing.T) {
	l := prooftest.New(t)
	cancelling := l.Book("plant", tx.Receipt{}, tx.Operation{Operation: &tx.Operation_CancelVoluntarily{CancelVoluntarily: &tx.CancelVoluntarily{Instrument: "CEA23", Tonnes: 1_000, Purpose: "公益", Application: "V-1"}}})
	carrying := l.Book("plant", tx.Receipt{}, tx.Operation{Operation: &tx.Operation_ApplyCarryOver{ApplyCarryOver: &tx.ApplyCarryOver{Instrument: "CEA23", Tonnes: 1, Application: "C-1"}}})
	helping := l.Book("plant", tx.Receipt{}, tx.Operation{Operation: &tx.Operation_SurrenderOnBehalf{SurrenderOnBehalf: &tx.SurrenderOnBehalf{Beneficiary: "mill", Instrument: "CEA23", Tonnes: 1, Year: 2023, Application: "B-1"}}})
	for _, application := range []uint64{cancelling, carrying, helping} {
		pagetest.RequireShown(t, pagetest.ShownIn(t, certified(t, l, application)), "|登记证明|", "This is an application")
	}
	for _, c := range []struct {
		of    tx.Application
		wants [2]string
	}{
		{tx.Application{Kind: tx.CancellationApplication, Application: "V-1", Purpose: "公益"}, [2]string{"|自愿注销证明|Certificate of voluntary cancellation|", "Purpose (published)|公益|"}},
		{tx.Application{Kind: tx.CarryOverApplication, Application: "C-1"}, [2]string{"|配额结转证明|Certificate of carry-over|", "申请号|Application number|C-1|"}},
		{tx.Application{Kind: tx.OnBehalfApplication, Beneficiary: "mill"}, [2]string{"|代为清缴证明|Certificate of surrender on behalf of another|", "For the entity|mill|"}},
	} {
		pagetest.RequireShown(t, pagetest.ShownIn(t, certified(t, l, l.Book("registry", tx.Receipt{}, decideOn(c.of, true)))), c.wants[:]...)
	}
	several := l.Book("region", tx.Receipt{}, decide("plant", "S-2", true), decideOn(tx.Application{Kind: tx.OnBehalfApplication}, true))
	pagetest.RequireShown(t, pagetest.ShownIn(t, certified(t, l, several)), "|登记证明|")

	forced := l.Book("registry", tx.Receipt{}, tx.Operation{Operation: &tx.Operation_ForceSurrender{ForceSurrender: &tx.ForceSurrender{Entity: "plant", Year: 2023, Document: "鄂环 2024-7"}}})
	pagetest.RequireShown(t, pagetest.ShownIn(t, certified(t, l, forced)),
		"|强制履约证明|Certificate of forced surrender|", "|1. 强制履约|forced surrender|",
		"Document number|鄂环 2024-7|", "does not name it")

	cancelled := l.Book("plant", tx.Receipt{}, tx.Operation{Operation: &tx.Operation_CancelCCER{CancelCCER: &tx.CancelCCER{Batch: "b-1", Tonnes: 4_000, Kind: tx.LocalOffset, Cancellation: "CCER-2024-88"}}})
	pagetest.RequireShown(t, pagetest.ShownIn(t, certified(t, l, cancelled)), "|CCER注销证明|",
		"4,000 t (four thousand tonnes)", "地方碳市场抵销 local offset", "Cancellation number|CCER-2024-88|")

	approved := l.Book("region", tx.Receipt{}, tx.Operation{Operation: &tx.Operation_Approve{Approve: &tx.Approve{Prepared: make([]byte, 32)}}})
	pagetest.RequireShown(t, pagetest.ShownIn(t, certified(t, l, approved)), "|登记证明|", "This approval was not the last")

	l.Script = true
	scripted := l.Book("region", tx.Receipt{}, decide("plant", "V-1", true))
	pagetest.RequireShown(t, pagetest.ShownIn(t, certified(t, l, scripted)), "SCRIPT CLOCK", "脚本时钟")
}

// TestCertificateOfPrepared: what was prepared is certified by the record of the
// approval that carried it out, an application and a decision alike.
func TestCertificateOfPrepared(t *testing.T) {
	l := prooftest.New(t)
	application := l.Approve("plant", surrender("S-1", 79_000))
	decision := l.Approve("region", decide("plant", "S-1", true))
	pagetest.RequireShown(t, pagetest.ShownIn(t, certified(t, l, application)), "|登记证明|",
		"|1. 复核|approval of what was prepared|", "|1.1. 配额清缴申请|application for surrender|",
		"Tonnes|79,000 t (seventy-nine thousand tonnes)|", "This approval was the last", "This is an application")
	decided := pagetest.ShownIn(t, certified(t, l, decision))
	pagetest.RequireShown(t, decided, "|配额清缴证明|", "|Certificate of surrender|",
		"|1.1. 申请审核|decision on an application|", "Tonnes|79,000 t")
	pagetest.RefuseShown(t, decided, "was not the last")

	// One that carries out beside an operation that is no approval is no record.
	for what, operation := range map[string]uint32{"another operation": 1, "no operation": 2} {
		prepared, err := tx.DecodeRecord(l.Records[application])
		if err != nil {
			t.Fatal(err)
		}
		carried := prepared.CarriedOut
		carried[0].Operation = operation
		wrong := l.BookCarried("plant", tx.Receipt{}, carried, tx.Operation{Operation: &tx.Operation_Approve{Approve: &tx.Approve{Prepared: make([]byte, 32)}}}, surrender("S-9", 1))
		if _, err := (certificate.Sources{Receipt: l.Receipt(wrong)}).Certify(l.Policy()); err == nil || !strings.Contains(err.Error(), "does not approve") {
			t.Errorf("%s: %v", what, err)
		}
	}
}

func TestCertificateOfRejection(t *testing.T) {
	l := prooftest.New(t)
	rejected := l.Book("plant", tx.Receipt{Reason: tx.InsufficientHolding, Subject: "CEA23 of plant", Have: 80_000, Want: 81_000}, surrender("S-1", 81_000))
	shown := pagetest.ShownIn(t, certified(t, l, rejected))
	pagetest.RequireShown(t, shown, "|登记证明|", "|Result: REJECTED|",
		"可用配额不足|the holding is too small (INSUFFICIENT_HOLDING)|", "CEA23 of plant",
		"账本：80,000 t；交易：81,000 t",
		"short by 1,000 t", "and not carried out", "none of its operations was carried out", "Tonnes|81,000 t")
	pagetest.RefuseShown(t, shown, "ACCEPTED", "已接受")
	forced := l.Book("registry", tx.Receipt{Reason: tx.NothingDue}, tx.Operation{Operation: &tx.Operation_ForceSurrender{ForceSurrender: &tx.ForceSurrender{Entity: "plant", Year: 2023, Document: "d"}}})
	pagetest.RefuseShown(t, pagetest.ShownIn(t, certified(t, l, forced)), "强制履约证明", "ACCEPTED")
}

// TestCertificateEscapes: what parties write stays text, wherever it stands.
func TestCertificateEscapes(t *testing.T) {
	const hostile = `</pre></bdi><script>alert(1)</script><pre id="tlog-proof">x</pre>{{.ID}}&amp;"'+`
	l := prooftest.New(t)
	document := tx.Operation{Operation: &tx.Operation_ForceSurrender{ForceSurrender: &tx.ForceSurrender{Entity: hostile, Year: 2023, Document: hostile}}}
	forced := l.Book(hostile, tx.Receipt{Reference: `<img/src=x>'"&lt;`}, document)
	shown := pagetest.ShownIn(t, certified(t, l, forced))
	pagetest.RequireShown(t, shown, "Party|"+hostile+"|", "Document number|"+hostile+"|", "Entity|"+hostile+"|",
		`Reference|<img/src=x>'"&lt;|`)

	subject := l.Book("plant", tx.Receipt{Reason: tx.UnknownCounterparty, Subject: hostile}, document)
	pagetest.RequireShown(t, pagetest.ShownIn(t, certified(t, l, subject)), "About|"+hostile+"|")

	purpose := l.Book("plant", tx.Receipt{}, tx.Operation{Operation: &tx.Operation_CancelVoluntarily{CancelVoluntarily: &tx.CancelVoluntarily{Instrument: hostile, Tonnes: -1, Purpose: hostile, Application: "<b>V-1</b>"}}})
	pagetest.RequireShown(t, pagetest.ShownIn(t, certified(t, l, purpose)), "Purpose (published)|"+hostile+"|",
		"Instrument|"+hostile+"|", "Application number|<b>V-1</b>|")
}

// TestCertificateAltered: one byte anywhere, and the page no longer passes.
func TestCertificateAltered(t *testing.T) {
	longtest.Slow(t)
	l := prooftest.New(t)
	approval := l.Book("region", tx.Receipt{}, decide("plant", "S-1", true))
	page := []byte(certified(t, l, approval))
	for i := 0; i < len(page); i += 1 + i%37 {
		bad := bytes.Clone(page)
		bad[i] ^= 1
		if _, err := certificate.Check(bad, nil, l.Policy()); err == nil {
			t.Fatalf("byte %d was altered, and the page passes: %q", i, page[max(0, i-20):min(len(page), i+20)])
		}
	}
	text := string(page)
	altered := map[string]string{
		"tonnes":          strings.Replace(text, "79,000 t", "790,000 t", 1),
		"two receipts":    strings.Replace(text, "<details open>", `<pre id="tlog-proof">x</pre><details open>`, 1),
		"no receipt":      strings.Replace(text, certificate.ProofMark, "<pre>", 1),
		"unfinished":      text[:strings.Index(text, certificate.ProofMark)+100],
		"other escapes":   strings.Replace(text, "c2sp.org/tlog-proof@v1\n", "c2sp.org&#47;tlog-proof@v1\n", 1),
		"more at the end": text + "<p>",
		"a record beside": strings.Replace(text, "\nindex", "\n\nindex", 1),
	}
	for name, bad := range altered {
		if bad == text {
			t.Fatalf("%s: nothing was altered", name)
		}
		if _, err := certificate.Check([]byte(bad), nil, l.Policy()); err == nil {
			t.Errorf("%s: the page passes", name)
		}
	}
	for _, name := range []string{"two receipts", "no receipt", "unfinished", "other escapes"} {
		if _, err := certificate.CertificateReceipt([]byte(altered[name])); err == nil {
			t.Errorf("%s: a receipt comes out", name)
		}
	}
	// The receipt in a page whose text was altered still holds: the error says so.
	c, err := certificate.Check([]byte(strings.Replace(text, "79,000 t", "790,000 t", 1)), nil, l.Policy())
	if !errors.Is(err, certificate.ErrCertificateText) || c == nil || c.Main.Index != approval {
		t.Errorf("altered text: %v, %v", c, err)
	}
	// A receipt whose record was altered does not.
	file, err := certificate.CertificateReceipt(page)
	if err != nil {
		t.Fatal(err)
	}
	r, err := proof.ParseReceipt(file)
	if err != nil {
		t.Fatal(err)
	}
	r.Record = bytes.Replace(r.Record, []byte("S-1"), []byte("S-9"), 1)
	if _, err := (certificate.Sources{Receipt: r.Encode()}).Certify(l.Policy()); err == nil {
		t.Error("a receipt with another record verifies")
	}
	other := prooftest.New(t)
	other.Origin = "other.example/chain"
	if _, err := certificate.Check(page, nil, other.Policy()); err == nil || errors.Is(err, certificate.ErrCertificateText) {
		t.Errorf("with the policy of another log: %v", err)
	}
}

// TestCertificateNeedsTransaction: entries without one, and with an outcome that
// is not the transaction's, have no certificate.
func TestCertificateNeedsTransaction(t *testing.T) {
	l := prooftest.New(t)
	index := l.Book("region", tx.Receipt{}, decide("plant", "S-1", true))
	r, err := tx.DecodeRecord(l.Records[index])
	if err != nil {
		t.Fatal(err)
	}
	party, reference, empty := *r, *r, tx.OutcomeRecord{Height: 3, PreviousHash: r.PreviousHash, Head: r.Head}
	swapped := *r.Receipt
	swapped.Party, swapped.Index = "plant", 2
	party.Receipt = &swapped
	renamed := *r.Receipt
	renamed.Reference, renamed.Index = "r-9", 3
	reference.Receipt = &renamed
	for _, i := range []uint64{0, l.Add(&party), l.Add(&reference), l.Add(&empty)} {
		if r, err := proof.ParseReceipt(l.Receipt(i)); err != nil {
			t.Error(err)
		} else if _, err := r.Verify(l.Policy()); err != nil {
			t.Errorf("entry %d: %v", i, err)
		}
		if _, err := (certificate.Sources{Receipt: l.Receipt(i)}).Certify(l.Policy()); err == nil {
			t.Errorf("entry %d has a certificate", i)
		}
	}
}

// TestCertificateLongRecord: the record travels beside the receipt, and beside
// the page.
func TestCertificateLongRecord(t *testing.T) {
	l := prooftest.New(t)
	var operations []tx.Operation
	for i := range 200 {
		operations = append(operations, tx.Operation{Operation: &tx.Operation_ForceSurrender{ForceSurrender: &tx.ForceSurrender{
			Entity: fmt.Sprintf("plant-%d", i), Year: 2023, Document: strings.Repeat("d", 250),
		}}})
	}
	index := l.Book("registry", tx.Receipt{}, operations...)
	record := l.Records[index]
	if len(record) < 49_147 {
		t.Fatalf("the record has %d bytes and stands in the receipt", len(record))
	}
	s := certificate.Sources{Receipt: l.Receipt(index)}
	if _, err := s.Certify(l.Policy()); err == nil {
		t.Fatal("a certificate without its record")
	}
	s.Leaf = record
	c, err := s.Certify(l.Policy())
	if err != nil {
		t.Fatal(err)
	}
	page, err := c.Page()
	if err != nil {
		t.Fatal(err)
	}
	pagetest.RequireShown(t, pagetest.ShownIn(t, string(page)), "|强制履约证明|", "Entity|plant-199|", "goes with this page (--leaf)")
	if _, err := certificate.Check(page, record, l.Policy()); err != nil {
		t.Error(err)
	}
	if _, err := certificate.Check(page, nil, l.Policy()); err == nil {
		t.Error("the page passes without its record")
	}
	s = certificate.Sources{Receipt: l.Receipt(l.Book("region", tx.Receipt{}, decide("plant", "S-1", true))), Leaf: record}
	if _, err := s.Certify(l.Policy()); err == nil {
		t.Error("another record is taken beside the one in the receipt")
	}
}
