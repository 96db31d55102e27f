package editionfile

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"
)

func TestErrorsNameLineAndField(t *testing.T) {
	_, err := Read(fstest.MapFS{"factors.json": {Data: []byte("{\"about\": 1,\n\"factors\": [{}, {\"from\": \"2024\"}]}")}})
	if !strings.Contains(fmt.Sprint(err), `factors.json: line 2, factors[2].from: "2024" is not valid here`) {
		t.Error(err)
	}
}
