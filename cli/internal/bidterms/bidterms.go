// Package bidterms reads the codes in which colleagues pass each other the true terms of sealed bids.
package bidterms

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/sentence"
	"carbonledger/cli/terminal"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/textfile"
	"carbonledger/tx"
	"carbonledger/tx/limited"

	"github.com/spf13/cobra"
)

// maxBytes bounds a file of codes.
const maxBytes = 64 << 10

// Parse reads a file or a pasted text with one code on each line. Its errors quote nothing, because codes are confidential.
func Parse(content []byte) (all []tx.BidTerms, err error) {
	if len(content) > maxBytes {
		return nil, bilingual.Errorf("文件超过64 KiB，不是核对码文件", "this is over 64 KiB, so it is not a file of bid codes")
	}
	for i, code := range strings.Fields(string(textfile.DecodeIfText(content))) {
		terms, err := tx.ParseBidTerms(parse.Fold(code))
		if err != nil {
			return nil, bilingual.Errorf("第%d个核对码不完整，请向经办人重新索取",
				"code %d does not have the form TONNES-PRICE-SALT: ask the bidder for it again", i+1)
		}
		all = append(all, terms)
	}
	return all, nil
}

// Find returns the terms that match a party's bid, or nil.
func Find(all []tx.BidTerms, party string, bid *tx.SealedBid) *tx.BidTerms {
	for i := range all {
		if all[i].Match(party, bid) {
			return &all[i]
		}
	}
	return nil
}

// CausedByBounds reports whether lower bounds could avoid the refusal of a sealed bid.
func CausedByBounds(reason tx.Reason, subject string) bool {
	limits := []tx.Reason{tx.InsufficientMoney, tx.BidOverShare, tx.HoldingLimit, tx.PriceOutOfLimit, tx.AmountOverflow}
	return slices.Contains(limits, reason) || strings.Contains(subject, "key limit: ")
}

// readArgument reads a file of codes, or else the argument itself. No error names a missing file: it may be a mistyped code.
func readArgument(argument string) ([]tx.BidTerms, error) {
	if _, err := os.Lstat(argument); err != nil {
		return Parse([]byte(argument))
	}
	content, err := limited.ReadFile(argument, maxBytes)
	if err != nil {
		return nil, err
	}
	return Parse(content)
}

// WithFlag lets a command take codes.
func WithFlag(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().StringArray("bid-code", nil, "`CODE` with a sealed bid's true terms, or its file (repeatable)")
	return cmd
}

// Show prints and returns the true bids behind a party's sealed ones. Each must match known terms, or a --bid-code.
func Show(cmd *cobra.Command, party string, operations []tx.Operation, known ...tx.BidTerms) (bids []tx.Operation, _ error) {
	given, _ := cmd.Flags().GetStringArray("bid-code")
	for _, code := range given {
		terms, err := readArgument(code)
		if err != nil {
			return nil, exit.Usage(fmt.Errorf("--bid-code is neither a code nor a file with codes: %w", err))
		}
		known = append(known, terms...)
	}
	const termsText = "True terms, verified 真实条件（已核对）:\n  %s\n  %s\n  code, keep secret 核对码（请保密）: %s\n" +
		"  locked by the bounds (--max-price, --max-tonnes), before fees 按上限锁定（不含手续费）: %s\n"
	for _, outer := range operations {
		for _, o := range slices.Concat([]tx.Operation{outer}, outer.GetPrepare().GetOperations()) {
			if sealed := o.GetSealedBid(); sealed != nil {
				terms := Find(known, party, sealed)
				if terms == nil {
					return nil, exit.Usage(fmt.Errorf("no code matches the sealed bid %s: give its bidder's --bid-code", sealed.Reference))
				}
				bid := tx.Bid{Reference: sealed.Reference, Session: sealed.Session, Price: terms.Price, Tonnes: terms.Tonnes}
				o.Operation = &tx.Operation_Bid{Bid: &bid}
				bids = append(bids, o)
				locked, _ := tx.Amount(sealed.MaxTonnes, sealed.MaxPrice) // the ledger refuses an overflow
				fmt.Fprint(cmd.ErrOrStderr(), terminal.Visible(fmt.Sprintf(termsText, sentence.Words.Describe(&o, party)[0],
					sentence.Chinese.Describe(&o, party)[0], terms.Code(), amount.Yuan(locked))))
			}
		}
	}
	return bids, nil
}
