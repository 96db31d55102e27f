//go:build unix

package binary

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"io"
	"math/big"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"carbonledger/test/process"
)

// outerHost is an address of this machine that other machines could reach.
func outerHost(t *testing.T) string {
	t.Helper()
	all, err := net.InterfaceAddrs()
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range all {
		if n, ok := a.(*net.IPNet); ok && n.IP.IsGlobalUnicast() {
			return n.IP.String()
		}
	}
	t.Fatal("this machine has no address but loopback: give it one, such as with \"ip address add 192.0.2.9/32 dev lo\"")
	return ""
}

// listenEverywhere lets a validator serve on every address of this machine, and is an address of
// the validator's that is not loopback.
func listenEverywhere(n *process.Network, v *process.Validator) func(address string) string {
	host := outerHost(n.T)
	at := func(host, address string) string {
		_, port, err := net.SplitHostPort(address)
		if err != nil {
			n.T.Fatal(err)
		}
		return net.JoinHostPort(host, port)
	}
	v.Flags = append(v.Flags, "--api-listen", at("", v.API), "--metrics-listen", at("", v.Metrics), "--http-listen", at("", v.HTTP))
	return func(address string) string { return at(host, address) }
}

// TestTLSWithoutCertificates: beyond loopback validators are known by the genesis
// document, later ones by an introduction. Nobody makes, buys or renews a certificate.
func TestTLSWithoutCertificates(t *testing.T) {
	t.Parallel()
	n := process.Found(t, options([]string{"Wuhan", "Shanghai"}))
	wuhan, shanghai := n.Validators[0], n.Validators[1]
	outer := listenEverywhere(n, wuhan)
	listenEverywhere(n, shanghai)
	n.Start(n.Validators...)
	status := func(api string, more ...string) process.Result {
		return process.Run(t, append([]string{"status", "--timeout", "20s", "--api", api}, more...)...)
	}
	known := []string{"--genesis", n.Genesis}
	status("wuhan-1="+outer(wuhan.API)+",shanghai-1="+outer(shanghai.API), known...).Want(0)
	status(outer(wuhan.API), known...).Want(1, "of whom another address is known", "write wuhan-1="+outer(wuhan.API))
	status("shanghai-1="+outer(wuhan.API), known...).Want(1, "shows the TLS key of wuhan-1, not that of shanghai-1")
	status(outer(wuhan.API)).Want(1, "give --genesis FILE")
	status(outer(wuhan.API), "--insecure").Want(1, "warning: --insecure: anybody on the way to "+outer(wuhan.API))
	n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1", "--api", "wuhan-1="+outer(wuhan.API))

	token := n.Path("keys", "auditor.token")
	audit := func(url string) process.Result {
		return process.Run(t, "audit", url, "--genesis", n.Genesis, "--policy", n.Path("policy.txt"), "--token-file", token)
	}
	process.Await(t, "an audit", func() (any, error) {
		if r := audit("wuhan-1=https://" + outer(wuhan.HTTP)); r.Code != 0 || !strings.Contains(r.Stdout, "passed") {
			return nil, fmt.Errorf("exit code %d: %s%s", r.Code, r.Stdout, r.Stderr)
		}
		return nil, nil
	})
	audit("shanghai-1=https://"+outer(wuhan.HTTP)).Want(1, "not that of shanghai-1")
	audit("http://"+outer(wuhan.HTTP)).Want(2, "would send your token unencrypted")

	// Programs of others take the certificate in the data directory for an authority.
	get := func(url string, trusted bool) (string, error) {
		pool := x509.NewCertPool()
		if pem, err := os.ReadFile(filepath.Join(wuhan.Dir, "tls.pem")); err != nil || trusted && !pool.AppendCertsFromPEM(pem) {
			t.Fatal(err)
		}
		c := http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: pool, ServerName: "wuhan-1"}}, Timeout: process.Patience}
		r, err := c.Get(url)
		if err != nil {
			return "", err
		}
		defer r.Body.Close()
		b, err := io.ReadAll(r.Body)
		return string(b), err
	}
	for url, trusted := range map[string]bool{"https://" + outer(wuhan.Metrics): true, "http://" + wuhan.Metrics: false} {
		if page, err := get(url+"/metrics", trusted); err != nil || !strings.Contains(page, "carbonledger_serving") {
			t.Errorf("%s: %v: %.100s", url, err, page)
		}
	}
	for url, trusted := range map[string]bool{"https://" + outer(wuhan.Metrics): false, "http://" + outer(wuhan.Metrics): true} {
		if page, err := get(url+"/metrics", trusted); err == nil && strings.Contains(page, "carbonledger") {
			t.Errorf("%s answers: %.100s", url, page)
		}
	}

	// A validator with a new key: clients go to the others until the ministry has set it.
	n.Stop(shanghai)
	line := process.Run(t, "init", "tls", "--dir", shanghai.Dir).Must().Text()
	n.Start(shanghai)
	n.AwaitServing(wuhan)
	status("shanghai-1="+outer(shanghai.API), known...).Want(1, "shows a TLS key of nobody that is known", "not that of shanghai-1", "give --introduce FILE")
	process.Run(t, append([]string{"query", "validators", "--api", "shanghai-1=" + outer(shanghai.API) + ",wuhan-1=" + outer(wuhan.API)}, known...)...).Want(0, "shanghai-1")
	n.Does("ministry", "validator", "set", line, "--voter")
	n.AwaitSame()
	process.Until(t, "the new key is trusted", func() error { return status("shanghai-1="+outer(shanghai.API), known...).Err() })

	// A validator that came later.
	beijing := n.Admit("beijing-1", "Beijing")
	listenEverywhere(n, beijing)
	n.Start(beijing)
	later := "beijing-1=" + outer(beijing.API)
	process.Until(t, "the newcomer is trusted", func() error { return status(later, known...).Err() })
	status("xian-1="+outer(beijing.API), known...).Want(1, "no validator xian-1 is known, only beijing-1, shanghai-1, wuhan-1", "give --introduce FILE")
	file := filepath.Join(t.TempDir(), "introduction.toml")
	process.Run(t, "introduction", "new", file, "--api", wuhan.API, "--genesis", n.Genesis).Must()
	process.Run(t, "introduction", "sign", file, "--data", wuhan.Dir, "--yes").Must()
	known = append(known, "--introduce", file)
	status(later, known...).Want(1, "signed by 1 of the 2 trusted voters")
	process.Run(t, "introduction", "sign", file, "--data", shanghai.Dir, "--yes").Must()
	status(later+",shanghai-1="+outer(shanghai.API), known...).Want(0)
}

// certificate makes a self-signed one for this machine.
func certificate(t *testing.T) (certFile, keyFile string) {
	t.Helper()
	return certificateUntil(t, time.Now().AddDate(1, 0, 0))
}

func certificateUntil(t *testing.T, end time.Time) (certFile, keyFile string) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "wuhan-1"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: end,
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1), net.ParseIP(outerHost(t))}, IsCA: true, BasicConstraintsValid: true,
		KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	certDER, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for name, block := range map[string]*pem.Block{"cert.pem": {Type: "CERTIFICATE", Bytes: certDER}, "key.pem": {Type: "PRIVATE KEY", Bytes: keyDER}} {
		if err := os.WriteFile(filepath.Join(dir, name), pem.EncodeToMemory(block), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
}

// TestTLSWithAnAuthority: a certificate of an authority does as well, for who knows the
// authority alone.
func TestTLSWithAnAuthority(t *testing.T) {
	t.Parallel()
	n := process.Found(t, one())
	v := n.Validators[0]
	cert, key := certificate(t)
	foreign, _ := certificate(t)
	v.Flags = []string{"--tls-cert", cert, "--tls-key", key}
	outer := listenEverywhere(n, v)
	n.Start(v)
	for _, address := range []string{v.API, outer(v.API)} {
		process.Run(t, "status", "--api", address, "--ca", cert).Want(0)
		process.Run(t, "status", "--api", address, "--ca", foreign).Want(1, "no authority vouches for")
		process.Run(t, "status", "--api", "wuhan-1="+address, "--ca", foreign, "--genesis", n.Genesis).Want(0)
		process.Run(t, "status", "--api", "other="+address, "--ca", foreign, "--genesis", n.Genesis).Want(1, "no validator other is known")
		process.Run(t, "status", "--api", address, "--ca", cert, "--genesis", n.Genesis).Want(0)
		process.Run(t, "status", "--api", address, "--tls").Want(1, "no authority vouches for")
	}
	n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1", "--ca", cert).Want(0, "accepted at height ")
	process.Await(t, "an audit over TLS", func() (any, error) {
		r := process.Run(t, "audit", "https://"+v.HTTP, "--ca", cert, "--genesis", n.Genesis, "--policy", n.Path("policy.txt"), "--token-file", n.Path("keys", "auditor.token"))
		if r.Code != 0 || !strings.Contains(r.Stdout, "passed") {
			return nil, fmt.Errorf("exit code %d: %s%s", r.Code, r.Stdout, r.Stderr)
		}
		return nil, nil
	})
	process.Run(t, "status", "--api", outer(v.API)).Want(1, "no authority vouches for")
	process.Run(t, "status", "--api", v.API, "--ca", key).Want(1, key+" holds no PEM certificate")
}
