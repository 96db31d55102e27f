package api

import (
	"context"
	"crypto/ed25519"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"carbonledger/internal/longtest"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

func (s *solo) SignExtracts(_ context.Context, extracts []*tx.Extract) (all []tx.SignedExtract, err error) {
	for _, e := range extracts {
		raw, err := e.Marshal()
		if err != nil {
			return nil, err
		}
		signature := ed25519.Sign(soloLog, proof.ExtractMessage("solo.test/log", raw))
		all = append(all, tx.SignedExtract{Extract: raw, Signatures: []tx.ExtractSignature{{Validator: "n1", Signature: signature}}})
	}
	return all, nil
}

// TestBackendWithoutSignerShowsNoBatch: a Backend written before extracts existed fails closed.
func TestBackendWithoutSignerShowsNoBatch(t *testing.T) {
	longtest.Slow(t)
	s := newSolo(t, 2)
	batch := s.must(t, "bank", "batch", deposit("e00", 5), deposit("e01", 7))
	c := as(t, s, "e00", start(t, struct{ Backend }{s}, Config{}).Address())
	if out, err := c.GetProof(t.Context(), &GetProofRequest{Id: batch.Id}); err == nil || !strings.Contains(err.Error(), "extracts") {
		t.Errorf("GetProof: %v, %v", out, err)
	}
	out, err := c.GetTransaction(t.Context(), &GetTransactionRequest{Id: batch.Id})
	if err != nil || len(out.Transaction) > 0 || len(out.Extract.Operations) != 1 {
		t.Errorf("GetTransaction: %v, %v", out, err)
	}
}

func errorOf[T any](_ T, err error) error { return err }

func TestStreamsEndWhenTheirTokenExpires(t *testing.T) {
	s := newSolo(t, 1)
	s.must(t, "bank", "d", deposit("e00", 5))
	server := start(t, s, Config{})
	ledger := NewLedgerClient(dial(t, server.Address(), ourCodec()))
	web := httptest.NewServer(server.Handler())
	t.Cleanup(web.Close)
	// Each stream returns whether it delivered anything, and how it ended.
	drain := func(recv func() error) (delivered bool, err error) {
		for err = recv(); err == nil; err = recv() {
			delivered = true
		}
		return delivered, err
	}
	for name, follow := range map[string]func(ctx context.Context, bearer string) (bool, error){
		"Events": func(ctx context.Context, _ string) (bool, error) {
			stream, err := ledger.Events(ctx, &EventsRequest{Party: "e00"})
			if err != nil {
				return false, err
			}
			return drain(func() error { return errorOf(stream.Recv()) })
		},
		"Blocks": func(ctx context.Context, _ string) (bool, error) {
			stream, err := ledger.Blocks(ctx, &BlocksRequest{From: 1, Follow: true})
			if err != nil {
				return false, err
			}
			return drain(func() error { return errorOf(stream.Recv()) })
		},
		"server-sent events": func(ctx context.Context, bearer string) (bool, error) {
			r, err := http.NewRequestWithContext(ctx, http.MethodGet, web.URL+"/v1/events?party=e00", http.NoBody)
			if err != nil {
				return false, err
			}
			r.Header.Set("Authorization", bearer)
			answer, err := web.Client().Do(r)
			if err != nil {
				return false, err
			}
			defer answer.Body.Close()
			body, err := io.ReadAll(answer.Body)
			if err == nil { // it ended; the format has no status for why
				err = status.Error(codes.Unauthenticated, "")
			}
			return strings.Contains(string(body), "data:") && answer.Header.Get("X-Accel-Buffering") == "no", err
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			// On a slow machine a short token expires before the stream opens.
			for life, delivered := 300*time.Millisecond, false; !delivered; life *= 2 {
				token, err := tx.NewToken(s.domain(), "auditor", keyOf("auditor"), tx.Instant(time.Now().Add(life).UnixMilli()))
				if err != nil {
					t.Fatal(err)
				}
				bearer := "Bearer " + token
				delivered, err = follow(metadata.AppendToOutgoingContext(ctx, metadataToken, bearer), bearer)
				if status.Code(err) != codes.Unauthenticated {
					t.Fatalf("the stream ended with %v", err)
				}
			}
		})
	}
}
