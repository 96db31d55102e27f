# One institution's validators. See docs/operators/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: carbonledger
resources:
  - namespace.yaml
  - budget.yaml
  - wuhan-1
  - wuhan-2
images:
  - name: localhost/carbonledger
    newName: registry.example/carbonledger
    newTag: TAG
configMapGenerator:
  - name: config
    files: [node.toml]
    options:
      disableNameSuffixHash: true # maintenance.yaml refers to it
