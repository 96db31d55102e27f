package access

import (
	"cmp"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/url"
	"strings"

	"carbonledger/cli/exit"
	"carbonledger/node/secure"
)

// LogClient returns the HTTP client with which every command reads transparency logs. It trusts what the API client
// trusts. An argument that is URL or NAME=URL comes back as the URL, at the same index; the others come back empty.
// withToken refuses URLs that would expose a token.
func (g *Flags) LogClient(args []string, withToken bool) (*http.Client, []string, error) {
	urls, endpoints := make([]string, len(args)), []string{}
	for i, s := range args {
		name, at := secure.Endpoint(s)
		if !strings.HasPrefix(at, "http://") && !strings.HasPrefix(at, "https://") {
			continue
		}
		urls[i] = at
		u, err := url.Parse(at)
		switch {
		case err != nil:
			continue // the first request reports it
		case u.User != nil: // a password, which reports would show
			return nil, nil, exit.Usage(fmt.Errorf("%s names a user: a log needs a token, so give --token-file", u.Redacted()))
		case withToken && !Confidential(at):
			return nil, nil, exit.Usage(fmt.Errorf("%s would send your token unencrypted: use https://", at))
		case u.Scheme == "https":
			endpoint := net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "443"))
			if name != "" {
				endpoint = name + "=" + endpoint
			}
			endpoints = append(endpoints, endpoint)
		}
	}
	trust, err := g.Trust(len(endpoints) > 0)
	if err != nil {
		return nil, nil, err
	}
	// net/http logs unsolicited responses there, which the returned error reports as well.
	log.SetOutput(io.Discard)
	return &http.Client{Transport: trust.Transport(endpoints), Timeout: g.Timeout, CheckRedirect: checkRedirect}, urls, nil
}

// Confidential reports whether requests to a URL are encrypted or stay on this machine.
func Confidential(at string) bool {
	u, err := url.Parse(at)
	return err == nil && (u.Scheme == "https" || secure.IsLoopback(u.Hostname()))
}

// checkRedirect refuses a redirect from https to http: on the same host, net/http would send the token along.
func checkRedirect(next *http.Request, before []*http.Request) error {
	if next.URL.Scheme != "https" && before[0].URL.Scheme == "https" {
		return fmt.Errorf("%s redirects to %s, which is not https://", before[0].URL.Redacted(), next.URL.Redacted())
	}
	if len(before) >= 10 {
		return fmt.Errorf("%s redirects too often", before[0].URL.Redacted())
	}
	return nil
}
