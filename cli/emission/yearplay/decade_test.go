//go:build linux

package yearplay

import (
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"carbonledger/cli/internal/desk"
	"carbonledger/cli/internal/netfile"
	"carbonledger/cli/internal/resend"
	"carbonledger/cli/local"
	"carbonledger/cli/localnet"
	"carbonledger/cli/scenario"
	"carbonledger/internal/policytext"
	"carbonledger/node/api"
	"carbonledger/node/remote"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

var (
	program = flag.String("program", "", "the carbonledger `binary` that BenchmarkDecade measures")
	firms   = flag.Int("firms", 3500, "companies in BenchmarkDecade")
	years   = flag.Int("years", 10, "whole compliance years in BenchmarkDecade")
)

// BenchmarkDecade plays year after year on a real validator, and prints after each what people wait for.
// docs/design/performance.md has the command.
func BenchmarkDecade(b *testing.B) {
	if *program == "" {
		b.Skip("give -program")
	}
	m := &meter{B: b}
	d, err := newDecade(*firms, *years)
	m.must(err)
	m.start(d)
	fmt.Println("| year | entries | audit, s | audit, MB | restart, s | close, ms | statement, ms | " +
		"company's desk, ms | registry's desk, ms | validator, MB | after a restart, MB |")
	d.play(m.net.Document.ChainID, m.net.Document.Hash(), m.submit, m.measure)
}

// meter runs the network of a decade.
type meter struct {
	*testing.B
	decade *decade
	net    *localnet.Network
	client *api.Client
	size   uint64
	closes []time.Duration
}

func (m *meter) must(err error) {
	m.Helper()
	if err != nil {
		m.Fatal(err)
	}
}

func (m *meter) start(d *decade) {
	o := d.Genesis
	o.Dir, o.Sites, o.ChainID, o.ScriptClock = m.TempDir(), localnet.Sites(1), "script-decade", true
	var err error
	o.P2PPorts, err = local.FreePorts(1)
	m.must(err)
	founded, err := localnet.Found(o)
	m.must(err)
	m.net, err = localnet.New(founded)
	m.must(err)
	m.Cleanup(m.net.Stop)
	m.decade, m.net.Program = d, *program
	m.must(m.net.WriteKeys(trader, d.Keys(trader)))
	m.must(m.net.StartAll(m.Context()))
	m.client, err = api.NewClient(api.ClientConfig{
		Addresses: m.net.Addresses(), Party: scenario.Auditor, Key: new(d.AuditorKey()), Domain: m.net.Document.Hash(),
	})
	m.must(err)
	m.Cleanup(func() { m.must(m.client.Close()) })
}

func (m *meter) submit(step scenario.Step, err error) bool {
	m.must(err)
	began := time.Now()
	receipts, err := resend.Submit(m.Context(), m.client, step.Transactions, time.Minute)
	m.must(err)
	for _, r := range receipts {
		if r.Rejection() != nil {
			m.Fatalf("%s %s: %s: %v", step.Day, step.What, r.Party, r.Rejection())
		}
		m.size = r.Index + 1
	}
	for strings.HasSuffix(step.What, closing) {
		out, err := m.client.GetSettlement(m.Context(), &api.GetSettlementRequest{Day: step.Day})
		if !api.IsNotFound(err) {
			m.must(err)
			m.closes, m.decade.settled = append(m.closes, time.Since(began)), out.Settlement
			break
		}
	}
	return true
}

// measure prints the row of a calendar year that has just ended.
func (m *meter) measure(year tx.Year) {
	node := m.net.Validators[0]
	peak := memory(node.Process.Load().PID(), "VmHWM")
	slices.Sort(m.closes)
	closeTime := m.closes[len(m.closes)/2]
	m.closes = nil

	m.awaitCheckpoint()
	audit, auditMemory := m.command("audit", m.net.LogURLs()[0], "--policy", m.net.Policy, "--token-file", m.net.Token,
		"--dir", filepath.Join(m.net.Dir, "audit"))
	statement := median(func() time.Duration {
		took, _ := m.command("statement", trader, "--from", fmt.Sprint(year, "-01-01"), "--format", "csv",
			"--api", node.API, "--party", trader, "--key", m.net.KeyPath(trader))
		return took
	})
	company, registry := m.homePage(trader), m.homePage(scenario.Registry)
	restart := median(func() time.Duration {
		node.Process.Load().Stop(m.Context())
		began := time.Now()
		m.must(m.net.Start(node))
		m.must(m.net.WaitServing(m.Context(), node))
		return time.Since(began)
	})
	fmt.Printf("| %d | %d | %.1f | %d | %.2f | %.1f | %d | %d | %d | %d | %d |\n", year, m.size, audit.Seconds(), auditMemory,
		restart.Seconds(), closeTime.Seconds()*1000, statement.Milliseconds(), company.Milliseconds(), registry.Milliseconds(),
		peak, memory(node.Process.Load().PID(), "VmRSS"))
}

// awaitCheckpoint waits until the published log has the last block.
func (m *meter) awaitCheckpoint() {
	log := remote.Log{URL: m.net.LogURLs()[0], Client: http.DefaultClient}
	for range 600 {
		note, err := log.Get(m.Context(), proof.CheckpointPath)
		m.must(err)
		c, err := policytext.Claimed(note)
		m.must(err)
		if c.Size >= m.size {
			return
		}
		time.Sleep(100 * time.Millisecond)
	}
	m.Fatal("the last block is not published")
}

func median(measure func() time.Duration) time.Duration {
	all := []time.Duration{measure(), measure(), measure()}
	slices.Sort(all)
	return all[1]
}

// command returns the time of a command, and its peak memory. The kernel's figure at its exit would include this process.
func (m *meter) command(arguments ...string) (took time.Duration, peak int) {
	cmd := exec.CommandContext(m.Context(), *program, append(arguments, "--genesis", m.net.Genesis)...)
	var output strings.Builder
	cmd.Stdout, cmd.Stderr = &output, &output
	began, ended := time.Now(), make(chan error)
	m.must(cmd.Start())
	go func() { ended <- cmd.Wait() }()
	for {
		select {
		case <-time.After(100 * time.Millisecond):
			peak = max(peak, memory(cmd.Process.Pid, "VmHWM"))
		case err := <-ended:
			if err != nil {
				m.Fatalf("%s: %v\n%s", cmd, err, output.String())
			}
			return time.Since(began), peak
		}
	}
}

// memory returns a figure of a process in MB, or 0 if it has ended.
func memory(pid int, name string) int {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	_, line, _ := strings.Cut(string(status), name+":")
	kB := 0
	_, _ = fmt.Sscan(line, &kB)
	return kB * 1024 / 1e6
}

// homePage times the first page of a new desk.
func (m *meter) homePage(party string) time.Duration {
	genesis, err := os.ReadFile(m.net.Genesis)
	m.must(err)
	return median(func() time.Duration {
		server, err := desk.Start(desk.Config{
			Network: &netfile.Network{API: m.net.Addresses(), Genesis: genesis}, Founding: m.net.Document.Founding(),
			PendingDir: m.TempDir(), Timeout: time.Minute,
			Client: api.ClientConfig{Addresses: m.net.Addresses(), Party: party, Key: &m.decade.Keys(party)[0]},
		})
		m.must(err)
		defer func() { m.must(server.Close()) }()
		jar, err := cookiejar.New(nil)
		m.must(err)
		began := time.Now()
		answer, err := (&http.Client{Jar: jar}).Get(server.Address())
		m.must(err)
		page, err := io.ReadAll(answer.Body)
		m.must(err)
		m.must(answer.Body.Close())
		if answer.StatusCode != http.StatusOK || !strings.Contains(string(page), `class="who"`) {
			m.Fatalf("the desk of %s answers %s:\n%s", party, answer.Status, page)
		}
		return time.Since(began)
	})
}
