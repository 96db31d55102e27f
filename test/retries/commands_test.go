//go:build retries && linux

package retries

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"

	"carbonledger/test/process"
	"carbonledger/tx"
)

// shell runs the commands of one user, who has two working directories.
type shell struct {
	n         *network
	caller    *caller
	home      string
	dir       string
	otherDir  string
	addresses string
}

func newShell(n *network, c *caller) shell {
	return shell{
		n: n, caller: c, home: n.T.TempDir(), dir: n.T.TempDir(), otherDir: n.T.TempDir(),
		addresses: strings.Join(c.validators(n, validatorGRPC), ","),
	}
}

// as returns the flags with which persons sign for a party. The first person gives --key.
func (s *shell) as(party, person string, cosigners ...string) string {
	flags := fmt.Sprintf(" --api %s --genesis '%s' --party %s", s.addresses, s.n.Genesis, party)
	flags += fmt.Sprintf(" --key '%s'", s.n.KeyFile(person))
	for _, cosigner := range cosigners {
		flags += fmt.Sprintf(" --cosign '%s'", s.n.KeyFile(cosigner))
	}
	return flags
}

// wander changes the working directory before half of the repetitions.
func (s *shell) wander(in *intention) {
	if len(in.answers) > 0 && in.random.IntN(2) == 0 {
		s.dir, s.otherDir = s.otherDir, s.dir
		s.caller.happened[movedDirectory]++
	}
}

// run runs a command line. The transcript ends with standard error.
func (s *shell) run(ctx context.Context, line string, a *attempt) (outcome, string, error) {
	if a.fault == offline {
		line += " --timeout 300ms"
	}
	if a.fault == fullDisk {
		line += " >/dev/full"
	}
	var stdout, stderr strings.Builder
	command := exec.CommandContext(ctx, "sh", "-c", "exec "+line)
	command.Dir = s.dir
	command.Env = []string{"HOME=" + s.home, "PATH=" + filepath.Dir(process.Program())}
	command.Stdout, command.Stderr = &stdout, &stderr
	if a.fault == closedPipe {
		reader, writer, err := os.Pipe()
		if err != nil {
			return unknown, line, err
		}
		_ = reader.Close()
		defer writer.Close()
		command.Stdout = writer
	}
	err := command.Run()
	transcript := fmt.Sprintf("$ %s\n[%s in %s]\n%s%s", line, command.ProcessState, s.dir, &stdout, &stderr)
	if a.killed() {
		return unknown, transcript, nil
	}
	result, ok := map[int]outcome{0: booked, 1: failed, 3: rejected, 4: unknown}[command.ProcessState.ExitCode()]
	if ok {
		return result, transcript, nil
	}
	if command.ProcessState != nil && command.ProcessState.Sys().(syscall.WaitStatus).Signal() == syscall.SIGPIPE {
		return unknown, transcript, nil
	}
	return unknown, transcript, err
}

// commandLine returns the command for a deposit or an order, without its signers.
func commandLine(in *intention) string {
	line := "carbonledger "
	timed := " --expiry 2h"
	switch in.kind {
	case deposit:
		line += fmt.Sprintf("deposit --to %s --yuan %s", seller, tx.Fen(in.figure))
	case place:
		line += fmt.Sprintf("order place %s buy %d --price %s", in.instrument, orderTonnes, in.price())
		timed = " --lapses-at 10m"
	case take:
		line += fmt.Sprintf("order take %s buy %d --up-to %s --partial", in.instrument, orderTonnes, in.price())
	}
	if in.timed {
		line += timed
	}
	if in.reference != "" {
		line += " --reference " + in.reference
	}
	return line + " --yes"
}

// commandClient signs and submits with one command.
type commandClient struct {
	shell
	// advice is the line that the previous attempt printed for its repetition, if any.
	advice string
}

func newCommandClient(n *network, c *caller) client { return &commandClient{shell: newShell(n, c)} }

var advisedLine = regexp.MustCompile(`\n\s*(carbonledger submit .*--again .*)\n$`)

func (c *commandClient) try(ctx context.Context, in *intention, a *attempt) (outcome, string, error) {
	line := commandLine(in) + c.as(buyer, buyer)
	if in.kind == deposit {
		line = commandLine(in) + c.as("bank", "bank", "bank-2")
	}
	if c.advice != "" && in.random.IntN(3) == 0 {
		line = c.advice
		c.caller.happened[submittedAgain]++
	} else {
		c.wander(in)
	}
	result, transcript, err := c.run(ctx, line, a)
	c.advice = ""
	if match := advisedLine.FindStringSubmatch(transcript); match != nil && result == unknown && !a.killed() {
		c.advice = match[1]
	}
	return result, transcript, err
}

// tableClient issues a table of two rows. Its document number takes the place of a reference.
type tableClient struct{ shell }

func newTableClient(n *network, c *caller) client { return &tableClient{newShell(n, c)} }

func (c *tableClient) try(ctx context.Context, in *intention, a *attempt) (outcome, string, error) {
	file := filepath.Join(c.home, "table.csv")
	rows := fmt.Appendf(nil, "entity,tonnes\n%s,%d\n%s,%[2]d\n", seller, in.figure, buyer)
	if err := os.WriteFile(file, rows, 0o600); err != nil {
		return unknown, "", err
	}
	c.wander(in)
	line := fmt.Sprintf("carbonledger issue --table '%s' --stage adjustment --instrument %s --document D-%d "+
		"--reason recount --yes", file, in.instrument, in.number)
	return c.run(ctx, line+c.as("registry", "registry", "registry-2", "region", "region-2"), a)
}

// inboxClient sends a deposit to the inbox, and then signs it as the second person.
type inboxClient struct {
	shell
	documents string
	// requests has the ID of each intention's request, once the sender knows it.
	requests map[*intention]string
}

func newInboxClient(n *network, c *caller) client {
	documents := " --documents http://" + c.proxy.listen(n.T, n.documents, documentsHTTP)
	return &inboxClient{newShell(n, c), documents, map[*intention]string{}}
}

var requestID = regexp.MustCompile(`(?m)^\s*request +([0-9a-f]{64})$|the open request ([0-9a-f]{64}) asks for the same`)

func (c *inboxClient) try(ctx context.Context, in *intention, a *attempt) (outcome, string, error) {
	c.wander(in)
	id := c.requests[in]
	if id == "" {
		a.toInbox.Store(true)
		_, transcript, err := c.run(ctx, commandLine(in)+" --send-to bank"+c.as("bank", "bank")+c.documents, a)
		if match := requestID.FindStringSubmatch(transcript); match != nil && !a.killed() {
			c.requests[in] = match[1] + match[2]
		}
		return unknown, transcript, err // with one signature, nothing is booked yet
	}
	line := "carbonledger inbox sign --yes " + id
	advised := strings.Contains(in.answers[len(in.answers)-1].transcript, "carbonledger inbox submit "+id)
	if advised && in.random.IntN(2) == 0 {
		line = "carbonledger inbox submit " + id
	}
	result, transcript, err := c.run(ctx, line+c.as("bank", "bank-2")+c.documents, a)
	if result == rejected {
		delete(c.requests, in)
	}
	return result, transcript, err
}
