# The manual as a site: make docs
site_name: Slotwise
docs_dir: dist/manual
site_dir: dist/site
strict: true
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
theme:
  name: material
  font: false
  features: [navigation.tabs, navigation.footer, content.code.copy, search.highlight]
markdown_extensions:
  - pymdownx.superfences
  - toc:
      permalink: true
      # The same anchors as on GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
nav:
  - Start:
      - Overview: index.md
      - Quickstart: quickstart.md
      - Concepts: concepts.md
      - A production cluster: production.md
      - Connect an application: clients.md
  - Tasks:
      - Install and upgrade the operator: install.md
      - Argo CD and Flux: gitops.md
      - Change a cluster: using.md
      - Change or replace volumes: storage.md
      - Scale and autoscale: capacity.md
      - Upgrade Redis: upgrade-redis.md
      - Fast failover: node-loss.md
      - Passwords and users: security.md
      - TLS: tls.md
      - Network policies: networks.md
      - Access from outside: access.md
      - Modules: modules.md
      - Monitor: monitoring.md
      - Rehearse a failover: drills.md
      - Back up: backups.md
      - Restore, also to a point in time: restore.md
      - Disaster recovery: disaster-recovery.md
      - Will my application work?: applications.md
      - Migrate: moving-in.md
      - Keep a standby: standby.md
  - On call:
      - The first five minutes: on-call.md
      - Redis is slow or full: slow.md
      - Runbooks: operations.md
      - Conditions and events: conditions.md
  - Reference:
      - RedisCluster: reference.md
      - RedisBackup: reference-redisbackups.md
      - RedisRestore: reference-redisrestores.md
      - CLI: cli.md
      - Metrics: metrics.md
      - Guarantees and limits: availability.md
      - Memory and forks: reference-memory.md
      - EKS, GKE, AKS and OpenShift: clouds.md
      - Changes: reference-changes.md
      - Security: reference-security.md
      - Recovery: reference-backups.md
      - Files of other servers: reference-imports.md
      - Following: following.md
      - Clients: reference-clients.md
      - Client libraries:
          - clients/go-redis.md
          - clients/ioredis.md
          - clients/jedis.md
          - clients/redis-py.md
          - clients/stackexchange.md
      - Releases: releases.md
  - Internals:
      - Architecture: architecture.md
      - Pods: pods.md
      - Fencing: fencing.md
      - Follower: follower.md
      - Archiver: archiver.md
      - Formats: formats.md
      - Benchmarks: benchmarks.md
      - Local Kubernetes: local-kubernetes.md
