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

// These values of Document.Clock select the source of ledger time: the timestamps of blocks (WallClock), or
// transactions of the party with the role timekeeper (ScriptClock).
const (
	WallClock   = "wall"   // from the timestamps of blocks
	ScriptClock = "script" // from transactions of the timekeeper
)

// Document is a parsed genesis file, which defines a network's initial state. Amounts of money are in yuan, with two
// decimals.
type Document struct {
	ChainID         string `toml:"chain_id" comment:"Part of every transaction and of every order. It begins with script- if the clock is script, and only then."`
	ProtocolVersion uint32 `toml:"protocol_version" comment:"The rules of the ledger at height 0."`
	// Clock selects the source of ledger time. It is WallClock or ScriptClock.
	Clock string `toml:"clock" comment:"wall: ledger time comes from the leader's clock; script: from transactions of the timekeeper (tests and demonstrations)."`
	// FreeTransfers allows the transfer operation, which moves allowances without a trade. It is only for benchmarks
	// and tests.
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

// Log holds the name (origin) and the public key of the transparency log that the network publishes.
type Log struct {
	Origin string `toml:"origin"`
	Key    string `toml:"key"`
}

// Validator describes one validator in a genesis document or in an introduction (a signed validator-set update).
type Validator struct {
	Name        string `toml:"name"`
	Site        string `toml:"site"`
	Address     string `toml:"address"`
	NodeKey     string `toml:"node_key"`
	CosignKey   string `toml:"cosign_key"`
	Incarnation string `toml:"incarnation_sha256"`
	TLSKey      string `toml:"tls_key_sha256"`
	// Voter tells whether the validator votes in Raft. nil, as when the file omits the field, means true.
	Voter *bool `toml:"voter,omitempty"`
}

// Party is an account that exists from the start.
type Party struct {
	ID     string `toml:"id"`
	Role   string `toml:"role"`
	Name   string `toml:"name"`
	Region string `toml:"region,omitempty"`
	// USCC is the party's unified social credit code, the identifier of an organization in China.
	USCC   string `toml:"uscc,omitempty"`
	Sector string `toml:"sector,omitempty"`
	// Keys are the party's public keys. Each counts as a different person with all rights, unless a Grant limits it.
	Keys []string `toml:"keys"`
}

// Instrument is a tradable vintage of emission allowances, such as CEA23.
type Instrument struct {
	Code string `toml:"code"`
	// Vintage is the year of the allowances, or the last year if they cover several.
	Vintage int `toml:"vintage"`
	// ReferencePrice, in yuan per tonne, serves as the closing price until the instrument has its first one. It may be
	// empty.
	ReferencePrice string `toml:"reference_price,omitempty"`
}

// Calendar lists the weekdays on which the market is closed. Saturdays and Sundays are never trading days.
type Calendar struct {
	ClosedDays []string `toml:"closed_days,multiline"`
}

// Parameter sets a market parameter to a value, starting on the day From.
type Parameter struct {
	Name  string `toml:"name"`
	From  string `toml:"from"`
	Value string `toml:"value"`
}

// maxBytes is the maximum size of a genesis document, a file of parties or an introduction.
const maxBytes = 64 << 20

// Read reads and validates the genesis document at path. A validation error names the file, the line and the field.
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

// ReadParties reads a file that has only the parties section of a genesis document, so that the institutions and
// companies can be listed separately. A validation error names the file, the line and the field. Relations between
// parties, such as a company's province, are not checked until the document is encoded.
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

// readFile reads a text file and normalizes its encoding. It is not for the genesis document, whose exact bytes are
// hashed.
func readFile(path string) ([]byte, error) {
	content, err := textfile.ReadFile(path, maxBytes)
	if err != nil {
		return nil, fmt.Errorf("genesis: %w", err)
	}
	return content, nil
}

// Parse decodes and validates a genesis document. A non-nil error is an *Error.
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

// legacyFormatLine detects a document in the format of release f66bc66, whose validators have no TLS keys. It returns
// the line number of the first validator in such a document, and 0 for any other document.
func (d *Document) legacyFormatLine(content []byte) int {
	if len(d.Validators) == 0 || slices.ContainsFunc(d.Validators, func(v Validator) bool { return v.TLSKey != "" || v.Incarnation == "" }) {
		return 0
	}
	return locate(content).of("validators[0]")
}

// decodeTOML decodes content into the struct that into points to, and rejects unknown fields. A non-nil error is an
// *Error.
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

// syntaxError converts a TOML decoder's error, for bad syntax or an unknown field, to an *Error with the line number.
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

// Error describes a problem at one line and field of a genesis document or a related TOML file.
type Error struct {
	// Line is the line number in the file, starting at 1.
	Line int
	// Field is the path of the faulty field, such as parties[2].keys. It is empty if the problem concerns no single
	// field.
	Field string
	What  string
}

// Error formats the problem as "LINE: FIELD: description", or without the field if there is none.
func (e *Error) Error() string {
	if e.Field == "" {
		return fmt.Sprintf("%d: %s", e.Line, e.What)
	}
	return fmt.Sprintf("%d: %s: %s", e.Line, e.Field, e.What)
}

// Founding returns the ledger's initial state, as the document defines it. The result shares its slices with d.
func (d *Document) Founding() tx.Founding { return d.founding }

// Hash returns the SHA-256 of the document's bytes, which identifies the network.
func (d *Document) Hash() tx.Domain { return d.founding.Hash }
