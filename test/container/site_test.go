//go:build container && linux

package container

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/test/process"
)

// site is one institution's cluster, which runs one validator of the manifests.
type site struct {
	t       *testing.T
	network *podNetwork
	objects map[string]object
	// name, host, template, dataVolume and pod are the validator's.
	name, host string
	template   podSpec
	dataVolume string
	pod        *pod
}

func newSite(t *testing.T, network *podNetwork, city string, number int) *site {
	s := &site{t: t, network: network, objects: render(t, city), name: fmt.Sprint(strings.ToLower(city), "-", number)}
	s.template = s.objects["StatefulSet/validator-"+s.name].Spec.Template.Spec
	s.host = s.environment(s.template.InitContainers[0])["HOST"]
	s.newDataVolume()
	s.setSecret("passphrase", "passphrase", "the passphrase of "+city)
	// These settings suit a small, busy machine.
	s.configure("work-factor = 2\nmin-free-disk = 64\nlease = '" + process.LongLease.String() + "'")
	return s
}

func (s *site) newDataVolume() {
	s.dataVolume = s.t.TempDir()
	check(os.Mkdir(filepath.Join(s.dataVolume, "lost+found"), 0o700))
}

func (s *site) setSecret(name, key, value string) {
	s.objects["Secret/"+name] = object{Data: map[string]string{key: value}}
}

func (s *site) configure(settings string) {
	s.objects["ConfigMap/config"].Data["node.toml"] += settings + "\n"
}

// data returns the content of whichever source is not nil.
func (s *site) data(configMap, secret *source) map[string]string {
	kind, from := "ConfigMap/", configMap
	if secret != nil {
		kind, from = "Secret/", secret
	}
	name := kind + cmp.Or(from.Name, from.SecretName)
	o, found := s.objects[name]
	if !found && !from.Optional {
		s.t.Fatalf("the pod cannot start without %s", name)
	}
	return o.Data
}

func (s *site) environment(c container) map[string]string {
	env := map[string]string{}
	for _, from := range c.EnvFrom {
		maps.Copy(env, s.data(from.ConfigMapRef, from.SecretRef))
	}
	for _, variable := range c.Env {
		env[variable.Name] = variable.Value
	}
	return env
}

// replacePod deletes the validator's pod, and prepares another with a new address. It starts no container.
func (s *site) replacePod(spec podSpec) *pod {
	if s.pod != nil {
		s.pod.delete()
	}
	s.pod = &pod{t: s.t, site: s, spec: spec, volumes: s.mountVolumes(spec), stateDir: s.t.TempDir()}
	s.pod.sandbox, s.pod.address = s.network.attach(s.host)
	return s.pod
}

// restart runs the validator in a new pod, and returns when it is live.
func (s *site) restart() {
	s.t.Helper()
	p := s.replacePod(s.template)
	for _, result := range p.initialize() {
		result.Must()
	}
	p.start(p.main())
	p.awaitProbe(p.main().StartupProbe, http.StatusOK)
	p.awaitProbe(p.main().LivenessProbe, http.StatusOK)
}

func (s *site) awaitReadiness(status int) {
	s.t.Helper()
	s.pod.awaitProbe(s.pod.main().ReadinessProbe, status)
}
