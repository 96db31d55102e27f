// Command carbonledger-pkcs11 is a signer for carbonledger that uses the keys of a PKCS #11 token:
//
//	carbonledger keys list --signer "carbonledger-pkcs11 --module /usr/lib/softhsm/libsofthsm2.so"
//
// It is a module of its own because it needs cgo and loads a vendor's library, which the main program must not.
// docs/reference/signers.md describes its options and the protocol.
package main

import (
	"bufio"
	"encoding/base64"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"
)

type options struct {
	module, token, key, pinFile, stateDir string
	eddsaMechanism, sm2Mechanism          uint
	sm2Digest                             bool
}

// explainVariable is set by "carbonledger keys list".
const explainVariable = "CARBONLEDGER_SIGNER_EXPLAIN"

// version is set by tools/release/build.
var version = "devel"

func main() {
	var o options
	var showVersion bool
	flag.StringVar(&o.module, "module", "", "`FILE` with the vendor's PKCS #11 library (required)")
	flag.StringVar(&o.token, "token", "", "`LABEL` of the token, if there are several")
	flag.StringVar(&o.key, "key", "", "offer only the key with this `LABEL`")
	flag.StringVar(&o.pinFile, "pin-file", "", "`FILE` with the user PIN (default: $"+pinVariable+", or ask on the terminal)")
	flag.StringVar(&o.stateDir, "state-dir", "", "`DIR` for the records of refused PINs (default: the service's or the user's own directory)")
	flag.UintVar(&o.eddsaMechanism, "eddsa-mechanism", 0, "the vendor's mechanism `NUMBER` for pure Ed25519 (default: CKM_EDDSA)")
	flag.UintVar(&o.sm2Mechanism, "sm2-mechanism", 0, "the vendor's mechanism `NUMBER` for SM2 with SM3, such as 0x80000101")
	flag.BoolVar(&o.sm2Digest, "sm2-digest", false, "the SM2 mechanism takes the digest SM3(Z || message), not the message")
	flag.BoolVar(&showVersion, "version", false, "print the version")
	flag.Usage = func() {
		fmt.Fprintln(os.Stderr, `Usage: carbonledger COMMAND --signer "carbonledger-pkcs11 --module FILE [OPTIONS]"`)
		flag.PrintDefaults()
	}
	flag.Parse()
	if showVersion {
		fmt.Println(version)
		return
	}
	if o.module == "" || flag.NArg() > 0 {
		flag.Usage()
		os.Exit(2)
	}
	answers, err := takeStdout()
	if err != nil {
		fmt.Println(failure(err))
		os.Exit(1)
	}
	if err := run(o, answers); err != nil {
		fmt.Fprintln(answers, failure(err))
		os.Exit(1)
	}
}

func run(o options, answers io.Writer) error {
	d, err := loadModule(o.module)
	if err != nil {
		return mistake{err}
	}
	defer d.Finalize() // logs out and closes the session
	t, err := openToken(d, o)
	if err != nil {
		return err
	}
	if len(t.keys) == 0 || os.Getenv(explainVariable) != "" {
		for _, reason := range t.omitted {
			fmt.Fprintln(os.Stderr, "carbonledger-pkcs11:", reason)
		}
	}
	return serve(t, os.Stdin, answers)
}

// maxRequestBytes is more than the largest transaction in base64.
const maxRequestBytes = 8 << 20

// serve answers requests until its input ends.
func serve(t *token, in io.Reader, out io.Writer) error {
	requests := bufio.NewScanner(in)
	for requests.Buffer(nil, maxRequestBytes); requests.Scan(); {
		fields, err := answer(t, strings.Fields(requests.Text()))
		line := strings.Join(append([]string{"ok"}, fields...), " ")
		if err != nil {
			line = failure(err)
		}
		if _, err := fmt.Fprintln(out, line); err != nil {
			return err
		}
	}
	return requests.Err()
}

func answer(t *token, request []string) (fields []string, err error) {
	switch {
	case len(request) == 1 && request[0] == "keys":
		for _, k := range t.keys {
			fields = append(fields, k.name, k.public())
		}
		return fields, nil
	case len(request) == 3 && request[0] == "sign":
		message, err := base64.StdEncoding.DecodeString(request[2])
		if err != nil {
			return nil, errors.New("the message is not in base64")
		}
		signature, err := t.sign(request[1], message)
		return []string{base64.StdEncoding.EncodeToString(signature)}, err
	}
	return nil, errors.New("unknown request")
}

// fatal is an error after which the program must not be started again automatically.
type fatal struct{ error }

// mistake is an error in the configuration, which a starting service does not wait for.
type mistake struct{ error }

func failure(err error) string {
	text := strings.Join(strings.Fields(err.Error()), " ")
	switch {
	case errors.As(err, &fatal{}):
		return "fatal " + text
	case errors.As(err, &mistake{}):
		return "error " + text + " [configuration]"
	}
	return "error " + text
}
