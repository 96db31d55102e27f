package recourse

import (
	"strings"

	"carbonledger/state/rule"
)

// byHand has the commands of the operations whose row has no Command.
var byHand = map[string]string{
	"OpenAccount": "account open", "ChangeAccount": "account change", "RestrictAccount": "account restrict",
	"AddKey": "key add", "RevokeKey": "key revoke", "RecoverKeys": "key recover", "SetKeyLimit": "key limit",
	"SetKeyRights": "key rights",
	"Prepare":      "--prepare", "Approve": "approve",

	"BringForward": "opening bring-forward", "BringForwardPage": "opening page", "SetValidator": "validator set",
	"RemoveValidator": "validator remove", "SetProtocolVersion": "protocol set", "RecordDrill": "drill record",
	"Refound": "recover plan", "PublishSlotKey": "keeper", "ConfirmSlotEnd": "keeper", "RevealSlotKey": "keeper",

	"IssueAllowances": "issue", "RecordVerification": "verification record", "DecideApplication": "application decide",
	"TransferByLaw": "transfer-by-law",

	"OpenDay": "day open", "CloseDay": "day close", "StateTotals": "day state", "Reconcile": "day reconcile",
	"RegisterOrder": "order register", "RecordTrade": "trade record", "PlaceOrder": "order place",
	"TakeOrders": "order take", "TakeBest": "order take", "OfferBlock": "bulk offer", "AcceptBlock": "bulk accept",
	"SuspendTrading": "trading suspend/resume", "WithdrawAllOrders": "order withdraw-all", "SealedBid": "bidding bid",

	"PublishMethodology": "ccer publish-methodology", "PublishProject": "ccer publish-project",
	"PublishReport": "ccer publish-report", "AttestFile": "ccer attest", "CorrectProject": "ccer correct-project",
	"SetMethodologyLimits": "ccer set-limits", "SetLogKey": "validator set-log-key",

	"SetEdition": "emission edition publish", "AddEditionPage": "emission edition publish",
	"SetEnrolment": "emission enrol", "SetFacility": "emission file facilities",
	"TransferFacility": "emission transfer-facility",
	"RemoveFacility":   "emission remove-facility", "FilePlan": "emission file plan", "FileEvidence": "emission file month",
	"FileReport": "emission file report", "SummarizeMonth": "emission file report",
	"RaiseFinding": "emission finding raise", "AnswerFinding": "emission finding answer",
	"CloseFinding": "emission finding close", "CommissionBody": "emission commission",
	"VerifyFacility": "emission verify", "SubmitVerification": "emission verify",
	"ConfirmVerification": "emission confirm", "FileObjection": "emission object", "DecideObjection": "emission decide",
	"CorrectWriter": "emission correct-writer", "FixBalance": "emission fix-balance",
	"CorrectBalance": "emission correct-balance", "DrawTable": "emission draw-table",
	"IssueTable": "emission issue-table", "EvaluateBody": "emission evaluate", "BanBody": "emission ban",
	"RecordEnforcement": "emission enforcement record", "CloseEnforcement": "emission enforcement close",
}

// command returns the words that name an operation's command.
func command(r *rule.Rule) string {
	if r.Command.Use == "" {
		return byHand[r.Operation]
	}
	words := strings.Fields(r.Command.Use)
	for i, word := range words {
		if strings.ContainsAny(word[:1], "{[-") {
			return strings.Join(words[:i], " ")
		}
	}
	return r.Command.Use
}
