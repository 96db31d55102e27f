package consensus

import (
	"cmp"
	"errors"
	"fmt"
	"sync"

	"carbonledger/internal/allowance"
	"carbonledger/state"
	"carbonledger/tx"
)

// Refused is the error of a request that contains a transaction which no correct leader would put into a block. None of
// the request's transactions was submitted.
type Refused struct {
	// Transaction is the index of the refused transaction in the request, from 0.
	Transaction int
	Rejection   *tx.Rejection
}

// Error names the refused transaction and the reason.
func (r *Refused) Error() string {
	return fmt.Sprintf("transaction %d of the request: %v", r.Transaction, r.Rejection)
}

// Unwrap returns the *tx.Rejection.
func (r *Refused) Unwrap() error { return r.Rejection }

// openings tracks the accounts and keys that admitted transactions are about to create. A transaction from such an
// account or key is admitted although the ledger does not know its sender yet (ADR 011).
type openings struct {
	mu      sync.Mutex
	pending map[string]opener
}

// opener is the party that is creating an account or key, with the number of pending transactions that create it.
type opener struct {
	by    string
	count int
}

// openedNames returns the accounts and keys that a transaction creates, as keys of openings.pending.
func openedNames(v tx.Verified) (names []string) {
	parties, keys := state.Openings(v)
	for _, p := range parties {
		names = append(names, "party "+p)
	}
	for i := range keys {
		names = append(names, keys[i].String())
	}
	return names
}

// begin records that a transaction of the party by is about to create the named accounts and keys. end undoes it.
func (o *openings) begin(by string, names []string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.pending == nil {
		o.pending = map[string]opener{}
	}
	for _, n := range names {
		o.pending[n] = opener{by, o.pending[n].count + 1}
	}
}

func (o *openings) end(names []string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, n := range names {
		if w := o.pending[n]; w.count > 1 {
			o.pending[n] = opener{w.by, w.count - 1}
		} else {
			delete(o.pending, n)
		}
	}
}

// openerOf returns the party whose pending transaction creates g's account or one of its signing keys, or "" if there
// is none.
func (o *openings) openerOf(g *tx.Glimpse) string {
	o.mu.Lock()
	defer o.mu.Unlock()
	if w, ok := o.pending["party "+g.Party]; ok {
		return w.by
	}
	for i := range g.Signers {
		if w, ok := o.pending[g.Signers[i].String()]; ok {
			return w.by
		}
	}
	return ""
}

// checkedRequest holds a request's encoded transactions and the results of their admission checks.
type checkedRequest struct {
	raws     [][]byte
	verified []tx.Verified
	// opened names the accounts and keys that the request has registered in admission.openings.
	opened []string
	large  []largeTransaction
}

// admission checks the senders, signatures and quotas of a request before it may wait for a block.
type admission struct {
	cfg    *Config
	stores *stores
	stages *stages
	quotas *quotas

	openings openings
	// refusedBytes counts large transactions of refused requests, by signing key.
	refusedBytes allowance.Buckets[string]
	// trying maps each allowance's bucket to a *sync.Mutex, which serializes the dry runs for that allowance.
	trying sync.Map
}

// lookUpSenders reads the claimed sender and keys of the transactions at the indexes in missing, and pre-checks them
// against the ledger without verifying signatures. Both results are parallel to missing.
func (ad *admission) lookUpSenders(raws [][]byte, missing []int) ([]tx.Glimpse, []state.Sighted, error) {
	if len(missing) == 0 {
		return nil, nil, nil
	}
	glimpses := make([]tx.Glimpse, len(missing))
	for k, i := range missing {
		var err error
		if glimpses[k], err = tx.Glance(raws[i]); err != nil {
			return nil, nil, refusal(i, err)
		}
	}
	sighted, err := ad.stores.ledger().Sight(glimpses)
	if errors.Is(err, state.ErrClosed) {
		return nil, nil, fmt.Errorf("%w (%v)", ErrNoLeader, err)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("consensus: check the senders of transactions: %w", err)
	}
	for k, i := range missing { // a duplicate gets its first receipt, even if its key is no longer valid
		if r := sighted[k].Refused; r != nil && (r.Reason == tx.KeyRevoked || r.Reason == tx.KeyNotValid) && ad.recorded(raws[i]) {
			sighted[k].Refused = nil
		}
	}
	return glimpses, sighted, nil
}

// refusal wraps a *tx.Rejection in a *Refused for the transaction at index i. It returns other errors unchanged.
func refusal(i int, err error) error {
	if r, ok := err.(*tx.Rejection); ok {
		return &Refused{i, r}
	}
	return err
}

// verify checks a request's transactions, cheapest checks first: the sender, which must be on the ledger or about to be
// created, the signatures, the limit on refused bytes, and the nested signatures. On success, the accounts and keys
// that the request creates stay registered until the caller calls release.
func (ad *admission) verify(raws [][]byte) (_ *checkedRequest, err error) {
	e := &checkedRequest{raws: raws, verified: ad.cfg.Verifier.Recall(raws)}
	var missing []int
	for i := range raws {
		if e.verified[i].Raw() == nil {
			missing = append(missing, i)
		} else if err := ad.checkLarge(e, raws[i], e.verified[i].Signers()); err != nil {
			return nil, err
		}
	}
	if err := ad.precheck(raws, missing); err != nil {
		return nil, err
	}
	glimpses, sighted, err := ad.lookUpSenders(raws, missing)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			ad.release(e)
			ad.noteRefusal(e.large, err)
		}
	}()
	next := 0 // the first transaction whose openings are not registered yet
	for k := 0; k < len(missing); {
		to := k
		for to < len(missing) && sighted[to].Refused == nil {
			to++
		}
		if to == k { // an unknown sender is refused, unless an earlier transaction creates it
			ad.noteOpenings(e, next, missing[k])
			next = missing[k]
			if ad.openings.openerOf(&glimpses[k]) == "" {
				return nil, &Refused{missing[k], sighted[k].Refused}
			}
			to = k + 1
		}
		some := make([][]byte, to-k)
		for i := range some {
			some[i] = raws[missing[k+i]]
		}
		verified, at, err := ad.cfg.Verifier.Enter(some, func(i int) error {
			return ad.checkLarge(e, some[i], glimpses[k+i].Signers)
		})
		if err != nil {
			return nil, refusal(missing[k+at], err)
		}
		for i := range verified {
			e.verified[missing[k+i]] = verified[i]
		}
		k = to
	}
	ad.noteOpenings(e, next, len(raws))
	return e, nil
}

// noteOpenings registers the accounts and keys that the request's transactions in [from, to) create. It skips a
// transaction whose sender is neither on the ledger nor about to be created, so that an unknown sender cannot admit
// itself.
func (ad *admission) noteOpenings(e *checkedRequest, from, to int) {
	for i := from; i < to; i++ {
		names := openedNames(e.verified[i])
		if len(names) == 0 {
			continue
		}
		_, sighted, err := ad.lookUpSenders(e.raws[:i+1], []int{i})
		g := glimpseOf(e.verified[i])
		if err != nil || sighted[0].Refused != nil && ad.openings.openerOf(&g) == "" {
			continue
		}
		ad.openings.begin(g.Party, names)
		e.opened = append(e.opened, names...)
	}
}

func glimpseOf(v tx.Verified) tx.Glimpse {
	return tx.Glimpse{ChainID: v.Body().ChainId, Party: v.Body().Party, Signers: v.Signers()}
}

// release unregisters the accounts and keys that verify registered for a request. Call it when the request has its
// receipts or has failed.
func (ad *admission) release(e *checkedRequest) { ad.openings.end(e.opened) }

// verifyBeforeForwarding verifies a request on a follower, which caches the results for when the block is executed. It
// returns the request's large transactions, for noteRefusal. A request whose sender is unknown locally passes
// unverified, because the leader's ledger may be newer: only the leader spends work on such a sender.
func (ad *admission) verifyBeforeForwarding(raws [][]byte) ([]largeTransaction, error) {
	e, err := ad.verify(raws)
	if err == nil {
		ad.release(e)
		return e.large, nil
	}
	if r, ok := err.(*Refused); ok && unknownSender(r.Rejection.Reason) || errors.Is(err, ErrNoLeader) {
		return nil, nil
	}
	return nil, err
}

// unknownSender reports whether a rejection concerns the sender's account or keys, and so may not apply on a ledger
// that has executed more blocks.
func unknownSender(r tx.Reason) bool {
	return r == tx.UnknownParty || r == tx.UnknownKey || r == tx.KeyRevoked || r == tx.KeyNotValid || r == tx.NotSignedByParty
}

// checkAgainstLedger pre-checks a verified request, to keep duplicates and unauthorized transactions out of blocks, and
// so off every disk. It returns one result for each transaction, with the first receipt of a duplicate. It refuses a
// transaction that the ledger would reject without a record, unless its account or key is about to be created.
func (ad *admission) checkAgainstLedger(e *checkedRequest) ([]state.Foreseen, error) {
	read := ad.stages.reading.Begin(len(e.verified))
	foreseen, err := ad.stores.ledger().Foresee(e.verified)
	read()
	if errors.Is(err, state.ErrClosed) {
		return nil, fmt.Errorf("%w (%v)", ErrNoLeader, err)
	}
	if err != nil {
		return nil, fmt.Errorf("consensus: pre-check transactions: %w", err)
	}
	for i := range foreseen {
		if r := foreseen[i].Refused; r != nil && ad.openings.openerOf(new(glimpseOf(e.verified[i]))) == "" {
			return nil, &Refused{i, r}
		}
	}
	return foreseen, nil
}

// newItem returns the pool item for a transaction. If its sender is not on the ledger yet (newSender), the party that
// creates the sender's account or key pays for it.
func (ad *admission) newItem(v tx.Verified, t state.Terms, newSender bool) item {
	payer := v.Body().Party
	if newSender {
		payer = cmp.Or(ad.openings.openerOf(new(glimpseOf(v))), payer)
	}
	return item{
		verified: v, raw: v.Raw(), operations: v.Body().Operations, verification: t.Verification,
		payer: payer, newSender: newSender, account: account{bucket{holder: payer}, t.Quota}, protects: t.Protects,
	}
}

// precheckBytes is the size of a request above which precheck is worth verifying a signature twice.
const precheckBytes = 48 << 10

// errSignaturesValid lets precheck stop verification as soon as a transaction's own signatures are found valid.
var errSignaturesValid = errors.New("the signatures hold")

// precheck refuses a large request whose first transaction is not signed by a known party, before the senders and
// signatures of thousands of others are looked at. Without it, a client that has no key could make the node do that
// work. It refuses only what verify would. missing lists the indexes of the transactions not yet verified.
func (ad *admission) precheck(raws [][]byte, missing []int) error {
	size := 0
	for _, i := range missing {
		size += len(raws[i])
	}
	if size <= precheckBytes || missing[0] != 0 || len(missing) == 1 {
		return nil
	}
	glimpses, sighted, err := ad.lookUpSenders(raws, missing[:1])
	if err != nil {
		return err
	}
	if refused := sighted[0].Refused; refused != nil && ad.openings.openerOf(&glimpses[0]) == "" {
		return &Refused{0, refused}
	}
	_, _, err = ad.cfg.Verifier.Enter(raws[:1], func(int) error { return errSignaturesValid })
	if errors.Is(err, errSignaturesValid) {
		return nil
	}
	return refusal(0, err)
}
