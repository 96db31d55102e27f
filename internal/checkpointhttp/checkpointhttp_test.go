package checkpointhttp

import (
	"net/http/httptest"
	"strings"
	"testing"

	"carbonledger/internal/voterchain"
)

func TestLongChainsOnlyOnRequest(t *testing.T) {
	const bare = "log\n1\nroot\n\n— log signature\n"
	note := func(n int) string {
		return bare + "— carbonledger/validator-chain/v1 " + strings.Repeat("A", n) + "\n"
	}
	for _, c := range []struct{ note, header, want string }{
		{note(16_000), "", note(16_000)}, {note(17_000), "", bare}, {note(17_000), "1", note(17_000)},
	} {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/checkpoint", nil)
		r.Header.Set(voterchain.Header, c.header)
		if Write(w, r, []byte(c.note)); w.Body.String() != c.want {
			t.Errorf("%d bytes with header %q: got %d, want %d", len(c.note), c.header, w.Body.Len(), len(c.want))
		}
	}
}
