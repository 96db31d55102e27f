//go:build unix

package canary

import "carbonledger/tx"

func init() {
	samples["group"] = unset
	steps = append(steps, step{2, func(n *network) {
		n.send("registry",
			&tx.SetGroup{Party: canary, Group: n.text("group", "ListGroupMembers"), Document: n.text("group document", "ListGroupMembers")},
			&tx.SetGroup{Party: peer, Group: "Group B", Document: "G-2"})
	}})
}
