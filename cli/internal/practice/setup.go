package practice

import (
	"bytes"
	"embed"
	"fmt"
	"strings"

	"carbonledger/cli/localnet"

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

// step is a command that prepares the network. Run and Keys are split at spaces.
type step struct {
	Run string
	// Keys names the keys that sign, if any. The first is also the name of the party.
	Keys string
	// NewKey names a key to create for that party. Its proof is the last argument, as "key add" takes it.
	NewKey string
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

func (s step) args() []string {
	args := strings.Fields(s.Run)
	for i, name := range strings.Fields(s.Keys) {
		key := localnet.PartyKeyPath(networkDir, name)
		if i == 0 {
			args = append(args, "--party", name, "--key", key, "--yes")
		} else {
			args = append(args, "--cosign", key)
		}
	}
	return args
}
