//go:build unix

package binary

import (
	"testing"

	"carbonledger/test/process"
)

// TestBench: the bench founds its network, issues, transfers and trades. What it measures
// is not tested.
func TestBench(t *testing.T) {
	r := process.Run(t, "bench", "--nodes", "1", "--accounts", "64", "--seconds", "1", "--json",
		"--trades", "50", "--rate", "500", "--per-request", "10", "--streams", "2", "--history", "500").Want(0).JSON()
	if r["history_ratio"] == nil || r["way"] == nil {
		t.Errorf("the bench says nothing of the history: %v", r)
	}
	r = process.Run(t, "bench", "--nodes", "1", "--accounts", "64", "--seconds", "1", "--pairs", "1").Want(0).JSON()
	if with, without := r["signed_tx_per_s"].(float64), r["without_log_tx_per_s"].(float64); with <= 0 || without <= 0 || r["log_ratio"].(float64) != with/without {
		t.Errorf("with a log and without: %v", r)
	}
	r = process.Run(t, "bench", "--nodes", "1", "--accounts", "64", "--seconds", "1", "--clients", "1", "--in-flight", "16", "--per-request", "1",
		"--warm-up", "1").Want(0).JSON()
	if r["transactions"].(float64) <= 0 || r["clients"] != 1.0 || r["warm_up_seconds"] != 1.0 {
		t.Errorf("with a shared client: %v", r)
	}
	process.Run(t, "bench", "--clients", "2", "--in-flight", "1").Want(2, "--clients")
	process.Run(t, "bench", "--execution", "--warm-up", "1").Want(2, "--execution")
	process.Run(t, "bench", "--pairs", "1", "--no-log").Want(2, "--pairs")
}

// The market's bench trades, bids, settles in several blocks and audits. Whether it meets its goals is not tested.
func TestBenchMarket(t *testing.T) {
	r := process.Run(t, "bench", "--market", "--nodes", "1", "--accounts", "64", "--seconds", "1", "--day-trades", "2000").Want(0).JSON()
	// 100 of the 200 bids win.
	if r["bids"] != 200.0 || r["settled_trades"] != 2100.0 || r["settlement_blocks"].(float64) < 3 {
		t.Errorf("the large day: %v", r)
	}
	goals, _ := r["goals"].([]any)
	for _, g := range goals {
		if g := g.(map[string]any); g["value"].(float64) <= 0 && g["measure"] != "peak_memory_mb" { // only Linux reports memory
			t.Errorf("not measured: %v", g)
		}
	}
	if len(goals) != 7 {
		t.Errorf("%d goals", len(goals))
	}
	process.Run(t, "bench", "--market", "--trades", "50").Want(2, "--market has its own workload")
	process.Run(t, "bench", "--market", "--day-trades", "0").Want(2, "--day-trades")
}

func TestBenchWork(t *testing.T) {
	r := process.Run(t, "bench", "--work", "--cases", "^PublishNotice$", "--nodes", "1", "--seconds", "1").Want(0).JSON()
	floods, _ := r["floods"].([]any)
	if len(floods) != 1 || len(r["goals"].([]any)) != 3 {
		t.Fatalf("the result: %v", r)
	}
	if f := floods[0].(map[string]any); f["deposits"] != 40.0 || f["work"].(float64) <= 0 {
		t.Errorf("the flood: %v", f)
	}
	process.Run(t, "bench", "--work", "--cases", "Nothing").Want(2, "--cases")
}
