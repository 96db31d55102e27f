package tx

// Founding is the ledger's initial state, at height 0, as the genesis document defines it.
type Founding struct {
	ChainID         string
	Hash            Domain
	ProtocolVersion uint32
	// ScriptClock is set if ledger time is advanced by the timekeeper's transactions, and not by real time.
	ScriptClock bool
	// FreeTransfers enables the Transfer operation, which moves allowances without a trade. It is for benchmark and
	// test networks only.
	FreeTransfers bool
	Start         Instant
	Validators    []Validator
	Parties       []OpenAccount
	// Instruments are the initial allowance vintages, in display order.
	Instruments []Instrument
	// ClosedDays are the weekdays without trading.
	ClosedDays []Day
	Parameters []SetParameter
	// LogOrigin is the name of the transparency log, and LogKey is the Ed25519 public key of the log's own signature on
	// checkpoints (c2sp.org/tlog-checkpoint). If they are empty, the network keeps no Merkle tree and publishes no log.
	// Benchmarks use that to measure the log's cost.
	LogOrigin string
	LogKey    []byte
	// Accounts holds additional settings, such as signing policies, for some of the Parties.
	Accounts []AccountSettings
}

// AccountSettings are the settings that a migrated account carries over from its previous ledger.
type AccountSettings struct {
	Party       string
	Contact     string
	Restriction Restriction
	Policies    []Policy
}

// Instrument is a vintage of allowances.
type Instrument struct {
	Code string
	// Vintage is the (last) year of the allowances: it may cover obligations
	// of that year and later.
	Vintage Year
	// ReferencePrice is used as the previous closing price until the instrument has its first close.
	ReferencePrice Fen
	// From is the instrument's first trading day, or 0 if it trades from genesis.
	From Day
}
