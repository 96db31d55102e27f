//go:build container && linux

package container

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"carbonledger/test/process"
)

const (
	manifestsDir    = "../../packaging/kubernetes"
	maintenanceFile = manifestsDir + "/maintenance.yaml"
)

// object has the fields of Kubernetes objects that the tests use.
type object struct {
	Kind     string
	Metadata struct{ Name string }
	Data     map[string]string
	Spec     struct {
		podSpec
		Template                 struct{ Spec podSpec }
		PublishNotReadyAddresses bool
		Ports                    []struct {
			Port       int
			TargetPort string
		}
	}
}

type podSpec struct {
	SecurityContext            struct{ RunAsUser, RunAsGroup, FSGroup int }
	InitContainers, Containers []container
	Volumes                    []volume
}

type container struct {
	Name    string
	Args    []string
	Env     []struct{ Name, Value string }
	EnvFrom []struct{ ConfigMapRef, SecretRef *source }
	Ports   []struct {
		Name          string
		ContainerPort int
	}
	VolumeMounts []struct {
		Name, MountPath string
		ReadOnly        bool
	}
	SecurityContext struct {
		AllowPrivilegeEscalation, ReadOnlyRootFilesystem bool
		Capabilities                                     struct{ Drop []string }
	}
	StartupProbe, LivenessProbe, ReadinessProbe probe
}

// port returns the number of a named port, or 0.
func (c container) port(name string) int {
	for _, p := range c.Ports {
		if p.Name == name {
			return p.ContainerPort
		}
	}
	return 0
}

type probe struct {
	HTTPGet        struct{ Scheme, Port, Path string }
	TimeoutSeconds int
}

type volume struct {
	Name              string
	ConfigMap, Secret *source
	EmptyDir          *struct{}
}

// source refers to a ConfigMap or a Secret.
type source struct {
	Name, SecretName string
	DefaultMode      os.FileMode
	Optional         bool
}

// kubectl runs in the tests' directory, but keeps its cache out of it.
func kubectl(t *testing.T) process.Runner {
	return process.Runner{T: t, Program: "kubectl", Dir: ".", Env: []string{"HOME=" + t.TempDir()}}
}

// render returns the objects of the manifests by KIND/NAME, with another site in place of Wuhan.
func render(t *testing.T, site string) map[string]object {
	text := kubectl(t).Run("kustomize", manifestsDir).Must().Stdout
	text = strings.NewReplacer("Wuhan", site, "wuhan", strings.ToLower(site)).Replace(text)
	objects := map[string]object{}
	for document := range strings.SplitSeq(text, "\n---\n") {
		o := decode([]byte(document))
		objects[o.Kind+"/"+o.Metadata.Name] = o
	}
	return objects
}

// decode reads YAML by way of JSON, which matches the field names without tags.
func decode(document []byte) (o object) {
	var tree any
	check(yaml.Unmarshal(document, &tree))
	check(json.Unmarshal(must(json.Marshal(tree)), &o))
	return o
}
