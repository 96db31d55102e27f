package series

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"net/http"
	"os"

	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/documents"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/fileref"
)

// CheckStored checks the series that a published report names, as the document service has it. The service may be nil.
func (r *Report) CheckStored(ctx context.Context, service *documents.Client) (*Result, error) {
	service, err := reach(ctx, service)
	if err != nil {
		return nil, err
	}
	return r.download(ctx, service, "")
}

func reach(ctx context.Context, service *documents.Client) (*documents.Client, error) {
	if service == nil {
		return nil, bilingual.Errorf("未配置文件服务（--documents）", "no document service is configured (--documents)")
	}
	return attachment.Reach(ctx, service)
}

// SeriesPublished reports whether the ledger already names the report's series.
func (r *Report) SeriesPublished() bool {
	return r.Series != nil && bytes.Equal(r.Series.Sha256, r.file.GetSeries().GetSha256())
}

// download uses the private route for a series that the ledger does not name yet.
func (r *Report) download(ctx context.Context, service *documents.Client, private string) (_ *Result, err error) {
	var response *http.Response
	if sum := hex.EncodeToString(r.Series.Sha256); r.SeriesPublished() {
		response, err = service.Open(ctx, fileref.Project(r.Project), sum)
	} else {
		response, err = service.OpenIn(ctx, private, sum, false)
	}
	if documents.StatusOf(err) == http.StatusNotFound {
		return nil, bilingual.Errorf("文件服务中没有该文件，请提交方上传（documents upload）",
			`the document service does not have the file: ask its sender to run "documents upload"`)
	} else if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	return r.Check(response.Body)
}

// CheckFile is Check for a local file.
func (r *Report) CheckFile(path string) (*Result, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return r.Check(file)
}

// Check reads a series once. It fails if the file cannot be read to its end, or is not the one that the report names.
// Whatever is wrong with the content is a Problem of the result.
func (r *Report) Check(file io.Reader) (*Result, error) {
	if r.Until < r.From || r.Until.Year()-r.From.Year() > maxYears {
		return nil, bilingual.Errorf("%s至%s不是有效期间，请更正起止日期",
			"%s to %s is not a valid period: correct its first or last day", r.From, r.Until)
	}
	hash := sha256.New()
	content := &stickyReader{reader: io.TeeReader(file, hash)}
	result, fault := r.scan(content)
	if _, err := io.Copy(io.Discard, content); err != nil {
		return nil, err
	}
	if sum := hash.Sum(nil); r.Series != nil && !bytes.Equal(sum, r.Series.Sha256) {
		return nil, bilingual.Errorf("该文件不是报告所列的数据序列：其SHA-256为%x，应为%x，请使用未经改动的原文件",
			"the file is not the series that the report names: its SHA-256 is %x, not %x: use an unchanged copy",
			sum, r.Series.Sha256)
	}
	if fault != nil {
		result = new(Result)
		result.add(unreadable, 0, func() bilingual.Text { return bilingual.Of(fault) })
	}
	return result, nil
}

// stickyReader repeats its first error, so that a broken transfer is never taken for a fault of the content.
type stickyReader struct {
	reader io.Reader
	err    error
}

func (s *stickyReader) Read(p []byte) (n int, _ error) {
	if s.err == nil {
		n, s.err = s.reader.Read(p)
	}
	return n, s.err
}
