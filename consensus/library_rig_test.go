package consensus

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// rigLease is the heartbeat, election and lease time-out of a raftRig.
const rigLease = time.Second

// raftRig runs one real Raft server, "a", with the product's configuration, inside a synctest bubble. The test plays
// the other voters, "b" and "c", which grant and accept everything by default. The log starts with the configuration
// as entry 1 of term 1.
//
// Each call that Raft makes to its stores, transport or state machine is an event, which a test can read, hold or fail:
//
//	set KEY VALUE        store INDEX/TERM     delete FROM-TO     apply INDEX     snapshot     restore
//	heartbeat PEER       send PEER [INDEXES]  pipe PEER [INDEXES]                install PEER
//	pre-vote PEER TERM   vote PEER TERM       open PEER          close PEER (a pipeline)
type raftRig struct {
	*raft.Raft
	t         *testing.T
	store     *raft.InmemStore
	snapshots *raft.InmemSnapshotStore
	inbox     chan raft.RPC
	stopped   chan struct{}
	// pipelined makes the transport offer pipelines. Set it before start.
	pipelined bool

	mu      sync.Mutex
	events  []rigEvent
	held    map[string]chan struct{} // by prefix of an event
	failing map[string]bool          // by prefix of an event
	logged  bytes.Buffer
}

type rigEvent struct {
	text string
	at   time.Time
	// request is a copy of the AppendEntries or vote request that Raft sent, and nil for other events.
	request any
	// lastIndex is what Raft's LastIndex returned when the event happened.
	lastIndex uint64
}

func newRaftRig(t *testing.T) *raftRig {
	r := &raftRig{
		t: t, store: raft.NewInmemStore(), snapshots: raft.NewInmemSnapshotStore(),
		inbox: make(chan raft.RPC), stopped: make(chan struct{}),
		held: map[string]chan struct{}{}, failing: map[string]bool{},
	}
	servers := []raft.Server{{ID: "a", Address: "a"}, {ID: "b", Address: "b"}, {ID: "c", Address: "c"}}
	must(t, raft.BootstrapCluster(r.raftConfig(), r.store, r.store, r.snapshots, nil, raft.Configuration{Servers: servers}))
	t.Cleanup(func() {
		close(r.stopped)
		if r.Raft != nil {
			must(t, r.Shutdown().Error())
		}
	})
	return r
}

func (r *raftRig) productConfig() *Config {
	logger := slog.New(slog.NewTextHandler(rigLogWriter{r}, &slog.HandlerOptions{Level: slog.LevelDebug}))
	return &Config{Timing: Timing{Lease: rigLease, Commit: rigLease / 10}, Logger: logger}
}

func (r *raftRig) raftConfig() *raft.Config {
	c := r.productConfig().raftConfig()
	c.LocalID = "a"
	return c
}

// start starts or restarts the server as a follower. It stays one until the test lets a lease pass.
func (r *raftRig) start() {
	r.t.Helper()
	if r.Raft != nil {
		must(r.t, r.Shutdown().Error())
	}
	store := rigStore{r.store, r}
	_, inmem := raft.NewInmemTransport("a")
	r.forget()
	server, err := raft.NewRaft(r.raftConfig(), rigFSM{r}, store, store, r.snapshots, rigTransport{inmem, r})
	must(r.t, err)
	r.mu.Lock()
	r.Raft = server
	// NewRaft stores the term that it has just read.
	r.events = slices.DeleteFunc(r.events, func(e rigEvent) bool { return strings.HasPrefix(e.text, "set CurrentTerm") })
	r.mu.Unlock()
	synctest.Wait()
}

// lead starts the server and waits until it leads term 2. Its no-op is entry 2.
func (r *raftRig) lead() {
	r.t.Helper()
	r.start()
	r.awaitState(raft.Leader)
}

func (r *raftRig) awaitState(want raft.RaftState) {
	r.t.Helper()
	for began := time.Now(); r.State() != want; r.pass(rigLease / 20) {
		r.want(time.Since(began) < 5*rigLease, "the state is %v, want %v", r.State(), want)
	}
}

// pass advances the bubble's clock, and waits until Raft is idle.
func (r *raftRig) pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func (r *raftRig) want(ok bool, format string, args ...any) {
	r.t.Helper()
	if !ok {
		r.t.Fatalf(format, args...)
	}
}

// event records a call of Raft's, and blocks or fails it as the test has asked.
func (r *raftRig) event(request any, format string, args ...any) error {
	text := fmt.Sprintf(format, args...)
	var released chan struct{}
	var err error
	r.mu.Lock()
	e := rigEvent{text: text, at: time.Now(), request: request}
	if r.Raft != nil {
		e.lastIndex = r.LastIndex()
	}
	r.events = append(r.events, e)
	for prefix, c := range r.held {
		if strings.HasPrefix(text, prefix) {
			released = c
		}
	}
	for prefix := range r.failing {
		if strings.HasPrefix(text, prefix) {
			err = errRigFault
		}
	}
	r.mu.Unlock()
	if released != nil {
		select {
		case <-released:
		case <-r.stopped:
		}
	}
	return err
}

var errRigFault = errors.New("injected fault")

// hold blocks the events with a prefix, before they take effect, until release is called.
func (r *raftRig) hold(prefix string) (release func()) {
	released := make(chan struct{})
	r.mu.Lock()
	defer r.mu.Unlock()
	r.held[prefix] = released
	return func() {
		close(released)
		synctest.Wait()
	}
}

// fail makes the events with these prefixes return an error, and all others succeed.
func (r *raftRig) fail(prefixes ...string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	clear(r.failing)
	for _, prefix := range prefixes {
		r.failing[prefix] = true
	}
}

// forget drops the recorded events.
func (r *raftRig) forget() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.events = nil
}

// seen waits until Raft is idle, and returns the events that have one of the prefixes.
func (r *raftRig) seen(prefixes ...string) []rigEvent {
	synctest.Wait()
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(r.events), func(e rigEvent) bool {
		return !slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(e.text, p) })
	})
}

// wantEvents fails the test unless the recorded events that have one of the prefixes, joined by commas, equal want.
func (r *raftRig) wantEvents(want string, prefixes ...string) {
	r.t.Helper()
	var texts []string
	for _, e := range r.seen(prefixes...) {
		texts = append(texts, e.text)
	}
	got := strings.Join(texts, ", ")
	r.want(got == want, "events %q, want %q", got, want)
}

// wantLogged checks that the product's logger got lines with a text, and all of them at one level.
func (r *raftRig) wantLogged(level slog.Level, text string) {
	r.t.Helper()
	synctest.Wait()
	r.mu.Lock()
	all := r.logged.String()
	r.mu.Unlock()
	r.want(strings.Contains(all, text), "no line has %q:\n%s", text, all)
	for line := range strings.Lines(all) {
		r.want(!strings.Contains(line, text) || strings.Contains(line, "level="+level.String()), "want %v: %s", level, line)
	}
}

// post puts a request into the transport's Consumer channel, and returns when Raft is idle.
func (r *raftRig) post(request any, body io.Reader) <-chan raft.RPCResponse {
	reply := make(chan raft.RPCResponse, 1)
	go func() {
		select {
		case r.inbox <- raft.RPC{Command: request, Reader: body, RespChan: reply}:
		case <-r.stopped:
		}
	}()
	synctest.Wait()
	return reply
}

func (r *raftRig) call(request any, body io.Reader) any {
	r.t.Helper()
	reply := r.post(request, body)
	r.want(len(reply) == 1, "no reply to %T", request)
	got := <-reply
	must(r.t, got.Error)
	return got.Response
}

// rigHeader is the header of a peer's request. For "" it has only the protocol version.
func rigHeader(from string) raft.RPCHeader {
	return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(from), Addr: []byte(from)}
}

// rigAppend returns an AppendEntries request from leader "b" with count commands of its term. If prevIndex and count
// are 0, it is a heartbeat.
func rigAppend(term, prevIndex, prevTerm uint64, count int) *raft.AppendEntriesRequest {
	m := &raft.AppendEntriesRequest{RPCHeader: rigHeader("b"), Term: term, PrevLogEntry: prevIndex, PrevLogTerm: prevTerm}
	for i := range uint64(count) {
		m.Entries = append(m.Entries, &raft.Log{Index: prevIndex + 1 + i, Term: term, Type: raft.LogCommand})
	}
	return m
}

// rigNotice is a commit notice, as package raftcommit makes it.
func rigNotice(term, index, entryTerm uint64) *raft.AppendEntriesRequest {
	m := rigAppend(term, index, entryTerm, 0)
	m.LeaderCommitIndex = index
	return m
}

// rigVote is a request of candidate "c", whose log is long enough.
func rigVote(term uint64) *raft.RequestVoteRequest {
	return &raft.RequestVoteRequest{RPCHeader: rigHeader("c"), Term: term, LastLogIndex: 100, LastLogTerm: term - 1}
}

func (r *raftRig) accepts(m *raft.AppendEntriesRequest) bool {
	r.t.Helper()
	return r.call(m, nil).(*raft.AppendEntriesResponse).Success
}

func (r *raftRig) mustAccept(m *raft.AppendEntriesRequest) {
	r.t.Helper()
	r.want(r.accepts(m), "refused %+v", m)
}

func (r *raftRig) grants(m *raft.RequestVoteRequest) bool {
	r.t.Helper()
	return r.call(m, nil).(*raft.RequestVoteResponse).Granted
}

func (r *raftRig) timeoutNow() {
	r.t.Helper()
	r.call(&raft.TimeoutNowRequest{RPCHeader: rigHeader("")}, nil)
}

// anonymousAppend sends an empty append of the server's current term that names no leader.
func (r *raftRig) anonymousAppend() {
	r.t.Helper()
	r.mustAccept(&raft.AppendEntriesRequest{RPCHeader: rigHeader(""), Term: r.CurrentTerm()})
}

// install sends an empty snapshot from leader "b".
func (r *raftRig) install(index, term uint64) {
	r.t.Helper()
	m := &raft.InstallSnapshotRequest{
		RPCHeader: rigHeader("b"), SnapshotVersion: raft.SnapshotVersionMax, Term: term,
		LastLogIndex: index, LastLogTerm: term,
		Configuration: raft.EncodeConfiguration(r.GetConfiguration().Configuration()), ConfigurationIndex: 1,
	}
	r.want(r.call(m, strings.NewReader("")).(*raft.InstallSnapshotResponse).Success, "refused the snapshot")
}

// rigStore is the log and the stable store. It is monotonic, like raftlog.Store.
type rigStore struct {
	*raft.InmemStore
	rig *raftRig
}

func (rigStore) IsMonotonic() bool { return true }

func (s rigStore) StoreLog(e *raft.Log) error { return s.StoreLogs([]*raft.Log{e}) }

func (s rigStore) StoreLogs(entries []*raft.Log) error {
	for _, e := range entries {
		if err := s.rig.event(nil, "store %d/%d", e.Index, e.Term); err != nil {
			return err
		}
	}
	return s.InmemStore.StoreLogs(entries)
}

func (s rigStore) DeleteRange(from, to uint64) error {
	if err := s.rig.event(nil, "delete %d-%d", from, to); err != nil {
		return err
	}
	return s.InmemStore.DeleteRange(from, to)
}

func (s rigStore) Set(key, value []byte) error {
	if err := s.rig.event(nil, "set %s %q", key, value); err != nil {
		return err
	}
	return s.InmemStore.Set(key, value)
}

func (s rigStore) SetUint64(key []byte, value uint64) error {
	if err := s.rig.event(nil, "set %s %d", key, value); err != nil {
		return err
	}
	return s.InmemStore.SetUint64(key, value)
}

// Get and GetUint64 report a missing key as raftlog.Store does: by an error of their own with the text "not found".
func (s rigStore) Get(key []byte) ([]byte, error) {
	if value, err := s.InmemStore.Get(key); err == nil {
		return value, nil
	}
	return nil, errors.New("not found")
}

func (s rigStore) GetUint64(key []byte) (uint64, error) {
	if value, err := s.InmemStore.GetUint64(key); err == nil && value != 0 {
		return value, nil
	}
	return 0, errors.New("not found")
}

// rigTransport answers for the peers. The embedded transport supplies only the address and its encoding.
type rigTransport struct {
	*raft.InmemTransport
	rig *raftRig
}

func (t rigTransport) Consumer() <-chan raft.RPC          { return t.rig.inbox }
func (t rigTransport) SetHeartbeatHandler(func(raft.RPC)) {}

func rigIndexes(m *raft.AppendEntriesRequest) (indexes []uint64) {
	for _, e := range m.Entries {
		indexes = append(indexes, e.Index)
	}
	return indexes
}

func (t rigTransport) AppendEntries(
	id raft.ServerID, _ raft.ServerAddress, m *raft.AppendEntriesRequest, reply *raft.AppendEntriesResponse,
) error {
	*reply = raft.AppendEntriesResponse{Term: m.Term, Success: true}
	if len(m.Entries) == 0 && m.PrevLogEntry == 0 && m.LeaderCommitIndex == 0 {
		return t.rig.event(*m, "heartbeat %s", id)
	}
	return t.rig.event(*m, "send %s %v", id, rigIndexes(m))
}

func (t rigTransport) RequestVote(
	id raft.ServerID, _ raft.ServerAddress, m *raft.RequestVoteRequest, reply *raft.RequestVoteResponse,
) error {
	*reply = raft.RequestVoteResponse{Term: m.Term, Granted: true}
	return t.rig.event(*m, "vote %s %d", id, m.Term)
}

func (t rigTransport) RequestPreVote(
	id raft.ServerID, _ raft.ServerAddress, m *raft.RequestPreVoteRequest, reply *raft.RequestPreVoteResponse,
) error {
	*reply = raft.RequestPreVoteResponse{Term: m.Term, Granted: true}
	return t.rig.event(*m, "pre-vote %s %d", id, m.Term)
}

func (t rigTransport) InstallSnapshot(
	id raft.ServerID, _ raft.ServerAddress, m *raft.InstallSnapshotRequest, reply *raft.InstallSnapshotResponse, _ io.Reader,
) error {
	*reply = raft.InstallSnapshotResponse{Term: m.Term, Success: true}
	return t.rig.event(nil, "install %s", id)
}

func (t rigTransport) AppendEntriesPipeline(id raft.ServerID, _ raft.ServerAddress) (raft.AppendPipeline, error) {
	if !t.rig.pipelined || t.rig.event(nil, "open %s", id) != nil {
		return nil, raft.ErrPipelineReplicationNotSupported
	}
	return rigPipeline{t.rig, id, make(chan raft.AppendFuture, 100)}, nil
}

// rigPipeline returns no future and leaves the response argument alone, like the product's pipeline.
type rigPipeline struct {
	rig      *raftRig
	id       raft.ServerID
	answered chan raft.AppendFuture
}

func (p rigPipeline) AppendEntries(m *raft.AppendEntriesRequest, _ *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	if err := p.rig.event(*m, "pipe %s %v", p.id, rigIndexes(m)); err != nil {
		return nil, err
	}
	p.answered <- &appendCall{request: m, response: raft.AppendEntriesResponse{Term: m.Term, Success: true}}
	return nil, nil
}

func (p rigPipeline) Consumer() <-chan raft.AppendFuture { return p.answered }
func (p rigPipeline) Close() error                       { return p.rig.event(nil, "close %s", p.id) }

// rigFSM is a state machine without state, and its own snapshot.
type rigFSM struct{ rig *raftRig }

func (f rigFSM) Apply(e *raft.Log) any { return f.rig.event(nil, "apply singly %d", e.Index) }

func (f rigFSM) ApplyBatch(entries []*raft.Log) []any {
	for _, e := range entries {
		_ = f.rig.event(nil, "apply %d", e.Index)
	}
	return make([]any, len(entries))
}

func (f rigFSM) Snapshot() (raft.FSMSnapshot, error) { return f, f.rig.event(nil, "snapshot") }
func (f rigFSM) Restore(io.ReadCloser) error         { return f.rig.event(nil, "restore") }
func (rigFSM) Persist(sink raft.SnapshotSink) error  { return sink.Close() }
func (rigFSM) Release()                              {}

type rigLogWriter struct{ rig *raftRig }

func (w rigLogWriter) Write(line []byte) (int, error) {
	w.rig.mu.Lock()
	defer w.rig.mu.Unlock()
	return w.rig.logged.Write(line)
}

// listen returns the library's network transport, as serveRaft makes it, and the peer's end of its one stream.
func (r *raftRig) listen() (*raft.NetworkTransport, net.Conn) {
	near, far := net.Pipe()
	t := newNetworkTransport(r.productConfig(), newOneStream("a", near))
	r.t.Cleanup(func() { must(r.t, far.Close(), t.Close()) })
	return t, far
}

// sendHeartbeat writes a heartbeat to a stream with the library's network transport. Nobody has to answer it.
func (r *raftRig) sendHeartbeat(conn net.Conn) {
	t := newNetworkTransport(r.productConfig(), rigDialer{newOneStream("b", nil), conn})
	r.t.Cleanup(func() { must(r.t, conn.Close(), t.Close()) })
	go func() { _ = t.AppendEntries("a", "a", rigAppend(2, 0, 0, 0), new(raft.AppendEntriesResponse)) }()
}

type rigDialer struct {
	*oneStream
	conn net.Conn
}

func (d rigDialer) Dial(raft.ServerAddress, time.Duration) (net.Conn, error) { return d.conn, nil }
