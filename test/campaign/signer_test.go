//go:build linux

package campaign

import (
	"bufio"
	"encoding/base64"
	"fmt"
	"os"
	"strings"
	"time"

	"carbonledger/node/datadir"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// signWith makes the test binary a signer program for the key file that follows it.
const signWith = "-sign-with"

// delaySuffix names the file beside that key which holds the time that a signature takes.
const delaySuffix = ".delay"

func (n *network) signerKey(v *validator) string { return n.Path(v.Name + "-signer.key") }

// moveKeyToSigner replaces a founder's node key by a link to a signer.
func (n *network) moveKeyToSigner(v *validator) {
	file := datadir.NodeKeyFile(v.Dir)
	key, err := keyfile.Read(file, "")
	must(n.T, err, os.Rename(file, n.signerKey(v)))
	link, err := tx.NewExternalKey(key.Public(), key.Sign)
	must(n.T, err, keyfile.Write(file, link, "", keyfile.Options{}))
	self, err := os.Executable()
	must(n.T, err)
	v.Flags = append(v.Flags, "--signer", fmt.Sprintf(`"%s" %s "%s"`, self, signWith, n.signerKey(v)))
}

func delaySigner(n *network, v *validator, length time.Duration) (end func()) {
	file := n.signerKey(v) + delaySuffix
	must(n.T, os.WriteFile(file, []byte(length.String()), 0o600))
	return func() { must(n.T, os.Remove(file)) }
}

func serveSignatures(file string) error {
	key, err := keyfile.Read(file, "")
	if err != nil {
		return err
	}
	delay := func() time.Duration {
		text, _ := os.ReadFile(file + delaySuffix)
		length, _ := time.ParseDuration(string(text)) // 0 without the file
		return length
	}
	requests := bufio.NewScanner(os.Stdin)
	for requests.Scan() {
		request := strings.Fields(requests.Text())
		if request[0] == "keys" {
			fmt.Println("ok node", key.Public().String())
			continue
		}
		for began, tick := time.Now(), time.Tick(10*time.Millisecond); time.Since(began) < delay(); {
			<-tick
		}
		message, err := base64.StdEncoding.DecodeString(request[2])
		if err != nil {
			return err
		}
		signature, err := key.Sign(message)
		if err != nil {
			return err
		}
		fmt.Println("ok", base64.StdEncoding.EncodeToString(signature))
	}
	return requests.Err()
}
