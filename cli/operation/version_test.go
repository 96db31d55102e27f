package operation

import (
	"fmt"
	"strings"
	"testing"

	"carbonledger/node/api"
	"carbonledger/tx"
)

func TestActivationNamesTheFirstMistake(t *testing.T) {
	s := &api.StatusResponse{Head: tx.Head{ProtocolVersion: 1}, Node: "wuhan-1", Voter: true, Known: tx.KnownVersion{Version: 1}}
	for want, o := range map[string]*tx.SetProtocolVersion{
		"activate version 2 first":                {Version: 3},
		`--without "wuhan1" is not a validator`:   {Version: 2, Without: []string{"wuhan1"}},
		"do not know protocol version 2: wuhan-1": {Version: 2},
	} {
		if err := gatherKnown(o, s); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%v: %v, want %q", o, err, want)
		}
	}
}
