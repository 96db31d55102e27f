// Package limited bounds the resources that outside input can make a program use. ReadFile caps the size of a file that
// a user names, so that naming a disk image or an endless device by mistake gives an error instead of exhausting
// memory. Turns caps each peer's concurrent requests.
package limited

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
)

// Size limits for the small files that users write by hand.
const (
	MaxSecretBytes   = 64 << 10 // for a file with a token or a passphrase
	MaxSettingsBytes = 1 << 20  // for a file with a configuration, CA certificates or validator descriptors
)

// ErrTooLong is wrapped by the error that ReadFile returns for a file that exceeds the size limit.
var ErrTooLong = errors.New("too long for this kind of file")

// ReadFile reads a whole file of at most limit bytes. If the file is longer, it stops reading and returns an error that
// wraps ErrTooLong.
func ReadFile(path string, limit int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	var content bytes.Buffer
	if info, err := f.Stat(); err == nil { // its size is only a hint
		content.Grow(int(max(0, min(info.Size(), limit))) + bytes.MinRead)
	}
	_, err = content.ReadFrom(io.LimitReader(f, limit+1))
	if err = errors.Join(err, f.Close()); err != nil {
		return nil, err
	}
	b := content.Bytes()
	if int64(len(b)) > limit {
		return nil, fmt.Errorf("%s has more than %d bytes: %w", path, limit, ErrTooLong)
	}
	return b, nil
}
