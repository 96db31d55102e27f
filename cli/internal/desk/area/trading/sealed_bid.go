package trading

import (
	"cmp"
	"encoding/hex"
	"errors"

	"carbonledger/cli/internal/bidterms"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/node/api"
	"carbonledger/tx"
)

var (
	codeAdvice = text("核对码含真实条件，同事凭此签名。请经内部渠道传递，切勿经“复核与会签”发送。",
		"Any cosigner needs the code. It reveals the bid, so pass it on inside your company, never through the inbox.")
	lowerBounds = text("资金和限额按各笔出价的上限计算。可在出价表单的“更多选项”中调低上限，"+
		"或先撤回已有出价。上限越接近真实条件，运营方能推知的越多。",
		`Money and limits apply to the bounds of all your bids. Lower them under "More options" in the bid's form, `+
			"or first withdraw an earlier bid. Bounds close to the true terms reveal them.")
)

// boundFields are the inputs that sealBid reads. A session without keepers has none.
func boundFields(v *core.Visit, s *session) []page.Field {
	if s.Seal == nil {
		return nil
	}
	tonnes := form.Field[tx.Tonnes](v.Language, "max-tonnes", core.FieldLabel[tx.SealedBid](v, "MaxTonnes"))
	price := form.Field[tx.Fen](v.Language, "max-price", core.FieldLabel[tx.SealedBid](v, "MaxPrice"))
	tonnes.Folded, tonnes.Optional, price.Folded, price.Optional = true, true, true, true
	tonnes.Hint = v.T("上限越低，锁定资金越少，透露的信息越多。", "Lower bounds lock less money, but reveal more.")
	return []page.Field{tonnes, price}
}

// sealBid returns the message to propose for a bid: a SealedBid if its session has keepers. It may fail the form.
func sealBid(v *core.Visit, bid tx.Bid) any {
	bounds := api.BidBounds{Price: form.Optional[tx.Fen](v.In, "max-price"), Tonnes: form.Optional[tx.Tonnes](v.In, "max-tonnes")}
	named := bid
	named.Reference = cmp.Or(bid.Reference, draft.NewName())
	op, terms, err := v.Client.NewBid(v.Ctx, v.Self.Id, nil, &named, bounds)
	switch no, refused := errors.AsType[*tx.Rejection](err); {
	case refused && no.Reason == tx.OutsideHours:
		v.In.Fail("", "竞价时段尚未开始，请届时再出价。", "The session's slot has not begun. Bid once it has.")
	case refused:
		signing.FailRefused(v, "", no)
	case errors.Is(err, api.ErrBidBounds):
		v.In.Fail("", "上限不得低于真实条件，请调高或留空。", "A bound is below your bid. Raise it, or leave it empty.")
	case terms != nil:
		domain.KeepBidTerms(v, op.GetSealedBid(), terms)
		return op.GetSealedBid()
	case err == nil:
		return &bid
	default:
		v.Fail(err)
	}
	return &tx.Bid{Session: bid.Session} // without the terms, so that no caller can send them
}

// revealBids replaces the own party's sealed bids with open ones, if the desk's person has their terms.
func revealBids(v *core.Visit, operations ...tx.Operation) (all []tx.Operation) {
	for _, op := range operations {
		if bid := op.GetSealedBid(); bid != nil {
			if terms, _ := domain.BidTerms(v, bid.Reference, bid.Commitment); terms.Match(v.Self.Id, bid) {
				op = form.Wrap(&tx.Bid{Reference: bid.Reference, Session: bid.Session, Price: terms.Price, Tonnes: terms.Tonnes})
			}
		}
		all = append(all, op)
	}
	return all
}

func sealedBids(operations []tx.Operation) (bids []*tx.SealedBid) {
	for _, op := range operations {
		if bid := op.GetSealedBid(); bid != nil {
			bids = append(bids, bid)
		}
	}
	return bids
}

// describeSealedBids shows the true terms of a draft's bids, their bounds and, once somebody has signed, their codes.
func describeSealedBids(v *core.Visit, d *draft.Draft) (blocks []page.Block) {
	l := signing.NewLookup(v, d)
	for _, bid := range sealedBids(l.Operations) {
		terms, _ := domain.BidTerms(v, bid.Reference, bid.Commitment)
		if !terms.Match(l.Party, bid) {
			continue
		}
		rate := waiveInAuction(listing{}.feeRate(domain.FindParameters(l), tx.Buy), findSession(l, bid.Session).Auction)
		cost, _ := sumOrder(rate, tx.Pick{Price: terms.Price, Tonnes: terms.Tonnes})
		bounds, _ := boundFacts(v, rate, tx.Pick{Price: bid.MaxPrice, Tonnes: bid.MaxTonnes})
		blocks = append(blocks, page.Heading(v.T("真实条件（已按哈希值核对）", "True terms, checked against the bid's hash")),
			page.Figures{
				{Label: core.FieldLabel[tx.Bid](v, "Tonnes"), Value: v.Show(terms.Tonnes)},
				{Label: core.FieldLabel[tx.Bid](v, "Price"), Value: v.Show(terms.Price)},
				{Label: v.T("最多支付", "You pay at most"), Value: v.Show(cost.amount + cost.fee)},
			}, bounds)
		if d.State != draft.Unsigned || d.ID == "" { // a request's content has no ID
			file := v.Link("bidding/code", "reference", bid.Reference, "hash", hex.EncodeToString(bid.Commitment))
			blocks = append(blocks, &page.Message{Title: v.T("核对码：%v", "Code for cosigners: %v", terms.Code()),
				Lines: []string{v.Show(codeAdvice)}, Links: []page.Link{{Text: v.T("下载核对码", "Download the code"), Href: file}}})
		}
	}
	return blocks
}

func serveCode(v *core.Visit) *page.Page {
	commitment, _ := hex.DecodeString(v.In.Values.Get("hash")) // a malformed one is not found
	if terms, known := domain.BidTerms(v, v.In.Values.Get("reference"), commitment); known {
		return v.SendFile("bid-code.txt", []byte(terms.Code()+"\n"), nil)
	}
	return v.NotFound()
}

// codeForm asks for codes until the desk's person has the terms of every sealed bid in a draft.
func codeForm(v *core.Visit, d *draft.Draft) *page.Form {
	if len(sealedBids(revealBids(v, signing.Effective(d)...))) == 0 {
		return nil
	}
	return &page.Form{Title: v.T("签名前请核对真实条件", "Check the true terms before you sign"),
		Action: v.Link("check/" + d.ID + "/code"), Buttons: v.ContinueButton(), Fields: []page.Field{
			{Name: "code", Label: v.T("经办人提供的核对码", "Code from the bidder"), Hint: v.Show(codeAdvice)},
			{Name: "code" + form.ContentSuffix, Label: v.T("或核对码文件", "Or its file"), Control: page.Files},
		}}
}

func submitCode(v *core.Visit) {
	d, _ := v.Drafts.Get(v.Request.PathValue("draft"))
	codes, err := bidterms.Parse([]byte(v.In.Values.Get("code")))
	for _, file := range v.In.Files["code"+form.ContentSuffix] {
		more, failure := bidterms.Parse(file.Content)
		codes, err = append(codes, more...), cmp.Or(err, failure)
	}
	for _, bid := range sealedBids(revealBids(v, signing.Effective(&d)...)) {
		if terms := bidterms.Find(codes, v.Self.Id, bid); terms != nil {
			domain.KeepBidTerms(v, bid, terms)
		} else if err != nil {
			v.In.Fail("code", "%v。", "Not accepted: %v.", v.Cause(err))
		} else {
			v.In.Fail("code", "核对码与申报%v不符，请重新索取。", "No code matches the bid %v. Ask its bidder.", bid.Reference)
		}
	}
	if v.Err == nil && !v.In.Failed() {
		v.Redirect(v.Link("check/" + d.ID))
	}
}

func reportFinalBids(o *core.Receipt, _ *tx.Operation) {
	o.Results = append(o.Results, finalBids(o)...)
}

// finalBids has a line for each session in which the party's open or winning bids were final when the withdrawal was booked.
// It sees only the orders of the current trading day.
func finalBids(o *core.Receipt) (lines []string) {
	defer o.Visit.Tolerate()() // a key that cannot read can still withdraw
	booked := o.Draft.Parts[len(o.Draft.Parts)-1].Receipt.GetTime()
	for _, order := range domain.OwnOrders(o.Visit) {
		if order.Session == "" || order.Side != tx.Buy {
			continue
		}
		s := findSession(o.Lookup, order.Session)
		if booked < s.Day.At(s.Until) || booked >= s.Seal.GetKeysDue() {
			continue
		}
		if order.Filled > 0 {
			lines = core.AppendNew(lines, o.Visit.T("场次%v的出价未撤销：竞价时段已结束，且已有成交。",
				"Your bids in %v were not withdrawn: the slot was over, and they have won allowances.", s.Session))
		} else if order.State == tx.OrderOpen {
			lines = core.AppendNew(lines, o.Visit.T("场次%v的出价未撤销：竞价时段已结束，仍可能成交。",
				"Your bids in %v were not withdrawn: the slot is over, and they can still win.", s.Session))
		}
	}
	return lines
}
