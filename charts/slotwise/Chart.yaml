apiVersion: v2
name: slotwise
description: Runs Redis Clusters on Kubernetes
type: application
version: 0.2.0
appVersion: 0.2.0
kubeVersion: ">=1.28.0-0"
keywords:
  - redis
  - valkey
  - operator
