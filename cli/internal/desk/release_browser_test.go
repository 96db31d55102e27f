package desk_test

import (
	"os"
	"testing"
)

func TestHeldAllowancesInABrowser(t *testing.T) {
	b, n := newBrowser(t), confirmedYear(t)
	n.run("region emission draw-table --ready --year 2025 --stage final --document T-1",
		"registry emission issue-table 1 --year 2025"+n.cosign("region"))
	axe, err := os.ReadFile(axeFile)
	must(t, err)
	b.at(n.person("entity-1")).click("中文").shows("比报告多").inspect(string(axe), t.ArtifactDir(), "objection")
	b.at(n.person("registry")).click("中文", "配额分配", "Region代持的配额").inspect(string(axe), t.ArtifactDir(), "held")
	b.click("按表格释放配额").inspect(string(axe), t.ArtifactDir(), "releases")
}
