// Protogen compiles the .proto files below a directory. It writes their descriptors, and runs a protoc plugin on them.
//
//	protogen [-descriptors FILE] [-plugin PROGRAM -options LIST -out DIR [-third-party]] DIR
//
// Imports are looked up in DIR and in DIR/third_party.
package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/bufbuild/protocompile"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/pluginpb"
)

const thirdPartyDir = "third_party"

var (
	descriptors = flag.String("descriptors", "", "write a FileDescriptorSet, with imports and comments, to this `file`")
	plugin      = flag.String("plugin", "", "run this protoc plugin")
	options     = flag.String("options", "", "the plugin's options, separated by commas")
	out         = flag.String("out", ".", "the `directory` for the plugin's files")
	thirdParty  = flag.Bool("third-party", false, "also generate code for the files in "+thirdPartyDir)
)

func main() {
	flag.Parse()
	if flag.NArg() != 1 {
		fmt.Fprintln(os.Stderr, "usage: protogen [FLAG...] DIR")
		flag.PrintDefaults()
		os.Exit(2)
	}
	if err := run(flag.Arg(0)); err != nil {
		fmt.Fprintln(os.Stderr, "protogen:", err)
		os.Exit(1)
	}
}

func run(dir string) error {
	names, err := sources(dir)
	if err != nil {
		return err
	}
	files, err := compile(dir, names)
	if err != nil {
		return err
	}
	if *descriptors != "" {
		set, err := proto.Marshal(&descriptorpb.FileDescriptorSet{File: files})
		if err != nil {
			return err
		}
		if err := os.WriteFile(*descriptors, set, 0o644); err != nil {
			return err
		}
	}
	if *plugin == "" {
		return nil
	}
	// A plugin such as gogoproto's accepts the files of only one package at a time.
	packages := map[string][]string{}
	for _, name := range names {
		packages[filepath.Dir(name)] = append(packages[filepath.Dir(name)], name)
	}
	for _, names := range packages {
		err := generate(&pluginpb.CodeGeneratorRequest{FileToGenerate: names, Parameter: options, ProtoFile: files})
		if err != nil {
			return fmt.Errorf("%s: %w", filepath.Base(*plugin), err)
		}
	}
	return nil
}

// sources returns the import paths of the files to compile.
func sources(dir string) ([]string, error) {
	var names []string
	err := fs.WalkDir(os.DirFS(dir), ".", func(path string, _ fs.DirEntry, err error) error {
		name, foreign := strings.CutPrefix(path, thirdPartyDir+"/")
		if strings.HasSuffix(name, ".proto") && (!foreign || *thirdParty) {
			names = append(names, name)
		}
		return err
	})
	if len(names) == 0 {
		return nil, errors.Join(fmt.Errorf("there is no .proto file below %s", dir), err)
	}
	return names, err
}

// compile returns the named files and all their imports. Each file comes after those that it imports.
func compile(dir string, names []string) ([]*descriptorpb.FileDescriptorProto, error) {
	resolver := &protocompile.SourceResolver{ImportPaths: []string{dir, filepath.Join(dir, thirdPartyDir)}}
	compiler := protocompile.Compiler{
		Resolver:       protocompile.WithStandardImports(resolver),
		SourceInfoMode: protocompile.SourceInfoStandard,
	}
	compiled, err := compiler.Compile(context.Background(), names...)
	if err != nil {
		return nil, err
	}
	var files []*descriptorpb.FileDescriptorProto
	seen := map[string]bool{}
	var add func(protoreflect.FileDescriptor)
	add = func(file protoreflect.FileDescriptor) {
		if seen[file.Path()] {
			return
		}
		seen[file.Path()] = true
		for i := range file.Imports().Len() {
			add(file.Imports().Get(i).FileDescriptor)
		}
		files = append(files, protodesc.ToFileDescriptorProto(file))
	}
	for _, file := range compiled {
		add(file)
	}
	return files, nil
}

// generate sends a request to the plugin, and writes the files that it returns.
func generate(request *pluginpb.CodeGeneratorRequest) error {
	input, err := proto.Marshal(request)
	if err != nil {
		return err
	}
	command := exec.Command(*plugin)
	command.Stdin, command.Stderr = bytes.NewReader(input), os.Stderr
	output, err := command.Output()
	if err != nil {
		return err
	}
	var response pluginpb.CodeGeneratorResponse
	if err := proto.Unmarshal(output, &response); err != nil {
		return err
	}
	if response.GetError() != "" {
		return errors.New(response.GetError())
	}
	for _, file := range response.File {
		path := filepath.Join(*out, file.GetName())
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path, []byte(file.GetContent()), 0o644); err != nil {
			return err
		}
	}
	return nil
}
