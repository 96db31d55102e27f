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

// maxAppliedFileBytes is the maximum size of the file that AppliedFile names. It leaves room for line endings around
// the hexadecimal signature.
const maxAppliedFileBytes = 1 << 10

// AppliedFile takes the path of a refounding (a forced-recovery transaction), and returns the path of the proof that it
// was applied. The proof has its own file so that the refounding stays a plain transaction, which every release can
// read.
func AppliedFile(refounding string) string { return refounding + ".applied" }

func (r *Refounding) appliedMessage() []byte { return voterchain.AppliedMessage(r.ID) }

// provers returns the keys whose signature proves that the forced recovery was applied: the new log key, which every
// later validator holds, and the node keys of the validators that the recovery names.
func (r *Refounding) provers() []ed25519.PublicKey {
	keys := []ed25519.PublicKey{r.LogKey}
	for i := range r.Validators {
		keys = append(keys, r.Validators[i].NodeKey)
	}
	return slices.DeleteFunc(keys, func(k ed25519.PublicKey) bool { return len(k) != ed25519.PublicKeySize })
}

// SignApplied signs a proof that the forced recovery was applied. It uses the first of keys that is the new log key or
// the node key of one of the recovery's validators, and returns nil if there is none. The caller must have found the
// recovery in its own ledger.
func (r *Refounding) SignApplied(keys ...ed25519.PrivateKey) []byte {
	for _, key := range keys {
		if key != nil && slices.ContainsFunc(r.provers(), func(k ed25519.PublicKey) bool { return k.Equal(key.Public()) }) {
			return ed25519.Sign(key, r.appliedMessage())
		}
	}
	return nil
}

// SignAppliedWith is like SignApplied, which signs a proof that the forced recovery was applied, but accepts keys that
// an external signer holds. It skips empty keys.
func (r *Refounding) SignAppliedWith(keys ...tx.PrivateKey) ([]byte, error) {
	for _, key := range keys {
		public := ed25519.PublicKey(key.Public().Key)
		if slices.ContainsFunc(r.provers(), func(k ed25519.PublicKey) bool { return k.Equal(public) }) {
			return key.Sign(r.appliedMessage())
		}
	}
	return nil, nil
}

// VerifyApplied reports whether proof is a valid signature stating that the forced recovery was applied. The result
// means something only if a ledger accepts the signatures of the recovery transaction itself.
func (r *Refounding) VerifyApplied(proof []byte) bool {
	message := r.appliedMessage()
	return len(proof) == ed25519.SignatureSize &&
		slices.ContainsFunc(r.provers(), func(k ed25519.PublicKey) bool { return ed25519.Verify(k, message, proof) })
}

// Voter returns the voter that the forced recovery names, which is the validator that applies it. It returns false if
// the recovery names no voter.
func (r *Refounding) Voter() (tx.Validator, bool) {
	at := slices.IndexFunc(r.Validators, func(v tx.Validator) bool { return v.Voter })
	if at < 0 {
		return tx.Validator{}, false
	}
	return r.Validators[at], true
}

// readApplied sets r.Applied from the file AppliedFile(path). If that file is missing or does not hold a valid proof
// for r, as when it is left over from another recovery, r.Applied is unchanged and there is no error.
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

// WriteApplied writes the proof that a forced recovery was applied to AppliedFile(path). If proof is empty, it removes
// that file.
func WriteApplied(path string, proof []byte, mode fs.FileMode) error {
	if len(proof) > 0 {
		return durable.Replace(AppliedFile(path), []byte(hex.EncodeToString(proof)+"\n"), mode)
	}
	if err := os.Remove(AppliedFile(path)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Write stores the recovery transaction at path and r.Applied at AppliedFile(path), replacing both files. The proof is
// written first, so that a crash never leaves an applied recovery without its proof.
func (r *Refounding) Write(path string) error {
	if err := WriteApplied(path, r.Applied, 0o600); err != nil {
		return err
	}
	return durable.Replace(path, r.Raw, 0o600)
}
