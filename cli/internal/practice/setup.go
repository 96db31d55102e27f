package practice

import (
	"bytes"
	"cmp"
	"embed"
	"fmt"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"
)

//go:embed setups/*.toml
var setupFiles embed.FS

// setup is the state in which a guide begins.
type setup struct {
	// Extends names the setup that this one continues.
	Extends string
	// Creates lists the sample files and directories that the steps write.
	Creates []string
	// Start is the first time of the script clock.
	Start string
	// PrimarySite holds the leader whenever it can.
	PrimarySite             string `toml:"primary-site"`
	Instruments, Parameters []string
	Steps                   []step
}

func setupNames() (names []string) {
	files, _ := setupFiles.ReadDir("setups") // embedded, so it cannot fail
	for _, f := range files {
		names = append(names, strings.TrimSuffix(f.Name(), ".toml"))
	}
	return names
}

// readSetup returns the empty setup for the empty name.
func readSetup(name string) (s setup, err error) {
	if name == "" {
		return s, nil
	}
	content, err := setupFiles.ReadFile("setups/" + name + ".toml")
	if err != nil {
		return s, fmt.Errorf("there is no setup %q: use one of %s, or none", name, strings.Join(setupNames(), ", "))
	}
	if err := toml.NewDecoder(bytes.NewReader(content)).DisallowUnknownFields().Decode(&s); err != nil {
		return s, err
	}
	base, err := readSetup(s.Extends)
	return base.with(s), err
}

// with adds the fields of more, whose parameters replace those of the same name.
func (s setup) with(more setup) setup {
	for _, p := range more.Parameters {
		name, _, _ := strings.Cut(p, "=")
		s.Parameters = append(slices.DeleteFunc(s.Parameters, func(old string) bool { return strings.HasPrefix(old, name+"=") }), p)
	}
	s.Start, s.Instruments = cmp.Or(more.Start, s.Start), append(s.Instruments, more.Instruments...)
	s.PrimarySite = cmp.Or(more.PrimarySite, s.PrimarySite)
	s.Creates, s.Steps = append(s.Creates, more.Creates...), append(s.Steps, more.Steps...)
	return s
}
