package recovery

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"carbonledger/genesis"
	"carbonledger/internal/policytext"
	"carbonledger/internal/voterchain"
	"carbonledger/node/datadir"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// Planning says of what a plan is made.
type Planning struct {
	Founding tx.Founding
	// Directories of validators that do not run, and new ones, into which a copy can be restored.
	Directories []string
	// Shown are checkpoints that people were shown: of archives, copies, logs and receipts.
	Shown []Shown
	// Refounding, if not nil, is an earlier one. Once it is proven to be applied, no history from before it continues.
	Refounding *genesis.Refounding
	// WasApplied is the operator's word for that, in place of the proof.
	WasApplied bool
	// Validators that come to the one that goes on, as non-voters.
	Validators []tx.Validator
	// Document, Off and LogKey are those of the refounding.
	Document, Off string
	LogKey        []byte
	// AcceptLoss plans also where published entries are missing in all sources.
	AcceptLoss bool
	// ValidFor is how long the plan can be applied; 0 means DefaultValidity.
	ValidFor time.Duration
	// Progress is told which directory is read; nil for silence.
	Progress func(what string)
	// BeforeHeight is the first block to drop, with all that follow. BeforeTime names it instead as the first block
	// with a later ledger time. If both are 0, the longest history is kept.
	BeforeHeight uint64
	BeforeTime   tx.Instant
	// Archives supply the entries that a directory has deleted. Only a plan that drops blocks reads them.
	Archives []Archive
}

// Shown is a signed checkpoint that somebody was shown: what is kept must contain it.
type Shown struct {
	Name string
	Note []byte
	// BeginsWith checks that the log of this checkpoint begins with an earlier tree. It is nil if there are no tiles.
	BeginsWith func(own, earlier proof.Checkpoint) error
	// Receipt is the one that Note is from, or nil.
	Receipt *proof.Receipt
	// records reads the entries of a Copy. It is nil for other sources.
	records func(own proof.Checkpoint, from uint64, take func(*tx.OutcomeRecord) error) error
	// voidedBy reports whether a Copy is, or has begun to keep, the branch that the refounding of this number voided.
	voidedBy func(number int) bool
}

// Compared is a copy or a receipt with which a plan was compared.
type Compared struct {
	Name string
	Size uint64
	Copy bool
	// EndedBy is the number of the refounding that ended its log, or 0.
	EndedBy int
}

// Found is what a data directory has.
type Found struct {
	Path      string
	Validator tx.Validator
	Head      tx.Head
	LogSize   uint64
	Root      []byte
	// Term and Index of the last entry of its Raft log; 0 for a rebuilt node.
	Term, Index uint64
	// Seen is the greatest height that SeenOf, another validator, signed to have.
	Seen   uint64
	SeenOf string
	// RetiredBy is the refounding on which this validator retired, nil if it has not.
	RetiredBy *genesis.Refounding
	// EndedBy is the number of the refounding that the directory is from before, or 0. It is then not continued.
	EndedBy int
	// validators and refoundings that its ledger has.
	validators  []tx.Validator
	refoundings []tx.Refounding
}

// Plan is what would be kept, and the refounding that does it.
type Plan struct {
	Found []Found
	// Chosen is the directory on which it is to be applied.
	Chosen *Found
	// Certain is the size of the log up to which people were shown it, and who was shown most.
	Certain   uint64
	CertainBy string
	// LostEntries were published and are in no directory; LostBlocks were signed by a validator
	// that is gone, and are in none either.
	LostEntries, LostBlocks uint64
	Refound                 *tx.Refound
	// Signers are the parties that can sign it: one of each role must. Expiry is when it can no longer be applied.
	Signers []state.RefoundingSigner
	Expiry  tx.Instant
	// Dropped is nil unless the plan goes back to an earlier block. Chosen then describes the kept part.
	Dropped *Dropped
	// Resumed are the applied refoundings of whose logs no source has anything. The plan executes them again.
	Resumed []*genesis.Refounding
	// Left is set if PlannedDir in the chosen directory has what Apply needs from other sources.
	Left bool
	// Unlinked is why clients will need the refounding's file. It is empty if the genesis document will be enough.
	Unlinked string
	// ended has the validators of the logs up to this recovery.
	ended voterchain.Links
	// Void are the other transactions that a source has and the kept history lacks.
	Void []DroppedTransaction
	// Compared has an element for each of Planning.Shown.
	Compared []Compared
	// Unread has the errors of the copies that could not be read to their end.
	Unread []error
	// Taken is how many entries the chosen directory takes from copies.
	Taken uint64
	// UnknownFrom is the first entry, and UnknownAfter the ledger time, beyond the blocks of all sources.
	UnknownFrom  uint64
	UnknownAfter tx.Instant
}

// opened is a directory that is being compared.
type opened struct {
	*Found
	survivor *survivor
	// boundary is nil unless blocks are to be dropped.
	boundary *boundary
	// stored is the tree of the blocks that the validator had executed itself. tail are those of only its Raft log,
	// and abandoned is the same if the history that continues is another one.
	stored          proof.Checkpoint
	tail, abandoned []tailBlock
	// cut has what the ledger held beyond the end that a resumed refounding kept.
	cut Dropped
	// keep, if not nil, is called by close, to leave the ledger for Apply.
	keep  func() error
	close func() error
}

// mostEntries is the size of the directory's log, or an upper bound if some of its blocks were not executed.
func (o *opened) mostEntries() uint64 {
	if o.boundary == nil {
		return o.LogSize
	}
	return o.LogSize + o.boundary.tailEntries()
}

// NewPlan reads the directories and copies, and finds the longest history of the newest refounding that contains
// everything that people were shown. Sources that contradict each other are an error that names them. It changes
// nothing, but leaves PlannedDir in the chosen directory if Apply needs what other sources have.
func NewPlan(p Planning) (plan *Plan, err error) {
	if len(p.Directories) == 0 {
		return nil, errors.New("recovery: no data directory given: if none is left, " +
			"create one with \"carbonledger init node\", and name it")
	}
	if p.Progress == nil {
		p.Progress = func(string) {}
	}
	var all []*opened
	defer func() {
		for _, o := range all {
			err = errors.Join(err, o.close())
		}
	}()
	if err := separateStores(p.Directories); err != nil {
		return nil, err
	}
	for _, dir := range p.Directories {
		p.Progress(dir)
		o, err := p.open(dir)
		if err != nil {
			return nil, err
		}
		all = append(all, o)
	}
	plan = &Plan{}
	chosen, histories, err := plan.weigh(&p, all)
	if err != nil {
		return nil, err
	}
	if chosen.boundary != nil {
		if err := plan.goBack(&p, chosen); err != nil {
			return nil, err
		}
	}
	if err := plan.listVoid(&p, chosen, all, histories); err != nil {
		return nil, err
	}
	if err := plan.draft(&p); err != nil {
		return nil, err
	}
	if err := plan.check(&p, chosen.survivor.Ledger()); err != nil {
		return nil, err
	}
	notes := notesOf(histories)
	link, err1 := newLinking(chosen.survivor.Ledger(), &p.Founding, chosen.Path, notes)
	alone, err2 := newLinking(chosen.survivor.Ledger(), &p.Founding, chosen.Path, nil)
	if err := errors.Join(err1, err2); err != nil {
		return nil, err
	}
	plan.Unlinked, plan.ended = link.obstacle(), link.links
	if plan.Left = plan.Taken > 0 || plan.Resumed != nil || plan.Unlinked != alone.obstacle(); !plan.Left {
		return plan, nil
	}
	resumed := plan.Resumed
	chosen.keep = func() error { return chosen.survivor.keepPlanned(notes, resumed) }
	return plan, chosen.survivor.Ledger().MarkRebuilt()
}

// open is readStored for a directory whose lock the caller does not hold.
func (p *Planning) open(dir string) (*opened, error) {
	lock, err := datadir.Inspect(dir)
	if err != nil {
		return nil, err
	}
	o, err := p.readStored(dir)
	if err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	closeCopy := o.close
	o.close = func() error { return errors.Join(closeCopy(), lock.Close()) }
	return o, nil
}

// read executes, in a copy, everything that a directory has and the plan may keep.
func (p *Planning) read(dir string) (*opened, error) {
	o, err := p.readStored(dir)
	if err != nil {
		return nil, err
	}
	if err := o.execute(p); err != nil {
		return nil, errors.Join(err, o.close())
	}
	return o, nil
}

// readStored opens a copy of a directory, and executes nothing: an earlier refounding may have dropped its blocks.
func (p *Planning) readStored(dir string) (_ *opened, err error) {
	v, err := datadir.ReadLine(dir)
	if err != nil {
		return nil, err
	}
	work, err := os.MkdirTemp(dir, "recover-plan-")
	if err != nil { // a disk that may only be read
		work, err = os.MkdirTemp("", "recover-plan-")
	}
	if err != nil {
		return nil, fmt.Errorf("recovery: %w", err)
	}
	clean := func() error { return os.RemoveAll(work) }
	s, tail, err := openStored(dir, work, configOf(p.Founding, v, tx.PrivateKey{}))
	if err != nil {
		return nil, errors.Join(err, clean())
	}
	o := &opened{Found: &Found{Path: dir, Validator: v}, survivor: s, tail: tail}
	o.close = func() error {
		err := o.survivor.close()
		if err == nil && o.keep != nil {
			_ = o.keep() // without it, Apply executes the copies itself
		}
		return errors.Join(err, clean())
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, o.close())
		}
	}()
	o.Term, o.Index = s.LastEntry()
	if o.Seen, o.SeenOf, err = s.Seen(); err != nil {
		return nil, err
	}
	if err := o.describe(&p.Founding); err != nil {
		return nil, err
	}
	o.stored = o.end()
	if r, err := genesis.ReadRefounding(datadir.SupersededFile(dir), p.Founding.Hash); err == nil && int(r.Number) > len(o.refoundings) {
		o.RetiredBy = r // an unreadable file is no reason to block a recovery
	}
	return o, nil
}

// execute executes the blocks of the Raft log that the plan may keep.
func (o *opened) execute(p *Planning) (err error) {
	if o.boundary, err = newBoundary(p.Founding, p.BeforeHeight, p.BeforeTime); err != nil {
		return err
	}
	if err := o.survivor.ExecuteWhile(o.boundary.wanted()); err != nil {
		return fmt.Errorf("recovery: read what %s has: %w", o.Path, err)
	}
	return o.describeAll(&p.Founding)
}

// describeAll is describe with the head of the last block, executed or not.
func (o *opened) describeAll(f *tx.Founding) error {
	err := o.describe(f)
	if b := o.boundary; b != nil && len(b.tail) > 0 {
		height, time := b.end(o.Head)
		o.Head = tx.Head{Height: height, Time: time}
	}
	return err
}

// end is the tree of the directory's log.
func (f *Found) end() proof.Checkpoint {
	c := proof.Checkpoint{Size: f.LogSize}
	copy(c.Root[:], f.Root)
	return c
}

// describe fills in what the ledger has.
func (o *opened) describe(f *tx.Founding) error {
	view, err := o.survivor.Ledger().View()
	if err != nil {
		return err
	}
	defer view.Close()
	o.Head, o.LogSize = view.Head(), view.LogSize()
	if o.validators, err = view.Validators(); err != nil {
		return err
	}
	if o.refoundings, err = view.Refoundings(); err != nil || f.LogOrigin == "" {
		return err
	}
	root, err := proof.Root(o.LogSize, view.Nodes)
	o.Root = root[:]
	return err
}

// lists reports whether the directory's ledger has a validator with this data directory.
func (f *Found) lists(v tx.Validator) bool {
	return slices.ContainsFunc(f.validators, func(o tx.Validator) bool { return bytes.Equal(o.IncarnationSha256, v.IncarnationSha256) })
}

// log is the name and key of the network's log, as a directory knows it.
func (f *Found) log(of *tx.Founding) (origin string, key []byte) {
	if n := len(f.refoundings); n > 0 {
		return f.refoundings[n-1].Refound.LogOrigin, f.refoundings[n-1].Refound.LogKey
	}
	return of.LogOrigin, of.LogKey
}

// periods are the validators and log keys since genesis or the last refounding.
func (f *Found) periods(view *state.View, of *tx.Founding) ([]voterchain.Period, error) {
	first := voterchain.Beginning(of, nil)
	if n := len(f.refoundings); n > 0 {
		first = voterchain.Beginning(of, &f.refoundings[n-1].Refound)
	}
	later, err := view.PeriodsAfter(first)
	return append([]voterchain.Period{first}, later...), err
}

// draft writes the refounding.
func (p *Plan) draft(by *Planning) error {
	chosen := p.Chosen
	first := chosen.Validator
	first.Voter = true
	r := &tx.Refound{
		Number: uint32(len(chosen.refoundings) + 1), Document: by.Document, Off: by.Off, LogKey: by.LogKey,
		Kept: tx.Kept{Height: chosen.Head.Height, Hash: chosen.Head.Hash, LogSize: chosen.LogSize, Root: chosen.Root}, Validators: []tx.Validator{first},
	}
	if by.Founding.LogOrigin != "" {
		r.LogOrigin = proof.RefoundedOrigin(by.Founding.LogOrigin, r.Number)
	}
	for _, v := range by.Validators {
		if v.Name == first.Name {
			continue
		}
		if chosen.lists(v) {
			return fmt.Errorf("recovery: %s is a data directory from before the refounding: only %s keeps its directory; create a new one for every other validator (\"carbonledger init node\"), and keep the old one", v.Name, first.Name)
		}
		v.Voter = false
		r.Validators = append(r.Validators, v)
	}
	for _, v := range chosen.validators {
		if !slices.ContainsFunc(r.Validators, func(n tx.Validator) bool { return n.Name == v.Name }) {
			r.Lost = append(r.Lost, v.Name)
		}
	}
	for _, t := range p.NotKept() { // one that a void block admitted has a read log too
		for _, done := range t.Done {
			o := done.Operation.GetSetValidator()
			stays := func(v tx.Validator) bool { return v.Name == o.Validator.Name }
			if o != nil && !slices.Contains(r.Lost, o.Validator.Name) && !slices.ContainsFunc(r.Validators, stays) {
				r.Lost = append(r.Lost, o.Validator.Name)
			}
		}
	}
	p.Refound = r
	return nil
}

// Policy says when a checkpoint counts from now on, until more validators vote.
func (p *Plan) Policy() string {
	return policytext.Of(p.Refound.LogOrigin, voterchain.Chain{voterchain.Recovery{Refound: p.Refound}.First()}, p.ended...)
}

// IsDirectory says whether a path is a validator's data directory.
func IsDirectory(path string) bool {
	_, err := datadir.ReadLine(path)
	return err == nil
}
