package trading

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

// An outside exchange registers orders that traders have signed. Such an order is not a transaction, so it has no draft
// and no dry run. The form carries its bytes instead: the page shows what they say, and the button signs the same bytes.
// They include the reference, so the ledger registers the order once, however often it is signed.

var (
	orderFileTitle   = text("签署申报文件", "Sign an order file")
	needsNoOrderFile = text("本网络由账本撮合，无需申报文件，请直接在交易页申报。",
		"Here the ledger matches such orders, so they need no file. Use the trading page.")
	orderLabel = core.FieldLabel[tx.RegisterOrder]
)

const orderFileField = "file" + form.ContentSuffix

func showOrderFile(v *core.Visit) *page.Page {
	if v.In.Values.Has("order") {
		if _, o, ok := carriedOrder(v); ok {
			return orderFileCheck(v, &o)
		}
	}
	p, parameters := &page.Page{Title: v.Show(orderFileTitle)}, domain.Parameters(v)
	kind := page.Field{Name: "kind", Label: orderLabel(v, "Kind"), Control: page.Radios}
	for _, k := range []tx.TradeKind{tx.Listed, tx.BlockTrade, tx.Bidding} {
		if !(listing{}).matched(parameters, k) {
			kind.Options = append(kind.Options, page.Option{Value: fmt.Sprint(int(k)), Label: v.Label(k)})
		}
	}
	back := page.Link{Text: v.T("返回交易", "Back to trading"), Href: v.Link("market")}
	if len(kind.Options) == 0 {
		p.Add(&page.Message{Title: v.Show(needsNoOrderFile), Links: []page.Link{back}})
		return p
	}
	var vintages []page.Option
	for _, l := range allowanceListings(v) {
		vintages = append(vintages, page.Option{Value: l.Instrument, Label: l.Instrument})
	}
	day := form.Field[tx.Day](v.Language, "day", orderLabel(v, "Day"))
	day.Value = domain.TradingDay(v).String()
	p.Lead = v.T("签署后请将文件交给交易机构，由其登记并撮合。",
		"Give the signed file to the exchange, which registers and matches the order.")
	p.Add(&page.Form{Action: v.Link("market/file"), Buttons: v.ContinueButton(), Back: back, Fields: []page.Field{
		kind, orderChoice(v, "instrument", orderLabel(v, "Instrument"), vintages),
		form.Field[tx.Side](v.Language, "side", orderLabel(v, "Side")),
		form.Field[tx.Tonnes](v.Language, "tonnes", orderLabel(v, "Quantity")),
		form.Field[tx.Fen](v.Language, "price", orderLabel(v, "LimitPrice")), day,
		{Name: "session", Label: orderLabel(v, "Session"), Optional: true,
			Hint: v.T("仅单向竞价填写，见交易机构的公告。", "Only for bidding. It is in the exchange's announcement.")},
	}})
	if v.Head.ProtocolVersion >= 3 {
		p.Add(&page.Form{Title: v.T("为同事的申报文件加签", "Add your signature to a colleague's file"), Action: v.Link("market/file"),
			Fields:  []page.Field{{Name: orderFileField, Label: v.T("申报文件", "Order file"), Control: page.File}},
			Buttons: []page.Button{{Label: v.T("核对文件", "Check the file"), Value: "open", Secondary: true}}})
	}
	return p
}

func submitOrderFile(v *core.Visit) {
	switch v.In.Values.Get("do") {
	case "sign":
		signOrderFile(v)
	case "open": // signatures stay out of addresses, which the browser remembers
		if file := v.In.File(orderFileField); !v.In.Failed() {
			v.In.Values.Set("order", base64.RawURLEncoding.EncodeToString(file.Content))
		}
	default:
		o := enteredOrder(v)
		if v.Err != nil || v.In.Failed() {
			return
		}
		body, err := o.Marshal()
		v.Fail(err)
		raw, err := (&tx.SignedOrder{Body: body}).Marshal()
		v.Fail(err)
		if v.Err == nil {
			v.Redirect(v.Link("market/file", "order", base64.RawURLEncoding.EncodeToString(raw)))
		}
	}
}

func enteredOrder(v *core.Visit) *tx.OrderBody {
	o := &tx.OrderBody{ChainId: v.Config.Founding.ChainID, Party: v.Self.Id,
		Reference: "order-" + strings.ToLower(rand.Text()[:10]), Kind: form.Get[tx.TradeKind](v.In, "kind"),
		Instrument: form.Get[string](v.In, "instrument"), Side: form.Get[tx.Side](v.In, "side"),
		Quantity: form.Get[tx.Tonnes](v.In, "tonnes"), LimitPrice: form.Get[tx.Fen](v.In, "price"),
		Day: form.Get[tx.Day](v.In, "day")}
	l, parameters := newIndex(v).get(o.Instrument), domain.Parameters(v)
	if l.Instrument == "" || l.ccer {
		v.In.Fail("instrument", "请选择配额的品种。", "Choose a vintage of allowances.")
	}
	if l.matched(parameters, o.Kind) {
		failField(v, "kind", v.Show(needsNoOrderFile))
	}
	if o.Day < domain.TradingDay(v) {
		v.In.Fail("day", "该日已过，请填写%v或之后的交易日。",
			"That day is over. Enter %v or a later trading day.", domain.TradingDay(v))
	}
	failField(v, "tonnes", l.sizeProblem(v, parameters, o.Kind, o.Quantity))
	if o.Kind == tx.Bidding {
		o.Session = form.Get[string](v.In, "session")
	} else if o.Day == domain.TradingDay(v) { // the limits of later days are not known yet
		failField(v, "price", l.priceProblem(v, o.Kind, o.LimitPrice))
	}
	if o.LimitPrice <= 0 {
		v.In.Fail("price", "限价须大于零。", "Enter a price above zero.")
	} else if _, fits := tx.Amount(o.Quantity, o.LimitPrice); !fits {
		failField(v, "tonnes", v.Show(totalTooLarge))
	}
	return o
}

// carriedOrder returns the order that the form carries, if it is of this account and network. It may be unsigned.
func carriedOrder(v *core.Visit) (order tx.SignedOrder, o tx.OrderBody, ok bool) {
	raw, err := base64.RawURLEncoding.DecodeString(v.In.Values.Get("order"))
	ok = err == nil && order.Unmarshal(raw) == nil
	if ok && len(order.Signature.Signature) > 0 {
		o, ok = order.Read()
	} else if ok {
		ok = o.Unmarshal(order.Body) == nil && tx.ValidReference(o.Reference)
	}
	switch {
	case tx.HasUnknownParts(new(tx.OrderBody), order.Body) && o.Unmarshal(order.Body) == nil:
		v.Fail(cosigning.ErrLater)
	case !ok || o.Quantity <= 0 || o.LimitPrice <= 0:
		v.In.Fail(orderFileField, "这不是申报文件，请选择同事签署后下载的文件。",
			"This is not an order file. Choose the one that your colleague signed.")
	case o.Party != v.Self.Id || o.ChainId != v.Config.Founding.ChainID:
		v.In.Fail(orderFileField, "该申报属于其他单位或其他网络，请选择本单位的文件。",
			"This order is for another account or network. Choose a file of your own account.")
	default:
		return order, o, true
	}
	return order, o, false
}

func orderFileCheck(v *core.Visit, o *tx.OrderBody) *page.Page {
	p := &page.Page{Caption: v.T("核对并签名", "Check and sign"), Title: v.Show(orderFileTitle), Styles: []string{"market.css"}}
	l, total := newIndex(v).get(o.Instrument), &page.OrderTotal{}
	facts := page.Facts{
		{Label: v.T("单位", "Account"), Value: v.Name(o.Party)},
		{Label: orderLabel(v, "Kind"), Value: v.Label(o.Kind), Note: o.Session},
		{Label: orderLabel(v, "Side"), Value: v.Label(o.Side)}, {Label: orderLabel(v, "Instrument"), Value: o.Instrument},
		{Label: orderLabel(v, "Quantity"), Value: v.Show(o.Quantity)},
		{Label: orderLabel(v, "LimitPrice"), Value: v.Show(o.LimitPrice),
			Note: v.T("前收盘%v", "Previous close %v", l.PreviousClose)},
		{Label: orderLabel(v, "Day"), Value: v.Show(o.Day)}, {Label: v.T("申报编号", "Reference"), Value: o.Reference},
	}
	rate := l.feeRate(domain.Parameters(v), o.Side)
	net := addOrderSum(v, total, o.Side, rate, tx.Pick{Price: o.LimitPrice, Tonnes: o.Quantity})
	note := &page.Message{Tone: page.Waiting,
		Title: v.T("文件交出后不能收回；交易机构登记后，方可撤回未成交部分。",
			"You cannot take the file back. Once the exchange has registered the order, you can withdraw what has not traded."),
		Lines: []string{v.T("账本在登记时才检查申报。重新填写表单会生成另一笔申报。"+
			"如本单位规定交易须多人签名，请先交同事加签。",
			"The ledger checks the order only then. Filling in the form again makes a second order. "+
				"If your account needs several persons to trade, pass the file to a colleague first.")}}
	v.Attempt(func() {
		money, held := spendable(v), saleable(v, l).TradingAvailable
		switch {
		case v.Err != nil:
		case o.Side == tx.Buy && net > money:
			total.Warn(v.T("可用资金还差%v。", "You are %v short.", net-money))
		case o.Side == tx.Sell && o.Quantity > held:
			total.Warn(v.T("交易持仓还差%v，请在登记前划入。",
				"Your trading holding is %v short. Move them there first.", o.Quantity-held))
			note.Links = []page.Link{v.ActionLink("MoveHolding", "Instrument", o.Instrument, "Tonnes", int64(o.Quantity-held),
				"To", int(tx.TradingAvailable))}
		}
	})
	p.Add(facts, total, note, &page.Form{Action: v.Link("market/file"),
		Fields:  []page.Field{{Name: "order", Control: page.Hidden, Value: v.In.Values.Get("order")}},
		Buttons: []page.Button{{Label: v.T("签名并下载文件", "Sign and download the file"), Value: "sign"}},
		Back: page.Link{Text: v.T("返回修改", "Change"), Href: v.Link("market/file", "kind", int(o.Kind), "instrument", o.Instrument,
			"side", int(o.Side), "tonnes", int64(o.Quantity), "price", o.LimitPrice, "day", o.Day, "session", o.Session)}})
	return p
}

func signOrderFile(v *core.Visit) {
	order, o, ok := carriedOrder(v)
	c, own, first := v.Config, v.OwnKey(), len(order.Signature.Signature) == 0
	right, signedBefore := tx.RightApprove, func(s tx.Signature) bool { return s.Key.Equal(&own) }
	if first {
		right = tx.RightTrade
	}
	var err error
	switch key := v.KeyRecord(own); {
	case !ok:
	case key != nil && tx.Right(key.Rights)&right == 0:
		v.In.Fail("", "您的密钥没有“%v”权限，请交有此权限的同事签署。",
			`Your key lacks the right "%v". Ask a colleague who has it.`, v.Term(right))
	case first:
		order, err = tx.NewOrder(c.Founding.Hash, &o, *c.Client.Key)
	case signedBefore(order.Signature) || slices.ContainsFunc(order.Cosignatures, signedBefore):
		v.In.Fail("", "您已签署过该文件，请交同事或交易机构。",
			"You have signed this file already. Pass it to a colleague or the exchange.")
	default:
		err = order.Cosign(c.Founding.Hash, *c.Client.Key)
	}
	v.Fail(err)
	if !v.In.Failed() {
		raw, err := order.Marshal()
		v.SendFile(o.Reference+".order", raw, err)
	}
}
