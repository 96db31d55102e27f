package domain

import "carbonledger/cli/internal/desk/page"

// screenOperations lists, by path, the operations that a screen offers besides those whose Action.Screen names it.
var screenOperations = map[string]string{
	"account":    "MoveHolding WithdrawApplication",
	"allocation": "DrawTable",
	"ccer": "PublishProject PublishReport CommentFile AnswerComment AttestFile ApplyFile ReviewFile WithdrawFile " +
		"CorrectProject TransferProject EndProject ReopenProject RevokeProject CancelCCER RetireCCER ReportCertificates",
	"emissions": "SetEnrolment RaiseFinding AnswerFinding CloseFinding CommissionBody SubmitVerification " +
		"ConfirmVerification FileObjection DecideObjection",
	"freezes":   "Freeze Unfreeze",
	"market":    "WithdrawOrder WithdrawAllOrders OfferBlock AcceptBlock ApplyBidding Bid WithdrawBidding RemoveOrder",
	"money":     "Deposit Withdraw",
	"notices":   "PublishNotice",
	"people":    "AddKey RevokeKey SetPolicy SetKeyLimit SetKeyRights",
	"surrender": "Surrender",
}

// distinctions tell apart operations with similar names.
var distinctions = map[string]page.Text{
	"WithdrawOrder":       text("撤回一笔未成交的买卖申报", "One open order to buy or sell"),
	"WithdrawPrepared":    text("撤回已交同事复核的业务", "A request that waits for a colleague"),
	"WithdrawApplication": text("撤回待审核的清缴、抵销等申请", "One that awaits a decision, such as a surrender"),
	"RemoveOrder":         text("由交易机构撤销他人的申报", "The exchange removes a trader's order"),
	"TakeOrders":          text("与自选的挂牌成交", "Trade with orders that you choose"),
	"CancelVoluntarily":   text("注销配额，不计入履约", "Cancels allowances, and does not count for compliance"),
	"CancelCCER":          text("以本单位名义注销减排量", "Retires credits in your own name"),
	"RetireCCER":          text("可为他人注销，也用于补偿", "Also for a beneficiary, or as compensation"),
	"EndProject":          text("终止项目本身，而非注销减排量", "Ends the project, and retires no credits"),
}
