// Package arch holds the architecture as tests: which package may import
// which, what only one package may know, what the ledger's rules must never
// call, and how large things may grow. The tests read the sources, because a
// test that asks the go command is blind behind its cache.
package arch

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const module = "carbonledger/"

// mayImport lists, for each package of ours, the packages of ours that it may
// import. A path ending in /... stands for everything below.
var mayImport = map[string][]string{
	"main":                         {"cli"},
	"cmd/migrate":                  {"cmd/migrate/internal/...", "cli/position", "genesis", "node/datadir", "node/publish", "tx/..."},
	"cmd/migrate/internal/migrate": {"cli/position", "genesis", "node/datadir", "node/publish", "state", "tx/..."},
	"node/internal/storeformat":    {"state", "state/disk", "tx/limited"},
	"cmd/carbonledger-pkcs11":      {},
	"docs":                         {},
	"tx":                           {},
	"tx/durable":                   {},
	"tx/limited":                   {},
	"tx/keyfile":                   {"tx", "tx/durable"},
	"tx/proof":                     {"tx", "internal/voterchain", "internal/extractpage", "internal/digest"},
	"internal/sector":              {"tx", "internal/bilingual"}, // part of the protocol
	"internal/digest":              {},                           // part of the protocol
	"internal/doublesign":          {"tx", "tx/proof"},
	"internal/extractpage":         {},
	"internal/envelope":            {"tx"}, // part of the protocol
	"internal/voterchain":          {"tx"}, // part of the protocol
	"node/internal/chainkeeper":    {"state", "tx/..."},
	"tx/quorum":                    {},
	"state/disk":                   {},
	"state": {"tx", "tx/proof", "state/...", "internal/voterchain", "internal/bug", "internal/digest",
		"internal/readwork", "internal/protection", "internal/correcting", "internal/bilingual", "internal/previewing"},
	"state/rule": {"tx", "internal/sector", "tx/proof", "state/internal/meter",
		"state/internal/change", "state/internal/effect", "state/internal/wayout"},
	"state/internal/meter": {},
	"state/internal/figure": {"tx", "state/rule", "state/book", "state/edition", "state/emission", "state/internal/merger",
		"state/internal/places", "state/internal/vintagecap", "internal/correcting", "internal/previewing"},
	"state/internal/fraction":   {},
	"state/internal/slots":      {},
	"state/internal/skim":       {"tx"},
	"state/internal/wayout":     {},
	"state/internal/effect":     {"tx"},
	"state/internal/attachment": {"tx"},
	"state/internal/change":     {"tx"},
	"state/book":                {"tx", "state/rule"},
	"state/party": {"tx", "internal/sector", "state/rule", "state/internal/attachment", "state/internal/places", "state/internal/meter",
		"state/internal/change", "state/internal/effect", "state/internal/wayout", "state/internal/renewal"},
	"state/governance": {"tx", "state/rule", "state/internal/meter", "state/internal/effect", "state/internal/wayout", "state/internal/correction"},
	"state/notice":     {"tx", "state/rule", "state/internal/effect", "state/internal/wayout", "state/internal/attachment"},
	"node/api/notices": {"node/api", "state/notice", "tx"},
	"state/market": {"tx", "state/rule", "state/book", "state/party", "state/compliance", "state/internal/outage", "state/internal/backlog", "state/internal/locks", "state/internal/orderindex", "state/internal/meter", "state/internal/places", "state/internal/change", "state/internal/effect", "state/internal/wayout", "state/internal/correction", "state/internal/product", "state/internal/asset",
		"internal/envelope"},
	"state/internal/reversal":   {"tx", "state/rule", "state/book"},
	"state/internal/renewal":    {"tx", "state/rule", "state/internal/meter"},
	"state/internal/backlog":    {"state/rule"},
	"state/internal/orderindex": {},
	"state/internal/product":    {"tx", "state/rule", "state/book", "state/internal/meter"},
	"state/internal/asset":      {"tx", "state/rule", "state/book"},
	"state/internal/locks":      {"tx", "state/rule", "state/book", "state/internal/change"},
	"state/internal/places":     {"tx", "state/rule"},
	"state/internal/outage":     {"tx", "state/rule"},
	"state/internal/vintagecap": {"tx", "state/rule", "state/book", "state/compliance"},
	"state/internal/walk":       {"tx", "state/rule"},
	"state/internal/payable":    {"tx", "state/rule", "state/internal/meter", "state/internal/supplement"},
	"state/internal/merger":     {"tx", "state/internal/walk", "state/rule", "state/internal/change", "state/internal/supplement"},
	"state/internal/supplement": {"tx", "state/rule", "state/internal/correction"},
	"state/internal/cut":        {"tx", "state/rule", "state/internal/correction"},
	"state/internal/correction": {"tx", "state/rule"},
	"state/internal/writers":    {"tx", "state/rule", "state/book"},
	"state/compliance":          {"tx", "internal/sector", "state/internal/walk", "state/internal/payable", "state/internal/reversal", "state/internal/backlog", "state/rule", "state/book", "state/internal/places", "state/internal/meter", "state/internal/change", "state/internal/effect", "state/internal/wayout", "state/internal/merger", "state/internal/writers", "state/internal/correction", "state/internal/supplement", "state/internal/cut", "state/internal/locks"},
	"state/ccer":                {"tx", "state/rule", "state/book", "state/compliance", "state/market", "state/formula", "state/methodology", "state/internal/places", "state/internal/meter", "state/internal/change", "state/internal/effect", "state/internal/wayout", "state/internal/correction", "state/internal/attachment", "state/internal/product", "state/internal/asset", "state/internal/reversal"},
	"state/methodology":         {"tx", "internal/formulapath", "state/formula", "state/internal/meter"},
	"node/api/ccerdata":         {"node/api", "state/ccer", "tx"},
	"state/formula":             {"state/internal/meter", "state/internal/fraction", "state/internal/slots"},
	"state/edition":             {"tx", "internal/sector", "internal/formulapath", "state/formula", "state/internal/meter", "state/internal/attachment", "state/internal/fraction", "state/internal/slots"},
	"state/emission":            {"tx", "internal/sector", "state/rule", "state/book", "state/compliance", "state/formula", "state/edition", "state/internal/meter", "state/internal/places", "state/internal/change", "state/internal/effect", "state/internal/wayout", "state/internal/merger", "state/internal/writers", "state/internal/correction", "state/internal/cut", "state/internal/attachment", "state/internal/skim"},
	"node/api/emissions":        {"node/api", "tx"},
	"state/holding":             {"tx", "state/rule", "state/internal/product", "state/book", "state/compliance", "state/internal/places", "state/internal/locks", "state/internal/change", "state/internal/effect", "state/internal/wayout", "state/internal/correction", "state/internal/asset"},
	"state/account":             {"tx", "state/rule", "state/book", "state/party", "state/market", "state/compliance", "state/holding", "state/internal/meter", "state/internal/change", "state/internal/effect", "state/internal/wayout", "state/internal/correction"},
	"consensus/raftlog":         {"state/disk"},
	"consensus/snapshots":       {},
	"consensus":                 {"consensus/snapshots", "state", "tx", "tx/limited", "tx/quorum"},
	"p2p":                       {},
	"genesis":                   {"state", "tx", "tx/limited", "tx/durable", "tx/proof"},
	"node/secure":               {"tx", "tx/limited"},
	"node/datadir":              {"tx", "tx/durable", "tx/keyfile", "tx/limited", "node/secure"},
	"node/api":                  {"node/api/asjson", "tx", "tx/limited", "tx/proof", "node/secure"},
	"node/internal/extract":     {"state/rule", "tx", "tx/proof"},
	"node/api/asjson":           {},
	"node/api/openapi":          {"node/api", "node/api/asjson", "node/api/modules", "tx"},
	"node/api/corrections":      {"node/api", "tx"},
	"node/api/voided":           {"node/api", "tx"},
	"node/api/preview":          {"node/api", "tx", "internal/..."},
	"node/internal/voidlist":    {"tx", "tx/durable"},
	"node/api/movements":        {"node/api", "tx"},
	"node/internal/statement":   {"tx", "tx/proof"},
	"node/api/groups":           {"node/api", "tx"},
	"node/api/marketdata":       {"node/api", "tx"},
	"node/api/modules":          {"node/api/...", "state"},
	"node/remote":               {"tx/limited", "tx/proof"},
	"node/readlog":              {"tx", "tx/durable"},
	"node/bucket":               {"tx/proof", "node/remote"},
	"node/publish":              {"state", "tx", "tx/limited", "tx/durable", "tx/proof", "node/audit", "node/remote"},
	"node/audit":                {"state", "tx", "tx/limited", "tx/durable", "tx/proof", "node/remote"},
	"node/export":               {"node/api/movements", "state", "state/ccer", "tx", "tx/durable", "genesis"},
	"node/diverge":              {"consensus", "state", "tx", "tx/proof", "node/api", "node/datadir"},
	"node/recovery":             {"consensus", "consensus/raftlog", "consensus/snapshots", "genesis", "node/audit", "node/datadir", "node/publish", "state", "state/rule", "tx", "tx/durable", "tx/keyfile", "tx/proof"},
	"node":                      {"tx/...", "state/...", "consensus/...", "p2p", "genesis", "node/..."},

	"cli/internal/docgen/pages": {"node/api/...", "tx"},

	"cli/internal/docgen": {"cli"},
	"cli/heap":            {},
	"cli/terminal":        {"tx"},
	"cli/amount":          {"tx"},
	"cli/choice":          {"tx"},
	"cli/sentence":        {"cli/amount", "cli/choice", "state", "tx"},
	"cli/exit":            {"cli/terminal", "node/api", "tx", "tx/durable"},
	"cli/output":          {"cli/amount", "node/api", "node/export", "tx"},
	"cli/outcome":         {"cli/amount", "cli/exit", "cli/output", "tx"},

	"cli/position":            {"cli/amount", "state", "state/book", "state/rule", "tx", "tx/limited"},
	"cli/internal/statement":  {"cli/exit", "cli/output", "node/api/...", "tx/..."},
	"cli/internal/accounts":   {"node/api", "tx"},
	"cli/internal/listing":    {"cli/exit", "cli/output", "cli/terminal"},
	"cli/internal/taking":     {"cli/internal/paging", "node/api/...", "tx"},
	"cli/internal/bidterms":   {"cli/amount", "cli/exit", "cli/sentence", "cli/terminal", "tx/..."},
	"cli/internal/paging":     {"node/api"},
	"cli/internal/openorders": {"cli/internal/paging", "node/api/...", "tx"},
	"cli/internal/resend":     {"node/api", "tx"},
	"cli/internal/txfiles":    {"cli/operation", "tx/durable"},
	"cli/internal/readcopy":   {"node/remote", "tx"},
	"cli/internal/relay":      {"node/api/...", "tx"},
	"cli/internal/bulk":       {"cli/choice", "node/api/...", "tx"},

	"cli/internal/previewed": {"cli/access", "cli/amount", "cli/outcome", "cli/output", "node/api/...", "tx"},
	"cli/internal/corrected": {"cli/output", "node/api/...", "state/rule", "tx/..."},

	"cli/internal/remedy":       {"state", "state/rule", "tx"},
	"cli/internal/recourse":     {"state", "state/rule", "tx"},
	"cli/internal/openingpages": {"state", "tx"},

	"cli/internal/pitfall": {"node/api/...", "state/ccer", "state/methodology", "state/rule", "tx"},

	"node/api/filedata":              {"node/api", "state/party", "tx", "tx/proof"},
	"cli/internal/documents/store":   {"node/bucket", "tx/..."},
	"cli/internal/bucketkeys":        {"node/bucket", "tx/limited"},
	"cli/internal/privatebackup":     {"cli/access", "cli/exit", "node/bucket", "tx/..."},
	"cli/internal/documents/backup":  {"node/remote", "tx"},
	"cli/internal/documents/catalog": {"node/api/...", "state/rule", "tx/..."},
	"cli/internal/documents/server":  {"node/api/...", "state/disk", "tx/..."},
	"cli/internal/documents/command": command("cli/access", "cli/heap", "cli/auditor", "cli/local", "node/api/...", "node/bucket",
		"node/datadir", "node/secure", "state/rule"),
	"cli/internal/documents/admission": {},
	"cli/internal/documents":           {"cli/access", "cli/exit", "node/api", "node/secure", "tx"},

	"cli/internal/expiry": {"node/remote", "node/secure", "tx"},

	"cli/internal/attachment": {"cli/access", "cli/exit", "cli/terminal", "tx"},

	"cli/internal/cosigning":               {"tx"},
	"cli/internal/documents/inbox":         {"node/api/...", "state", "tx"},
	"cli/internal/documents/inbox/service": {"node/api", "state/party", "state/rule", "tx"},

	"cli/internal/ceremony": {"cli/exit", "genesis", "node/datadir", "tx/..."},
	"cli/internal/keeper":   command("cli/access", "cli/auditor", "node/api/..."),
	"cli/internal/practice": command("cli/access", "cli/local", "cli/localnet", "cli/operator"),

	"cli/internal/worstcase": {"state/...", "tx/..."},

	"cli/internal/yearparts": {"node/api/...", "state/edition", "state/emission", "tx"},

	"cli/internal/emissionname": {"cli/internal/parse", "state/edition", "tx"},
	"cli/internal/emissionyear": {"state/edition", "state/formula", "tx"},

	"cli/access":          {"cli/exit", "cli/output", "cli/terminal", "genesis", "node/api", "node/datadir", "node/remote", "node/secure", "tx/..."},
	"cli/internal/health": {"node/api", "tx/quorum"},
	"cli/status":          command("cli/access", "genesis", "node/api", "node/datadir"),
	"cli/operation": command("state/rule", "state/edition", "state", "cli/access", "cli/position", "cli/status", "genesis",
		"node/api/...", "node/secure"),
	"cli/auditor": command("cli/access", "cli/heap", "cli/position", "node", "node/api", "node/api/modules",
		"node/audit", "node/bucket", "node/datadir", "node/export", "node/remote", "node/secure"),
	"cli/ccerview":          command("node/api/...", "state/formula"),
	"cli/ccer":              command("cli/access", "cli/ccerview", "cli/operation", "cli/query", "node/api/...", "state/formula", "state/methodology"),
	"cli/ccerdemo":          command("cli/ccerview", "cli/localnet", "cli/scenario", "node/api/...", "state/formula"),
	"cli/certificate":       command("state", "state/rule"),
	"cli/receipt":           command("cli/access", "cli/ccerview", "cli/auditor", "cli/certificate", "cli/operation", "node/api/...", "node/audit", "state", "state/rule"),
	"cli/query":             command("state/rule", "cli/access", "cli/ccerview", "cli/auditor", "cli/receipt", "genesis", "node/api/...", "node/publish"),
	"cli/drill":             command("cli/access", "cli/auditor", "cli/local", "cli/operation", "cli/status", "node", "node/api", "node/audit", "node/datadir", "node/recovery"),
	"cli/emission":          command("cli/access", "cli/operation", "node/api/...", "state/edition", "state/formula", "state/rule"),
	"cli/internal/captable": {"cli/output", "tx"},
	"cli/emission/yearplay": {"cli/amount", "cli/localnet", "cli/scenario", "node/api/...", "state/edition", "tx"},
	"cli/local":             {},
	"cli/localnet":          {"cli/access", "cli/local", "cli/status", "genesis", "node/api", "node/datadir", "node/publish", "tx/..."},
	"cli/operator": command("state/disk", "cli/access", "cli/auditor", "cli/heap", "cli/local", "cli/localnet", "cli/operation", "cli/receipt",
		"genesis", "node", "node/api", "node/audit", "node/bucket", "node/datadir", "node/diverge", "node/export", "node/publish", "node/recovery"),
	"cli/web":                   command("cli/access", "cli/ccerview", "cli/certificate", "cli/heap", "cli/query", "docs", "node/api/...", "node/remote", "node/secure", "state"),
	"cli/desk":                  command("cli/access", "cli/auditor", "cli/status", "node/datadir"),
	"cli/internal/desk/setting": {"state/rule", "tx"},
	"cli/internal/desk/vault":   {"tx/durable"},
	"cli/internal/desk/profile": {"tx/..."},
	"cli/internal/netfile":      {"cli/access", "genesis", "node/api", "tx/..."},
	"cli/internal/placeholder":  {},
	"cli/internal/checkcode":    {"tx"},
	"cli/internal/desk/signed":  {"cli/amount", "cli/ccerview", "state/edition", "state/rule", "tx"},
	"cli/internal/desk/draft":   {"node/api", "node/api/preview", "state", "state/rule", "tx/..."},
	"cli/internal/ccervalues":   command("cli/ccerview", "state/formula", "state/methodology"),
	"cli/internal/reversed":     {"cli/amount", "cli/ccerview", "node/api/...", "tx"},
	"cli/internal/series":       {"cli/ccerview", "node/api/ccerdata", "state/formula", "tx"},
	"cli/internal/desk/form":    command("cli/access", "cli/certificate", "state", "state/rule"),
	"cli/internal/desk/page":    {"cli/amount", "tx"},
	"cli/scenario":              {"tx", "tx/limited", "cli/position"},
	"cli/demo":                  command("cli/access", "cli/ccerdemo", "cli/auditor", "cli/emission/yearplay", "cli/local", "cli/localnet", "cli/scenario", "cli/status", "cli/web", "genesis", "node/api/...", "state/edition", "node/audit", "node/datadir", "node/remote"),
	"cli/bench":                 command("cli/access", "cli/auditor", "cli/local", "cli/localnet", "cli/status", "genesis", "node/api", "node/audit", "state"),
	"cli":                       {"cli/...", "genesis", "node", "node/audit", "node/datadir", "tx/keyfile", "tx/limited"},

	"node/api/movements/movementstest": {"genesis", "node/api/movements", "node/audit", "state", "tx"},

	"state/disk/disktest": {},
	"test/process":        {},
}

// command is what a package of commands may import: what all of them write with, and more.
func command(more ...string) []string {
	return append(more, "cli/terminal", "cli/exit", "cli/amount", "cli/choice", "cli/sentence", "cli/output", "cli/outcome", "tx/...")
}

// onlyHome says which packages may import a dependency; everything that
// replaces it then touches them alone.
var onlyHome = map[string][]string{
	"github.com/libp2p/":              {"p2p"},
	"github.com/multiformats/":        {"p2p"},
	"github.com/hashicorp/go-msgpack": {"consensus"},
	"github.com/hashicorp/raft":       {"consensus", "consensus/raftlog", "consensus/snapshots", "consensus/internal/raftcommit"},
	"github.com/cockroachdb/pebble": {"cli/internal/documents/catalog", "cli/internal/documents/store", "state",
		"state/disk/...", "consensus", "consensus/raftlog", "consensus/snapshots"},
	"github.com/cosmos/gogoproto":             {"tx", "node/api/..."},
	"github.com/oasisprotocol/curve25519-voi": {"tx", "cli/internal/ceremony"},
	"github.com/emmansun/gmsm":                {"tx", "cmd/carbonledger-pkcs11"},
	"github.com/miekg/pkcs11":                 {"cmd/carbonledger-pkcs11"},
	"google.golang.org/grpc":                  {"node/api/...", "node"},
	"github.com/spf13/":                       {"cli/...", "cmd/..."},
	"github.com/cloudflare/circl":             {"internal/envelope"},
	"filippo.io/age":                          {"tx/keyfile", "cli/internal/ceremony", "cli/internal/desk/vault"},
	"github.com/pelletier/go-toml":            {"genesis", "cli", "cli/auditor", "cli/operator", "cli/scenario", "cli/internal/practice", "internal/tomlfile"},
	"github.com/prometheus/client_golang": {"node", "node/api", "cli/internal/backupmetrics", "cli/internal/keeper",
		"cli/internal/expiry", "cli/web", "cli/internal/documents/server"},
	"github.com/transparency-dev/":   {"tx/proof"},
	"golang.org/x/mod/sumdb/note":    {"tx/proof", "node/audit"},
	"github.com/schollz/progressbar": {"cli/terminal", "cli/operation"},
	"rsc.io/qr":                      {"cli/certificate"},
	"github.com/yuin/goldmark":       {"cli/web"},
	"github.com/parquet-go/":         {"node/export"},
	"github.com/xuri/excelize":       {"cli/internal/table", "cli/internal/workbook"},
	"github.com/minio/minio-go":      {"node/bucket"},
}

// file is a parsed source file of the project.
type file struct {
	path, pkg string
	lines     int
	test      bool
	generated bool
	tree      *ast.File
	set       *token.FileSet
}

func sources(t *testing.T) []file {
	t.Helper()
	if parsed != nil {
		return parsed
	}
	root := filepath.Join("..", "..")
	var files []file
	err := filepath.WalkDir(root, func(p string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name := d.Name()
		if d.IsDir() && (name == "testdata" || strings.HasPrefix(name, ".") && p != root || name == "tools") {
			return filepath.SkipDir
		}
		if !strings.HasSuffix(name, ".go") {
			return nil
		}
		b, err := os.ReadFile(p)
		if err != nil {
			return err
		}
		set := token.NewFileSet()
		tree, err := parser.ParseFile(set, p, b, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(root, p)
		if err != nil {
			return err
		}
		pkg := path.Dir(filepath.ToSlash(rel))
		if pkg == "." {
			pkg = "main"
		}
		files = append(files, file{
			path: filepath.ToSlash(rel), pkg: pkg, lines: strings.Count(string(b), "\n"), set: set, tree: tree,
			test: strings.HasSuffix(name, "_test.go") || helpsTests(pkg), generated: strings.HasSuffix(name, ".pb.go"),
		})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(files) < 50 {
		t.Fatalf("read only %d source files: the test looks in the wrong place", len(files))
	}
	parsed = files
	return files
}

// parsed are the sources, once a test has asked for them.
var parsed []file

// helpsTests: a package such as cli/clitest is for the tests of others.
func helpsTests(pkg string) bool { return strings.HasSuffix(pkg, "test") }

func imports(f file) []string {
	var all []string
	for _, i := range f.tree.Imports {
		p, err := strconv.Unquote(i.Path.Value)
		if err == nil {
			all = append(all, p)
		}
	}
	return all
}

func matches(pattern, pkg string) bool {
	if below, ok := strings.CutSuffix(pattern, "/..."); ok {
		return pkg == below || strings.HasPrefix(pkg, below+"/")
	}
	return pkg == pattern
}

func TestImportsPointDown(t *testing.T) {
	for _, f := range sources(t) {
		if f.test || strings.HasPrefix(f.pkg, "test/") {
			continue
		}
		allowed, known := mayImport[f.pkg]
		if deskLayer(f.pkg) > 0 {
			allowed, known = deskImports, true
		}
		if !known && isInternal(f.pkg) {
			allowed, known = []string{"tx/..."}, true // a library that needs more has a row
		}
		if !isRule(f.pkg) && !matches("tx", f.pkg) && !matches("tx/proof", f.pkg) { // the protocol depends on no library
			allowed = append(slices.Clone(allowed), "internal/...", layer(f.pkg)+"/internal/...")
		}
		if !known {
			t.Errorf("%s: package %s is not in the import table: add it to test/arch, with a reason", f.path, f.pkg)
			continue
		}
		for _, p := range imports(f) {
			ours, ok := strings.CutPrefix(p, module)
			if ok && !slices.ContainsFunc(allowed, func(a string) bool { return matches(a, ours) }) {
				t.Errorf("%s imports %s: %s may import %v", f.path, ours, f.pkg, allowed)
			}
		}
	}
}

func TestNothingImportsTests(t *testing.T) {
	for _, f := range sources(t) {
		for _, p := range imports(f) {
			if strings.HasPrefix(p, module+"test/") && !strings.HasPrefix(f.pkg, "test/") {
				t.Errorf("%s imports %s: nothing outside test/ may", f.path, p)
			}
			if strings.HasPrefix(p, module) && helpsTests(p) && !f.test && !strings.HasPrefix(f.pkg, "test/") {
				t.Errorf("%s imports %s: only tests may", f.path, p)
			}
		}
	}
}

func TestOneDependencyOneHome(t *testing.T) {
	for _, f := range sources(t) {
		if f.test || strings.HasPrefix(f.pkg, "test/") {
			continue
		}
		for _, p := range imports(f) {
			for dependency, homes := range onlyHome {
				if strings.HasPrefix(p, dependency) && !slices.ContainsFunc(homes, func(h string) bool { return matches(h, f.pkg) }) {
					t.Errorf("%s imports %s: its home is %v", f.path, p, homes)
				}
			}
		}
	}
}

// isRule says whether the ledger's contents follow from a package: all of state but the disk.
func isRule(pkg string) bool { return matches("state/...", pkg) && !matches("state/disk/...", pkg) }

// TestBorders: a subject shows the others few names, or it is cut in the wrong place. What all
// rules are written with, state/rule, state/book and the lists of changes and effects, is their common language
// and has more.
func TestBorders(t *testing.T) {
	const most = 15
	// Typed and computed amounts share their booking, which state/emission calls through two more names.
	more := map[string]int{"state/compliance": 2}
	names := map[string][]string{}
	for _, f := range sources(t) {
		if f.test || !isRule(f.pkg) || slices.Contains([]string{"state", "state/rule", "state/book", "state/internal/change", "state/internal/effect"}, f.pkg) {
			continue
		}
		for _, d := range f.tree.Decls {
			names[f.pkg] = append(names[f.pkg], exported(d)...)
		}
	}
	if len(names) < 7 {
		t.Fatalf("there are only the subjects %v", names)
	}
	for pkg, all := range names {
		if len(all) > most+more[pkg] {
			t.Errorf("%s shows %d names, at most %d: %v", pkg, len(all), most+more[pkg], all)
		}
	}
}

// exported are the names that a declaration shows to other packages; methods belong to their types.
func exported(d ast.Decl) (names []string) {
	add := func(n *ast.Ident) {
		if n.IsExported() {
			names = append(names, n.Name)
		}
	}
	switch d := d.(type) {
	case *ast.FuncDecl:
		if d.Recv == nil {
			add(d.Name)
		}
	case *ast.GenDecl:
		for _, s := range d.Specs {
			switch s := s.(type) {
			case *ast.TypeSpec:
				add(s.Name)
			case *ast.ValueSpec:
				for _, n := range s.Names {
					add(n)
				}
			}
		}
	}
	return names
}

// TestRulesAreDeterministic: no clock, no chance, no floats and no goroutines
// in the ledger, and no call into the machine.
func TestRulesAreDeterministic(t *testing.T) {
	forbidden := map[string]string{
		"time.Now": "rules read ledger time", "time.Since": "rules read ledger time", "time.Until": "rules read ledger time",
		"time.After": "rules do not wait", "time.Sleep": "rules do not wait", "os.Getenv": "replicas' environments differ",
		"os.Hostname": "replicas' machines differ",
	}
	for _, f := range sources(t) {
		if !isRule(f.pkg) || f.test {
			continue
		}
		for _, p := range imports(f) {
			if p == "math/rand" || p == "math/rand/v2" || p == "crypto/rand" {
				t.Errorf("%s imports %s: the ledger knows no chance", f.path, p)
			}
		}
		ast.Inspect(f.tree, func(n ast.Node) bool {
			at := func() string { return f.set.Position(n.Pos()).String() }
			switch n := n.(type) {
			case *ast.SelectorExpr:
				if x, ok := n.X.(*ast.Ident); ok {
					if why, bad := forbidden[x.Name+"."+n.Sel.Name]; bad {
						t.Errorf("%s: %s.%s: %s", at(), x.Name, n.Sel.Name, why)
					}
				}
			case *ast.Ident:
				if n.Name == "float64" || n.Name == "float32" {
					t.Errorf("%s: %s: amounts are integers and exact rationals", at(), n.Name)
				}
			case *ast.BasicLit:
				if n.Kind == token.FLOAT {
					t.Errorf("%s: %s: amounts are integers and exact rationals", at(), n.Value)
				}
			case *ast.GoStmt:
				t.Errorf("%s: a goroutine whose order may matter", at())
			}
			return true
		})
	}
}

// TestRulesDoNotFollowGo: what the ledger takes does not depend on the Go release
// that built a replica. Tables of Unicode, and what parsers of the standard library
// are lenient about, change with it.
func TestRulesDoNotFollowGo(t *testing.T) {
	packages := []string{"unicode", "net/url", "net/netip", "net/mail", "regexp", "text/template"}
	calls := []string{
		"strings.Fields", "strings.TrimSpace", "strings.ToUpper", "strings.ToLower", "strings.ToTitle", "strings.Title", "strings.EqualFold",
		"bytes.Fields", "bytes.TrimSpace", "bytes.ToUpper", "bytes.ToLower", "bytes.ToTitle", "bytes.Title", "bytes.EqualFold",
		"time.Parse", "time.ParseInLocation", "time.ParseDuration", "time.LoadLocation", "strconv.Quote", "strconv.IsPrint",
	}
	for _, f := range sources(t) {
		if !isRule(f.pkg) && f.pkg != "tx" && f.pkg != "tx/proof" || f.test || f.generated {
			continue
		}
		for _, p := range imports(f) {
			if slices.Contains(packages, p) {
				t.Errorf("%s imports %s: what it accepts differs between Go releases", f.path, p)
			}
		}
		ast.Inspect(f.tree, func(n ast.Node) bool {
			if s, ok := n.(*ast.SelectorExpr); ok {
				if x, ok := s.X.(*ast.Ident); ok && slices.Contains(calls, x.Name+"."+s.Sel.Name) {
					t.Errorf("%s: %s.%s differs between Go releases", f.set.Position(n.Pos()), x.Name, s.Sel.Name)
				}
			}
			return true
		})
	}
}

// TestSizes: what is read in one go is short. A table or a switch may be long: it is looked
// things up in, and cut into pieces it would only be harder to find one's way in.
func TestSizes(t *testing.T) {
	const fileLines, functionLines = 500, 70
	for _, f := range sources(t) {
		if f.generated {
			continue
		}
		if n := f.lines - tableLines(f, f.tree); n > fileLines {
			t.Errorf("%s has %d lines beside its tables, at most %d: split it by noun", f.path, n, fileLines)
		}
		if f.test || !isRule(f.pkg) && f.pkg != "consensus" {
			continue
		}
		for _, d := range f.tree.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok {
				if n := lines(f, fn) - tableLines(f, fn); n > functionLines {
					t.Errorf("%s: %s has %d lines beside its tables, at most %d", f.path, fn.Name.Name, n, functionLines)
				}
			}
		}
	}
}

func lines(f file, n ast.Node) int {
	return f.set.Position(n.End()).Line - f.set.Position(n.Pos()).Line + 1
}

// tableLines are those of literals and switches of ten lines and more.
func tableLines(f file, in ast.Node) (sum int) {
	ast.Inspect(in, func(n ast.Node) bool {
		switch n.(type) {
		case *ast.CompositeLit, *ast.SwitchStmt, *ast.TypeSwitchStmt:
			if k := lines(f, n); k >= 10 {
				sum += k
				return false
			}
		}
		return true
	})
	return sum
}

// TestNames: packages are named after what they are for.
func TestNames(t *testing.T) {
	vague := []string{"util", "utils", "common", "types", "helpers", "misc", "base", "lib", "shared"}
	for _, f := range sources(t) {
		if slices.Contains(vague, path.Base(f.pkg)) {
			t.Errorf("%s: a package called %s says nothing", f.path, path.Base(f.pkg))
		}
	}
}

// TestTestsDoNotSleep: a test waits for what it needs, within a bound, or runs in a synctest bubble, where time costs
// nothing. A suite with real processes leaves all waiting to its harness, whatever its own functions are called.
func TestTestsDoNotSleep(t *testing.T) {
	const harness = "test/process"
	files, processes := sources(t), map[string]bool{harness: true}
	for _, f := range files {
		processes[f.pkg] = processes[f.pkg] || slices.ContainsFunc(imports(f), func(p string) bool { return strings.HasSuffix(p, harness) })
	}
	for _, f := range files {
		if !f.test && !strings.HasPrefix(f.pkg, "test/") || f.pkg == "test/cluster" || slices.Contains(imports(f), "testing/synctest") {
			continue
		}
		for _, d := range f.tree.Decls {
			name := ""
			if fn, ok := d.(*ast.FuncDecl); ok {
				name = fn.Name.Name
			}
			ast.Inspect(d, func(n ast.Node) bool {
				s, ok := n.(*ast.SelectorExpr)
				if !ok || fmt.Sprint(s.X) != "time" || f.pkg == harness && (name == "AwaitWithin" || name == "HoldFault") {
					return true
				}
				if at := f.set.Position(n.Pos()); processes[f.pkg] && (s.Sel.Name == "Sleep" || s.Sel.Name == "After") {
					t.Errorf("%s waits for time: use process.Await, or process.HoldFault for the length of a fault", at)
				} else if s.Sel.Name == "Sleep" && !strings.Contains(strings.ToLower(name), "await") {
					t.Errorf("%s sleeps: wait in a bounded loop in a function called await…, or use testing/synctest", at)
				}
				return true
			})
		}
	}
}

// TestUnfinished: what is not done is an issue, not a comment.
func TestUnfinished(t *testing.T) {
	words := []string{"TO" + "DO", "FIX" + "ME", "XX" + "X"}
	for _, f := range sources(t) {
		if f.generated {
			continue
		}
		for _, group := range f.tree.Comments {
			for _, c := range group.List {
				for _, w := range words {
					if strings.Contains(c.Text, w) {
						t.Errorf("%s: %s", f.set.Position(c.Pos()), fmt.Sprintf("%.60s", c.Text))
					}
				}
			}
		}
	}
}
