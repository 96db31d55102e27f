package receipt

import (
	"encoding/binary"
	"fmt"
	"strings"

	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// The key ranges of docs/format.md. The values of both begin with the balance, in 8 bytes.
const rangeMoney, rangeCCER = 0x07, 0x27

// balancesAfter lists the balances that an entry of a statement wrote. yuan is nil if it wrote no money.
func balancesAfter(puts []proof.Put) (allowances, ccer []string, yuan any) {
	for _, put := range puts {
		if h, err := proof.DecodeHolding(put.Key, put.Value); err == nil {
			allowances = append(allowances, fmt.Sprintf("%s %s", h.Instrument, h.Tonnes))
		}
		if len(put.Key) == 0 || len(put.Value) < 8 {
			continue
		}
		switch balance := binary.BigEndian.Uint64(put.Value); put.Key[0] {
		case rangeMoney:
			yuan = tx.Fen(balance).String()
		case rangeCCER:
			_, batch, _ := strings.Cut(string(put.Key), "\x00")
			ccer = append(ccer, fmt.Sprintf("%s %s", batch, tx.Tonnes(balance)))
		}
	}
	return allowances, ccer, yuan
}
