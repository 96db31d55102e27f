package desk_test

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/internal/editionfile"
	"carbonledger/internal/longtest"
	"carbonledger/internal/methodfile"
	"carbonledger/state"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// filler gives every field of a message a value of its own. Its texts are Chinese, so any English is the page's.
type filler struct {
	t     *testing.T
	count int64
	// want has the text by which each value shows, and choices the values that show as words. Both are by path.
	want    map[string]string
	choices map[string]reflect.Value
}

func (f *filler) fill(path string, v reflect.Value) {
	f.count++
	n := 100 + f.count
	switch x := v.Addr().Interface().(type) {
	case *tx.Operation:
		*x = form.Wrap(&tx.Deposit{})
		f.fill(path, form.Message(x))
	case *tx.PublicKey:
		x.Scheme = tx.Ed25519
		f.fill(path, reflect.ValueOf(&x.Key).Elem())
	case *[]byte:
		f.fillBytes(path, x)
	case *string:
		*x = fmt.Sprintf("文本%d号", n)
		f.want[path] = *x
	case *tx.Fen:
		*x, f.want[path] = tx.Fen(n*100+7), tx.Grouped(n)+".07"
	case *tx.Day:
		*x, f.want[path] = tx.Day((2000+n)*10000+304), fmt.Sprintf("%d-03-04", 2000+n)
	case *tx.Instant:
		*x, f.want[path] = tx.Day((2000+n)*10000+506).At(61), fmt.Sprintf("%d-05-06 01:01:00", 2000+n)
	case *tx.Minute:
		*x, f.want[path] = tx.Minute(n), fmt.Sprintf("%02d:%02d", n/60, n%60)
	case *tx.Tonnes, *int64, *uint64:
		v.Set(reflect.ValueOf(7000 + n).Convert(v.Type()))
		f.want[path] = tx.Grouped(7000 + n)
	case *bool:
		*x, f.choices[path] = true, v
	default:
		_, isEnum := v.Type().MethodByName("EnumDescriptor")
		switch {
		case isEnum || strings.HasSuffix(path, ".Rights"):
			v.Set(reflect.ValueOf(1).Convert(v.Type()))
			f.choices[path] = v
		case v.Kind() == reflect.Pointer:
			v.Set(reflect.New(v.Type().Elem()))
			f.fill(path, v.Elem())
		case v.Kind() == reflect.Struct:
			for i := range v.NumField() {
				f.fill(path+"."+v.Type().Field(i).Name, v.Field(i))
			}
		case v.Kind() == reflect.Slice:
			v.Set(reflect.MakeSlice(v.Type(), 2, 2))
			for i := range v.Len() {
				f.fill(fmt.Sprint(path, i), v.Index(i))
			}
		default:
			v.Set(reflect.ValueOf(3000 + n).Convert(v.Type()))
			f.want[path] = fmt.Sprint(3000 + n)
		}
	}
}

func (f *filler) fillBytes(path string, to *[]byte) {
	var encoded interface{ Marshal() ([]byte, error) }
	sum := sha256.Sum256([]byte(path))
	switch *to = sum[:]; {
	case strings.HasSuffix(path, "Order.Body"):
		encoded = &tx.OrderBody{}
	case strings.HasSuffix(path, "BringForwardPage.Page"):
		encoded = &tx.OpeningPage{}
	case strings.HasSuffix(path, "AddEditionPage.Page"):
		f.want[path] = fmt.Sprintf("%x", sha256.Sum256(*to))
		return
	default:
		f.want[path] = fmt.Sprintf("%x", *to)
		return
	}
	choices := maps.Clone(f.choices) // those within the bytes cannot be changed afterwards
	f.fill(path, reflect.ValueOf(encoded).Elem())
	raw, err := encoded.Marshal()
	must(f.t, err)
	*to, f.choices = raw, choices
}

// mainText is the text of a page without its frame.
func mainText(html string) string {
	return shown{html: html[strings.Index(html, "<main"):strings.Index(html, "</main>")]}.text()
}

var (
	filledText = regexp.MustCompile(`文本\d+号`)
	notEnglish = regexp.MustCompile(`\p{Han}|%!`)
	latinWord  = regexp.MustCompile(`[A-Za-z][\w.-]+`)
	// nodeErrors quote why a node cannot preview a made-up transaction.
	nodeErrors = regexp.MustCompile(`(?s)<strong>(无法显示此业务的后果|未能核对监测数据序列).*?</div>`)
	// untranslatable are hashes, codes, and the abbreviations that Chinese regulations use.
	untranslatable = regexp.MustCompile(`[0-9a-f]{8,}|ed25519|SHA-256|CCER[\d-]*|CEA\d+|TLS|MWh|CMA|CNAS|V01|\bI[IV]+`)
)

// onlyChinese fails for any English in a text other than the given names.
func onlyChinese(t *testing.T, what, text string, names ...string) {
	t.Helper()
	for _, name := range names {
		text = strings.ReplaceAll(text, name, " ")
	}
	if words := latinWord.FindAllString(untranslatable.ReplaceAllString(text, " "), -1); words != nil {
		t.Errorf("%s: the Chinese page has %q", what, slices.Compact(slices.Sorted(slices.Values(words))))
	}
}

func TestSigningPageShowsEveryField(t *testing.T) {
	longtest.Slow(t)
	d := newNetwork(t, "").person("registry")
	for _, r := range state.Rules() {
		for count := 1; count <= 2; count++ { // as a list of facts, and as a table
			f := &filler{t: t, want: map[string]string{}, choices: map[string]reflect.Value{}}
			var body tx.Body
			for field, value := range reflect.ValueOf(&body).Elem().Fields() {
				if field.Name != "Operations" {
					f.fill(field.Name, value)
				}
			}
			for i := range count {
				op, message := tx.NewOperation(r.Operation)
				f.fill(fmt.Sprint(i, r.Operation), message)
				body.Operations = append(body.Operations, op)
			}
			for _, l := range []page.Language{page.Chinese, page.English} {
				html := d.signingPage(l, body)
				text := mainText(html)
				contains(t, text, l.T("核对并签名", "Check and sign"))
				for path, want := range f.want {
					if !strings.Contains(text, want) {
						t.Errorf("%s (%s) is missing from:\n%s", path, want, text)
					}
				}
				for path, v := range f.choices {
					was, other := v.Interface(), any(2)
					if was == true {
						other = false
					}
					if v.Set(reflect.ValueOf(other).Convert(v.Type())); mainText(d.signingPage(l, body)) == text {
						t.Errorf("%s: %v and %v look the same in %s", path, was, other, l)
					}
					v.Set(reflect.ValueOf(was))
				}
				if l == page.Chinese {
					onlyChinese(t, r.Operation, mainText(nodeErrors.ReplaceAllString(html, "")))
				} else if notEnglish.MatchString(filledText.ReplaceAllString(text, "")) {
					t.Errorf("%s: the English page has Chinese, or lacks a value:\n%s", r.Operation, text)
				}
			}
		}
	}
}

// filedValues has a value for each word of each field that a company files in a form, and in the items of its lists.
func filedValues(e *edition.Edition, f *tx.EditionForm) (all []tx.FiledValue) {
	for _, item := range append(emissionname.Items(e, f), "") {
		inner, parts := f, strings.Split(item, ".")
		for i := 0; i+1 < len(parts); i += 2 {
			inner = e.Form(inner.Fields[slices.IndexFunc(inner.Fields, func(f tx.EditionField) bool { return f.Id == parts[i] })].Items)
		}
		for _, field := range inner.Fields {
			if field.Origin >= tx.OriginStated && field.Type != tx.ListField && !slices.Contains(inner.Key, field.Id) {
				for _, value := range append(slices.Clone(field.Words), "12.5") {
					all = append(all, tx.FiledValue{Field: strings.TrimPrefix(item+"."+emissionname.ID(&field), "."), Value: value})
				}
			}
		}
	}
	return all
}

func TestSigningPageNamesRealIdentifiers(t *testing.T) {
	longtest.Slow(t)
	n := newNetwork(t, "one.person=on")
	n.run("ministry emission edition publish --year 2025 --document E-1", "registry account change entity-1 --name 东湖热电 --document N")
	d := n.person("entity-1")
	check := func(message any, parts ...string) {
		t.Helper()
		op := form.Wrap(message)
		text := mainText(d.signingPage(page.Chinese, tx.Body{Party: "entity-1", Operations: []tx.Operation{op}}))
		contains(t, text, parts...)
		onlyChinese(t, op.Name(), text, "entity-1")
	}

	content, err := editionfile.Build(editionfile.Bundled(), 2025)
	must(t, err)
	e, err := edition.Compile(content)
	must(t, err)
	check(&tx.FileEvidence{Year: 2025, Month: 8, Readings: []tx.Reading{{Field: "fuels.bituminous.amount", Value: "104280"}}},
		"提交月度存证：东湖热电", "烟煤燃料消耗量 104,280吨")
	for _, sector := range []tx.Sector{tx.Steel, tx.Cement, tx.Aluminium, tx.Power} {
		n.submit("registry", "registry region", &tx.ChangeAccount{Party: "entity-1", Sector: sector, Document: sector.String()})
		facility, month, year := e.Forms(sector)
		plan, evidence, verification := &tx.FilePlan{Year: 2025}, &tx.FileEvidence{Year: 2025, Month: 1}, &tx.SubmitVerification{Year: 2025}
		for _, p := range e.Parameters([]tx.Sector{sector}) {
			plan.Items = append(plan.Items, tx.PlanItem{Parameter: p.Id, Method: "measured"})
		}
		for _, v := range filedValues(e, month) {
			evidence.Readings = append(evidence.Readings, tx.Reading{Field: v.Field, Value: v.Value})
			verification.Corrections = append(verification.Corrections, tx.ValueCorrection{Month: 1, Field: v.Field, Value: v.Value})
		}
		for _, v := range filedValues(e, facility) {
			verification.Corrections = append(verification.Corrections, tx.ValueCorrection{Field: "facility." + v.Field, Value: v.Value})
		}
		evidence.Readings[0].Facts = filedValues(e, e.Form("value"))
		check(&tx.SetFacility{Year: 2025, Sector: sector, Values: filedValues(e, facility)}, "12.5")
		check(&tx.FileReport{Year: 2025, Facilities: []tx.FacilityValues{{Values: filedValues(e, year)}}})
		check(plan, "实测")
		check(evidence, "12.5")
		check(verification, "全年")
	}

	for _, m := range methodfile.Bundled().Methodologies {
		m.TextSha256 = make([]byte, sha256.Size)
		n.submit("ministry", "ministry", &m)
		project := &tx.PublishProject{Methodology: m.Code, Version: m.Version, Grid: "east"}
		for _, in := range slices.Concat(m.Inputs, m.Limits.Sizes) {
			if in.Source != tx.ConstantInput && in.Source != tx.GridInput {
				project.Facts = append(project.Facts, tx.MonitoredValue{Name: in.Name, Value: "36"})
			}
		}
		check(project, m.ChineseName, "华东")
	}

	family := strings.NewReplacer("OPERATION", "Surrender", "INSTRUMENT", "CEA23", "YEAR", "2025",
		"DAY", "2025-03-31", "REGION", "entity-1")
	for _, p := range state.Parameters() {
		check(&tx.SetParameter{Name: family.Replace(p.Name), Value: p.Default})
	}
	check(&tx.SetPolicy{Operation: "Surrender", Persons: 2}, "业务 配额清缴申请")
	n.addKey("entity-1", "李伟", "all")
	policy := mainText(d.previewPage("entity-1", page.Chinese, form.Wrap(&tx.SetPolicy{Operation: "Surrender", Persons: 2})))
	contains(t, policy, "须签署人数：配额清缴申请 账本规定的最低人数 2")
	policy, _, _ = strings.Cut(policy, "技术信息")
	onlyChinese(t, "the figures of a policy", policy, "entity-1")
}
