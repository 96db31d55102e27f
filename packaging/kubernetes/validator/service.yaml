# The validator's stable address. The metrics port needs no authentication, so it is not published.
apiVersion: v1
kind: Service
metadata:
  name: validator
spec:
  type: LoadBalancer
  # The networks of the clients and of all validators, including this cluster's pods.
  loadBalancerSourceRanges: [10.0.0.0/8]
  # A validator is ready only with a quorum, so its peers must reach it before that.
  publishNotReadyAddresses: true
  # Keep each client's source address, by which the validator limits it.
  externalTrafficPolicy: Local
  ports:
    - {name: p2p, port: 7001, targetPort: p2p}
    - {name: api, port: 7071, targetPort: api}
    - {name: https, port: 7091, targetPort: https}
