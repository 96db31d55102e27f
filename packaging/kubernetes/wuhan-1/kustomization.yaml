apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../validator]
nameSuffix: -wuhan-1
labels:
  - includeSelectors: true
    pairs:
      app.kubernetes.io/instance: wuhan-1
configMapGenerator:
  - name: identity
    literals:
      - NAME=wuhan-1
      - SITE=Wuhan
      - HOST=wuhan-1.ledger.example
