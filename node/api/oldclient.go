package api

import (
	"context"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"

	"carbonledger/internal/voterchain"
	"carbonledger/internal/warning"
	"carbonledger/node/internal/extract"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// Release e3f1a5c cannot read extracts, and reports one as a forgery. Release 4f746d7 reads them, but its requests
// are the same byte for byte, so only the ledger can tell which of the two is possible: e3f1a5c must be replaced before
// protocol version 2 begins. See docs/adr/043-clients-without-extracts.md.

// userAgent begins the user agent of this package's client, and says that the sender reads extracts.
const userAgent = "carbonledger"

// extractSupport is what a node knows about a client's support for extracts.
type extractSupport int

const (
	// extractsRead: the client says so, or the ledger is too new for clients that do not read them.
	extractsRead extractSupport = iota
	// extractsUnknown: the client gets an extract only where it may not read the whole entry.
	extractsUnknown
	// extractsRefused: it may be the client of e3f1a5c, and gets an error in place of an extract.
	extractsRefused
)

func (s *Server) extractSupport(ctx context.Context, v View) extractSupport {
	switch {
	case sent(ctx, "user-agent", userAgent) || v.Head().ProtocolVersion > 1:
		return extractsRead
	// Clients that are generated from the schema send no content subtype, or another user agent.
	case sent(ctx, "user-agent", "grpc-go/") && sent(ctx, "content-type", "application/grpc+proto") && !s.cfg.ExtractsForOldClients:
		return extractsRefused
	}
	return extractsUnknown
}

// check returns the error for a client that must not be sent an extract.
func (e extractSupport) check() error {
	if e != extractsRefused {
		return nil
	}
	return failure{
		code: codes.FailedPrecondition, reason: reasonClientTooOld,
		text: "this answer needs an extract, because its log entry holds data that you may not read, and this client " +
			"does not say that it reads extracts (release e3f1a5c cannot): install a release newer than 4f746d7 (0.677.0)",
	}.err()
}

// readsWhole reports whether a party may read all of a log entry that it did not ask for by id: because it could ask
// for it, or because the entry holds only what an institution did in public. With onlyPublic, only the latter counts.
func (a *access) readsWhole(index uint64, entry []byte, onlyPublic bool) (bool, error) {
	record, err := tx.DecodeRecord(entry)
	if err != nil || record.Receipt == nil {
		return err == nil, err
	}
	involved := record.Receipt.Party == a.party
	if !involved {
		if involved, err = a.view.Touched(a.party, index); err != nil {
			return false, err
		}
	}
	if involved && !onlyPublic {
		own, err := a.extractOf(index, entry)
		if err != nil || own == nil {
			return err == nil, err
		}
	}
	sender, _, err := a.view.Party(record.Receipt.Party)
	if err != nil || !sender.Role.Institution() && sender.Role != tx.Timekeeper {
		return false, err
	}
	e, _, err := eventOf(index, entry)
	secret := slices.ContainsFunc(e.Operations, func(o tx.Operation) bool { return !extract.Public(&o) })
	return err == nil && e.Accepted && !secret, err
}

// readableCheckpoint leaves out the attached lines that would make a client of an earlier release refuse the checkpoint.
func readableCheckpoint(ctx context.Context, signed []byte) []byte {
	header := ""
	if sent(ctx, "user-agent", userAgent+" "+voterchain.ReadsAll) || sent(ctx, voterchain.Header, voterchain.ReadsAll) {
		header = voterchain.ReadsAll
	} else if sent(ctx, "user-agent", userAgent) || sent(ctx, voterchain.Header, "1") {
		header = "1"
	}
	return voterchain.Readable(signed, header, proof.MaxCheckpointBytes)
}

// withoutKeyExpiry turns the expiry of a party's key into an advisory for the Go client of release 0e068f1e, whose
// check of the network fails on every warning. That client ignores advisories, and its own validators sent no such
// warning. It is the only release whose user agent has no suffix.
func withoutKeyExpiry(ctx context.Context, r *StatusResponse) *StatusResponse {
	if !sent(ctx, "user-agent", userAgent+" grpc-go/") {
		return r
	}
	var kept []Warning
	for _, w := range r.Warnings {
		if w.Kind == warning.KindKeyExpiry {
			r.Advisories = append(r.Advisories, w)
		} else {
			kept = append(kept, w)
		}
	}
	r.Warnings = kept
	return r
}

func sent(ctx context.Context, name, prefix string) bool {
	return slices.ContainsFunc(metadata.ValueFromIncomingContext(ctx, name), func(value string) bool {
		return strings.HasPrefix(value, prefix)
	})
}
