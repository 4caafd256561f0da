# Runs a single Lockstep instance: kubectl apply -f kubernetes.yaml. Requires a Secret named lockstep with clusters.yaml and the files
# that it names, plus one file per token, named after its environment variable. docs/deployment.md shows how to create it.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: lockstep
  labels: {app.kubernetes.io/name: lockstep}
spec:
  # Do not scale up: only one process can use the data directory, and a second one would wait for it.
  replicas: 1
  # With the default policy, a restart or a new image does not replace a pod that is not ready, for example after a token was revoked.
  podManagementPolicy: Parallel
  serviceName: lockstep
  selector:
    matchLabels: {app.kubernetes.io/name: lockstep}
  template:
    metadata:
      labels: {app.kubernetes.io/name: lockstep}
    spec:
      # On shutdown, an active run finishes its current step first. The longest step, a snap refresh, can take 15 minutes.
      terminationGracePeriodSeconds: 960
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: lockstep
          # Replace with your own image.
          image: registry.example.com/lockstep
          args: [start, --wait]
          env:
            - {name: LOCKSTEP_CONFIG, value: /etc/lockstep/clusters.yaml}
            - {name: CREDENTIALS_DIRECTORY, value: /etc/lockstep}
            - {name: LOCKSTEP_DATA, value: /var/lib/lockstep}
            - {name: LOCKSTEP_METRICS_PORT, value: "9464"}
            - name: LOCKSTEP_METRICS_HOST
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
          ports:
            - {name: metrics, containerPort: 9464}
          # Allow ten minutes: the first start after an upgrade may have to migrate years of data, and does not respond meanwhile.
          livenessProbe:
            httpGet: {path: /healthz, port: metrics}
            periodSeconds: 60
            timeoutSeconds: 10
            failureThreshold: 10
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 15
            timeoutSeconds: 10
          resources:
            requests: {cpu: 100m, memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/lockstep}
            - {name: config, mountPath: /etc/lockstep, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: config
          secret: {secretName: lockstep, defaultMode: 0440}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 2Gi}
---
# Exposes the metrics, even while Lockstep is not ready because it is disconnected from a chat platform.
apiVersion: v1
kind: Service
metadata:
  name: lockstep
  labels: {app.kubernetes.io/name: lockstep}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: lockstep}
  ports:
    - {name: metrics, port: 9464, targetPort: metrics}
