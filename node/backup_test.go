package node

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"carbonledger/internal/backuplayout"
	"carbonledger/internal/readbackup"
)

// TestBackupStaysReadableAfterMissingFile: a bucket's reader takes a missing file in the root of a registry backup for
// a file of the log. That must not redirect later requests for read logs.
func TestBackupStaysReadableAfterMissingFile(t *testing.T) {
	list, err := readbackup.Encode([]string{})
	if err != nil {
		t.Fatal(err)
	}
	files := map[string][]byte{backuplayout.Marker: []byte("format 1\n"), readbackup.ListKey: list}
	store := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		content, found := files[strings.TrimPrefix(r.URL.Path, "/bucket/registry/")]
		if !found {
			http.NotFound(w, r)
			return
		}
		http.ServeContent(w, r, "", time.Now(), bytes.NewReader(content))
	}))
	defer store.Close()
	t.Setenv("AWS_ACCESS_KEY_ID", "key")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	c := Config{Backup: "s3://" + store.Listener.Addr().String() + "/bucket/registry?region=test"}
	b := &backend{n: &Node{backupReads: c.backupPart(backuplayout.Reads)}}
	for _, q := range []readbackup.Query{{}, {Former: []string{"never-copied/00"}}, {}} {
		if page, _ := b.BackupReads(t.Context(), q); !page.Readable || len(page.Gaps) != len(q.Former) {
			t.Errorf("the answer to %+v is %+v", q, page)
		}
	}
}
