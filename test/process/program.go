package process

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
)

const programVariable = "CARBONLEDGER_TEST_PROGRAM"

var (
	// raceProgram costs four times the time, so it is not tied to go test's own -race.
	raceProgram = flag.Bool("race-program", false,
		"build the program with the race detector, and fail where it finds a race")

	// program returns the path of the program under test. Its first call may build the program.
	program func() (string, error)
)

// Program returns the path of the program under test. Its file is named carbonledger. The first call builds it, and
// panics if that fails, because no test of the suite can run then.
func Program() string {
	file, err := program()
	if err != nil {
		panic(err)
	}
	return file
}

// provideProgram makes file a link to the program that the environment names, or prepares to build it there.
func provideProgram(file string) error {
	if given := os.Getenv(programVariable); given != "" {
		if info, err := os.Stat(given); err != nil || !info.Mode().IsRegular() || !filepath.IsAbs(given) {
			return fmt.Errorf("%s=%s: give the absolute path of an existing program", programVariable, given)
		}
		program = func() (string, error) { return file, nil }
		return os.Symlink(given, file)
	}
	// The command is made now, before a test can change the environment or the working directory.
	build := buildCommand(file)
	dir, err := os.Getwd()
	build.Dir = dir
	program = sync.OnceValues(func() (string, error) {
		if out, err := build.CombinedOutput(); err != nil {
			return "", fmt.Errorf("build the program: %w\n%s", err, out)
		}
		return file, nil
	})
	return err
}

// buildCommand builds the program with the settings of the environment, so that it shares the tests' compiled packages.
func buildCommand(file string) *exec.Cmd {
	// "go run" keeps what it links in the build cache, and "go build" does not. The result is copied instead of run.
	build := exec.Command("go", "run", "-exec=cp", fmt.Sprint("-race=", *raceProgram), "carbonledger", file)
	build.Env = os.Environ()
	if *raceProgram {
		build.Env = append(build.Env, "CGO_ENABLED=1")
	}
	return build
}
