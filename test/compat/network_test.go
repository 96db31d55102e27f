//go:build unix

package compat

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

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

const passphrase = "a practice passphrase"

// reservePorts waits for any other run of these tests on the machine, which can take longer than process.Patience.
func reservePorts(t *testing.T) {
	lock := process.AwaitWithin(t, 10*time.Minute, "the fixed ports", func() (net.Listener, error) {
		return net.Listen("tcp", process.Loopback(lockPort))
	})
	t.Cleanup(func() { lock.Close() })
}

// network is a copy of a set's stored files. Commands run in its top directory, above that of the validators.
type network struct {
	*process.Network
	set    string
	tokens map[string]string
}

func unpack(t *testing.T, set string) *network {
	dir := t.TempDir()
	stored, err := zstd.NewReader(bytes.NewReader(read(t, filepath.Join(set, "stored.tar.zst"))))
	must(t, err)
	defer stored.Close()
	must(t, release.Unpack(stored, dir))
	n := process.Open(t, filepath.Join(dir, "net"), process.Options{
		Passphrase: passphrase, Env: []string{"CARBONLEDGER_PASSPHRASE=" + passphrase},
	})
	n.CLI.Dir = dir
	return &network{Network: n, set: set, tokens: map[string]string{}}
}

func (n *network) file(name string) string { return filepath.Join(n.CLI.Dir, name) }

// step carries out a line that begins with "!".
func (n *network) step(verb string, args []string) {
	named := func() (all []*process.Validator) {
		for _, name := range args {
			all = append(all, n.Validator(name))
		}
		return all
	}
	switch verb {
	case "start":
		n.Start(named()...)
	case "stop":
		n.Stop(named()...)
	case "try": // only what it leaves behind counts
		n.CLI.Run(args...)
	case "remove":
		must(n.T, os.RemoveAll(n.file(args[0])))
	case "checkpoint":
		want, err := strconv.Atoi(args[0])
		must(n.T, err)
		process.Until(n.T, "a checkpoint of size "+args[0], func() error {
			_, body := request("GET", httpPort, "/checkpoint", "", "")
			var origin string
			var size int
			if _, err := fmt.Sscan(string(body), &origin, &size); err != nil || size < want {
				return fmt.Errorf("the checkpoint is %.100q", body)
			}
			return nil
		})
	case "web":
		n.CLI.Spawn("web", "web", "--listen", process.Loopback(webPort), "--log", "http://"+process.Loopback(httpPort))
		process.Until(n.T, "the site is ready", func() error { return process.Get("http://" + process.Loopback(webPort)) })
	default:
		n.T.Fatalf("no such step: %s", verb)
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
			n.tokens[party] = n.CLI.Run(append([]string{"token"}, signer...)...).Text()
		}
		status, body := request(words[0], httpPort, words[1], strings.Join(words[2:], " "), n.tokens[party])
		return map[string]any{"status": json.Number(strconv.Itoa(status)), "json": parse(body)}, ""
	case "CSV":
		return n.tables(words[1]), ""
	case "DESK":
		return n.signAtDesk(signer, words[1]), ""
	}
	r := n.CLI.Run(slices.Concat(words, signer, []string{"--json"})...)
	answer := map[string]any{"exit": json.Number(strconv.Itoa(r.Code))}
	if value := parse([]byte(r.Stdout)); value != nil {
		answer["json"] = value
	}
	return answer, r.Stderr
}

// tables are the CSV files of a directory, each a list of rows by column name.
func (n *network) tables(dir string) map[string]any {
	files, err := filepath.Glob(filepath.Join(n.file(dir), "*.csv"))
	must(n.T, err)
	all := map[string]any{}
	for _, file := range files {
		records, err := csv.NewReader(bytes.NewReader(bytes.TrimPrefix(read(n.T, file), []byte("\ufeff")))).ReadAll()
		must(n.T, err)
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
	r, err := http.NewRequest(method, "http://"+process.Loopback(port)+path, strings.NewReader(body))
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
