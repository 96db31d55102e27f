package ccer

import (
	"fmt"

	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/places"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var commentRules = []*rule.Rule{
	{
		Operation: "CommentFile", Chinese: "公示意见", English: "comment on a CCER file",
		Right: tx.RightPrepare, Persons: 1, Since: 2, Preparable: true,
		WayOut:      wayout.Final,
		Effects:     effect.Unique,
		Audience:    rule.Everybody,
		Says:        "file the comment {CommentSha256} on " + saysFile,
		SaysChinese: "对" + saysFileChinese + "提交意见{CommentSha256}",
		Command: rule.Command{
			Use:   "ccer comment " + useFile + " --comment {CommentSha256|the comment's file, or its SHA-256}",
			Short: "Comment on a design or report (any party)",
			Long: `Comment on a design or report while its comment period runs. The ledger keeps the SHA-256,
and a document service the file. Without one, send the text to the owner and the CCER registry.
The registry files comments of the public.`,
			Example: "000002 --comment comment.pdf",
			By:      "plant", Heading: "Holders and the public",
		},
		Source: measures + ", Art. 12 and 19",
		Promise: "Records a comment that the owner must answer. A party can make at most 20 on a submission. The CCER registry " +
			"records those of the public.",
		Reasons: []tx.Reason{tx.UnknownFile, tx.FileWrongState, tx.ProjectEnded, tx.FileMissing, tx.CommentsClosed, tx.TooMany},
		Run:     rule.By((*tx.Operation).GetCommentFile, commentFile),
	},
	{
		Operation: "AnswerComment", Chinese: "答复意见", English: "answer to a comment",
		Roles: holders, Right: tx.RightPrepare, Persons: 1, Since: 2, Preparable: true,
		WayOut:      wayout.Final,
		Effects:     effect.Unique,
		Audience:    rule.Everybody,
		Says:        "answer comment {Comment} on " + saysFile + " with {AnswerSha256}",
		SaysChinese: "以{AnswerSha256}答复对" + saysFileChinese + "的第{Comment}条意见",
		Command: rule.Command{
			Use: "ccer answer " + useFile + " --comment {Comment|number of the comment} " +
				"--answer {AnswerSha256|the answer's file, or its SHA-256}",
			Short:   "Answer a comment (project owner)",
			Example: "000002 --comment 1 --answer answer.pdf",
			By:      "owner", Heading: "Project owners",
		},
		Source:  measures + ", Art. 13",
		Promise: "Records the owner's answer to a comment, once.",
		Reasons: []tx.Reason{tx.UnknownFile, tx.NotOwnFile, tx.FileWrongState, tx.ProjectEnded, tx.FileMissing, tx.UnknownComment},
		Run:     rule.By((*tx.Operation).GetAnswerComment, answerComment),
	},
}

const maxComments = 20

func commentAt(x *rule.Tx, f *tx.ProjectFile, number uint32) (*rule.Cell, *tx.FileComment) {
	return rule.Read[tx.FileComment](x, projectKey(rangeComment, f.Project, f.Report, number))
}

func commentFile(x *rule.Tx, o *tx.CommentFile) *tx.Rejection {
	_, f, n := openFile(x, o.Project, o.Report, nil, tx.FilePublished)
	if n != nil {
		return n
	}
	if n := needHash(o.CommentSha256, "comment"); n != nil {
		return n
	}
	last := commentsUntil(x, f)
	if x.Today() > last {
		return rule.Counted(tx.CommentsClosed, f.Name(), last, x.Today())
	}
	author := x.Asker.Id
	count := x.At(append(projectKey(rangeCommentCount, f.Project, f.Report), author...))
	if x.Asker.Role == tx.CCERRegistry {
		author = ""
	} else if count.Number() == maxComments {
		return rule.Counted(tx.TooMany, "comments", maxComments, maxComments+1)
	} else if n := places.Comments.Take(x, last); n != nil { // it lapses, so an owner's silence holds no place
		return n
	}
	// Past this point the comment is recorded.
	f.Comments, f.Unanswered = f.Comments+1, f.Unanswered+1
	c, _ := commentAt(x, f, f.Comments)
	x.SetMessage(c, &tx.FileComment{
		Project: f.Project, Report: f.Report, Number: f.Comments, Author: author, Day: x.Today(), CommentSha256: o.CommentSha256,
	})
	x.SetNumber(count, count.Number()+1)
	putFile(x, f)
	return nil
}

func answerComment(x *rule.Tx, o *tx.AnswerComment) *tx.Rejection {
	_, f, n := openFile(x, o.Project, o.Report, (*tx.ProjectFile).GetOwner, tx.FilePublished)
	if n != nil {
		return n
	}
	if n := needHash(o.AnswerSha256, "answer"); n != nil {
		return n
	}
	c, comment := commentAt(x, f, o.Comment)
	if !c.Exists() || comment.Answered != 0 {
		return rule.About(tx.UnknownComment, fmt.Sprint(o.Comment))
	}
	// Past this point the comment is answered.
	comment.Answered, comment.AnswerSha256 = x.Today(), o.AnswerSha256
	x.SetMessage(c, comment)
	f.Unanswered--
	putFile(x, f)
	return nil
}
