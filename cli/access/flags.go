// Package access is what commands need to reach a node: the flags that every command has,
// whom to believe, the keys that sign requests, and their passphrases. The commands keys and
// token are here too.
package access

import (
	"sync"
	"time"

	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/pflag"
)

// Flags are the flags that every command has.
type Flags struct {
	API []string
	// Documents are the URLs of the document service; empty for none.
	Documents []string
	// Whom to believe on other machines: see Trust.
	tls       bool
	ca        string
	insecure  bool
	introduce string
	// refounding is a file with the newest one of the register.
	refounding string

	// ConfigFile is the configuration file that the user named; empty for none.
	ConfigFile string

	Genesis string
	Party   string
	Key     string
	// Signer is the command line of a program that holds keys: see OpenKey.
	Signer  string
	JSON    bool
	Timeout time.Duration
	// copyToken is the file with the token of an audited copy.
	copyToken string
	// allowStale accepts answers from nodes that are not current.
	allowStale bool

	// keys are those that are open, by their files.
	keys map[string]tx.PrivateKey
	// tokens and confirmation are shared by all clients of a command.
	tokens       api.TokenCache
	confirmation api.Confirmation

	// warned holds the addresses of nodes that were said not to serve.
	warned sync.Map
}

// AddFlags registers them.
func (g *Flags) AddFlags(f *pflag.FlagSet) {
	f.StringSliceVar(&g.API, "api", []string{"127.0.0.1:7071"},
		"gRPC `HOST:PORT` of a node, or NAME=HOST:PORT to name the validator; separate several with commas for failover")
	f.StringSliceVar(&g.Documents, "documents", nil, "`URL` of the document service, which holds the files that records name; separate several with commas for failover")
	f.BoolVar(&g.tls, "tls", false, "use TLS for loopback addresses too; other addresses always use it")
	f.StringVar(&g.ca, "ca", "", "also trust the CA certificates in this PEM `FILE`, besides the validators in --genesis")
	f.StringVar(&g.introduce, "introduce", "", "`FILE` with an introduction (signed validator-set update), if the validators have changed since genesis")
	f.StringVar(&g.refounding, "refounding", "", "`FILE` with the latest refounding (forced recovery), if there has been one")
	f.BoolVar(&g.insecure, "insecure", false, "disable TLS: anyone on the network path can read and modify the traffic")
	f.StringVar(&g.Genesis, "genesis", "", "`FILE` with the genesis document")
	f.StringVar(&g.Party, "party", "", "`ID` of the party that signs or reads")
	f.StringVar(&g.Key, "key", "", "`FILE` with the party's private key, or signer:NAME for a key of --signer")
	f.StringVar(&g.Signer, SignerFlag, "", "`PROGRAM`, with its arguments, that holds keys and signs with them, such as carbonledger-pkcs11")
	f.Duration(signerTimeoutFlag, 0, "how long --signer may take for a signature (default 1m; for a validator 2s)")
	f.StringVar(&g.copyToken, CopyTokenFlag, "", "`FILE` with the token of an audited copy, in place of --party and --key: see audit --serve")
	f.BoolVar(&g.allowStale, "allow-stale", false, "read without confirming that the node is up to date; "+
		"if no node is current (no quorum, catching up), read anyway, with a warning")
	f.BoolVar(&g.JSON, "json", false, "print JSON")
	f.DurationVar(&g.Timeout, "timeout", 30*time.Second, "how long to keep trying")
}
