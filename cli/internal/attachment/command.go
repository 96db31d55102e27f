package attachment

import (
	"cmp"
	"context"
	"encoding/hex"
	"maps"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/terminal"
	"carbonledger/tx"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

type sourcesKey struct{}

// Of returns the sources of a running command, which start with the files of its flags. When the command signs, it
// uploads those that its operations name.
func Of(cmd *cobra.Command) Sources {
	ctx := cmp.Or(cmd.Context(), context.Background())
	if s, ok := ctx.Value(sourcesKey{}).(Sources); ok {
		return s
	}
	s := Sources{}
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if value, ok := f.Value.(*fileFlag); ok {
			maps.Copy(s, value.sources)
		}
	})
	cmd.SetContext(context.WithValue(ctx, sourcesKey{}, s))
	return s
}

// Flag fills a field of an operation from a file. A bare hash may also be given in hexadecimal, and the flag of a
// list can be repeated.
func Flag[T []byte | *tx.FileDigest | []tx.FileDigest](to *T) pflag.Value {
	return &fileFlag{to, Sources{}}
}

type fileFlag struct {
	to      any
	sources Sources
}

func (f *fileFlag) Type() string { return "file" }

func (f *fileFlag) String() string {
	if sum, ok := f.to.(*[]byte); ok {
		return hex.EncodeToString(*sum)
	}
	return ""
}

func (f *fileFlag) Set(path string) (err error) {
	var digest tx.FileDigest
	switch to := f.to.(type) {
	case *[]byte:
		*to, err = f.sources.Sum(path)
	case **tx.FileDigest:
		digest, err = f.sources.Digest(path)
		*to = &digest
	case *[]tx.FileDigest:
		digest, err = f.sources.Digest(path)
		*to = append(*to, digest)
	}
	return err
}

// CommandLine returns "carbonledger documents" with these arguments, for the same service and key as cmd.
func CommandLine(cmd *cobra.Command, args ...string) string {
	words := append([]string{"carbonledger", "documents"}, args...)
	flags := []string{"documents", "ca", "genesis", "party", "key", access.SignerFlag, access.PassphraseFlag, access.CopyTokenFlag}
	for _, name := range flags {
		if f := cmd.Flag(name); f != nil && f.Changed {
			value := f.Value.String()
			if list, ok := f.Value.(pflag.SliceValue); ok {
				value = strings.Join(list.GetSlice(), ",")
			}
			words = append(words, "--"+name, value)
		}
	}
	return terminal.ShellLine(words)
}
