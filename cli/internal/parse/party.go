package parse

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"carbonledger/internal/bilingual"
	"carbonledger/internal/sector"
	"carbonledger/tx"
)

var (
	accountID   = regexp.MustCompile(`^[A-Za-z0-9-]{1,24}$`)
	roundedCode = regexp.MustCompile(`^\d(\.\d+[eE]\+?|[eE]\+)\d+$`)
)

// ErrRounded is wrapped by the error for a code such as 9.142E+17.
var ErrRounded = bilingual.Errorf("已被表格软件改写为科学计数法，请将该列设为文本后重新填写",
	"a spreadsheet rounded it to scientific notation; format the column as text and enter it again")

func errRounded(s string) error {
	return bilingual.Errorf("%s不是有效代码：%w", "%s is not a valid code: %w", Quote(s), ErrRounded)
}

// CreditCode reads a unified social credit code (GB 32100-2015) in any case and with spaces or hyphens, and verifies
// its check character.
func CreditCode(s string) (string, error) {
	text := strings.TrimPrefix(Fold(s), "'") // a spreadsheet keeps the apostrophe that protects the code in a CSV file
	if roundedCode.MatchString(text) {
		return "", errRounded(s)
	}
	code := strings.ToUpper(without(text, func(r rune) bool { return unicode.IsSpace(r) || r == '-' }))
	var cause bilingual.Text
	switch {
	case tx.ValidUSCC(code):
		return code, nil
	case len([]rune(code)) != 18:
		cause = bilingual.New("应为18位，实为%d位", "it has %d characters instead of 18", len([]rune(code)))
	case strings.ContainsAny(code, "IOSVZ"):
		cause = bilingual.New("代码不含I、O、S、V、Z，请核对营业执照",
			"codes never contain I, O, S, V or Z; compare it with the business licence")
	case allDigits(code) && strings.HasSuffix(code, "000"):
		cause = bilingual.New("校验位错误，可能已被表格软件舍入，请将该列设为文本后重新填写",
			"its check character is wrong, and a spreadsheet may have rounded it; format the column as text and enter it again")
	default:
		cause = bilingual.New("校验位错误，请核对营业执照",
			"its check character is wrong; compare it with the business licence")
	}
	return "", bilingual.Errorf("%s不是有效的统一社会信用代码：%s",
		"%s is not a valid unified social credit code: %s", Quote(s), cause)
}

// Party reads an account id, or a credit code in its place. Only the ledger knows which account has a code: see
// Directory.
func Party(s string) (string, error) {
	text := Fold(s)
	if accountID.MatchString(text) {
		return text, nil
	}
	if code, err := CreditCode(text); err == nil {
		return code, nil
	}
	if roundedCode.MatchString(text) {
		return "", errRounded(s)
	}
	return "", bilingual.Errorf("%s不是账户标识，请填写账户标识或统一社会信用代码，不要填写名称",
		"%s is not an account id: use the id (up to 24 letters, digits and hyphens) or the credit code, not the name",
		Quote(s))
}

// Sector reads a sector's English or Chinese name, or its industry code of GB/T 4754.
func Sector(s string) (tx.Sector, error) {
	key := strings.TrimSuffix(Key(s), "行业")
	var names []string
	for _, row := range sector.All() {
		words := append(strings.Fields(row.Aliases), row.Name, row.English(), row.Chinese)
		if slices.ContainsFunc(words, func(word string) bool { return Key(word) == key }) {
			return row.ID, nil
		}
		names = append(names, row.Chinese)
	}
	choices := bilingual.Pair(strings.Join(names, "、"), sector.Choices(sector.All())+" ("+strings.Join(names, ", ")+")")
	return 0, bilingual.Errorf("%s不是行业，可选：%s", "%s is not a sector: use %s", Quote(s), choices)
}

// Sectors reads a List of sectors, the main one first. An empty list has none.
func Sectors(s string) (first tx.Sector, more []tx.Sector, err error) {
	for i, name := range List(s) {
		sector, err := Sector(name)
		switch {
		case err != nil:
			return 0, nil, err
		case i == 0:
			first = sector
		default:
			more = append(more, sector)
		}
	}
	return first, more, nil
}

// provinces are pairs of the short Chinese name and the English name. The corps precedes Xinjiang, whose name
// begins its own.
var provinces = strings.Split("新疆生产建设兵团:XPCC,北京:Beijing,天津:Tianjin,河北:Hebei,山西:Shanxi,内蒙古:Inner Mongolia,"+
	"辽宁:Liaoning,吉林:Jilin,黑龙江:Heilongjiang,上海:Shanghai,江苏:Jiangsu,浙江:Zhejiang,安徽:Anhui,福建:Fujian,"+
	"江西:Jiangxi,山东:Shandong,河南:Henan,湖北:Hubei,湖南:Hunan,广东:Guangdong,广西:Guangxi,海南:Hainan,"+
	"重庆:Chongqing,四川:Sichuan,贵州:Guizhou,云南:Yunnan,西藏:Tibet,陕西:Shaanxi,甘肃:Gansu,青海:Qinghai,"+
	"宁夏:Ningxia,新疆:Xinjiang,香港:Hong Kong,澳门:Macao,台湾:Taiwan", ",")

var provinceSuffix = regexp.MustCompile(`^(省|市|(壮族|回族|维吾尔)?自治区|特别行政区|province)?(生态环境[厅局].*|departmentof.*)?$`)

// Province returns the short Chinese name of a province that is given by its short, full or English name, or by the
// name of its department of ecology and environment.
func Province(s string) (string, bool) {
	key := Key(s)
	if key == "兵团" || key == "新疆兵团" {
		key = "xpcc"
	}
	for _, pair := range provinces {
		chinese, english, _ := strings.Cut(pair, ":")
		for _, name := range []string{chinese, Key(english)} {
			if rest, ok := strings.CutPrefix(key, name); ok && provinceSuffix.MatchString(rest) {
				return chinese, true
			}
		}
	}
	return "", false
}

// Directory finds accounts by what people call them.
type Directory struct {
	byID    map[string]*tx.Party
	byAlias map[string][]*tx.Party
}

// NewDirectory indexes accounts. It keeps references into the slice.
func NewDirectory(parties []tx.Party) *Directory {
	d := &Directory{byID: map[string]*tx.Party{}, byAlias: map[string][]*tx.Party{}}
	for i := range parties {
		p := &parties[i]
		d.byID[p.Id] = p
		if p.USCC != "" {
			d.byAlias[p.USCC] = append(d.byAlias[p.USCC], p)
		}
		if p.Role != tx.RegionDepartment || p.ClosedHeight != 0 {
			continue
		}
		province, ok := Province(p.Name)
		if !ok {
			province, ok = Province(p.Id)
		}
		if ok {
			d.byAlias[province] = append(d.byAlias[province], p)
		}
	}
	return d
}

// Find returns the account with an id or a credit code, or the department of a province. An id takes precedence.
func (d *Directory) Find(s string) (*tx.Party, error) {
	if p := d.byID[Fold(s)]; p != nil {
		return p, nil
	}
	alias, codeErr := CreditCode(s)
	if codeErr != nil {
		alias, _ = Province(s)
	}
	switch found := d.byAlias[alias]; {
	case len(found) == 1:
		return found[0], nil
	case len(found) > 1:
		return nil, bilingual.Errorf("%s同时对应账户%s和%s，请填写账户标识",
			"%s matches the accounts %s and %s: use the id", Quote(s), found[0].Id, found[1].Id)
	case alias != "":
	case len(Fold(s)) == 18 && isDigit(rune(Fold(s)[0])):
		return nil, codeErr
	default:
		if _, err := Party(s); err != nil {
			return nil, err
		}
	}
	return nil, bilingual.Errorf("%s没有对应的账户", "%s has no account", Quote(s))
}
