package desk

import (
	"slices"
	"strings"

	"carbonledger/tx"
)

// copyReader stands for the account of a desk on an audited copy. No party can have its id.
var copyReader = tx.Party{Id: "(auditor)", Role: tx.Auditor}

// onCopy reports whether the desk reads an audited copy, where nothing can be signed or sent.
func (v *visit) onCopy() bool { return v.config.Client.CopyToken != "" }

// has reports whether the desk has a screen at all, whatever the role.
func (v *visit) has(s *screen) bool {
	section, _, _ := strings.Cut(s.path, "/")
	return !v.onCopy() || slices.Contains(v.catalog.OnCopy, section)
}
