package receipt

import (
	"errors"
	"fmt"
	"io"

	"carbonledger/cli/access"
	"carbonledger/cli/certificate"
	"carbonledger/cli/outcome"
	"carbonledger/cli/output"
	"carbonledger/internal/textfile"
	"carbonledger/tx"
	"carbonledger/tx/durable"
	"carbonledger/tx/limited"
	"carbonledger/tx/proof"

	"github.com/spf13/cobra"
)

// newCertificateCommand writes a receipt as a page for people. It needs no
// network: what the page says is what the receipt proves.
func newCertificateCommand(g *access.Flags) *cobra.Command {
	var out, policy, leaf string
	var version uint32
	cmd := &cobra.Command{
		Use:   "certificate RECEIPT",
		Short: "Write a receipt as a certificate in Chinese and English (anyone)",
		Long: `Verify a receipt file against a policy, and write it as a certificate: a printable HTML page
in Chinese and English that works offline and embeds the receipt. It states only what the
receipt proves.

The record of a final approval includes the prepared transaction, and that of a decision
includes the application. Give a record that is too long for the receipt with --leaf. With
--genesis, also from the configuration, the transaction's id and signatures are verified too.`,
		Example: "  carbonledger receipt certificate decision.tlog-proof --policy policy.txt",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			p, err := policyOf(cmd, g, policy)
			if err != nil {
				return err
			}
			var c certificate.Sources
			if c.Receipt, err = textfile.ReadFile(args[0], proof.MaxReceiptBytes); err != nil {
				return err
			}
			c.Receipt = textfile.Tidy(c.Receipt)
			if leaf != "" {
				if c.Leaf, err = limited.ReadFile(leaf, proof.MaxExtractBytes); err != nil {
					return err
				}
			}
			made, err := c.Certify(p)
			if err != nil {
				return fmt.Errorf("no certificate: %w", err)
			}
			check, err := outcomes(g, made.Main.Proven.Checkpoint.Origin)
			if err == nil {
				proven := made.Main.Proven
				err = errors.Join(check(proven.Record, proven.Extract), stands(cmd, g, p, made.Main.Index, proven.Checkpoint))
			}
			if err != nil {
				return fmt.Errorf("no certificate: %w", err)
			}
			if made, err = inFormOf(g, cmd, made, version); err != nil {
				return err
			}
			page, err := made.Page()
			if err != nil {
				return err
			}
			if err := durable.Create(out, page, 0o600); err != nil {
				return err
			}
			return printCertificate(cmd.OutOrStdout(), out, made, g.JSON)
		},
	}
	f := cmd.Flags()
	f.StringVar(&policy, "policy", "", "`FILE` with the policy: which log, and who must have cosigned")
	f.StringVar(&out, "out", "certificate.html", "new `FILE` for the certificate")
	f.StringVar(&leaf, "leaf", "", "`FILE` with the record, if the receipt does not contain it")
	f.Uint32Var(&version, "protocol-version", 0, "the network's protocol `VERSION` now, which decides the form (default: its first)")
	return cmd
}

// inFormOf returns the certificate in the form of a protocol version. Without one, it assumes the network's first, which
// is all that is known offline, and warns if the words of that form may be untrue by now.
func inFormOf(g *access.Flags, cmd *cobra.Command, c *certificate.Certificate, version uint32) (*certificate.Certificate, error) {
	const lastWithForm2 = 3
	if version != 0 {
		return c.ForVersion(version), nil
	}
	version = lastWithForm2
	if g.Genesis != "" {
		f, err := g.Founding()
		if err != nil {
			return nil, err
		}
		version = f.ProtocolVersion
	}
	if version <= lastWithForm2 && c.ForVersion(lastWithForm2) != c {
		cmd.PrintErrln("carbonledger: warning: this certificate has the words of protocol version 3. If the transaction was booked " +
			"under version 4, which changed its effect, write it again with --protocol-version 4.")
	}
	return c.ForVersion(version), nil
}

func printCertificate(to io.Writer, path string, c *certificate.Certificate, asJSON bool) error {
	r := output.Record{Title: "certificate"}
	r.Add("file", path)
	r.Add("title", c.Title.English)
	r.Add("title_zh", c.Title.Chinese)
	r.Add("registration_number", c.Main.Index)
	r.Add("id", c.Main.Outcome().Id)
	r.Add("accepted", c.Main.Outcome().Reason == tx.Accepted)
	r.Add("clock", outcome.Clock(c.Main.Outcome().ScriptClock))
	return r.Print(to, asJSON)
}
