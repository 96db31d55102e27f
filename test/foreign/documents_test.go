//go:build foreign

package foreign

import (
	"os"
	"path/filepath"
	"testing"

	"carbonledger/test/documents"
)

// TestDocumentsInS3 keeps the store and its mirror on two servers with different keys.
func TestDocumentsInS3(t *testing.T) {
	near, far := newS3(t), newS3(t)
	far.server.Kill()
	far.key = "mirror"
	far.start()
	credentials := filepath.Join(t.TempDir(), "credentials")
	profile := "[far]\naws_access_key_id = " + far.key + "\naws_secret_access_key = " + far.password + "\n"
	if err := os.WriteFile(credentials, []byte(profile), 0o600); err != nil {
		t.Fatal(err)
	}
	store := func(s *s3, options string) documents.Store {
		return documents.Store{
			Address: s.address("documents") + options, Dir: filepath.Join(s.dir, "ledger", "documents"),
			Disconnect: func() { s.server.Kill() }, Reconnect: s.start,
		}
	}
	documents.Run(t, store(near, ""), store(far, "?profile=far"), append(near.env(), "AWS_SHARED_CREDENTIALS_FILE="+credentials))
}
