package localnet

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/genesis"
	"carbonledger/node/datadir"
	"carbonledger/node/publish"
	"carbonledger/tx"
	"carbonledger/tx/durable"
	"carbonledger/tx/keyfile"
)

// Options say what Found founds.
type Options struct {
	// Dir gets genesis.toml, nodes/NAME, keys/PARTY.key and, for a party of
	// several persons, keys/PARTY-2.key.
	Dir string
	// Sites of the validators, one each; they are named after them.
	Sites                      []string
	ChainID                    string
	ScriptClock, FreeTransfers bool
	Parties                    []Party
	Instruments                []tx.Instrument
	ClosedDays                 []tx.Day
	Start                      tx.Instant
	Parameters                 []tx.SetParameter
	// NoLog: nothing is published, to measure what publishing costs.
	NoLog bool
	// P2PPorts on the loopback interface, one for each validator.
	P2PPorts []int
	// Documents adds a document service, with a key of its own in the genesis document.
	Documents bool
}

// Party is a party of the genesis document with its private keys, each of
// a person of its own.
type Party struct {
	ID     string
	Role   tx.Role
	Name   string
	Region string
	USCC   string
	Keys   []tx.PrivateKey
	// KeysElsewhere: no files are written of them.
	KeysElsewhere bool
}

// NewKeys makes Ed25519 keys for parties: one for each person, of whom
// institutions have two.
func NewKeys(parties []Party) error {
	for i := range parties {
		p := &parties[i]
		for len(p.Keys) < 1 || len(p.Keys) < 2 && p.Role.Institution() {
			key, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
			if err != nil {
				return err
			}
			p.Keys = append(p.Keys, key)
		}
	}
	return nil
}

// Founded is what Found made.
type Founded struct {
	Dir string
	// Genesis is the document's path.
	Genesis string
	// Policy says when a checkpoint of the log counts, Token is a file with an auditor's
	// token for a day; both empty where nothing is published.
	Policy, Token string
	Document      *genesis.Document
	Nodes         []FoundedNode
	// documentsParty is the party as which the document service reads; empty if there is no service.
	documentsParty string
}

// FoundedNode is a validator of it.
type FoundedNode struct{ Name, Site, Dir, P2PAddress string }

// KeyPath is where a founding party's key lies.
func (n *Founded) KeyPath(party string) string { return PartyKeyPath(n.Dir, party) }

// PartyKeyPath is where a founding party's key lies below a network's directory.
func PartyKeyPath(dir, party string) string { return filepath.Join(dir, "keys", party+".key") }

// WriteKeys writes a party's keys without passphrase: PARTY.key, PARTY-2.key, …
func (n *Founded) WriteKeys(party string, keys []tx.PrivateKey) error {
	for i, key := range keys {
		path := n.KeyPath(party)
		if i > 0 {
			path = n.KeyPath(party + "-" + strconv.Itoa(i+1))
		}
		if err := keyfile.Write(path, key, "", keyfile.Options{Unprotected: true}); err != nil {
			return err
		}
	}
	return nil
}

// Found plays every operator and every institution at once: data
// directories, keys without passphrase, and the genesis document. For tests,
// bench and demo; a real network uses init node and init genesis.
func Found(o Options) (*Founded, error) {
	n := &Founded{Dir: o.Dir, Genesis: filepath.Join(o.Dir, "genesis.toml")}
	f := tx.Founding{
		ChainID: o.ChainID, ProtocolVersion: genesis.NewestVersion, ScriptClock: o.ScriptClock, FreeTransfers: o.FreeTransfers, Start: o.Start,
		Instruments: o.Instruments, ClosedDays: o.ClosedDays, Parameters: o.Parameters,
	}
	for i, name := range ValidatorNames(o.Sites) {
		node := FoundedNode{
			Name: name, Site: o.Sites[i], Dir: filepath.Join(o.Dir, "nodes", name),
			P2PAddress: "/ip4/127.0.0.1/tcp/" + strconv.Itoa(o.P2PPorts[i]),
		}
		v, err := datadir.Create(node.Dir, datadir.Options{
			Name: name, Site: node.Site, P2PAddress: node.P2PAddress, Keys: keyfile.Options{Unprotected: true},
		})
		if err != nil {
			return nil, err
		}
		v.Voter = true
		f.Validators, n.Nodes = append(f.Validators, v), append(n.Nodes, node)
	}
	if err := os.MkdirAll(filepath.Join(o.Dir, "keys"), 0o700); err != nil {
		return nil, fmt.Errorf("make the keys' directory: %w", err)
	}
	for _, p := range o.Parties {
		a := tx.OpenAccount{Id: p.ID, Role: p.Role, Name: p.Name, Region: p.Region, USCC: p.USCC}
		if !p.KeysElsewhere {
			if err := n.WriteKeys(p.ID, p.Keys); err != nil {
				return nil, err
			}
		}
		for _, key := range p.Keys {
			a.Keys = append(a.Keys, tx.ProvenKey{Key: key.Public()})
		}
		f.Parties = append(f.Parties, a)
	}
	if o.Documents {
		if err := n.foundDocuments(f.Parties); err != nil {
			return nil, err
		}
	}
	if !o.NoLog {
		if err := n.foundLog(&f); err != nil {
			return nil, err
		}
	}
	var err error
	if n.Document, err = WriteGenesis(n.Genesis, &f); err != nil || o.NoLog {
		return n, err
	}
	return n, n.writeToken(o.Parties)
}

// writeToken makes a token for a day, of an auditor or else of the ministry.
func (n *Founded) writeToken(parties []Party) error {
	i := slices.IndexFunc(parties, func(p Party) bool { return p.Role == tx.Auditor })
	if i < 0 {
		i = slices.IndexFunc(parties, func(p Party) bool { return p.Role == tx.Ministry })
	}
	token, err := tx.NewToken(n.Document.Hash(), parties[i].ID, parties[i].Keys[0], access.EndOfToken(tx.LongestToken))
	if err != nil {
		return err
	}
	n.Token = filepath.Join(n.Dir, "keys", "auditor.token")
	return durable.Create(n.Token, []byte(token+"\n"), 0o600)
}

// foundLog makes the log's key, which every validator gets, and the policy.
func (n *Founded) foundLog(f *tx.Founding) error {
	key, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
	if err != nil {
		return err
	}
	for _, node := range n.Nodes {
		if err := keyfile.Write(datadir.OriginKeyFile(node.Dir), key, "", keyfile.Options{Unprotected: true}); err != nil {
			return err
		}
	}
	f.LogOrigin, f.LogKey = "carbonledger.test/"+f.ChainID, key.Public().Key
	n.Policy = filepath.Join(n.Dir, "policy.txt")
	return durable.Create(n.Policy, []byte(publish.PolicyText(f.LogOrigin, f.LogKey, f.Validators)), 0o644)
}

// ValidatorNames numbers the validators of each site: wuhan-1, wuhan-2.
func ValidatorNames(sites []string) []string {
	count := map[string]int{}
	names := make([]string, len(sites))
	for i, site := range sites {
		count[site]++
		names[i] = strings.ToLower(site) + "-" + strconv.Itoa(count[site])
	}
	return names
}

// WriteGenesis writes a new document and reads it back.
func WriteGenesis(path string, f *tx.Founding) (*genesis.Document, error) {
	content, err := genesis.Encode(f)
	if err != nil {
		return nil, err
	}
	if err := durable.Create(path, content, 0o644); err != nil {
		return nil, fmt.Errorf("write the genesis document: %w", err)
	}
	return genesis.Read(path)
}

// Sites places validators: Wuhan 2, Shanghai 2, Beijing 1.
func Sites(n int) []string {
	order := []string{"Wuhan", "Shanghai", "Beijing", "Wuhan", "Shanghai"}
	sites := make([]string, n)
	for i := range sites {
		sites[i] = order[i%len(order)]
	}
	return sites
}
