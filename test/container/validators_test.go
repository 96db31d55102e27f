//go:build container && linux

package container

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"carbonledger/test/process"
	"carbonledger/tx"
)

// TestValidators follows docs/operators/kubernetes.md at three sites.
func TestValidators(t *testing.T) {
	t.Parallel()
	network := &podNetwork{t: t, addresses: map[string]string{}}
	var sites []*site
	for _, city := range process.ThreeSites() {
		sites = append(sites, newSite(t, network, city, 1))
	}
	n := holdCeremony(t, sites)

	t.Log("Without a quorum, a validator is live and reachable, but not ready.")
	first := sites[0]
	first.restart()
	first.awaitReadiness(http.StatusServiceUnavailable)
	wantReachable(t, first)
	for _, s := range sites[1:] {
		s.restart()
	}

	t.Log("A client pays during a rolling restart, in which every pod gets a new address.")
	awaitHealthy(n, first)
	payer := startPayer(n)
	payer.awaitProgress()
	for _, s := range sites {
		s.pod.current.Stop()
		payer.awaitProgress()
		s.restart()
		awaitHealthy(n, s)
		payer.awaitProgress()
	}
	payer.wantExactlyOnce()

	wantMaintenance(t, first)
	wantGroupReadableKeysRefused(t, first)
	wantEmptyVolumeRefused(t, first)

	t.Log("A successor with a new name joins, and its bundle does not disturb a validator that has run.")
	successor := newSite(t, network, "Wuhan", 2)
	line := descriptor(successor)
	n.CLI.Run("keys", "wrap", "origin.key", line, "--genesis", n.Genesis, "--out", "new.bundle").Must()
	bundle := string(must(os.ReadFile(n.Path("new.bundle"))))
	deliverBundle(n, successor, bundle)
	successor.restart()
	n.AsAt(n.Validators[1:], "ministry", "validator", "set", line, "--yes", "--timeout=2m").Must()
	successor.awaitReadiness(http.StatusOK)
	sites[1].setSecret("bundle", "network.bundle", bundle)
	sites[1].restart()
}

// holdCeremony founds a network from the descriptors that the pods print, and gives each site the bundle and the hash.
func holdCeremony(t *testing.T, sites []*site) *process.Network {
	n := process.New(t, t.TempDir(), process.Options{
		Env: []string{"CARBONLEDGER_PASSPHRASE=" + process.Passphrase, "CARBONLEDGER_WORK_FACTOR=2"},
	})
	n.CLI.Dir = n.Dir
	args := strings.Fields(`init genesis --chain-id containers --log-origin ledger.example/log
		--log-key-file origin.key --bundle network.bundle --instrument CEA23:2023`)
	for _, s := range sites {
		args = append(args, descriptor(s))
		n.Add(&process.Validator{Name: s.name, API: fmt.Sprint(s.host, ":", s.pod.main().port("api"))})
	}
	check(os.Mkdir(n.Path("keys"), 0o700))
	newKey := func(name string) string { return n.CLI.Run("keys", "new", n.KeyFile(name)).Must().Text() }
	for _, role := range []string{"ministry", "registry", "region", "bank"} {
		args = append(args, fmt.Sprintf("--party=%s:%[1]s:%[1]s:%s,%s", role, newKey(role), newKey(role+"-2")))
	}
	args = append(args, "--party=entity-1:entity@region@"+tx.PracticeUSCC(1)+":Plant:"+newKey("entity-1"))
	n.CLI.Run(args...).Must()
	n.ReadGenesis()
	for _, s := range sites {
		deliverBundle(n, s, string(must(os.ReadFile(n.Path("network.bundle")))))
	}
	return n
}

// descriptor runs the first pod of a validator, which cannot join yet, and returns the log of its first container.
func descriptor(s *site) string {
	results := s.replacePod(s.template).initialize()
	line := results["identity"].Must().Text()
	if results["join"].Code == 0 {
		s.t.Fatalf("%s joined without a bundle", s.name)
	}
	return line
}

func deliverBundle(n *process.Network, s *site, bundle string) {
	s.setSecret("bundle", "network.bundle", bundle)
	s.configure(fmt.Sprintf("genesis-hash = '%x'", n.Founding.Hash[:]))
}

// awaitHealthy waits until a validator is ready, and reports that the network can lose any validator.
func awaitHealthy(n *process.Network, s *site) {
	n.T.Helper()
	s.awaitReadiness(http.StatusOK)
	all := process.Addresses(n.Validators...)
	s.pod.exec("carbonledger", "status", "--wait", "--check", "--timeout=110s", "--api", all).Must()
}

// wantReachable checks that the Service would pass connections to a validator that is not ready.
func wantReachable(t *testing.T, s *site) {
	service := s.objects["Service/validator-"+s.name].Spec
	if !service.PublishNotReadyAddresses {
		t.Error("the Service hides a validator until it has a quorum")
	}
	for _, port := range service.Ports {
		if target := s.pod.main().port(port.TargetPort); target != port.Port {
			t.Errorf("the Service passes port %d to %d", port.Port, target)
		}
		connection := must(net.Dial("tcp", net.JoinHostPort(s.pod.address, fmt.Sprint(port.Port))))
		check(connection.Close())
	}
}

func wantMaintenance(t *testing.T, s *site) {
	t.Log("The maintenance pod rotates a key, and the validator starts again.")
	p := s.replacePod(decode(must(os.ReadFile(maintenanceFile))).Spec.podSpec)
	p.start(p.main()).AwaitExit().Want(0, s.name)
	s.restart()
	s.awaitReadiness(http.StatusOK)
}

func wantGroupReadableKeysRefused(t *testing.T, s *site) {
	t.Log("Without the setting, the modes that fsGroup sets are refused.")
	p := s.replacePod(s.template)
	node := p.main()
	node.Args = append(slices.Clone(node.Args), "--group-readable-keys=false")
	p.start(node).AwaitExit().Want(1, "group-readable-keys")
}

func wantEmptyVolumeRefused(t *testing.T, s *site) {
	t.Log("An empty volume gets a new identity, which cannot join under the old name.")
	s.newDataVolume()
	results := s.replacePod(s.template).initialize()
	results["identity"].Must()
	results["join"].Want(1, "new name")
}
