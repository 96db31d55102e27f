package operation

import (
	"errors"
	"fmt"
	"slices"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/bidterms"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/previewed"
	"carbonledger/cli/sentence"
	"carbonledger/cli/terminal"
	"carbonledger/tx"
	"carbonledger/tx/durable"

	"github.com/spf13/cobra"
)

// NewCosignCommand adds signatures of parties whose keys are elsewhere.
func NewCosignCommand(g *access.Flags) *cobra.Command { return NewCosignCommandWithPreview(g, nil) }

// Preview shows a cosigner the figures that an operation implies but does not state. It reads the ledger only if
// online returns nil. An error prevents the signature.
type Preview func(cmd *cobra.Command, o *tx.Operation, online func() error) error

// NewCosignCommandWithPreview is NewCosignCommand with a preview, which may be nil.
func NewCosignCommandWithPreview(g *access.Flags, preview Preview) *cobra.Command {
	s := &Signing{Flags: g, preview: preview}
	var prepared []string
	cmd := &cobra.Command{
		Use:   "cosign FILE",
		Short: "Add a signature to a transaction file, offline (any party)",
		Long: `Display a transaction file, add the signature of --key, and write the result to a new
file. The signer is another person of the same party, or of a party that must agree,
such as the province of an allocation. The transaction's ID does not change. An unsigned
file, such as that of "recover plan", gets its first signature this way.

With --api, and --party if you are not of the sender, it first shows the ledger's preview,
and which records have changed since the file was made.

An approval contains only an ID, so give the transaction that it approves with --prepared.
To collect signatures without files, see "inbox".`,
		Example: "  carbonledger cosign opening.tx --out opening-2.tx --genesis genesis.toml --key ministry.key",
		Args:    cobra.ExactArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return s.addSignature(cmd, args[0], prepared) },
	}
	f := cmd.Flags()
	f.StringVar(&s.out, "out", "", "new file for the result")
	f.StringArrayVar(&s.cosign, "cosign", nil, personsUsage)
	f.StringArrayVar(&prepared, "prepared", nil, "`FILE` with the prepared transaction that is being approved (repeatable)")
	s.addConfirmFlags(cmd)
	f.String(access.PassphraseFlag, "", "file with the passphrase of the key file")
	_ = cmd.MarkFlagRequired("out")
	return bidterms.WithFlag(cmd)
}

func (s *Signing) addSignature(cmd *cobra.Command, path string, prepared []string) error {
	if s.Flags.Key == "" {
		return exit.Usage(fmt.Errorf("give --key FILE: the key that signs"))
	}
	f, err := s.Flags.Founding()
	if err != nil {
		return err
	}
	raw, err := readKnown(f.Hash, path)
	if err != nil {
		return err
	}
	verifier := tx.NewVerifier(f.Hash)
	v, err := verifier.Verify(raw)
	body, signers := &tx.Body{}, []tx.PublicKey(nil)
	var t tx.Transaction
	switch no, _ := err.(*tx.Rejection); {
	case err == nil:
		body, signers = v.Body(), v.Signers()
		err = t.Unmarshal(raw)
	case no != nil && no.Reason == tx.NoSignature: // what else it lacks shows once it is signed
		err = errors.Join(t.Unmarshal(raw), body.Unmarshal(t.Body))
	}
	if err != nil {
		return exit.Usage(fmt.Errorf("%s, on chain %s with genesis %s: %w%s", path, f.ChainID, f.Hash, err, savedAsText(raw)))
	}
	if err := s.seeApproved(cmd, f, body, prepared); err != nil {
		return err
	}
	var names []string
	for _, k := range signers {
		names = append(names, k.String())
	}
	keys, err := s.review(cmd, &f, names, func(keys ...tx.PrivateKey) *previewed.Answer {
		return s.askPreview(cmd, &f, inbox.Series{{Body: body, Signed: t}}, 0, keys...)
	}, body)
	if err != nil {
		return err
	}
	more, err := tx.SignBody(f.Hash, t.Body, t.Signatures, keys...)
	if err != nil {
		return err
	}
	if v, err = verifier.Verify(more); err != nil {
		return exit.Usage(fmt.Errorf("nothing was written: %w", err))
	}
	if err := durable.Create(s.out, more, 0o644); err != nil {
		return err
	}
	return s.printSigned(cmd, s.out, v.ID())
}

// review displays and checks transactions of one party that others have begun, and returns the keys once the signer
// has confirmed.
func (s *Signing) review(cmd *cobra.Command, f *tx.Founding, signers []string, ask previewFunc, bodies ...*tx.Body,
) ([]tx.PrivateKey, error) {
	var operations []tx.Operation
	for _, b := range bodies {
		fmt.Fprint(cmd.ErrOrStderr(), terminal.Visible(sentence.Words.DescribeBody(b, f.Hash.String())))
		operations = append(operations, b.Operations...)
	}
	s.showWaysOut(cmd, f, operations)
	for _, signer := range signers {
		fmt.Fprintf(cmd.ErrOrStderr(), "  signed by %s\n", signer)
	}
	effective := slices.Concat(operations, s.approved)
	if err := s.showPreviews(cmd, f, effective); err != nil {
		return nil, err
	}
	if err := s.showPreview(cmd, f, ask); err != nil {
		return nil, err
	}
	s.outdated = s.shown.Since()
	notifyPublic(cmd, attachment.Sources{}.Named(bodies[0].Party, effective))
	if s.summary != "" {
		notify(cmd, "%s", s.summary)
	}
	slips := s.checkSeries(cmd, f, bodies[0].Party, operations)
	s.warnOfPitfalls(cmd, f, bodies[0].Party, operations)
	if err := s.confirm(cmd, f, bodies[0].Party, operations, slips...); err != nil {
		return nil, err
	}
	return s.Keys(cmd)
}

func (s *Signing) showPreviews(cmd *cobra.Command, f *tx.Founding, operations []tx.Operation) error {
	if s.preview == nil {
		return nil
	}
	online := func() error {
		if s.Flags.Party == "" {
			return errors.New("give --api and --party to ask a node")
		}
		return s.reachable(cmd, f)
	}
	for _, o := range flat(operations) {
		if err := s.preview(cmd, o, online); err != nil {
			return fmt.Errorf("nothing was signed: %w", err)
		}
	}
	return nil
}
