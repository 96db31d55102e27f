package api

import (
	"context"
	"crypto/sha256"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"carbonledger/internal/voterchain"
	"carbonledger/node/api/asjson"
	"carbonledger/node/internal/connectwire"
	"carbonledger/tx"
)

// This file serves the gRPC methods over plain HTTP, through the same handlers, limits, signatures and metrics.

// openAPI describes the routes for client generators; tools/generate writes it.
//
//go:embed openapi.json
var openAPI []byte

// Paths are the prefixes of the Ledger service's routes in Handler. HTTPServer routes every service.
var Paths = []string{"/v1/", "/" + serviceName + "/"}

// HTTPServer returns a server for HTTP/1.1 and HTTP/2 that answers the API's routes and passes other requests to
// rest, which may be nil. Give it a listener from LimitListener.
func (s *Server) HTTPServer(rest http.Handler) *http.Server {
	routes, open := s.Handler(), newOpenCalls()
	server := &http.Server{
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if rest == nil || strings.HasPrefix(r.URL.Path, "/v1/") || ours(r.URL.Path) {
				routes.ServeHTTP(w, r)
				return
			}
			from := s.callerOf(inGRPC(r, &heard{}))
			if !open.Try(from, 1) {
				failJSON(w, crowded("requests"))
				return
			}
			defer open.Give(from, 1)
			rest.ServeHTTP(w, r)
		}),
		ReadHeaderTimeout: 5 * time.Second, ReadTimeout: receiveTime, WriteTimeout: time.Minute,
		IdleTimeout: httpIdleTime, MaxHeaderBytes: headerBytes,
		HTTP2: &http.HTTP2Config{
			MaxConcurrentStreams: streamsPerConnection, MaxReceiveBufferPerStream: unreadBytes,
			MaxReceiveBufferPerConnection: connectionBytes - 1, MaxReadFrameSize: 16 << 10,
			SendPingTimeout: 30 * time.Second, WriteByteTimeout: time.Minute,
		},
		Protocols: new(http.Protocols),
		// Any client can provoke connection errors, so they are not warnings.
		ErrorLog: slog.NewLogLogger(s.log.Handler(), slog.LevelDebug),
	}
	if s.copy != nil {
		server.Handler = s.copy.guard(server.Handler)
	}
	server.Protocols.SetHTTP1(true)
	// TLS ends in the listener, so net/http sees every connection as unencrypted.
	server.Protocols.SetUnencryptedHTTP2(true)
	return server
}

// Handler serves each unary method by the Connect protocol, and the queries at the paths of asjson.Routes.
// Any origin may call it: it uses no cookies or other ambient credentials.
func (s *Server) Handler() http.Handler {
	mux := http.NewServeMux()
	for service := range s.grpc.GetServiceInfo() {
		if ours("/" + service + "/") {
			mux.HandleFunc("/"+service+"/{method}", s.connect)
		}
	}
	mux.HandleFunc("GET /v1/openapi.json", func(w http.ResponseWriter, r *http.Request) {
		writeAnswer(w, r, connectwire.JSON, openAPI)
	})
	mux.HandleFunc("GET /v1/reasons", func(w http.ResponseWriter, r *http.Request) {
		writeAnswer(w, r, connectwire.JSON, reasonsJSON())
	})
	mux.HandleFunc("GET /v1/events", s.currentEvents)
	s.handleFeeds(mux)
	for _, route := range asjson.Routes {
		m := s.methods[route.Method]
		mux.HandleFunc("GET "+route.Path, func(w http.ResponseWriter, r *http.Request) {
			s.answerHTTP(w, r, m, connectwire.JSON, func() ([]byte, error) { return m.FromURL(r) })
		})
	}
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		text := fmt.Sprintf("there is nothing at %.20s %.200s: /v1/openapi.json lists what there is", r.Method, r.URL.Path)
		failJSON(w, failure{code: codes.NotFound, reason: reasonNotFound, text: text}.err())
	})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Access-Control-Allow-Origin", "*")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		if r.Method == http.MethodOptions {
			w.Header().Set("Access-Control-Allow-Methods", "GET, POST")
			w.Header().Set("Access-Control-Allow-Headers", "Content-Type, Connect-Protocol-Version, Connect-Timeout-Ms, "+
				"If-None-Match, Last-Event-ID, "+strings.Join(requestMetadata, ", "))
			w.Header().Set("Access-Control-Max-Age", "86400")
			w.WriteHeader(http.StatusNoContent)
			return
		}
		w.Header().Set("Access-Control-Expose-Headers", "Retry-After, ETag, WWW-Authenticate, "+headerProblem)
		r, err := normalizeQuery(r)
		if err != nil {
			failJSON(w, err)
			return
		}
		mux.ServeHTTP(w, r)
	})
}

var readOptions = map[string]string{asjson.AllowStale: metadataAllowStale, asjson.Linearizable: metadataLinearizable}

// normalizeQuery refuses a query from which URL.Query would silently drop a filter, and turns the parameters
// allow_stale and linearizable into the equivalent headers.
func normalizeQuery(r *http.Request) (*http.Request, error) {
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return nil, badRequest("the query is malformed (%v): separate parameters with & and percent-encode their values", err)
	}
	for name, values := range query {
		if len(values) > 1 {
			return nil, badRequest("%s is given %d times: give it once, or send a list as JSON to the method's POST route",
				name, len(values))
		}
	}
	for name, header := range readOptions {
		if !query.Has(name) {
			continue
		}
		on, err := strconv.ParseBool(query.Get(name))
		if err != nil {
			return nil, badRequest("%s %q: use true or false", name, query.Get(name))
		}
		query.Del(name)
		r = r.Clone(r.Context())
		r.URL.RawQuery = query.Encode()
		r.Header.Set(header, strconv.FormatBool(on))
	}
	return r, nil
}

// connect answers a unary call of the Connect protocol.
func (s *Server) connect(w http.ResponseWriter, r *http.Request) {
	m, known := s.methods[r.PathValue("method")]
	if !known || m.name != r.URL.Path {
		text := fmt.Sprintf("there is no unary method %.200s: /v1/openapi.json lists them", r.URL.Path)
		failJSON(w, failure{code: codes.Unimplemented, reason: reasonBadRequest, text: text}.err())
		return
	}
	call, refusal := connectwire.Negotiate(w.Header(), r)
	if refusal != nil {
		e := httpError(failure{code: codes.Code(refusal.Code), reason: reasonBadRequest, text: refusal.Message}.err())
		e.Status = refusal.Status
		e.Write(w)
		return
	}
	if call.Timeout > 0 {
		ctx, cancel := context.WithTimeout(r.Context(), call.Timeout)
		defer cancel()
		r = r.WithContext(ctx)
	}
	s.answerHTTP(w, r, m, call.Codec, func() ([]byte, error) {
		body, err := s.readBody(w, r)
		if err != nil || call.Codec == connectwire.Proto {
			return body, err
		}
		defer codingTurn(len(body))()
		if err := requestLimits.CheckJSON(body); err != nil {
			return nil, err
		}
		return m.FromJSON(body)
	})
}

func (s *Server) readBody(w http.ResponseWriter, r *http.Request) ([]byte, error) {
	running, stop := s.untilStop(r.Context())
	defer stop()
	ctx, cancel := context.WithTimeout(running, receiveTime)
	defer cancel()
	body, err := connectwire.ReadBody(ctx, w, r, s.cfg.MaxRequestBytes)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		// An interrupted read also cancels the request's context, so only its deadline tells the causes apart.
		if deadline, ok := r.Context().Deadline(); ok && !time.Now().Before(deadline) {
			return nil, status.FromContextError(context.DeadlineExceeded).Err()
		}
		return nil, s.endedOr(context.Background(), overloaded("no whole request for "+receiveTime.String()))
	}
	return body, err
}

// currentEvents serves the event stream for as long as the node is current.
func (s *Server) currentEvents(w http.ResponseWriter, r *http.Request) {
	ctx, stop, err := s.whileCurrent(inGRPC(r, &heard{method: "Events"}), fullName("Events"))
	if err != nil {
		failJSON(w, err)
		return
	}
	defer stop()
	if s.problem.Load().text != "" {
		w.Header().Set(headerProblem, s.notServing())
	}
	s.events(w, r.WithContext(ctx))
}

// answerHTTP calls a method and writes its answer. read returns the request in its binary encoding; it is called
// once the call is admitted and has memory reserved.
func (s *Server) answerHTTP(w http.ResponseWriter, r *http.Request, m *jsonMethod, codec string, read func() ([]byte, error)) {
	h := &heard{method: m.name}
	if codec == connectwire.JSON {
		h.encode = func(data []byte) ([]byte, error) {
			defer codingTurn(len(data))()
			text, _, err := m.Answer(data)
			return text, err
		}
	}
	// The answer may wait for a height, so the time for writing starts when it is ready.
	control := http.NewResponseController(w)
	_ = control.SetWriteDeadline(time.Time{}) // fails only for a writer without deadlines
	out, err := m.call(inGRPC(r, h), func(into any) error {
		data, err := read()
		if _, isStatus := status.FromError(err); !isStatus {
			err = badRequest("%v", err)
		}
		if err != nil {
			return err
		}
		defer codingTurn(len(data))()
		in := into.(*message)
		in.size, in.err = len(data), in.decode(data)
		return nil
	})
	_ = control.SetWriteDeadline(time.Now().Add(receiveTime))
	if problem := h.header.Get(metadataProblem); len(problem) > 0 {
		w.Header().Set(headerProblem, oneLine(problem[0]))
	}
	for name, values := range h.trailer {
		w.Header()[http.CanonicalHeaderKey("trailer-"+name)] = values
	}
	if err != nil {
		failJSON(w, err)
		return
	}
	a := out.(*answer)
	if a.left != nil {
		defer a.left()
	}
	writeAnswer(w, r, codec, a.data)
}

// writeAnswer sends a successful response. The ETag is a hash of the body, because the answer at one URL and one
// height still depends on who asks.
func writeAnswer(w http.ResponseWriter, r *http.Request, contentType string, body []byte) {
	h := w.Header()
	h.Set("Content-Type", contentType)
	if r.Method != http.MethodPost {
		sum := sha256.Sum256(body)
		tag := fmt.Sprintf(`"%x"`, sum[:16])
		h.Set("ETag", tag)
		h.Set("Cache-Control", "no-cache")
		if r.Header.Get(metadataToken) != "" || r.Header.Get(metadataSignature) != "" || h.Get(headerProblem) != "" {
			h.Set("Cache-Control", "private, no-store")
		}
		// The header may list several tags, and a compressing proxy marks ours as weak.
		if known := strings.Join(r.Header.Values("If-None-Match"), ","); known == "*" || strings.Contains(known, tag) {
			w.WriteHeader(http.StatusNotModified)
			return
		}
	}
	h.Set("Content-Length", strconv.Itoa(len(body)))
	_, _ = w.Write(body) // fails only if the client is gone
}

// failJSON writes a gRPC error in the Connect protocol's format.
func failJSON(w http.ResponseWriter, err error) {
	e := httpError(err)
	if status.Code(err) == codes.Unauthenticated {
		challenge := `Bearer realm="carbonledger"`
		if e.Reason == reasonBadToken {
			challenge += `, error="invalid_token"`
		}
		w.Header().Set("WWW-Authenticate", challenge)
	}
	e.Write(w)
}

func httpError(err error) *connectwire.Error {
	s := status.Convert(err)
	e := &connectwire.Error{Code: connectwire.Code(s.Code()), Message: s.Message(), RetryAfter: RetryAfter(err)}
	for _, d := range s.Proto().GetDetails() {
		e.Details = append(e.Details, connectwire.Detail{Type: string(d.MessageName()), Value: d.Value})
	}
	if info := infoOf(err); info != nil {
		e.Reason, e.Metadata = info.Reason, info.Metadata
	}
	if e.Reason == reasonArchived {
		e.Status = http.StatusGone
	}
	return e
}

// jsonMethod is a unary method as HTTP calls it.
type jsonMethod struct {
	*asjson.Method
	// name is the full gRPC name, which is also the path of a Connect call.
	name string
	call func(ctx context.Context, read func(any) error) (any, error)
}

// addMethods makes the unary methods of a service callable over HTTP.
func (s *Server) addMethods(service *grpc.ServiceDesc, srv any) {
	chain := chained(s.interceptors()...)
	for _, m := range service.Methods {
		if s.methods[m.MethodName] != nil {
			panic("api: two services have a method " + m.MethodName + ": routes and read rights need unique names")
		}
		s.methods[m.MethodName] = &jsonMethod{
			Method: asjson.MethodOf(service.ServiceName, m.MethodName), name: "/" + service.ServiceName + "/" + m.MethodName,
			call: func(ctx context.Context, read func(any) error) (any, error) { return m.Handler(srv, ctx, read, chain) },
		}
	}
}

// chained calls interceptors one within the other, the first outermost.
func chained(all ...grpc.UnaryServerInterceptor) grpc.UnaryServerInterceptor {
	return func(ctx context.Context, in any, info *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (any, error) {
		next := handler
		for i := len(all) - 1; i >= 0; i-- {
			inner, one := next, all[i]
			next = func(ctx context.Context, in any) (any, error) { return one(ctx, in, info, inner) }
		}
		return next(ctx, in)
	}
}

// heard stands in for the gRPC transport of an HTTP call, and collects the metadata that the handler sends.
type heard struct {
	method string
	// encode converts the binary answer to the call's codec; nil leaves it as it is.
	encode          func([]byte) ([]byte, error)
	mu              sync.Mutex
	header, trailer metadata.MD
}

func (h *heard) Method() string                  { return fullName(h.method) }
func (h *heard) SetHeader(md metadata.MD) error  { return h.add(&h.header, md) }
func (h *heard) SendHeader(md metadata.MD) error { return h.add(&h.header, md) }
func (h *heard) SetTrailer(md metadata.MD) error { return h.add(&h.trailer, md) }

func (h *heard) add(to *metadata.MD, md metadata.MD) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	*to = metadata.Join(*to, md)
	return nil
}

// requestMetadata are the HTTP headers that handlers see as gRPC metadata.
var requestMetadata = []string{metadataParty, metadataKey, metadataTime, metadataSignature, metadataToken, metadataAllowStale,
	metadataLinearizable, metadataConfirmed, metadataProbe, metadataExtractPages, voterchain.Header}

// inGRPC gives an HTTP request the context of a gRPC call, with its peer and metadata.
func inGRPC(r *http.Request, h *heard) context.Context {
	md := metadata.MD{metadataForwardedFor: r.Header.Values(metadataForwardedFor), metadataAuthority: {r.Host}}
	for _, name := range requestMetadata {
		if v := r.Header.Get(name); v != "" {
			md[name] = []string{v}
		}
	}
	ctx := grpc.NewContextWithServerTransportStream(metadata.NewIncomingContext(r.Context(), md), h)
	if at, err := netip.ParseAddrPort(r.RemoteAddr); err == nil {
		ctx = peer.NewContext(ctx, &peer.Peer{Addr: net.TCPAddrFromAddrPort(at)})
	}
	return ctx
}

// reasonsJSON lists the ledger's rejection reasons in both languages.
var reasonsJSON = sync.OnceValue(func() []byte {
	type reason struct {
		Number  uint32 `json:"number"`
		Name    string `json:"name"`
		English string `json:"en"`
		Chinese string `json:"zh"`
	}
	var all struct {
		Reasons []reason `json:"reasons"`
	}
	for _, r := range tx.Reasons() {
		all.Reasons = append(all.Reasons, reason{uint32(r), r.String(), r.Text(), r.TextChinese()})
	}
	b, _ := json.Marshal(all) // cannot fail for strings and numbers
	return b
})
