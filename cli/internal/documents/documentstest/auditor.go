package documentstest

import (
	"path/filepath"
	"testing"

	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// StartAsAuditor is Start with the auditor's key from a directory that "init --all" wrote.
func StartAsAuditor(t testing.TB, dir, address string, domain tx.Domain) *Service {
	t.Helper()
	key, err := keyfile.Read(filepath.Join(dir, "keys", "auditor.key"), "")
	if err != nil {
		t.Fatal(err)
	}
	return Start(t, api.ClientConfig{Addresses: []string{address}, Domain: domain, Party: "auditor", Key: &key})
}
