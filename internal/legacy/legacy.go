// Package legacy recognises files written by release f66bc66, the last one with state format 3.
//
// That release used other ledger rules under the same protocol version, so this program cannot continue its
// ledgers or verify their history. Recognising its files turns a parse error into an instruction. Nothing here
// makes a file acceptable.
package legacy

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"carbonledger/tx"
)

// Kind is a kind of file, as a message names it.
type Kind string

// The kinds of files that only the old release reads.
const (
	Genesis       Kind = "a genesis document"
	DataDirectory Kind = "a data directory"
	Log           Kind = "a log"
	Receipt       Kind = "a receipt"
	Certificate   Kind = "a certificate"
	Statement     Kind = "a statement"
	Transaction   Kind = "a signed transaction"
	Token         Kind = "an access token"
)

const guide = "docs/operators/migrate-f66bc66.md"

// Explanation says what a file of this kind is and what to do with it.
func (k Kind) Explanation() string {
	remedy := `read it with that release, which "go run ./cmd/migrate reader" builds in a clone of the repository`
	switch k {
	case Genesis, DataDirectory:
		remedy = `keep it, and carry the ledger into a new network with "go run ./cmd/migrate"; the same tool builds the old reader`
	case Transaction:
		remedy = "it is valid only on the old network: sign it again for the new one"
	case Token:
		remedy = `tokens are now signed with a party's key: make one with "carbonledger token --party ID --key FILE"`
	}
	return fmt.Sprintf("%s in the format of the older release f66bc66 (0.321.0); %s (%s)", string(k), remedy, guide)
}

// Error reports a file of the old release.
type Error struct {
	Path string
	Kind Kind
}

func (e *Error) Error() string { return e.Path + " is " + e.Kind.Explanation() }

// Check returns an *Error if path is a file or directory of the old release, and nil for anything else, including
// what it cannot read. It reads only regular files, and at most 1 MiB of each. Genesis documents are recognised
// by package genesis.
func Check(path string) error {
	if kind := kindOf(path); kind != "" {
		return &Error{path, kind}
	}
	return nil
}

func kindOf(path string) Kind {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return directoryKind(path)
	}
	content := head(path)
	switch {
	case len(content) == 0:
		return ""
	case IsToken(string(content)):
		return Token
	case isOldTransaction(content):
		return Transaction
	case !holdsOldRecord(content):
		return ""
	case bytes.HasPrefix(content, []byte("c2sp.org/tlog-proof")):
		return Receipt
	case bytes.HasPrefix(bytes.ToLower(content[:min(len(content), 20)]), []byte("<!doctype html")):
		return Certificate
	case content[0] == '{' && bytes.Contains(content, []byte(`"entries"`)):
		return Statement
	}
	return ""
}

func directoryKind(dir string) Kind {
	// The validator's descriptor gained its TLS key after that release.
	line := head(filepath.Join(dir, "validator"))
	_, noTLS := os.Stat(filepath.Join(dir, "tls.pem"))
	if noTLS != nil && bytes.Contains(line, []byte(" incarnation=")) && !bytes.Contains(line, []byte(" tls=")) {
		return DataDirectory
	}
	first := filepath.Join(dir, "tile", "entries", "000")
	partial, _ := os.ReadDir(first + ".p")
	bundles := []string{first}
	for _, file := range partial {
		bundles = append(bundles, filepath.Join(first+".p", file.Name()))
	}
	for _, bundle := range bundles {
		if isOldBundle(head(bundle)) {
			return Log
		}
	}
	return ""
}

// head is the beginning of a regular file. A pipe or device is not opened.
func head(path string) []byte {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	f, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer f.Close()
	content, _ := io.ReadAll(io.LimitReader(f, 1<<20))
	return content
}

// IsToken reports whether text is an old token: 32 random bytes. Current ones are claims, a dot and a signature.
func IsToken(text string) bool {
	text = strings.TrimSpace(text)
	raw, err := base64.RawURLEncoding.Strict().DecodeString(text)
	return err == nil && len(raw) == 32
}

// isOldTransaction reports whether raw is a signed transaction without a salt. Every later release requires one.
func isOldTransaction(raw []byte) bool {
	var signed tx.Transaction
	var body tx.Body
	if len(raw) > tx.MaxTransactionBytes || signed.Unmarshal(raw) != nil || len(signed.Signatures) == 0 {
		return false
	}
	// Operations are left out: some of their field numbers have since been reused.
	return body.Unmarshal(withoutOperations(signed.Body)) == nil && body.ChainId != "" && body.Party != "" && len(body.Salt) == 0
}

// withoutOperations is an encoded body without field 5. It is nil if that is not well formed.
func withoutOperations(body []byte) (rest []byte) {
	const operations, lengthDelimited = 5, 2
	for len(body) > 0 {
		tag, n := binary.Uvarint(body)
		if n <= 0 {
			return nil
		}
		value, m := binary.Uvarint(body[n:])
		if m <= 0 || tag&7 == lengthDelimited && value > uint64(len(body)-n-m) {
			return nil
		}
		size := n + m
		if tag&7 == lengthDelimited {
			size += int(value)
		}
		if tag>>3 != operations {
			rest = append(rest, body[:size]...)
		}
		body = body[size:]
	}
	return rest
}

// recordedTransaction is the transaction of a log entry, nil if raw is no entry or has none.
func recordedTransaction(raw []byte) []byte {
	var record tx.OutcomeRecord
	if record.Unmarshal(raw) != nil || record.Receipt == nil {
		return nil
	}
	return record.Transaction
}

// isOldBundle judges an entry bundle by its first transaction, so that one altered entry does not make a current
// log look old.
func isOldBundle(bundle []byte) bool {
	for len(bundle) >= 2 {
		end := 2 + int(binary.BigEndian.Uint16(bundle))
		if end > len(bundle) {
			break
		}
		if raw := recordedTransaction(bundle[2:end]); raw != nil {
			return isOldTransaction(raw)
		}
		bundle = bundle[end:]
	}
	return false
}

var base64Run = regexp.MustCompile(`[A-Za-z0-9+/]{100,}=*`)

// holdsOldRecord judges a text by the first log entry with a transaction that it holds in base64.
func holdsOldRecord(text []byte) bool {
	for _, run := range base64Run.FindAll(bytes.ReplaceAll(text, []byte("&#43;"), []byte("+")), -1) {
		if entry, err := base64.StdEncoding.DecodeString(string(run)); err == nil {
			if raw := recordedTransaction(entry); raw != nil {
				return isOldTransaction(raw)
			}
		}
	}
	return false
}
