# What a Prometheus in the same Kubernetes needs without prometheus-operator: see docs/monitoring.md.
# The chart's ServiceMonitor and PodMonitor say the same.
rule_files:
  - rules.yaml # a copy of charts/slotwise/monitoring/rules.yaml

scrape_configs:
  - job_name: slotwise
    scrape_interval: 30s
    # A cluster's series name its namespace, not the operator's.
    honor_labels: true
    scheme: https
    authorization:
      credentials_file: /etc/prometheus/slotwise/token
    # The operator signs its certificate itself.
    tls_config:
      insecure_skip_verify: true
    kubernetes_sd_configs:
      - role: pod
        namespaces:
          names: [slotwise-system]
    relabel_configs:
      - source_labels: [__meta_kubernetes_pod_label_app_kubernetes_io_name, __meta_kubernetes_pod_container_port_name]
        regex: slotwise;metrics
        action: keep
      - source_labels: [__meta_kubernetes_namespace]
        target_label: namespace
      - source_labels: [__meta_kubernetes_pod_name]
        target_label: pod

  - job_name: slotwise-servers
    scrape_interval: 30s
    kubernetes_sd_configs:
      - role: pod
        selectors:
          - role: pod
            label: app.kubernetes.io/managed-by=slotwise,app.kubernetes.io/name=redis-cluster
    relabel_configs:
      - source_labels: [__meta_kubernetes_pod_container_name, __meta_kubernetes_pod_container_port_name]
        regex: exporter;metrics
        action: keep
      - source_labels: [__meta_kubernetes_namespace]
        target_label: namespace
      - source_labels: [__meta_kubernetes_pod_name]
        target_label: pod
      - source_labels: [__meta_kubernetes_pod_label_slotwise_dev_cluster]
        target_label: rediscluster
      - source_labels: [__meta_kubernetes_pod_label_slotwise_dev_shard]
        target_label: shard
