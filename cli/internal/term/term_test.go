package term

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/internal/rolename"
	"carbonledger/tx"
)

// The values come from the generated sources, so a new enumeration is found too. Reasons have their texts in tx.
func TestEveryValueHasItsOwnName(t *testing.T) {
	named, taken := map[string]bool{}, map[string]any{}
	roles := map[any]Text{}
	for role, name := range rolename.Of {
		roles[role] = name
	}
	for _, names := range []map[any]Text{roles, accounts, compliance, market, ccer, network} {
		for value := range names {
			name := Of(value)
			named[fmt.Sprintf("%T %d", value, value)] = name.ZH != "" && name.EN != ""
			for _, key := range []string{fmt.Sprintf("%T zh %s", value, name.ZH), fmt.Sprintf("%T en %s", value, name.EN)} {
				if other, ok := taken[key]; ok {
					t.Errorf("%v and %v have the same name: %s", value, other, key)
				}
				taken[key] = value
			}
		}
	}
	files, _ := filepath.Glob("../../../tx/*.pb.go")
	constant, found := regexp.MustCompile(`(?m)^\t(\w+) +([A-Z]\w+) = (\d+)\r?$`), 0
	for _, file := range append(files, "../../../tx/right.go") {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range constant.FindAllStringSubmatch(string(source), -1) {
			if m[2] == "Reason" || m[1] == "AllRights" || strings.HasSuffix(m[1], "Unspecified") {
				continue
			}
			if found++; !named["tx."+m[2]+" "+m[3]] {
				t.Errorf("tx.%s has no name: add it to values.go, or a role to internal/rolename", m[1])
			}
		}
	}
	if found < len(named) {
		t.Errorf("found %d values in the sources, but %d have names", found, len(named))
	}
}

func TestOf(t *testing.T) {
	for value, want := range map[any]Text{
		tx.Steel:                       {ZH: "钢铁", EN: "Steel"},
		tx.SectorUnspecified:           {ZH: "未指明", EN: "Unspecified"},
		tx.Sector(99):                  {ZH: "99", EN: "99"},
		tx.RightPrepare | tx.RightView: {ZH: "制单、查看", EN: "Prepare, view"},
		false:                          {ZH: "否", EN: "No"},
		Province:                       {ZH: "省级主管部门", EN: "Province"},
	} {
		if got := Label(value); got != want {
			t.Errorf("%v: got %v, want %v", value, got, want)
		}
	}
}
