# One Lockstep that Kubernetes keeps alive: kubectl apply -f kubernetes.yaml. What it reads comes from a Secret named lockstep, with the
# files clusters.yaml, known_hosts and key, and one for each token, named like its variable. docs/operation.md says how to make it.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: lockstep
  labels: {app.kubernetes.io/name: lockstep}
spec:
  # Never more: a second one would find the data in use and wait.
  replicas: 1
  serviceName: lockstep
  selector:
    matchLabels: {app.kubernetes.io/name: lockstep}
  template:
    metadata:
      labels: {app.kubernetes.io/name: lockstep}
    spec:
      # A run drains to the end of its current step before the process ends; the longest, a refresh, may take 15 minutes.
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
          # Yours.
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
          # Ten minutes: the first start of a new version may have to bring years of data up to date, and answers nobody meanwhile.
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
# For whoever reads its metrics; also while it is not connected to a chat.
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
