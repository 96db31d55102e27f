package extract

// The law publishes methodologies, files, retirements and sanctions. Only trades are private.
func init() {
	for _, operation := range []string{
		"PublishMethodology", "SetGridFactor", "ApproveBody", "WithdrawBody", "PublishProject", "PublishReport", "CommentFile",
		"AnswerComment", "AttestFile", "ApplyFile", "ReviewFile", "WithdrawFile", "EndProject", "ReportCertificates", "SetCCERPrice",
		"RetireCCER", "RevokeProject", "OrderCompensation",
	} {
		audiences[operation] = everybody
	}
	audiences["RecordCCERTrade"] = named("Seller", "Buyer")
	// It names batches that the owner holds, also ones from which nothing is taken.
	audiences["ForceCompensation"] = named("Owner")
}
