package signer

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"
)

const (
	// maxAnswerBytes leaves room for about 5,000 keys.
	maxAnswerBytes = 1 << 20
	// exitTime is how long a program may take to exit after its input or output has ended.
	exitTime = time.Second
	// loginTime is how long a program may postpone SIGTERM, and lastLoginTime how long once its caller is stopping.
	// One that is killed during a login cannot know whether its PIN was accepted, and will not send it again.
	loginTime, lastLoginTime = 30 * time.Second, 5 * time.Second
)

var errInterrupted error = unavailable{errors.New("was interrupted")}

// process is one run of the program.
type process struct {
	cmd     *exec.Cmd
	group   bool
	in, out *os.File
	answers *bufio.Scanner
	keys    []Key
	// done is closed when the process has exited.
	done chan struct{}
}

// startProcess runs the program. With group it gets a process group of its own: it then cannot use the terminal, does not
// receive Ctrl-C while its caller shuts down, and is killed together with its children.
func startProcess(args, env []string, stderr io.Writer, group bool) (*process, error) {
	// Pipes from os/exec would be closed by Wait, possibly before the last answer is read.
	stdin, in, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer stdin.Close()
	out, stdout, err := os.Pipe()
	if err != nil {
		return nil, errors.Join(err, in.Close())
	}
	defer stdout.Close()
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = stdin, stdout, stderr, exitTime/10
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool {
		return strings.HasPrefix(v, "CARBONLEDGER_PASSPHRASE=") || strings.HasPrefix(v, "CARBONLEDGER_NEW_PASSPHRASE=")
	})
	cmd.Env = append(cmd.Env, env...)
	if group {
		ownGroup(cmd)
	}
	if err := cmd.Start(); err != nil {
		return nil, errors.Join(fmt.Errorf("could not be started: %w: check --signer", err), in.Close(), out.Close())
	}
	p := &process{cmd: cmd, group: group, in: in, out: out, answers: bufio.NewScanner(out), done: make(chan struct{})}
	p.answers.Buffer(nil, maxAnswerBytes)
	go func() {
		_ = cmd.Wait() // exitError reads the result from cmd.ProcessState
		close(p.done)
	}()
	return p, nil
}

// exchange writes a line and reads one. After an error the caller must discard the process.
func (p *process) exchange(ctx context.Context, line string, timeout time.Duration) (string, error) {
	answered := make(chan bool, 1)
	go func() {
		// A program that could not start its work may have answered and exited already, so a failed write is not final.
		_, _ = io.WriteString(p.in, line+"\n")
		answered <- p.answers.Scan()
	}()
	deadline := time.NewTimer(timeout)
	defer deadline.Stop()
	select {
	case <-ctx.Done():
		return "", errInterrupted
	case <-deadline.C:
		return "", unavailable{fmt.Errorf("did not answer within %s: check the device, or raise --signer-timeout", timeout)}
	case ok := <-answered:
		if ok {
			return p.answers.Text(), nil
		}
	}
	if errors.Is(p.answers.Err(), bufio.ErrTooLong) {
		return "", fmt.Errorf("answered with a line of more than %d bytes", maxAnswerBytes)
	}
	select {
	case <-p.done:
		return "", p.exitError()
	case <-deadline.C:
	case <-ctx.Done():
	}
	return "", unavailable{errors.New("closed its output without an answer")}
}

func (p *process) exited() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

// exitError describes the exit of a process that is done.
func (p *process) exitError() error {
	err := fmt.Errorf("exited unexpectedly (%s)", p.cmd.ProcessState)
	switch p.cmd.ProcessState.ExitCode() {
	case 2, 126, 127: // wrong usage, and a shell's codes for a command that it cannot run
		return fmt.Errorf("%w: check --signer", err)
	}
	return unavailable{err}
}

// hangUp ends the program's input, and lets it log out of its device.
func (p *process) hangUp() {
	_ = p.in.Close()
	p.awaitExit(exitTime)
}

// end asks the program to exit, and kills it if it does not.
func (p *process) end(ctx context.Context) {
	defer p.out.Close()
	running := !p.exited()
	if _ = p.in.Close(); !running {
		return
	}
	terminate(p.cmd.Process)
	select {
	case <-p.done:
	case <-time.After(loginTime):
	case <-ctx.Done():
		p.awaitExit(lastLoginTime)
	}
	if p.group {
		killGroup(p.cmd.Process)
	}
	_ = p.cmd.Process.Kill() // fails only if it has exited
	p.awaitExit(exitTime)
}

// awaitExit gives up on a process that is stuck in a device driver.
func (p *process) awaitExit(limit time.Duration) {
	select {
	case <-p.done:
	case <-time.After(limit):
	}
}

// split separates a command line at spaces outside quotes. Backslashes are literal, as in Windows paths.
func split(command string) (args []string, err error) {
	var word strings.Builder
	var quote rune
	inWord := false
	for _, r := range command + " " {
		switch {
		case quote != 0 && r == quote:
			quote = 0
		case quote != 0:
			word.WriteRune(r)
		case r == '"' || r == '\'':
			quote, inWord = r, true
		case r != ' ' && r != '\t' && r != '\n':
			word.WriteRune(r)
			inWord = true
		case inWord:
			args, inWord = append(args, word.String()), false
			word.Reset()
		}
	}
	if quote != 0 {
		return nil, fmt.Errorf("the quote %c is not closed", quote)
	}
	if len(args) == 0 || args[0] == "" {
		return nil, errors.New("no program is named")
	}
	return args, nil
}
