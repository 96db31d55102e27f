package main

import (
	"bytes"
	"crypto/x509"
	"debug/elf"
	"encoding/binary"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// stage returns a release whose files are only an ELF header. Their mode and time must not reach the image.
func stage(t *testing.T, machine elf.Machine, mode os.FileMode, modified time.Time) release {
	t.Helper()
	header := elf.Header64{Machine: uint16(machine), Version: uint32(elf.EV_CURRENT)}
	copy(header.Ident[:], elf.ELFMAG+"\x02\x01\x01") // 64 bits, little-endian, version 1
	content, err := binary.Append(nil, binary.LittleEndian, header)
	if err != nil {
		t.Fatal(err)
	}
	r := release{dir: t.TempDir(), version: "0.7.0+gabc", commit: "abc", created: time.Unix(1e9, 0).UTC()}
	for _, name := range []string{"carbonledger", "LICENSE", "THIRD-PARTY-NOTICES.txt"} {
		file := filepath.Join(r.dir, name)
		if err := os.WriteFile(file, content, mode); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(file, modified, modified); err != nil {
			t.Fatal(err)
		}
	}
	return r
}

func build(t *testing.T, r release) string {
	t.Helper()
	var image bytes.Buffer
	if err := writeImage(&image, r); err != nil {
		t.Fatal(err)
	}
	return image.String()
}

func TestReproducible(t *testing.T) {
	first := build(t, stage(t, elf.EM_X86_64, 0o755, time.Now()))
	second := build(t, stage(t, elf.EM_X86_64, 0o600, time.Unix(1, 0)))
	if first != second {
		t.Error("two builds differ")
	}
}

func TestMetadata(t *testing.T) {
	for arch, machine := range map[string]elf.Machine{"amd64": elf.EM_X86_64, "arm64": elf.EM_AARCH64} {
		image := build(t, stage(t, machine, 0o755, time.Now()))
		for _, want := range []string{
			`"architecture":"` + arch + `"`,
			`"User":"65532:65532"`,
			`"created":"2001-09-09T01:46:40Z"`,
			`"io.containerd.image.name":"localhost/carbonledger:0.7.0-gabc"`,
		} {
			if !strings.Contains(image, want) {
				t.Errorf("the %s image lacks %s", arch, want)
			}
		}
	}
}

func TestOtherArchitectureIsRefused(t *testing.T) {
	err := writeImage(io.Discard, stage(t, elf.EM_RISCV, 0o755, time.Now()))
	if err == nil || !strings.Contains(err.Error(), "amd64 or arm64") {
		t.Errorf("got %v, want a refusal", err)
	}
}

func TestRootCertificates(t *testing.T) {
	if !x509.NewCertPool().AppendCertsFromPEM(rootCertificates()) {
		t.Error("the image has no usable root certificate")
	}
}
