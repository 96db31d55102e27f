package auditor

// reportWords is a text of the report in both languages.
type reportWords struct{ Chinese, English string }

// reportVerdicts are the words for a verdict, and what it means.
var reportVerdicts = map[string][2]reportWords{
	"passed": {{"审计通过", "PASSED"}, {
		"自创世文件起重新验证并执行了全部历史：每一条目、由其构成的树以及各检查点均与日志一致，检查点满足验证策略。",
		"The whole history was verified and executed again from the genesis document: every entry, the tree over all of them and every checkpoint match the log, and the checkpoint satisfies the policy.",
	}},
	"failed": {{"审计未通过", "FAILED"}, {
		"审计止于首个错误，如下所示。请保存本报告、日志副本以及证据，并向其他节点索取日志比对。",
		"The audit ended at the first discrepancy, shown below. Keep this report, the copy of the log and the evidence, and compare with the log of another node.",
	}},
	"not checked": {{"审计未完成", "NOT CHECKED"}, {
		"日志启用了本程序不支持的协议版本，其后的条目未经核对，可能正确也可能有误。请用更新的程序版本重新审计。",
		"The log continues in a protocol version that this program does not have. " +
			"The entries from there on may be right or wrong. Audit again with a later release.",
	}},
}

// resumedMeaning replaces the meaning of "passed" for a resumed audit. It takes the first entry read, and the first executed.
var resumedMeaning = reportWords{
	"本次审计接续同一目录中的此前审计：自第%d号条目起读取日志，自第%d号条目起重新执行。所读条目和各检查点均与已审计的历史一致，检查点满足验证策略。更早的条目系此前执行。",
	"This audit resumed an earlier one in the same directory. It read the log from entry %d, and executed it from entry %d. " +
		"What it read and every checkpoint match the audited history, and the checkpoint satisfies the policy. " +
		"Earlier entries were executed before.",
}

var filesFailed = reportWords{"日志审计通过，文件比对未通过", "LOG PASSED, FILE COMPARISON FAILED"}

var notSaved = reportWords{"日志审计通过，结果未能保存", "LOG PASSED, RESULTS NOT SAVED"}

var filesNotChecked = reportWords{"日志审计通过，部分文件未能核对", "LOG PASSED, FILES NOT CHECKED"}

// auditProves says what an audit proves and what it does not, in the words of
// docs/auditors/audit.md.
var auditProves = []reportWords{
	{"审计通过即证明：一切结果均可追溯至当时有权之公钥的签名；", "An audit that passes proves: every change traces to signatures of keys that were authorized at the time;"},
	{"每笔账本交易均遵守规则；", "every transaction followed the rules;"},
	{"没有任何一吨、一分凭空产生或消失；", "no tonne and no fen appeared or vanished;"},
	{"每份回执均由历史得出；", "each receipt follows from the history;"},
	{"日志以及过半数有投票权的验证节点所签署的正是这一历史。", "and the log and more than half of the voters signed exactly this history."},
	{"审计不能证明所签署的内容属实（排放量、银行资金），也不能证明在记入账本之前没有内容被扣留。",
		"It does not prove that what was signed is true (emissions, money at the bank), nor that nothing was withheld before it reached the ledger."},
	{"若有验证节点另行签署过别的历史，则已留下证据：请比对日志和副本。", "A validator that also signed a conflicting history has left evidence: compare logs and copies."},
}

// reportSections are the parts of a report, by the names of its record: first what the
// market did, then the annex, which proves it.
var reportSections = []struct {
	id          string // of its table of names and values
	title, note reportWords
	names       []string
	// missing stands in the note's place where there is no value.
	missing reportWords
	// passed is what only an audit that passed has.
	passed bool
	// annex holds hashes, keys and settings.
	annex bool
}{
	{id: "first", title: reportWords{"首个差异", "The first difference"}, names: []string{"difference"}},
	{id: "files", title: reportWords{"文件比对", "File comparison"}, names: []string{
		"files_verdict", "files_equal", "files_damaged", "files_not_supplied",
		"files_superseded_not_supplied", "files_not_on_ledger", "files_withheld",
		"files_not_checked", "files_written_off",
	}},
	{id: "market", title: reportWords{"各年度市场情况", "The market by year"}, names: []string{"trading", "obligations"}},
	{id: "voluntary", title: reportWords{"CCER交易", "Trading of CCER"}, note: reportWords{
		"本账本撮合的交易，仅“已交收”的发生了CCER与资金的交付。外部撮合的交易由CCER交易机构登记，账本只划转CCER，不划转资金。",
		"Of the trades that this ledger matched, only the settled ones moved units and money. " +
			"The CCER exchange matched external trades elsewhere: the ledger moved their units, but no money.",
	}, names: []string{"ccer_trading"}},
	{id: "charges", title: reportWords{"交易手续费", "Trading fees"}, note: reportWords{
		"就已交收的交易支付的手续费，自协议版本3起收取。", "Fees paid on settled trades. The ledger collects them from protocol version 3 on.",
	}, names: []string{"fees"}},
	{id: "register", title: reportWords{"更正", "Corrections"}, note: reportWords{
		"按登记年度统计，自协议版本3起记录。每项更正见导出的corrections表。",
		`By the year in which they were recorded, from protocol version 3 on. The export's table "corrections" lists each one.`,
	}, names: []string{"corrections"}},
	{id: "recovery", title: reportWords{"灾难恢复演练", "Recovery drills"}, note: reportWords{
		"账本所载的演练，均由注册登记机构登记、审计人联署。", "Each drill was recorded on the ledger by the registry, and cosigned by the auditor.",
	}, names: []string{"drills"}},
	{id: "stops", title: reportWords{"服务中断", "Outages"}, note: reportWords{
		"账本超过两分钟未产生区块的时段，自协议版本3起记录。", "Periods of more than two minutes without a block, recorded from protocol version 3 on.",
	}, names: []string{"outages"}},
	{id: "sums", title: reportWords{"守恒", "Conservation"}, note: reportWords{
		"由审计人自己的账本汇总全部账户得出：来源与去向必须相等。", "All accounts of the auditor's own ledger added up: sources and uses must be equal.",
	}, missing: reportWords{
		"审计在汇总账户之前终止：未作守恒核对。", "The audit ended before the accounts were added up: conservation was not checked.",
	}, names: []string{"conservation"}},
	{id: "counts", title: reportWords{"数量", "Counts"}, note: reportWords{
		"以下为本次审计在起始条目数之后重新执行的数量；起始条目数之前的部分，此前已在同一目录中审计。另载明续行条目数的，曾有审计中断：至该数为止的条目已在其中比对，未计入以下数量。审计未通过的，为止于差异之前的数量。",
		"These counts begin at the size at which this audit began; earlier entries were audited before, in the same directory. " +
			"If it continued an interrupted audit, the entries that were already compared are not counted. " +
			"If it failed, the counts end before the difference.",
	}, names: []string{"read_from", "executed_from", "since_size", "resumed_size",
		"blocks", "transactions", "signatures", "accepted", "rejected", "rejections"}},
	{id: "audited", annex: true, title: reportWords{"审计对象", "What was audited"}, note: reportWords{
		"条目数、根哈希、高度、运行哈希和账本时间均为审计人自己的账本所得，止于最后一个已比对的区块。区块之后的运行哈希由下一区块载明，故最后一个区块对状态的影响尚未比对。",
		"Size, root, height, running hash and ledger time are of the auditor's own ledger, after the last block that was compared. " +
			"The running hash after a block is stated by the next block, so the effects of the last one on the state are not compared yet.",
	}, names: []string{
		"chain", "genesis_hash", "clock", "origin", "logs", "log", "compared_with", "hashed_copies", "not_checked",
		"checkpoints", "logs_not_used", "evidence", "size", "root", "height", "effects_up_to", "hash", "ledger_time"}},
	{id: "signed", annex: true, title: reportWords{"检查点与联署", "Checkpoint and cosignatures"}, names: []string{"cosignatures", "checkpoint"}},
	{id: "rule", annex: true, title: reportWords{"验证策略", "Policy"}, names: []string{"policy", "policy_text"}},
	{id: "made", annex: true, title: reportWords{"审计本身", "The audit itself"}, names: []string{"began", "milliseconds", "program", "go", "protocol_version"}},
	{id: "days", annex: true, title: reportWords{"状态根", "State roots"}, note: reportWords{
		"审计人重新执行后得出的状态根：各交易日收市时的，以及另行请求的（日期为“–”）。“条目”为日志中载明该根的条目，已予比对（“–”：日志尚未载明）。",
		"The recomputed roots of each close of a business day, and those taken on request (day –). " +
			"Each was compared with the log entry that states it (entry –: not yet in the log).",
	}, names: []string{"epochs"}, passed: true},
}

// reportValues translate the words in the columns "status" and "market".
var reportValues = map[string]string{
	"settled": "已交收", "failed": "交收失败", "pending": "待交收", "external": "外部撮合", "allowance": "配额", "ccer": "核证自愿减排量",
}

// reportNames are the words for the names of a report's record.
var reportNames = map[string]reportWords{
	"difference": {}, "entry": {"条目", "Entry"}, "height": {"区块高度", "Height"}, "transaction": {"区块内位置", "Position in the block"},
	"id": {"账本交易标识", "Transaction id"}, "what": {"差异", "What differs"},

	"files_equal": {"一致", "Equal"}, "files_damaged": {"损坏", "Damaged"}, "files_not_supplied": {"未提供", "Not supplied"},
	"files_superseded_not_supplied": {"已被替换且未提供", "Superseded and not supplied"}, "files_withheld": {"拒绝提供", "Withheld"},
	"files_not_on_ledger": {"账本未记载", "Not on the ledger"}, "files_not_checked": {"未能核对", "Not checked"},
	"files_verdict": {"比对结论", "Result"}, "files_written_off": {"运营方已核销", "Written off by the operator"},

	"chain": {"链", "Chain"}, "genesis_hash": {"创世文件SHA-256", "SHA-256 of the genesis document"}, "clock": {"时钟", "Clock"},
	"origin": {"日志名称", "Log (origin)"}, "logs": {"所给日志", "Logs that were given"}, "log": {"所审计的日志", "Log that was audited"},
	"compared_with": {"与之比对的日志", "Compared with"}, "checkpoints": {"各日志的检查点", "Checkpoints of the logs"}, "checkpoint_size": {"检查点条目数", "Size of the checkpoint"}, "logs_not_used": {"未能读取的日志", "Logs that could not be read"}, "evidence": {"证据所在目录", "Evidence"}, "size": {"条目数", "Size"}, "root": {"根哈希", "Root hash"},
	"effects_up_to": {"状态影响已比对至高度", "Effects compared up to height"},
	"hash":          {"运行哈希", "Running hash"}, "ledger_time": {"账本时间（UTC+8）", "Ledger time (UTC+8)"},

	"hashed_copies": {"已逐文件核对哈希的副本", "Copies hashed in full"}, "not_checked": {"缺失或未核对的日终检查点", "Days' checkpoints absent or not checked"},
	"read_from": {"读取的起始条目", "Read from entry"}, "executed_from": {"执行的起始条目", "Executed from entry"},
	"since_size": {"起始条目数", "Began at size"}, "resumed_size": {"续行条目数", "Resumed at size"}, "blocks": {"区块", "Blocks"}, "transactions": {"账本交易", "Transactions"},
	"signatures": {"已验证签名", "Signatures verified"}, "accepted": {"已接受", "Accepted"}, "rejected": {"不予接受", "Rejected"},
	"rejections": {"不予接受的原因", "Rejections by reason"}, "reason": {"原因", "Reason"}, "count": {"数量", "Count"},

	"conservation": {}, "instruments": {"配额（吨）", "Allowances (tonnes)"}, "instrument": {"品种", "Instrument"},
	"brought_forward": {"期初", "Brought forward"}, "issued": {"发放", "Issued"}, "held": {"持有", "Held"}, "surrendered": {"清缴", "Surrendered"},
	"clawed_back": {"收回", "Clawed back"}, "cancelled": {"注销", "Cancelled"}, "carried_over": {"结转", "Carried over"},
	"money_yuan": {"资金（元）", "Money (yuan)"}, "deposited": {"入金", "Deposited"}, "withdrawn": {"出金", "Withdrawn"},
	"ccer": {"CCER（吨）", "CCER (tonnes)"}, "registered": {"登记", "Registered"}, "for_national_offset": {"其中全国碳市场抵销", "Of them for national offset"},
	"submitted": {"抵销申请中", "In applications for an offset"}, "breaks": {"不平之处", "What does not add up"},

	"trading": {"配额交易", "Trading of allowances"},
	"year":    {"年度", "Year"}, "trading_days": {"交易日", "Trading days"}, "trades": {"成交笔数", "Trades"}, "tonnes": {"成交量（吨）", "Tonnes"},
	"amount_yuan": {"成交额（元）", "Yuan"}, "parties_trading": {"参与单位", "Parties"},
	"obligations": {"清缴义务（吨）", "Obligations (tonnes)"}, "entities": {"单位", "Companies"}, "complete": {"已足额", "Complete"},
	"due": {"应清缴", "Due"}, "offset": {"抵销", "Offset"},

	"ccer_trading": {}, "status": {"状态", "Status"},
	"fees": {}, "market": {"市场", "Market"}, "payee": {"收款方", "Payee"},
	"net_yuan": {"不含税（元）", "Net (yuan)"}, "vat_yuan": {"增值税（元）", "VAT (yuan)"}, "gross_yuan": {"合计（元）", "Paid (yuan)"},
	"corrections": {}, "corrected": {"更正对象", "What was corrected"}, "public": {"其中公开", "Of them public"},
	"for_closed_year": {"其中涉及已关闭年度", "Of them for a closed year"},

	"drills": {}, "document": {"文件", "Document"}, "kind": {"类型", "Kind"}, "site": {"站点", "Site"}, "ended": {"结束时间（UTC+8）", "Ended (UTC+8)"},
	"rto_ms": {"恢复用时（毫秒）", "RTO (ms)"}, "rpo_records": {"丢失记录", "RPO (records)"}, "drill_checkpoint": {"比对的检查点", "Compared with size"}, "auditor": {"审计人", "Auditor"},

	"outages": {}, "number": {"序号", "Number"}, "from": {"自（UTC+8）", "From (UTC+8)"}, "until": {"至（UTC+8）", "Until (UTC+8)"},
	"seconds": {"时长（秒）", "Seconds"}, "first_height": {"其后首个区块", "First block after it"}, "last_height": {"时间追平的区块", "Caught up at height"},

	"epochs": {}, "day": {"日期", "Day"}, "records": {"记录数", "Records"},

	"policy": {"法定数", "Quorum"}, "group": {"组", "Group"}, "need": {"须有", "Needs"}, "of": {"共", "Of"}, "members": {"成员", "Members"},
	"policy_text": {"验证策略全文", "The policy's text"}, "cosignatures": {"联署", "Cosignatures"}, "name": {"名称", "Name"},
	"time": {"时间", "Time"}, "checkpoint": {"检查点全文", "The checkpoint's text"},

	"began": {"审计开始（UTC+8）", "Began (UTC+8)"}, "milliseconds": {"用时（毫秒）", "Milliseconds"}, "program": {"程序版本", "Version of the program"},
	"go": {"Go版本", "Version of Go"}, "protocol_version": {"协议版本", "Protocol version"},
}
