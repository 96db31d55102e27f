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
	// Probe is Status with the warnings of every validator, after the leader has tried to publish a checkpoint.
	Probe(context.Context) StatusResponse
}

// WithProbe returns a context in which Status makes the node examine every validator before it answers. That takes up
// to two seconds. A node ignores it if the caller may not see the details, or if it runs an earlier release.
func WithProbe(ctx context.Context) context.Context {
	return metadata.AppendToOutgoingContext(ctx, metadataProbe, "true")
}

// fullStatus replaces the node's own status by a probed one, if the request asks for that.
func (s *Server) fullStatus(ctx context.Context, own *StatusResponse) *StatusResponse {
	b, ok := s.backend.(probingBackend)
	if !ok || !slices.Contains(metadata.ValueFromIncomingContext(ctx, metadataProbe), "true") {
		return own
	}
	return new(b.Probe(ctx))
}
