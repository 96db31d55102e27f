# Each validator has its own StatefulSet, so that any one can be stopped, or replaced under a new name.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: validator
spec:
  # There is one replica by default. Without the field, "kubectl apply" leaves a stopped validator stopped.
  serviceName: validator
  # Stopping a validator must not wait for readiness.
  podManagementPolicy: Parallel
  # Kubernetes cannot know whether the other sites can spare this validator, so the operator restarts it.
  updateStrategy:
    type: OnDelete
  template:
    spec:
      automountServiceAccountToken: false
      # The variables of a Service named carbonledger-* could be read as settings.
      enableServiceLinks: false
      # A validator hands over leadership and exits within 20 s.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchExpressions:
                  - {key: app.kubernetes.io/name, operator: In, values: [carbonledger]}
      initContainers:
        # Creates the keys and the incarnation on an empty volume, and always prints the descriptor.
        - name: identity
          image: localhost/carbonledger
          args:
            - init
            - node
            - --dir=/var/lib/carbonledger/data
            - --name=$(NAME)
            - --site=$(SITE)
            - --p2p=/dns4/$(HOST)/tcp/7001
          envFrom:
            - configMapRef: {name: identity}
          env: &env
            - {name: CARBONLEDGER_CONFIG, value: /etc/carbonledger/node.toml}
          # There is no CPU limit, because throttling delays heartbeats.
          resources: &resources
            requests: {cpu: "4", memory: 4Gi}
            limits: {memory: 4Gi}
          securityContext: &security
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts: &mounts
            - {name: data, mountPath: /var/lib/carbonledger}
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /etc/carbonledger, readOnly: true}
            - {name: passphrase, mountPath: /run/secrets/passphrase, readOnly: true}
            - {name: bundle, mountPath: /run/secrets/bundle, readOnly: true}
        # Installs the genesis document and the log key. It fails before the key ceremony, and after a volume is lost.
        - name: join
          image: localhost/carbonledger
          args: [init, join, /run/secrets/bundle/network.bundle]
          env: *env
          resources: *resources
          securityContext: *security
          volumeMounts: *mounts
      containers:
        - name: node
          image: localhost/carbonledger
          args: [node]
          envFrom:
            - secretRef: {name: environment, optional: true}
          env: *env
          resources: *resources
          securityContext: *security
          volumeMounts: *mounts
          terminationMessagePolicy: FallbackToLogsOnError
          ports:
            - {name: p2p, containerPort: 7001}
            - {name: api, containerPort: 7071}
            - {name: metrics, containerPort: 7081}
            - {name: https, containerPort: 7091}
          # Allow an hour for restoring a snapshot. /healthz needs no quorum.
          startupProbe:
            httpGet: {scheme: HTTPS, port: metrics, path: /healthz}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 720
          livenessProbe:
            httpGet: {scheme: HTTPS, port: metrics, path: /healthz}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # The timeout must exceed two leases.
          readinessProbe:
            httpGet: {scheme: HTTPS, port: metrics, path: /readyz}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 3
      volumes:
        - name: tmp
          emptyDir: {}
        - name: config
          configMap: {name: config}
        - name: passphrase
          secret: {secretName: passphrase, defaultMode: 0440}
        # Optional, because the bundle is made from the descriptor that this pod prints.
        - name: bundle
          secret: {secretName: bundle, defaultMode: 0440, optional: true}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        # storageClassName: local-ssd
        resources:
          requests: {storage: 100Gi}
