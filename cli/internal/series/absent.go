package series

import (
	"context"
	"encoding/hex"
	"slices"
	"strings"

	"carbonledger/cli/internal/documents"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/fileref"
)

// AbsentTitle introduces Review.Absent.
var AbsentTitle = bilingual.New("以下文件未上传，请提交方运行documents upload",
	`these documents are not uploaded: ask their senders to run "documents upload"`)

// findAbsent lists the current documents of a published design or report that the service has not received.
func (r *Review) findAbsent(ctx context.Context, service *documents.Client) error {
	files, err := service.List(ctx, fileref.Project(r.Project))
	slices.SortStableFunc(files, func(a, b documents.File) int { return strings.Compare(a.Record, b.Record) })
	for _, f := range files {
		stage, part, _ := strings.Cut(f.Record, "/")
		name, current := r.document(part, f.SHA256)
		if f.Uploaded || stage != fileref.Stage(r.Number) || !current {
			continue
		}
		r.Absent = append(r.Absent, bilingual.New("%s：%s，提交方%s，SHA-256 %s", "%s: %s, sent by %s, SHA-256 %s",
			r.file.Name(), name, f.Sender, f.SHA256))
		if part == "" {
			r.addSlip("", bilingual.New("%[2]s的%[1]s未上传，公众无法查阅。",
				"The %[1]s of %[2]s is not uploaded, so the public cannot read it.", name, r.file.Name()))
		}
	}
	const most = 20
	if more := len(r.Absent) - most; more > 0 {
		r.Absent = append(r.Absent[:most], bilingual.New("另有%d份", "%d more", more))
	}
	return err
}

// document names a part of a design or report, and reports whether the hash is that of its current version.
func (r *Review) document(part, sum string) (name bilingual.Text, current bool) {
	is := func(hash []byte) bool { return hex.EncodeToString(hash) == sum }
	switch kind, number, _ := strings.Cut(part, "/"); kind {
	case "comments":
		return bilingual.Pair("公示意见", "comment"), true
	case "answers":
		return bilingual.New("对第%s条意见的答复", "answer to comment %s", number), true
	case "series":
		return bilingual.Pair("监测数据序列", "sensor series"), is(r.Series.GetSha256())
	case "opinion":
		return bilingual.Pair("机构意见", "opinion of the body"), is(r.file.OpinionSha256)
	case "body-commitment":
		return bilingual.Pair("机构承诺书", "commitment of the body"), is(r.file.BodyCommitmentSha256)
	case "owner-commitment":
		return bilingual.Pair("业主承诺书", "commitment of the owner"), is(r.file.OwnerCommitmentSha256)
	}
	if r.Number == 0 {
		return bilingual.Pair("项目设计文件", "project design"), is(r.file.DocumentSha256)
	}
	return bilingual.Pair("减排量核算报告", "monitoring report"), is(r.file.DocumentSha256)
}
