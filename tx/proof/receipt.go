package proof

import (
	"bytes"
	"errors"
	"fmt"

	"carbonledger/tx"

	tlog "github.com/transparency-dev/formats/proof"
)

// MaxReceiptBytes bounds a receipt's file: a record in base64, a path of at
// most 63 hashes, and a checkpoint.
const MaxReceiptBytes = 160 << 10

// maxExtraBytes is the size of the largest record that is embedded in a receipt file. The record takes one line in
// base64, and parsers of the format accept lines of at most 64 KiB.
const maxExtraBytes = 49_146

// Receipt proves that an outcome record is in the log (c2sp.org/tlog-proof).
type Receipt struct {
	Index      uint64
	Path       []Hash
	Checkpoint []byte
	// Record is the encoded outcome record, or a signed extract of it (see IsExtract). A record that is too long to
	// embed in the receipt file is supplied as a separate file, and Record is then empty after parsing.
	Record []byte
}

// Encode returns the receipt as a c2sp.org/tlog-proof file. It omits a record that is too long to embed.
func (r *Receipt) Encode() []byte {
	p := tlog.TLogProof{Index: r.Index, Hashes: r.Path, Checkpoint: r.Checkpoint}
	if len(r.Record) > 0 && len(r.Record) <= maxExtraBytes {
		p.ExtraData = r.Record
	}
	return p.Marshal()
}

// ParseReceipt parses a receipt file without verifying it. It accepts only the exact form that Receipt.Encode writes.
func ParseReceipt(file []byte) (*Receipt, error) {
	if len(file) > MaxReceiptBytes {
		return nil, fmt.Errorf("proof: a receipt of %d bytes: the limit is %d", len(file), MaxReceiptBytes)
	}
	var p tlog.TLogProof
	if err := p.Unmarshal(file); err != nil {
		return nil, fmt.Errorf("proof: the receipt: %w", err)
	}
	r := &Receipt{Index: p.Index, Path: p.Hashes, Checkpoint: p.Checkpoint, Record: p.ExtraData}
	if !bytes.Equal(r.Encode(), file) {
		return nil, fmt.Errorf("proof: the receipt is not written as the format says (c2sp.org/tlog-proof)")
	}
	return r, nil
}

// Proven is the result of verifying a Receipt: the log record, and the checkpoint that includes it.
type Proven struct {
	Record       *tx.OutcomeRecord
	Checkpoint   Checkpoint
	Cosignatures []Cosignature
	// Extract is set if the receipt holds only an extract, the part of a record that one party may read. Record then
	// has no transaction, and ExtractSigners lists the validators that signed the extract.
	Extract        *tx.Extract
	ExtractSigners []string
	// Later is set if a later release wrote the log entry. The entry is proven, but Record lacks the parts that this
	// release does not know.
	Later bool
}

// IsLater reports whether a record or a signed extract has parts that only a later release knows.
func IsLater(record []byte) bool {
	if IsExtract(record) {
		return tx.HasUnknownParts(new(tx.SignedExtract), record)
	}
	return tx.HasUnknownParts(new(tx.OutcomeRecord), record)
}

// unreadable turns err, from decoding a record that is proven to be genuine, into an error that suggests a later
// release. It returns nil if err is nil.
func unreadable(record []byte, err error) error {
	switch {
	case err == nil:
		return nil
	case IsLater(record):
		return fmt.Errorf("the entry is genuine, but this program cannot read it; %w", tx.ErrLaterRelease)
	}
	return fmt.Errorf("%w: the validators signed it, so try a later release, which may allow this", err)
}

// orLater is the suffix of an error about undecodable bytes that no hash or signature covers, where corruption cannot
// be told from a later release's format.
const orLater = ": the file is damaged, or it needs a later release"

// Verify checks offline that the checkpoint satisfies p and includes the receipt's record. If p knows of a later forced
// recovery that discarded the record, the error wraps ErrVoid.
func (r *Receipt) Verify(p *Policy) (*Proven, error) {
	log := p.forEvidence(r.Checkpoint)
	proven, err := r.verify(log.policy)
	switch {
	case errors.Is(err, ErrSuperseded):
		return nil, fmt.Errorf(`%w, and the policy does not list its validators: "carbonledger query policy" prints one for any date`, err)
	case (err == nil || errors.Is(err, tx.ErrLaterRelease)) && r.Index >= log.kept:
		return nil, fmt.Errorf("this receipt %w: %s kept %d entries of the log, and this one has number %d: "+
			"send the transaction again, the same file; fetch a proof or a statement again", ErrVoid, log.by, log.kept, r.Index)
	}
	return proven, err
}

func (r *Receipt) verify(p *Policy) (*Proven, error) {
	if len(r.Record) == 0 {
		return nil, fmt.Errorf("proof: the receipt does not hold its record: give the file with it")
	}
	p, c, all, err := p.resolve(r.Checkpoint)
	if err != nil {
		return nil, err
	}
	if IsExtract(r.Record) {
		return r.verifyExtract(p, c, all)
	}
	if err := VerifyInclusion(r.Index, c.Size, LeafHash(r.Record), r.Path, c.Root); err != nil {
		return nil, err
	}
	record, err := tx.ReadRecord(r.Record)
	if err != nil {
		return nil, unreadable(r.Record, err)
	}
	later := IsLater(r.Record)
	switch {
	case (record.Height == 0) != (r.Index == 0):
		return nil, fmt.Errorf("proof: the record is of height %d, and the log's number %d: the founding is number 0, and it alone", record.Height, r.Index)
	case record.Height > 0 && record.Head == nil && record.Receipt == nil && !later:
		return nil, fmt.Errorf("proof: the record says that what was proposed for height %d is no block", record.Height)
	case record.Receipt != nil && record.Receipt.Index != r.Index:
		return nil, fmt.Errorf("proof: the record says that it is number %d, it is the log's number %d", record.Receipt.Index, r.Index)
	}
	return &Proven{Record: record, Checkpoint: c, Cosignatures: all, Later: later}, nil
}
