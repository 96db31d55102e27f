// Package clockconfirm passes an operator's confirmation of the clock to a running validator, through its data directory.
package clockconfirm

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"carbonledger/tx/durable"
	"carbonledger/tx/limited"
)

// clockFile holds the time at which an operator confirmed the machine's clock. The validator removes it when it
// follows the jump. Whoever can write to the data directory controls the validator anyway, so it is not signed.
const clockFile = "clock-confirmed"

// confirmationLife is how long a confirmation counts.
const confirmationLife = time.Minute

// Send tells the validator that runs on a data directory that the machine's clock is right, and waits until
// it follows a jump to that time. If ctx ends first, the confirmation is withdrawn and the result is false.
func Send(ctx context.Context, dir string) (followed bool, err error) {
	path := filepath.Join(dir, clockFile)
	// The validator may run as another user.
	if err := durable.Replace(path, []byte(time.Now().Format(time.RFC3339)), 0o644); err != nil {
		return false, err
	}
	for ctx.Err() == nil {
		if _, err := os.Stat(path); err != nil {
			break
		}
		time.Sleep(50 * time.Millisecond)
	}
	if err = os.Remove(path); errors.Is(err, fs.ErrNotExist) {
		return true, nil
	}
	return false, err
}

// Take reports whether an operator has just confirmed that it is now. Each confirmation counts once.
func Take(dir string, now time.Time) bool {
	path := filepath.Join(dir, clockFile)
	text, err := limited.ReadFile(path, 64)
	if err != nil {
		return false
	}
	confirmed, err := time.Parse(time.RFC3339, string(text))
	return err == nil && now.Sub(confirmed).Abs() <= confirmationLife && os.Remove(path) == nil
}
