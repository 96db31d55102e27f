package tx

import "strings"

// Right is a bit set of the permissions that a key has within its party.
type Right uint32

// The rights of keys.
const (
	// RightPrepare allows a key to submit operations, or to prepare them for others to approve.
	RightPrepare Right = 1
	// RightApprove allows a key to sign as an additional person, and to approve prepared transactions.
	RightApprove Right = 2
	// RightTrade allows a key to sign orders and trades.
	RightTrade Right = 4
	// RightTreasury allows a key to record deposits and withdrawals of money.
	RightTreasury Right = 8
	// RightView allows a key to read its party's data.
	RightView Right = 16
	// AllRights is the union of all rights that a key can have.
	AllRights Right = 31
)

// rightNames holds the name of each right, indexed by its bit position.
var rightNames = []string{"prepare", "approve", "trade", "treasury", "view"}

// String returns the names of the rights in r, separated by commas, such as "prepare,trade".
func (r Right) String() string {
	var names []string
	for i, name := range rightNames {
		if r&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return strings.Join(names, ",")
}

// ParseRights parses a comma-separated list of rights. Both "" and "all" mean AllRights. It returns false if a name is
// unknown.
func ParseRights(s string) (Right, bool) {
	if s == "" || s == "all" {
		return AllRights, true
	}
	var r Right
	for name := range strings.SplitSeq(s, ",") {
		known := false
		for i, n := range rightNames {
			if n == name {
				r, known = r|1<<i, true
			}
		}
		if !known {
			return 0, false
		}
	}
	return r, true
}
