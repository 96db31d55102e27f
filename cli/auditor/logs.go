package auditor

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"carbonledger/cli/exit"
)

// copyOfLog checks that an argument which is no URL is a directory.
func copyOfLog(name string) error {
	info, err := os.Stat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%s: there is no such directory, and the URL of a log begins with http:// or https://", name)
	case err != nil:
		return err
	case !info.IsDir():
		return exit.Usage(fmt.Errorf("%s is neither a directory nor the http:// or https:// URL of a log", name))
	}
	return nil
}
