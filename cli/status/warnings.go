package status

import (
	"fmt"
	"slices"
	"strings"

	"carbonledger/cli/exit"
	"carbonledger/cli/output"
	"carbonledger/internal/warning"
	"carbonledger/node/api"
)

// warningsOf are the warnings of one node. A node of an earlier release reports none, but its status shows old programs.
func warningsOf(s *api.StatusResponse) (all []warning.Warning) {
	for _, w := range s.Warnings {
		all = append(all, warning.Warning{Kind: w.Kind, Subject: w.Subject, Critical: w.Critical, Text: w.Text, Remedy: w.Remedy})
	}
	if len(all) > 0 {
		return all
	}
	var programs []warning.Program
	for _, p := range Programs(s) {
		programs = append(programs, warning.Program{Validator: p.Name, Voter: p.Voter, Version: p.Known.Version})
	}
	return warning.OldPrograms(&s.Head, programs)
}

// networkWarnings merges the warnings of the nodes that are ready, or of all if none is. Each condition appears once,
// critical ones first. What a node says about its own machine counts even if it is not ready.
func networkWarnings(answers []nodeAnswer) (merged []warning.Warning) {
	anyReady := slices.ContainsFunc(answers, nodeAnswer.serves)
	var all []warning.Warning
	for _, a := range answers {
		if a.err != nil {
			continue
		}
		for _, w := range warningsOf(a.status) {
			if a.serves() || !anyReady || w.Kind == warning.KindStalled || w.Kind == warning.KindSnapshot {
				all = append(all, w)
			}
		}
	}
	warning.Sort(all)
	for _, w := range all {
		if !slices.ContainsFunc(merged, w.Same) {
			merged = append(merged, w)
		}
	}
	return merged
}

// warningVerdict fails with the first warning that is not of an ignored kind.
func warningVerdict(answers []nodeAnswer, ignored []string) error {
	for _, w := range networkWarnings(answers) {
		if warning.Concerns(w.Kind) == warning.ConcernsUnknown {
			return fmt.Errorf("%s; this program does not know the kind %q: check with the release that the node runs", w, w.Kind)
		}
		if !slices.Contains(ignored, w.Kind) {
			return fmt.Errorf("%s; to check everything else, add --ignore %s", w, w.Kind)
		}
	}
	return nil
}

// exemptKinds are the kinds of warning that do not fail --check.
func exemptKinds(ignored []string, strict bool) []string {
	return slices.DeleteFunc(warning.Kinds(), func(kind string) bool {
		return !slices.Contains(ignored, kind) && (strict || warning.Concerns(kind) != warning.ConcernsBusiness)
	})
}

func checkIgnored(kinds []string, check bool) error {
	if len(kinds) > 0 && !check {
		return exit.Usage(fmt.Errorf("--ignore %s changes only the result of --check: add --check", kinds[0]))
	}
	for _, kind := range kinds {
		if !slices.Contains(warning.Kinds(), kind) {
			return exit.Usage(fmt.Errorf("--ignore %q: use one of %s", kind, strings.Join(warning.Kinds(), ", ")))
		}
	}
	return nil
}

func warningRecords(all []warning.Warning) []output.Record {
	records := []output.Record{}
	for _, w := range all {
		r := output.Record{}
		r.Add("kind", w.Kind)
		r.Add("subject", w.Subject)
		r.Add("severity", w.Severity())
		r.Add("text", w.Text)
		r.Add("remedy", w.Remedy)
		r.Add("concerns", warning.Concerns(w.Kind))
		records = append(records, r)
	}
	return records
}
