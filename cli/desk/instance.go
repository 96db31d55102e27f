package desk

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"carbonledger/tx/durable"
)

// instance lets one desk run for each home directory, so that a second double click opens the first one's page.
type instance struct {
	lock *os.File
	// addressFile is separate, because Windows does not let others read a locked file.
	addressFile string
}

// claim makes this process the desk of home. If another one is, it returns that one's address instead.
func claim(home string, patience time.Duration) (_ *instance, running string, err error) {
	if err := os.MkdirAll(home, 0o700); err != nil {
		return nil, "", fmt.Errorf("create the desk's directory (see --home): %w", err)
	}
	in := &instance{addressFile: filepath.Join(home, "address")}
	if in.lock, err = os.OpenFile(filepath.Join(home, "lock"), os.O_CREATE|os.O_RDWR, 0o600); err != nil {
		return nil, "", err
	}
	for deadline := time.Now().Add(patience); time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
		if err = durable.Lock(in.lock); err == nil {
			return in, "", in.withdraw() // what a crash has left
		} else if !durable.InUse(err) {
			return nil, "", errors.Join(err, in.lock.Close())
		}
		if address, err := os.ReadFile(in.addressFile); !errors.Is(err, fs.ErrNotExist) {
			return nil, string(address), errors.Join(err, in.lock.Close())
		}
	}
	return nil, "", errors.Join(fmt.Errorf("another desk uses %s and does not answer: stop it, or give another --home", home), in.lock.Close())
}

func (in *instance) publish(address string) error {
	return durable.Replace(in.addressFile, []byte(address), 0o600)
}

func (in *instance) withdraw() error { return os.RemoveAll(in.addressFile) }
