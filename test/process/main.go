package process

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

var long = flag.Bool("long", false, "run the whole suite, and not only its smoke tests")

// Main runs the tests, and runs those that lost a precondition once more. It returns the exit code.
func Main(m *testing.M) int {
	flag.Parse()
	code, err := run(m)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return code
}

// MainWithSmoke is Main for a long suite. Without -long or -run it runs only the tests that match the pattern smoke,
// and none if that is empty.
func MainWithSmoke(m *testing.M, smoke string) int {
	flag.Parse()
	if selected := flag.Lookup("test.run").Value; selected.String() == "" {
		pattern := smoke
		if *long {
			pattern = "." // without a pattern, longtest.Slow would skip its tests
		}
		if pattern == "" {
			fmt.Println("skipped: this suite runs only with -long or -run")
			return 0
		}
		if err := selected.Set(pattern); err != nil {
			fmt.Fprintln(os.Stderr, err)
			return 1
		}
	}
	return Main(m)
}

func run(m *testing.M) (code int, err error) {
	dir, err := os.MkdirTemp("", "carbonledger-test-")
	if err != nil {
		return 1, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if err := provideProgram(filepath.Join(dir, "carbonledger")); err != nil {
		return 1, err
	}
	// These tests mostly wait, so by default more run at once than CI has processors.
	given := false
	flag.Visit(func(f *flag.Flag) { given = given || f.Name == "test.parallel" })
	if !given {
		if err := flag.Set("test.parallel", "3"); err != nil {
			return 1, err
		}
	}
	return m.Run(), retryLost()
}
