package genesis

import (
	"crypto/ed25519"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"carbonledger/internal/textfile"
	"carbonledger/internal/voterchain"
	"carbonledger/tx"
	"carbonledger/tx/durable"
	"carbonledger/tx/limited"
)

// maxAppliedFileBytes leaves room for line ends around the hexadecimal signature.
const maxAppliedFileBytes = 1 << 10

// AppliedFile is the file beside a refounding's file that holds its proof of application. The proof has a
// file of its own so that the refounding stays a plain transaction, which every release can read.
func AppliedFile(refounding string) string { return refounding + ".applied" }

func (r *Refounding) appliedMessage() []byte { return voterchain.AppliedMessage(r.ID) }

// provers are the keys that can prove the application: the new log key, which every later validator
// holds, and the node keys of the validators that the refounding names.
func (r *Refounding) provers() []ed25519.PublicKey {
	keys := []ed25519.PublicKey{r.LogKey}
	for i := range r.Validators {
		keys = append(keys, r.Validators[i].NodeKey)
	}
	return slices.DeleteFunc(keys, func(k ed25519.PublicKey) bool { return len(k) != ed25519.PublicKeySize })
}

// SignApplied returns a proof of application by the first of the keys that can give one, or nil if none can.
// The caller must have found the refounding in its own ledger.
func (r *Refounding) SignApplied(keys ...ed25519.PrivateKey) []byte {
	for _, key := range keys {
		if key != nil && slices.ContainsFunc(r.provers(), func(k ed25519.PublicKey) bool { return k.Equal(key.Public()) }) {
			return ed25519.Sign(key, r.appliedMessage())
		}
	}
	return nil
}

// SignAppliedWith is SignApplied for keys that may be external. Keys that are empty are skipped.
func (r *Refounding) SignAppliedWith(keys ...tx.PrivateKey) ([]byte, error) {
	for _, key := range keys {
		public := ed25519.PublicKey(key.Public().Key)
		if slices.ContainsFunc(r.provers(), func(k ed25519.PublicKey) bool { return k.Equal(public) }) {
			return key.Sign(r.appliedMessage())
		}
	}
	return nil, nil
}

// VerifyApplied reports whether proof shows that the refounding was applied. It means something only
// if a ledger accepts the signatures of the refounding itself.
func (r *Refounding) VerifyApplied(proof []byte) bool {
	message := r.appliedMessage()
	return len(proof) == ed25519.SignatureSize &&
		slices.ContainsFunc(r.provers(), func(k ed25519.PublicKey) bool { return ed25519.Verify(k, message, proof) })
}

// Voter is the validator on which the refounding is applied. It is false if the refounding names none.
func (r *Refounding) Voter() (tx.Validator, bool) {
	at := slices.IndexFunc(r.Validators, func(v tx.Validator) bool { return v.Voter })
	if at < 0 {
		return tx.Validator{}, false
	}
	return r.Validators[at], true
}

// readApplied sets Applied from the file beside the refounding. A proof that is missing, or is left
// over from another refounding, proves nothing and is not an error.
func (r *Refounding) readApplied(path string) error {
	text, err := limited.ReadFile(AppliedFile(path), maxAppliedFileBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("genesis: read the proof that the refounding was applied: %w", err)
	}
	if proof, err := hex.DecodeString(strings.TrimSpace(string(textfile.DecodeIfText(text)))); err == nil && r.VerifyApplied(proof) {
		r.Applied = proof
	}
	return nil
}

// WriteApplied stores a proof of application beside the refounding at path. Without a proof it removes the file.
func WriteApplied(path string, proof []byte, mode fs.FileMode) error {
	if len(proof) > 0 {
		return durable.Replace(AppliedFile(path), []byte(hex.EncodeToString(proof)+"\n"), mode)
	}
	if err := os.Remove(AppliedFile(path)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Write stores the refounding at path and its proof beside it, replacing what is there. The proof is
// written first, so that a crash never leaves an applied refounding without it.
func (r *Refounding) Write(path string) error {
	if err := WriteApplied(path, r.Applied, 0o600); err != nil {
		return err
	}
	return durable.Replace(path, r.Raw, 0o600)
}
