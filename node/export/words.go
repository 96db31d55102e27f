package export

// titles are the tables' names for people, in the workbook.
var titles = map[string]string{
	"about": "说明", "parties": "账户", "trades": "成交", "holdings": "配额持有", "money": "资金", "obligations": "清缴", "transactions": "交易记录",
	"exceptions": "重点关注", "sample_trades": "成交抽样", "sample_transactions": "记录抽样", "files": "文件比对",
}

// headings are the columns' names for people: the workbook shows them above ours. A key TABLE.COLUMN applies
// to one table only.
var headings = map[string]string{
	"item": "项目", "value": "内容", "meaning": "含义",

	"party": "账户", "name": "单位名称", "uscc": "统一社会信用代码", "role": "角色", "province": "省级主管部门", "region": "省级主管部门账户", "sector": "行业",
	"restriction": "限制", "closed": "已销户", "successor": "承继账户",
	"registry_restriction": "注册登记机构的限制", "exchange_restriction": "交易机构的限制",
	"ccer_restriction": "CCER交易机构的限制",

	"instrument": "配额品种", "tonnes": "吨", "registry_available": "登记可用量（吨）", "trading_available": "交易可用量（吨）", "locked": "委托占用（吨）",
	"pending": "待审核（吨）", "pledged": "质押量（吨）", "frozen": "司法冻结量（吨）", "receivable": "应收（吨，不计入持有）", "brought_forward": "期初（吨）",

	"amount_yuan": "金额（元）", "locked_yuan": "委托占用（元）", "proceeds_yuan": "待结算卖出款（元）", "brought_forward_yuan": "期初（元）", "price_yuan": "单价（元/吨）",

	"day": "日期", "number": "当日序号", "method": "交易方式", "seller": "卖方账户", "seller_name": "卖方名称", "seller_province": "卖方省级主管部门",
	"buyer": "买方账户", "buyer_name": "买方名称", "buyer_province": "买方省级主管部门", "state": "状态", "sell_order": "卖出委托号", "buy_order": "买入委托号",
	"market": "市场", "sell_fee_yuan": "卖方手续费（元）", "buy_fee_yuan": "买方手续费（元）",

	"year": "年度", "due": "应清缴（吨）", "surrendered": "已清缴（吨）", "offset": "已抵销（吨）", "submitted": "待审核（吨）", "completed": "足额日期", "forced": "其中强制清缴（吨）",

	"registration_number": "登记号", "time": "时间（北京时间）", "what": "内容", "accepted": "已登记", "reason": "不予接受的原因", "subject": "原因所指",
	"have": "账本数", "want": "申请数", "failed_operation": "不符的操作（自0起）", "reference": "参考号", "operations": "操作", "height": "区块高度", "position": "区块内位置",
	"id": "交易标识", "keys": "签名公钥",

	"kind": "类别", "pick": "抽样序号", "seed": "抽样种子", "population": "总体数量", "sha256": "SHA-256",

	"group": "所属集团", "seller_group": "卖方所属集团", "buyer_group": "买方所属集团",

	"folder": "文件夹", "file_name": "文件名",
}
