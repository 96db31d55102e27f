//go:build retries && linux

package retries

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"time"

	"carbonledger/node/api"
	"carbonledger/test/process"
	"carbonledger/tx"
)

// pythonClient makes its calls in caller.py. One process, and so one Client, lasts until it is killed.
type pythonClient struct {
	args    []string
	home    string
	command *exec.Cmd
	calls   io.Writer
	answers *bufio.Reader
	stderr  strings.Builder
}

// newPythonClient returns a constructor of clients with or without a pending directory.
func newPythonClient(pending bool) func(*network, *caller) client {
	return func(n *network, c *caller) client {
		addresses := strings.Join(c.validators(n, validatorHTTP), ",")
		p := &pythonClient{args: []string{"caller.py", n.Genesis, addresses, buyer, n.KeyFile(buyer)}, home: n.T.TempDir()}
		if pending {
			p.args = append(p.args, n.T.TempDir())
		}
		n.T.Cleanup(p.stop)
		return p
	}
}

func (p *pythonClient) start() error {
	command := exec.Command(*python, p.args...)
	command.Env = []string{"HOME=" + p.home}
	p.stderr.Reset()
	command.Stderr = &p.stderr
	calls, inputErr := command.StdinPipe()
	answers, outputErr := command.StdoutPipe()
	if err := errors.Join(inputErr, outputErr, command.Start()); err != nil {
		return err
	}
	p.command = command
	p.calls = calls
	p.answers = bufio.NewReader(answers)
	return nil
}

func (p *pythonClient) stop() {
	if p.command != nil {
		_ = p.command.Process.Kill()
		_ = p.command.Wait()
		p.command = nil
	}
}

func (p *pythonClient) try(ctx context.Context, in *intention, a *attempt) (outcome, string, error) {
	if p.command == nil {
		if err := p.start(); err != nil {
			return unknown, "", err
		}
	}
	running := p.command.Process
	spare := context.AfterFunc(ctx, func() { _ = running.Kill() })
	const form = `{"kind": %q, "instrument": %q, "tonnes": %d, "price": "%s", "reference": %q}` + "\n"
	call := fmt.Sprintf(form, in.kind, in.instrument, orderTonnes, in.price(), in.reference)
	_, writeErr := io.WriteString(p.calls, call)
	line, readErr := p.answers.ReadString('\n')
	if !spare() || a.killed() {
		p.stop()
		return unknown, call + "[killed]", nil
	}
	if err := errors.Join(writeErr, readErr); err != nil {
		p.stop()
		return unknown, call + p.stderr.String(), fmt.Errorf("caller.py has ended: %w", err)
	}
	result, _, _ := strings.Cut(line, " ")
	return outcome(result), call + line, nil
}

// goClient signs each deposit once, and submits the same bytes again.
type goClient struct {
	n      *network
	client *api.Client
	// signed has the transactions by their reference.
	signed map[string][]byte
}

func newGoClient(n *network, c *caller) client {
	return &goClient{n, n.connect(strings.Join(c.validators(n, validatorGRPC), ","), "bank"), map[string][]byte{}}
}

func (g *goClient) try(ctx context.Context, in *intention, a *attempt) (outcome, string, error) {
	if g.signed[in.reference] == nil {
		body := g.n.Body("bank", process.Deposit(seller, tx.Fen(in.figure)))
		body.Reference = in.reference
		raw, err := tx.NewTransaction(g.n.Founding.Hash, body, g.n.keys["bank"]...)
		if err != nil {
			return unknown, "", err
		}
		g.signed[in.reference] = raw
	}
	if a.fault == offline {
		short, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
		defer cancel()
		ctx = short
	}
	receipts, err := g.client.Submit(ctx, [][]byte{g.signed[in.reference]})
	switch {
	case errors.Is(err, api.ErrUnknownOutcome), errors.Is(err, api.ErrWithoutEffect): // the second is about this call only
		return unknown, err.Error(), nil
	case err != nil:
		return unknown, "", err
	case receipts[0].Reason != tx.Accepted:
		return rejected, receipts[0].Rejection().Error(), nil
	}
	return booked, "accepted as " + in.reference, nil
}
