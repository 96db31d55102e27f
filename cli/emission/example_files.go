package emission

import (
	"archive/zip"
	"io"
	"slices"
	"time"

	"carbonledger/internal/emissionsample"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// exampleFiles returns the names of the evidence, plan and report of the example's sheet.
func (s *sheet) exampleFiles() []string {
	return append(fileNames(slices.Concat(s.facilities[0].months[:]...)), "plan.txt", "report.txt")
}

// WriteExampleFiles writes a ZIP archive of the files that go with the example of WriteTemplate.
func WriteExampleFiles(w io.Writer, e *edition.Edition, sector tx.Sector) error {
	if err := checkExample(sector); err != nil {
		return err
	}
	archive := zip.NewWriter(w)
	for _, name := range exampleSheet(e, sector).exampleFiles() {
		file, err := archive.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: time.Now()})
		if err == nil {
			_, err = file.Write(emissionsample.Content(name))
		}
		if err != nil {
			return err
		}
	}
	return archive.Close()
}
