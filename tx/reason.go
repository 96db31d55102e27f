package tx

import (
	"fmt"
	"slices"
)

// Reason is the code for why the ledger rejected a transaction. Receipts store the number, so a number never changes
// its meaning and is never reused.
type Reason uint32

// Rejection reasons. The order in which an operation's rule checks them is part of the protocol: see the rule files
// under state.
const (
	Accepted Reason = 0

	// Encoding and signatures, decided without state.
	Malformed        Reason = 1
	TooLarge         Reason = 2
	UnknownOperation Reason = 3
	BadSignature     Reason = 4
	WrongChain       Reason = 5
	BadReference     Reason = 6
	NoOperations     Reason = 7
	NoSignature      Reason = 8
	BadKey           Reason = 9
	BadProof         Reason = 10
	BadSalt          Reason = 11

	// The sender's identity and authorization, and the transaction's expiry, reference and protocol version.
	UnknownParty          Reason = 20
	UnknownKey            Reason = 21
	KeyRevoked            Reason = 22
	NotSignedByParty      Reason = 23
	Expired               Reason = 24
	ReferenceReused       Reason = 25
	MissingCosignature    Reason = 26
	WrongRole             Reason = 27
	OperationNotInVersion Reason = 28
	KeyNotValid           Reason = 29
	MissingRight          Reason = 30
	MissingSecondPerson   Reason = 31
	SamePerson            Reason = 32

	// Amounts.
	AmountNotPositive   Reason = 40
	AmountOverflow      Reason = 41
	UnknownInstrument   Reason = 42
	InsufficientHolding Reason = 43
	InsufficientMoney   Reason = 44
	UnknownCounterparty Reason = 45
	SameParty           Reason = 46

	// Accounts and keys.
	AccountExists   Reason = 50
	BadAccountID    Reason = 51
	RoleNotOpenable Reason = 52
	UnknownRegion   Reason = 53
	KeyInUse        Reason = 54
	LastKey         Reason = 55
	BadName         Reason = 56
	TooManyKeys     Reason = 57
	BadRights       Reason = 58
	TooFewPersons   Reason = 59

	// The opening position: the balances that a new ledger takes over from an earlier system.
	NotFirstBlock       Reason = 60
	OpeningIncomplete   Reason = 61
	PageNotExpected     Reason = 62
	OpeningTotalsDiffer Reason = 63
	BadOpening          Reason = 64

	// Parameters and the clock.
	UnknownParameter  Reason = 70
	BadParameterValue Reason = 71
	DateInPast        Reason = 72
	NotScriptClock    Reason = 73
	ClockBackwards    Reason = 74

	// Trading days.
	NotBusinessDay   Reason = 80
	NotLedgerDay     Reason = 81
	DayOpen          Reason = 82
	DayNotOpen       Reason = 83
	DayAlreadyClosed Reason = 84

	// Matched trades.
	OrderWrongChain      Reason = 90
	OrderWrongSide       Reason = 91
	OrderWrongInstrument Reason = 92
	OrderWrongDay        Reason = 93
	OrderPrice           Reason = 94
	OrderOverfilled      Reason = 95
	OrderKeyUnknown      Reason = 96
	OrderKeyRevoked      Reason = 97
	OrderReferenceReused Reason = 98
	PriceOutOfLimit      Reason = 99
	ListedTooLarge       Reason = 100
	BlockTooSmall        Reason = 101
	NotTrader            Reason = 102

	// Compliance.
	NoObligation      Reason = 110
	VintageNotUsable  Reason = 111
	YearClosed        Reason = 112
	OffsetOverLimit   Reason = 113
	CancellationUsed  Reason = 114
	ObligationCovered Reason = 115
	DeadlineNotPassed Reason = 116
	SurrenderOverDue  Reason = 117
	NotOwnEntity      Reason = 118
	DocumentUsed      Reason = 119
	BadDocument       Reason = 120
	BadYear           Reason = 121
	OverVintageCap    Reason = 122
	SectorOnlyReports Reason = 123

	// Governance.
	TransfersNotFree Reason = 130
	UnknownValidator Reason = 131
	BadValidator     Reason = 132
	LastVoter        Reason = 133
	VersionNotNewer  Reason = 134
	RootTooSoon      Reason = 135
	VersionNotKnown  Reason = 136
	NoRecovery       Reason = 137
	BadDrill         Reason = 138
	// UnsafeValidatorChange rejects a membership change that could stop the ledger. It never appears in the log,
	// because the leader returns it instead of proposing the transaction.
	UnsafeValidatorChange Reason = 139

	// Account details, restrictions and signing policies.
	BadUSCC           Reason = 140
	USCCInUse         Reason = 141
	BadSector         Reason = 142
	RoleOff           Reason = 143
	AccountRestricted Reason = 144
	OpenBusiness      Reason = 145
	BadPolicy         Reason = 146
	NothingChanged    Reason = 147
	BadContact        Reason = 148

	// Prepared transactions, which wait on the ledger for further persons to approve them.
	NotPreparable    Reason = 150
	UnknownPrepared  Reason = 151
	PreparedDone     Reason = 152
	PreparedLapsed   Reason = 153
	NotAlone         Reason = 154
	PreparedTooLarge Reason = 155

	// Orders, sessions, settlement.
	OutsideHours          Reason = 160
	TradingSuspended      Reason = 161
	UnknownOrder          Reason = 162
	OrderNotOpen          Reason = 163
	OrderWrongKind        Reason = 164
	OrderKeyRight         Reason = 165
	ReceivableOutstanding Reason = 166
	UnknownSession        Reason = 167
	SessionExists         Reason = 168
	SessionConcluded      Reason = 169
	BadSession            Reason = 170
	NotLastDay            Reason = 171
	BadStatement          Reason = 172
	StatementMissing      Reason = 173
	AlreadyReconciled     Reason = 174
	DayNotReconciled      Reason = 175
	BadSubBalance         Reason = 176
	BiddingTooSoon        Reason = 177

	// Issuance and verification.
	IssuedBefore        Reason = 180
	BadTable            Reason = 181
	NoPreAllocation     Reason = 182
	DiffersFromVerified Reason = 183
	BadStage            Reason = 184
	RepayOverReceivable Reason = 185
	YearNotClosed       Reason = 186
	NothingDue          Reason = 187

	// Applications.
	ApplicationExists  Reason = 190
	UnknownApplication Reason = 191
	ApplicationDecided Reason = 192
	NotDecider         Reason = 193
	BadApplication     Reason = 194
	BadPurpose         Reason = 195
	ApplicationDiffers Reason = 196
	NotThroughProvince Reason = 197
	AllocationOverMost Reason = 198
	DeductionsEnded    Reason = 199

	// CCER.
	BatchExists     Reason = 200
	UnknownBatch    Reason = 201
	BadBatch        Reason = 202
	BadCancellation Reason = 203
	ReductionTooOld Reason = 206

	// Carry-over.
	CarryOverNotOpen     Reason = 210
	CarryOverTooLate     Reason = 211
	VintageNotCarried    Reason = 212
	CarryOverOverMaximum Reason = 213

	// Transfers by law, freezes, pledges.
	BadTransferKind Reason = 220
	UnknownTransfer Reason = 221
	UnknownFreeze   Reason = 222
	UnknownPledge   Reason = 223
	NotPledgee      Reason = 224
	DutyFirst       Reason = 225

	// Carry-over of allowances by a company that did not meet an obligation in time.
	ObligationNotInTime Reason = 226

	// Refounding (forced recovery after quorum loss).
	NotARefounding Reason = 230
	KeptDiffers    Reason = 231
	BadRefounding  Reason = 232

	// Instruments and calendars.
	BadInstrument    Reason = 240
	InstrumentExists Reason = 241
	BadCalendar      Reason = 242

	// Corporate groups.
	BadGroup Reason = 243

	// Order matching by the ledger itself.
	WrongEngine       Reason = 250
	BetterPriceStands Reason = 251
	BadPicks          Reason = 252
	TermsDiffer       Reason = 253
	SameGroup         Reason = 254
	NotAddressed      Reason = 255
	HoldingLimit      Reason = 256
	TooMany           Reason = 257
	BidOverShare      Reason = 258

	// Outages. A LedgerTimeBehind rejection is not recorded in the log, so the same transaction can be resubmitted.
	LedgerTimeBehind Reason = 259
	NotReschedulable Reason = 260
	BadNewSlot       Reason = 261
	ExtensionTooLong Reason = 262

	// Limits on work, the metered cost of execution. A BlockFull rejection is not recorded in the log, so the same
	// transaction can be resubmitted.
	WorkLimit Reason = 263
	BlockFull Reason = 264

	// Amendments and corrections in the market.
	NotAmendable      Reason = 265
	NoticeTooShort    Reason = 266
	ApplicationLapsed Reason = 267
	NotYetTraded      Reason = 268
	UnknownPayment    Reason = 269
	PaymentDiffers    Reason = 270

	// RuleFailed rejects a transaction whose execution panics. It never appears in the log, because the leader returns
	// it instead of proposing the transaction.
	RuleFailed Reason = 271

	// The order book, from protocol version 3 on.
	OrderTooSmall      Reason = 272
	EarlierOrderStands Reason = 273
	BookTooThin        Reason = 274
	OppositeOrderOpen  Reason = 275

	// The order book, from protocol version 4 on.
	OwnOrderCrossed Reason = 276
	LapseTimePassed Reason = 277
	OrderProtected  Reason = 278

	// Sealed bids.
	NotKeeper      Reason = 290
	WrongSeal      Reason = 291
	BadSlotKey     Reason = 292
	WrongSlotStage Reason = 293
	BidFinal       Reason = 294

	// Formulas and the values that they read.
	BadFormula    Reason = 280
	FormulaFailed Reason = 281
	BadValue      Reason = 282
	ValueMissing  Reason = 283
)

// Units of a rejection's Have and Want, as Reason.Numbers returns them. The unit "" means plain numbers.
const (
	InTonnes   = "tonnes"
	InFen      = "fen"
	InDays     = "day"
	InYears    = "year"
	InInstants = "milliseconds"
)

// Templates that put a rejection's numbers into words. {have} and {want} are the fields of Rejection, {more} is want −
// have, {less} is have − want, and {most} is the greater of the two.
const (
	short     = "there were {have}, asked for {want}: short by {more}"
	tooMuch   = "at most {have}, asked for {want}: {more} too much"
	ofPersons = "{have} of {want} persons"
)

// reasons holds five strings for each Reason: its stable name, an English sentence, a Chinese sentence and, optionally,
// the unit of its Have and Want and the template that puts them into words.
var reasons = map[Reason][5]string{
	Accepted:              {"ACCEPTED", "accepted", "已登记"},
	Malformed:             {"MALFORMED", "the bytes are not the canonical encoding of a transaction", "字节不是交易的规范编码"},
	TooLarge:              {"TOO_LARGE", "a transaction has at most 60,000 bytes and 2,000 operations", "交易最多60,000字节、2,000项操作", "", tooMuch},
	UnknownOperation:      {"UNKNOWN_OPERATION", "an operation that this protocol does not know", "本协议没有此项操作"},
	BadSignature:          {"BAD_SIGNATURE", "a signature does not fit", "签名不符"},
	WrongChain:            {"WRONG_CHAIN", "the transaction names another chain", "交易指明的是另一条链"},
	BadReference:          {"BAD_REFERENCE", "a reference is 1 to 32 printable ASCII characters without spaces", "参考号须为1至32个可打印ASCII字符且不含空格"},
	NoOperations:          {"NO_OPERATIONS", "the transaction asks for nothing", "交易没有任何操作"},
	NoSignature:           {"NO_SIGNATURE", "the transaction is not signed", "交易没有签名"},
	BadKey:                {"BAD_KEY", "a public key is not canonical, or is of small order", "公钥编码不规范，或为小阶点"},
	BadProof:              {"BAD_PROOF", "a key comes without proof that its owner holds the private key", "缺少公钥持有人掌握私钥的证明"},
	BadSalt:               {"BAD_SALT", "a transaction's body has a salt of 16 bytes", "交易正文须含16字节的盐值"},
	UnknownParty:          {"UNKNOWN_PARTY", "the asking party has no account", "申请方没有账户"},
	UnknownKey:            {"UNKNOWN_KEY", "a signing key belongs to no party", "签名公钥不属于任何一方"},
	KeyRevoked:            {"KEY_REVOKED", "a signing key was revoked", "签名公钥已被撤销"},
	NotSignedByParty:      {"NOT_SIGNED_BY_PARTY", "no signature is by a key of the asking party", "没有申请方公钥的签名"},
	Expired:               {"EXPIRED", "the transaction's expiry lies before the ledger's time", "交易的有效期早于账本时间", InInstants, "it expired after {have}, the ledger's time was {want}"},
	ReferenceReused:       {"REFERENCE_REUSED", "the party used this reference for another transaction", "该方已将此参考号用于另一笔交易"},
	MissingCosignature:    {"MISSING_COSIGNATURE", "a second party must sign too", "须有另一方共同签名"},
	WrongRole:             {"WRONG_ROLE", "the party's role may not do this", "该角色无权进行此项操作"},
	OperationNotInVersion: {"OPERATION_NOT_IN_VERSION", "the ledger's protocol version lacks this operation", "账本的协议版本没有此项操作", "", "the ledger follows version {have}, and the transaction needs version {want}"},
	AmountNotPositive:     {"AMOUNT_NOT_POSITIVE", "an amount must be greater than zero", "数量须大于零", InTonnes, "the amount is {want}"},
	AmountOverflow:        {"AMOUNT_OVERFLOW", "an amount is too large to be booked", "数量过大，无法入账"},
	UnknownInstrument:     {"UNKNOWN_INSTRUMENT", "the instrument does not exist", "没有此交易品种"},
	InsufficientHolding:   {"INSUFFICIENT_HOLDING", "the holding is too small", "可用配额不足", InTonnes, short},
	InsufficientMoney:     {"INSUFFICIENT_MONEY", "the money is too little", "资金不足", InFen, short},
	UnknownCounterparty:   {"UNKNOWN_COUNTERPARTY", "a party named in the operation has no account that can hold this", "操作中指明的一方没有可持有的账户"},
	SameParty:             {"SAME_PARTY", "both sides are one party", "双方为同一方"},
	AccountExists:         {"ACCOUNT_EXISTS", "the account is open already", "账户已存在"},
	BadAccountID:          {"BAD_ACCOUNT_ID", "an account id is 1 to 24 letters, digits or hyphens", "账户标识须为1至24个字母、数字或连字符"},
	RoleNotOpenable:       {"ROLE_NOT_OPENABLE", "accounts of this role are not opened by an operation", "此角色的账户不通过操作开立"},
	UnknownRegion:         {"UNKNOWN_REGION", "an entity needs the account of its region's department", "重点排放单位须有其所属省级主管部门的账户"},
	KeyInUse:              {"KEY_IN_USE", "the key is or was a key of a party", "该公钥现在或曾经属于某一方"},
	LastKey:               {"LAST_KEY", "a party keeps at least one key", "每一方至少保留一个公钥"},
	BadName:               {"BAD_NAME", "a name is 1 to 200 bytes of text", "名称须为1至200字节的文本", "", tooMuch},
	TooManyKeys:           {"TOO_MANY_KEYS", "a party has at most 64 keys, revoked ones too", "每一方最多64个公钥，含已撤销的"},
	NotFirstBlock:         {"NOT_FIRST_BLOCK", "an opening position is the ledger's first transaction or none", "期初余额只能是账本的第一笔交易"},
	OpeningIncomplete:     {"OPENING_INCOMPLETE", "pages of the opening position are missing: no other business yet", "期初余额尚缺分页，暂不办理其他业务"},
	PageNotExpected:       {"PAGE_NOT_EXPECTED", "the page is not the next of the opening position", "该分页不是期初余额的下一页"},
	OpeningTotalsDiffer:   {"OPENING_TOTALS_DIFFER", "the pages do not add up to the signed totals", "各分页合计与签署的总数不符", InTonnes},
	BadOpening:            {"BAD_OPENING", "the opening position is not well formed", "期初余额格式不正确"},
	UnknownParameter:      {"UNKNOWN_PARAMETER", "there is no such parameter", "没有此参数"},
	BadParameterValue:     {"BAD_PARAMETER_VALUE", "the parameter cannot have this value", "参数不能取此值"},
	DateInPast:            {"DATE_IN_PAST", "the day lies before the ledger's day", "日期早于账本日期", InDays},
	NotScriptClock:        {"NOT_SCRIPT_CLOCK", "this network's clock is not set by transactions", "本网络的时钟不由交易设定"},
	ClockBackwards:        {"CLOCK_BACKWARDS", "the clock is set forwards only", "时钟只能向前设定", InInstants},
	NotBusinessDay:        {"NOT_BUSINESS_DAY", "no trading on this day by the calendar", "按日历该日不交易"},
	NotLedgerDay:          {"NOT_LEDGER_DAY", "the day is not the ledger's day", "该日不是账本日期", InDays},
	DayOpen:               {"DAY_OPEN", "a trading day is open", "交易日已开市", InDays},
	DayNotOpen:            {"DAY_NOT_OPEN", "the trading day is not open", "该交易日未开市"},
	DayAlreadyClosed:      {"DAY_ALREADY_CLOSED", "the trading day was closed", "该交易日已闭市"},
	OrderWrongChain:       {"ORDER_WRONG_CHAIN", "an order names another chain", "申报指明的是另一条链"},
	OrderWrongSide:        {"ORDER_WRONG_SIDE", "an order is on the wrong side of the trade", "申报的买卖方向与成交不符"},
	OrderWrongInstrument:  {"ORDER_WRONG_INSTRUMENT", "an order is for another instrument", "申报的是另一交易品种"},
	OrderWrongDay:         {"ORDER_WRONG_DAY", "an order is for another business day", "申报的是另一交易日", InDays},
	OrderPrice:            {"ORDER_PRICE", "the price is not one that the orders allow", "成交价与申报价不符", InFen, "the order's limit is {have}, the price {want}"},
	OrderOverfilled:       {"ORDER_OVERFILLED", "the trade takes more than is left of an order", "成交量超过申报剩余量", InTonnes, tooMuch},
	OrderKeyUnknown:       {"ORDER_KEY_UNKNOWN", "an order is not signed by a key of its party", "申报不是由其申报方的公钥签名"},
	OrderKeyRevoked:       {"ORDER_KEY_REVOKED", "an order is signed by a revoked key", "申报由已撤销的公钥签名"},
	OrderReferenceReused:  {"ORDER_REFERENCE_REUSED", "the party used this reference for another order", "该方已将此参考号用于另一申报"},
	PriceOutOfLimit:       {"PRICE_OUT_OF_LIMIT", "the price is outside the day's limits", "价格超出当日涨跌幅", InFen, "{want} is too far from {have}"},
	ListedTooLarge:        {"LISTED_TOO_LARGE", "a listed trade must be smaller", "挂牌协议交易单笔须低于规定数量", InTonnes, tooMuch},
	BlockTooSmall:         {"BLOCK_TOO_SMALL", "a block trade must be larger", "大宗协议交易数量须更大", InTonnes, "at least {have}, asked for {want}: {less} too little"},
	NotTrader:             {"NOT_TRADER", "a side of the trade may not trade", "交易一方不得参与交易"},
	NoObligation:          {"NO_OBLIGATION", "the entity has no obligation for the year", "该单位当年没有清缴义务"},
	VintageNotUsable:      {"VINTAGE_NOT_USABLE", "this vintage does not pay obligations of that year", "该年度配额不能用于该年度履约", InYears},
	YearClosed:            {"YEAR_CLOSED", "the obligation year is closed", "该履约年度已关闭"},
	OffsetOverLimit:       {"OFFSET_OVER_LIMIT", "offsets would exceed their share of the obligation", "抵销量超过应清缴量的规定比例", InTonnes, tooMuch},
	CancellationUsed:      {"CANCELLATION_USED", "the cancellation was booked before", "该注销已入账"},
	ObligationCovered:     {"OBLIGATION_COVERED", "more than the new obligation is already covered", "已清缴和抵销的数量超过新的应清缴量", InTonnes, "{have} are covered, asked for {want}: {less} too little"},
	DeadlineNotPassed:     {"DEADLINE_NOT_PASSED", "the deadline of the year has not passed", "该年度的清缴截止日期未过", InDays},
	SurrenderOverDue:      {"SURRENDER_OVER_DUE", "more than is still due", "超过尚应清缴的数量", InTonnes, tooMuch},
	NotOwnEntity:          {"NOT_OWN_ENTITY", "the entity belongs to another region", "该单位属于另一地区"},
	DocumentUsed:          {"DOCUMENT_USED", "the document was used for an issue to this holder before", "该文件已用于向此持有人发放"},
	BadDocument:           {"BAD_DOCUMENT", "a document or cancellation number is 1 to 64 characters", "文件号或注销号须为1至64个字符"},
	BadYear:               {"BAD_YEAR", "the year is not an obligation year", "该年度不是履约年度", InYears},
	TransfersNotFree:      {"TRANSFERS_NOT_FREE", "this network knows no free transfer", "本网络不允许自由划转"},
	UnknownValidator:      {"UNKNOWN_VALIDATOR", "there is no such validator", "没有此验证节点"},
	BadValidator:          {"BAD_VALIDATOR", "the validator's description is not well formed", "验证节点的描述格式不正确"},
	LastVoter:             {"LAST_VOTER", "the network keeps at least one voter, and voters at two sites while the parameter sites.acknowledged is 2", "网络至少保留一个有投票权的节点；参数 sites.acknowledged 为 2 时，有投票权的节点至少分布在两个地点"},
	VersionNotKnown:       {"VERSION_NOT_KNOWN", "a voter's program does not know this version, or has not said so", "有投票节点的程序不支持该版本或未予确认"},
	NoRecovery:            {"NO_RECOVERY", "no recovery of these keys waits", "没有待生效的公钥重置"},
	BadDrill:              {"BAD_DRILL", "the drill cannot have been as the record says", "演练记录与账本不符"},
	UnsafeValidatorChange: {"UNSAFE_VALIDATOR_CHANGE", "the change could stop the ledger and was not submitted", "该变更可能导致账本停止运行，未予提交"},
	RootTooSoon:           {"ROOT_TOO_SOON", "the last root that was asked for is too young for another", "距上次请求状态根的时间过短"},
	VersionNotNewer:       {"VERSION_NOT_NEWER", "the protocol version goes up by one", "协议版本每次只能加一"},
	KeyNotValid:           {"KEY_NOT_VALID", "a signing key is not valid at the ledger's time", "签名公钥在账本时间不在有效期内"},
	MissingRight:          {"MISSING_RIGHT", "no signing key of the party has the right that this needs", "签名人无此项权限"},
	MissingSecondPerson:   {"MISSING_SECOND_PERSON", "another person of the party must sign too", "还须本单位另一名人员签署", "", "{have} of {want} persons signed: add --cosign FILE, or --prepare it for the others"},
	SamePerson:            {"SAME_PERSON", "the same person signed twice where different persons must", "须由不同人员签署，同一人员不得签署两次", "", ofPersons},
	BadRights:             {"BAD_RIGHTS", "a key's rights, person or time of validity make no sense", "公钥的权限、持有人或有效期不合规定"},
	TooFewPersons:         {"TOO_FEW_PERSONS", "the party would have fewer persons than must sign", "该方人员数将少于须签署的人数", "", ofPersons},
	BadUSCC:               {"BAD_USCC", "the unified social credit code is missing or its check character does not fit", "统一社会信用代码缺失或校验码不符"},
	USCCInUse:             {"USCC_IN_USE", "the unified social credit code is another account's", "统一社会信用代码已属于另一账户"},
	BadSector:             {"BAD_SECTOR", "only key emitting entities have a sector", "仅重点排放单位有所属行业"},
	RoleOff:               {"ROLE_OFF", "accounts of this role are not admitted now", "目前不接纳此角色的账户"},
	AccountRestricted:     {"ACCOUNT_RESTRICTED", "the account is restricted", "该账户已被限制"},
	OpenBusiness:          {"OPEN_BUSINESS", "the account has open business", "该账户尚有未了结业务", InTonnes, "there are {most}"},
	BadPolicy:             {"BAD_POLICY", "a policy names an operation and 1 to 16 persons", "签署规则须指明操作及1至16名人员"},
	NothingChanged:        {"NOTHING_CHANGED", "nothing would change", "没有任何变更"},
	BadContact:            {"BAD_CONTACT", "a contact is 1 to 200 characters", "联系方式须为1至200个字符"},
	NotPreparable:         {"NOT_PREPARABLE", "nothing, or an operation that cannot be prepared", "没有操作，或该操作不能制单待复核"},
	UnknownPrepared:       {"UNKNOWN_PREPARED", "the party prepared no such transaction", "该方没有此待复核交易"},
	PreparedDone:          {"PREPARED_DONE", "what was prepared is carried out or withdrawn", "待复核交易已执行或已撤回"},
	PreparedLapsed:        {"PREPARED_LAPSED", "what was prepared has lapsed", "待复核交易已失效", InInstants},
	PreparedTooLarge:      {"PREPARED_TOO_LARGE", "what is prepared has at most 50,000 bytes, an approval with all that its transaction carries out 60,000", "制单最多50,000字节，复核交易连同其执行的内容最多60,000字节"},
	NotAlone:              {"NOT_ALONE", "a prepared transaction holds nothing else", "制单须单独成为一笔交易"},
	OutsideHours:          {"OUTSIDE_HOURS", "outside the hours of this trade method", "不在此交易方式的交易时段内"},
	TradingSuspended:      {"TRADING_SUSPENDED", "trading is suspended", "已暂停交易"},
	UnknownOrder:          {"UNKNOWN_ORDER", "no such order is registered", "没有此已登记申报"},
	OrderNotOpen:          {"ORDER_NOT_OPEN", "the order is filled, withdrawn or lapsed", "申报已成交、已撤回或已失效"},
	OrderWrongKind:        {"ORDER_WRONG_KIND", "an order is for another trade method", "申报的是另一交易方式"},
	OrderKeyRight:         {"ORDER_KEY_RIGHT", "an order's key may not trade, or not now", "申报的公钥无交易权限或不在有效期内"},
	ReceivableOutstanding: {"RECEIVABLE_OUTSTANDING", "units issued in excess are not handed back yet", "多发配额尚未退回"},
	UnknownSession:        {"UNKNOWN_SESSION", "there is no such bidding session", "没有此竞价场次"},
	SessionExists:         {"SESSION_EXISTS", "a bidding session has this name already", "该竞价场次名称已被使用"},
	SessionConcluded:      {"SESSION_CONCLUDED", "the bidding session is not open today, or over", "该竞价场次今日未开始或已结束"},
	BadSession:            {"BAD_SESSION", "the session is not well formed, or the order does not fit it", "竞价场次格式不正确，或申报与场次不符"},
	NotLastDay:            {"NOT_LAST_DAY", "only the last trading day is reconciled", "只能对最近一个交易日进行对账"},
	BadStatement:          {"BAD_STATEMENT", "the statement is not well formed", "对账单格式不正确"},
	StatementMissing:      {"STATEMENT_MISSING", "the exchange's or the bank's statement is missing", "缺少交易机构或结算银行的对账单"},
	AlreadyReconciled:     {"ALREADY_RECONCILED", "the day is reconciled", "该日已完成对账"},
	DayNotReconciled:      {"DAY_NOT_RECONCILED", "the last trading day is not reconciled, or a break stands", "上一交易日未对账或存在差异"},
	BadSubBalance:         {"BAD_SUB_BALANCE", "units move to the registry holding or to the trading holding", "只能转入登记持仓或交易持仓"},
	IssuedBefore:          {"ISSUED_BEFORE", "this stage, or the final one, was issued to the entity for the year", "该单位该年度此阶段或核定配额已发放"},
	BadTable:              {"BAD_TABLE", "a SHA-256 of 32 bytes must be given", "须给出32字节的SHA-256"},
	NoPreAllocation:       {"NO_PRE_ALLOCATION", "there is no pre-allocation for this sector and year, or to a region", "该行业该年度不进行预分配，或不得预分配至省级账户"},
	DiffersFromVerified:   {"DIFFERS_FROM_VERIFIED", "no verified emissions, or another amount", "没有核查排放量或数量与之不符", InTonnes, "verified are {have}, asked for {want}"},
	BadStage:              {"BAD_STAGE", "an issue is a pre-allocation, a final allocation or an adjustment", "发放须为预分配、核定或调整"},
	RepayOverReceivable:   {"REPAY_OVER_RECEIVABLE", "more than is to be handed back", "超过应退回的数量", InTonnes, tooMuch},
	YearNotClosed:         {"YEAR_NOT_CLOSED", "the obligation year is not closed", "该履约年度尚未关闭"},
	NothingDue:            {"NOTHING_DUE", "nothing is due", "没有应清缴的数量"},
	DeductionsEnded:       {"DEDUCTIONS_ENDED", "what was not surrendered is no longer taken from later allocations", "未清缴部分不再从后续年度配额中核减"},
	ApplicationExists:     {"APPLICATION_EXISTS", "the party used this number for another application", "该方已将此申请号用于另一申请"},
	UnknownApplication:    {"UNKNOWN_APPLICATION", "there is no such application", "没有此申请"},
	ApplicationDecided:    {"APPLICATION_DECIDED", "the application is decided or withdrawn", "该申请已审核或已撤回"},
	NotDecider:            {"NOT_DECIDER", "the decision is another party's", "该申请不由此方审核"},
	BadApplication:        {"BAD_APPLICATION", "an application's number is 1 to 32 printable ASCII characters without spaces", "申请号须为1至32个可打印ASCII字符且不含空格"},
	ApplicationDiffers:    {"APPLICATION_DIFFERS", "the application is for something else than the decision says", "申请内容与审核所述不符"},
	BadPurpose:            {"BAD_PURPOSE", "a purpose or condition is at most 200 characters, a purpose at least 1", "用途须为1至200个字符，条件至多200个字符"},
	BatchExists:           {"BATCH_EXISTS", "the batch is registered already", "该批次已登记"},
	UnknownBatch:          {"UNKNOWN_BATCH", "there is no such batch", "没有此批次"},
	BadBatch:              {"BAD_BATCH", "a batch is 1 to 24 letters, digits or hyphens, a project 1 to 64 characters", "批次号须为1至24个字母、数字或连字符，项目须为1至64个字符"},
	BadCancellation:       {"BAD_CANCELLATION", "a cancellation has a kind and a number of 1 to 64 characters without a slash; for an obligation there is an application", "注销须有类别及1至64个字符且不含斜杠的编号；用于履约抵销的须另行申请"},
	ReductionTooOld:       {"REDUCTION_TOO_OLD", "reductions filed before 2017-03-14 are no longer usable", "该减排量于2017年3月14日前备案，已不可用", InDays},
	CarryOverNotOpen:      {"CARRY_OVER_NOT_OPEN", "applications for carry-over are not taken yet", "尚未受理结转申请", InDays},
	CarryOverTooLate:      {"CARRY_OVER_TOO_LATE", "the last day for carry-over has passed", "结转申请截止日期已过", InDays},
	VintageNotCarried:     {"VINTAGE_NOT_CARRIED", "this vintage is not carried over", "该年度配额不能结转", InYears},
	CarryOverOverMaximum:  {"CARRY_OVER_OVER_MAXIMUM", "more than may be carried over", "超过可结转量", InTonnes, tooMuch},
	BadTransferKind:       {"BAD_TRANSFER_KIND", "a transfer is a succession, a division, a judicial one, a release or a correction", "划转须为承继、分立、司法扣划、释放或更正"},
	UnknownTransfer:       {"UNKNOWN_TRANSFER", "no transfer of these units the other way is left to correct", "没有可更正的反向划转", InTonnes, tooMuch},
	UnknownFreeze:         {"UNKNOWN_FREEZE", "there is no such freeze of these units by this court", "没有该法院对此配额的冻结"},
	UnknownPledge:         {"UNKNOWN_PLEDGE", "there is no such pledge, or it is released", "没有此质押，或已解除"},
	NotPledgee:            {"NOT_PLEDGEE", "only the pledgee releases a pledge", "仅质权人可解除质押"},
	NotARefounding:        {"NOT_A_REFOUNDING", "no validator takes a refounding: \"carbonledger recover apply\" writes it", "重新奠基不由节点受理，须由“carbonledger recover apply”写入"},
	KeptDiffers:           {"KEPT_DIFFERS", "the refounding is for another history, or was used", "重新奠基所指的历史与账本不符，或已使用"},
	BadRefounding:         {"BAD_REFOUNDING", "a refounding names the log, its key, and what keeps the lost validators off", "重新奠基须写明日志名称、公钥及确保失效节点停用的措施"},
	ObligationNotInTime:   {"OBLIGATION_NOT_IN_TIME", "an obligation was covered late or not at all: nothing is carried over", "该单位未按时足额清缴，不得结转"},
	NotThroughProvince:    {"NOT_THROUGH_PROVINCE", "allowances of this vintage are issued to the province's account, for the entity", "该年度配额须先发放至省级账户"},
	AllocationOverMost:    {"ALLOCATION_OVER_MOST", "more than the plan allows for the verified emissions", "超过按核查排放量可分配的数量", InTonnes, tooMuch},
	OverVintageCap:        {"OVER_VINTAGE_CAP", "more than the vintage's cap leaves", "超过该年度配额总量的剩余额度", InTonnes, tooMuch},
	SectorOnlyReports:     {"SECTOR_ONLY_REPORTS", "the ministry has set no allocation for this sector and year", "生态环境部尚未设定该行业该年度的配额分配参数"},
	BiddingTooSoon:        {"BIDDING_TOO_SOON", "the seller applied too few working days ago", "出售方申请距公告的工作日数不足", "", "{have} of {want} working days have passed"},
	BadInstrument:         {"BAD_INSTRUMENT", "an instrument has a code of 1 to 24 letters, digits or hyphens, a vintage, a first day, and a price that can be; there are 64 at most", "品种须有1至24个字母、数字或连字符的代码、年度、首个交易日及有效价格；至多64个品种"},
	InstrumentExists:      {"INSTRUMENT_EXISTS", "an instrument has this code or this vintage", "该代码或该年度已有品种"},
	BadCalendar:           {"BAD_CALENDAR", "a calendar names weekdays that are closed and weekends on which people work, of one year, in order", "日历须按顺序列出同一年度的休市工作日和调休周末"},
	BadGroup:              {"BAD_GROUP", "a group name has at most 64 characters and no space at either end", "集团名称最多64个字符，首尾不得有空格"},
	DutyFirst:             {"DUTY_FIRST", "the units are needed for the obligation", "该配额须用于履行清缴义务", InTonnes, tooMuch},
	WrongEngine:           {"WRONG_ENGINE", "the other engine, exchange or ledger, does this on that day: see the engine parameters", "该日此项业务由另一方（交易机构或账本）办理，见engine参数"},
	BetterPriceStands:     {"BETTER_PRICE_STANDS", "an order at this or a better price is in the book: take it first", "存在价格相同或更优的挂牌申报，须先摘牌", InFen, "the best price is {have}, asked for {want}"},
	BadPicks:              {"BAD_PICKS", "pick 1 to 50 different orders at no more than five prices", "须选择1至50笔不同的申报，且不超过五个价位"},
	TermsDiffer:           {"TERMS_DIFFER", "the standing order has another price or quantity", "价格或数量与对方申报不符", InTonnes, "the order has {have}, asked for {want}"},
	SameGroup:             {"SAME_GROUP", "both sides belong to one corporate group", "双方属于同一企业集团"},
	NotAddressed:          {"NOT_ADDRESSED", "the offer is addressed to another party", "该报价是向另一方发出的"},
	HoldingLimit:          {"HOLDING_LIMIT", "the purchase would exceed the buyer's holding limit", "买入后将超过最大持仓量", InTonnes, tooMuch},
	TooMany:               {"TOO_MANY", "there would be more bids, sessions, reports or other items than the limit allows", "申报、场次、报告或其他项目的数量将超过上限", "", "the limit is {have}"},
	BidOverShare:          {"BID_OVER_SHARE", "the party's bids would exceed its share of the auction", "该方申报总量将超过本场拍卖的规定比例", InTonnes, tooMuch},

	OrderTooSmall: {"ORDER_TOO_SMALL", "a listed order must be larger; to trade less, take a resting order",
		"挂牌申报低于最小申报数量；更小的数量请摘牌成交", InTonnes, "at least {have}, asked for {want}"},
	EarlierOrderStands: {"EARLIER_ORDER_STANDS", "an earlier order rests at this price: take it first",
		"该价位存在更早的挂牌申报，须先摘牌"},
	BookTooThin: {"BOOK_TOO_THIN", "the book has too little for you at this price: change the price or the tonnes, or allow a partial fill",
		"该价格内可摘牌的数量不足：请修改价格或数量，或允许部分成交", InTonnes, tooMuch},
	OppositeOrderOpen: {"OPPOSITE_ORDER_OPEN", "the party has an open order on the other side of this CCER product: withdraw it first",
		"该方在同一CCER标的上有反向的未成交申报，须先撤单"},
	OwnOrderCrossed: {"OWN_ORDER_CROSSED", "the order would meet the party's own order on the other side: withdraw that one first",
		"该申报与本方反向申报的价格交叉，须先撤回该反向申报", InFen, "that order has the price {have}, this one {want}"},
	LapseTimePassed: {"LAPSE_TIME_PASSED", "the time at which the order lapses has passed: choose a later one",
		"申报的失效时间已过，请选择更晚的时间", InInstants, "the ledger's time was {have}, the order lapses at {want}"},
	OrderProtected: {"ORDER_PROTECTED", "an order from before an outage cannot be taken while its trader has time to withdraw it",
		"中断前的申报尚在撤单保护期内，暂不能成交", InInstants, "it can be taken from {have}"},

	LedgerTimeBehind: {"LEDGER_TIME_BEHIND", "ledger time is catching up after an outage: submit the same transaction again", "账本时间正在中断后追赶，请重新提交同一笔交易", InInstants, "the ledger's time was {have}, the clock {want}"},
	NotReschedulable: {"NOT_RESCHEDULABLE", "only a session that was not held gets a new slot: a bidding session from the exchange, an auction from the ministry", "仅未举行的场次可重新排期：单向竞价由交易机构办理，拍卖由生态环境部办理"},
	BadNewSlot:       {"BAD_NEW_SLOT", "a new slot begins at least 15 minutes from now, and at most 10 working days after the missed one", "新时段须至少在15分钟后开始，且不晚于原定日期后10个工作日", InInstants, "the limit is {have}"},
	ExtensionTooLong: {"EXTENSION_TOO_LONG", "a day is extended by at most hours.extension minutes, and not past midnight", "交易时间的延长不得超过hours.extension规定的分钟数，且不得跨日", InInstants, "the limit is {have}"},

	WorkLimit: {
		"WORK_LIMIT", "the transaction needs too much work: split it into several, each with a new reference",
		"交易所需的工作量超过上限，请拆分为多笔交易，每笔使用新的业务编号", "", "the limit is {have} units of work, it needs about {want} or more",
	},
	RuleFailed: {"RULE_FAILED", "the transaction meets a bug in the validators' program and was not executed: tell their operators", "该交易触发了验证节点程序的缺陷，未予执行，请通知运维人员"},

	BlockFull: {"BLOCK_FULL", "the block reached its limit of work: submit the same transaction again", "区块的工作量已达上限，请重新提交同一笔交易"},

	NotKeeper: {"NOT_KEEPER", "the sender is not a keeper of this session", "发起方不是该场次的密钥保管方"},
	WrongSeal: {"WRONG_SEAL", "it does not fit the session's present slot and keys: create the transaction again",
		"与该场次当前的时段或密钥不符，请重新生成"},
	BadSlotKey: {"BAD_SLOT_KEY", "the key is not a valid X25519 key, or does not match the published one",
		"密钥不是有效的X25519密钥，或与已公布的公钥不符"},
	WrongSlotStage: {"WRONG_SLOT_STAGE", "a keeper publishes its key before the slot, and reveals it shortly after the end",
		"保管方须在竞价时段开始前公布公钥，并在结束后及时公开私钥"},
	BidFinal: {"BID_FINAL", "the slot has ended, so the bid is final and can still win",
		"竞价时段已结束，出价不可撤回，仍可能成交"},

	NotAmendable: {"NOT_AMENDABLE", "it cannot be changed in this way at its present stage", "当前阶段不能以此方式变更"},
	NoticeTooShort: {"NOTICE_TOO_SHORT", "bidders need more notice of this change", "此变更须更早通知竞买方",
		InInstants, "the slot can begin at {have} or later"},
	ApplicationLapsed: {"APPLICATION_LAPSED", "the seller's application is no longer valid on that day", "出售方的申请届时已失效"},
	NotYetTraded: {"NOT_YET_TRADED", "a session cannot be held before its instrument's first trading day",
		"场次不得早于该品种的首个交易日"},
	UnknownPayment: {"UNKNOWN_PAYMENT", "the bank booked no such payment under this reference", "该业务编号下没有此笔出入金"},
	PaymentDiffers: {"PAYMENT_DIFFERS", "the payment is recorded with another amount", "该笔出入金的登记金额与所填不符",
		InFen, "it is {have}, not {want}"},

	BadFormula:    {"BAD_FORMULA", "a formula does not parse or uses an undeclared name, or the published set is incomplete", "公式无法解析或使用了未声明的名称，或所发布内容不完整"},
	FormulaFailed: {"FORMULA_FAILED", "a formula cannot be computed from these values", "无法根据这些数值计算公式"},
	BadValue:      {"BAD_VALUE", "a value is not valid for its field", "数值不符合该字段的要求"},
	ValueMissing:  {"VALUE_MISSING", "a required value is missing", "缺少必填数值"},
}

// String is the reason's stable name, such as INSUFFICIENT_HOLDING.
func (r Reason) String() string {
	if s, ok := reasons[r]; ok {
		return s[0]
	}
	return fmt.Sprintf("REASON_%d", uint32(r))
}

// Text returns an English sentence that explains the reason, without a full stop.
func (r Reason) Text() string {
	if s, ok := reasons[r]; ok {
		return s[1]
	}
	return "a reason of a newer protocol version"
}

// TextChinese returns a Chinese sentence that explains the reason.
func (r Reason) TextChinese() string {
	if s, ok := reasons[r]; ok {
		return s[2]
	}
	return "较新协议版本的原因"
}

// Numbers returns the unit of Have and Want in a rejection with this reason, such as InTonnes, and an English template
// with placeholders such as {have} and {want} that puts them into words.
func (r Reason) Numbers() (unit, said string) {
	s := reasons[r]
	if unit, said = s[3], s[4]; said == "" {
		said = "the ledger has {have}, the transaction {want}"
	}
	return unit, said
}

// Reasons lists every reason in order of number, Accepted first.
func Reasons() []Reason {
	all := make([]Reason, 0, len(reasons))
	for r := range reasons {
		all = append(all, r)
	}
	slices.Sort(all)
	return all
}

// Rejection describes why the ledger rejected a transaction. It is also the error type of Decode and Verifier.Verify.
type Rejection struct {
	Reason Reason
	// Operation is the index of the rejected operation in its transaction, from 0.
	Operation uint32
	// Subject names what the rejection concerns, such as a party or a key. It may be empty.
	Subject string
	// Have and Want quantify a shortage or a limit: typically the amount available or allowed, and the amount
	// requested.
	Have, Want int64
}

// Error returns the reason's name and text, followed by the subject and the numbers if they are set.
func (r *Rejection) Error() string {
	s := fmt.Sprintf("%s: %s", r.Reason, r.Reason.Text())
	if r.Subject != "" {
		s += " (" + r.Subject + ")"
	}
	if r.Have != 0 || r.Want != 0 {
		s += fmt.Sprintf(": have %d, want %d", r.Have, r.Want)
	}
	return s
}

// Rejection returns the rejection that the receipt records, or nil if the transaction was accepted.
func (r *Receipt) Rejection() *Rejection {
	if r.Reason == Accepted {
		return nil
	}
	return &Rejection{Reason: r.Reason, Operation: r.Operation, Subject: r.Subject, Have: r.Have, Want: r.Want}
}
