package secure

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"carbonledger/internal/textfile"
	"carbonledger/tx/limited"
)

// CertificateFunc returns the certificate for a new connection, as tls.Config.GetCertificate does.
type CertificateFunc = func(*tls.ClientHelloInfo) (*tls.Certificate, error)

// Fixed always returns the same certificate.
func Fixed(certificate *tls.Certificate) CertificateFunc {
	return func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return certificate, nil }
}

// Validity returns the period in which every certificate of the current chain is valid.
func Validity(certificate CertificateFunc) (from, until time.Time) {
	pair, _ := certificate(&tls.ClientHelloInfo{}) // a reload that fails keeps the previous pair
	for _, der := range pair.Certificate {
		c, err := x509.ParseCertificate(der)
		if err == nil && c.NotBefore.After(from) {
			from = c.NotBefore
		}
		if err == nil && (until.IsZero() || c.NotAfter.Before(until)) {
			until = c.NotAfter
		}
	}
	return from, until
}

// reloadEvery is the shortest time between two reads of the files.
const reloadEvery = time.Second

// Reloading loads a certificate and its key from PEM files, and reads them again before a handshake, at most once a
// second. While the files are unreadable or do not match, as in the middle of a renewal, the previous pair stays in
// use and the problem is logged once.
func Reloading(certFile, keyFile string, log *slog.Logger) (CertificateFunc, error) {
	p := &keyPair{certFile: certFile, keyFile: keyFile, log: log, checked: time.Now()}
	if _, err := p.load(); err != nil {
		return nil, err
	}
	return p.get, nil
}

type keyPair struct {
	certFile, keyFile string
	log               *slog.Logger
	current           atomic.Pointer[tls.Certificate]

	// mu is held by the handshake that reads the files; the others do not wait for it.
	mu      sync.Mutex
	checked time.Time
	pem     []byte // of the current certificate
	problem string // the last one that was logged
}

func (p *keyPair) get(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	if p.mu.TryLock() {
		defer p.mu.Unlock()
		if time.Since(p.checked) >= reloadEvery {
			p.checked = time.Now()
			p.reload()
		}
	}
	return p.current.Load(), nil
}

func (p *keyPair) reload() {
	for _, file := range []string{p.certFile, p.keyFile} {
		if info, err := os.Stat(file); err == nil && !info.Mode().IsRegular() {
			return // a pipe can be read only once
		}
	}
	changed, err := p.load()
	if err != nil {
		if err.Error() != p.problem {
			p.log.Warn("cannot reload the TLS certificate; the previous one stays in use", "error", err)
		}
		p.problem = err.Error()
		return
	}
	p.problem = ""
	if changed {
		p.log.Info("reloaded the TLS certificate", "file", p.certFile)
	}
}

func (p *keyPair) load() (changed bool, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("TLS certificate %q with key %q: %w", p.certFile, p.keyFile, err)
		}
	}()
	certificate, err := limited.ReadFile(p.certFile, limited.MaxSettingsBytes)
	if err != nil {
		return false, err
	}
	key, err := limited.ReadFile(p.keyFile, limited.MaxSettingsBytes)
	if err != nil {
		return false, err
	}
	pair, err := tls.X509KeyPair(textfile.DecodeIfText(certificate), textfile.DecodeIfText(key))
	if err != nil || bytes.Equal(certificate, p.pem) {
		return false, err
	}
	p.pem = certificate
	p.current.Store(&pair)
	return true, nil
}
