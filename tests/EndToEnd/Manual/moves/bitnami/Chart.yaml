apiVersion: v2
name: redis-cluster
description: A stand-in with the names, labels and ports of Bitnami's chart redis-cluster, around plain servers
version: 13.0.5
