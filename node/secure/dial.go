package secure

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"time"

	"carbonledger/internal/socket"

	"golang.org/x/net/http/httpproxy"
	"golang.org/x/net/proxy"
)

// ProxyError reports that a connection failed at the proxy, before the destination was reached.
type ProxyError struct {
	// Proxy is the proxy's URL without credentials, and Address the destination.
	Proxy, Address string
	Err            error
}

func (e *ProxyError) Error() string {
	return fmt.Sprintf("cannot reach %s through the proxy %s: %v: check HTTPS_PROXY, or add the host to NO_PROXY",
		e.Address, e.Proxy, e.Err)
}

// Unwrap returns the cause.
func (e *ProxyError) Unwrap() error { return e.Err }

// dialTime bounds a TCP connection attempt, and again the exchange with a proxy.
const dialTime = 30 * time.Second

// maxProxyReply bounds the header of a proxy's reply to CONNECT.
const maxProxyReply = 64 << 10

// DialTCP connects to HOST:PORT, through the proxy in HTTPS_PROXY unless NO_PROXY lists the host or it is a loopback
// address. The proxy's URL may begin with http, https or socks5. A failure at the proxy is a *ProxyError.
func DialTCP(ctx context.Context, address string) (net.Conn, error) {
	dialer := &net.Dialer{Timeout: dialTime}
	via, err := httpproxy.FromEnvironment().ProxyFunc()(&url.URL{Scheme: "https", Host: address})
	if err != nil {
		return nil, err
	}
	if via == nil {
		return socket.Dial(dialer, ctx, "tcp", address)
	}
	ctx, cancel := context.WithTimeout(ctx, dialTime)
	defer cancel()
	c, err := tunnel(ctx, dialer, via, address)
	if err != nil {
		return nil, &ProxyError{Proxy: via.Scheme + "://" + via.Host, Address: address, Err: err}
	}
	return c, nil
}

func tunnel(ctx context.Context, dialer *net.Dialer, via *url.URL, address string) (c net.Conn, err error) {
	at := func(port string) string { return net.JoinHostPort(via.Hostname(), cmp.Or(via.Port(), port)) }
	switch via.Scheme {
	case "http":
		c, err = dialer.DialContext(ctx, "tcp", at("80"))
	case "https":
		c, err = (&tls.Dialer{NetDialer: dialer}).DialContext(ctx, "tcp", at("443"))
	case "socks5", "socks5h":
		socks, err := proxy.FromURL(via, dialer)
		if err != nil {
			return nil, err
		}
		return socks.(proxy.ContextDialer).DialContext(ctx, "tcp", address)
	default:
		err = errors.New("its URL must begin with http://, https:// or socks5://")
	}
	if err != nil {
		return nil, err
	}
	keep := context.AfterFunc(ctx, func() { _ = c.Close() })
	early, err := connect(c, via.User, address)
	if !keep() {
		err = ctx.Err()
	}
	if err != nil {
		_ = c.Close()
		return nil, err
	}
	return &begun{c, early}, nil
}

// connect asks an HTTP proxy for a tunnel. It returns what the destination has already sent through it.
func connect(c net.Conn, user *url.Userinfo, address string) (early []byte, err error) {
	request := &http.Request{Method: http.MethodConnect, URL: &url.URL{Opaque: address}, Host: address, Header: http.Header{}}
	if user != nil {
		password, _ := user.Password()
		request.Header.Set("Proxy-Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(user.Username()+":"+password)))
	}
	if err := request.Write(c); err != nil {
		return nil, err
	}
	in := bufio.NewReader(io.LimitReader(c, maxProxyReply))
	reply, err := http.ReadResponse(in, request)
	if err != nil {
		return nil, errors.New("it sent no HTTP reply")
	}
	if reply.StatusCode/100 != 2 {
		return nil, fmt.Errorf("it replied %d %s", reply.StatusCode, http.StatusText(reply.StatusCode))
	}
	return in.Peek(in.Buffered())
}

// Transport is the HTTP transport for validators and archives. It verifies a server in the same way with and without
// a proxy. named are the endpoints that name a validator, as for Dial.
func (t *Trust) Transport(named []string) *http.Transport {
	transport := http.DefaultTransport.(*http.Transport).Clone()
	// Through a proxy of its own, net/http would bypass DialTLSContext.
	plain := httpproxy.FromEnvironment().ProxyFunc()
	transport.Proxy = func(r *http.Request) (*url.URL, error) {
		if r.URL.Scheme == "https" {
			return nil, nil
		}
		return plain(r.URL)
	}
	transport.DialTLSContext = t.Dial(named)
	return transport
}
