package signed

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// FileLabels returns the labels of the fields that hold only a file's SHA-256, by its hexadecimal digits.
func FileLabels(l page.Language, operations []tx.Operation) map[string]string {
	all := map[string]string{}
	for _, op := range operations {
		m := form.Message(&op)
		for i := range m.NumField() {
			if raw, ok := m.Field(i).Interface().([]byte); ok && len(raw) == sha256.Size {
				label, _ := form.Describe(rule.For(&op), m, i)
				if sum := hex.EncodeToString(raw); !strings.Contains(all[sum], label.In(l)) {
					all[sum] = join(l.T("、", "; "), all[sum], label.In(l))
				}
			}
		}
	}
	return all
}
