apiVersion: apps/v1
kind: Deployment
metadata:
  name: slotwise
  namespace: slotwise-system
  labels:
    app.kubernetes.io/name: slotwise
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: slotwise
  template:
    metadata:
      labels:
        app.kubernetes.io/name: slotwise
    spec:
      serviceAccountName: slotwise
      # the program ends within 28 s and releases its lease, so that another one takes over at once
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      # Kubernetes would leave the pod on a lost node for 300 s. An unreachable node has been silent for 50 s already.
      tolerations:
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 30}
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 0}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: slotwise
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: slotwise
      containers:
        - name: slotwise
          image: slotwise/slotwise:0.2.0
          imagePullPolicy: IfNotPresent
          env:
            - name: SLOTWISE_METRICS_PORT
              value: "8443"
          args:
            - run
            - --leader-elect
            - --health-port=8081
          terminationMessagePolicy: FallbackToLogsOnError
          ports:
            - name: health
              containerPort: 8081
            - name: metrics
              containerPort: 8443
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            periodSeconds: 20
            timeoutSeconds: 5
            failureThreshold: 3
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            periodSeconds: 10
            timeoutSeconds: 5
          resources:
            requests:
              cpu: 50m
              memory: 96Mi
            limits:
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
