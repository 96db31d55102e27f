//go:build foreign

package foreign

import (
	"encoding/json"
	"path/filepath"
	"testing"

	"carbonledger/internal/schematest"
)

// decodeInPython runs verifier/decode_cases.py.
func decodeInPython(t *testing.T, kind string, cases any) (results []schematest.Result) {
	t.Helper()
	encoded, err := json.Marshal(cases)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "cases.json")
	writeToolFile(t, file, encoded)
	out, err := python(t, "decode_cases.py", kind, file)
	if err == nil {
		err = json.Unmarshal([]byte(out), &results)
	}
	if err != nil {
		t.Fatalf("%v\n%.2000s", err, out)
	}
	return results
}

// TestSchemaInPython checks that Python's decoder agrees with Go's on every message of the schema.
func TestSchemaInPython(t *testing.T) {
	cases := schematest.Cases(t)
	schematest.Check(t, cases, decodeInPython(t, "messages", cases))
}

// TestEveryOperationInPython checks that the verifier accepts a receipt of every operation, and reads its values.
func TestEveryOperationInPython(t *testing.T) {
	receipts := schematest.Receipts(t)
	var cases []schematest.Case
	for _, r := range receipts {
		cases = append(cases, schematest.Case{Name: r.Name, Want: r.Want})
	}
	schematest.Check(t, cases, decodeInPython(t, "receipts", receipts))
}
