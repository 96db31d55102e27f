package export

import (
	"fmt"
	"math"
)

// line says something of the tables themselves.
type line struct {
	Item    string `parquet:"item"`
	Value   string `parquet:"value"`
	Meaning string `parquet:"meaning"`
}

// about writes which ledger the tables are of, how long they are, and how samples
// were taken.
func (e *export) about() error {
	h := e.v.Head()
	lines := []line{
		{"chain", h.Chain.ChainId, "链 / the network"},
		{"genesis", fmt.Sprintf("%x", h.Chain.GenesisHash), "创世文件SHA-256 / SHA-256 of the genesis document"},
		{"height", fmt.Sprint(h.Height), "最后区块的高度 / of the last block"},
		{"effects up to", fmt.Sprint(max(h.Height, 1) - 1),
			"状态影响已比对至此高度 / the last height whose effects were compared with the validators' running hash"},
		{"hash", fmt.Sprintf("%x", h.Hash), "其运行哈希 / the running hash after it"},
		{"ledger time", h.Time.String(), "其账本时间 / its time"},
		{"log size", fmt.Sprint(e.v.LogSize()), "透明日志条目数 / entries of the transparency log"},
	}
	if h.Chain.ScriptClock {
		lines = append(lines, line{"clock", "SCRIPT CLOCK", "演练网络：日期无外部意义 / a practice network: its dates mean nothing outside of it"})
	}
	outages, _, _, err := e.v.Outages("", math.MaxInt)
	if err != nil {
		return fmt.Errorf("export: read the outages: %w", err)
	}
	for _, o := range outages {
		lines = append(lines, line{fmt.Sprint("outage ", o.Number), fmt.Sprint(o.From, " – ", o.Until), "服务中断 / the ledger made no block"})
	}
	for _, t := range e.tables {
		lines = append(lines, line{"rows of " + t.Name, fmt.Sprint(t.Rows), titles[t.Name]})
	}
	for _, k := range kinds {
		if n := len(e.found[k[0]]); n > 0 {
			lines = append(lines, line{"exceptions: " + k[0], fmt.Sprint(n), k[1]})
		}
	}
	if e.o.Sample > 0 {
		lines = append(lines,
			line{"sample size", fmt.Sprint(e.o.Sample), "每一总体的抽样数量 / rows picked from each population"},
			line{"sample seed", e.o.Seed, "抽样种子 / chosen by the auditor"},
			line{"sample method", "SHA-256", "取“种子/表名/编号”之SHA-256最小者 / picked are the rows with the smallest SHA-256 of SEED/trades/DAY/NUMBER, or SEED/transactions/REGISTRATION-NUMBER"},
		)
	}
	return writeTable(e, "about", uint64(len(lines)), sliceRows(lines))
}
