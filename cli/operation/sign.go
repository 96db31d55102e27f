package operation

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/pending"
	"carbonledger/cli/internal/previewed"
	"carbonledger/cli/output"
	"carbonledger/cli/sentence"
	"carbonledger/cli/terminal"
	"carbonledger/internal/previewing"
	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/durable"

	"github.com/spf13/cobra"
	"golang.org/x/term"
)

// Signing are the flags of every command that asks for an operation.
type Signing struct {
	Flags     *access.Flags
	reference string
	expiry    string
	out       string
	pending   string
	cosign    []string
	sendTo    []string
	note      string
	prepare   bool
	dryRun    bool
	wait      bool
	resend    bool
	upload    uploadMode
	Yes       bool

	// bid is as typed in "bidding bid", and otherwise nil. bidTerms are zero unless it has been sealed.
	bid      *tx.Bid
	bidTerms tx.BidTerms
	bounds   api.BidBounds
	// unusual are the values that --confirm-unusual names.
	unusual []string
	// stopUnusual makes --yes stop for a gross value even without a terminal.
	stopUnusual bool
	// summary is shown last before signing.
	summary string
	// preview is shown to cosigners, and may be nil.
	preview Preview
	// approved are the prepared operations that were shown for the approvals being signed.
	approved []tx.Operation
	// requestFiles is the route of the files of the inbox request being signed.
	requestFiles string
	// skipped transactions of a series were booked earlier, and keep their numbers in references.
	skipped int
	// accepted counts the transactions that Run has seen accepted.
	accepted int
	// bookedAt is the height of the last receipt.
	bookedAt uint64
	// shown is the ledger's preview, once it has been printed.
	shown *previewed.Answer
	// previewAgain repeats the request for shown.
	previewAgain func() *previewed.Answer
	// outdated says what has changed since a request was made. It is shown last before the prompt.
	outdated []string
	// knownHead is nil if no node answered.
	knownHead *tx.Head
	askedHead bool
	// preliminary is set by Preliminary.
	preliminary bool
	// report prints the command's own result after the receipts, and may be nil.
	report func() error
	attempt
}

// AddFlags registers them.
func (s *Signing) AddFlags(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&s.reference, "reference", "", "idempotency key: the party's own name for this transaction, not used before (default: random)")
	f.StringVar(&s.expiry, "expiry", "", "ledger time after which it must not be booked, such as 2024-01-02T15:00:00+08:00, or 2h from now (default: never; 30 days with --send-to)")
	f.StringVar(&s.out, "out", "", "only sign, into this new file; needs no network, and shows a preview only with --api")
	f.StringArrayVar(&s.cosign, "cosign", nil, personsUsage)
	f.StringSliceVar(&s.sendTo, "send-to", nil, "ask colleagues and these `PARTIES` to sign in their inbox; name your own party for colleagues only")
	f.StringVar(&s.note, "send-note", "", "message for the signers, with --send-to")
	f.BoolVar(&s.prepare, "prepare", false, "store it on the ledger for other persons of the party to approve: see approve")
	f.BoolVar(&s.dryRun, "dry-run", false, "only ask a node what the ledger would answer now; the request cannot be booked")
	f.BoolVar(&s.wait, "wait", true, "wait for the receipt, at most --timeout; with --wait=false for a second")
	f.BoolVar(&s.resend, "resend", false, "after an unknown outcome, send the same bytes again: for the steps of practice start")
	f.Lookup("resend").Hidden = true
	f.Var(&s.upload, "upload", uploadUsage)
	s.addConfirmFlags(cmd)
	f.StringVar(&s.pending, "pending", ".", "directory that keeps the signed file until its receipt is printed; "+
		"without this flag, a repeated command also finds the file from another directory")
	f.String(access.PassphraseFlag, "", "file with the passphrase of the key files")
	check := cmd.PreRunE
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		cmd.RunE = s.guard(cmd.RunE) // callers set RunE after the flags
		if check == nil {
			return nil
		}
		return check(cmd, args)
	}
}

// verb completes the command of an operation: required are the flags that it
// cannot do without.
func verb(g *access.Flags, cmd *cobra.Command, required []string, operation func(args []string) (tx.Operation, error)) *cobra.Command {
	return verbSeeing(g, cmd, required, func(_ *cobra.Command, args []string) ([]tx.Operation, error) {
		op, err := operation(args)
		if err != nil {
			return nil, exit.Usage(err)
		}
		return []tx.Operation{op}, nil
	})
}

// verbSeeing is verb for operations that follow from what the ledger has, which the
// command shows first. With none there is nothing to sign.
func verbSeeing(g *access.Flags, cmd *cobra.Command, required []string, operations func(cmd *cobra.Command, args []string) ([]tx.Operation, error)) *cobra.Command {
	return (&Signing{Flags: g}).command(cmd, required, operations)
}

// command completes a command that signs the operations which a function returns.
func (s *Signing) command(cmd *cobra.Command, required []string, operations func(*cobra.Command, []string) ([]tx.Operation, error)) *cobra.Command {
	s.AddFlags(cmd)
	for _, name := range required {
		_ = cmd.MarkFlagRequired(name)
	}
	if cmd.Args == nil {
		cmd.Args = cobra.NoArgs
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if kind := tableKind(cmd); kind != nil {
			return s.runTable(cmd, kind)
		}
		all, err := operations(cmd, args)
		if err != nil || len(all) == 0 {
			return err
		}
		return s.Run(cmd, [][]tx.Operation{all})
	}
	return cmd
}

// signed is a transaction on its way.
type signed struct {
	id   tx.ID
	raw  []byte
	file string
	body *tx.Body
	// kept is its pending file, once it has one.
	kept *pending.File
	// again: it may be on the ledger already. recorded is its receipt if it was found there.
	again    bool
	recorded *tx.Receipt
	// reported is set once its receipt is printed.
	reported bool
	// preview is what a dry run prints as JSON.
	preview *previewed.Answer
}

// Run shows, signs and sends one transaction for each list of operations, in
// order; it ends with the first that is not accepted.
func (s *Signing) Run(cmd *cobra.Command, lists [][]tx.Operation) error {
	if err := s.Check(); err != nil {
		return err
	}
	f, err := s.Flags.Founding()
	if err != nil {
		return err
	}
	resolver := s.resolver(cmd, &f)
	for _, operations := range lists {
		if err := normalize(cmd, operations, resolver); err != nil {
			return err
		}
	}
	if s.prepare {
		for i := range lists {
			lists[i] = []tx.Operation{{Operation: &tx.Operation_Prepare{Prepare: &tx.Prepare{Operations: lists[i]}}}}
		}
	}
	if err := s.skipRecorded(cmd, &f); err != nil {
		return err
	}
	bodies, err := s.bodies(&f, lists, s.requestHeight(cmd, &f))
	if err != nil {
		return err
	}
	if s.requesting() {
		if err := s.reachInbox(cmd); err != nil {
			return fmt.Errorf("nothing was signed: %w; %s", err, withoutInbox)
		}
		s.expireWithRequest(cmd, &f, bodies)
	}
	all := make([]signed, len(bodies))
	for i := range all {
		all[i].body = bodies[i]
	}
	err = s.findEarlier(cmd, &f, all)
	if err == nil {
		err = s.signAndSend(cmd, &f, all)
	}
	if s.report != nil && (err == nil || s.accepted > 0) {
		failed := s.report()
		if err == nil && failed != nil {
			s.answered = false
		}
		err = errors.Join(err, failed)
	}
	return s.conclude(cmd, all, err)
}

// signAndSend shows the transactions, asks for a confirmation, and signs and delivers them.
func (s *Signing) signAndSend(cmd *cobra.Command, f *tx.Founding, all []signed) error {
	if s.bid != nil && cmd.Flag("open").Value.String() != "true" && !all[0].again {
		if err := s.sealBid(cmd, f, all[0].body); err != nil {
			return fmt.Errorf("nothing was signed: %w", err)
		}
	}
	var series inbox.Series
	var operations []tx.Operation
	for _, t := range all {
		fmt.Fprint(cmd.ErrOrStderr(), terminal.Visible(sentence.Words.DescribeBody(t.body, f.Hash.String())))
		series = append(series, inbox.Transaction{Body: t.body})
		operations = append(operations, t.body.Operations...)
	}
	s.showWaysOut(cmd, f, operations)
	if !tx.KnownOperations(operations...) { // they can repeat an order or a record of a later release
		return cosigning.ErrLater
	}
	ask := func(keys ...tx.PrivateKey) *previewed.Answer { return s.askPreview(cmd, f, series, 0, keys...) }
	if err := s.showPreview(cmd, f, ask); err != nil {
		return err
	}
	if s.approved != nil {
		s.outdated = append(s.shown.Since(), s.conflictingApprovals(cmd, f, *all[0].body)...)
	}
	s.suggestSigners(cmd)
	files, err := s.planUploads(cmd, operations)
	if err != nil {
		return err
	}
	if s.summary != "" {
		fmt.Fprintln(cmd.ErrOrStderr(), terminal.Visible(s.summary))
	}
	slips := s.checkSeries(cmd, f, s.Flags.Party, operations)
	s.warnOfPitfalls(cmd, f, s.Flags.Party, operations)
	if err := s.confirm(cmd, f, s.Flags.Party, operations, slips...); err != nil {
		return err
	}
	keys, err := s.Keys(cmd)
	if err != nil {
		return err
	}
	if err := files.send(cmd); err != nil {
		return err
	}
	for i := range all {
		if all[i].recorded == nil || s.dryRun { // a body that came from a node is never signed for booking
			if err := s.sign(f.Hash, &all[i], keys); err != nil {
				return err
			}
		}
		all[i].preview = s.shown
		if s.dryRun && s.Flags.JSON && len(all) > 1 { // each is checked and printed alone
			all[i].preview = s.askPreview(cmd, f, series[i:i+1], 0, keys...)
		}
	}
	if s.out != "" {
		return s.write(cmd, all)
	}
	surviveClosedPipe()
	if s.requesting() {
		return s.request(cmd, f, keys, all)
	}
	return s.send(cmd, f, keys[0], all)
}

// Check refuses flags with which nothing can be signed.
func (s *Signing) Check() error {
	switch {
	case s.Flags.OnCopy():
		return s.Flags.NotOnCopy("validator that takes transactions")
	case s.Flags.Party == "":
		return exit.Usage(errors.New("give --party ID: the party that submits"))
	case s.Flags.Key == "":
		return exit.Usage(errors.New("give --key FILE: the key of the party that submits"))
	case s.out != "" && s.dryRun:
		return exit.Usage(errors.New("--out only signs and --dry-run only asks: give one of them"))
	}
	return s.checkRequest()
}

// requestHeight is the ledger's height if transactions will wait for other signers, and a node is asked. Otherwise it is 0.
func (s *Signing) requestHeight(cmd *cobra.Command, f *tx.Founding) uint64 {
	if s.out == "" && !s.requesting() && !s.prepare || s.offline(cmd) {
		return 0
	}
	return s.head(cmd, f).GetHeight()
}

func (s *Signing) bodies(f *tx.Founding, lists [][]tx.Operation, height uint64) ([]*tx.Body, error) {
	expiry, err := parseExpiry(s.expiry, time.Now())
	if err != nil {
		return nil, exit.Usage(err)
	}
	reference := cmp.Or(s.reference, previewing.NewReference(height))
	var bodies []*tx.Body
	for i, operations := range lists {
		b := &tx.Body{ChainId: f.ChainID, Party: s.Flags.Party, Reference: reference, Expiry: expiry, Operations: operations}
		if s.skipped+len(lists) > 1 {
			b.Reference = fmt.Sprintf("%s-%d", reference, s.skipped+i+1)
		}
		bodies = append(bodies, withReference(b, b.Reference))
	}
	return bodies, nil
}

// parseExpiry reads an instant, or a time from now.
func parseExpiry(s string, now time.Time) (tx.Instant, error) {
	if s == "" {
		return 0, nil
	}
	if d, err := time.ParseDuration(s); err == nil && d > 0 {
		return tx.Instant(now.Add(d).UnixMilli()), nil
	}
	t, err := time.Parse(time.RFC3339, s)
	if err != nil || t.UnixMilli() <= 0 {
		return 0, fmt.Errorf("--expiry %q: use a time such as 2024-01-02T15:00:00+08:00, or a duration such as 2h", s)
	}
	return tx.Instant(t.UnixMilli()), nil
}

// Confirm asks whether to sign. Without a terminal somebody must have said yes.
func Confirm(cmd *cobra.Command, yes bool) error {
	if yes {
		return nil
	}
	answer, asked := prompt(cmd, "Sign this? 是否签署？ [y/N] ")
	if !asked {
		return exit.Usage(errors.New("nothing was signed: there is no terminal to ask on; give --yes if the text above is correct"))
	}
	if !agrees(answer) {
		return errors.New("nothing was signed")
	}
	return nil
}

func agrees(answer string) bool { return answer == "y" || answer == "yes" || answer == "是" }

// prompt asks a question if there is a terminal. The answer is in lower case, and empty after an interrupt.
func prompt(cmd *cobra.Command, question string) (answer string, asked bool) {
	in, ok := cmd.InOrStdin().(*os.File)
	if !ok || !term.IsTerminal(int(in.Fd())) {
		return "", false
	}
	fmt.Fprint(cmd.ErrOrStderr(), question)
	answers := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(in).ReadString('\n')
		answers <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case answer = <-answers:
	case <-cmd.Context().Done():
		fmt.Fprintln(cmd.ErrOrStderr())
	}
	return answer, true
}

// Keys are that of --key and those of --cosign.
func (s *Signing) Keys(cmd *cobra.Command) ([]tx.PrivateKey, error) {
	var keys []tx.PrivateKey
	for _, path := range append([]string{s.Flags.Key}, s.cosign...) {
		key, err := s.Flags.OpenKey(cmd, path)
		if err != nil {
			return nil, err
		}
		keys = append(keys, key)
	}
	return keys, nil
}

// sign refuses what no ledger would take for its form alone.
func (s *Signing) sign(d tx.Domain, t *signed, keys []tx.PrivateKey) error {
	make, verify := tx.NewTransaction, tx.NewVerifier(d).Verify
	if s.dryRun {
		make, verify = tx.NewDryRun, tx.NewVerifier(d).EnterDry
	}
	raw, err := make(d, t.body, keys...)
	if err != nil {
		return err
	}
	v, err := verify(raw)
	if err != nil {
		return exit.Usage(fmt.Errorf("nothing was sent: %w", err))
	}
	t.id = v.ID()
	t.raw = raw
	return nil
}

// write is all that --out does.
func (s *Signing) write(cmd *cobra.Command, all []signed) error {
	for i := range all {
		path := s.outFile(i, len(all))
		err := durable.Create(path, all[i].raw, 0o644)
		if err == nil && s.bidTerms.Tonnes != 0 {
			err = durable.Replace(path+".code", []byte(s.bidTerms.Code()+"\n"), 0o600)
		}
		if err != nil {
			return err
		}
		if err := s.printSigned(cmd, path, all[i].id); err != nil {
			return err
		}
	}
	return nil
}

// outFile is the file for transaction i of n.
func (s *Signing) outFile(i, n int) string {
	if n == 1 {
		return s.out
	}
	return fmt.Sprintf("%s.%d", s.out, i+1)
}

func (s *Signing) printSigned(cmd *cobra.Command, path string, id tx.ID) error {
	r := output.Record{Title: "signed"}
	r.Add("file", path)
	r.Add("transaction", id.String())
	s.addBidCode(&r)
	return r.Print(cmd.OutOrStdout(), s.Flags.JSON)
}

func (s *Signing) send(cmd *cobra.Command, f *tx.Founding, reader tx.PrivateKey, all []signed) error {
	config, err := s.Flags.ClientConfig(cmd, access.Anonymous)
	if err != nil {
		return err
	}
	if s.dryRun { // its numbers need the party's key
		config.Party, config.Key, config.Domain = s.Flags.Party, &reader, f.Hash
	}
	c, err := api.NewClient(config)
	if err != nil {
		return err
	}
	c.SetDomain(f.Hash)
	defer func() { _ = c.Close() }()
	ctx, cancel := s.Flags.Patience(cmd)
	defer func() { cancel() }()
	if err := access.SameChain(ctx, c, f); err != nil {
		return err
	}
	if !s.dryRun && s.wait {
		before := s.accepted
		defer func() { s.showBooked(cmd, f, seriesOf(all[:s.accepted-before]...)) }()
	}
	for i := range all {
		if i > 0 { // each transaction has the whole timeout
			cancel()
			ctx, cancel = s.Flags.Patience(cmd)
		}
		if s.dryRun {
			err = s.ask(ctx, cmd, c, &all[i], i)
		} else {
			err = s.submit(ctx, cmd, f, c, &all[i])
		}
		if err != nil && i > 0 && !s.dryRun {
			return fmt.Errorf("%d of %d transactions were booked; for the next one: %w", i, len(all), err)
		} else if err != nil {
			return err
		}
		s.accepted++
	}
	return nil
}

// personsUsage is for the flag by which further keys sign.
const personsUsage = "key file of one more person of the party, or of another party that must sign; repeat it"
