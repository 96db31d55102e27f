package desk_test

import (
	"sync/atomic"
	"testing"

	"carbonledger/tx"
)

func TestDeviceSignsOnceForAllPages(t *testing.T) {
	t.Parallel()
	config := shortFirm(t).config("entity-1")
	inner := *config.Client.Key
	var signatures atomic.Int64
	key, err := tx.NewExternalKey(inner.Public(), func(message []byte) ([]byte, error) {
		signatures.Add(1)
		return inner.Sign(message)
	})
	must(t, err)
	config.Client.Key = &key
	p := sit(t, config)
	for path, want := range map[string]string{
		"en/market/total?side=sell&price=79&instrument=CEA22": "Your balance covers 10,000 t",

		"en/": "Short by", "en/market": "Money to spend", "en/account": "CEA22 10,000", "en/account/statement": "Record the deposit",
	} {
		contains(t, p.get(path).text(), want)
	}
	if got := signatures.Load(); got != 1 {
		t.Errorf("the device signed %d times, want once", got)
	}
}
