package consensus

// responder serves the ask streams. It passes each of a peer's questions to the part that can answer it.
type responder struct {
	cfg         *Config
	life        *lifecycle
	stores      *stores
	memory      *memory
	history     *localHistory
	validators  *validatorSet
	requests    *requestReader
	refusals    *snapshotRefusals
	agreement   *agreement
	snapshotter *snapshotter
	bans        *banList
	watchdog    *watchdog
	failover    *failover
	reads       *currentReads
	arbiter     *arbiter
	health      *healthMonitor
}
