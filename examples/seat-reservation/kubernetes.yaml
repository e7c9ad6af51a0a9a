# Three servers, for Kubernetes 1.31 or later on at least three nodes. See README.md.
apiVersion: v1
kind: Service
metadata:
  name: seats-peers
spec:
  clusterIP: None
  # A member is ready only with a majority, so the members must find each other before that.
  publishNotReadyAddresses: true
  selector: { app: seats }
  ports:
    - { name: peer, port: 7001, targetPort: peer }
---
# Point your ingress here. Every ready pod can take every request.
apiVersion: v1
kind: Service
metadata:
  name: seats
spec:
  selector: { app: seats }
  ports:
    - { name: http, port: 8000, targetPort: http }
---
# A pod is ready only while it counts as voting, so this keeps a majority during node drains.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: seats
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: seats }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: seats
spec:
  serviceName: seats-peers
  # Changing this number does not change the members of the group.
  replicas: 3
  # The pod seats-N is member N, and member IDs start at 1.
  ordinals: { start: 1 }
  # The default policy waits for the first pod to be ready, which it cannot be without a second one.
  # Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: { app: seats }
  template:
    metadata:
      labels: { app: seats }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # Covers the preStop hook, and the shutdown after it.
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        # Lets the server write its volume and read its key.
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: seats }
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels: { app: seats }
      containers:
        - name: seats
          image: seats:1
          envFrom:
            - secretRef: { name: seats-settings }
          env:
            - name: NODE_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            - name: MEMBERS
              value: '{"1":"seats-1.seats-peers:7001","2":"seats-2.seats-peers:7001","3":"seats-3.seats-peers:7001"}'
            - { name: CERTS_DIR, value: /etc/seats }
            # The state may take 40% of the heap. Raise the heap and the memory limit together.
            - { name: NODE_OPTIONS, value: --max-old-space-size=512 }
            # For the `rsl` command in the preStop hook.
            - { name: RSL_ADDRESS, value: '127.0.0.1:7001' }
            - { name: RSL_TLS_CA, value: /etc/seats/ca.crt }
            - { name: RSL_TLS_CERT, value: /etc/seats/member-$(NODE_ID).crt }
            - { name: RSL_TLS_KEY, value: /etc/seats/member-$(NODE_ID).key }
          ports:
            - { name: peer, containerPort: 7001 }
            - { name: http, containerPort: 8000 }
          # There is no startup or liveness probe, because it would kill a long replay or migration.
          # The process ends by itself if its node fails, or if a command or a query hangs.
          # /readyz waits out a failover: for 2.4 s, or up to 20 s if links or disks are slow.
          readinessProbe:
            httpGet: { path: /rsl/readyz, port: http }
            periodSeconds: 3
            timeoutSeconds: 25
            failureThreshold: 3
          lifecycle:
            # Accepts connections until the Service has stopped sending them to this pod. Then waits
            # until the others can do without this member, but stops after 30 s in any case.
            preStop:
              exec:
                command: [sh, -c, 'sleep 5; rsl can-stop --wait 30']
          # There is no CPU limit, because a throttled leader delays every command.
          resources:
            requests: { cpu: 500m, memory: 1Gi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - { name: data, mountPath: /var/lib/seats }
            - { name: tls, mountPath: /etc/seats, readOnly: true }
      volumes:
        - name: tls
          secret: { secretName: seats-tls, defaultMode: 0440 }
  # Use local or block storage, and never restore a snapshot of a volume.
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
