apiVersion: v1
kind: Service
metadata:
  name: slotwise-metrics
  namespace: slotwise-system
  labels:
    app.kubernetes.io/name: slotwise
    app.kubernetes.io/component: metrics
spec:
  clusterIP: None
  # An operator that is not ready has the most to tell.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: slotwise
  ports:
    - name: metrics
      port: 8443
      targetPort: metrics
