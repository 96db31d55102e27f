package auditor

import (
	"carbonledger/cli/internal/captable"
	"carbonledger/internal/bilingual"
)

// reportVerdicts are the words for a verdict, and what it means.
var reportVerdicts = map[string][2]bilingual.Text{
	"passed": {{ZH: "审计通过", EN: "PASSED"}, {
		ZH: "自创世文件起重新验证并执行了全部历史：每一条目、由其构成的树以及各检查点均与日志一致，检查点满足验证策略。",
		EN: "The whole history was verified and executed again from the genesis document: every entry, the tree over all of them and every checkpoint match the log, and the checkpoint satisfies the policy.",
	}},
	"failed": {{ZH: "审计未通过", EN: "FAILED"}, {
		ZH: "审计止于首个错误，如下所示。请保存本报告、日志副本以及证据，并向其他节点索取日志比对。",
		EN: "The audit ended at the first discrepancy, shown below. Keep this report, the copy of the log and the evidence, and compare with the log of another node.",
	}},
	"not checked": {{ZH: "审计未完成", EN: "NOT CHECKED"}, {
		ZH: "日志启用了本程序不支持的协议版本，其后的条目未经核对，可能正确也可能有误。请用更新的程序版本重新审计。",
		EN: "The log continues in a protocol version that this program does not have. " +
			"The entries from there on may be right or wrong. Audit again with a later release.",
	}},
}

// resumedMeaning replaces the meaning of "passed" for a resumed audit. It takes the first entry read, and the first executed.
var resumedMeaning = bilingual.Text{
	ZH: "本次审计接续同一目录中的此前审计：自第%d号条目起读取日志，自第%d号条目起重新执行。所读条目和各检查点均与已审计的历史一致，检查点满足验证策略。更早的条目系此前执行。",
	EN: "This audit resumed an earlier one in the same directory. " +
		"It read the log from entry %d, and executed it from entry %d. " +
		"What it read and every checkpoint match the audited history, and the checkpoint satisfies the policy. " +
		"Earlier entries were executed before.",
}

var filesFailed = bilingual.Text{ZH: "日志审计通过，文件比对未通过", EN: "LOG PASSED, FILE COMPARISON FAILED"}

var notSaved = bilingual.Text{ZH: "日志审计通过，结果未能保存", EN: "LOG PASSED, RESULTS NOT SAVED"}

var filesNotChecked = bilingual.Text{ZH: "日志审计通过，部分文件未能核对", EN: "LOG PASSED, FILES NOT CHECKED"}

// auditProves says what an audit proves and what it does not, in the words of
// docs/auditors/audit.md.
var auditProves = []bilingual.Text{
	{ZH: "审计通过即证明：每笔被接受的账本交易均由当时有权的密钥签名；",
		EN: "An audit that passes proves: every accepted transaction was signed with keys that were authorized at the time;"},
	{ZH: "每项变动均遵守规则；", EN: "every change followed the rules;"},
	{ZH: "没有任何一吨、一分凭空产生或消失；", EN: "no tonne and no fen appeared or vanished;"},
	{ZH: "每份回执均由历史得出；", EN: "each receipt follows from the history;"},
	{ZH: "验证策略要求的签名方所签署的正是这一历史。",
		EN: "and the signers that the policy requires signed exactly this history."},
	{ZH: "审计不能证明所签署的内容属实（排放量、银行资金），" +
		"也不能证明在记入账本之前没有内容被扣留。",
		EN: "It does not prove that what was signed is true (emissions, money at the bank), nor that nothing was withheld before it reached the ledger."},
	{ZH: "若有验证节点另行签署过别的历史，则已留下证据：请比对日志和副本。", EN: "A validator that also signed a conflicting history has left evidence: compare logs and copies."},
}

// reportSections are the parts of a report, by the names of its record: first what the
// market did, then the annex, which proves it.
var reportSections = []struct {
	id          string // of its table of names and values
	title, note bilingual.Text
	names       []string
	// missing stands in the note's place where there is no value.
	missing bilingual.Text
	// passed is what only an audit that passed has.
	passed bool
	// annex holds hashes, keys and settings.
	annex bool
}{
	{id: "first", title: bilingual.Text{ZH: "首个差异", EN: "The first difference"},
		names: []string{"difference", "cosigned_both"}},
	{id: "twice", title: bilingual.Text{ZH: "警告：双重签名", EN: "Warning: double signing"}, note: bilingual.Text{
		ZH: "下列验证节点对同一高度签署了两个运行哈希。这不能证明故意：因故障而偏离、后经修复的节点也是如此。审计结论不因此改变。",
		EN: "Each of these validators signed two running hashes for one height. That does not show intent: " +
			"a replica that was repaired after a fault has done so too. It does not change the verdict.",
	}, names: []string{"double_signing"}},
	{id: "ambiguous", title: bilingual.Text{ZH: "警告：不唯一的私钥", EN: "Warning: ambiguous keys"}, note: bilingual.Text{
		ZH: "下列密钥保管方公开的私钥，其公钥可能另有一个私钥，因而保管方可以选择串通方的申报是否有效。诚实的保管方不会持有此类私钥。" +
			"协议版本4接受此类私钥，审计结论不因此改变。",
		EN: "Each of these keepers revealed a private key whose public key can have a second one, so it could choose whether " +
			"an accomplice's bid counts. An honest keeper never has such a key. Protocol version 4 accepts it, " +
			"so it does not change the verdict.",
	}, names: []string{"ambiguous_keys"}},
	{id: "files", title: bilingual.Text{ZH: "文件比对", EN: "File comparison"}, names: []string{
		"files_verdict", "files_equal", "files_damaged", "files_not_supplied",
		"files_superseded_not_supplied", "files_not_on_ledger", "files_withheld",
		"files_not_checked", "files_written_off",
	}},
	{id: "market", title: bilingual.Text{ZH: "各年度市场情况", EN: "The market by year"}, names: []string{"trading", "obligations"}},
	{id: "voluntary", title: bilingual.Text{ZH: "CCER交易", EN: "Trading of CCER"}, note: bilingual.Text{
		ZH: "本账本撮合的交易，仅“已交收”的发生了CCER与资金的交付。外部撮合的交易由CCER交易机构登记，账本只划转CCER，不划转资金。",
		EN: "Of the trades that this ledger matched, only the settled ones moved units and money. " +
			"The CCER exchange matched external trades elsewhere: the ledger moved their units, but no money.",
	}, names: []string{"ccer_trading"}},
	{id: "charges", title: bilingual.Text{ZH: "交易手续费", EN: "Trading fees"}, note: bilingual.Text{
		ZH: "就已交收的交易支付的手续费，自协议版本3起收取。", EN: "Fees paid on settled trades. The ledger collects them from protocol version 3 on.",
	}, names: []string{"fees"}},
	{id: "register", title: bilingual.Text{ZH: "更正", EN: "Corrections"}, note: bilingual.Text{
		ZH: "按登记年度统计，自协议版本3起记录。每项更正见导出的corrections表。",
		EN: `By the year in which they were recorded, from protocol version 3 on. The export's table "corrections" lists each one.`,
	}, names: []string{"corrections"}},
	{id: "recovery", title: bilingual.Text{ZH: "灾难恢复演练", EN: "Recovery drills"}, note: bilingual.Text{
		ZH: "账本所载的演练，均由注册登记机构登记、审计人联署。", EN: "Each drill was recorded on the ledger by the registry, and cosigned by the auditor.",
	}, names: []string{"drills"}},
	{id: "sealed", title: bilingual.Text{ZH: "加密申报", EN: "Bids sealed to keepers"}, note: bilingual.Text{
		ZH: "在本次执行的记录中结束的场次。已举行的，由审计重新开启申报并计算成交结果。",
		EN: "Sessions that ended in this run's entries. For each that was held, the audit opened the bids and computed the award.",
	}, names: []string{"sealed_sessions"}},
	{id: "stops", title: bilingual.Text{ZH: "服务中断", EN: "Outages"}, note: bilingual.Text{
		ZH: "账本超过两分钟未产生区块的时段，自协议版本3起记录。", EN: "Periods of more than two minutes without a block, recorded from protocol version 3 on.",
	}, names: []string{"outages"}},
	{id: "sums", title: bilingual.Text{ZH: "守恒", EN: "Conservation"}, note: bilingual.Text{
		ZH: "由审计人自己的账本汇总全部账户得出：来源与去向必须相等。", EN: "All accounts of the auditor's own ledger added up: sources and uses must be equal.",
	}, missing: bilingual.Text{
		ZH: "审计在汇总账户之前终止：未作守恒核对。", EN: "The audit ended before the accounts were added up: conservation was not checked.",
	}, names: []string{"conservation"}},
	{id: "counts", title: bilingual.Text{ZH: "数量", EN: "Counts"}, note: bilingual.Text{
		ZH: "以下为本次审计在起始条目数之后重新执行的数量；起始条目数之前的部分，此前已在同一目录中审计。另载明续行条目数的，曾有审计中断：至该数为止的条目已在其中比对，未计入以下数量。审计未通过的，为止于差异之前的数量。",
		EN: "These counts begin at the size at which this audit began; " +
			"earlier entries were audited before, in the same directory. " +
			"If it continued an interrupted audit, the entries that were already compared are not counted. " +
			"If it failed, the counts end before the difference.",
	}, names: []string{"read_from", "executed_from", "since_size", "resumed_size",
		"blocks", "transactions", "signatures", "accepted", "rejected", "rejections"}},
	{id: "audited", annex: true, title: bilingual.Text{ZH: "审计对象", EN: "What was audited"}, note: bilingual.Text{
		ZH: "条目数、根哈希、高度、运行哈希和账本时间均为审计人自己的账本所得，止于最后一个已比对的区块。区块之后的运行哈希由下一区块载明，故最后一个区块对状态的影响尚未比对。",
		EN: "Size, root, height, running hash and ledger time are of the auditor's own ledger, after the last block that was compared. " +
			"The running hash after a block is stated by the next block, so the effects of the last one on the state are not compared yet.",
	}, names: []string{
		"chain", "genesis_hash", "clock", "origin", "logs", "log", "compared_with", "hashed_copies", "not_checked",
		"checkpoints", "logs_not_used", "evidence", "size", "root", "height", "effects_up_to", "hash", "ledger_time"}},
	{id: "signed", annex: true, title: bilingual.Text{ZH: "检查点与联署", EN: "Checkpoint and cosignatures"}, names: []string{"cosignatures", "checkpoint"}},
	{id: "rule", annex: true, title: bilingual.Text{ZH: "验证策略", EN: "Policy"}, names: []string{"policy", "policy_text"}},
	{id: "made", annex: true, title: bilingual.Text{ZH: "审计本身", EN: "The audit itself"}, names: []string{"began", "milliseconds", "program", "go", "protocol_version"}},
	{id: "days", annex: true, title: bilingual.Text{ZH: "状态根", EN: "State roots"}, note: bilingual.Text{
		ZH: "审计人重新执行后得出的状态根：各交易日收市时的，以及另行请求的（日期为“–”）。“条目”为日志中载明该根的条目，已予比对（“–”：日志尚未载明）。",
		EN: "The recomputed roots of each close of a business day, and those taken on request (day –). " +
			"Each was compared with the log entry that states it (entry –: not yet in the log).",
	}, names: []string{"epochs"}, passed: true},
}

// reportValues translate the words in the columns "status" and "market", and the reasons why a cap has no figure.
var reportValues = map[string]string{
	"settled": "已交收", "failed": "交收失败", "pending": "待交收", "external": "外部撮合", "allowance": "配额", "ccer": "核证自愿减排量",
	string(captable.NoCap): "未设总量", string(captable.NotCounted): "未统计",
}

// reportNames are the words for the names of a report's record.
var reportNames = map[string]bilingual.Text{
	"difference": {}, "entry": {ZH: "条目", EN: "Entry"}, "height": {ZH: "区块高度", EN: "Height"}, "transaction": {ZH: "区块内位置", EN: "Position in the block"},
	"id": {ZH: "账本交易标识", EN: "Transaction id"}, "what": {ZH: "差异", EN: "What differs"},

	"cosigned_both":  {ZH: "联署了两段历史的验证节点", EN: "Validators that cosigned both histories"},
	"double_signing": {}, "validator": {ZH: "验证节点", EN: "Validator"},
	"ambiguous_keys": {}, "keeper": {ZH: "密钥保管方", EN: "Keeper"},

	"files_equal": {ZH: "一致", EN: "Equal"}, "files_damaged": {ZH: "损坏", EN: "Damaged"},
	"files_not_supplied":            {ZH: "未提供", EN: "Not supplied"},
	"files_superseded_not_supplied": {ZH: "已被替换且未提供", EN: "Superseded and not supplied"}, "files_withheld": {ZH: "拒绝提供", EN: "Withheld"},
	"files_not_on_ledger": {ZH: "账本未记载", EN: "Not on the ledger"}, "files_not_checked": {ZH: "未能核对", EN: "Not checked"},
	"files_verdict": {ZH: "比对结论", EN: "Result"}, "files_written_off": {ZH: "运营方已核销", EN: "Written off by the operator"},

	"chain": {ZH: "链", EN: "Chain"}, "genesis_hash": {ZH: "创世文件SHA-256", EN: "SHA-256 of the genesis document"},
	"clock":  {ZH: "时钟", EN: "Clock"},
	"origin": {ZH: "日志名称", EN: "Log (origin)"}, "logs": {ZH: "所给日志", EN: "Logs that were given"}, "log": {ZH: "所审计的日志", EN: "Log that was audited"},
	"compared_with": {ZH: "与之比对的日志", EN: "Compared with"}, "checkpoints": {ZH: "各日志的检查点", EN: "Checkpoints of the logs"}, "checkpoint_size": {ZH: "检查点条目数", EN: "Size of the checkpoint"}, "logs_not_used": {ZH: "未能读取的日志", EN: "Logs that could not be read"}, "evidence": {ZH: "证据所在目录", EN: "Evidence"}, "size": {ZH: "条目数", EN: "Size"}, "root": {ZH: "根哈希", EN: "Root hash"},
	"effects_up_to": {ZH: "状态影响已比对至高度", EN: "Effects compared up to height"},
	"hash":          {ZH: "运行哈希", EN: "Running hash"}, "ledger_time": {ZH: "账本时间（UTC+8）", EN: "Ledger time (UTC+8)"},

	"hashed_copies": {ZH: "已逐文件核对哈希的副本", EN: "Copies hashed in full"}, "not_checked": {ZH: "缺失或未核对的日终检查点", EN: "Days' checkpoints absent or not checked"},
	"read_from":     {ZH: "读取的起始条目", EN: "Read from entry"},
	"executed_from": {ZH: "执行的起始条目", EN: "Executed from entry"},
	"since_size":    {ZH: "起始条目数", EN: "Began at size"}, "resumed_size": {ZH: "续行条目数", EN: "Resumed at size"}, "blocks": {ZH: "区块", EN: "Blocks"}, "transactions": {ZH: "账本交易", EN: "Transactions"},
	"signatures": {ZH: "已验证签名", EN: "Signatures verified"}, "accepted": {ZH: "已接受", EN: "Accepted"},
	"rejected":   {ZH: "不予接受", EN: "Rejected"},
	"rejections": {ZH: "不予接受的原因", EN: "Rejections by reason"}, "reason": {ZH: "原因", EN: "Reason"},
	"count": {ZH: "数量", EN: "Count"},

	"conservation": {}, "instruments": {ZH: "配额（吨）", EN: "Allowances (tonnes)"}, "instrument": {ZH: "品种", EN: "Instrument"},
	"brought_forward": {ZH: "期初", EN: "Brought forward"}, "issued": {ZH: "发放", EN: "Issued"}, "held": {ZH: "持有", EN: "Held"}, "surrendered": {ZH: "清缴", EN: "Surrendered"},
	"clawed_back": {ZH: "收回", EN: "Clawed back"}, "cancelled": {ZH: "注销", EN: "Cancelled"},
	"carried_over": {ZH: "结转", EN: "Carried over"},
	"money_yuan":   {ZH: "资金（元）", EN: "Money (yuan)"}, "deposited": {ZH: "入金", EN: "Deposited"},
	"withdrawn": {ZH: "出金", EN: "Withdrawn"},
	"ccer":      {ZH: "CCER（吨）", EN: "CCER (tonnes)"}, "registered": {ZH: "登记", EN: "Registered"}, "for_national_offset": {ZH: "其中全国碳市场抵销", EN: "Of them for national offset"},
	"submitted": {ZH: "抵销申请中", EN: "In applications for an offset"}, "breaks": {ZH: "不平之处", EN: "What does not add up"},

	"caps": {ZH: "配额总量（吨）", EN: "Caps (tonnes)"}, "cap": {ZH: "总量", EN: "Cap"}, "used": {ZH: "已用", EN: "Used"},
	"left": {ZH: "剩余", EN: "Left"}, "above_cap": {ZH: "超出总量", EN: "Above the cap"},
	"allocated_net": {ZH: "净分配量", EN: "Allocated, net"}, "auctioned": {ZH: "拍卖已售或已公告", EN: "Auctioned or announced"},

	"trading": {ZH: "配额交易", EN: "Trading of allowances"},
	"year":    {ZH: "年度", EN: "Year"}, "trading_days": {ZH: "交易日", EN: "Trading days"}, "trades": {ZH: "成交笔数", EN: "Trades"}, "tonnes": {ZH: "成交量（吨）", EN: "Tonnes"},
	"amount_yuan": {ZH: "成交额（元）", EN: "Yuan"}, "parties_trading": {ZH: "参与单位", EN: "Parties"},
	"obligations": {ZH: "清缴义务（吨）", EN: "Obligations (tonnes)"}, "entities": {ZH: "单位", EN: "Companies"}, "complete": {ZH: "已足额", EN: "Complete"},
	"due": {ZH: "应清缴", EN: "Due"}, "offset": {ZH: "抵销", EN: "Offset"},

	"ccer_trading": {}, "status": {ZH: "状态", EN: "Status"},
	"fees": {}, "market": {ZH: "市场", EN: "Market"}, "payee": {ZH: "收款方", EN: "Payee"},
	"net_yuan": {ZH: "不含税（元）", EN: "Net (yuan)"}, "vat_yuan": {ZH: "增值税（元）", EN: "VAT (yuan)"}, "gross_yuan": {ZH: "合计（元）", EN: "Paid (yuan)"},
	"corrections": {}, "corrected": {ZH: "更正对象", EN: "What was corrected"}, "public": {ZH: "其中公开", EN: "Of them public"},
	"for_closed_year": {ZH: "其中涉及已关闭年度", EN: "Of them for a closed year"},

	"drills": {}, "document": {ZH: "文件", EN: "Document"}, "kind": {ZH: "类型", EN: "Kind"}, "site": {ZH: "站点", EN: "Site"}, "ended": {ZH: "结束时间（UTC+8）", EN: "Ended (UTC+8)"},
	"rto_ms": {ZH: "恢复用时（毫秒）", EN: "RTO (ms)"}, "rpo_records": {ZH: "丢失记录", EN: "RPO (records)"}, "drill_checkpoint": {ZH: "比对的检查点", EN: "Compared with size"}, "auditor": {ZH: "审计人", EN: "Auditor"},

	"outages": {}, "number": {ZH: "序号", EN: "Number"}, "from": {ZH: "自（UTC+8）", EN: "From (UTC+8)"},
	"until":   {ZH: "至（UTC+8）", EN: "Until (UTC+8)"},
	"seconds": {ZH: "时长（秒）", EN: "Seconds"}, "first_height": {ZH: "其后首个区块", EN: "First block after it"}, "last_height": {ZH: "时间追平的区块", EN: "Caught up at height"},

	"sealed_sessions": {}, "session": {ZH: "场次", EN: "Session"}, "sold": {ZH: "成交量（吨）", EN: "Sold (t)"},
	"bids_opened": {ZH: "已开启的有效申报", EN: "Opened and valid"}, "bids_void": {ZH: "无效申报", EN: "Void"},
	"keepers": {ZH: "密钥保管方", EN: "Keepers"}, "absent": {ZH: "缺席方", EN: "Absent"}, "was_held": {ZH: "举行", EN: "Held"},

	"epochs": {}, "day": {ZH: "日期", EN: "Day"}, "records": {ZH: "记录数", EN: "Records"},

	"policy": {ZH: "法定数", EN: "Quorum"}, "group": {ZH: "组", EN: "Group"}, "need": {ZH: "须有", EN: "Needs"}, "of": {ZH: "共", EN: "Of"}, "members": {ZH: "成员", EN: "Members"},
	"policy_text": {ZH: "验证策略全文", EN: "The policy's text"}, "cosignatures": {ZH: "联署", EN: "Cosignatures"},
	"name": {ZH: "名称", EN: "Name"},
	"time": {ZH: "时间", EN: "Time"}, "checkpoint": {ZH: "检查点全文", EN: "The checkpoint's text"},

	"began": {ZH: "审计开始（UTC+8）", EN: "Began (UTC+8)"}, "milliseconds": {ZH: "用时（毫秒）", EN: "Milliseconds"}, "program": {ZH: "程序版本", EN: "Version of the program"},
	"go": {ZH: "Go版本", EN: "Version of Go"}, "protocol_version": {ZH: "协议版本", EN: "Protocol version"},
}
