# Archives the group of rsl.yaml continuously. First set the image and create the Secret
# rsl-archiver-tls; see docs/guide/deployment.md. To survive the loss of the cluster, add a container
# that copies the volume elsewhere; see docs/guide/backup.md.
apiVersion: v1
kind: Service
metadata:
  name: rsl-archiver
  labels:
    app.kubernetes.io/name: rsl-archiver
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: rsl-archiver
  ports:
    - { name: metrics, port: 8402, targetPort: metrics }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: rsl-archiver
  labels:
    app.kubernetes.io/name: rsl-archiver
spec:
  serviceName: rsl-archiver
  # An archive has one writer.
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: rsl-archiver
  template:
    metadata:
      labels:
        app.kubernetes.io/name: rsl-archiver
    spec:
      automountServiceAccountToken: false
      # Service links would add variables such as RSL_PORT, whose prefix the settings use.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: rsl
      containers:
        - name: archiver
          image: rsl-server:local
          args: [backup, --follow, --to, /var/lib/rsl/archive, --keep, 7d]
          env:
            - name: RSL_ADDRESS
              value: rsl-1.rsl-peers:7401,rsl-2.rsl-peers:7401,rsl-3.rsl-peers:7401
            - { name: RSL_METRICS, value: '[::]:8402' }
            - { name: RSL_TLS_CERT, value: /etc/rsl/client-archiver.crt }
            - { name: RSL_TLS_KEY, value: /etc/rsl/client-archiver.key }
            - { name: RSL_TLS_CA, value: /etc/rsl/ca.crt }
          ports:
            - { name: metrics, containerPort: 8402 }
          # Restarts a frozen archiver. The probe ignores the lag, which a restart would not lower.
          livenessProbe:
            httpGet: { path: /metrics, port: metrics }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            requests: { cpu: 250m, memory: 512Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - { name: archive, mountPath: /var/lib/rsl }
            - { name: tls, mountPath: /etc/rsl, readOnly: true }
      volumes:
        - name: tls
          secret:
            secretName: rsl-archiver-tls
            defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: archive
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 100Gi }
