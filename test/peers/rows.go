package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Names of figures, as "carbonledger bench" prints them.
const (
	speed  = "signed_tx_per_s"
	p99    = "p99_ms"
	memory = "peak_memory_mb"
	// seconds is the time of a whole command.
	seconds = "seconds"
)

// longHistory names a workload that also gives a curve.
const longHistory = "4 million before"

// workload is one measurement of a round.
type workload struct {
	measure measure
	// peer marks another system. It runs once in a round, and not once for each build.
	peer bool
	// archive is the scenario whose log it needs, if any.
	archive string
}

var workloads = func() map[string]workload {
	all := map[string]workload{
		"etcd, three sites": {peer: true, measure: withDelay(etcdAtSites)},

		"carbonledger, three sites": {measure: withDelay(receipts)},
		"market":                    {measure: market},
		"demo":                      {measure: demo(marketYears)},
		"emission demo":             {measure: demo(emissionYear)},
		"market audit":              audit(marketYears, false),
		"emission audit":            audit(emissionYear, false),
		"emission export":           audit(emissionYear, true),
		"large close":               {measure: bench("--market", "--accounts=37000", "--day-trades=2000", "--seconds=1", "--warm-up=0")},
		"requests":                  {measure: bench()},
		"requests, audited":         {measure: bench("--audit")},
		"requests, 37,000 accounts": {measure: bench("--accounts=37000")},
		"requests, 10⁵ accounts":    {measure: bench("--accounts=100000")},
		"7,300 a second":            {measure: bench("--rate=7300", "--per-request=1", "--in-flight=2048", "--clients=1")},
		"execution, 10³":            {measure: bench("--execution", "--accounts=1000")},
		"execution, 10⁵":            {measure: bench("--execution", "--accounts=100000")},
		longHistory:                 {measure: bench("--history=4000000")},
		"trades":                    {measure: bench("--trades=100")},
		"a new network":             {measure: bench()},
	}
	for _, l := range []load{oneCaller, sharedClient(64), sharedClient(256), sharedClient(2048), separatePrograms} {
		all[l.on("carbonledger")] = workload{measure: bench(l.flags()...)}
		all[l.on("etcd")] = workload{peer: true, measure: l.etcd}
		if l.connections == l.callers { // a connection to PostgreSQL executes one transaction at a time
			all[l.on("PostgreSQL")] = workload{peer: true, measure: l.postgreSQL}
		}
	}
	return all
}()

// load is what every system in a comparison gets: callers with one transaction in flight each, spread over connections.
type load struct {
	name                 string
	callers, connections int
}

var (
	oneCaller        = load{name: "one caller", callers: 1, connections: 1}
	separatePrograms = load{name: "256 separate programs", callers: 256, connections: 256}
)

func sharedClient(callers int) load {
	return load{name: fmt.Sprint(callers, " callers of one client"), callers: callers, connections: 1}
}

// on names the workload of a system under this load.
func (l load) on(system string) string { return system + ", " + l.name }

// flags are those of "carbonledger bench" for this load.
func (l load) flags() []string {
	return []string{fmt.Sprint("--in-flight=", l.callers), fmt.Sprint("--clients=", l.connections), "--per-request=1"}
}

// row is a figure of a workload, divided by the same figure of the workload named by, if any.
type row struct{ name, work, figure, by string }

// comparisonRows are what --quick measures beside a baseline.
var comparisonRows = slices.Concat(oneCaller.rows(), sharedClient(256).rows(), separatePrograms.rows(), []row{
	{name: "large requests, per second", work: "requests", figure: speed},
	{name: "signature limit, per second", work: "requests", figure: "verify_limit_per_s"},
	{name: "large requests ÷ limit", work: "requests", figure: "ratio"},
	{name: "memory of a node, 3,700 accounts, MB", work: "requests", figure: memory},
	{name: "market: transfers per second", work: "market", figure: "transfers_per_s"},
	{name: "market: orders per second", work: "market", figure: "orders_per_s"},
	{name: "market: orders ÷ transfers", work: "market", figure: "orders_ratio"},
	{name: "market: p99 of a taking, ms", work: "market", figure: "taking_p99_ms"},
	{name: "market: longest block of the day, ms", work: "market", figure: "longest_of_day_ms"},
	{name: "market: longest block of the slot's end, ms", work: "market", figure: "slot_end_ms"},
	{name: "market: longest block of the settlement, ms", work: "market", figure: "longest_block_ms"},
	{name: "market: whole end of the slot, s", work: "market", figure: "slot_end_s"},
	{name: "market: whole settlement, s", work: "market", figure: "settlement_s"},
	{name: "market: audit of the day, s", work: "market", figure: "audit_s"},
	{name: "market: memory of a node, MB", work: "market", figure: memory},
}, siteRows("carbonledger"), siteRows("etcd"))

// mainRows are what --quick measures otherwise. Workloads run in the order of their rows, so compared ones are adjacent.
var mainRows = slices.Concat(
	comparisonRows, sharedClient(64).rows(), sharedClient(2048).rows(),
	speedRows(oneCaller.on("PostgreSQL")), speedRows(separatePrograms.on("PostgreSQL")),
)

var rows = slices.Concat(mainRows, []row{
	{name: "waiting: demo, s", work: "demo", figure: seconds},
	{name: "waiting: demo of emissions, s", work: "emission demo", figure: seconds},
	{name: "waiting: audit of two market years, s", work: "market audit", figure: seconds},
	{name: "waiting: audit of the emission year, s", work: "emission audit", figure: seconds},
	{name: "waiting: audit of the emission year, CPU s", work: "emission audit", figure: "cpu_s"},
	{name: "waiting: audit of the emission year, MB", work: "emission audit", figure: memory},
	{name: "waiting: the same with an export, s", work: "emission export", figure: seconds},
	{name: "waiting: the same with an export, MB", work: "emission export", figure: memory},
	{name: "waiting: longest block of a close with 37,000 accounts, ms", work: "large close", figure: "longest_block_ms"},
	{name: "p99 at 7,300 a second, ms", work: "7,300 a second", figure: p99},
	{name: "audit from a copy ÷ limit", work: "requests, audited", figure: "audit_ratio"},
	{name: "37,000 accounts ÷ 3,700", work: "requests, 37,000 accounts", figure: speed, by: "requests, audited"},
	{name: "trades with both orders ÷ transfers", work: "trades", figure: speed, by: "requests, audited"},
	{name: "memory of a node, 10⁵ accounts, MB", work: "requests, 10⁵ accounts", figure: memory},
	{name: "execution, 10⁵ accounts ÷ 10³", work: "execution, 10⁵", figure: "executed_tx_per_s", by: "execution, 10³"},
	{name: "after 4 million transactions ÷ at the start", work: longHistory, figure: "history_ratio"},
	{name: "after 4 million ÷ a new network in the next minute", work: longHistory, figure: speed, by: "a new network"},
	{name: "memory of a node after 4 million, MB", work: longHistory, figure: memory},
	{name: "bytes written for a transaction, 4 million", work: longHistory, figure: "written_bytes_per_tx"},
})

// rows compares carbonledger with etcd under this load.
func (l load) rows() []row {
	ours, peer := l.on("carbonledger"), l.on("etcd")
	ratio := row{name: ours + " ÷ etcd", work: ours, figure: speed, by: peer}
	return slices.Concat(speedRows(ours), speedRows(peer), []row{ratio})
}

// speedRows has the throughput and p99 of a workload.
func speedRows(work string) []row {
	return []row{
		{name: work + ", per second", work: work, figure: speed},
		{name: work + ", p99 in ms", work: work, figure: p99},
	}
}

// siteRows has the latency of a system's writes with 30 ms between three sites.
func siteRows(system string) []row {
	work := system + ", three sites"
	return []row{
		{name: work + ": leader's site, median in ms", work: work, figure: "leader_site_p50_ms"},
		{name: work + ": leader's site, p99 in ms", work: work, figure: "leader_site_p99_ms"},
		{name: work + ": elsewhere, median in ms", work: work, figure: "elsewhere_p50_ms"},
		{name: work + ": elsewhere, p99 in ms", work: work, figure: "elsewhere_p99_ms"},
	}
}

// pattern matches exactly these rows.
func pattern(rows []row) string {
	var names []string
	for _, r := range rows {
		names = append(names, regexp.QuoteMeta(r.name))
	}
	return "^(" + strings.Join(names, "|") + ")$"
}
