// Package bidterms reads the codes in which colleagues pass each other the true terms of sealed bids.
package bidterms

import (
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/textfile"
	"carbonledger/tx"
)

// MaxBytes bounds a file of codes.
const MaxBytes = 64 << 10

// Parse reads a file or a pasted text with one code on each line. Its errors quote nothing, because codes are confidential.
func Parse(content []byte) (all []tx.BidTerms, err error) {
	if len(content) > MaxBytes {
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
