//go:build container && linux

package container

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/test/process"
)

const kubeconfig = `
apiVersion: v1
kind: Config
current-context: test
contexts: [{name: test, context: {cluster: test, user: admin, namespace: carbonledger}}]
clusters: [{name: test, cluster: {server: "https://127.0.0.1:6443", certificate-authority: apiserver.crt}}]
users: [{name: admin, user: {token: %s}}]
`

// startControlPlane starts a cluster without nodes, and returns a kubectl for it. The ports can be fixed, because the
// tests have their own network.
func startControlPlane(t *testing.T) process.Runner {
	dir, token := t.TempDir(), rand.Text()
	check(os.WriteFile(filepath.Join(dir, "tokens"), []byte(token+",admin,1,system:masters\n"), 0o600))
	check(os.WriteFile(filepath.Join(dir, "kubeconfig"), fmt.Appendf(nil, kubeconfig, token), 0o600))
	process.Runner{T: t, Dir: dir}.Shell("openssl ecparam -name prime256v1 -genkey -noout -out accounts.key").Must()
	spawn := func(program, args string) *process.Process {
		return process.Runner{T: t, Program: program, Dir: dir}.Spawn(program, strings.Fields(args)...)
	}

	spawn("etcd", `--listen-peer-urls=http://127.0.0.1:2380
		--listen-client-urls=http://127.0.0.1:2379 --advertise-client-urls=http://127.0.0.1:2379`)
	process.Until(t, "etcd is ready", func() error { return process.Get("http://127.0.0.1:2379/health") })
	spawn("kube-apiserver", `--etcd-servers=http://127.0.0.1:2379 --cert-dir=. --token-auth-file=tokens
		--service-account-key-file=accounts.key --service-account-signing-key-file=accounts.key
		--service-account-issuer=https://cluster.example --service-cluster-ip-range=10.96.0.0/24
		--bind-address=127.0.0.1 --advertise-address=`+subnet+"1").AwaitLog("Serving securely")
	k := kubectl(t)
	k.Env = append(k.Env, "KUBECONFIG="+filepath.Join(dir, "kubeconfig"))
	process.Until(t, "the API server is ready", func() error { return k.Run("get", "--raw=/readyz").Err() })
	spawn("kube-controller-manager",
		"--kubeconfig=kubeconfig --controllers=statefulset,disruption,serviceaccount --leader-elect=false --secure-port=0")
	return k
}

func TestAPIServer(t *testing.T) {
	t.Parallel()
	k := startControlPlane(t)
	await := func(condition, object string) {
		t.Helper()
		k.Run("wait", "--timeout=1h", "--for="+condition, object).Must()
	}
	k.Run("apply", "--validate=strict", "--warnings-as-errors", "-k", manifestsDir).Must()
	const first, second = "validator-wuhan-1-0", "validator-wuhan-2-0"
	await("create", "pod/"+first)
	await("create", "pod/"+second)
	k.Run("get", "persistentvolumeclaim", "data-"+first).Must()

	t.Log("The maintenance pod is accepted, and wrong manifests are refused.")
	const create = " | kubectl create --validate=strict --warnings-as-errors --dry-run=server -f -"
	k.Shell("cat " + maintenanceFile + create).Must()
	k.Shell("sed /runAsNonRoot/d "+maintenanceFile+create).Want(1, "Forbidden", `violates PodSecurity "restricted`)
	k.Shell("kubectl kustomize "+manifestsDir+" | sed s/livenessProbe/liveProbe/"+create).Want(1, "unknown field")

	t.Log("The budget allows one eviction, and none while the other validator is stopped.")
	for _, pod := range []string{first, second} {
		const ready = `{"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}`
		k.Run("patch", "pod", pod, "--subresource=status", "--patch", ready).Must()
	}
	await("jsonpath={.status.disruptionsAllowed}=1", "poddisruptionbudget/validators")
	k.Run("scale", "statefulset", "validator-wuhan-1", "--replicas=0").Must()
	await("delete", "pod/"+first)
	await("jsonpath={.status.disruptionsAllowed}=0", "poddisruptionbudget/validators")

	t.Log("Applying the manifests again does not start a stopped validator.")
	k.Run("apply", "-k", manifestsDir).Must()
	k.Run("get", "statefulset", "validator-wuhan-1").Want(0, "0/0")
}
