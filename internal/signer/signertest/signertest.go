// Package signertest is a signer program for tests, which can be told to misbehave. It runs inside the test binary.
package signertest

import (
	"bufio"
	"crypto/sha256"
	"encoding/asn1"
	"encoding/base64"
	"fmt"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"carbonledger/tx"
)

// Faults for Signer.Set. Those in the first group show at a signature.
const (
	Healthy = ""
	Hang    = "hang"
	Exit    = "exit"
	Wrong   = "wrong"
	Refuse  = "refuse"
	Chatter = "chatter"
	Flood   = "flood"
	// Slow signs correctly, after 50 ms.
	Slow = "slow"

	// WrongPIN answers the first request with "fatal".
	WrongPIN = "pin"
	// Down answers every request with "error".
	Down = "down"
)

const argument = "-be-a-signer"

// Signer controls the processes that run Command.
type Signer struct {
	Command string
	dir     string
}

// New returns a signer with keys of these names. A name that begins with sm2 is an SM2 key. TestMain must call Main.
func New(t *testing.T, names ...string) *Signer {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	return &Signer{fmt.Sprintf(`"%s" %s "%s" %s`, self, argument, dir, strings.Join(names, " ")), dir}
}

// Key is the key of this name.
func Key(name string) tx.PrivateKey {
	scheme, secret := tx.Ed25519, sha256.Sum256([]byte(name))
	if strings.HasPrefix(name, "sm2") {
		scheme = tx.SM2
	}
	key, err := tx.NewPrivateKey(scheme, secret[:])
	if err != nil {
		panic(err)
	}
	return key
}

// Set changes the behaviour of running and future processes.
func (s *Signer) Set(t *testing.T, fault string) {
	t.Helper()
	next := filepath.Join(s.dir, "next")
	if err := os.WriteFile(next, []byte(fault), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(next, filepath.Join(s.dir, "fault")); err != nil {
		t.Fatal(err)
	}
}

// Starts returns the ids of the processes that were started so far.
func (s *Signer) Starts() []string {
	b, _ := os.ReadFile(filepath.Join(s.dir, "starts"))
	return strings.Fields(string(b))
}

// Main serves requests and exits if this process was started as a signer. Otherwise it returns.
func Main() {
	if len(os.Args) < 3 || os.Args[1] != argument {
		return
	}
	dir, names := os.Args[2], os.Args[3:]
	starts, err := os.OpenFile(filepath.Join(dir, "starts"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		panic(err)
	}
	fmt.Fprintln(starts, os.Getpid())
	requests := bufio.NewScanner(os.Stdin)
	for requests.Buffer(nil, 8<<20); requests.Scan(); {
		fault, _ := os.ReadFile(filepath.Join(dir, "fault"))
		fmt.Println(answer(strings.Fields(requests.Text()), names, string(fault)))
	}
	os.Exit(0)
}

func answer(request, names []string, fault string) string {
	if fault == WrongPIN {
		return "fatal the PIN is wrong"
	}
	if fault == Down {
		return "error the device is not connected"
	}
	if request[0] == "keys" {
		list := "ok"
		for _, name := range names {
			list += " " + name + " " + Key(name).Public().String()
		}
		return list
	}
	message, err := base64.StdEncoding.DecodeString(request[2])
	if err != nil {
		return "error " + err.Error()
	}
	switch fault {
	case Hang:
		<-time.After(10 * time.Minute)
	case Slow:
		<-time.After(50 * time.Millisecond)
	case Exit:
		os.Exit(7)
	case Wrong:
		message = append(message, '!')
	case Refuse:
		return "error the token was \x1b[31mremoved"
	case Chatter:
		return "Loading the driver..."
	case Flood:
		return strings.Repeat("x", 2<<20)
	}
	key := Key(request[1])
	signature, err := key.Sign(message)
	if err == nil && key.Scheme() == tx.SM2 {
		signature, err = asn1.Marshal([]*big.Int{new(big.Int).SetBytes(signature[:32]), new(big.Int).SetBytes(signature[32:])})
	}
	if err != nil {
		return "error " + err.Error()
	}
	return "ok " + base64.StdEncoding.EncodeToString(signature)
}
