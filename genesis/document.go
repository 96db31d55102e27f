package genesis

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"unicode/utf8"

	"carbonledger/internal/legacy"
	"carbonledger/internal/textfile"
	"carbonledger/internal/tomlfile"
	"carbonledger/tx"
	"carbonledger/tx/limited"

	"github.com/pelletier/go-toml/v2"
)

// Clock says where ledger time comes from.
const (
	WallClock   = "wall"   // from the stamps of blocks
	ScriptClock = "script" // from transactions of the timekeeper
)

// Document is what the file says. Amounts of money are yuan with two decimals.
type Document struct {
	ChainID         string `toml:"chain_id" comment:"Part of every transaction and of every order. It begins with script- if the clock is script, and only then."`
	ProtocolVersion uint32 `toml:"protocol_version" comment:"The rules of the ledger at height 0."`
	// Clock is WallClock or ScriptClock.
	Clock string `toml:"clock" comment:"wall: ledger time comes from the leader's clock; script: from transactions of the timekeeper (tests and demonstrations)."`
	// FreeTransfers allows the operation transfer: bench and test chains only.
	FreeTransfers bool `toml:"free_transfers" comment:"true allows transfers without a trade, which the law does not know: bench and test chains only."`
	// Start is ledger time at height 0, RFC 3339 with milliseconds at most.
	Start string `toml:"start" comment:"Ledger time at height 0."`

	Log *Log `toml:"log,omitempty" comment:"The transparency log: its name, as part of every checkpoint, and the key of its own signature, which every validator holds\n(origin.key in its data directory). Without it nothing is published."`

	Validators  []Validator  `toml:"validators" comment:"Each from the line that \"carbonledger init node\" printed on its operator's machine."`
	Parties     []Party      `toml:"parties" comment:"Accounts that exist from the start. Roles: ministry, region, registry, exchange, bank, entity, auditor, timekeeper,\nccer-registry, ccer-exchange, verifier, court, other. Each key is a person's of its own, with all rights; an institution has two.\nAn entity names its region, which comes before it; entities and others have a unified social credit code (uscc), entities\na sector: power (if none is given), steel, cement, aluminium."`
	Instruments []Instrument `toml:"instruments" comment:"Vintages of allowances, in the order of lists. The vintage is the (last) year of the allowances;\nthe reference price, in yuan a tonne, stands for the close until the first one."`
	Calendar    Calendar     `toml:"calendar" comment:"The weekdays without trading; Saturdays and Sundays never are trading days."`
	Parameters  []Parameter  `toml:"parameters,omitempty" comment:"Parameters of the market, each from a day on."`
	Accounts    []Account    `toml:"accounts,omitempty" comment:"Limits on parties' keys, and settings that their accounts had on an earlier ledger."`

	founding tx.Founding
}

// Log is the transparency log that the network publishes.
type Log struct {
	Origin string `toml:"origin"`
	Key    string `toml:"key"`
}

// Validator is one voter of the founding network.
type Validator struct {
	Name        string `toml:"name"`
	Site        string `toml:"site"`
	Address     string `toml:"address"`
	NodeKey     string `toml:"node_key"`
	CosignKey   string `toml:"cosign_key"`
	Incarnation string `toml:"incarnation_sha256"`
	TLSKey      string `toml:"tls_key_sha256"`
	// Voter is true unless the file says otherwise.
	Voter *bool `toml:"voter,omitempty"`
}

// Party is an account that exists from the start.
type Party struct {
	ID     string `toml:"id"`
	Role   string `toml:"role"`
	Name   string `toml:"name"`
	Region string `toml:"region,omitempty"`
	// USCC is the unified social credit code.
	USCC   string `toml:"uscc,omitempty"`
	Sector string `toml:"sector,omitempty"`
	// Keys are each a person's of its own, with all rights.
	Keys []string `toml:"keys"`
}

// Instrument is a vintage of allowances.
type Instrument struct {
	Code string `toml:"code"`
	// Vintage is the (last) year of the allowances.
	Vintage int `toml:"vintage"`
	// ReferencePrice in yuan a tonne stands for the close until the first one;
	// empty for none.
	ReferencePrice string `toml:"reference_price,omitempty"`
}

// Calendar lists the weekdays without trading; Saturdays and Sundays never are
// trading days.
type Calendar struct {
	ClosedDays []string `toml:"closed_days,multiline"`
}

// Parameter is a market parameter from a day on.
type Parameter struct {
	Name  string `toml:"name"`
	From  string `toml:"from"`
	Value string `toml:"value"`
}

// maxBytes bounds a document.
const maxBytes = 64 << 20

// Read reads the document at path. Its error names file, line and field.
func Read(path string) (*Document, error) {
	content, err := limited.ReadFile(path, maxBytes)
	if err != nil {
		return nil, fmt.Errorf("genesis: %w", err)
	}
	d, err := Parse(content)
	if err != nil {
		return nil, fmt.Errorf("genesis: %s:%w", path, err)
	}
	return d, nil
}

// ReadParties reads a file that has only the parties of a document, for the
// institutions and entities that somebody else lists. Its error names file,
// line and field. What the parties are among the others, such as an entity's
// region, is checked when the document is written.
func ReadParties(path string) ([]tx.OpenAccount, error) {
	content, err := readFile(path)
	if err != nil {
		return nil, err
	}
	var part struct {
		Parties []Party `toml:"parties"`
	}
	if err := decodeTOML(content, &part); err != nil {
		return nil, fmt.Errorf("genesis: %s:%w", path, err)
	}
	b := newBuilder(content)
	var all []tx.OpenAccount
	for i := range part.Parties {
		all = append(all, b.party(i, &part.Parties[i]))
	}
	if b.problem != nil {
		return nil, fmt.Errorf("genesis: %s:%w", path, b.problem)
	}
	return all, nil
}

// readFile reads a file whose exact bytes do not matter.
func readFile(path string) ([]byte, error) {
	content, err := textfile.ReadFile(path, maxBytes)
	if err != nil {
		return nil, fmt.Errorf("genesis: %w", err)
	}
	return content, nil
}

// Parse reads a document. Its error is an *Error.
func Parse(content []byte) (*Document, error) {
	d := &Document{}
	if err := decodeTOML(content, d); err != nil {
		if changes := textfile.Changes(content); changes != "" && (!utf8.Valid(content) || bytes.HasPrefix(content, []byte(textfile.BOM))) {
			return nil, &Error{Line: 1, What: "the file has " + changes + ", but its exact bytes identify the network: " +
				"copy the original again, or before the founding save it as UTF-8 without a BOM"}
		}
		return nil, err
	}
	if line := d.legacyFormatLine(content); line > 0 {
		return nil, &Error{Line: line, What: "no validator has a tls_key_sha256, so this is " + legacy.Genesis.Explanation()}
	}
	if err := d.build(newBuilder(content), sha256.Sum256(content)); err != nil {
		return nil, err
	}
	return d, nil
}

// legacyFormatLine is the line of the first validator if release f66bc66 wrote the document, else 0.
func (d *Document) legacyFormatLine(content []byte) int {
	if len(d.Validators) == 0 || slices.ContainsFunc(d.Validators, func(v Validator) bool { return v.TLSKey != "" || v.Incarnation == "" }) {
		return 0
	}
	return locate(content).of("validators[0]")
}

// decodeTOML reads a file of ours, with no field that it does not have. Its error
// is an *Error.
func decodeTOML(content []byte, into any) error {
	if line, key := tomlfile.ManyUnknown(content, into, 20); line > 0 {
		return unknownField(line, key)
	}
	decoder := toml.NewDecoder(bytes.NewReader(content))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(into); err != nil {
		return syntaxError(content, err)
	}
	return nil
}

// syntaxError names the line of what is no TOML, or no field of ours.
func syntaxError(content []byte, err error) error {
	var unknown *toml.StrictMissingError
	if errors.As(err, &unknown) && len(unknown.Errors) > 0 {
		line, _ := unknown.Errors[0].Position()
		return unknownField(line, unknown.Errors[0].Key())
	}
	var wrong *toml.DecodeError
	if errors.As(err, &wrong) {
		line, _ := wrong.Position()
		return &Error{Line: line, Field: fieldName(wrong.Key()), What: wrong.Error() + tomlfile.Hint(content, line)}
	}
	return &Error{Line: 1, What: err.Error()}
}

func unknownField(line int, key []string) error {
	return &Error{Line: line, Field: fieldName(key), What: "there is no such field: remove it, or see the names in " +
		"docs/operators/deploy.md; if the network already runs with this document, install a later release instead"}
}

// Error is what is wrong with a document.
type Error struct {
	// Line of the file, from 1.
	Line int
	// Field as parties[2].keys; empty for the document as a whole.
	Field string
	What  string
}

// Error is "LINE: FIELD: what is wrong".
func (e *Error) Error() string {
	if e.Field == "" {
		return fmt.Sprintf("%d: %s", e.Line, e.What)
	}
	return fmt.Sprintf("%d: %s: %s", e.Line, e.Field, e.What)
}

// Founding is what the ledger begins with. Its slices are shared.
func (d *Document) Founding() tx.Founding { return d.founding }

// Hash is the SHA-256 of the document's bytes.
func (d *Document) Hash() tx.Domain { return d.founding.Hash }
