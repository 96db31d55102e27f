package bench

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"carbonledger/node/api"
	"carbonledger/tx"
)

// concurrentRequests is how many requests of the largest size one address may have in progress.
const concurrentRequests = 12

// requestShape is a JSON request of the largest size that is expensive to read, and needs no key to send.
type requestShape struct {
	name, method string
	body         []byte
}

// requestCost is what a validator spends on requests of one shape.
type requestCost struct {
	Shape string `json:"shape"`
	Bytes int    `json:"bytes"`
	// Statuses counts the responses by HTTP status.
	Statuses      map[int]int `json:"statuses"`
	ResponseBytes int         `json:"largest_response_bytes"`
	CPUSeconds    float64     `json:"cpu_s_per_request"`
}

// requestsResult is the line that "bench --large-requests" prints.
type requestsResult struct {
	Concurrent int `json:"concurrent"`
	// CPUSeconds is that of the most expensive shape; PeakMemory is the validator's resident set over all shapes.
	CPUSeconds float64       `json:"cpu_s_per_request"`
	PeakMemory float64       `json:"peak_memory_mb"`
	Shapes     []requestCost `json:"shapes"`
}

// filled repeats a unit between a prefix and a suffix as often as fits into one request.
func filled(prefix, unit, suffix string) []byte {
	n := (api.DefaultMaxRequestBytes - len(prefix) - len(suffix)) / len(unit)
	return []byte(prefix + strings.Repeat(unit, n) + suffix)
}

// forged fills a Submit request with transactions that name a real party and key, but whose signatures are wrong.
func forged(operations int) ([]byte, error) {
	body := &tx.Body{ChainId: "bench", Party: entity(0)}
	for range operations {
		transfer := &tx.Transfer{To: entity(1), Instrument: instrument, Tonnes: 1}
		body.Operations = append(body.Operations, tx.Operation{Operation: &tx.Operation_Transfer{Transfer: transfer}})
	}
	request, key := []byte(`{"transactions":[`), keyOf(entity(0))
	for i := 0; ; i++ {
		body.Reference = strconv.Itoa(i)
		raw, err := tx.NewTransaction(tx.Domain{1}, body, key) // signed for another chain
		if err != nil {
			return nil, err
		}
		item := `"` + base64.StdEncoding.EncodeToString(raw) + `",`
		if len(request)+len(item) >= api.DefaultMaxRequestBytes || i == longestList {
			return append(request[:len(request)-1], "]}"...), nil
		}
		request = append(request, item...)
	}
}

// The API's limits on one request. Most shapes stay just within them, where they cost the most.
const longestList, mostEscapes = 20_000, 200_000

func requestShapes() ([]requestShape, error) {
	small, e1 := forged(1)
	large, e2 := forged(2000)
	padded := `"` + strings.Repeat(`\u0041`, mostEscapes/longestList) + strings.Repeat("A", 142) + `"`
	escapes := strings.Repeat(`\u0001`, mostEscapes)
	return []requestShape{
		{"two million numbers", "CompareReplica", filled(`{"wanted":[`, `1,`, `1]}`)},
		{"a million empty strings", "Submit", filled(`{"transactions":[`, `"",`, `""]}`)},
		{"the longest list", "Submit", []byte(`{"transactions":[` + strings.Repeat(padded+",", longestList-1) + padded + `]}`)},
		{"nested lists", "CompareReplica", filled(`{"wanted":`, `[`, ``)},
		{"two million escapes", "GetParty", filled(`{"id":"`, `\n`, `"}`)},
		{"one string", "GetParty", filled(`{"id":"`+escapes, `é`, `"}`)},
		{"one unknown field name", "GetParty", filled(`{"`+escapes, `é`, `":1}`)},
		{"one number", "GetParty", filled(`{"minHeight":1.`, `0`, `1}`)},
		{"one number in a string", "GetParty", filled(`{"minHeight":"`, `9`, `"}`)},
		{"white space", "GetParty", filled(`{`, "\n", `x`)},
		{"small transactions with wrong signatures", "Submit", small},
		{"large transactions with wrong signatures", "Submit", large},
	}, errors.Join(e1, e2)
}

// largeRequests measures what the largest JSON requests cost one validator.
func largeRequests(ctx context.Context, cmd *cobra.Command) (err error) {
	if read("/proc/self/stat") == "" {
		return errors.New("--large-requests reads a validator's usage from /proc: run it on Linux")
	}
	shapes, err := requestShapes()
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "carbonledger-bench-")
	if err != nil {
		return fmt.Errorf("make a directory for the network: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	n, err := found(dir, &options{Nodes: 1, Accounts: 2})
	if err != nil {
		return err
	}
	defer n.Stop()
	if err := n.StartAll(ctx); err != nil {
		return err
	}
	pid := strconv.Itoa(n.Validators[0].Process.Load().PID())
	r := requestsResult{Concurrent: concurrentRequests}
	for _, shape := range shapes {
		say(cmd, "%d requests: %s", concurrentRequests, shape.name)
		before := ticks(pid)
		cost, err := shape.send(ctx, n.LogURLs()[0])
		if err != nil {
			return fmt.Errorf("%s: %w", shape.name, err)
		}
		cost.CPUSeconds = float64((ticks(pid)-before)*tick/concurrentRequests) / 1e6
		r.Shapes, r.CPUSeconds = append(r.Shapes, cost), max(r.CPUSeconds, cost.CPUSeconds)
	}
	r.PeakMemory = float64(measure([]string{pid}).peak >> 20)
	return json.NewEncoder(cmd.OutOrStdout()).Encode(r)
}

// send posts the request concurrentRequests times at once.
func (s requestShape) send(ctx context.Context, base string) (requestCost, error) {
	var statuses, sizes [concurrentRequests]int
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: patience}
	all, ctx := errgroup.WithContext(ctx)
	for i := range concurrentRequests {
		all.Go(func() error {
			url := base + "/carbonledger.api.v1.Ledger/" + s.method
			request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(s.body))
			if err != nil {
				return err
			}
			request.Header.Set("Content-Type", "application/json")
			response, err := client.Do(request)
			if err != nil {
				return err
			}
			size, err := io.Copy(io.Discard, response.Body)
			statuses[i], sizes[i] = response.StatusCode, int(size)
			return errors.Join(err, response.Body.Close())
		})
	}
	err := all.Wait()
	cost := requestCost{Shape: s.name, Bytes: len(s.body), Statuses: map[int]int{}}
	for i, status := range statuses {
		cost.Statuses[status]++
		cost.ResponseBytes = max(cost.ResponseBytes, sizes[i])
	}
	return cost, err
}
