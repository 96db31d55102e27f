package api

import (
	"context"
	"slices"

	"google.golang.org/grpc/metadata"
)

// metadataProbe is "true" in a Status request that asks the node to examine the whole network first.
const metadataProbe = "carbonledger-probe"

// probingBackend is a Backend with peers.
type probingBackend interface {
	// Summary is the public part of Status, which costs much less.
	Summary() StatusResponse
	// Probe is Status with the warnings of every validator, after the leader has tried to publish a checkpoint.
	Probe(context.Context) StatusResponse
}

// WithProbe returns a context in which Status makes the node examine every validator before it answers. That takes up
// to two seconds. A node ignores it if the caller may not see the details, or if it runs an earlier release.
func WithProbe(ctx context.Context) context.Context {
	return metadata.AppendToOutgoingContext(ctx, metadataProbe, "true")
}

// status returns the whole status, probed if the request asks for that, or only its public part.
func (s *Server) status(ctx context.Context, whole bool) *StatusResponse {
	b, ok := s.backend.(probingBackend)
	switch {
	case ok && !whole:
		return new(b.Summary())
	case ok && slices.Contains(metadata.ValueFromIncomingContext(ctx, metadataProbe), "true"):
		return new(b.Probe(ctx))
	}
	r := s.backend.Status()
	if !whole {
		r = StatusResponse{Head: r.Head, Serving: r.Serving}
	}
	return withoutKeyExpiry(ctx, &r)
}
