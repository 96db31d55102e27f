package demo

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"carbonledger/cli/local"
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

func TestAServiceThatStopsAfterTheLastUploadFailsTheDemo(t *testing.T) {
	service, err := local.Start("documents", os.Args[0], []string{"-test.run=^$"}, nil, filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	<-service.Done()
	err = (&uploader{service: service}).finish()
	if err == nil || !strings.Contains(err.Error(), "the document service has stopped") {
		t.Errorf("finish() = %v, want an error that names the stopped service", err)
	}
}
