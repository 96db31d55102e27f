package process

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

const programVariable = "CARBONLEDGER_TEST_PROGRAM"

var (
	// raceProgram costs four times the time, so it is not tied to go test's own -race.
	raceProgram = flag.Bool("race-program", false, "build the program with the race detector, and fail where it finds a race")
	long        = flag.Bool("long", false, "run the whole suite, and not only its smoke tests")

	program string
)

// Program returns the path of the program under test. Its file is named carbonledger.
func Program() string { return program }

// Main builds the program, runs the tests, and runs those that lost a precondition once more. It returns the exit code.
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
	if selected := flag.Lookup("test.run").Value; !*long && selected.String() == "" {
		if smoke == "" {
			fmt.Println("skipped: this suite runs only with -long or -run")
			return 0
		}
		if err := selected.Set(smoke); err != nil {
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
	program = filepath.Join(dir, "carbonledger")
	if err := provideProgram(); err != nil {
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

// provideProgram links to the program that the environment names, or builds it without cgo, as a release does.
func provideProgram() error {
	if file := os.Getenv(programVariable); file != "" {
		if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() || !filepath.IsAbs(file) {
			return fmt.Errorf("%s=%s: give the absolute path of an existing program", programVariable, file)
		}
		return os.Symlink(file, program)
	}
	// "go run" keeps what it links in the build cache, and "go build" does not. The result is copied instead of run.
	build := exec.Command("go", "run", "-exec=cp", fmt.Sprint("-race=", *raceProgram), "carbonledger", program)
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if *raceProgram {
		build.Env = append(build.Env, "CGO_ENABLED=1")
	}
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("build the program: %w\n%s", err, out)
	}
	return nil
}
