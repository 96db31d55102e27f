package practice

import (
	"bytes"
	"embed"
	"fmt"
	"strings"

	"github.com/pelletier/go-toml/v2"
)

//go:embed setups/*.toml
var setupFiles embed.FS

// setup is the state in which a guide begins.
type setup struct {
	// Start is the first time of the script clock.
	Start                   string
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
	err = toml.NewDecoder(bytes.NewReader(content)).DisallowUnknownFields().Decode(&s)
	return s, err
}
