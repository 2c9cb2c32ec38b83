# An application of the RedisCluster "orders". make demo builds its image from Program.cs.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: counter
spec:
  selector:
    matchLabels: {app: counter}
  template:
    metadata:
      labels: {app: counter}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: counter
          image: slotwise/counter:1
          env:
            - {name: SERVICE_BINDING_ROOT, value: /bindings}
          volumeMounts:
            - {name: redis, mountPath: /bindings/redis, readOnly: true}
      volumes:
        - name: redis
          secret: {secretName: orders-binding}
