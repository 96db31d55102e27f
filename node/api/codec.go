package api

import (
	"context"
	"fmt"
	"runtime"
	"sync"

	gogoproto "github.com/cosmos/gogoproto/proto"
	"google.golang.org/grpc"
	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/proto"

	"carbonledger/node/api/asjson"
)

// codec encodes our messages with their generated code and those of health and
// reflection as grpc itself does: grpc's own codec reads ours by reflection,
// which is slow and panics on some of gogoproto's field options.
type codec struct{}

func (codec) Name() string { return "proto" }

func (codec) Marshal(v any) (mem.BufferSlice, error) {
	var b []byte
	var err error
	switch m := v.(type) {
	case *answer:
		return mem.BufferSlice{mem.NewBuffer(&m.data, m)}, nil
	case proto.Message:
		b, err = proto.Marshal(m)
	case gogoproto.Message:
		b, err = gogoproto.Marshal(m)
	default:
		return nil, fmt.Errorf("api: encode %T: not a protobuf message", v)
	}
	if err != nil {
		return nil, fmt.Errorf("api: encode %T: %w", v, err)
	}
	return mem.BufferSlice{mem.SliceBuffer(b)}, nil
}

// coding admits one large message for each processor. Converting one briefly takes several times its size.
var coding = make(chan struct{}, runtime.GOMAXPROCS(0))

// codingTurn waits until a message of this size may be converted, and returns the function that ends the turn.
func codingTurn(size int) (end func()) {
	if size <= unreadBytes {
		return func() {}
	}
	coding <- struct{}{}
	return func() { <-coding }
}

// Unmarshal copies what it keeps, so that the buffer can be used again.
func (codec) Unmarshal(data mem.BufferSlice, v any) error {
	defer codingTurn(data.Len())()
	buffer := data.MaterializeToBuffer(mem.DefaultBufferPool())
	defer buffer.Free()
	if m, ok := v.(*message); ok {
		m.size, m.err = buffer.Len(), m.decode(buffer.ReadOnlyData())
		return nil
	}
	err := decode(buffer.ReadOnlyData(), v)
	if err == nil {
		markLater(v, buffer.ReadOnlyData())
	}
	return err
}

func decode(data []byte, v any) error {
	switch m := v.(type) {
	case proto.Message:
		return proto.Unmarshal(data, m)
	case gogoproto.Message:
		return gogoproto.Unmarshal(data, m)
	}
	return fmt.Errorf("api: decode %T: not a protobuf message", v)
}

// message is a request on its way in. What is wrong with it is told by its receiver,
// because gRPC has only one answer to a codec that fails.
type message struct {
	into any
	size int
	err  error
}

// decode checks the request against requestLimits before it builds the message.
func (m *message) decode(data []byte) error {
	d, err := asjson.DescriptorOf(m.into)
	if err != nil {
		return broken(err)
	}
	if err := requestLimits.CheckProto(d, data); err != nil {
		return badRequest("%v", err)
	}
	if err := decode(data, m.into); err != nil {
		return badRequest("the request is not a valid %s: %v", d.Name(), err)
	}
	return nil
}

// answer is an encoded answer that takes memory until it has left: its reader may be slow,
// or read nothing at all, while it asks for more.
type answer struct {
	data []byte
	left func()
}

// Put is called by gRPC when the answer has left; Get, of the same interface, never is.
func (a *answer) Put(*[]byte)     { a.left() }
func (a *answer) Get(int) *[]byte { return new([]byte) }

// answer makes one of a message, if there is memory for it. Small ones are not counted:
// gRPC does not say when they have left.
func (c *call) answer(ctx context.Context, out any) (any, error) {
	encoded, err := codec{}.Marshal(out)
	if err != nil {
		return nil, broken(err)
	}
	a := &answer{data: encoded[0].ReadOnlyData()}
	// JSON is several times larger, so it is the converted answer that counts against the budget.
	if h, ok := grpc.ServerTransportStreamFromContext(ctx).(*heard); ok && h.encode != nil {
		if a.data, err = h.encode(a.data); err != nil {
			return nil, broken(err)
		}
	}
	if mem.IsBelowBufferPoolingThreshold(cap(a.data)) {
		return a, nil
	}
	// The few that are longer than a largest request are for readers who sign.
	size := min(len(a.data), c.cfg.MaxRequestBytes)
	// It has what the request had. Receipts of what was submitted leave with that alone:
	// to refuse them would say that nothing was done.
	if _, submitted := out.(*SubmitResponse); !submitted && size > c.bytes {
		if !c.memory.Take(ctx, c.from, size-c.bytes, queueTime) {
			return nil, crowded("unread answers")
		}
		c.bytes = size
	}
	memory, from, size := c.memory, c.from, c.bytes
	c.bytes = 0
	a.left = sync.OnceFunc(func() { memory.Give(from, size) })
	// Answers that a broken connection leaves behind are not put anywhere.
	runtime.AddCleanup(a, func(left func()) { left() }, a.left)
	return a, nil
}
