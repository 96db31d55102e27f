package worstcase

import (
	"slices"

	"carbonledger/tx"
)

func init() {
	// A short notice rewrites the longest one by replacing it.
	add("PublishNotice", nil, func(w *World) Input {
		const count = 220
		longest := slices.Repeat([]string{wide(53)}, 100)
		w.Each("registry", count, func(i int) any {
			return &tx.PublishNotice{
				Document: name("a", i), Kind: tx.GeneralNotice, Title: longestText(i), Paragraphs: longest,
				Files: slices.Repeat([]tx.FileDigest{emissionFile}, 10),
			}
		})
		return many("registry", count, func(i int) any {
			return &tx.PublishNotice{
				Document: name("b", i), Kind: tx.GeneralNotice, Title: "t", Paragraphs: []string{"p"}, Replaces: name("a", i),
			}
		})
	})
}
