# What all validators share. A directory such as ../wuhan-1 adds the name, the site and the host name.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - service.yaml
  - statefulset.yaml
labels:
  - includeSelectors: true
    pairs:
      app.kubernetes.io/name: carbonledger
