package recovery

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"carbonledger/genesis"
	"carbonledger/internal/policytext"
	"carbonledger/internal/voterchain"
	"carbonledger/node/datadir"
	"carbonledger/node/publish"
	"carbonledger/state"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// Planning says of what a plan is made.
type Planning struct {
	Founding tx.Founding
	// Directories of validators that do not run, and of nodes that "rebuild" made.
	Directories []string
	// Shown are checkpoints that people were shown: of archives, copies, logs and receipts.
	Shown []Shown
	// Validators that come to the one that goes on, as non-voters.
	Validators []tx.Validator
	// Document, Off and LogKey are those of the refounding.
	Document, Off string
	LogKey        []byte
	// AcceptLoss plans also where published entries are missing in all directories.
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
	// Unlinked says why clients will need the refounding's file. It is empty if the genesis document will be enough.
	Unlinked string
	// ended has the validators of the logs up to this recovery.
	ended voterchain.Links
}

// opened is a directory that is being compared.
type opened struct {
	*Found
	survivor *survivor
	// boundary is nil unless blocks are to be dropped.
	boundary *boundary
	close    func() error
}

// mostEntries is the size of the directory's log, or an upper bound if some of its blocks were not executed.
func (o *opened) mostEntries() uint64 {
	if o.boundary == nil {
		return o.LogSize
	}
	return o.LogSize + o.boundary.tailEntries()
}

// NewPlan reads the directories and finds the longest history that contains everything that
// people were shown. It changes nothing. Sources that contradict each other are an error
// that names them.
func NewPlan(p Planning) (plan *Plan, err error) {
	if len(p.Directories) == 0 {
		return nil, errors.New("recovery: no data directory given: if only an archive is left, build one from it first (\"carbonledger init node\", then \"carbonledger rebuild\")")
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
	shown := slices.Clone(p.Shown)
	for _, dir := range p.Directories {
		if p.Progress != nil {
			p.Progress(dir)
		}
		o, err := p.open(dir)
		if err != nil {
			return nil, err
		}
		all = append(all, o)
		if note, err := os.ReadFile(filepath.Join(dir, "checkpoint")); err == nil {
			usable := len(note) > 0                    // a power cut can empty it
			if usable && o.mostEntries() > o.LogSize { // its voters may be named in blocks that were not executed
				if _, usable, err = o.counts(&p.Founding, note); err != nil {
					return nil, err
				}
			}
			if usable {
				shown = append(shown, Shown{Name: dir, Note: note})
			}
		} else if !errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("recovery: %w", err)
		}
	}
	plan = &Plan{}
	if err := plan.weigh(&p, all, shown); err != nil {
		return nil, err
	}
	chosen := all[slices.IndexFunc(all, func(o *opened) bool { return o.Found == plan.Chosen })]
	if chosen.boundary != nil {
		if err := plan.goBack(&p, chosen); err != nil {
			return nil, err
		}
	}
	if err := plan.draft(&p); err != nil {
		return nil, err
	}
	link, err := newLinking(chosen.survivor.Ledger(), &p.Founding, chosen.Path, nil)
	if err != nil {
		return nil, err
	}
	plan.Unlinked, plan.ended = link.obstacle(), link.links
	return plan, plan.check(&p, chosen.survivor.Ledger())
}

// open is read for a directory whose lock the caller does not hold.
func (p *Planning) open(dir string) (*opened, error) {
	lock, err := datadir.Inspect(dir)
	if err != nil {
		return nil, err
	}
	o, err := p.read(dir)
	if err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	closeCopy := o.close
	o.close = func() error { return errors.Join(closeCopy(), lock.Close()) }
	return o, nil
}

// read executes, in a copy, everything that a directory has and the plan may keep.
func (p *Planning) read(dir string) (_ *opened, err error) {
	v, err := datadir.ReadLine(dir)
	if err != nil {
		return nil, err
	}
	b, err := newBoundary(p.Founding, p.BeforeHeight, p.BeforeTime)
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
	s, err := openSurvivorUntil(dir, work, p.Founding, v, tx.PrivateKey{}, b)
	if err != nil {
		return nil, errors.Join(err, clean())
	}
	o := &opened{Found: &Found{Path: dir, Validator: v}, survivor: s, boundary: b}
	o.close = func() error { return errors.Join(o.survivor.close(), clean()) }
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
	if b != nil && len(b.tail) > 0 {
		height, time := b.end(o.Head)
		o.Head = tx.Head{Height: height, Time: time}
	}
	if r, err := genesis.ReadRefounding(datadir.SupersededFile(dir), p.Founding.Hash); err == nil && int(r.Number) > len(o.refoundings) {
		o.RetiredBy = r // an unreadable file is no reason to block a recovery
	}
	return o, nil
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

// counts reads a checkpoint that counted for the voters of some time, as a directory knows
// them; false where it counts for none.
func (o *opened) counts(of *tx.Founding, note []byte) (c proof.Checkpoint, ok bool, err error) {
	view, err := o.survivor.Ledger().View()
	if err != nil {
		return c, false, err
	}
	defer view.Close()
	periods, err := o.periods(view, of)
	if err != nil {
		return c, false, err
	}
	origin, _ := o.log(of)
	for _, p := range periods {
		policy, err := proof.ParsePolicy(publish.PolicyText(origin, p.LogKey[:], p.Validators))
		if err != nil {
			return c, false, err
		}
		if c, _, err = policy.Open(note); err == nil {
			return c, true, nil
		}
	}
	return c, false, nil
}

// contains says whether a directory's log begins with what a checkpoint says; true where the
// log is shorter than that.
func (o *opened) contains(c proof.Checkpoint) (bool, error) {
	if c.Size == 0 || c.Size > o.LogSize {
		return true, nil
	}
	view, err := o.survivor.Ledger().View()
	if err != nil {
		return false, err
	}
	defer view.Close()
	root, err := proof.Root(c.Size, view.Nodes)
	return root == c.Root, err
}

// oneAge refuses directories that the register has gone on without, and two registers.
func oneAge(all []*opened) error {
	newest := slices.MaxFunc(all, func(a, b *opened) int { return cmp.Compare(len(a.refoundings), len(b.refoundings)) })
	for _, o := range all {
		for i := range newest.refoundings {
			switch {
			case i >= len(o.refoundings):
				return fmt.Errorf("recovery: %s is from before refounding %d, which %s has: leave it out, and see \"carbonledger recover salvage\" for what only it has", o.Path, i+1, newest.Path)
			case !bytes.Equal(o.refoundings[i].Id, newest.refoundings[i].Id):
				return fmt.Errorf("recovery: %s and %s follow two different refoundings %d: the ledger has forked: keep both for the auditors, and leave out the one that is wrong", o.Path, newest.Path, i+1)
			}
		}
	}
	return nil
}

// weigh compares what was found with what people were shown, and chooses.
func (p *Plan) weigh(by *Planning, all []*opened, shown []Shown) error {
	if err := oneAge(all); err != nil {
		return err
	}
	var histories []history
	for _, s := range shown {
		counted := false
		for _, o := range all {
			c, ok, err := o.counts(&by.Founding, s.Note)
			if err != nil {
				return err
			}
			if !ok {
				continue
			}
			counted, histories = true, append(histories, history{s, c})
			if c.Size > p.Certain {
				p.Certain, p.CertainBy = c.Size, s.Name
			}
			for _, other := range all {
				same, err := other.contains(c)
				if err != nil {
					return err
				}
				if !same {
					return forked(other.Path, history{s, c})
				}
			}
			break
		}
		if !counted && by.Founding.LogOrigin != "" {
			return fmt.Errorf("recovery: the checkpoint of %s was not cosigned by any past set of voters: leave it out, or find out whose it is", s.Name)
		}
	}
	for _, o := range all {
		p.Found = append(p.Found, *o.Found)
	}
	// Among those that have all of it Raft's own order decides: the greater term, then the
	// longer log. A rebuilt node has no term, and no entry that was not published.
	best := slices.MaxFunc(all, func(a, b *opened) int {
		enough := func(o *opened) int {
			if o.mostEntries() >= p.Certain {
				return 1
			}
			return 0
		}
		return cmp.Or(cmp.Compare(enough(a), enough(b)), cmp.Compare(a.Term, b.Term), cmp.Compare(a.Head.Height, b.Head.Height),
			cmp.Compare(a.LogSize, b.LogSize)) // with the same blocks, the one that knows more of their outcomes
	})
	p.Chosen = best.Found
	if err := oneHistory(best.Found, histories); err != nil {
		return err
	}
	if size := best.mostEntries(); p.Certain > size {
		if p.LostEntries = p.Certain - size; !by.AcceptLoss {
			return fmt.Errorf("recovery: %s was shown %d entries, and no directory has more than %d: make a node of a copy that has them (\"carbonledger rebuild\") and give that; if nobody has one, %d published entries are lost: --accept-loss",
				p.CertainBy, p.Certain, size, p.LostEntries)
		}
	}
	for _, o := range all {
		if o.Seen > best.Head.Height {
			p.LostBlocks = max(p.LostBlocks, o.Seen-best.Head.Height)
		}
	}
	return nil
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
