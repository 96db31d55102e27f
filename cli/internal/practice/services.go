package practice

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/exit"
	"carbonledger/cli/localnet"
	"carbonledger/internal/textfile"
	"carbonledger/internal/userdir"
	"carbonledger/tx/limited"

	"github.com/pelletier/go-toml/v2"
)

// startTime is how long all services together may take to become ready.
const startTime = 3 * time.Minute

// service is a validator or the document service, with what is needed from its configuration.
type service struct {
	name       string
	APIListen  string `toml:"api-listen"`
	HTTPListen string `toml:"http-listen"`
	Documents  string
	Genesis    string
}

// names lists the validators, and the document service last.
func (n *network) names() ([]string, error) {
	nodes, err := userdir.Read(n.path("nodes"))
	if err != nil {
		return nil, fmt.Errorf("no practice network is here (%w): change to the directory in which it was started", err)
	}
	var names []string
	for _, node := range nodes {
		names = append(names, node.Name())
	}
	return append(names, localnet.Documents), nil
}

func (n *network) services() ([]service, error) {
	names, err := n.names()
	if err != nil {
		return nil, err
	}
	if len(names) == 1 {
		return nil, fmt.Errorf("%s holds no validator's data: start a new practice network in an empty directory", n.path("nodes"))
	}
	all := make([]service, len(names))
	for i, name := range names {
		s, path := &all[i], n.path(name+".toml")
		s.name = name
		content, err := textfile.ReadFile(path, limited.MaxSettingsBytes)
		if err != nil {
			return nil, err
		}
		if err := toml.Unmarshal(content, s); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		// A copy would run on the original's data.
		if origin := filepath.Dir(s.Genesis); filepath.IsAbs(origin) && !sameFile(origin, n.dir) {
			return nil, fmt.Errorf("this practice network was founded in %s and runs only there: move it back, or use an empty directory", origin)
		}
	}
	return all, nil
}

func sameFile(a, b string) bool {
	first, _ := os.Stat(a)
	second, _ := os.Stat(b)
	return os.SameFile(first, second)
}

// start launches the services that are not running, and waits until all are ready.
func (n *network) start(ctx context.Context) error {
	services, err := n.services()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, startTime, fmt.Errorf("it is not ready after %s", startTime))
	defer cancel()
	ctx, ended := context.WithCancelCause(ctx)
	defer ended(nil)
	last := len(services) - 1
	for _, group := range [][]service{services[:last], services[last:]} { // the document service reads the ledger
		for _, s := range group {
			if err := n.launch(s.name, ended); err != nil {
				return err
			}
		}
		for _, s := range group {
			if err := await(ctx, func() bool { return n.ready(ctx, s) }); err != nil {
				return fmt.Errorf("wait for %s: %w", s.name, err)
			}
		}
	}
	return nil
}

func (n *network) ready(ctx context.Context, s service) bool {
	if s.name != localnet.Documents {
		return n.command(ctx, "status", "--wait", "--api", s.APIListen).Run() == nil
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, s.Documents+"/healthz", nil)
	if err != nil {
		return false
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.StatusCode == http.StatusOK
}

// stop ends the named services, or all, and returns those that were running.
func (n *network) stop(only ...string) (stopped []string, err error) {
	names, err := n.names()
	if err != nil {
		return nil, err
	}
	for _, name := range only {
		if !slices.Contains(names, name) {
			return nil, exit.Usage(fmt.Errorf("the practice network has no %q: use one of %s", name, strings.Join(names, ", ")))
		}
	}
	for _, name := range slices.Backward(names) {
		if pidFile := n.path(name + ".pid"); (len(only) == 0 || slices.Contains(only, name)) && running(pidFile) {
			stopped, err = append(stopped, name), errors.Join(err, terminate(pidFile))
		}
	}
	return stopped, err
}

func await(ctx context.Context, done func() bool) error {
	for !done() {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(100 * time.Millisecond):
		}
	}
	return nil
}
