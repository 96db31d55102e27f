package remote

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestARefusalNamesThePermittedRoles(t *testing.T) {
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) }))
	defer web.Close()
	log := &Log{URL: web.URL, Client: web.Client(), Token: func() (string, error) { return "of-the-registry", nil }}
	_, err := log.Get(t.Context(), "tile/entries/000")
	if !errors.Is(err, ErrUnauthorized) || !strings.Contains(err.Error(), "an auditor or the ministry") {
		t.Errorf("got %v", err)
	}
}
