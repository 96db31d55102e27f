//go:build unix

package compat

import (
	"bytes"
	"crypto/sha256"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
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

// The stored configuration of the document service fixes its ports.
const (
	documentsPort        = 21138
	documentsMetricsPort = 21139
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
	// services are the running programs other than the network's validators, by name.
	services map[string]*process.Process
}

func unpack(t *testing.T, set string) *network {
	dir := t.TempDir()
	stored, err := zstd.NewReader(bytes.NewReader(read(t, filepath.Join(set, "stored.tar.zst"))))
	must(t, err)
	defer stored.Close()
	must(t, release.Unpack(stored, dir))
	nodes, err := os.ReadDir(filepath.Join(dir, "net", "nodes"))
	must(t, err)
	var validators []string
	for _, node := range nodes {
		// A set can also have a network of one validator, with another genesis document.
		if bytes.Contains(read(t, filepath.Join(dir, "net", node.Name()+".toml")), []byte(`genesis = "genesis.toml"`)) {
			validators = append(validators, node.Name())
		}
	}
	restorePending(t, dir)
	n := process.Open(t, filepath.Join(dir, "net"), process.Options{
		Passphrase: passphrase,
		Env:        []string{"CARBONLEDGER_PASSPHRASE=" + passphrase, "XDG_CONFIG_HOME=" + filepath.Join(dir, "user")},
	}, validators...)
	n.CLI.Dir = dir
	return &network{Network: n, set: set, tokens: map[string]string{}, services: map[string]*process.Process{}}
}

// restorePending completes the pointers to pending files, which are absolute paths and stored as @DIR@/…. Unpacking has
// made those files new, so it also dates them back to an earlier day.
func restorePending(t *testing.T, dir string) {
	pointers, err := filepath.Glob(filepath.Join(dir, "user", "carbonledger", "pending", "*.path"))
	must(t, err)
	for _, pointer := range pointers {
		path := strings.Replace(string(read(t, pointer)), "@DIR@", dir, 1)
		must(t, os.WriteFile(pointer, []byte(path), 0o600))
		must(t, os.Chtimes(strings.TrimSpace(path), time.Time{}, time.Now().AddDate(0, 0, -2)))
	}
}

func (n *network) file(name string) string { return filepath.Join(n.CLI.Dir, name) }

// step carries out a line that begins with "!".
func (n *network) step(verb string, args []string) {
	switch verb {
	case "start":
		n.start(args)
	case "stop":
		n.stop(args)
	case "spawn":
		n.services[args[0]] = n.CLI.Spawn(args[0], args[1:]...)
	case "await":
		pattern := regexp.MustCompile(args[0])
		process.Until(n.T, "output that matches "+args[0], func() error {
			if r := n.CLI.Run(args[1:]...); !pattern.MatchString(r.Stdout) {
				return errors.New(r.Output())
			}
			return nil
		})
	case "documents":
		n.step("spawn", append([]string{"documents", "documents", "serve", "--config", "net/documents.toml"}, args...))
		process.Until(n.T, "the document service is ready", func() error {
			return process.Get("http://" + process.Loopback(documentsPort) + "/healthz")
		})
	case "renew":
		n.renew()
	case "touch": // pending files expire by the wall clock
		for _, file := range n.filesBelow(args[0]) {
			must(n.T, os.Chtimes(file, time.Time{}, time.Now()))
		}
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
		web := []string{"web", "--listen", process.Loopback(webPort), "--log", "http://" + process.Loopback(httpPort)}
		n.CLI.Spawn("web", append(web, args...)...)
		process.Until(n.T, "the site is ready", func() error { return process.Get("http://" + process.Loopback(webPort)) })
	default:
		n.T.Fatalf("no such step: %s", verb)
	}
}

// start starts validators. One of another network runs as a service.
func (n *network) start(names []string) {
	var validators []*process.Validator
	for _, name := range names {
		if slices.ContainsFunc(n.Validators, func(v *process.Validator) bool { return v.Name == name }) {
			validators = append(validators, n.Validator(name))
			continue
		}
		config := "net/" + name + ".toml"
		n.services[name] = n.CLI.Spawn(name, "node", "--config", config)
		process.Until(n.T, name+" serves", func() error { return n.CLI.Run("status", "--config", config).Err() })
	}
	if len(validators) > 0 {
		n.Start(validators...)
	}
}

// stop ends services, and then validators.
func (n *network) stop(names []string) {
	var validators []*process.Validator
	for _, name := range names {
		if service := n.services[name]; service != nil {
			service.Stop()
			delete(n.services, name)
		} else {
			validators = append(validators, n.Validator(name))
		}
	}
	if len(validators) > 0 {
		n.Stop(validators...)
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
		return map[string]any{"status": number(status), "json": parse(body)}, ""
	case "CSV":
		return n.tables(words[1]), ""
	case "DESK":
		return n.signAtDesk(signer, words[1]), ""
	case "PAGE":
		return n.readAtDesk(signer, words[1], words[2:]), ""
	case "HOME":
		return n.unlockDesk(words[1], words[2]), ""
	case "LOAD":
		return n.loadAtDesk(words[1]), ""
	case "SUMS":
		return n.sums(words[1]), ""
	case "LIST":
		return n.list(slices.Concat(words[1:], signer))
	}
	for i, word := range words {
		if file, ok := strings.CutPrefix(word, "<"); ok {
			words[i] = strings.TrimSpace(string(read(n.T, n.file(file))))
		}
	}
	r := n.CLI.Run(slices.Concat(words, signer, []string{"--json"})...)
	answer := map[string]any{"exit": number(r.Code)}
	if value := parse([]byte(r.Stdout)); value != nil {
		answer["json"] = value
	}
	return answer, r.Stderr
}

func number(n int) json.Number { return json.Number(strconv.Itoa(n)) }

// list returns a command's --csv output with the cells by position, as cut and awk read them.
func (n *network) list(command []string) (map[string]any, string) {
	r := n.CLI.Run(append(command, "--csv")...)
	reader := csv.NewReader(strings.NewReader(r.Stdout))
	reader.FieldsPerRecord = -1
	records, err := reader.ReadAll()
	must(n.T, err)
	rows := []any{}
	for _, record := range records {
		row := map[string]any{}
		for i, cell := range record {
			row[strconv.Itoa(i)] = cell
		}
		rows = append(rows, row)
	}
	return map[string]any{"exit": number(r.Code), "rows": rows}, r.Stderr
}

// filesBelow returns the paths of the files below a directory.
func (n *network) filesBelow(dir string) (files []string) {
	must(n.T, filepath.WalkDir(n.file(dir), func(path string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			files = append(files, path)
		}
		return err
	}))
	return files
}

// sums returns the SHA-256 of each file below a directory.
func (n *network) sums(dir string) map[string]any {
	all := map[string]any{}
	for _, file := range n.filesBelow(dir) {
		all[strings.TrimPrefix(file, n.file(dir)+"/")] = fmt.Sprintf("%x", sha256.Sum256(read(n.T, file)))
	}
	return all
}

var eventTime = regexp.MustCompile(`"time":\d{13}`)

// renew moves the inbox's events to one hour ago, because they expire by the wall clock. An event's file is named by
// its hash. Uploads expire by their files' times, which are those of unpacking.
func (n *network) renew() {
	millis := func(field []byte) int64 {
		ms, err := strconv.ParseInt(string(field[len(`"time":`):]), 10, 64)
		must(n.T, err)
		return ms
	}
	events := slices.DeleteFunc(n.filesBelow("net"), func(file string) bool { return !strings.Contains(file, "/inbox/") })
	var newest int64
	for _, file := range events {
		for _, field := range eventTime.FindAll(read(n.T, file), -1) {
			newest = max(newest, millis(field))
		}
	}
	shift := time.Now().Add(-time.Hour).UnixMilli() - newest
	for _, file := range events {
		content := eventTime.ReplaceAllFunc(read(n.T, file), func(field []byte) []byte {
			return fmt.Appendf(nil, `"time":%d`, millis(field)+shift)
		})
		must(n.T, os.Remove(file))
		must(n.T, os.WriteFile(fmt.Sprintf("%s/%x", filepath.Dir(file), sha256.Sum256(content)), content, 0o600))
	}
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
