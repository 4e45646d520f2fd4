# A pod for the offline tools, on the volume of member 1. See docs/operate/kubernetes.md.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: quorumlog-backup
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 100Gi # Twice the size of the log.
---
apiVersion: v1
kind: Pod
metadata:
  name: recovery
spec:
  terminationGracePeriodSeconds: 1
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: node
      image: registry.example.com/quorumlog:0.12.0
      command: [sleep, infinity]
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumeMounts:
        - {name: data, mountPath: /data}
        - {name: backup, mountPath: /backup}
    - name: client
      image: registry.example.com/quorumlog-client:0.12.0
      command: [sleep, infinity]
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumeMounts:
        - {name: backup, mountPath: /backup}
  volumes:
    - {name: data, persistentVolumeClaim: {claimName: data-quorumlog-1}}
    - {name: backup, persistentVolumeClaim: {claimName: quorumlog-backup}}
