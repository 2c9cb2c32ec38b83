image:
  # Where the operator's image is.
  repository: slotwise/slotwise
  # Empty means the chart's appVersion. Quote it: 1.0 without quotes is a number.
  tag: ""
  # Such as sha256:0123... If set, it decides which image runs, whatever the tag says.
  digest: ""
  # Always, IfNotPresent or Never.
  pullPolicy: IfNotPresent

# Secrets of the release's namespace with which the image is pulled, such as [{name: registry}].
imagePullSecrets: []

# Operator pods, 0 to 5. They elect a leader: one works, the others stand by. Use 2 in production.
replicas: 1

podDisruptionBudget:
  # Whether the operator's pods have a disruption budget. There is none with fewer than 2 replicas.
  enabled: true
  # How many of them a drain may take at once: a number, or a percentage such as 50%.
  maxUnavailable: 1

# The namespaces whose RedisClusters are managed, each with a Role of its own. None means all, with a ClusterRole.
namespaces: []

# Whether the operator may ask by a dry run if a new pod will be admitted. That needs the RBAC permission to create pods.
admissionCheck: true

crds:
  # Whether a hook upgrades outdated CRDs. If false, apply the CRDs yourself.
  upgrade: true

metrics:
  # Whether the operator serves /metrics on port 8443, with the Service RELEASE-metrics.
  enabled: true
  # Whether a scraper needs HTTPS and a token that may get /metrics. If false, everybody reads them by plain HTTP.
  authentication: true

# trace, debug, information, warning or error. Empty means information.
logLevel: ""

# Environment variables of the operator, as in a container.
env: []

# CPU and memory of each operator pod.
resources:
  requests:
    cpu: 50m
    memory: 96Mi
  limits:
    memory: 256Mi

# Labels that a node must have to run the operator.
nodeSelector: {}

# Taints that the operator's pods tolerate. They leave a lost node early, unless you tolerate its taints here.
tolerations: []

# Affinity of the operator's pods to nodes and to other pods. Without podAntiAffinity, they prefer to run apart.
affinity: {}

# How the operator's pods spread over nodes or zones.
topologySpreadConstraints: []

# The PriorityClass of the operator's pods.
priorityClassName: ""

# The security context of the operator's pods. The default meets the restricted Pod Security Standard.
podSecurityContext:
  runAsNonRoot: true
  seccompProfile:
    type: RuntimeDefault

# The security context of the operator's container. The default meets the restricted Pod Security Standard.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop:
      - ALL

# More labels for every object of the release, its pods included.
commonLabels: {}

# More labels for the operator's pods.
podLabels: {}

# Annotations of the operator's pods.
podAnnotations: {}

monitoring:
  # Whether a ServiceMonitor scrapes the operator: true, false, or auto, which means where its CRD exists.
  serviceMonitor: auto
  # Whether a PodMonitor scrapes the servers of clusters with spec.metrics: true, false or auto.
  podMonitor: auto
  # Whether a PrometheusRule holds the alerts: true, false or auto.
  prometheusRule: auto
  # Whether ConfigMaps hold the Grafana dashboards: true, false, or auto, which means where the ServiceMonitor's CRD exists.
  dashboards: auto
  # Whether to suit OpenShift's monitoring for user projects: true, false, or auto, which means on OpenShift.
  openShift: auto
  # The namespaces whose exporters are scraped. None means the value namespaces. OpenShift needs one of the two.
  exporterNamespaces: []
  # More labels for the monitors and the rules, by which your Prometheus selects them.
  labels: {}
  # How often the monitors scrape: 1s to 59s, or 1m. The alerts need a sample every minute.
  interval: 30s
  # Whether the Secret RELEASE-scraper, with a token that may only read metrics, exists even without the ServiceMonitor.
  scraperToken: false
  # Names of alerts to leave out of the PrometheusRule.
  disabledAlerts: []
  # Where your people read docs/operations.md. The alerts link to its headings.
  runbookUrl: ""
  # The namespace of the dashboards' ConfigMaps. Empty means the release's.
  dashboardNamespace: ""
  # The labels by which Grafana's sidecar finds dashboards. None means grafana_dashboard=1.
  dashboardLabels: {}
  # Annotations of the dashboards' ConfigMaps, such as the sidecar's folder.
  dashboardAnnotations: {}
