# One backup of the cluster "orders", whose spec has: backup: {store: {volume: {claimName: orders-backups}}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: orders-backups
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 1Gi
---
apiVersion: redis.slotwise.dev/v1beta1
kind: RedisBackup
metadata:
  name: before-sale
spec:
  cluster: orders
