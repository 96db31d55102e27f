//go:build unix

package canary

import "carbonledger/tx"

func init() {
	samples["GetNotice.number"], foundSince["GetNotice"] = values(int64(1)), 2
	steps = append(steps, step{2, func(n *network) {
		n.send("registry", &tx.PublishNotice{Document: "N-1", Kind: tx.GeneralNotice, Title: "Holiday", Paragraphs: []string{"Closed."}})
	}})
}
