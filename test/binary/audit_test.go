//go:build unix

package binary

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	reflectionv1 "google.golang.org/grpc/reflection/grpc_reflection_v1"

	"carbonledger/node/api"
	"carbonledger/test/process"
)

// TestWatchers: what auditors, Prometheus and grpcurl see of a network that has
// had some traffic.
func TestWatchers(t *testing.T) {
	t.Parallel()
	n := process.Start(t, three())
	n.Does("registry", issue(n, "--to", "entity-1", "--instrument", "CEA22", "--tonnes", "100", "--document", "doc-1")...)
	n.Does("entity-1", "transfer", "--to", "entity-2", "--instrument", "CEA22", "--tonnes", "30")
	n.As("entity-1", "transfer", "--to", "entity-2", "--instrument", "CEA22", "--tonnes", "71", "--yes").Want(3)
	fill(n, 5, 3)
	height := n.AwaitSame().Height
	for _, v := range n.Validators {
		n.AwaitAudited(height, []*process.Validator{v})
	}
	n.Subtest("metrics", func(t *testing.T) { metricsPages(t, n, height) })
	n.Subtest("audit", func(t *testing.T) { audits(t, n) })
	n.Subtest("report", func(t *testing.T) { reports(t, n) })
	n.Subtest("reflection", func(t *testing.T) { reflects(t, n) })
}

// audits over the network and of a copy, whole and with one byte changed.
func audits(t *testing.T, n *process.Network) {
	dir, kept := filepath.Join(t.TempDir(), "copy"), filepath.Join(t.TempDir(), "auditor")
	n.Audit(n.Validators, "--save", dir, "--dir", kept).Want(0, "passed", "cosigned by", n.Validators[2].HTTP)
	n.Audit(n.Validators[:1], "--dir", kept).Want(0, "passed", "transactions   0")
	policy := n.Path("policy.txt")
	fromCopy := func() process.Result { return process.Run(t, "audit", dir, "--genesis", n.Genesis, "--policy", policy) }
	fromCopy().Want(0, "passed")
	process.Run(t, "audit", "http://"+n.Validators[0].HTTP, "--genesis", n.Genesis, "--policy", policy).Want(1, "--token-file")
	process.Run(t, "audit", "http://"+n.Validators[0].HTTP, "--policy", policy).Want(2, "--genesis")

	strict := filepath.Join(t.TempDir(), "strict.txt")
	text, err := os.ReadFile(policy)
	if err != nil {
		t.Fatal(err)
	}
	other := process.Found(t, one())
	foreign, err := os.ReadFile(other.Path("policy.txt"))
	if err != nil {
		t.Fatal(err)
	}
	for name, p := range map[string]string{
		"of another network": string(foreign),
		"of a witness more":  strings.Replace(string(text), "quorum validators", string(witnessLine(foreign))+"group both 2 validators stranger\nquorum both", 1),
	} {
		if err := os.WriteFile(strict, []byte(p), 0o600); err != nil {
			t.Fatal(err)
		}
		if r := process.Run(t, "audit", dir, "--genesis", n.Genesis, "--policy", strict); r.Code != 1 {
			t.Errorf("a policy %s: exit code %d\n%s", name, r.Code, r.Stdout)
		}
	}

	bundle, err := filepath.Glob(filepath.Join(dir, "tile", "entries", "000*", "*"))
	if err != nil || len(bundle) != 1 {
		t.Fatalf("%v %v", bundle, err)
	}
	end := size(t, bundle[0])
	for _, at := range []int{0, 1, 12, 50, end / 3, end / 2, end - 40, end - 1} {
		restore := flip(t, bundle[0], at)
		if r := fromCopy(); r.Code != 1 || !strings.Contains(r.Stderr, "audit: stopped at entry ") {
			t.Errorf("byte %d changed: exit code %d\n%s", at, r.Code, r.Stderr)
		}
		restore()
	}
	if err := os.Rename(bundle[0], bundle[0]+".gone"); err != nil {
		t.Fatal(err)
	}
	fromCopy().Want(1, filepath.Base(bundle[0]))
	if err := os.Rename(bundle[0]+".gone", bundle[0]); err != nil {
		t.Fatal(err)
	}
	fromCopy().Want(0, "passed")
}

// reports of an audit that goes on: the file is replaced after each round, also
// by that of the lie which ends it.
func reports(t *testing.T, n *process.Network) {
	dir, file := filepath.Join(t.TempDir(), "copy"), filepath.Join(t.TempDir(), "report.json")
	n.Audit(n.Validators, "--save", dir).Want(0, "passed")
	follower := n.CLI.Spawn("audit", "audit", dir, "--genesis", n.Genesis, "--policy", n.Path("policy.txt"),
		"--dir", t.TempDir(), "--follow", "50ms", "--report", file)
	read := func() (r map[string]any, err error) {
		b, err := os.ReadFile(file)
		if err == nil {
			err = json.Unmarshal(b, &r)
		}
		return r, err
	}
	first := process.Await(t, "a report", read)
	if first["verdict"] != "passed" {
		t.Errorf("the report says %v", first)
	}
	process.Await(t, "a report of another round", func() (any, error) {
		r, err := read()
		if err == nil && r["began"] == first["began"] {
			err = errors.New("it is the first one")
		}
		return r, err
	})
	// The same checkpoint with the log's own signature alone.
	note := filepath.Join(dir, "checkpoint")
	text, err := os.ReadFile(note)
	if err != nil {
		t.Fatal(err)
	}
	body, lines, _ := bytes.Cut(text, []byte("\n\n"))
	own, _, _ := bytes.Cut(lines, []byte("\n"))
	text = slices.Concat(body, []byte("\n\n"), own, []byte("\n"))
	if err := os.WriteFile(note+".new", text, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(note+".new", note); err != nil {
		t.Fatal(err)
	}
	said := follower.AwaitExit().Want(1, "does not count").Output()
	last, err := read()
	if failure, _ := last["failure"].(string); err != nil || last["verdict"] != "failed" || !strings.Contains(said, failure) {
		t.Errorf("the report says %v (%v), the program %s", last, err, said)
	}
}

// witnessLine is a policy's first witness, under another name.
func witnessLine(policy []byte) []byte {
	for line := range bytes.Lines(policy) {
		if words := bytes.Fields(line); len(words) > 2 && string(words[0]) == "witness" {
			return bytes.Replace(line, words[1], []byte("stranger"), 1)
		}
	}
	return nil
}

// scrape reads a metrics page: name with labels to value.
func scrape(t *testing.T, v *process.Validator) map[string]float64 {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), process.Patience)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+v.Metrics+"/metrics", nil)
	if err != nil {
		t.Fatal(err)
	}
	page, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer page.Body.Close()
	values := map[string]float64{}
	for lines := bufio.NewScanner(page.Body); lines.Scan(); {
		if name, value, ok := strings.Cut(lines.Text(), " "); ok && name != "#" {
			number, err := strconv.ParseFloat(value, 64)
			if err != nil {
				t.Fatalf("%s: %v", lines.Text(), err)
			}
			values[name] = number
		}
	}
	return values
}

func metricsPages(t *testing.T, n *process.Network, height uint64) {
	leader, leaders := n.Leader(), 0.0
	for _, v := range n.Validators {
		n.AwaitStatus(v, "hears that its peers are level", func(s *api.StatusResponse) bool {
			return !slices.ContainsFunc(s.Peers, func(p api.PeerStatus) bool { return !p.Reachable || p.Lag > 0 })
		})
		m := scrape(t, v)
		leaders += m["carbonledger_leader"]
		between := func(name string, low, high float64) {
			t.Helper()
			if value, ok := m[name]; !ok || value < low || value > high {
				t.Errorf("%s: %s is %v (present: %v), want %v to %v", v.Name, name, value, ok, low, high)
			}
		}
		h := float64(height)
		between("carbonledger_leader", 0, 1)
		between("carbonledger_serving", 1, 1)
		between("carbonledger_term", 1, 1000)
		between("carbonledger_height", h, h)
		between("carbonledger_blocks_total", h, h)
		between("carbonledger_transactions_total", 18, 18)
		between(`carbonledger_rejections_total{reason="INSUFFICIENT_HOLDING"}`, 1, 1)
		for _, which := range []string{"last", "commit", "applied"} {
			between(`carbonledger_log_index{which="`+which+`"}`, h, h+1000)
		}
		for _, other := range n.Others(v) {
			between(`carbonledger_peer_lag_blocks{peer="`+other.Name+`"}`, 0, 0)
			between(`carbonledger_peer_reachable{peer="`+other.Name+`"}`, 1, 1)
		}
		between("carbonledger_apply_seconds_count", 1, h)
		between("carbonledger_apply_seconds_sum", 1e-9, 3600)
		between("carbonledger_log_fsync_seconds_count", 1, 1e6)
		between("carbonledger_log_fsync_seconds_sum", 1e-9, 3600)
		between("carbonledger_pool_transactions", 0, 0)
		between("carbonledger_raft_log_bytes", 1000, 1e8)
		between("carbonledger_disk_free_bytes", 1, 1e18)
		between("go_goroutines", 1, 1e5)
		between("process_resident_memory_bytes", 1e6, 1e11)
	}
	if n.Leader(); leaders != 1 {
		t.Errorf("%v nodes say that they lead, want only %s", leaders, leader.Name)
	}
	for _, path := range []string{"/", "/metrics/x"} {
		page, err := http.Get("http://" + n.Validators[0].Metrics + path)
		if err != nil {
			t.Fatal(err)
		}
		page.Body.Close()
		if page.StatusCode != http.StatusNotFound {
			t.Errorf("%s answers %s", path, page.Status)
		}
	}
}

// reflects asks as grpcurl does which services there are and what they are like.
func reflects(t *testing.T, n *process.Network) {
	conn, err := grpc.NewClient(n.Validators[0].API, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(context.Background(), process.Patience)
	defer cancel()
	stream, err := reflectionv1.NewServerReflectionClient(conn).ServerReflectionInfo(ctx)
	if err != nil {
		t.Fatal(err)
	}
	ask := func(in *reflectionv1.ServerReflectionRequest) *reflectionv1.ServerReflectionResponse {
		if err := stream.Send(in); err != nil {
			t.Fatal(err)
		}
		out, err := stream.Recv()
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	list := ask(&reflectionv1.ServerReflectionRequest{MessageRequest: &reflectionv1.ServerReflectionRequest_ListServices{}})
	names := map[string]bool{}
	for _, s := range list.GetListServicesResponse().GetService() {
		names[s.Name] = true
	}
	if !names["carbonledger.api.v1.Ledger"] || !names["grpc.health.v1.Health"] {
		t.Errorf("the services are %v", names)
	}
	files := ask(&reflectionv1.ServerReflectionRequest{MessageRequest: &reflectionv1.ServerReflectionRequest_FileContainingSymbol{
		FileContainingSymbol: "carbonledger.api.v1.Ledger",
	}}).GetFileDescriptorResponse().GetFileDescriptorProto()
	if len(files) == 0 || !strings.Contains(string(files[0]), "CheckConservation") {
		t.Errorf("the service is described by %d files", len(files))
	}
}
