apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../validator]
nameSuffix: -wuhan-2
labels:
  - includeSelectors: true
    pairs:
      app.kubernetes.io/instance: wuhan-2
configMapGenerator:
  - name: identity
    literals:
      - NAME=wuhan-2
      - SITE=Wuhan
      - HOST=wuhan-2.ledger.example
