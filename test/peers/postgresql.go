package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// schema moves allowances by one function call, which locks accounts in one order.
const schema = `
CREATE TABLE account (id int PRIMARY KEY, tonnes bigint NOT NULL CHECK (tonnes >= 0));
CREATE TABLE transfer (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, debited int, credited int, tonnes bigint, at timestamptz DEFAULT now());
INSERT INTO account SELECT n, 1000000000 FROM generate_series(1, %d) n;
CREATE FUNCTION transfer(a int, b int, t bigint) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  PERFORM 1 FROM account WHERE id IN (a, b) ORDER BY id FOR UPDATE;
  UPDATE account SET tonnes = tonnes - t WHERE id = a;
  UPDATE account SET tonnes = tonnes + t WHERE id = b;
  INSERT INTO transfer (debited, credited, tonnes) VALUES (a, b, t);
END $$;
`

const loadScript = `
\set a random(1, %[1]d)
\set b random(1, %[1]d)
SELECT transfer(:a, :b, 1);
`

// postgreSQL measures function calls, each of which a standby has on its disk too. Every caller has a connection.
func (l load) postgreSQL(ctx context.Context, s settings) (f figures, err error) {
	clients := l.connections
	p, err := findPostgres(s.dir)
	if err != nil {
		return nil, err
	}
	ports, err := freePorts(2)
	if err != nil {
		return nil, err
	}
	c := cluster{dir: s.dir, stopSignal: syscall.SIGQUIT}
	defer c.stop(&err)
	at := []string{"-h", "127.0.0.1", "-U", "postgres", "-p", strconv.Itoa(ports[0])}
	serve := func(data string, port int, settings ...string) error {
		arguments := []string{"-D", filepath.Join(p.data, data), "-p", strconv.Itoa(port), "-c", "listen_addresses=127.0.0.1", "-c", "unix_socket_directories=",
			"-c", fmt.Sprint("max_connections=", clients+36)}
		return c.start(p.command(context.Background(), "postgres", append(arguments, settings...)...))
	}
	ask := func(sql string) error {
		out, err := p.run(ctx, "psql", append(slices.Clone(at), "-v", "ON_ERROR_STOP=1", "-Atc", sql, "postgres")...)
		if err == nil && out == "" {
			err = errors.New("no row")
		}
		return err
	}
	if _, err := p.run(ctx, "initdb", "-D", filepath.Join(p.data, "primary"), "-A", "trust", "-U", "postgres"); err != nil {
		return nil, err
	}
	if err := serve("primary", ports[0], "-c", "shared_buffers=1GB", "-c", "max_wal_size=8GB"); err != nil {
		return nil, err
	}
	if err := await(ctx, "PostgreSQL answers", func(context.Context) error { return ask("SELECT 1") }); err != nil {
		return nil, err
	}
	if err := ask(fmt.Sprintf(schema, accounts)); err != nil {
		return nil, err
	}
	if _, err := p.run(ctx, "pg_basebackup", append(slices.Clone(at), "-R", "-D", filepath.Join(p.data, "standby"))...); err != nil {
		return nil, err
	}
	if err := serve("standby", ports[1], "-c", "shared_buffers=1GB"); err != nil {
		return nil, err
	}
	for _, sql := range []string{"ALTER SYSTEM SET synchronous_standby_names = '*'", "SELECT pg_reload_conf()"} {
		if err := ask(sql); err != nil {
			return nil, err
		}
	}
	if err := await(ctx, "the standby is synchronous", func(context.Context) error {
		return ask("SELECT 1 FROM pg_stat_replication WHERE sync_state = 'sync'")
	}); err != nil {
		return nil, err
	}
	script := filepath.Join(p.data, "load.sql")
	if err := os.WriteFile(script, fmt.Appendf(nil, loadScript, accounts), 0o644); err != nil {
		return nil, err
	}
	// pgbench counts connecting as part of its time, and each new server process is slow at first.
	before := max(int(warmUp.Seconds()), 1+clients/64)
	if _, err := p.run(ctx, "pgbench", append(slices.Clone(at), "-n", "-M", "prepared", "-c", strconv.Itoa(clients), "-j", strconv.Itoa(min(2, clients)),
		"-T", strconv.Itoa(before+int(s.length.Seconds())), "-f", script, "--log", "postgres")...); err != nil {
		return nil, err
	}
	latencies, err := p.lastLatencies(s.length)
	return figures{speed: float64(len(latencies)) / s.length.Seconds(), p99: percentile99(latencies)}, err
}

// lastLatencies reads from the logs of pgbench how many milliseconds each script took that ended in the last part of the run.
func (p *postgres) lastLatencies(part time.Duration) (milliseconds []float64, err error) {
	type run struct{ ended, took int64 } // microseconds
	var all []run
	var end int64
	logs, _ := filepath.Glob(filepath.Join(p.data, "pgbench_log.*")) // the pattern is well formed
	for _, name := range logs {
		text, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		for line := range strings.Lines(string(text)) {
			var client, number, took, script, second, micro int64
			if _, err := fmt.Sscan(line, &client, &number, &took, &script, &second, &micro); err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
			all, end = append(all, run{second*1e6 + micro, took}), max(end, second*1e6+micro)
		}
	}
	if len(all) == 0 {
		return nil, errors.New("pgbench completed no transaction: use a larger --length")
	}
	for _, r := range all {
		if r.ended > end-part.Microseconds() {
			milliseconds = append(milliseconds, float64(r.took)/1000)
		}
	}
	return milliseconds, nil
}

// postgres is where its programs are, and who runs them: PostgreSQL refuses root.
type postgres struct {
	bin, data string
	as        *syscall.SysProcAttr
}

func findPostgres(dir string) (*postgres, error) {
	p := &postgres{data: filepath.Join(dir, "postgresql")}
	// Debian keeps the server out of the PATH, one directory a version.
	dirs, _ := filepath.Glob("/usr/lib/postgresql/*/bin")
	for _, d := range append(filepath.SplitList(os.Getenv("PATH")), dirs...) {
		_, server := os.Stat(filepath.Join(d, "postgres"))
		_, bench := os.Stat(filepath.Join(d, "pgbench"))
		if server == nil && bench == nil {
			p.bin = d
		}
	}
	if p.bin == "" {
		return nil, fmt.Errorf("postgres and pgbench are %w", errAbsent)
	}
	if err := os.Mkdir(p.data, 0o700); err != nil {
		return nil, err
	}
	if os.Getuid() != 0 {
		return p, nil
	}
	who, err := user.Lookup("postgres")
	if err != nil {
		return nil, err
	}
	uid, err := strconv.Atoi(who.Uid)
	if err != nil {
		return nil, err
	}
	gid, err := strconv.Atoi(who.Gid)
	if err != nil {
		return nil, err
	}
	p.as = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}}
	return p, errors.Join(os.Chmod(dir, 0o711), os.Chown(p.data, uid, gid))
}

func (p *postgres) command(ctx context.Context, name string, arguments ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, filepath.Join(p.bin, name), arguments...)
	cmd.Dir, cmd.SysProcAttr = p.data, p.as
	return cmd
}

func (p *postgres) run(ctx context.Context, name string, arguments ...string) (string, error) {
	out, err := p.command(ctx, name, arguments...).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s", name, err, out)
	}
	return strings.TrimSpace(string(out)), nil
}
