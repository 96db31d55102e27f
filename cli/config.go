package cli

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/parse"
	"carbonledger/internal/textfile"
	"carbonledger/internal/tomlfile"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/limited"

	"github.com/pelletier/go-toml/v2"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// defaultConfig is read where no other file is named and this one exists.
const defaultConfig = "carbonledger.toml"

// configVariable names the configuration file in the environment.
const configVariable = "CARBONLEDGER_CONFIG"

// maxSettings is well above the number of flags.
const maxSettings = 1000

// setting is what a configuration file says of one flag.
type setting struct {
	name   string
	values []string
	line   int
}

// settings are those of a file, in its order.
type settings struct {
	path string
	all  []setting
	// named is false for a file that was only found in the working directory.
	named bool
}

func (s *settings) find(name string) (setting, bool) {
	i := slices.IndexFunc(s.all, func(e setting) bool { return e.name == name })
	if i < 0 {
		return setting{}, false
	}
	return s.all[i], true
}

// source says where a flag's value comes from.
type source string

const (
	fromDefault     source = "default"
	fromFile        source = "file"
	fromEnvironment source = "environment"
	fromFlag        source = "flag"
)

// variable is the name of a flag in the environment.
func variable(flag string) string {
	return "CARBONLEDGER_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// configuration is what load found.
type configuration struct {
	*access.Flags
	// partialTree is set if the running command's tree lacks the flags of other commands.
	partialTree bool

	// path is that of --config.
	path              string
	groupReadableKeys bool
	file              *settings
	// sources say where each flag's value is from.
	sources map[string]source
}

// load fills in the flags that the command line left out, from the environment,
// then from the configuration file. Its errors name the setting.
func (c *configuration) load(cmd *cobra.Command) error {
	file, err := c.readSettings(cmd.Root())
	if err != nil {
		return exit.Usage(err)
	}
	c.file, c.sources = file, map[string]source{}
	if file.named { // the file beside it can name a program that supplies keys
		c.ConfigFile = file.path
	}
	var problems []error
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Changed {
			c.sources[f.Name] = fromFlag
			return
		}
		if f.Name == "config" || f.Name == "help" {
			return
		}
		// A command's own flag that only shares the name of a global one.
		if global := cmd.Root().PersistentFlags().Lookup(f.Name); global != nil && global.Value.Type() != f.Value.Type() {
			return
		}
		if value, ok := os.LookupEnv(variable(f.Name)); ok {
			if err := cmd.Flags().Set(f.Name, value); err != nil {
				problems = append(problems, fmt.Errorf("environment variable %s: %w", variable(f.Name), valueError(err)))
			}
			c.sources[f.Name] = fromEnvironment
		} else if s, ok := file.find(f.Name); ok {
			if err := s.apply(cmd.Flags()); err != nil {
				problems = append(problems, fmt.Errorf("configuration: %s:%d: %w", file.path, s.line, err))
			}
			c.sources[f.Name] = fromFile
		}
	})
	if len(problems) > 0 {
		return exit.Usage(eachOnALine(problems))
	}
	c.warnOfBadAddresses(cmd)
	keyfile.AllowOwnGroup(c.groupReadableKeys)
	return c.chooseKey()
}

// warnOfBadAddresses names the entries of --api that failover would hide until the other nodes are down.
func (c *configuration) warnOfBadAddresses(cmd *cobra.Command) {
	if c.CheckAPI() != nil {
		return // a command that needs a node refuses it
	}
	for _, entry := range c.API {
		if !parse.IsAddress(entry) {
			cmd.PrintErrf("carbonledger: warning: --api has %q (from the %s), which is not a gRPC HOST:PORT: correct it\n",
				entry, c.sources["api"])
		}
	}
}

// chooseKey lets --signer stand in for --key, unless a key is given with at least the signer's precedence.
func (c *configuration) chooseKey() error {
	if c.Signer == "" {
		return nil
	}
	from := c.sources[access.SignerFlag]
	if from == fromFile && !c.file.named {
		// Otherwise any command would run an untrusted program in a directory that the user has only unpacked.
		return exit.Usage(fmt.Errorf("%s sets signer, which runs a program: if you trust this file, name it with --config or %s",
			c.file.path, configVariable))
	}
	precedence := []source{fromFile, fromEnvironment, fromFlag}
	overridden := slices.Index(precedence, c.sources["key"]) < slices.Index(precedence, from)
	if c.Key == "" || overridden && !access.IsExternal(c.Key) {
		c.Key = access.SignerPrefix
	}
	return nil
}

// apply sets the flag of a command.
func (s *setting) apply(flags *pflag.FlagSet) error {
	kind := flags.Lookup(s.name).Value.Type()
	if len(s.values) != 1 && kind != "stringSlice" && kind != "stringArray" {
		return fmt.Errorf("%s: takes one value, not a list", s.name)
	}
	for _, value := range s.values {
		if err := flags.Set(s.name, value); err != nil {
			return valueError(err)
		}
	}
	return nil
}

// readSettings reads a configuration file: names of flags of any command, and
// their values. Its error names every line that is wrong.
func (c *configuration) readSettings(root *cobra.Command) (*settings, error) {
	path, named := c.path, c.path != ""
	if !named {
		if path, named = os.LookupEnv(configVariable); !named {
			path = defaultConfig
		}
	}
	content, err := textfile.ReadFile(path, limited.MaxSettingsBytes)
	if errors.Is(err, fs.ErrNotExist) && !named {
		return &settings{}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("configuration: %w", err)
	}
	if line, _ := tomlfile.ManyUnknown(content, struct{}{}, maxSettings); line > 0 {
		return nil, fmt.Errorf("configuration: %s has more than %d keys: name a configuration file", path, maxSettings)
	}
	var values map[string]any
	if err := toml.NewDecoder(bytes.NewReader(content)).Decode(&values); err != nil {
		var wrong *toml.DecodeError
		if errors.As(err, &wrong) {
			line, _ := wrong.Position()
			return nil, fmt.Errorf("configuration: %s:%d: %w%s", path, line, err, tomlfile.Hint(content, line))
		}
		return nil, fmt.Errorf("configuration: %s: %w", path, err)
	}
	if c.partialTree {
		root = Commands()
	}
	known := map[string]bool{}
	flagNames(root, known)
	dir := filepath.Dir(path)
	s := &settings{path: path, named: named}
	var problems []error
	for name, value := range values {
		e := setting{name: name, line: lineOf(content, name)}
		isPath, ok := known[name]
		if !ok {
			problems = append(problems, fmt.Errorf("configuration: %s:%d: %w", path, e.line, unknownSetting(name, maps.Keys(known))))
			continue
		}
		if e.values, err = settingTexts(value); err != nil {
			problems = append(problems, fmt.Errorf("configuration: %s:%d: %s: %w", path, e.line, name, err))
		}
		for i, text := range e.values {
			if isPath && isRelativePath(text) {
				e.values[i] = filepath.Join(dir, text)
			}
		}
		s.all = append(s.all, e)
	}
	if len(problems) > 0 {
		slices.SortFunc(problems, func(a, b error) int { return cmp.Compare(a.Error(), b.Error()) })
		return nil, eachOnALine(problems)
	}
	slices.SortFunc(s.all, func(a, b setting) int { return cmp.Or(a.line-b.line, cmp.Compare(a.name, b.name)) })
	return s, nil
}

// isRelativePath is false for a signer's key and for a bucket, which some flags take in place of a path.
func isRelativePath(text string) bool {
	return text != "" && !filepath.IsAbs(text) && !strings.HasPrefix(text, access.SignerPrefix) && !strings.Contains(text, "://")
}

func settingTexts(value any) ([]string, error) {
	switch v := value.(type) {
	case string:
		if strings.ContainsFunc(v, unicode.IsControl) {
			return nil, fmt.Errorf("%q contains a control character; %s", v, tomlfile.BackslashHint)
		}
		return []string{v}, nil
	case bool, int64, toml.LocalDate:
		return []string{fmt.Sprint(v)}, nil
	case []any:
		var all []string
		for _, part := range v {
			if _, nested := part.([]any); nested {
				return nil, errors.New("use a list of strings, not of lists")
			}
			texts, err := settingTexts(part)
			if err != nil {
				return nil, err
			}
			all = append(all, texts...)
		}
		return all, nil
	}
	return nil, errors.New("use a string, a whole number, true, false, or a list of strings")
}

// lineOf finds the line that begins with a name, or with a table of this name.
func lineOf(content []byte, name string) int {
	for i, line := range strings.Split(string(content), "\n") {
		before, _, _ := strings.Cut(line, "=")
		before, _, _ = strings.Cut(strings.Trim(before, " \t\r[]\""), ".")
		if strings.Trim(before, " \"") == name {
			return i + 1
		}
	}
	return 1
}

// flagNames are the flags that a file may set, and whether each takes a path: its help
// then calls the value FILE or DIR. A path in a file is seen from where the file lies, so
// that it means the same to a service, which starts in no directory of its own.
func flagNames(cmd *cobra.Command, into map[string]bool) {
	note := func(f *pflag.Flag) {
		if f.Name != "config" && f.Name != "help" {
			kind, _ := pflag.UnquoteUsage(f)
			into[f.Name] = into[f.Name] || kind == "FILE" || kind == "DIR"
		}
	}
	cmd.Flags().VisitAll(note)
	cmd.PersistentFlags().VisitAll(note)
	for _, c := range cmd.Commands() {
		flagNames(c, into)
	}
}

// eachOnALine is an error of several problems of a text, in lines of their own.
func eachOnALine(problems []error) error {
	if len(problems) == 0 {
		return nil
	}
	return errors.New(errors.Join(problems...).Error())
}
