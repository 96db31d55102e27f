package term

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/state"
	"carbonledger/tx"
)

// synonyms are patterns of rejected words, by the word to use instead. docs/glossary.md lists them too.
var synonyms = map[string]string{
	"company":              `\b(firms?|entity|entities|enterprises?)\b`,
	"province":             `\b(regions?|provincial departments?)\b`,
	"registry":             `\bregistration institution`,
	"exchange":             `\btrading institution`,
	"verification body":    `\bverifiers?\b`,
	"block trade or offer": `\bbulk (trad|offer|agreement|price)`,
	"the ledger":           `\bthe register\b`,
	"practice network":     `\bnetwork for show`,
	"单位":                   `企业|控排单位`,
	"省级主管部门":               `省级生态环境主管部门|省厅`,
	"注册登记机构":               `注登机构`,
	"交易机构":                 `交易所`,
	"核查机构":                 `核查技术服务机构`,
	"登记持仓":                 `登记可用|登记账户`,
	"交易持仓":                 `交易可用|交易账户`,
	"账本":                   `登记簿|帐本`,
	"账户":                   `帐户`,
	"收市":                   `闭市`,
	"文号":                   `文件号`,
	"品种":                   `配额品种`,
	"抵销":                   `抵消`,
	"强制履约":                 `强制清缴`,
	"强制恢复":                 `重新奠基`,
	"租约":                   `租期`,
	"公众网站":                 `公开网站`,
	"见证方":                  `见证人`,
	"业务流水号":                `参考号`,
	"领导节点":                 `领导者|主节点`,
	"记入账本":                 `上链`,
	"练习网络":                 `演示网络|演练网络`,
	"交收失败":                 `交收异常`,
	"收回":                   `扣回`,
	"复核申请":                 `异议材料`,
	"期初建账":                 `期初结转`,
}

const literal = `"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|` + "`[^`]*`"

var (
	// A text is a Chinese literal with the literals that follow it, in Go, a template or a script, or any Text{...}.
	texts = regexp.MustCompile(`(?:"[^"\n]*\p{Han}[^"\n]*"|'[^'"\n]*\p{Han}[^'\n]*'|` + "`[^`\"\\n]*\\p{Han}[^`\\n]*`" +
		`)(?:[\s,+]+(?:EN: )?(?:` + literal + `))+|Text\{(?:[\s,+]*(?:(?:ZH|EN): )?(?:` + literal + `))+`)
	// Identifiers and phrases in which a rejected word has another meaning.
	exempt = regexp.MustCompile(`\$\{[^}]*\}|\{Entity\}|--\w+|\w+-\d|\w+=|\.REGION|columns? entity|[Gg]rid region|register of|` +
		`企业(层级|自愿抵销)|交易所[需在得涉列]`)
)

func rejected(text string) (problems []string) {
	text = strings.ToLower(exempt.ReplaceAllString(text, " "))
	for word, pattern := range patterns {
		if found := pattern.FindString(text); found != "" {
			problems = append(problems, word+" instead of "+found)
		}
	}
	return problems
}

var patterns = func() map[string]*regexp.Regexp {
	all := map[string]*regexp.Regexp{}
	for word, pattern := range synonyms {
		all[word] = regexp.MustCompile(pattern)
	}
	return all
}()

func TestNoTextUsesARejectedSynonym(t *testing.T) {
	for source, want := range map[string]int{
		"v.T(\"单位\",\n\"All \"+\n`Firms`)": 1, `{{t "企业" "Entity"}}`: 2, `t('闭市', 'Close')`: 1, `v.T("确认", "Confirm entity-1", firm)`: 0,
		`{ZH: "企业", EN: "Entity"}`: 2, `Text{EN: "Entity", ZH: "企业"}`: 2,
	} {
		if got := rejected(texts.FindString(source)); len(got) != want {
			t.Errorf("%s: found %q, want %d problems", source, got, want)
		}
	}
	for dir, least := range map[string]int{".": 200, "../desk": 500, "../../web": 200, "../pitfall": 30, "../remedy": 30} {
		checked := 0
		err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !slices.Contains([]string{".go", ".html", ".js"}, filepath.Ext(path)) || strings.HasSuffix(path, "_test.go") {
				return err
			}
			if path == "ledger.go" { // it lists the words to replace, and TestLedgerTextsAreReworded checks its results
				return nil
			}
			source, err := os.ReadFile(path)
			for _, text := range texts.FindAllString(string(source), -1) {
				checked++
				for _, problem := range rejected(text) {
					t.Errorf("%s: write %s in %s", path, problem, text)
				}
			}
			return err
		})
		if err != nil || checked < least {
			t.Errorf("%s: checked %d texts: %v", dir, checked, err)
		}
	}
}

func TestLedgerTextsAreReworded(t *testing.T) {
	var all []Text
	for _, r := range state.Rules() {
		all = append(all, FromLedger(r.Chinese, r.English))
	}
	for number := range tx.Reason(2000) {
		all = append(all, Of(number))
	}
	for _, text := range all {
		if problems := rejected(text.ZH + " " + text.EN); len(problems) > 0 {
			t.Errorf("write %s in %v", problems, text)
		}
	}
	if got := Of(tx.KeyRevoked).ZH; got != "签名密钥已被撤销" {
		t.Errorf("a revoked key is refused with %s", got)
	}
}
