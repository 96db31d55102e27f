package compare

import (
	"reflect"

	"carbonledger/internal/fileref"
	"carbonledger/tx"
)

// Year holds the newest version of each record of a firm's data year.
type Year struct {
	Firm string
	Year tx.Year
	// Records is nil for a firm that is not enrolled.
	Records  *tx.EmissionYear
	Evidence []tx.Evidence
	Findings []tx.Finding
	// Results are the recorded results of verification.
	Results []tx.Verification
}

// Files returns the files that the records name. Those of the firm have it as their sender, also after a merger.
func (y Year) Files() (all []File) {
	// Each record is turned back into its operation, so that fileref alone decides what it is called.
	seen := map[string]bool{}
	add := func(sender string, message any) {
		operation, fields := tx.NewOperation(reflect.TypeOf(message).Name())
		fields.Set(reflect.ValueOf(message))
		for _, ref := range fileref.Named(sender, &operation, nil) {
			if ref.Name != "" || !seen[ref.SHA256] {
				all, seen[ref.SHA256] = append(all, File{Ref: ref}), true
			}
		}
	}
	add(y.Firm, tx.FilePlan{Year: y.Year, File: y.Records.GetPlan().GetFile()})
	add(y.Firm, tx.FileReport{Year: y.Year, File: y.Records.GetReport().GetFiling().File})
	for _, v := range y.Records.GetVerifications() {
		add(v.Body, tx.SubmitVerification{Entity: y.Firm, Year: y.Year, File: v.File})
		add(y.Firm, tx.FileObjection{Year: y.Year, Files: v.Objection.GetFiles()})
	}
	for _, v := range y.Results {
		add(v.Verifier, tx.RecordVerification{Entity: y.Firm, Year: y.Year, ReportSha256: v.ReportSha256})
	}
	for _, m := range y.Evidence {
		add(y.Firm, tx.FileEvidence{Year: y.Year, Facility: m.Facility, Month: m.Month, Readings: m.Readings})
	}
	for _, f := range y.Findings {
		add(f.Reviewer, tx.RaiseFinding{Entity: y.Firm, Year: y.Year, File: f.ReviewerFile})
		add(y.Firm, tx.AnswerFinding{Year: y.Year, Finding: f.Number, Files: f.Files})
	}
	return all
}
