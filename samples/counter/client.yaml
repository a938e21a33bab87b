# A pod in which you can run client.js, with the credentials that the operator has created.
apiVersion: v1
kind: Pod
metadata:
  name: client
spec:
  terminationGracePeriodSeconds: 0
  containers:
    - name: client
      image: counter:1
      command: [sleep, infinity]
      env: [{ name: TLS_DIR, value: /tls }]
      volumeMounts: [{ name: tls, mountPath: /tls }]
  volumes: [{ name: tls, secret: { secretName: counter-app } }]
