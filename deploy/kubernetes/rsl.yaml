# A group of three members with TLS, for Kubernetes 1.31 or later on at least three nodes.
# First set the image and create the Secret rsl-tls. The pods become ready once you have created the
# group with `rsl-server create-group`; see docs/guide/deployment.md.
apiVersion: v1
kind: Service
metadata:
  name: rsl-peers
  labels:
    app.kubernetes.io/name: rsl
spec:
  clusterIP: None
  # A member is ready only with a quorum, so the members must find each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: rsl
  ports:
    # Reaches members that are not ready, for example to delete data when the disks are full.
    - { name: client, port: 6401, targetPort: client }
    - { name: peer, port: 7401, targetPort: peer }
    - { name: admin, port: 8401, targetPort: admin }
---
# For Redis clients. Every ready member accepts reads and writes.
apiVersion: v1
kind: Service
metadata:
  name: rsl
  labels:
    app.kubernetes.io/name: rsl
spec:
  selector:
    app.kubernetes.io/name: rsl
  ports:
    - { name: client, port: 6401, targetPort: client }
---
# A pod is ready only while it counts as voting, so this keeps a quorum during node drains.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rsl
  labels:
    app.kubernetes.io/name: rsl
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: rsl
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: rsl
  labels:
    app.kubernetes.io/name: rsl
spec:
  serviceName: rsl-peers
  # Changing this number does not change the members of the group.
  replicas: 3
  # The pod rsl-N is member N, and member IDs start at 1.
  ordinals:
    start: 1
  # The default policy waits for the first pod to be ready, which it cannot be without a second one.
  # Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: rsl
  template:
    metadata:
      labels:
        app.kubernetes.io/name: rsl
    spec:
      automountServiceAccountToken: false
      # Service links would add variables such as RSL_PORT, whose prefix the server's settings use.
      enableServiceLinks: false
      # Covers the preStop hook (up to 60 s), and the 15 s that the server allows for its stop.
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        # Lets the server write its volume and read its key.
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: rsl
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: rsl
      containers:
        - name: rsl-server
          image: rsl-server:local
          args: [start]
          env:
            - name: RSL_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            - name: RSL_MEMBERS
              value: 1=rsl-1.rsl-peers:7401,2=rsl-2.rsl-peers:7401,3=rsl-3.rsl-peers:7401
            # A member with a new volume is not ready until it is a voter again.
            - { name: RSL_RENEW_LOST_STORES, value: 'true' }
            - { name: RSL_DATA, value: /var/lib/rsl }
            # [::] accepts both IPv4 and IPv6. On a kernel without IPv6, it stands for 0.0.0.0.
            - { name: RSL_LISTEN, value: '[::]:7401' }
            - { name: RSL_ADDRESS, value: '127.0.0.1:7401' }
            - { name: RSL_CLIENT, value: '[::]:6401' }
            - { name: RSL_ADMIN, value: '[::]:8401' }
            - { name: RSL_TLS_CERT, value: /etc/rsl/member-$(RSL_ID).crt }
            - { name: RSL_TLS_KEY, value: /etc/rsl/member-$(RSL_ID).key }
            - { name: RSL_TLS_CA, value: /etc/rsl/ca.crt }
          ports:
            - { name: client, containerPort: 6401 }
            - { name: peer, containerPort: 7401 }
            - { name: admin, containerPort: 8401 }
          # /livez needs no quorum, because a restart would not bring one back.
          startupProbe:
            httpGet: { path: /livez, port: admin, scheme: HTTPS }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: { path: /livez, port: admin, scheme: HTTPS }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # /readyz waits out a failover: for 2.4 s, or up to 20 s if links or disks are slow.
          readinessProbe:
            httpGet: { path: /readyz, port: admin, scheme: HTTPS }
            periodSeconds: 3
            timeoutSeconds: 25
            failureThreshold: 3
          lifecycle:
            # Accepts connections until the Service has stopped sending them to this pod. Then waits
            # until the others can do without this member, but stops after 30 s in any case.
            preStop:
              exec:
                command: [sh, -c, 'sleep 5; rsl-server can-stop --wait 30']
          # The server derives its limit on keys from the memory limit. There is no CPU limit,
          # because a throttled leader delays every write and can cause an election.
          resources:
            requests: { cpu: '1', memory: 4Gi }
            limits: { memory: 4Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - { name: data, mountPath: /var/lib/rsl }
            - { name: tls, mountPath: /etc/rsl, readOnly: true }
      volumes:
        - name: tls
          secret:
            secretName: rsl-tls
            defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 20Gi }
