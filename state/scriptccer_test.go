package state_test

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"carbonledger/internal/methodfile"
	"carbonledger/internal/methodfile/widest"
	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// repeated expands "3x operation" into three operations, in which {n} counts from 1 and {day} from 2 January 2021.
func repeated(operation string) (all []string) {
	count, rest, _ := strings.Cut(operation, "x ")
	n, err := strconv.Atoi(count)
	if err != nil {
		return []string{operation}
	}
	day := tx.Day(2021_01_01)
	for i := range n {
		day = day.Next()
		all = append(all, strings.NewReplacer("{n}", fmt.Sprint(i+1), "{day}", fmt.Sprint(int(day))).Replace(rest))
	}
	return all
}

// ccerDefaults fills in what the lines of CCER stories leave out: hashes, a bundled methodology (like=CODE), and the
// details of a project. An empty value, such as design-sha256=, clears a field. A methodology has the widest limits,
// unless limits=bundled or limits=none is given.
func (s *script) ccerDefaults(message any, given map[string]string) {
	switch o := message.(type) {
	case *tx.PublishMethodology:
		bundled, err := methodfile.Bundled().Find(given["like"])
		s.must(err)
		*o = *bundled
		o.From = s.f.Start.Day()
		if name, ok := given["certificate-input"]; ok { // in other texts an underscore stands for a space
			o.CertificateInput = name
		}
		s.chooseLimits(o, given)
		delete(given, "like")
		delete(given, "certificate-input")
	case *tx.SetMethodologyLimits:
		bundled, err := methodfile.Bundled().Find(given["like"])
		s.must(err)
		s.chooseLimits(bundled, given)
		*o = tx.SetMethodologyLimits{Code: bundled.Code, Version: bundled.Version, Limits: bundled.Limits}
		if holds, ok := given["holds"]; ok {
			o.Limits.Checks[0].Holds = holds
		}
		delete(given, "like")
		delete(given, "holds")
	case *tx.ReviewFile:
		o.Accept = given["accept"]
		delete(given, "accept")
	case *tx.CorrectProject:
		o.Accept = given["accept"]
		delete(given, "accept")
		return
	case *tx.PublishProject:
		*o = tx.PublishProject{
			Name: "Project", Version: "V01", Region: "hubei", Body: "b1", Built: 2019_12_20, CreditingFrom: 2020_01_01, CreditingUntil: 2029_12_31,
		}
	case *tx.PublishReport, *tx.CommentFile, *tx.AnswerComment, *tx.AttestFile, *tx.ApplyFile:
	default:
		return
	}
	fields := reflect.ValueOf(message).Elem()
	for i := range fields.NumField() {
		if strings.HasSuffix(fields.Type().Field(i).Name, "Sha256") {
			fields.Field(i).SetBytes(slices.Repeat([]byte{byte(i)}, 32))
		}
	}
}

func (s *script) chooseLimits(o *tx.PublishMethodology, given map[string]string) {
	switch given["limits"] {
	case "":
		widest.Limit(o, s.ledger.Head().ProtocolVersion)
	case "none":
		o.Limits = nil
	}
	delete(given, "limits")
}

// setCCERField reads the lists of the voluntary market: values as NAME:VALUE,…, years as YEAR/VALUES|… and steps as
// NAME:FORMULA,…. The value "tonnes" is a year's attested tonnes.
func setCCERField(field any, text string) bool {
	values := func(text string) (all []tx.MonitoredValue) {
		for pair := range strings.SplitSeq(text, ",") {
			if name, value, ok := strings.Cut(pair, ":"); ok {
				all = append(all, tx.MonitoredValue{Name: name, Value: value})
			}
		}
		return all
	}
	switch to := field.(type) {
	case *[]tx.MonitoredValue:
		*to = values(text)
	case *[]tx.MonitoredYear:
		for part := range strings.SplitSeq(text, "|") {
			year, rest, _ := strings.Cut(part, "/")
			y := tx.MonitoredYear{Year: tx.Year(whole(year)), Values: values(rest)}
			if len(y.Values) > 0 && y.Values[0].Name == "tonnes" {
				y.Tonnes, y.Values = tx.Tonnes(whole(y.Values[0].Value)), y.Values[1:]
			}
			*to = append(*to, y)
		}
	case *[]tx.MethodologyStep:
		*to = nil
		for _, v := range values(text) {
			*to = append(*to, tx.MethodologyStep{Name: v.Name, Formula: v.Value})
		}
	case *[]string:
		*to = strings.Split(text, ",")
	default:
		return false
	}
	return true
}

// showProject prints a project, its files, its owner's debt and its public corrections.
func (s *script) showProject(v *state.View, number tx.ProjectNumber) string {
	p, _, err := v.CCER().Project(number)
	s.must(err)
	text := fmt.Sprintf("owner %s after %v: issued %d, compensation %d, unpaid %d\n", p.Owner, p.FormerOwners, p.Issued, p.Ordered, p.Owed)
	for _, f := range simList(v.CCER().Files(number, "", tx.NobodysTurn, false, "", simPage)) {
		text += fmt.Sprintf("%s of %s: %s, %d t\n", f.Name(), f.Owner, f.State, f.Tonnes)
		if f.Series != nil {
			text += "series " + f.Series.Name + "\n"
		}
	}
	for _, o := range simList(v.CCER().Sanctions("", simPage)) {
		if o.Owed > 0 {
			text += fmt.Sprintf("%s owes %d t by %s\n", o.Owner, o.Owed, o.Deadline)
		}
	}
	records := []byte{rule.RangeOf[tx.CorrectionRecord]()}
	v.CCER().Scan(records, records, func(value []byte) bool {
		var r tx.CorrectionRecord
		if rule.Decode(value, &r); r.Subject == number.String() {
			text += r.Kind + " " + r.Document
			for _, c := range r.Changes {
				text += fmt.Sprintf("; %s %q to %q", c.Name, c.Before, c.After)
			}
			text += "\n"
		}
		return true
	})
	return text
}
