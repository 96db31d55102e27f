package ceremony

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"carbonledger/genesis"
	"carbonledger/internal/textfile"
	"carbonledger/node/datadir"
	"carbonledger/tx"
	"carbonledger/tx/limited"
)

// The first words of a founder file's lines, besides datadir.LineTag.
const (
	// ServiceTag is followed by the service's name, its party and its key.
	ServiceTag = "carbonledger-service"
	// PartyTag is followed by what ParseParty reads. This line is the last, so a truncated file is noticed.
	PartyTag = "carbonledger-party"
)

// Founder is what one institution contributes to a genesis document.
type Founder struct {
	// Party has the keys of its persons, and then those of its services.
	Party      tx.OpenAccount
	Validators []tx.Validator
}

// ReadFounder reads a founder file.
func ReadFounder(path string) (*Founder, error) {
	content, err := textfile.ReadFile(path, limited.MaxSettingsBytes)
	if err != nil {
		return nil, err
	}
	f, err := ParseFounder(string(content))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return f, nil
}

// ParseFounder reads the content of a founder file.
func ParseFounder(text string) (f *Founder, err error) {
	lines := strings.Split(strings.TrimSpace(withoutComments(text)), "\n")
	party, ok := strings.CutPrefix(lines[len(lines)-1], PartyTag+" ")
	if !ok {
		return nil, errors.New(`the last line is not a party: use the whole file that "carbonledger init party" wrote`)
	}
	f = &Founder{}
	if f.Party, err = ParseParty(party); err != nil {
		return nil, err
	}
	if f.Party.Role.Institution() && len(f.Party.Keys) < 2 {
		return nil, errors.New("an institution needs the keys of two persons: give --person twice")
	}
	for _, line := range lines[:len(lines)-1] {
		switch words := strings.Fields(line); {
		case len(words) == 0:
		case len(words) == 4 && words[0] == ServiceTag:
			if err := f.addService(words[1], words[2], words[3]); err != nil {
				return nil, err
			}
		default:
			if err := f.addValidator(line); err != nil {
				return nil, fmt.Errorf("the line %.40q: %w", line, err)
			}
		}
	}
	return f, nil
}

func (f *Founder) addValidator(line string) error {
	v, err := datadir.ParseLine(line)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(f.Validators, func(other tx.Validator) bool { return other.Name == v.Name }) {
		return fmt.Errorf("%s is listed twice: give each validator's line once", v.Name)
	}
	v.Voter = true
	f.Validators = append(f.Validators, v)
	return CheckDialable(v.Address)
}

// CheckDialable refuses a multiaddr that stands for all interfaces, and so belongs in p2p-listen.
func CheckDialable(address string) error {
	if strings.HasPrefix(address, "/ip4/0.0.0.0/") || strings.HasPrefix(address, "/ip6/::/") {
		return fmt.Errorf(`peers cannot dial %s: give "init address" the machine's host name or IP address`, address)
	}
	return nil
}

func (f *Founder) addService(name, party, key string) error {
	s := Services[name]
	if !slices.Contains(s.roles, f.Party.Role) {
		return fmt.Errorf("the role %s cannot run the service %q: an auditor runs backup, and the registry or an "+
			"auditor runs documents", genesis.RoleName(f.Party.Role), name)
	}
	if party != f.Party.Id {
		return fmt.Errorf(`the service %s is configured for the party %q, not %s: set party in its configuration, `+
			`remove the .line file beside its key, and repeat "init service"`, name, party, f.Party.Id)
	}
	if slices.ContainsFunc(f.Party.Keys, func(k tx.ProvenKey) bool { return k.Person == s.Person }) {
		return fmt.Errorf("the service %s is listed twice: give its line once", name)
	}
	public, err := tx.ParsePublicKey(key)
	if err != nil {
		return fmt.Errorf("the key of the service %s: %w", name, err)
	}
	f.Party.Keys = append(f.Party.Keys, tx.ProvenKey{Key: public, Person: s.Person, Rights: uint32(tx.RightView)})
	return nil
}

// Check returns an error unless a document has the founder's party and validators, unchanged.
func (f *Founder) Check(document *tx.Founding) error {
	const remedy = "do not agree to its hash; if your copy of the bundle is whole, ask its author to correct it"
	if !slices.ContainsFunc(document.Parties, func(p tx.OpenAccount) bool { return p.Equal(&f.Party) }) {
		return fmt.Errorf("the genesis document lacks the party %s, or changes its name, role, keys or rights: %s",
			f.Party.Id, remedy)
	}
	if slices.ContainsFunc(document.Accounts, func(a tx.AccountSettings) bool { return a.Party == f.Party.Id }) {
		return fmt.Errorf("the genesis document adds account settings to the party %s: %s", f.Party.Id, remedy)
	}
	for _, own := range f.Validators {
		if !slices.ContainsFunc(document.Validators, func(v tx.Validator) bool { return v.Equal(&own) }) {
			return fmt.Errorf("the genesis document lacks the voter %s, or changes its descriptor: %s", own.Name, remedy)
		}
	}
	return nil
}
