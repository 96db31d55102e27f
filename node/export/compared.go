package export

// ComparedFile is a file that the log names, with the result of its comparison.
type ComparedFile struct {
	Folder string `parquet:"folder,dict"`
	Record string `parquet:"record"`
	Name   string `parquet:"file_name"`
	Sender string `parquet:"sender,dict"`
	SHA256 string `parquet:"sha256"`
	State  string `parquet:"state,dict"`
}

func (e *export) comparedFiles() error {
	if e.o.Compared == nil {
		return nil
	}
	return writeTable(e, "files", uncounted, e.o.Compared)
}
