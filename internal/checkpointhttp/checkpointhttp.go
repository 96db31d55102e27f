// Package checkpointhttp serves checkpoints to readers of every release.
package checkpointhttp

import (
	"net/http"

	"carbonledger/internal/voterchain"
	"carbonledger/tx/proof"
)

// Write leaves out the attached lines that would make an earlier release refuse the checkpoint.
func Write(w http.ResponseWriter, r *http.Request, signed []byte) {
	if len(signed) > proof.MaxCheckpointBytes {
		w.Header().Set("Vary", voterchain.Header)
	}
	_, _ = w.Write(voterchain.Readable(signed, r.Header.Get(voterchain.Header), proof.MaxCheckpointBytes))
}
