package export

import (
	"fmt"
	"maps"

	"carbonledger/state/ccer"
	"carbonledger/tx"
)

func init() {
	maps.Copy(titles, map[string]string{
		"ccer_projects": "减排项目", "ccer_files": "项目文件", "ccer_issues": "减排量签发", "ccer_retirements": "减排量注销",
		"ccer_bulletins": "CCER每日成交", "ccer_holdings": "CCER持仓",
	})
	for column, heading := range map[string]string{
		"project": "项目编号", "project_name": "项目名称", "owner": "业主或持有人", "methodology": "方法学", "facility": "设施",
		"published": "公示日", "registered": "登记日", "ended": "终止日", "revoked": "已撤销", "report": "报告序号", "body": "机构",
		"from": "起始日", "until": "截止日", "attested": "审定核查日", "applied": "申请日", "concluded": "办结日", "batch": "批次",
		"first_serial": "起始序列号", "last_serial": "截止序列号", "computed": "由账本计算", "cancellation": "注销编号",
		"beneficiary": "受益人", "purpose": "目的", "listed_tonnes": "挂牌（吨）", "listed_yuan": "挂牌（元）",
		"block_tonnes": "大宗（吨）", "block_yuan": "大宗（元）",
	} {
		if headings[column] == "" {
			headings[column] = heading
		}
	}
}

type ccerProject struct {
	Project     string    `parquet:"project"`
	ProjectName string    `parquet:"project_name"`
	Owner       string    `parquet:"owner"`
	Methodology string    `parquet:"methodology"`
	Facility    string    `parquet:"facility"`
	Region      string    `parquet:"region"`
	Published   *int32    `parquet:"published,optional,date"`
	Registered  *int32    `parquet:"registered,optional,date"`
	Ended       *int32    `parquet:"ended,optional,date"`
	Revoked     bool      `parquet:"revoked"`
	Tonnes      tx.Tonnes `parquet:"tonnes"`
}

func (e *export) ccerProjects(q ccer.Queries) error {
	all := func(after string, limit int) ([]tx.Project, int, string, error) { return q.Projects(nil, after, limit) }
	return writeList(e, "ccer_projects", all, func(v *tx.Project) ccerProject {
		return ccerProject{
			Project: v.Number.String(), ProjectName: v.Design.Name, Owner: v.Owner,
			Methodology: v.Design.Methodology + " " + v.Design.Version, Facility: v.Design.Facility,
			Region: v.Design.Region, Published: dateOf(v.Published), Registered: dateOf(v.Registered),
			Ended: dateOf(v.Ended), Revoked: v.Revoked, Tonnes: v.Issued,
		}
	})
}

type ccerFile struct {
	Project   string    `parquet:"project"`
	Report    ordinal   `parquet:"report"`
	State     string    `parquet:"state"`
	Owner     string    `parquet:"owner"`
	Body      string    `parquet:"body"`
	From      *int32    `parquet:"from,optional,date"`
	Until     *int32    `parquet:"until,optional,date"`
	Tonnes    tx.Tonnes `parquet:"tonnes"`
	Published *int32    `parquet:"published,optional,date"`
	Attested  *int32    `parquet:"attested,optional,date"`
	Applied   *int32    `parquet:"applied,optional,date"`
	Concluded *int32    `parquet:"concluded,optional,date"`
	SHA256    string    `parquet:"sha256"`
}

func (e *export) ccerFiles(q ccer.Queries) error {
	all := func(after string, limit int) ([]tx.ProjectFile, int, string, error) {
		return q.Files(0, "", tx.NobodysTurn, false, after, limit)
	}
	return writeList(e, "ccer_files", all, func(v *tx.ProjectFile) ccerFile {
		return ccerFile{
			Project: v.Project.String(), Report: ordinal(v.Report), State: enumWord(v.State, "FILE_STATE_"),
			Owner: v.Owner, Body: v.Body, From: dateOf(v.From), Until: dateOf(v.Until), Tonnes: v.Tonnes,
			Published: dateOf(v.Published), Attested: dateOf(v.Attested), Applied: dateOf(v.Applied),
			Concluded: dateOf(v.Closed), SHA256: fmt.Sprintf("%x", v.DocumentSha256),
		}
	})
}

type ccerIssue struct {
	Day         *int32    `parquet:"day,optional,date"`
	Batch       string    `parquet:"batch"`
	FirstSerial ordinal   `parquet:"first_serial"`
	LastSerial  ordinal   `parquet:"last_serial"`
	Tonnes      tx.Tonnes `parquet:"tonnes"`
	Report      ordinal   `parquet:"report"`
	Computed    bool      `parquet:"computed"`
}

func (e *export) ccerIssues(q ccer.Queries) error {
	all := func(after string, limit int) ([]tx.ProductIssue, int, string, error) {
		return q.Issues(0, 0, 0, after, limit)
	}
	return writeList(e, "ccer_issues", all, func(v *tx.ProductIssue) ccerIssue {
		return ccerIssue{
			Day: dateOf(v.Day), Batch: v.Batch, FirstSerial: ordinal(v.First), LastSerial: ordinal(v.Last),
			Tonnes: v.Tonnes(), Report: ordinal(v.Report), Computed: !v.Attested,
		}
	})
}

type ccerRetirement struct {
	Day          *int32    `parquet:"day,optional,date"`
	Batch        string    `parquet:"batch"`
	FirstSerial  ordinal   `parquet:"first_serial"`
	LastSerial   ordinal   `parquet:"last_serial"`
	Tonnes       tx.Tonnes `parquet:"tonnes"`
	Cancellation string    `parquet:"cancellation"`
	Owner        string    `parquet:"owner"`
	Kind         string    `parquet:"kind"`
	Beneficiary  string    `parquet:"beneficiary"`
	Purpose      string    `parquet:"purpose"`
}

func (e *export) ccerRetirements(q ccer.Queries) error {
	all := func(after string, limit int) ([]tx.SerialRange, int, string, error) {
		return q.SerialRanges(0, "", "", after, limit)
	}
	return writeList(e, "ccer_retirements", all, func(v *tx.SerialRange) ccerRetirement {
		return ccerRetirement{
			Day: dateOf(v.Day), Batch: v.Batch, FirstSerial: ordinal(v.First), LastSerial: ordinal(v.Last),
			Tonnes: v.Tonnes(), Cancellation: v.Cancellation, Owner: v.Owner,
			Kind: enumWord(v.Kind, "CANCELLATION_KIND_"), Beneficiary: v.Beneficiary, Purpose: v.Purpose,
		}
	})
}

type ccerBulletin struct {
	Day          *int32    `parquet:"day,optional,date"`
	Batch        string    `parquet:"batch"`
	ListedTonnes tx.Tonnes `parquet:"listed_tonnes"`
	ListedYuan   tx.Fen    `parquet:"listed_yuan,decimal(2:18)"`
	BlockTonnes  tx.Tonnes `parquet:"block_tonnes"`
	BlockYuan    tx.Fen    `parquet:"block_yuan,decimal(2:18)"`
}

func (e *export) ccerBulletins(q ccer.Queries) error {
	all := func(after string, limit int) ([]tx.CCERBulletin, int, string, error) {
		return q.Bulletins(0, 0, true, after, limit)
	}
	return writeList(e, "ccer_bulletins", all, func(v *tx.CCERBulletin) ccerBulletin {
		return ccerBulletin{
			Day: dateOf(v.Day), Batch: v.Batch, ListedTonnes: v.ListedTonnes, ListedYuan: v.ListedAmount,
			BlockTonnes: v.BlockTonnes, BlockYuan: v.BlockAmount,
		}
	})
}

// ccer writes the tables of the voluntary market.
func (e *export) ccer() error {
	for _, write := range []func(ccer.Queries) error{e.ccerProjects, e.ccerFiles, e.ccerIssues, e.ccerRetirements, e.ccerBulletins} {
		if err := write(e.v.CCER()); err != nil {
			return err
		}
	}
	return e.ccerHoldings()
}

type ccerHolding struct {
	Party   string    `parquet:"party"`
	Name    string    `parquet:"name"`
	Batch   string    `parquet:"batch"`
	Tonnes  tx.Tonnes `parquet:"tonnes"`
	Locked  tx.Tonnes `parquet:"locked"`
	Pledged tx.Tonnes `parquet:"pledged"`
	Frozen  tx.Tonnes `parquet:"frozen"`
}

func (e *export) ccerHoldings() error {
	all := listOf(e.v.ReductionHoldings)
	return writeTable(e, "ccer_holdings", uncounted, func(take func(ccerHolding) error) error {
		return all.each(func(h *tx.ReductionHolding) error {
			split, err := e.v.Encumbered([]tx.ReductionHolding{*h})
			if err != nil {
				return err
			}
			r := ccerHolding{Party: h.Party, Name: e.named[h.Party].Name, Batch: h.Batch, Tonnes: h.Tonnes}
			for _, s := range split {
				r.Locked, r.Pledged, r.Frozen = s.Locked, s.Pledged, s.Frozen
			}
			return take(r)
		})
	})
}
