package privatebackup

import (
	"fmt"
	"strings"
	"testing"

	"carbonledger/internal/testdata/s3mock"
)

func TestArchivedMarkerAndGenesis(t *testing.T) {
	server := s3mock.Start(t)
	claim := func(genesis string) error { return (&Backup{Root: server.Open()}).Claim(t.Context(), []byte(genesis)) }
	for range 2 {
		if err := claim("genesis"); err != nil {
			t.Error(err)
		}
		server.Archive("")
	}
	if err := claim("another network"); !strings.Contains(fmt.Sprint(err), "archive class") {
		t.Errorf("another network: %v", err)
	}
	if err := server.Open().Prepare(t.Context()); !strings.Contains(fmt.Sprint(err), "is a registry backup") {
		t.Errorf("a copy of the log in the same place: %v", err)
	}
	if n := server.Versions(""); n != 2 {
		t.Errorf("%d versions of two files", n)
	}
}
