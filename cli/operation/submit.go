package operation

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/pending"
	"carbonledger/cli/outcome"
	"carbonledger/internal/textfile"
	"carbonledger/internal/userdir"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/schollz/progressbar/v3"
	"github.com/spf13/cobra"
	"golang.org/x/term"
)

const (
	// A request has at most so many transactions and bytes.
	batchTransactions = 256
	batchBytes        = 2 << 20
	FileSuffix        = ".tx"
)

// submission sends signed files in order.
type submission struct {
	g       *access.Flags
	journal string
	again   bool
	giveUp  bool
	args    []string
}

func NewSubmitCommand(g *access.Flags) *cobra.Command {
	s := &submission{g: g}
	cmd := &cobra.Command{
		Use:   "submit FILE…",
		Short: "Send signed transactions and print their receipts (anyone)",
		Long: `Send files with signed transactions, in the given order, and print a receipt for
each. For a directory, its *.tx files are sent in order of name. Sending a file again
is always safe: the ledger answers with the first receipt.

With --party, --key and --genesis, and up to 10 files, it also prints the figures that each
has booked. Before it sends them, it warns of records that have changed since a file was
made, and at a terminal it asks whether to go on.

With --journal, every file is recorded on disk before it is sent, and so is its receipt.
After a failure, the same command resumes: files that have a receipt are not sent again.
After a forced recovery, it names the journal's files whose receipts are void.

Exit code 3 if the ledger rejected any of them. Exit code 4 if the outcome of any is unknown
or could not be printed, or while a void file is neither sent again nor given up.
Exit code 1 if a withdrawal of all orders was booked earlier, and its sender's
--party, --key and --genesis show that orders are open.`,
		Example: "  carbonledger submit signed/ --journal issue-2024.journal --api wuhan:7071,shanghai:7071 --ca ca.pem",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			s.args = args
			return s.run(cmd)
		},
	}
	cmd.Flags().StringVar(&s.journal, "journal", "", "file that records what was sent and answered")
	cmd.Flags().BoolVar(&s.again, "again", false, "the files were sent before: without a receipt their outcome stays unknown, exit code 4")
	cmd.Flags().BoolVar(&s.giveUp, "give-up-void", false, "give up the void files of --journal that are not among the arguments")
	cmd.Flags().String(access.PassphraseFlag, "", "file with the passphrase of --key, which only reads the figures")
	return cmd
}

func (s *submission) run(cmd *cobra.Command) (err error) {
	if s.giveUp && s.journal == "" {
		return exit.Usage(errors.New("--give-up-void needs --journal"))
	}
	files, err := listFiles(s.args)
	if err != nil {
		return err
	}
	var j *journal
	if s.journal != "" {
		if j, err = openJournal(s.journal); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, j.Close()) }()
	}
	c, err := s.g.Client(cmd, access.Anonymous)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	ctx, cancel := s.g.Patience(cmd)
	domain, chain, err := ServedChain(ctx, s.g, c)
	var recoveries *api.ListRefoundingsResponse
	if err == nil && j != nil && c.Refounding() > 0 {
		recoveries, err = c.ListRefoundings(ctx, &api.ListRefoundingsRequest{})
	}
	cancel()
	if err != nil {
		if s.again || j != nil && len(j.sent) > 0 {
			return s.unknown(err, s.args)
		}
		return err
	}
	c.SetDomain(domain)
	all, err := readSigned(files, domain, chain)
	if err != nil {
		return err
	}
	var void []journalEntry
	if recoveries != nil {
		void = j.recount(recoveries.Refoundings)
	}
	for _, t := range all {
		release := pending.Hold(t.file, FileSuffix, t.id)
		defer release()
	}
	run := newSending(cmd, s, c, j, len(all))
	if err := run.review(all); err != nil {
		return err
	}
	surviveClosedPipe()
	open := s.checkVoid(cmd, j, void, all)
	return errors.Join(run.all(cmd.Context(), all), open)
}

// ServedChain is the one that the nodes serve, which must be that of --genesis where
// it is given.
func ServedChain(ctx context.Context, g *access.Flags, c *api.Client) (tx.Domain, string, error) {
	if g.Genesis != "" {
		f, err := g.Founding()
		if err != nil {
			return tx.Domain{}, "", err
		}
		return f.Hash, f.ChainID, access.SameChain(ctx, c, &f)
	}
	head, err := c.Head(ctx)
	if err != nil {
		return tx.Domain{}, "", err
	}
	chain := &head.Chain
	if len(chain.GenesisHash) != len(tx.Domain{}) {
		return tx.Domain{}, "", errors.New("the node does not report which chain it serves: give --genesis FILE")
	}
	return tx.Domain(chain.GenesisHash), chain.ChainId, nil
}

// listFiles replaces directories by their signed transactions.
func listFiles(args []string) ([]string, error) {
	var files []string
	for _, path := range args {
		info, err := os.Stat(path)
		if err != nil {
			return nil, err
		}
		if !info.IsDir() {
			files = append(files, path)
			continue
		}
		entries, err := userdir.Read(path)
		if err != nil {
			return nil, err
		}
		before := len(files)
		for _, e := range entries {
			if !e.IsDir() && strings.EqualFold(filepath.Ext(e.Name()), FileSuffix) {
				files = append(files, filepath.Join(path, e.Name()))
			}
		}
		if len(files) == before {
			return nil, fmt.Errorf("%s holds no file *%s", path, FileSuffix)
		}
	}
	return files, nil
}

// readSigned reads and verifies every file before any is sent: a damaged one
// stops all of them, without effect. The same transaction twice is taken once.
func readSigned(files []string, d tx.Domain, chain string) ([]signed, error) {
	verifier := tx.NewVerifier(d)
	var all []signed
	seen := map[tx.ID]bool{}
	for part := range slices.Chunk(files, batchTransactions) {
		raws := make([][]byte, len(part))
		for i, path := range part {
			raw, err := readKnown(d, path)
			if err != nil {
				return nil, err
			}
			raws[i] = raw
		}
		verified, errs := verifier.VerifyAll(raws)
		for i, path := range part {
			if errs[i] != nil {
				return nil, exit.Usage(fmt.Errorf("nothing was sent: %s, on chain %s with genesis %s: %w%s", path, chain, d, errs[i],
					savedAsText(raws[i])))
			}
			if of := verified[i].Body().ChainId; of != chain {
				return nil, exit.Usage(fmt.Errorf("nothing was sent: %s is for chain %q, the node serves %q", path, of, chain))
			}
			if id := verified[i].ID(); !seen[id] {
				seen[id] = true
				all = append(all, signed{id: id, raw: raws[i], file: path})
			}
		}
	}
	return all, nil
}

// ReadTransaction does not read what is too large to be one.
func ReadTransaction(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	raw, err := io.ReadAll(io.LimitReader(f, tx.MaxTransactionBytes+1))
	if err = errors.Join(err, f.Close()); err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	if deskRequest.Match(textfile.Start(raw)) {
		return nil, fmt.Errorf(`%s is a signature request from a desk: run "carbonledger desk" and open it under "Sign a file", or pass it on with "inbox send"`, path)
	}
	return raw, nil
}

// readKnown is ReadTransaction for a file that is about to be signed, approved or sent.
func readKnown(d tx.Domain, path string) ([]byte, error) {
	raw, err := ReadTransaction(path)
	if err == nil && cosigning.ReadLater(d, raw) != nil {
		return nil, fmt.Errorf("%s: %w", path, cosigning.ErrLater)
	}
	return raw, err
}

var deskRequest = regexp.MustCompile(`^\s*\{\s*"format"\s*:\s*"carbonledger-signature-request/`)

// savedAsText returns, for an error message, the cause if a transaction was damaged by being handled as text.
func savedAsText(raw []byte) string {
	const remedy = ": a transaction is binary, so copy the original file again, without an editor or a shell's >"
	if _, err := tx.DecodeUnsigned(raw); err == nil {
		return ""
	}
	for _, mark := range []string{textfile.BOM, "\xff\xfe", "\xfe\xff"} {
		if bytes.HasPrefix(raw, []byte(mark)) {
			return "; the file was saved as text, with a byte order mark" + remedy
		}
	}
	if bytes.HasPrefix(raw, []byte("\r")) { // every transaction starts with the byte LF
		return "; the file's line endings were converted" + remedy
	}
	return ""
}

// sending is a run of a submission.
type sending struct {
	s        *submission
	cmd      *cobra.Command
	client   *api.Client
	journal  *journal
	bar      *progressbar.ProgressBar
	several  bool
	accepted int
	refused  int
	before   int
	last     tx.Reason
	// closed is set once a transaction was rejected because the market is closed.
	closed bool
	// failure is that of withdrawals that were booked earlier.
	failure error
	// files is set once an accepted transaction names files for a document service.
	files bool
	// reader asks for previews and booked figures. It is nil if none are shown.
	reader   *Signing
	founding tx.Founding
}

func newSending(cmd *cobra.Command, s *submission, c *api.Client, j *journal, n int) *sending {
	run := &sending{s: s, cmd: cmd, client: c, journal: j, several: n > 1}
	if j != nil {
		c.SetMinHeight(j.height)
	}
	if to, ok := cmd.ErrOrStderr().(*os.File); ok && n > 1 && term.IsTerminal(int(to.Fd())) {
		run.bar = progressbar.NewOptions(n, progressbar.OptionSetWriter(to), progressbar.OptionShowCount(),
			progressbar.OptionSetDescription("submit"), progressbar.OptionClearOnFinish())
	}
	return run
}

func (r *sending) all(ctx context.Context, all []signed) error {
	var rest []signed
	for i := range all {
		if r.journal != nil {
			if e, ok := r.journal.receipts[all[i].id.String()]; ok {
				if err := r.recall(&all[i], e); err != nil {
					return r.unknown(err, all)
				}
				continue
			}
		}
		rest = append(rest, all[i])
	}
	for most := batchTransactions; len(rest) > 0; {
		n := min(batchOf(rest), most)
		doubtful := r.sentBefore(rest)
		if err := r.batch(ctx, rest[:n]); err != nil {
			unknown := errors.Is(err, api.ErrUnknownOutcome)
			if r.journal != nil && !doubtful && !unknown {
				err = errors.Join(err, r.journal.withdraw(rest[:n]))
			}
			if !unknown && n > 1 && api.RetryAfter(err) > time.Second { // the quota may have room for fewer
				most = n / 2
				continue
			}
			if doubtful || unknown {
				return r.unknown(err, rest)
			}
			if done := r.accepted + r.refused; done > 0 {
				err = fmt.Errorf("%d of %d have receipts, the others were not booked: %w", done, len(all), err)
			}
			return err
		}
		rest = rest[n:]
	}
	return errors.Join(r.finish(), r.failure)
}

// sentBefore says that one of these may be on the ledger although this run did
// not send it: what fails now is then not without effect.
func (r *sending) sentBefore(all []signed) bool {
	return r.s.again || r.journal != nil && slices.ContainsFunc(all, func(t signed) bool { return r.journal.sent[t.id.String()] })
}

// batchOf is how many of the first fit one request.
func batchOf(all []signed) int {
	bytes := 0
	for i := range all {
		bytes += len(all[i].raw)
		if i > 0 && bytes > batchBytes || i == batchTransactions {
			return i
		}
	}
	return len(all)
}

// batch notes, sends, and notes what came back. A crash before the second note
// leaves entries without receipt: they are sent again, which is safe.
func (r *sending) batch(ctx context.Context, all []signed) error {
	try, cancel := context.WithTimeout(ctx, r.s.g.Timeout)
	defer cancel()
	var height uint64
	if !r.s.again {
		height = heightNow(try, r.client)
	}
	raws, notes, retried := make([][]byte, len(all)), make([]journalEntry, len(all)), make([]bool, len(all))
	for i := range all {
		raws[i], retried[i] = all[i].raw, r.sentBefore(all[i:i+1])
		notes[i] = journalEntry{State: entrySent, ID: all[i].id.String(), File: all[i].file, Height: height}
	}
	if r.journal != nil {
		if err := r.journal.add(notes...); err != nil {
			return err
		}
	}
	receipts, err := r.client.SubmitDetailed(try, raws)
	if err != nil {
		return err
	}
	answers := make([]*answer, len(all))
	for i := range receipts {
		receipts[i].Retried = receipts[i].Retried || retried[i]
		if r.journal != nil {
			height = r.journal.before[notes[i].ID]
		}
		a := judge(r.s.g, r.cmd, seriesOf(all[i]), &receipts[i], height)
		if a.Reason == tx.ReferenceReused && (a.firstAccepted == nil || *a.firstAccepted) {
			a = cmp.Or(bookedInstead(r.s.g, r.cmd, seriesOf(all[i])[0].Body), a)
		}
		answers[i] = a
		notes[i].Refounding, notes[i].RefoundingID = r.client.Refounding(), r.client.RefoundingID()
		notes[i].State, notes[i].Height, notes[i].Reason, notes[i].Text = entryReceipt, a.Height, a.Reason, a.line()
		if a.failure != nil { // so that the next run checks again
			notes[i].State = entryWithdrawn
		}
	}
	var unnoted error
	if r.journal != nil {
		if err := r.journal.add(notes...); err != nil {
			unnoted = fmt.Errorf("%w: the receipts arrived, but are not in the journal (%w)", api.ErrUnknownOutcome, err)
		}
	}
	for i := range receipts {
		if err := r.show(&all[i], answers[i]); err != nil {
			return fmt.Errorf("%w: the receipts arrived, but could not be printed (%w)", api.ErrUnknownOutcome, err)
		}
		Answered(r.cmd, all[i].file, all[i].id)
		r.showEffects(&all[i], &answers[i].Receipt)
	}
	return unnoted
}

// count notes an outcome.
func (r *sending) count(reason tx.Reason) {
	r.last = reason
	if reason == tx.Accepted {
		r.accepted++
	} else {
		r.refused++
	}
	if r.bar != nil {
		_ = r.bar.Add(1)
	}
}

func (r *sending) show(t *signed, a *answer) error {
	receipt := &a.Receipt
	r.failure = errors.Join(r.failure, a.failure)
	r.count(receipt.Reason)
	r.closed = r.closed || marketClosed(receipt)
	r.files = r.files || len(r.s.g.Documents) > 0 && receipt.Reason == tx.Accepted && namesFiles(t.raw)
	to := r.cmd.OutOrStdout()
	switch {
	case r.s.g.JSON:
		rec := a.record()
		rec.Add("file", t.file)
		return rec.Print(to, true)
	case !r.several:
		return a.print(to)
	}
	_, err := fmt.Fprintf(to, "%s: %s\n", t.file, a.line())
	return err
}

// recall prints what the journal remembers.
func (r *sending) recall(t *signed, e journalEntry) error {
	r.count(e.Reason)
	r.before++
	a := judge(r.s.g, r.cmd, seriesOf(*t), &api.Answer{Receipt: tx.Receipt{Id: t.id[:], Reason: e.Reason}}, 0) // it only warns
	to := r.cmd.OutOrStdout()
	if r.s.g.JSON {
		record := map[string]any{
			"id": e.ID, "accepted": e.Reason == tx.Accepted, "height": e.Height, "reason": e.Reason.String(),
			"reason_number": uint32(e.Reason), "file": t.file, "from_journal": true,
		}
		if a.ordersOpen != "" {
			record["orders_open"] = a.ordersOpen
		}
		if len(a.bidsFinalIn) > 0 {
			record["bids_final_in"] = a.bidsFinalIn
		}
		return json.NewEncoder(to).Encode(record)
	}
	_, err := fmt.Fprintf(to, "%s: %s (from the journal)\n", t.file, e.Text)
	return err
}

func (r *sending) finish() error {
	if r.bar != nil {
		_ = r.bar.Finish()
	}
	if r.several {
		before := ""
		if r.before > 0 {
			before = fmt.Sprintf("; %d of them before, by the journal", r.before)
		}
		fmt.Fprintf(r.cmd.ErrOrStderr(), "%d accepted, %d rejected%s\n", r.accepted, r.refused, before)
	}
	if r.files {
		notify(r.cmd, "carbonledger: note: submit does not upload the files that transactions name. Unless that was done before, their sender runs:\n  %s",
			attachment.CommandLine(r.cmd, "upload", "FILE..."))
	}
	if r.closed {
		explainClosedMarket(r.cmd, r.client)
	}
	switch {
	case r.refused > 0 && !r.several:
		return outcome.Error(&tx.Receipt{Reason: r.last})
	case r.refused > 0:
		return exit.With(exit.Rejected, fmt.Errorf("the ledger rejected %d of %d", r.refused, r.accepted+r.refused))
	}
	return nil
}

func (r *sending) unknown(err error, rest []signed) error {
	files := make([]string, len(rest))
	for i := range rest {
		files[i] = rest[i].file
	}
	return r.s.unknown(err, files)
}

// unknown names the command that goes on: with a journal the same one, without
// the files that have no receipt yet.
func (s *submission) unknown(err error, files []string) error {
	if s.journal != "" {
		return unknown(s.g, err, s.args, "--journal", s.journal)
	}
	return unknown(s.g, err, files, "--again")
}
