package cli

import (
	"fmt"
	"os"

	"carbonledger/cli/exit"
	"carbonledger/node/datadir"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// checkDocuments checks the settings of "documents serve", if the configuration is meant for it. It returns the flags
// that it has checked: some, such as data, are also a validator's.
func (c *configuration) checkDocuments() (*pflag.FlagSet, error) {
	root := Commands() // a tree of its own, so that nothing here takes effect
	serve, _, _ := root.Find([]string{"documents", "serve"})
	if !c.isForDocuments(serve) {
		return &pflag.FlagSet{}, nil
	}
	arguments := []string{"--config", c.path, "--party", c.Party, "--key", c.Key}
	for _, step := range []func() error{
		func() error { return serve.ParseFlags(arguments) },
		func() error { return root.PersistentPreRunE(serve, nil) },
		serve.ValidateFlagGroups,
		func() error { return serve.PreRunE(serve, nil) },
	} {
		if err := step(); err != nil {
			return nil, exit.Usage(fmt.Errorf("configuration of the document service: %w", explainUsage(serve, err)))
		}
	}
	return serve.Flags(), nil
}

// isForDocuments reports whether there is a setting that no other service has, or else a listen address with a data
// directory that is not a validator's.
func (c *configuration) isForDocuments(serve *cobra.Command) (is bool) {
	node, _, _ := serve.Root().Find([]string{"node"})
	backup, _, _ := serve.Root().Find([]string{"archive"})
	serve.LocalFlags().VisitAll(func(f *pflag.Flag) {
		shared := f.Name == "listen" || node.Flags().Lookup(f.Name) != nil || backup.Flags().Lookup(f.Name) != nil
		is = is || !shared && c.value(f.Name) != ""
	})
	if is || c.value("listen") == "" || c.value("data") == "" {
		return is
	}
	_, err := datadir.ReadLine(c.value("data"))
	return err != nil
}

// value returns the first value of a setting in the environment or the file, or "".
func (c *configuration) value(name string) string {
	value, set := os.LookupEnv(variable(name))
	if s, _ := c.file.find(name); !set && len(s.values) > 0 {
		return s.values[0]
	}
	return value
}
