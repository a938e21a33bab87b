# Two consumers of the group billing. Each uses the name of its pod.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: billing
spec:
  replicas: 2
  selector:
    matchLabels: { app: billing }
  template:
    metadata:
      labels: { app: billing }
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: consumer
          image: coordinator:1
          command: [node, /app/consumer.ts, "coordinator-client:2379", orders, billing, $(POD)]
          env:
            - { name: TLS_DIR, value: /tls }
            - { name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
          volumeMounts: [{ name: tls, mountPath: /tls }]
      volumes: [{ name: tls, secret: { secretName: coordinator-app } }]
