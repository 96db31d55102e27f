//go:build unix

package compat

import (
	"bytes"
	"context"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"carbonledger/cli/local"
	"carbonledger/internal/release"
	"carbonledger/test/process"
)

// The stored genesis document fixes the ports. These are the first validator's; the others' follow.
// local.FreePorts leaves their block out.
const (
	lockPort    = 21000
	apiPort     = 21111
	httpPort    = 21121
	metricsPort = 21131
	webPort     = 21140
)

func address(port int) string { return "127.0.0.1:" + strconv.Itoa(port) }

// reservePorts waits for any other run of this test on the machine.
func reservePorts(t *testing.T) {
	lock, err := awaitPort(lockPort, 10*time.Minute)
	must(t, err)
	t.Cleanup(func() { lock.Close() })
}

func awaitPort(port int, patience time.Duration) (net.Listener, error) {
	for end := time.Now().Add(patience); ; time.Sleep(100 * time.Millisecond) {
		if l, err := net.Listen("tcp", address(port)); err == nil || time.Now().After(end) {
			return l, err
		}
	}
}

// network is a copy of a set's stored files, with the processes that run on it.
type network struct {
	t        *testing.T
	set, dir string
	running  map[string]*child
	tokens   map[string]string
}

type child struct {
	*exec.Cmd
	ended chan struct{}
}

func unpack(t *testing.T, set string) *network {
	n := &network{t: t, set: set, dir: t.TempDir(), running: map[string]*child{}, tokens: map[string]string{}}
	stored, err := zstd.NewReader(bytes.NewReader(read(t, filepath.Join(set, "stored.tar.zst"))))
	must(t, err)
	defer stored.Close()
	must(t, release.Unpack(stored, n.dir))
	return n
}

func (n *network) command(ctx context.Context, args ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, program, args...)
	c.Dir = n.dir
	c.Env = append(slices.DeleteFunc(os.Environ(), func(v string) bool {
		name, _, _ := strings.Cut(v, "=")
		return strings.HasPrefix(name, "CARBONLEDGER_") || strings.HasSuffix(strings.ToLower(name), "_proxy")
	}), "CARBONLEDGER_PASSPHRASE=a practice passphrase")
	return c
}

// run runs the program to its end. The code is -1 if it did not start or was killed.
func (n *network) run(args ...string) (code int, stdout, stderr string) {
	ctx, cancel := context.WithTimeout(n.t.Context(), 2*process.Patience)
	defer cancel()
	var out, errOut strings.Builder
	c := n.command(ctx, args...)
	c.Stdout, c.Stderr = &out, &errOut
	if err := c.Run(); err != nil {
		fmt.Fprint(&errOut, err)
	}
	return c.ProcessState.ExitCode(), out.String(), errOut.String()
}

func (n *network) spawn(name string, args ...string) {
	log, err := os.Create(filepath.Join(n.dir, name+".log"))
	must(n.t, err)
	defer log.Close()
	c := &child{n.command(n.t.Context(), args...), make(chan struct{})}
	c.Stdout, c.Stderr = log, log
	_, err = c.StdinPipe() // validators stop when it closes, should this process die
	must(n.t, err)
	must(n.t, c.Start())
	go func() {
		_ = c.Wait()
		close(c.ended)
	}()
	n.t.Cleanup(func() { <-c.ended })
	n.running[name] = c
}

func (n *network) mustBeAlive() {
	for name, c := range n.running {
		select {
		case <-c.ended:
			log := read(n.t, filepath.Join(n.dir, name+".log"))
			n.t.Fatalf("%s ended with %s:\n%s\n%s", name, c.ProcessState, local.Crash(log), log[max(0, len(log)-1000):])
		default:
		}
	}
}

func (n *network) await(what string, ready func() bool) {
	process.Await(n.t, what, func() (bool, error) {
		if n.mustBeAlive(); !ready() {
			return false, fmt.Errorf("not yet")
		}
		return true, nil
	})
}

// step carries out a line that begins with "!".
func (n *network) step(verb string, args []string) {
	switch verb {
	case "start":
		for _, v := range args {
			n.spawn(v, "node", "--config", "net/"+v+".toml", "--stop-with-stdin")
		}
		for _, v := range args {
			n.await(v+" is ready", func() bool {
				code, _, _ := n.run("status", "--config", "net/"+v+".toml", "--timeout", "3s")
				return code == 0
			})
		}
	case "stop":
		n.mustBeAlive()
		for _, v := range args {
			must(n.t, n.running[v].Process.Signal(syscall.SIGTERM))
		}
		for _, v := range args {
			select {
			case <-n.running[v].ended:
			case <-time.After(process.Patience):
				n.t.Fatalf("%s does not stop", v)
			}
			if !n.running[v].ProcessState.Success() {
				n.mustBeAlive()
			}
			delete(n.running, v)
		}
	case "try": // only what it leaves behind counts
		n.run(args...)
	case "remove":
		must(n.t, os.RemoveAll(filepath.Join(n.dir, args[0])))
	case "checkpoint":
		want, err := strconv.Atoi(args[0])
		must(n.t, err)
		n.await("a checkpoint of size "+args[0], func() bool {
			_, body := request("GET", httpPort, "/checkpoint", "", "")
			var origin string
			var size int
			_, err := fmt.Sscan(string(body), &origin, &size)
			return err == nil && size >= want
		})
	case "web":
		n.spawn("web", "web", "--listen", address(webPort), "--log", "http://"+address(httpPort))
		n.await("the site is ready", func() bool {
			status, _ := request("GET", webPort, "/", "", "")
			return status == http.StatusOK
		})
	default:
		n.t.Fatalf("no such step: %s", verb)
	}
}

// answer asks one question. It also returns the command's standard error.
func (n *network) answer(words []string) (map[string]any, string) {
	var signer []string
	party := strings.TrimLeft(words[0], "@")
	if party != words[0] {
		signer = []string{"--party", party, "--key", "net/keys/" + party + ".key"}
		if strings.HasPrefix(words[0], "@@") {
			signer = append(signer, "--cosign", "net/keys/"+party+"-2.key")
		}
		words = words[1:]
	}
	switch words[0] {
	case "GET", "POST":
		if signer != nil && n.tokens[party] == "" {
			_, token, _ := n.run(append([]string{"token"}, signer...)...)
			n.tokens[party] = strings.TrimSpace(token)
		}
		status, body := request(words[0], httpPort, words[1], strings.Join(words[2:], " "), n.tokens[party])
		return map[string]any{"status": json.Number(strconv.Itoa(status)), "json": parse(body)}, ""
	case "CSV":
		return n.tables(words[1]), ""
	}
	code, stdout, stderr := n.run(slices.Concat(words, signer, []string{"--json"})...)
	answer := map[string]any{"exit": json.Number(strconv.Itoa(code))}
	if value := parse([]byte(stdout)); value != nil {
		answer["json"] = value
	}
	return answer, stderr
}

// tables are the CSV files of a directory, each a list of rows by column name.
func (n *network) tables(dir string) map[string]any {
	files, err := filepath.Glob(filepath.Join(n.dir, dir, "*.csv"))
	must(n.t, err)
	all := map[string]any{}
	for _, file := range files {
		records, err := csv.NewReader(bytes.NewReader(bytes.TrimPrefix(read(n.t, file), []byte("\ufeff")))).ReadAll()
		must(n.t, err)
		rows := []any{}
		for _, record := range records[1:] {
			row := map[string]any{}
			for i, name := range records[0] {
				row[name] = record[i]
			}
			rows = append(rows, row)
		}
		all[filepath.Base(file)] = rows
	}
	return all
}

var client = http.Client{
	Timeout:       process.Patience,
	Transport:     &http.Transport{DisableKeepAlives: true},
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// request returns the status 0 and the error's text if there is no answer. Of an event stream it reads nothing.
func request(method string, port int, path, body, token string) (status int, answer []byte) {
	r, err := http.NewRequest(method, "http://"+address(port)+path, strings.NewReader(body))
	if err != nil {
		return 0, []byte(err.Error())
	}
	r.Header.Set("Content-Type", "application/json")
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := client.Do(r)
	if err != nil {
		return 0, []byte(err.Error())
	}
	defer response.Body.Close()
	if !strings.Contains(response.Header.Get("Content-Type"), "event-stream") {
		if answer, err = io.ReadAll(response.Body); err != nil {
			return 0, []byte(err.Error())
		}
	}
	return response.StatusCode, answer
}
