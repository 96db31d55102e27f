package fileref

import (
	"crypto/sha256"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"carbonledger/tx"
)

// notFiles are the hashes of keys, and of content that is on the ledger itself.
var notFiles = []string{"PageSha256", "TableSha256", "IncarnationSha256", "TlsKeySha256"}

// plant gives every hash in a message its own value, and records the field's path under it.
func plant(v reflect.Value, path string, planted map[string]string) {
	switch field := path[strings.LastIndexByte(path, '.')+1:]; {
	case slices.Contains(notFiles, field):
	case strings.HasSuffix(field, "Sha256"):
		sum := sha256.Sum256([]byte(path))
		v.SetBytes(sum[:])
		planted[fmt.Sprintf("%x", sum)] = path
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		plant(v.Elem(), path, planted)
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		plant(v.Index(0), path, planted)
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			plant(v.Field(i), path+"."+v.Type().Field(i).Name, planted)
		}
	}
}

func TestEveryHashIsListed(t *testing.T) {
	total := 0
	for _, wrapper := range (*tx.Operation)(nil).XXX_OneofWrappers() {
		name := reflect.TypeOf(wrapper).Elem().Field(0).Type.Elem().Name()
		operation, message := tx.NewOperation(name)
		planted := map[string]string{}
		plant(reflect.Indirect(message), name, planted)
		total += len(planted)
		for _, ref := range Named("sender", &operation, nil) {
			delete(planted, ref.SHA256)
		}
		for _, path := range planted {
			t.Errorf("the file of %s would expire: add it to Named, or to notFiles", path)
		}
	}
	if total < 20 {
		t.Errorf("only %d hashes were planted", total)
	}
}

func TestFolders(t *testing.T) {
	sum, counters := make([]byte, sha256.Size), Counters{}
	project := tx.Operation{Operation: &tx.Operation_PublishProject{PublishProject: &tx.PublishProject{DesignSha256: sum}}}
	report := func(of tx.ProjectNumber) tx.Operation {
		return tx.Operation{Operation: &tx.Operation_PublishReport{PublishReport: &tx.PublishReport{Project: of, ReportSha256: sum}}}
	}
	merged := tx.Operation{Operation: &tx.Operation_FilePlan{FilePlan: &tx.FilePlan{Year: 2025, Origin: "origin", File: bare(sum)}}}
	opening := tx.Operation{Operation: &tx.Operation_OpenAccount{
		OpenAccount: &tx.OpenAccount{Id: "plant", Document: "HB-7", Files: []tx.FileDigest{bare(sum)}},
	}}
	var got []string
	for _, o := range []tx.Operation{project, report(1), project, report(2), report(1), merged, opening} {
		ref := Named("successor", &o, counters)[0]
		got = append(got, fmt.Sprint(ref.Folder, " ", ref.Record, " ", ref.Folder.Public()))
	}
	want := []string{
		"projects/1 design true", "projects/1 report-1 true", "projects/2 design true", "projects/2 report-1 true",
		"projects/1 report-2 true", "firms/origin/2025 plan false", "accounts/plant opening/HB-7 false",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
	for _, folder := range []Folder{"", "firms", "firms/a", "firms/../2025", "notices/../firms/a/2025", "notices\n", "projects/01",
		"accounts/", "accounts/..", "accounts/a/2025",
	} {
		if folder.Check() == nil {
			t.Errorf("%q is accepted", folder)
		}
	}
}
