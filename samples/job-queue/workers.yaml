# Two workers, with the credentials that the operator has created.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: worker
spec:
  replicas: 2
  selector:
    matchLabels: { app: worker }
  template:
    metadata:
      labels: { app: worker }
    spec:
      containers:
        - name: worker
          image: job-queue:1
          command: [node, /app/worker.js, "job-queue-client:2379"]
          env: [{ name: TLS_DIR, value: /tls }]
          volumeMounts: [{ name: tls, mountPath: /tls }]
      volumes: [{ name: tls, secret: { secretName: job-queue-app } }]
