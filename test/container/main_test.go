//go:build container && linux

package container

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"carbonledger/test/process"
)

var imageFile = flag.String("image", "", "absolute path of the OCI archive to test")

// unpackedImage is a directory with the image's rootfs, and the config.json that umoci derives from the image.
var unpackedImage string

// hostsFile is mounted at /etc/hosts, for the tests and in every container.
var hostsFile string

// subnet begins the addresses on the bridge "pods". The tests themselves have the first one.
const subnet = "10.89.0."

// setup unpacks the image $1, and prepares the network and a private /etc/hosts.
const setup = `
skopeo copy --quiet --tmpdir . "oci-archive:$1" oci:layout:image
umoci unpack --image layout:image image
ip link set lo up
ip link add pods address 02:00:00:00:00:01 type bridge
ip address add ` + subnet + `1/24 dev pods
ip link set pods up
echo 127.0.0.1 localhost >hosts
mount --bind hosts /etc/hosts
`

func TestMain(m *testing.M) {
	flag.Parse()
	if !filepath.IsAbs(*imageFile) || os.Getuid() != 0 {
		log.Fatal("run these tests as root, and give -image an absolute path")
	}
	isolate()
	code, err := run(m)
	if err != nil {
		log.Fatal(err)
	}
	os.Exit(code)
}

// isolate restarts the tests in new namespaces. No packet can leave them, and their processes, links and mounts end
// with the tests.
func isolate() {
	const marker = "CONTAINER_TEST_ISOLATED"
	if os.Getenv(marker) != "" {
		return
	}
	args := append([]string{"unshare", "--net", "--pid", "--mount-proc", "--kill-child"}, os.Args...)
	log.Fatal(syscall.Exec(must(exec.LookPath("unshare")), args, append(os.Environ(), marker+"=1")))
}

func run(m *testing.M) (code int, err error) {
	syscall.Umask(0o022)
	dir := must(os.MkdirTemp("", "carbonledger-image-"))
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	shell := exec.Command("sh", "-ec", setup, "setup", *imageFile)
	shell.Dir = dir
	if out, err := shell.CombinedOutput(); err != nil {
		return 1, fmt.Errorf("setup: %w\n%s", err, out)
	}
	unpackedImage = filepath.Join(dir, "image")
	hostsFile = filepath.Join(dir, "hosts")
	check(os.Setenv("CARBONLEDGER_TEST_PROGRAM", filepath.Join(unpackedImage, "rootfs/usr/bin/carbonledger")))
	return process.Main(m), nil
}

func tool(t *testing.T, name string) process.Runner { return process.Runner{T: t, Program: name} }

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}
