# Three members, each on its own machine and volume. See docs/operate/kubernetes.md.
# Before you apply this file, create the secret quorumlog-tls, set the image name and the volume size, and decide on retention.
apiVersion: v1
kind: Service
metadata:
  name: quorumlog
  labels:
    app.kubernetes.io/name: quorumlog
spec:
  clusterIP: None
  # Members must find each other before any of them can be ready.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: quorumlog
  ports:
    - name: peer
      port: 5500
    - name: client
      port: 6500
    - name: http
      port: 7500
---
# The address for stream applications: rediss://quorumlog-streams:6379
apiVersion: v1
kind: Service
metadata:
  name: quorumlog-streams
  labels:
    app.kubernetes.io/name: quorumlog
spec:
  selector:
    app.kubernetes.io/name: quorumlog
  ports:
    - name: client
      port: 6379
      targetPort: client
---
# Kubernetes evicts a member, for a drain or a rollout, only while all other members are ready.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quorumlog
  labels:
    app.kubernetes.io/name: quorumlog
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: quorumlog
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorumlog
  labels:
    app.kubernetes.io/name: quorumlog
spec:
  serviceName: quorumlog
  # This must match the member list below. Scaling alone adds no members: see docs/operate/kubernetes.md.
  replicas: 3
  # Member IDs start at 1.
  ordinals:
    start: 1
  # A lone member never becomes ready, so an ordered start would never reach the second pod.
  podManagementPolicy: Parallel
  # RollingUpdate ignores the disruption budget, and would stop a member while another is down. Evict the pods instead.
  updateStrategy:
    type: OnDelete
    # This clears the default of an existing StatefulSet, which Kubernetes refuses beside OnDelete.
    rollingUpdate: null
  selector:
    matchLabels:
      app.kubernetes.io/name: quorumlog
  template:
    metadata:
      labels:
        app.kubernetes.io/name: quorumlog
    spec:
      containers:
        - name: quorumlog
          image: registry.example.com/quorumlog:0.12.0
          env:
            - name: QUORUMLOG_NODE_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # These names are advertised to clients, so they must resolve from every namespace.
            - name: QUORUMLOG_CLUSTER
              value: "\
                1=quorumlog-1.quorumlog.$(POD_NAMESPACE).svc:5500:6500,\
                2=quorumlog-2.quorumlog.$(POD_NAMESPACE).svc:5500:6500,\
                3=quorumlog-3.quorumlog.$(POD_NAMESPACE).svc:5500:6500"
            - name: QUORUMLOG_TLS_CA
              value: /tls/ca.crt
            - name: QUORUMLOG_TLS_CERT
              value: /tls/quorumlog-$(QUORUMLOG_NODE_ID).quorumlog.$(POD_NAMESPACE).svc.crt
            - name: QUORUMLOG_TLS_KEY
              value: /tls/quorumlog-$(QUORUMLOG_NODE_ID).quorumlog.$(POD_NAMESPACE).svc.key
            - name: QUORUMLOG_TLS_CLIENTS
              value: only
            - name: QUORUMLOG_TLS_PEERS
              value: only
          ports:
            - name: peer
              containerPort: 5500
            - name: client
              containerPort: 6500
            - name: http
              containerPort: 7500
          # The node answers within two seconds.
          readinessProbe:
            httpGet:
              path: /health/ready
              port: http
            periodSeconds: 5
            timeoutSeconds: 3
          # Restarts only a node that hangs for a minute. A restart fixes neither a disk nor a lost majority.
          livenessProbe:
            httpGet:
              path: /health/live
              port: http
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 6
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
            limits:
              # There is no CPU limit, because a throttled node stalls.
              # A node needs 256 MiB. The rest is page cache for the newest part of the log.
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tls
              mountPath: /tls
              readOnly: true
      volumes:
        - name: tls
          secret:
            secretName: quorumlog-tls
      securityContext:
        runAsNonRoot: true
        # The user defined in the image.
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      # A machine failure takes down only one member.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: quorumlog
      automountServiceAccountToken: false
      # Otherwise services named quorumlog* would add environment variables that look like settings.
      enableServiceLinks: false
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
