package web_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/web"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"
)

// invitesComments checks the page of a submission whose comment period runs, with and without an address.
func invitesComments(t *testing.T, s *clitest.Solo) {
	client, err := api.NewClient(api.ClientConfig{Addresses: []string{s.Address}})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	open, err := ccerdata.NewCCERDataClient(client.Conn()).ListProjectFiles(t.Context(),
		&ccerdata.ListProjectFilesRequest{Turn: tx.PublicsTurn})
	if len(open.GetFiles()) == 0 {
		t.Fatal("nothing is open for comments", err)
	}
	path := "/en/ccer/projects/" + open.Files[0].Project.String()
	for address, want := range map[string]string{"": "does not have its address", "<a@b.example>": "&lt;a@b.example&gt;"} {
		site, answer := &web.Site{Client: client, CommentAddress: address}, httptest.NewRecorder()
		site.Handler().ServeHTTP(answer, httptest.NewRequest(http.MethodGet, path, nil))
		if page := answer.Body.String(); !strings.Contains(page, want) || strings.Contains(page, "ccer comment") {
			t.Errorf("with the address %q, the page is\n%s", address, page)
		}
	}
}
