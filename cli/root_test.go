package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func describeTree(b *strings.Builder, cmd *cobra.Command) {
	fmt.Fprintln(b, cmd.CommandPath(), cmd.Use, cmd.GroupID, cmd.Hidden, cmd.Runnable(), cmd.Annotations)
	fmt.Fprintln(b, cmd.Short, cmd.Long, cmd.Example)
	cmd.Flags().VisitAll(func(f *pflag.Flag) { fmt.Fprintln(b, f.Name, f.DefValue, f.Usage, f.Hidden, f.Annotations) })
	for _, sub := range cmd.Commands() {
		describeTree(b, sub)
	}
}

func TestNamedCommandIsComplete(t *testing.T) {
	for _, whole := range Commands().Commands() {
		line := []string{whole.Name()}
		named, _, err := rootFor(line, new(bool)).Find(line)
		if err != nil {
			t.Fatal(err)
		}
		var got, want strings.Builder
		describeTree(&got, named)
		describeTree(&want, whole)
		if got.String() != want.String() {
			t.Errorf("%s is built as\n%s\nbut in the whole tree it is\n%s", whole.Name(), &got, &want)
		}
	}
}

func TestOtherLinesGetTheWholeTree(t *testing.T) {
	var want strings.Builder
	describeTree(&want, Commands())
	for _, line := range []string{"", "help query", "--json query", "config check", "__complete query", "qeury"} {
		var got strings.Builder
		describeTree(&got, rootFor(strings.Fields(line), new(bool)))
		if got.String() != want.String() {
			t.Errorf("%q gets only a part of the commands", line)
		}
	}
}
