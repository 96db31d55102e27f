# The budget sees only this cluster. Run "carbonledger status --check" before a drain.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: validators
spec:
  # One less than the number of validators here. maxUnavailable would overlook a validator that has no pod.
  minAvailable: 1
  # Without a quorum no pod is ready, and that must not block the repair of a node.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: carbonledger
