package node_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"carbonledger/internal/longtest"
	"carbonledger/node"
	"carbonledger/node/api"
	"carbonledger/node/secure"
)

// issue gives a node a certificate for some hosts, and returns its private CA.
func issue(t *testing.T, c *node.Config, hosts ...string) *x509.CertPool {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().AddDate(1, 0, 0)}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	der, e1 := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	secret, e2 := x509.MarshalPKCS8PrivateKey(key)
	c.TLSCert, c.TLSKey = filepath.Join(t.TempDir(), "cert.pem"), filepath.Join(t.TempDir(), "key.pem")
	must(t, e1, e2, os.WriteFile(c.TLSCert, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), 0o600),
		os.WriteFile(c.TLSKey, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret}), 0o600))
	authority, err := secure.ReadAuthorities(c.TLSCert)
	must(t, err)
	return authority
}

// The genesis document knows the validator at 127.0.0.1. Every connection goes there, whatever host the client means.
func TestPrivateCALocksNobodyOut(t *testing.T) {
	longtest.Slow(t)
	w, foreign := newNetwork(t, 1), newNetwork(t, 1)
	for _, hosts := range [][]string{{"127.0.0.1", "localhost", "wuhan-1"}, {"127.0.0.2", "ledger.example"}} {
		c := w.config("wuhan-1")
		authority, other := issue(t, &c, hosts...), issue(t, &node.Config{}, hosts...)
		n, err := node.Start(c)
		must(t, err)
		pins, wrong := w.genesis.Founding().Validators, foreign.genesis.Founding().Validators
		for who, trust := range map[string]secure.Trust{
			"genesis": {Validators: pins}, "genesis and CA": {Validators: pins, Authorities: authority},
			"genesis and another CA": {Validators: pins, Authorities: other}, "CA": {Authorities: authority},
			"another genesis and CA": {Validators: wrong, Authorities: authority},
			"another genesis":        {Validators: wrong}, "another CA": {Authorities: other}, "nothing": {},
		} {
			trust.Always = true
			for _, endpoint := range []string{
				"127.0.0.1", "localhost", "wuhan-1", "127.0.0.2", "ledger.example",
				"wuhan-1=localhost", "wuhan-1=127.0.0.2", "wuhan-1=ledger.example", "unknown=localhost",
			} {
				name, host := secure.Endpoint(endpoint)
				known := host == "127.0.0.1" || host == "wuhan-1"
				covered := strings.Contains(strings.Join(hosts, " "), host)
				byPin := strings.HasPrefix(who, "genesis") && (name == "wuhan-1" || known)
				byCA := trust.Authorities == authority && covered
				check := func(client string, want bool, err error) {
					if (err == nil) != want || err != nil && !strings.Contains(err.Error(), " shows ") {
						t.Errorf("certificate for %v, %s with %s at %s: got %v, want success %v", hosts, client, who, endpoint, err, want)
					}
				}
				if host == "127.0.0.1" || host == "localhost" {
					check("gRPC", byPin || byCA, askStatus(t, trust, atPortOf(endpoint, n.APIAddress())))
					check("HTTP", byPin || byCA, askHealth(trust, atPortOf(endpoint, n.HTTPAddress())))
					check("metrics", byPin || byCA, askHealth(trust, atPortOf(endpoint, n.MetricsAddress())))
				}
				// The hello of release 0e068f1e does not tell whether the client has the CA. It keeps the CA's certificate
				// wherever it may depend on it, and that is any IP address if the certificate has an unknown one.
				issued := covered && !known || net.ParseIP(host) != nil && hosts[0] == "127.0.0.2" || trust.Validators == nil
				for _, address := range []string{n.HTTPAddress(), n.MetricsAddress()} {
					conn, err := tls.Dial("tcp", address, trust.Client(atPortOf(endpoint, address)))
					check("a released client", issued && byCA || !issued && byPin, err)
					if err == nil {
						must(t, conn.Close())
					}
				}
			}
		}
		browser, err := tls.Dial("tcp", n.HTTPAddress(), &tls.Config{RootCAs: authority, ServerName: hosts[0]})
		must(t, err)
		must(t, browser.Close(), n.Stop(context.Background()))
	}
}

func atPortOf(endpoint, address string) string {
	return endpoint + address[strings.LastIndex(address, ":"):]
}

func askStatus(t *testing.T, trust secure.Trust, endpoint string) error {
	c, err := api.NewClient(api.ClientConfig{Addresses: []string{endpoint}, Trust: trust})
	must(t, err)
	defer c.Close()
	_, err = c.Status(t.Context(), &api.StatusRequest{})
	return err
}

func askHealth(trust secure.Trust, endpoint string) error {
	client := &http.Client{Transport: trust.Transport([]string{endpoint})}
	defer client.CloseIdleConnections()
	_, address := secure.Endpoint(endpoint)
	response, err := client.Get("https://" + address + "/healthz")
	if err != nil {
		return err
	}
	return response.Body.Close()
}
