// Command docgen writes the reference pages of the manual from the code. Run it through tools/generate-docs.
//
// Its argument is the output directory. It reads the compiled .proto files (tools/protogen) from standard input, and the
// Go sources below the current directory.
package main

import (
	"fmt"
	"os"

	"carbonledger/cli"
	"carbonledger/cli/internal/docgen/pages"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: docgen DIR <image.binpb")
		os.Exit(2)
	}
	if err := pages.Write(os.Args[1], os.Stdin, cli.Commands, cli.SplitFlags); err != nil {
		fmt.Fprintln(os.Stderr, "docgen:", err)
		os.Exit(1)
	}
}
