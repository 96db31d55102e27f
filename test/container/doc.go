// Package container runs validators from the release's image under runc, as packaging/kubernetes describes them, and
// applies those manifests to a real Kubernetes API server. It needs root, and the programs that ".ci/run container"
// installs:
//
//	go test -tags container ./test/container -image /path/to/carbonledger_VERSION_linux_amd64.oci.tar
//
// The tests do the kubelet's work themselves. They apply no resource limits and no seccomp profile.
// They use runc because crun refuses hosts with hybrid cgroups.
package container
