package recourse

import (
	"slices"
	"strings"
	"testing"

	"carbonledger/tx"
)

func operations(names ...string) (all []tx.Operation) {
	for _, name := range names {
		o, _ := tx.NewOperation(name)
		all = append(all, o)
	}
	return all
}

func TestTextFollowsTheVersion(t *testing.T) {
	kinds := Kinds(operations("FixBalance"))
	const corrected = `It can be corrected with "emission correct-balance".`
	for versions, wanted := range map[[2]uint32][]string{
		{2, 2}: {"If this is wrong: It is final.", "如有错误：不可撤销。"},
		{3, 3}: {"If this is wrong: " + corrected, "如有错误：可通过“emission correct-balance”更正"},
		{1, 3}: {"before protocol version 3: It is final.", "3之前）：不可撤销", "version 3 on: " + corrected, "3起）：可通过"},
	} {
		text := Lines(kinds, versions[0], versions[1])
		if !slices.EqualFunc(slices.Collect(strings.Lines(text)), wanted, strings.Contains) {
			t.Errorf("versions %v:\n%s", versions, text)
		}
	}
	if !Varies(kinds, 2) || Varies(kinds, 3) || Varies(Kinds(operations("PlaceOrder")), 1) {
		t.Error("the version must matter exactly where the text differs")
	}
}

func TestEachKindOnce(t *testing.T) {
	prepared := operations("Prepare")
	prepared[0].GetPrepare().Operations = operations("MoveHolding", "Offset", "MoveHolding", "Offset")
	text := Lines(Kinds(prepared), 3, 3)
	for _, want := range []string{`"holding move"`, `"application withdraw"`, "Otherwise it is final", `"prepared withdraw"`} {
		if strings.Count(text, want) != 1 {
			t.Errorf("want %s once:\n%s", want, text)
		}
	}
}
