# Three members, each on a machine and a disk of its own. The page "Kubernetes" beside this directory explains it.
# To be chosen by you: the image's name, the size of the disks.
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
# Machines are drained one after the other: the next member goes when the last one is ready again.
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
  # Fixed, as the member list below is.
  replicas: 3
  # Ids of members begin with 1.
  ordinals:
    start: 1
  # One member alone is never ready, and the next one would wait for that.
  podManagementPolicy: Parallel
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
          image: registry.example.com/quorumlog:0.3.0
          env:
            - name: QUORUMLOG_NODE_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # Names that hold in every namespace: clients are told them, too.
            - name: QUORUMLOG_CLUSTER
              value: "\
                1=quorumlog-1.quorumlog.$(POD_NAMESPACE).svc:5500:6500,\
                2=quorumlog-2.quorumlog.$(POD_NAMESPACE).svc:5500:6500,\
                3=quorumlog-3.quorumlog.$(POD_NAMESPACE).svc:5500:6500"
          ports:
            - name: peer
              containerPort: 5500
            - name: client
              containerPort: 6500
            - name: http
              containerPort: 7500
          # The node itself answers within two seconds.
          readinessProbe:
            httpGet:
              path: /health/ready
              port: http
            periodSeconds: 5
            timeoutSeconds: 3
          # Only for a node that hangs for a minute: a restart mends neither a disk nor a lost majority.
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
              # A node takes 256 MiB. The rest caches the newest part of the log.
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
      securityContext:
        runAsNonRoot: true
        # The image's own user.
        runAsUser: 10001
        runAsGroup: 10001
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
                  app.kubernetes.io/name: quorumlog
      automountServiceAccountToken: false
      # Else the addresses of services whose names begin with quorumlog would look like settings.
      enableServiceLinks: false
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
