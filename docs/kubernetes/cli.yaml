# A pod from which you run the CLI with the certificate in the secret quorumlog-cli. See docs/operate/kubernetes.md.
apiVersion: v1
kind: Pod
metadata:
  name: quorumlog-cli
spec:
  terminationGracePeriodSeconds: 1
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: client
      image: registry.example.com/quorumlog-client:0.12.0
      command: [sleep, infinity]
      env:
        - {name: QUORUMLOG_SERVERS, value: "quorumlog.default.svc:6500"}
        - {name: QUORUMLOG_TLS_CA, value: /tls/ca.crt}
        - {name: QUORUMLOG_TLS_CERT, value: /tls/client.crt}
        - {name: QUORUMLOG_TLS_KEY, value: /tls/client.key}
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumeMounts:
        - {name: tls, mountPath: /tls, readOnly: true}
  enableServiceLinks: false
  volumes:
    - {name: tls, secret: {secretName: quorumlog-cli}}
