package audit

import (
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// Report is what an audit found. It is complete only if Run returned no error, or a
// *KeepError.
type Report struct {
	ChainID     string
	GenesisHash string
	ScriptClock bool
	// Height, Hash and Time of the last block that was executed and compared, and Size
	// and Root of the log that ends with it.
	Height uint64
	Hash   string
	Time   tx.Instant
	Size   uint64
	Root   string
	// EffectsHeight is the newest block whose effects on the state were compared. The running hash after a block is
	// first stated by the next one, so it is one below Height.
	EffectsHeight uint64
	// Since is the size that an earlier audit in the same directory verified, 1 for
	// none: the founding. One that was broken off had compared the entries up to Resumed,
	// which is not less. The counts that follow are of what came after that.
	Since        uint64
	Resumed      uint64
	Blocks       uint64
	Transactions uint64
	Signatures   uint64
	Accepted     uint64
	Rejected     []ReasonCount
	// ReadFrom is the first entry that this audit read. It is 0 unless the audit resumed on a validator's log.
	ReadFrom uint64
	// Hashed are the copies of which every file was hashed, and Unchecked their days' checkpoints that are absent, or
	// not valid by the policy.
	Hashed, Unchecked []string
	// Conservation is nil where the audit ended before the accounts were added up.
	Conservation *tx.Conservation
	// Trading and Obligations are the market's own sums of each year that has any.
	Trading     []tx.YearTotals
	Obligations []tx.YearObligation
	// CCERTrading, Fees and Corrections are those of the whole ledger, by year.
	CCERTrading []CCERTrades
	Fees        []FeeTotals
	Corrections []CorrectionTotals
	// Refoundings are those of the whole ledger, in order.
	Refoundings []tx.Refounding
	// Drills of recovery that the ledger records, by document.
	Drills []tx.DrillRecord
	// Outages are those that the whole ledger records, oldest first.
	Outages []tx.Outage
	// Sealed are the slots with keepers that were awarded or not held in the entries from Resumed on.
	Sealed []SealedSession
	// AmbiguousKeys are those in Sealed, and in the latest slot of every session of the whole ledger.
	AmbiguousKeys []AmbiguousKey
	// Epochs are those of the whole ledger, in order of height.
	Epochs []Epoch
	// Log is the one that was audited, Checkpoint its signed note, and Cosigned
	// who of the policy signed that. All are empty where a checkpoint did not count.
	Log        string
	Checkpoint []byte
	Cosigned   []proof.Cosignature
	// Compared are the other logs whose checkpoints were compared, and Sizes those of
	// the checkpoints of all logs.
	Compared []string
	Sizes    []LogSize
	// Unused says of each log that could not be read why.
	Unused []string
	// DoubleSigning are the proofs that validators among the logs served, once for each signer and height.
	DoubleSigning []DoubleSigning
	// Evidence is a directory with the signed checkpoints, where the audit found
	// something wrong. It stays, also where no directory was named.
	Evidence string
}

// Epoch is a re-executed block that left a state root.
type Epoch struct {
	state.Epoch
	// Entry of the log that states the root, which was compared like every other; 0
	// where the log ends before it.
	Entry uint64
	// Time is the ledger time at the end of the block.
	Time tx.Instant
}

// ReasonCount counts the rejections for one reason.
type ReasonCount struct {
	Reason string
	Count  uint64
}
