package local

import (
	"errors"
	"io"
	"runtime"
	"time"
)

// StopTime is how long an orderly stop may take.
const StopTime = 20 * time.Second

// CancelWithStdin cancels when standard input ends: with the parent, however that
// ends.
func CancelWithStdin(in io.Reader, cancel func()) {
	go func() {
		_, _ = io.Copy(io.Discard, in)
		cancel()
	}()
}

// ValidatorsRun says where none can: an acknowledged transaction must outlive a power cut.
func ValidatorsRun() error {
	if runtime.GOOS != "windows" {
		return nil
	}
	return errors.New("no validator runs on Windows, which cannot guarantee that a new file survives a power cut. Use Linux, macOS or WSL; signing, submitting and auditing work here")
}
