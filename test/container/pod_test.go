//go:build container && linux

package container

import (
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"carbonledger/test/process"
)

// pod runs containers under runc, in one network namespace.
type pod struct {
	t       *testing.T
	site    *site
	spec    podSpec
	address string
	sandbox *process.Process
	volumes map[string]string
	// stateDir is runc's state directory.
	stateDir string
	// current is the newest container, and currentID its name in runc.
	current   *process.Process
	currentID string
}

// initialize runs the init containers until one fails, and returns their results by name.
func (p *pod) initialize() map[string]process.Result {
	results := map[string]process.Result{}
	for _, c := range p.spec.InitContainers {
		results[c.Name] = p.start(c).AwaitExit()
		if results[c.Name].Code != 0 {
			break
		}
	}
	return results
}

func (p *pod) main() container { return p.spec.Containers[0] }

func (p *pod) start(c container) *process.Process {
	runc, bundle, id := tool(p.t, "runc"), p.t.TempDir(), "carbonledger-test-"+rand.Text()
	check(os.WriteFile(filepath.Join(bundle, "config.json"), p.runtimeConfig(c), 0o600))
	p.current = runc.Spawn(p.site.name+"-"+c.Name, "--root", p.stateDir, "run", "--bundle", bundle, id)
	p.currentID = id
	p.t.Cleanup(func() { runc.Run("--root", p.stateDir, "delete", "--force", id) })
	return p.current
}

// exec runs a command in the running container, as "kubectl exec" does.
func (p *pod) exec(command ...string) process.Result {
	return tool(p.t, "runc").Run(append([]string{"--root", p.stateDir, "exec", p.currentID}, command...)...)
}

// delete sends SIGTERM to a running container, which must exit with 0, and removes the pod's address.
func (p *pod) delete() {
	if p.current.Running() {
		p.current.Stop()
	}
	p.sandbox.Kill()
}

// runtimeConfig applies a container's description to the image's runtime configuration.
func (p *pod) runtimeConfig(c container) []byte {
	type fields = map[string]any
	var config fields
	check(json.Unmarshal(must(os.ReadFile(filepath.Join(unpackedImage, "config.json"))), &config))
	add := func(to fields, list string, item any) { to[list] = append(to[list].([]any), item) }

	proc := config["process"].(fields)
	var references []string
	for name, value := range p.site.environment(c) {
		add(proc, "env", name+"="+value)
		references = append(references, "$("+name+")", value)
	}
	for _, arg := range c.Args {
		add(proc, "args", strings.NewReplacer(references...).Replace(arg))
	}
	proc["terminal"] = false
	delete(proc, "rlimits") // a pod inherits them

	ids, security := p.spec.SecurityContext, c.SecurityContext
	proc["user"] = fields{"uid": ids.RunAsUser, "gid": ids.RunAsGroup, "additionalGids": []int{ids.FSGroup}}
	proc["noNewPrivileges"] = !security.AllowPrivilegeEscalation
	if slices.Contains(security.Capabilities.Drop, "ALL") {
		proc["capabilities"] = fields{}
	}
	config["root"] = fields{"path": filepath.Join(unpackedImage, "rootfs"), "readonly": security.ReadOnlyRootFilesystem}

	bind := func(from, to string, readOnly bool) {
		options := []string{"bind"}
		if readOnly {
			options = append(options, "ro")
		}
		add(config, "mounts", fields{"type": "bind", "source": from, "destination": to, "options": options})
	}
	bind(hostsFile, "/etc/hosts", true)
	for _, m := range c.VolumeMounts {
		bind(p.volumes[m.Name], m.MountPath, m.ReadOnly)
	}
	config["linux"].(fields)["namespaces"] = []fields{
		{"type": "pid"}, {"type": "ipc"}, {"type": "uts"}, {"type": "mount"},
		{"type": "network", "path": fmt.Sprintf("/proc/%d/ns/net", p.sandbox.PID())},
	}
	return must(json.Marshal(config))
}

// awaitProbe waits until a probe gets a status. Like the kubelet, it uses the pod's address and verifies no certificate.
func (p *pod) awaitProbe(pr probe, status int) {
	p.t.Helper()
	url := fmt.Sprintf("%s://%s:%d%s", pr.HTTPGet.Scheme, p.address, p.main().port(pr.HTTPGet.Port), pr.HTTPGet.Path)
	client := &http.Client{
		Timeout:   time.Duration(pr.TimeoutSeconds) * time.Second,
		Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}},
	}
	process.Until(p.t, url, func() error {
		if !p.current.Running() {
			p.t.Fatalf("%s has ended", p.current.Name)
		}
		response, err := client.Get(url)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if response.StatusCode != status {
			return fmt.Errorf("got %s, want %d", response.Status, status)
		}
		return nil
	})
}
