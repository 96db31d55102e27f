package practice

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"

	"carbonledger/cli/local"
	"carbonledger/cli/localnet"
	"carbonledger/tx/durable"

	"github.com/spf13/cobra"
)

// launch starts a service in the background unless it runs, and calls ended if it exits. The process inherits a lock on
// its PID file, so a PID left by a crash or a reboot is never mistaken for a running service.
func (n *network) launch(name string, ended func(error)) error {
	pidFile, err := os.OpenFile(n.path(name+".pid"), os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer pidFile.Close()
	if err := durable.Lock(pidFile); durable.InUse(err) {
		return nil
	} else if err != nil {
		return err
	}
	log, err := os.OpenFile(n.path(name+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer log.Close()
	cmd := exec.Command(n.program, "practice", "serve", name, "--config", n.path(name+".toml"))
	cmd.Env, cmd.Stdout, cmd.Stderr, cmd.ExtraFiles, cmd.SysProcAttr = environment(), log, log, []*os.File{pidFile}, detached()
	if n.withStdin {
		cmd.Args, cmd.Stdin = append(cmd.Args, "--"+stdinFlag), os.Stdin
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	go func() {
		_ = cmd.Wait()
		ended(fmt.Errorf("%s has ended; the end of %s:\n%s", name, log.Name(), (&local.Process{Log: log.Name()}).Tail()))
	}()
	return os.WriteFile(pidFile.Name(), fmt.Appendln(nil, cmd.Process.Pid), 0o644)
}

func running(pidFile string) bool {
	f, err := os.Open(pidFile)
	if err != nil {
		return false
	}
	defer f.Close()
	return durable.InUse(durable.LockShared(f))
}

// terminate stops a running service, and kills it if it does not stop in time.
func terminate(pidFile string) error {
	content, err := os.ReadFile(pidFile)
	if err != nil {
		return err
	}
	var pid int
	if _, err := fmt.Sscan(string(content), &pid); err != nil || pid <= 0 {
		return fmt.Errorf("%s holds no process ID: delete the file, which stops the process", pidFile)
	}
	process, err := os.FindProcess(pid)
	if err != nil {
		return err
	}
	for _, signal := range []os.Signal{syscall.SIGTERM, os.Kill} {
		if err := process.Signal(signal); err != nil && !errors.Is(err, os.ErrProcessDone) {
			return err
		}
		ctx, cancel := context.WithTimeout(context.Background(), local.StopTime)
		err := await(ctx, func() bool { return !running(pidFile) })
		cancel()
		if err == nil {
			return os.Remove(pidFile)
		}
	}
	return fmt.Errorf("process %d of %s does not stop: check the disk", pid, pidFile)
}

// newServe is the background process. It runs a service until its PID file is gone, so that deleting a practice
// directory leaves no process behind.
func newServe(program Program) *cobra.Command {
	return &cobra.Command{
		Use: "serve NAME", Hidden: true, Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			n, err := here()
			if err != nil {
				return err
			}
			name, pidFile := args[0], n.path(args[0]+".pid")
			own, err := os.Stat(pidFile)
			if err != nil {
				return err
			}
			in, held := io.Pipe()
			stop := func() { _ = held.Close() }
			if cmd.Flags().Changed(stdinFlag) {
				local.CancelWithStdin(cmd.InOrStdin(), stop)
			}
			go func() {
				defer stop()
				_ = await(cmd.Context(), func() bool {
					now, _ := os.Stat(pidFile)
					return !os.SameFile(own, now)
				})
			}()
			command := []string{"node"}
			if name == localnet.Documents {
				command = []string{"documents", "serve"}
			}
			if code := program(append(command, "--config", n.path(name+".toml"), "--"+stdinFlag), in, os.Stdout, os.Stderr); code != 0 {
				return fmt.Errorf("%s failed with exit code %d", name, code)
			}
			return nil
		},
	}
}
