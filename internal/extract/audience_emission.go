package extract

import "maps"

// A reviewer's or verifier's batch can hold the findings and corrections of many firms. Each firm reads its own.
func init() {
	firm := named("Entity")
	maps.Copy(audiences, map[string]audience{
		"SetEdition": everybody, "AddEditionPage": everybody, "FixBalance": everybody, "EvaluateBody": everybody, "BanBody": everybody,
		"SetEnrolment": published(firm), "CommissionBody": published(firm), "ConfirmVerification": published(firm),
		"RecordEnforcement": published(firm), "CloseEnforcement": published(firm),
		"SetFacility": senderOnly, "FilePlan": senderOnly, "FileEvidence": senderOnly, "AnswerFinding": senderOnly,
		"FileReport": senderOnly, "FileObjection": senderOnly, "DrawTable": senderOnly,
		"RaiseFinding": firm, "CloseFinding": firm, "SubmitVerification": firm, "DecideObjection": firm, "CorrectWriter": firm,
		"IssueTable": everybody, // it holds only a number and a hash
	})
}
