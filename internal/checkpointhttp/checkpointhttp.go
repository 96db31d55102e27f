// Package checkpointhttp serves checkpoints to readers of every release.
package checkpointhttp

import (
	"net/http"

	"carbonledger/internal/voterchain"
	"carbonledger/tx/proof"
)

// Write leaves out a validator chain that would make an earlier release refuse the checkpoint.
func Write(w http.ResponseWriter, r *http.Request, signed []byte) {
	if len(signed) > proof.MaxCheckpointBytes {
		w.Header().Add("Vary", voterchain.Header)
		if r.Header.Get(voterchain.Header) == "" {
			signed, _ = voterchain.Cut(signed)
		}
	}
	_, _ = w.Write(signed)
}
