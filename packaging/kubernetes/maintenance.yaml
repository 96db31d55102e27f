# Runs one command on the volume of a stopped validator. Set image, args and claimName.
apiVersion: v1
kind: Pod
metadata:
  name: maintenance
  namespace: carbonledger
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    runAsGroup: 65532
    fsGroup: 65532
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: command
      image: registry.example/carbonledger:TAG
      args: [init, cosign-key, --dir=/var/lib/carbonledger/data]
      envFrom:
        - secretRef: {name: environment, optional: true}
      env:
        - {name: CARBONLEDGER_CONFIG, value: /etc/carbonledger/node.toml}
      resources:
        requests: {cpu: "1", memory: 4Gi}
        limits: {memory: 4Gi}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
      volumeMounts:
        - {name: data, mountPath: /var/lib/carbonledger}
        - {name: tmp, mountPath: /tmp}
        - {name: config, mountPath: /etc/carbonledger, readOnly: true}
        - {name: passphrase, mountPath: /run/secrets/passphrase, readOnly: true}
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: data-validator-wuhan-1-0}
    - name: tmp
      emptyDir: {}
    - name: config
      configMap: {name: config}
    - name: passphrase
      secret: {secretName: passphrase, defaultMode: 0440}
