package operator

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/ceremony"
	"carbonledger/cli/output"
	"carbonledger/genesis"
	"carbonledger/internal/userdir"
	"carbonledger/node/datadir"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"

	"github.com/spf13/cobra"
)

// joining is one run of "init join".
type joining struct {
	cmd                                     *cobra.Command
	g                                       *access.Flags
	hash, founder, data, policy, exportFile string
	keys                                    keyfile.Options

	bundle   ceremony.Bundle
	founding tx.Founding
	result   output.Record
}

func newInitJoinCommand(g *access.Flags) *cobra.Command {
	j := joining{g: g}
	j.cmd = &cobra.Command{
		Use:   "join BUNDLE",
		Short: "Check and install the file that comes back from the founding (anyone)",
		Long: `Check the bundle of "init genesis --bundle" or "keys wrap", or a plain genesis document. Then write
the document to --genesis, and the log's policy beside it. It contacts nobody.

An institution gives --founder. The document must have its party, keys and validators unchanged.
Review the rest, and agree on the printed hash with the other institutions over a second channel.

On a machine, give its --config and the agreed --genesis-hash. A validator checks its descriptor
and installs the log key; once it has run, its keys are left alone. The backup and the document
service check their keys, and derive the export token that they share.`,
		Example: `  carbonledger init join network.bundle --founder registry.founder
  sudo carbonledger init join network.bundle --genesis-hash "$HASH" --config /etc/carbonledger/node.toml`,
		Args: cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error { return j.run(args[0]) },
	}
	f := j.cmd.Flags()
	f.StringVar(&j.hash, "genesis-hash", "", "`HASH` on which the institutions agreed; required without --founder")
	f.StringVar(&j.founder, "founder", "", "the institution's own copy of the `FILE` that it sent")
	f.StringVar(&j.data, "data", "", "data directory `DIR` of the validator")
	f.StringVar(&j.policy, "policy", "", "`FILE` for the log's policy (default: policy.txt beside --genesis)")
	f.StringVar(&j.exportFile, "export-token-file", "",
		"`FILE` for a service's export token (default: export.token beside --genesis)")
	access.AddPassphraseFlags(j.cmd, &j.keys)
	return j.cmd
}

func (j *joining) run(path string) (err error) {
	join, directory := j.asValidator, j.data
	switch {
	case j.founder != "" && j.data != "":
		return exit.Usage(errors.New("--founder is for an institution's office: on a machine, give only --genesis-hash"))
	case j.founder != "":
		join, directory = j.asInstitution, "."
	case j.data == "" && j.g.Key == "":
		return exit.Usage(errors.New("give --founder for an institution, or the --config of a validator or a service"))
	case j.hash == "":
		return exit.Usage(errors.New("give --genesis-hash, from the minutes of the founding"))
	case j.data == "", j.g.Key != "" && !ceremony.Exists(datadir.NodeKeyFile(j.data)):
		join, directory = j.asService, "."
	}
	if j.bundle, err = ceremony.ReadBundle(path); err != nil {
		return err
	}
	d, err := genesis.Parse(j.bundle.Genesis)
	if err != nil {
		return fmt.Errorf("%s has no valid genesis document (line %w): ask its author for the bundle", path, err)
	}
	if j.cmd.Flags().Changed("genesis-hash") && !strings.EqualFold(j.hash, d.Hash().String()) {
		return fmt.Errorf("the genesis document in %s has the hash %s, not %q: copy the agreed bundle again, "+
			"byte for byte", path, d.Hash(), j.hash)
	}
	j.g.Genesis = cmp.Or(j.g.Genesis, datadir.GenesisFile(directory))
	j.founding, j.result = d.Founding(), FoundingRecord(j.g.Genesis, d)
	files := publicFiles(&j.founding, j.bundle.Genesis, j.g.Genesis, cmp.Or(j.policy, j.besideGenesis("policy.txt")))
	if err := ceremony.CheckUnchanged(files...); err != nil {
		return err
	}
	if err := join(); err != nil {
		return err
	}
	if err := ceremony.WriteOnce(files...); err != nil {
		return err
	}
	return j.result.Print(j.cmd.OutOrStdout(), j.g.JSON)
}

func (j *joining) besideGenesis(name string) string {
	return filepath.Join(filepath.Dir(j.g.Genesis), name)
}

// asInstitution also lists all parties and validators, so that the institutions notice one that none of them sent.
func (j *joining) asInstitution() error {
	founder, err := ceremony.ReadFounder(j.founder)
	if err != nil {
		return err
	}
	var parties, validators []string
	for _, p := range j.founding.Parties {
		parties = append(parties, p.Id+":"+genesis.RoleName(p.Role))
	}
	for _, v := range j.founding.Validators {
		validators = append(validators, v.Name+":"+v.Site)
	}
	j.result.Add("start", j.founding.Start)
	j.result.Add("all_parties", parties)
	j.result.Add("all_validators", validators)
	j.result.Add("checked", "the party, keys and validators of "+j.founder)
	j.result.Add("next", "review the rest of "+j.g.Genesis+", and compare its hash with the other institutions")
	return founder.Check(&j.founding)
}

func (j *joining) asService() error {
	key, err := access.OpenKey(j.cmd, j.g.Key)
	if err != nil {
		return err
	}
	own := key.Public()
	for name, service := range ceremony.Services {
		listed, err := service.Key(&j.founding)
		if err != nil {
			return err
		}
		if listed != nil && listed.Equal(&own) {
			j.result.Add("service", name)
			return j.writeExportToken(service, key)
		}
	}
	return fmt.Errorf(`the genesis document does not list %s as the key of a service: `+
		`give the line of "init service" to "init party", and have the document written again`, j.g.Key)
}

func (j *joining) writeExportToken(service ceremony.Service, key tx.PrivateKey) error {
	token, err := service.ExportToken(&j.founding, key)
	if err != nil {
		return err
	}
	if token == nil {
		j.result.Add("next", "the document lacks the other service: create the export token when you add it")
		return nil
	}
	path := cmp.Or(j.exportFile, j.besideGenesis("export.token"))
	j.result.Add("export_token_file", path)
	if ceremony.Exists(path) && ceremony.Exists(j.g.Genesis) {
		return nil // the service has joined, and its operator may have replaced the token since
	}
	if err := ceremony.WriteOnce(ceremony.File{Path: path, Content: token, Secret: true}); err != nil {
		return err
	}
	return service.Own(path)
}

func (j *joining) asValidator() error {
	own, err := datadir.ReadLine(j.data)
	if err != nil {
		return err
	}
	if err := datadir.CheckKeys(j.data, own); err != nil {
		return err
	}
	f := &j.founding
	i := slices.IndexFunc(f.Validators, func(v tx.Validator) bool { return v.Name == own.Name })
	founding := i >= 0
	j.result.Add("validator", own.Name)
	j.result.Add("founding_validator", founding)
	if state, _ := userdir.Read(datadir.StateDir(j.data)); len(state) > 0 && ceremony.Exists(j.g.Genesis) {
		// It may have other keys by now, and a destroyed log key must not return.
		fmt.Fprintln(j.cmd.ErrOrStderr(),
			`carbonledger: note: this validator has run, so no key was installed: use "init log-key" for that`)
		return nil
	}
	switch {
	case founding && datadir.FormatLine(f.Validators[i]) != datadir.FormatLine(own):
		return fmt.Errorf("the genesis document has another descriptor of %s than %s: before the founding, send the "+
			"current one; afterwards, a new data directory needs a new name", own.Name, j.data)
	case f.LogOrigin == "":
		return nil
	case j.bundle.WrappedKey != nil && !keyfile.IsLink(datadir.NodeKeyFile(j.data)):
		return j.installLogKey(founding)
	case datadir.HasLogKey(j.data, f.LogKey), !founding && datadir.HasAddedLogKey(j.data):
		return nil
	}
	return fmt.Errorf(`%s lacks the log key, and the bundle has none that it can decrypt: `+
		`first run "carbonledger init log-key"`, j.data)
}

func (j *joining) installLogKey(founding bool) error {
	passphrase, err := access.NodePassphrase(j.cmd, j.data)
	if err != nil {
		return err
	}
	if _, err := datadir.Verify(j.data, passphrase); err != nil {
		return err
	}
	key, err := unwrapLogKey(j.bundle, j.data, passphrase)
	if err != nil {
		return err
	}
	// A later validator may get a rotated key. The leader gives it no vote unless the ledger lists that key.
	if founding && !bytes.Equal(key.Public().Key, j.founding.LogKey) {
		return errors.New("the wrapped key is not the log key of the genesis document: ask its author for the bundle")
	}
	return asOwner(j.data, func(dir string) error { return datadir.AddLogKey(dir, key, passphrase, j.keys) })
}

// unwrapLogKey decrypts a bundle's key with the node key of a data directory.
func unwrapLogKey(b ceremony.Bundle, dir, passphrase string) (tx.PrivateKey, error) {
	nodeKey, err := keyfile.Read(datadir.NodeKeyFile(dir), passphrase)
	if errors.Is(err, keyfile.ErrLink) {
		err = errors.New("a node key in a signer cannot decrypt a wrapped key: give signer:NAME or a key file")
	}
	if err != nil {
		return tx.PrivateKey{}, err
	}
	return b.Unwrap(nodeKey)
}
