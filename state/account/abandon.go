package account

import (
	"bytes"
	"crypto/sha256"
	"slices"

	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var abandonRules = []*rule.Rule{
	{
		Operation: "AbandonOpening", Chinese: "撤销未完成的期初建账", English: "abandonment of an unfinished opening",
		Roles: rule.Registry, Right: tx.RightPrepare, Persons: 2, Since: 2, Opening: true,
		WayOut:      wayout.Correct("BringForward").Note("which starts the opening again", "即重新办理期初结转"),
		Effects:     effect.SetOpening,
		Audience:    rule.Everybody, // it holds no figures
		Says:        "abandon the unfinished opening by document {Document}, and remove everything that its pages booked",
		SaysChinese: "依据文件{Document}撤销未完成的期初建账，并清除已登记的各页",
		Command: rule.Command{
			Use:   "opening abandon --document {Document|number of the document that orders it}",
			Short: "Remove an unfinished opening, so that another can replace it (registry, with the ministry)",
			Long: `Remove everything that the pages of an unfinished opening have booked. Accounts, keys and
parameters stay, and so does the log. The ledger stays closed for business until another
"opening bring-forward" is complete. The ministry cosigns. A completed opening is final.

While "status" shows 2 missing pages instead of 1, the ledger is still removing the records.`,
			Example: "--document REG-2025-3 --cosign registry-2.key --cosign ministry.key --cosign ministry-2.key",
			By:      "registry",
		},
		Source:  "design: a refused page must not keep a new network closed",
		Promise: "Removes what the pages of an unfinished opening have booked; the ministry signs too. Another opening position may then follow.",
		Reasons: []tx.Reason{tx.MissingCosignature, tx.BadDocument, tx.NotFirstBlock, tx.NothingChanged},
		Run:     rule.By((*tx.Operation).GetAbandonOpening, abandonOpening),
	},
}

// openedRecords names the records that pages write. No other operation writes them before the opening is complete.
var openedRecords = []string{
	"holding", "holding brought forward", "holding at the end of a year", "net sales", "receivable", "supply",
	"money", "money brought forward", "money supply",
	"batch of CCER", "CCER", "CCER of all batches", "supply of CCER", "highest number of a CCER project",
	"pledge", "freeze", "pledges and freezes to lift", "encumbered CCER",
	"verification", "allocation", "obligation", "year", "deduction", "carried over",
	"trader of a year", "volume", "year totals", "market",
}

// These bound the records that are removed at once. A national register's position has about 100,000.
const (
	maxRemovedInVersion2 = 200_000
	maxRemoved           = 400
)

// abandonTimer removes the rest of an abandoned opening, a part in each block.
var abandonTimer = &rule.Timer{
	Since: 3,
	Next: func(x *rule.Tx) tx.Instant {
		if x.Facts.PagesMissing == 2 && bytes.Equal(x.At([]byte{rangeOpening}).Value, placeholder(3)) {
			return x.Facts.Time
		}
		return rule.Never
	},
	Run: func(x *rule.Tx) []tx.WorkStep {
		if x.Meter.PartDone() {
			return nil
		}
		removeOpened(x, maxRemoved)
		return []tx.WorkStep{{Kind: tx.WorkRemoveOpening, Day: x.Today()}}
	},
}

func abandonOpening(x *rule.Tx, o *tx.AbandonOpening) *tx.Rejection {
	if n := x.AgreesByRole(tx.Ministry, "AbandonOpening"); n != nil {
		return n
	}
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	if x.Op > 0 { // a transaction must not multiply the bounded work
		return rule.No(tx.NotFirstBlock)
	}
	if x.Facts.PagesMissing == 0 {
		return rule.About(tx.NothingChanged, "no unfinished opening")
	}
	// Past this point the opening is abandoned.
	if x.Version < abandonTimer.Since {
		removeOpened(x, maxRemovedInVersion2)
	} else {
		removeOpened(x, maxRemoved)
	}
	return nil
}

// removeOpened removes up to so many of the records that pages wrote.
func removeOpened(x *rule.Tx, left int) {
	for _, r := range rule.Records() {
		if left > 0 && (slices.Contains(openedRecords, r.Name) || x.Version >= 4 && r.Name == "unsettled pre-allocation") {
			left -= x.RemoveAll(r.Range, left)
		}
	}
	// A placeholder keeps the ledger closed: no page has its hashes. Once all records are gone it counts as untouched,
	// so that BringForward may replace it.
	pages, missing := 1, uint32(1)
	if left == 0 {
		pages, missing = 3, 2
	}
	x.Set(x.At([]byte{rangeOpening}), placeholder(pages))
	x.Facts.PagesMissing = missing
}

func placeholder(pages int) []byte {
	return rule.Encode(nil, &tx.BringForward{PageSha256: slices.Repeat([][]byte{make([]byte, sha256.Size)}, pages)})
}
