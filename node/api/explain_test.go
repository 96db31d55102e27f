package api

import (
	"encoding/base64"
	"slices"
	"strings"
	"testing"

	"carbonledger/tx"
)

func withdrawal(party string, amount tx.Fen) tx.Operation {
	return tx.Operation{Operation: &tx.Operation_Withdraw{Withdraw: &tx.Withdraw{Party: party, Amount: amount}}}
}

// Every answer explains its refusal, with the figures that its reader may read and no others.
func TestAnswersExplainRefusals(t *testing.T) {
	s := newSolo(t, 2)
	address := start(t, s, Config{}).Address()
	s.must(t, "bank", "in", deposit("e00", 123456))
	for _, c := range []struct {
		name, sender     string
		operation        tx.Operation
		english, chinese string
	}{
		{"accepted", "bank", deposit("e01", 1), "", ""},
		{"readable", "bank", withdrawal("e00", 200000),
			"the money is too little (INSUFFICIENT_MONEY); operation 1: money of e00: " +
				"there were 1,234.56 yuan, asked for 2,000.00 yuan: short by 765.44 yuan",
			"资金不足（INSUFFICIENT_MONEY）；第1项操作：e00的资金：可用1,234.56元，需要2,000.00元，还差765.44元"},
	} {
		check := func(method string, english, chinese []string) {
			t.Helper()
			if strings.Join(english, "") != c.english || strings.Join(chinese, "") != c.chinese {
				t.Errorf("%s, %s: %q %q", c.name, method, english, chinese)
			}
		}
		client, raw := as(t, s, c.sender, address), s.sign(t, c.sender, c.name, c.operation)
		body := &tx.Body{ChainId: chainID, Party: c.sender, Reference: "dry", Operations: []tx.Operation{c.operation}}
		dryRun, err := tx.NewDryRun(s.domain(), body, signersOf(c.sender)...)
		if err != nil {
			t.Fatal(err)
		}
		dry, err := client.Check(t.Context(), &CheckRequest{Transaction: dryRun})
		if err != nil {
			t.Fatal(err)
		}
		check("Check", []string{dry.Explanation}, []string{dry.ExplanationChinese})
		out, err := client.LedgerClient.Submit(t.Context(), &SubmitRequest{Transactions: [][]byte{raw}})
		if err != nil {
			t.Fatal(err)
		}
		check("Submit", out.Explanations, out.ExplanationsChinese)
		found, err := client.GetReceipt(t.Context(), &GetReceiptRequest{Id: out.Receipts[0].Id})
		if err != nil {
			t.Fatal(err)
		}
		check("GetReceipt", []string{found.Explanation}, []string{found.ExplanationChinese})
		other, err := as(t, s, "e01", address).GetReceipt(t.Context(), &GetReceiptRequest{Id: found.Id})
		if err != nil || other.Explanation+other.ExplanationChinese != "" {
			t.Errorf("%s: another party reads %v, %v", c.name, other, err)
		}
		// Anybody who has the signed bytes can repeat the dry run.
		dry, err = as(t, s, "e01", address).Check(t.Context(), &CheckRequest{Transaction: dryRun})
		if want, _, _ := strings.Cut(c.english, ": there were"); err != nil || dry.Explanation != want ||
			strings.Contains(dry.ExplanationChinese, "元") {
			t.Errorf("%s: another party's dry run: %v, %v", c.name, dry, err)
		}
	}
}

func TestStreamAndErrorsExplainRefusals(t *testing.T) {
	s := newSolo(t, 1)
	stream, err := NewLedgerClient(dial(t, start(t, s, Config{}).Address(), ourCodec())).SubmitStream(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	good, bad := s.sign(t, "bank", "1", deposit("e00", 1)), s.sign(t, "bank", "2", deposit("nobody", 1))
	requests := [][][]byte{{good, bad, good}, {good}, {[]byte("junk")}}
	for _, raws := range requests {
		if err := stream.Send(&SubmitRequest{Transactions: raws}); err != nil {
			t.Fatal(err)
		}
	}
	for _, want := range [][]string{{"", "UNKNOWN_COUNTERPARTY", ""}, nil, {"MALFORMED"}} {
		out, err := stream.Recv()
		names := func(text, reason string) bool {
			return strings.Contains(text, reason) && (text == "") == (reason == "")
		}
		if err != nil || !slices.EqualFunc(out.Explanations, want, names) ||
			!slices.EqualFunc(out.ExplanationsChinese, want, names) {
			t.Errorf("want %q: %v, %v", want, out, err)
		}
	}
	body := `{"transactions":["` + base64.StdEncoding.EncodeToString(make([]byte, 60001)) + `"]}`
	_, problem := overHTTP(t, s)("POST", "/carbonledger.api.v1.Ledger/Submit", body)
	details, _ := problem["metadata"].(map[string]any)
	for key, want := range map[string]string{
		"explanation": "at most 60,000, asked for 60,001", "explanation_chinese": "本次为60,001",
	} {
		if got, _ := details[key].(string); !strings.Contains(got, want) {
			t.Errorf("%s of %v", key, problem)
		}
	}
}

// A client with gRPC's default limit received 20,000 rejections before they had sentences.
func TestSentencesKeepAnAnswerReceivable(t *testing.T) {
	r := tx.Receipt{Id: make([]byte, 32), Reason: tx.InsufficientMoney, Subject: "money of e00", Have: 123456, Want: 200000}
	out := explained(&SubmitResponse{Receipts: slices.Repeat([]tx.Receipt{r}, maxTransactions)})
	if n := len(out.Explanations); out.Size() > 4<<20 || n < 10_000 || n != len(out.ExplanationsChinese) {
		t.Errorf("%d bytes with %d sentences", out.Size(), n)
	}
}
