package state_test

import (
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"carbonledger/state"
	"carbonledger/state/internal/effect"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// asked counts, for each operation, how often testdata/rules shows each reason, whether it comes from the operation's
// own rule or from its row of the table.
type asked map[string]map[tx.Reason]int

func (a asked) count(operation string, r tx.Reason) {
	if a[operation] == nil {
		a[operation] = map[tx.Reason]int{}
	}
	a[operation][r]++
}

// note counts a block's receipts: those that left a record reached an operation.
func (a asked) note(s *script, block []byte, receipts []tx.Receipt) {
	v, err := s.ledger.View()
	s.must(err)
	defer func() { s.must(v.Close()) }()
	b, ok := tx.DecodeBlock(block, v.Head().Height)
	if !ok {
		return
	}
	for i := range receipts {
		d, err := tx.Decode(b.Transactions[i])
		if err != nil || len(receipts[i].Id) != 32 {
			continue
		}
		if _, stored, err := v.Receipt(tx.ID(receipts[i].Id)); !stored || err != nil || receipts[i].Reason == tx.Expired {
			continue
		}
		for k := range d.Body.Operations {
			o := &d.Body.Operations[k]
			switch {
			case receipts[i].Reason == tx.Accepted:
				a.count(o.Name(), tx.Accepted)
				if p := o.GetPrepare(); p != nil {
					s.prepared[string(receipts[i].Id)] = p.Operations
				}
			case receipts[i].Operation == uint32(k) && !strings.HasSuffix(receipts[i].Subject, state.UndatedOnly): // of the frame
				a.count(refuser(s, o, receipts[i].Subject), receipts[i].Reason)
			}
		}
	}
}

// refuser returns the operation to which a rejection belongs: the approval itself, or the prepared operation that the
// subject names.
func refuser(s *script, o *tx.Operation, subject string) string {
	var n int
	if a := o.GetApprove(); a != nil {
		inner := s.prepared[string(a.Prepared)]
		if _, err := fmt.Sscanf(subject, "prepared operation %d:", &n); err == nil && n < len(inner) {
			return inner[n].Name()
		}
	}
	return o.Name()
}

// frameOf returns the reasons for which the frame can reject an operation, according to its row of the table.
func frameOf(r *state.Rule) []tx.Reason {
	var all []tx.Reason
	if !r.Opening {
		all = append(all, tx.OpeningIncomplete)
	}
	if r.Roles != nil {
		all = append(all, tx.WrongRole)
	}
	if r.Right != tx.AllRights { // any key has one of them
		all = append(all, tx.MissingRight)
	}
	return append(all, tx.SamePerson, tx.MissingSecondPerson)
}

// cells returns the outcomes that a row of the table promises: acceptance, and each of its reasons once.
func cells(r *state.Rule) []tx.Reason {
	all := append([]tx.Reason{tx.Accepted}, frameOf(r)...)
	for _, reason := range r.Reasons {
		if !slices.Contains(all, reason) {
			all = append(all, reason)
		}
	}
	return all
}

// check verifies that the tests show every reason that the table lists for each operation, and no other. It prints the
// counts by operation and reason.
func (a asked) check(t *testing.T) {
	t.Helper()
	var table strings.Builder
	named := map[string]bool{}
	for _, r := range state.Rules() {
		named[r.Operation] = true
		fmt.Fprintf(&table, "%s:", r.Operation)
		for _, reason := range cells(&r) {
			n := a[r.Operation][reason]
			fmt.Fprintf(&table, " %s:%d", reason, n)
			if n == 0 {
				t.Errorf("no test shows %s of %s", reason, r.Operation)
			}
		}
		table.WriteString("\n")
		for _, reason := range tx.Reasons() {
			if n := a[r.Operation][reason]; n > 0 && !slices.Contains(cells(&r), reason) {
				t.Errorf("%s answered %s %d times, and its row of the table lacks it", r.Operation, reason, n)
			}
		}
	}
	t.Logf("operations and reasons, with how often each was given\n%s", &table)
	for operation := range a {
		if !named[operation] {
			t.Errorf("the table lacks %s", operation)
		}
	}
}

// roleNames has each role's English and Chinese names, for the documentation.
var roleNames = map[tx.Role][2]string{
	tx.Ministry: {"ministry", "生态环境部"}, tx.RegionDepartment: {"province", "省级主管部门"},
	tx.Registry: {"registry", "注册登记机构"}, tx.Exchange: {"exchange", "交易机构"},
	tx.SettlementBank: {"settlement bank", "结算银行"}, tx.KeyEmittingEntity: {"company", "重点排放单位"},
	tx.Auditor: {"auditor", "审计人"}, tx.Timekeeper: {"timekeeper (script clock only)", "时钟设定人（仅限脚本时钟）"},
	tx.CCERRegistry: {"CCER registry", "温室气体自愿减排注册登记机构"}, tx.CCERExchange: {"CCER exchange", "温室气体自愿减排交易机构"},
	tx.VerificationBody: {"verification body", "核查机构"}, tx.Court: {"court", "人民法院"}, tx.OtherInstitution: {"other institution", "其他交易主体"},
	tx.CCERParticipant: {"CCER participant", "自愿减排市场参与方"}, tx.MarketRegulator: {"market regulator", "市场监管部门"},
	tx.CertificateCentre: {"green certificate centre", "绿证核发机构"},
	tx.CityDepartment:    {"city department", "市级生态环境主管部门"},
}

func roleList(roles []tx.Role) string {
	var names []string
	for _, r := range roles {
		names = append(names, roleNames[r][0])
	}
	return strings.Join(names, ", ")
}

// rightTexts say what the rights of keys are for.
var rightTexts = []struct {
	right tx.Right
	text  string
}{
	{tx.RightPrepare, "submitting and preparing operations"},
	{tx.RightApprove, "signing as an additional person, and approving prepared transactions"},
	{tx.RightTrade, "signing orders and trades"},
	{tx.RightTreasury, "recording deposits and withdrawals"},
	{tx.RightView, "reading the party's data"},
}

// keyRules need as many persons as a party's strictest operation.
var keyRules = []string{"AddKey", "RevokeKey", "SetPolicy", "SetKeyLimit", "SetKeyRights"}

func personsText(r *state.Rule) string {
	if slices.Contains(keyRules, r.Operation) {
		return "as many as the party's strictest operation needs"
	}
	if r.InstitutionPairSince != 0 {
		return fmt.Sprintf("%d; from version %d on, 2 for an institution", r.Persons, r.InstitutionPairSince)
	}
	return fmt.Sprint(r.Persons)
}

// anyParty are the operations for which the table names no roles.
func anyParty() (all []string) {
	for _, r := range state.Rules() {
		if r.Roles == nil && r.Operation != "OpenAccount" {
			all = append(all, r.Operation)
		}
	}
	return all
}

// effectsSection lists the operations of each effect that a policy follows.
func effectsSection() string {
	text := "## Effects\n\nFrom version 3 on, a policy or a `persons.*` parameter that names an operation " +
		"applies to every operation with the same effect.\n" +
		"The effects \"unique\" and \"withdraw a request\" link no operations.\n" +
		"Holders are companies, other institutions and CCER participants.\n\n| Effect | Applies to | Operations |\n|---|---|---|\n"
	for _, e := range effect.All() {
		var binds, operations []string
		if e.Binding(tx.KeyEmittingEntity) != 0 {
			binds = append(binds, "holders")
		}
		if e.Binding(tx.Registry) != 0 {
			binds = append(binds, "non-holders")
		}
		for _, r := range state.Rules() {
			if r.Effects&e != 0 {
				operations = append(operations, r.Operation)
			}
		}
		if binds != nil {
			text += fmt.Sprintf("| %s | %s | %s |\n", e, strings.Join(binds, ", "), strings.Join(operations, ", "))
		}
	}
	return text
}

// plainValues rewords Parameter.Takes for the manual. The tables of released versions pin the original texts.
var plainValues = strings.NewReplacer(
	"a whole number such as 100000", "a whole number",
	" with terms up to 10000", "; numerator and denominator at most 10000",
	", and no fewer than the operation asks for by itself", ", and at least the operation's own minimum",
	"off; only a network with a script clock does without second persons", "off, or on with a script clock",
	"how many of them must sign and for each its name", "the number that must sign, then each witness's name",
	", one after the other", ", in order",
	"years before a share, with spaces between", "each YEARS:SHARE, separated by spaces",
	"obligation years before vintages, with spaces between", "each YEARS:VINTAGES, separated by spaces",
	"power, steel, cement and aluminium with spaces between", "any of power, steel, cement and aluminium, separated by spaces",
	"with spaces between", "separated by spaces",
)

// codeList puts each of the space-separated names in code font.
func codeList(names string) string {
	if names == "" {
		return ""
	}
	return "`" + strings.ReplaceAll(names, " ", "`, `") + "`"
}

// document writes docs/rules.md from the tables.
func document() string {
	var b strings.Builder
	say := func(format string, a ...any) { fmt.Fprintf(&b, format+"\n", a...) }
	say("# The rules\n\n" +
		"Generated from `state/` and `tx/reason.go` by `go test ./state -run RulesDocument -rewrite`. Do not edit this page.\n\n" +
		"This page lists who may do what on the ledger, its parameters and records, and the checks of each operation.\n" +
		"\"Version\" means the protocol version. The [glossary](glossary.md) defines the other terms.\n\n" +
		"Names and messages in code font keep their released wording, because certificates and programs depend on it.\n" +
		"In them, `entity` and `firm` mean a company, `region` a province, `bulk offer` a block offer, and a `CCER file` a submission.\n")
	say("## Roles\n\n| Role | 角色 | Account opened by | May send |\n|---|---|---|---|")
	for _, role := range tx.Roles() {
		by := roleList(state.Openers(role))
		if by == "" {
			by = "the genesis document only"
		}
		var may []string
		for _, r := range state.Rules() {
			if slices.Contains(r.Roles, role) {
				may = append(may, r.Operation)
			}
		}
		for _, opened := range tx.Roles() {
			if slices.Contains(state.Openers(opened), role) && !slices.Contains(may, "OpenAccount") {
				may = append(may, "OpenAccount")
			}
		}
		say("| %s | %s | %s | %s |", roleNames[role][0], roleNames[role][1], by, strings.Join(append(may, "*"), ", "))
	}
	say("\n\\* Every party may also send %s, subject to the rules below.\n", strings.Join(anyParty(), ", "))
	say("Companies hold allowances and money, and trade. So do other institutions, if the parameter `other.institutions` admits them.\n" +
		"A province holds allowances that were allocated to its companies until they are released.\n")
	say("## Rights and policies\n\nA key has rights, and belongs to a person. Two keys of one person count as one person.\n\n" +
		"| Right | Allows |\n|---|---|")
	for _, right := range rightTexts {
		say("| %s | %s |", right.right, right.text)
	}
	say("\nEach operation needs a minimum number of the sender's persons. One must have the operation's right, and the others the right\n" +
		"to approve. If a second party must sign, the same minimum applies to it. The ministry can raise the number for all parties with\n" +
		"the parameter `persons.OPERATION`, and a party can raise its own with a policy (SetPolicy).\n\n" +
		"A change of keys or policies needs as many persons as the party's strictest operation, and at least two for an institution.\n" +
		"It is refused if it would leave too few persons. Either all persons sign one transaction, or one prepares it on the ledger and\n" +
		"the others approve it. A network with a script clock can waive the additional persons with the public parameter `one.person`.\n")
	say("%s", effectsSection())
	say("%s", changesSection())
	say("## Before any operation\n\nEvery transaction passes these checks, in this order. " +
		"A rejection by the last three is recorded and uses up the reference. Earlier rejections leave no record.\n\n" +
		"| Check | Reasons |\n|---|---|")
	for _, f := range []struct {
		what    string
		reasons []tx.Reason
	}{
		{"encoding and signatures", []tx.Reason{tx.Malformed, tx.TooLarge, tx.UnknownOperation, tx.NoOperations, tx.NoSignature, tx.BadReference, tx.BadSalt, tx.BadSignature, tx.BadProof}},
		{"ledger time", []tx.Reason{tx.LedgerTimeBehind}},
		{"work of the block", []tx.Reason{tx.BlockFull}},
		{"protocol version", []tx.Reason{tx.OperationNotInVersion}},
		{"network, party, keys", []tx.Reason{tx.WrongChain, tx.UnknownParty, tx.UnknownKey, tx.KeyRevoked, tx.KeyNotValid, tx.NotSignedByParty}},
		{"reference", []tx.Reason{tx.ReferenceReused}},
		{"expiry", []tx.Reason{tx.Expired}},
		{"work of the transaction", []tx.Reason{tx.WorkLimit}},
		{"after the last operation, from version 4 on: [governing keys stay renewable](institutions/accounts.md#keys-that-expire)",
			[]tx.Reason{tx.TooFewPersons}},
	} {
		var names []string
		for _, r := range f.reasons {
			names = append(names, r.String())
		}
		say("| %s | %s |", f.what, strings.Join(names, ", "))
	}
	say("\n## Parameters\n\n" +
		"A value applies from a given day, which must be neither past nor an open trading day. From version 3 on, a\n" +
		"[deadline](institutions/compliance.md#extend-a-deadline) can apply at once. Capitals in a name are a placeholder:\n" +
		"`obligation.deadline.YEAR` stands for names such as `obligation.deadline.2024`.\n\n" +
		"| Parameter | Meaning | Values | Default | Set by | Since version | Source |\n" +
		"|---|---|---|---|---|---|---|")
	for _, p := range state.Parameters() {
		by := tx.Ministry
		if p.Exchange {
			by = tx.Exchange
		}
		if p.CCERExchange {
			by = tx.CCERExchange
		}
		say("| `%s` | %s | %s | %s | %s | %d | %s |",
			p.Name, p.Means, plainValues.Replace(p.Takes()), defaults(&p), roleNames[by][0], max(1, p.Since), p.Source)
	}
	say("\n## Records\n\n" +
		"A record's key is a prefix byte, shown in hexadecimal, followed by the listed parts. A year or a day takes 4 bytes, and a number\n" +
		"or a height 8, all big-endian. A zero byte separates text parts.\n" +
		"[format.md](format.md#5-blocks-running-hash-time) specifies how records are hashed.\n\n" +
		"| Prefix | Record | Key parts | Value | In state proofs |\n" +
		"|---|---|---|---|---|")
	for _, r := range rule.Records() {
		value, proven := r.Value, ""
		if r.Message != nil {
			value = "`" + strings.TrimPrefix(fmt.Sprintf("%T", r.Message()), "*tx.") + "`"
		} else if r.Numbers != "" {
			value = "numbers: " + codeList(r.Numbers)
		}
		if r.Past == rule.KeptAndProven {
			proven = "yes"
		}
		say("| `%02x` | `%s` | %s | %s | %s |", r.Range, r.Name, codeList(r.Key), value, proven)
	}
	say("\n## Operations\n\n" +
		"The ledger first checks the opening position and the sender's role, right and persons. The operation's own checks follow,\n" +
		"in the order of its table. The operations of a transaction succeed or fail together.")
	for _, r := range state.Rules() {
		who := roleList(r.Roles)
		if who == "" {
			who = "any party, subject to the conditions above"
		}
		say("\n### %s (`%s`, `%s`)\n\n%s\n", r.Operation, r.Chinese, r.English, r.Promise)
		say("Who: %s. Right: %s. Persons: %s. Effects: %s. Since version %d. Source: %s.", who, r.Right, personsText(&r), r.Effects, r.Since, r.Source)
		if r.Preparable {
			say("Can be prepared for other persons to approve.")
		}
		if r.Opening {
			say("Allowed while the opening position is incomplete.")
		}
		say("\n| Reason, in the order checked | Message | 中文提示 |\n|---|---|---|")
		for _, reason := range cells(&r)[1:] {
			say("| %s | `%s` | `%s` |", reason, reason.Text(), reason.TextChinese())
		}
	}
	return b.String()
}

// TestRulesDocument checks that docs/rules.md matches the tables.
func TestRulesDocument(t *testing.T) {
	const path = "../docs/rules.md"
	want := document()
	if rewriteGolden() {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	have, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if string(have) != want {
		t.Errorf("%s is not what the tables say: run go test ./state -run RulesDocument -rewrite", path)
	}
	// Every operation that can be encoded is in the table, once.
	names := map[string]int{}
	for _, r := range state.Rules() {
		names[r.Operation]++
	}
	for _, w := range (*tx.Operation)(nil).XXX_OneofWrappers() {
		o := reflect.TypeOf(w).Elem().Field(0).Name
		if names[o] != 1 {
			t.Errorf("the table has %d rows for %s", names[o], o)
		}
		delete(names, o)
	}
	if len(names) > 0 {
		t.Errorf("rows of no operation: %v", names)
	}
}

// defaults describes a parameter's default values, with their start days if the default changes over time.
func defaults(p *state.Parameter) string {
	text := p.Default
	for _, later := range p.Later {
		text += fmt.Sprintf("; from %s on %s", later.From, later.Value)
	}
	for _, r := range p.Revisions {
		text += fmt.Sprintf("; from version %d on %s", r.Since, defaults(&state.Parameter{Default: r.Default, Later: r.Later}))
	}
	return text
}
