package api

//lint:file-ignore SA1019 the older reflection is what many tools still speak

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	gogoproto "github.com/cosmos/gogoproto/proto"
	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	"google.golang.org/grpc/health"
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/reflection"
	reflectionv1 "google.golang.org/grpc/reflection/grpc_reflection_v1"
	reflectionv1alpha "google.golang.org/grpc/reflection/grpc_reflection_v1alpha"

	"carbonledger/internal/forwarded"
	"carbonledger/internal/socket"
	"carbonledger/node/secure"
	"carbonledger/tx"
)

// serviceName is the service's name for health checks besides the empty one.
const serviceName = "carbonledger.api.v1.Ledger"

// Defaults of Config.
const (
	DefaultMaxRequestBytes = 4 << 20
	DefaultMaxConcurrent   = 512
	DefaultSubmitSilence   = time.Minute
)

// Config of a Server. The zero values of numbers stand for the defaults.
type Config struct {
	// Name of the node, for what the server says of it.
	Name string
	// NodeKey is the node's own public key: who signs with it has the node's disk too, and
	// reads as a validator, also where the ledger does not list the node yet.
	NodeKey []byte
	// Listen is host:port; port 0 takes a free one.
	Listen string
	// Certificate is needed as soon as Listen is not loopback: see package secure.
	Certificate *tls.Certificate
	// GetCertificate, if set, is used instead of Certificate for each connection, so that it can be renewed.
	GetCertificate secure.CertificateFunc
	// MaxRequestBytes bounds one request message.
	MaxRequestBytes int
	// MaxConcurrent bounds the requests in progress and again those that wait
	// for a height, a quarter of it the streams of blocks, and again those of
	// submissions, each of which holds memory for requests; more are refused with RESOURCE_EXHAUSTED. No address, and no party that signs what
	// it reads, gets more of them than are then still free. Streams of a party's events have 16 times as many places.
	MaxConcurrent int
	// SubmitSilence is how long a stream of submissions may send no whole
	// request before it ends: every request before has its answer by then.
	SubmitSilence time.Duration
	// MaxConnections bounds the open connections of the gRPC listener, and again those of each listener from
	// LimitListener. One address gets at most half of them.
	MaxConnections int
	// TrustedProxies are IP addresses or CIDR ranges of reverse proxies. A request from one of them counts
	// against the client that its X-Forwarded-For header names.
	TrustedProxies []string
	// ExtractsForOldClients sends extracts on a ledger of protocol version 1 to Go clients that do not say that they
	// read them. Those of release 4f746d7 do, and those of e3f1a5c do not. Without it both get an error.
	ExtractsForOldClients bool
	// Now is the time by which tokens and signed reads are judged; nil for the machine's clock.
	Now    func() time.Time
	Logger *slog.Logger
}

// Server serves a Backend over gRPC.
type Server struct {
	cfg     Config
	backend Backend
	// copy is the backend if that is an audited copy, and else nil.
	copy     *copyBackend
	listener net.Listener
	grpc     *grpc.Server
	health   *health.Server
	log      *slog.Logger
	metrics  *metrics
	// Places of requests in progress, of streams of blocks and of submissions,
	// and of requests that wait for a height: those that may wait or idle have
	// their own, so that they cannot keep the others out.
	requests, streams, submits, waits *budget
	reading                           *readLimits
	// private has the places of the streams of one party's events, and idle those of them that wait.
	private *budget
	idle    idleStreams
	// ledger is the door to our service and to reflection.
	ledger  *door
	proxies forwarded.Proxies
	// methods are the unary methods of all our services by their bare names, for HTTP.
	methods map[string]*jsonMethod
	// chain is what signed requests must name, once the backend knows it.
	chain atomic.Pointer[tx.ChainInfo]
	// problem is written under problemMu.
	problem   atomic.Pointer[problem]
	problemMu sync.Mutex
	// streamGrace is how long a stream outlasts the node's readiness.
	streamGrace time.Duration

	// stopping ends streams that would go on for ever.
	stopping context.Context
	stop     context.CancelFunc
	once     sync.Once
	stopped  error
}

// NewServer listens at once, so that Address is known and a taken port is found
// before anything else starts. It refuses to serve other machines without TLS.
func NewServer(c Config, b Backend) (*Server, error) {
	if c.MaxRequestBytes <= 0 {
		c.MaxRequestBytes = DefaultMaxRequestBytes
	}
	if c.MaxConcurrent <= 0 {
		c.MaxConcurrent = DefaultMaxConcurrent
	}
	if c.SubmitSilence <= 0 {
		c.SubmitSilence = DefaultSubmitSilence
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.MaxConnections <= 0 {
		c.MaxConnections = connections
	}
	proxies, err := forwarded.Parse(c.TrustedProxies)
	if err != nil {
		return nil, fmt.Errorf("api: trusted proxy: %w", err)
	}
	reading, err := newReadLimits(c.MaxConcurrent)
	if err != nil {
		return nil, fmt.Errorf("api: make the key for cursors: %w", err)
	}
	listener, err := c.listen()
	if err != nil {
		return nil, err
	}
	s := &Server{
		cfg: c, backend: b, listener: listener, log: c.Logger, metrics: newMetrics(), health: health.NewServer(),
		requests: newBudget(c.MaxConcurrent), waits: newBudget(c.MaxConcurrent),
		streams: newBudget(c.MaxConcurrent / 4), submits: newBudget(c.MaxConcurrent / 4),
		private: newBudget(privateStreams * c.MaxConcurrent),
		proxies: proxies, methods: map[string]*jsonMethod{}, streamGrace: electionTime, reading: reading,
	}
	s.stopping, s.stop = context.WithCancel(context.Background())
	s.grpc = grpc.NewServer(s.options()...)
	s.register()
	s.SetProblem("starting")
	return s, nil
}

func (s *Server) options() []grpc.ServerOption {
	return []grpc.ServerOption{
		grpc.ForceServerCodecV2(codec{}),
		grpc.MaxRecvMsgSize(s.cfg.MaxRequestBytes),
		grpc.NumStreamWorkers(workers),
		grpc.MaxConcurrentStreams(streamsPerConnection),
		grpc.StaticStreamWindowSize(unreadBytes),
		grpc.StaticConnWindowSize(connectionBytes),
		grpc.MaxHeaderListSize(headerBytes),
		grpc.ConnectionTimeout(handshakeTime),
		grpc.KeepaliveParams(keepalive.ServerParameters{MaxConnectionIdle: idleTime, Time: 30 * time.Second, Timeout: 10 * time.Second}),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: 5 * time.Second, PermitWithoutStream: true}),
		grpc.ChainUnaryInterceptor(s.interceptors()...),
		grpc.ChainStreamInterceptor(s.measureStream, s.recoverStream, s.currentStream),
	}
}

// interceptors surround every unary call, the first outermost.
func (s *Server) interceptors() []grpc.UnaryServerInterceptor {
	return []grpc.UnaryServerInterceptor{s.measureUnary, s.ageUnary, s.recoverUnary, s.limitUnary, s.currentUnary, s.meterUnary}
}

// register adds our service, the standard health service and reflection.
func (s *Server) register() {
	open := newOpenCalls()
	s.ledger = &door{s, open, newBudget(largeRequests * s.cfg.MaxRequestBytes), s.stopping}
	RegisterLedgerServer(s.ledger, service{s})
	for _, m := range modules {
		s.ledger.RegisterService(m.Service, m.Handlers(s))
	}
	registerReflection(s.grpc, s.ledger)
	healthv1.RegisterHealthServer(&door{s, newBudget(healthChecks), newBudget(largeHealthChecks * s.cfg.MaxRequestBytes), context.Background()}, s.health)
}

// listen takes the port. Nobody but this machine reaches a server without a certificate.
func (c *Config) listen() (net.Listener, error) {
	address, err := net.ResolveTCPAddr("tcp", c.Listen)
	if err != nil {
		return nil, fmt.Errorf("api: listen address %q is not host:port: %w", c.Listen, err)
	}
	if c.Certificate == nil && c.GetCertificate == nil && !address.IP.IsLoopback() {
		return nil, fmt.Errorf("api: %s can be reached from other machines, which needs a certificate: listen on 127.0.0.1", c.Listen)
	}
	l, err := socket.Listen("tcp", c.Listen)
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		return nil, fmt.Errorf("api: %s is in use: stop the other program, or choose another address with --api-listen (%w)", c.Listen, syscall.EADDRINUSE)
	case err != nil:
		return nil, fmt.Errorf("api: listen on %s: %w: check --api-listen", c.Listen, err)
	case c.GetCertificate != nil:
		return secure.Listen(l, c.GetCertificate, "h2"), nil
	case c.Certificate == nil:
		return l, nil
	}
	return secure.Listener(l, c.Certificate, "h2"), nil
}

// Address is the host:port that the server listens on.
func (s *Server) Address() string { return s.listener.Addr().String() }

// Serve answers requests until Shutdown, and then returns nil.
func (s *Server) Serve() error {
	err := s.grpc.Serve(s.LimitListener(s.listener))
	if err != nil && !errors.Is(err, grpc.ErrServerStopped) {
		return fmt.Errorf("api: serve %s: %w", s.Address(), err)
	}
	return nil
}

// Shutdown takes no more requests, ends streams, and lets requests in progress
// finish until ctx is done; then it cuts them off and says so. A second call
// waits for the first and returns its error.
func (s *Server) Shutdown(ctx context.Context) error {
	s.once.Do(func() { s.stopped = s.shutdown(ctx) })
	return s.stopped
}

func (s *Server) shutdown(ctx context.Context) error {
	s.health.Shutdown()
	s.stop()
	done := make(chan struct{})
	go func() {
		defer close(done)
		s.grpc.GracefulStop()
	}()
	cut := s.drain(ctx)
	if cut == nil {
		// What is still open are idle streams, which only their clients end.
		select {
		case <-done:
		case <-time.After(flushTime):
		case <-ctx.Done():
		}
	}
	s.grpc.Stop()
	<-done
	// A server that never served still holds its port.
	_ = s.listener.Close()
	if cut != nil {
		return fmt.Errorf("api: requests were cut off: %w", cut)
	}
	return nil
}

// drain waits until no call is open; none enters any more.
func (s *Server) drain(ctx context.Context) error {
	for !s.ledger.calls.Idle() || !s.private.Idle() {
		select {
		case <-time.After(5 * time.Millisecond):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// Collectors are the server's Prometheus metrics, for the node's registry.
func (s *Server) Collectors() []prometheus.Collector { return s.metrics.collectors() }

// registerReflection lets tools such as grpcurl list, describe and call the
// services, in both versions of the protocol. Descriptors come from gogoproto's
// registry and the standard one together.
func registerReflection(g *grpc.Server, at grpc.ServiceRegistrar) {
	o := reflection.ServerOptions{Services: g, DescriptorResolver: gogoproto.HybridResolver}
	reflectionv1.RegisterServerReflectionServer(at, reflection.NewServerV1(o))
	reflectionv1alpha.RegisterServerReflectionServer(at, reflection.NewServer(o))
}
