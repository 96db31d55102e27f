package demo

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"carbonledger/node/audit"
	"carbonledger/node/remote"
)

func TestAuditWaitsForAFirstCheckpoint(t *testing.T) {
	var requests atomic.Int32
	validator := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1) < 3 {
			http.NotFound(w, r)
		}
	}))
	defer validator.Close()
	awaitCheckpoints(t.Context(), []audit.Log{&remote.Log{URL: validator.URL, Client: validator.Client()}})
	if n := requests.Load(); n != 3 {
		t.Errorf("made %d requests, but the checkpoint came with the third", n)
	}
}
