package main

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"time"
)

// Names of figures, as "carbonledger bench" prints them.
const (
	speed = "signed_tx_per_s"
	p99   = "p99_ms"
)

// concurrencies are the numbers of callers at which the systems are compared. Each caller has one transaction in flight.
var concurrencies = []int{1, 64, 256, 2048}

// works are what is measured, by name.
var works = func() map[string]measure {
	all := map[string]measure{
		"cometbft": peer(cometBFT),

		"requests":                  register("--audit"),
		"requests, 37,000 accounts": register("--accounts=37000"),
		"requests, 10⁵ accounts":    register("--accounts=100000"),
		"raw calls":                 register("--in-flight=256", "--per-request=1"),
		"streams":                   register("--streams=64", "--in-flight=256", "--per-request=1"),
		"7,300 a second":            register("--rate=7300", "--per-request=1", "--in-flight=2048", "--clients=1"),
		"execution, 10³":            register("--execution", "--accounts=1000"),
		"execution, 10⁵":            register("--execution", "--accounts=100000"),
		"4 million before":          register("--history=4000000"),
		"trades":                    register("--trades=100"),
		"a new network":             register(),
	}
	for _, n := range concurrencies {
		all[at("carbonledger", n)] = register("--clients=1", fmt.Sprint("--in-flight=", n), "--per-request=1")
		all[at("etcd", n)] = func(ctx context.Context, dir string, length time.Duration) (figures, error) {
			return etcd(ctx, dir, length, n)
		}
		all[at("PostgreSQL", n)] = func(ctx context.Context, dir string, length time.Duration) (figures, error) {
			return postgreSQL(ctx, dir, length, n)
		}
	}
	return all
}()

func at(system string, callers int) string { return fmt.Sprintf("%s, %d in flight", system, callers) }

// row is a figure of a work, divided by the same figure of the work named by, if any.
type row struct {
	name         string
	work, figure string
	by           string
	goal         float64 // 0: it is only reported
	most         bool    // the goal is the most that it may be, not the least
}

// mainRows are what --quick measures.
var mainRows = append(concurrencyRows(), []row{
	{name: "Go client ÷ etcd, 256 in flight", work: at("carbonledger", 256), figure: speed, by: at("etcd", 256), goal: 1.2},
	{name: "Go client ÷ PostgreSQL, 64 in flight", work: at("carbonledger", 64), figure: speed, by: at("PostgreSQL", 64), goal: 1},
	{name: "raw gRPC calls, 256 in flight, per second", work: "raw calls", figure: speed},
	{name: "raw gRPC calls, 256 in flight, p99 in ms", work: "raw calls", figure: p99},
	{name: "raw gRPC calls ÷ etcd, 256 in flight", work: "raw calls", figure: speed, by: at("etcd", 256)},
	{name: "large requests, per second", work: "requests", figure: speed},
	{name: "signature limit, per second", work: "requests", figure: "verify_limit_per_s"},
	{name: "large requests ÷ limit", work: "requests", figure: "ratio", goal: 0.55},
	{name: "37,000 accounts ÷ 3,700", work: "requests, 37,000 accounts", figure: speed, by: "requests", goal: 0.8},
	{name: "audit from a copy ÷ limit", work: "requests", figure: "audit_ratio", goal: 0.55},
	{name: "p99 at 7,300 a second, ms", work: "7,300 a second", figure: p99, goal: 50, most: true},
	{name: "memory of a node, 3,700 accounts, MB", work: "requests", figure: "peak_memory_mb", goal: 600, most: true},
}...)

var rows = append(mainRows[:len(mainRows):len(mainRows)], []row{
	{name: "64 streams ÷ etcd, 256 in flight", work: "streams", figure: speed, by: at("etcd", 256)},
	{name: "large requests ÷ CometBFT, both saturated", work: "requests", figure: speed, by: "cometbft", goal: 4},
	{name: "memory of a node, 10⁵ accounts, MB", work: "requests, 10⁵ accounts", figure: "peak_memory_mb", goal: 600, most: true},
	{name: "execution, 10⁵ accounts ÷ 10³", work: "execution, 10⁵", figure: "executed_tx_per_s", by: "execution, 10³", goal: 0.7},
	{name: "trades with both orders ÷ transfers", work: "trades", figure: speed, by: "requests"},
	{name: "after 4 million transactions ÷ at the start", work: "4 million before", figure: "history_ratio", goal: 0.9},
	{name: "after 4 million ÷ a new network in the next minute", work: "4 million before", figure: speed, by: "a new network", goal: 0.9},
	{name: "memory of a node after 4 million, MB", work: "4 million before", figure: "peak_memory_mb", goal: 600, most: true},
	{name: "bytes written for a transaction, 4 million", work: "4 million before", figure: "written_bytes_per_tx", goal: 1000, most: true},
}...)

// concurrencyRows has the throughput and p99 of each system at each concurrency. Systems that are compared run back to back.
func concurrencyRows() (all []row) {
	for _, n := range concurrencies {
		for _, system := range []string{"etcd", "carbonledger", "PostgreSQL"} {
			work := at(system, n)
			all = append(all, row{name: work + ", per second", work: work, figure: speed}, row{name: work + ", p99 in ms", work: work, figure: p99})
		}
	}
	return all
}

// mainPattern matches exactly the main rows.
func mainPattern() string {
	var names []string
	for _, r := range mainRows {
		names = append(names, regexp.QuoteMeta(r.name))
	}
	return "^(" + strings.Join(names, "|") + ")$"
}
