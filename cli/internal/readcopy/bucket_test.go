package readcopy

import (
	"net/http"
	"testing"

	"carbonledger/internal/readbackup"
	"carbonledger/internal/testdata/s3mock"
	"carbonledger/node/readlog"
)

func TestArchivedPartIsNotExtended(t *testing.T) {
	w, server := newWorld(t), s3mock.Start(t)
	w.store.Backend = server.Open()
	first := readbackup.PartKey(w.id, w.today(), 0)
	for _, subject := range []string{"plant", "mill"} {
		must(t, w.log.Note(readlog.Read{Reader: "ministry", Method: "ListHoldings", Subject: subject}))
		must(t, w.copier.Round(t.Context()))
		server.Archive(first)
	}
	server.Refuse(first, s3mock.Refusal{}, http.MethodGet)
	_, err := readbackup.Verify(t.Context(), w.copier.To.Read)
	must(t, err)
}
