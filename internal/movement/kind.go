package movement

// The kinds of movement. They are part of the API, and docs/reference/movements.md explains them.
const (
	Opening         = "opening"
	Deposit         = "deposit"
	Withdrawal      = "withdrawal"
	Purchase        = "purchase"
	Sale            = "sale"
	Auction         = "auction"
	Fees            = "fees"
	Settlement      = "settlement"
	Allocation      = "allocation"
	Repayment       = "repayment"
	Transfer        = "transfer"
	Release         = "release"
	TransferByLaw   = "transfer_by_law"
	Merger          = "merger"
	Surrender       = "surrender"
	ForcedSurrender = "forced_surrender"
	Offset          = "offset"
	CarryOver       = "carry_over"
	Cancellation    = "cancellation"
	Issuance        = "issuance"
	Compensation    = "compensation"
	Correction      = "correction"
	Other           = "other"
	FirstBalance    = "first_balance"
)

// Chinese names every kind.
var Chinese = map[string]string{
	Opening:         "期初转入",
	Deposit:         "入金",
	Withdrawal:      "出金",
	Purchase:        "买入",
	Sale:            "卖出",
	Auction:         "有偿竞价发放",
	Fees:            "手续费收入",
	Settlement:      "交收",
	Allocation:      "配额分配",
	Repayment:       "退回多发配额",
	Transfer:        "划转",
	Release:         "省级释放",
	TransferByLaw:   "非交易过户",
	Merger:          "账户合并",
	Surrender:       "清缴",
	ForcedSurrender: "强制清缴",
	Offset:          "CCER抵销",
	CarryOver:       "结转",
	Cancellation:    "注销",
	Issuance:        "CCER登记",
	Compensation:    "CCER等量注销",
	Correction:      "更正",
	Other:           "其他",
	FirstBalance:    "首个已证明余额",
}
