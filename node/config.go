package node

import (
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"strings"
	"syscall"
	"time"

	"carbonledger/consensus"
	"carbonledger/internal/forwarded"
	"carbonledger/node/bucket"
	"carbonledger/node/datadir"
	"carbonledger/node/remote"
	"carbonledger/node/secure"
	"carbonledger/p2p"
	"carbonledger/state/disk"
)

// Config holds an operator's settings for a node. The flags and the configuration file's keys have the names of the
// fields, in lower case with hyphens.
type Config struct {
	// Data is the data directory, as created by "init node". The genesis document is Data/genesis.toml unless Genesis
	// names another file.
	Data    string
	Genesis string
	// Introduce is the path of a signed validator-set update, for a node whose known validators have been replaced. It
	// may be empty.
	Introduce string
	// Passphrase decrypts the key files.
	Passphrase string
	// Signer is the command line of an external program that signs with the keys to which the data directory only
	// links. It may be empty. SignerTimeout bounds each of its signatures; 0 means 2 seconds.
	Signer        string
	SignerTimeout time.Duration
	// P2PListen lists the multiaddrs on which to listen for other validators. If it is empty, the node listens on the
	// address that its data directory records.
	P2PListen []string
	// APIListen is host:port of the gRPC service.
	APIListen string
	// TLSCert and TLSKey are PEM files with a CA-issued certificate and its key, for clients that do not pin the
	// validators' own keys. If they are empty, the node presents its own certificate to all clients. Renewed files take
	// effect without a restart.
	TLSCert, TLSKey string
	// MetricsListen is host:port of the Prometheus page; empty for none.
	MetricsListen string
	// HTTPListen is host:port of the API in JSON and of the transparency log
	// (c2sp.org/tlog-tiles); empty for none.
	HTTPListen string
	// LogListen is used if HTTPListen is empty.
	//
	// Deprecated: use HTTPListen.
	LogListen string
	// TrustedProxies are the IP addresses or CIDR ranges of reverse proxies whose X-Forwarded-For header is trusted.
	TrustedProxies []string
	// ExtractsForOldClients sends extracts (the parts of log records that one party may read) even to Go clients that
	// do not declare support for them. It matters only under protocol version 1: see api.Config.
	ExtractsForOldClients bool
	// Archive is the URL or bucket of a copy of the transparency log (see "carbonledger archive"). The node drops its
	// own copies of entries that it has found there. If Archive is empty, it keeps all entries. ArchiveTokenFile
	// optionally names a file with the access token for reading entries from the URL.
	Archive, ArchiveTokenFile string
	// Backup is the directory or bucket of the registry backup, which the node only reads; empty for none.
	Backup string
	// Profile selects the timeouts: "wan" (the default), or "loopback" for a network on one machine. See
	// consensus.Timing.
	Profile string
	// Lease, if not 0, overrides the profile's leader lease, for disks whose writes stall longer than half of it. It
	// must be the same on every validator, because one with a shorter lease than the leader's would vote too early.
	Lease time.Duration
	// PrimarySite is the site at which the leader should preferably run; empty for no preference.
	PrimarySite string
	// MinFreeDisk is the free disk space, in bytes, below which the node refuses writes and does not lead.
	MinFreeDisk uint64
	// MaxRaftLog is the size of the Raft log, in bytes, above which the node takes a snapshot and truncates the log. 0
	// means the default of package consensus.
	MaxRaftLog uint64
	// CheckConservation verifies after every block that the balances of all accounts add up. It is slow, and meant for
	// tests.
	CheckConservation bool
	// DrillBug plants a bug for recovery drills: a deposit of 666.66 yuan panics, and the leader lets the first one
	// into a block. Start refuses it unless the network has a script clock. It affects all such ledgers in this
	// process.
	DrillBug bool
	Version  string
	Logger   *slog.Logger

	// now replaces the machine's clock in tests.
	now func() time.Time
}

func (c *Config) timing() (consensus.Timing, error) {
	var t consensus.Timing
	switch c.Profile {
	case "", "wan":
		t = consensus.DefaultTiming
	case "loopback":
		t = consensus.LoopbackTiming
	default:
		return t, fmt.Errorf("node: profile %q: use wan or loopback", c.Profile)
	}
	switch {
	case c.Lease == 0:
	case c.Lease < shortestLease || c.Lease > longestLease:
		return t, fmt.Errorf("node: --lease %s: use %s to %s, the same on every validator", c.Lease, shortestLease, longestLease)
	default:
		t.Lease = c.Lease
	}
	return t, nil
}

// shortestLease and longestLease bound Config.Lease. With a shorter lease, scheduling delays on a busy machine would
// depose the leader. With a longer one, the market would wait a minute for a new leader.
const (
	shortestLease = 200 * time.Millisecond
	longestLease  = 30 * time.Second
)

// Check returns an error for settings that are invalid on any machine. It reads no files: see CheckFiles.
func (c *Config) Check() error {
	if _, err := c.timing(); err != nil {
		return err
	}
	for _, l := range []struct{ name, address string }{{"--api-listen", c.APIListen}, {"--metrics-listen", c.MetricsListen}, {"--http-listen", c.HTTPListen}} {
		if l.address == "" && l.name != "--api-listen" {
			continue
		}
		if _, err := net.ResolveTCPAddr("tcp", l.address); err != nil {
			return fmt.Errorf("node: %s %q is not host:port: %w", l.name, l.address, err)
		}
	}
	if (c.TLSCert == "") != (c.TLSKey == "") {
		return errors.New("node: --tls-cert and --tls-key belong together: give both or none")
	}
	if _, err := forwarded.Parse(c.TrustedProxies); err != nil {
		return fmt.Errorf("node: --trusted-proxy: %w", err)
	}
	if strings.Contains(c.Backup, "://") {
		if err := bucket.Check(c.Backup); err != nil {
			return fmt.Errorf("node: --backup is neither a directory nor a bucket: %w", err)
		}
	}
	return c.checkArchive()
}

func (c *Config) checkArchive() error {
	if c.Archive == "" {
		if c.ArchiveTokenFile != "" {
			return errors.New("node: --archive-token-file is for --archive: give both")
		}
		return nil
	}
	if strings.HasPrefix(c.Archive, bucket.Scheme) {
		if c.ArchiveTokenFile != "" {
			return fmt.Errorf("node: --archive-token-file is for a web server, and --archive %s is a bucket: set its keys in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY", c.Archive)
		}
		return bucket.Check(c.Archive)
	}
	u, err := url.Parse(c.Archive)
	if err != nil || u.Host == "" || u.User != nil || u.RawQuery != "" || u.Fragment != "" || u.Scheme != "https" && u.Scheme != "http" {
		return fmt.Errorf("node: --archive %q is not valid: give s3://HOST/BUCKET/PREFIX, or an http:// or https:// URL without a password, because clients are shown it", c.Archive)
	}
	if u.Scheme == "http" && c.ArchiveTokenFile != "" && !secure.IsLoopback(u.Hostname()) {
		return fmt.Errorf("node: --archive %s would send the token of --archive-token-file unencrypted: use https://", c.Archive)
	}
	return nil
}

// CheckP2PListen returns an error if an address in P2PListen is malformed or does not resolve. [Start] does not call
// it, because a name may begin to resolve while the node waits for its keys.
func (c *Config) CheckP2PListen() error {
	for _, address := range c.P2PListen {
		if err := p2p.CheckListen(address); err != nil {
			return fmt.Errorf("node: --p2p-listen: %w", err)
		}
	}
	return nil
}

// CheckFiles returns an error if a file that the settings name would keep the node from starting. It does not check the
// genesis document, and does not start the node.
func (c *Config) CheckFiles() error {
	if _, err := c.certificate(nil); err != nil {
		return err
	}
	if c.ArchiveTokenFile != "" {
		if _, err := remote.ReadToken(c.ArchiveTokenFile); err != nil {
			return fmt.Errorf("node: --archive-token-file: %w", err)
		}
	}
	if strings.HasPrefix(c.Archive, bucket.Scheme) {
		if _, err := bucket.Open(c.Archive, nil); err != nil {
			return fmt.Errorf("node: --archive: %w", err)
		}
	}
	if strings.HasPrefix(c.Backup, bucket.Scheme) {
		if _, err := bucket.Open(c.Backup, nil); err != nil {
			return fmt.Errorf("node: --backup: %w", err)
		}
	}
	if c.Data == "" {
		return errors.New("node: no data directory: give --data, as made by \"carbonledger init node\"")
	}
	if _, err := datadir.ReadLine(c.Data); err != nil {
		return err
	}
	return c.checkSigner()
}

// certificate returns the source of the node's TLS certificate: the files TLSCert and TLSKey, reloaded when they
// change, or own if they are not set.
func (c *Config) certificate(own *tls.Certificate) (secure.CertificateFunc, error) {
	if c.TLSCert == "" {
		return secure.Fixed(own), nil
	}
	get, err := secure.Reloading(c.TLSCert, c.TLSKey, c.Logger)
	if err != nil {
		return nil, fmt.Errorf("node: %w", err)
	}
	return get, nil
}

// listen opens an HTTP port that accepts TLS with the given ALPN protocols, or HTTP/1.1 if there are none. flag is the
// command-line flag that set address, for error messages.
func listen(flag, address string, certificate secure.CertificateFunc, protocols ...string) (net.Listener, error) {
	if len(protocols) == 0 {
		protocols = []string{"http/1.1"}
	}
	l, err := net.Listen("tcp", address)
	if errors.Is(err, syscall.EADDRINUSE) {
		return nil, fmt.Errorf("node: %s is in use: stop the other program, or choose another address with %s (%w)", address, flag, syscall.EADDRINUSE)
	}
	if err != nil {
		return nil, fmt.Errorf("node: listen on %s: %w: check %s", address, err, flag)
	}
	return secure.Listen(l, certificate, protocols...), nil
}

// freeDisk returns how many bytes an unprivileged user may still write to the file system of dir.
func freeDisk(dir string) (uint64, error) {
	free, err := disk.Free(dir)
	if err != nil {
		return 0, fmt.Errorf("node: free space of %s: %w", dir, err)
	}
	return free, nil
}
