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
      - Defaults: defaults.md
      - Install and upgrade the operator: install.md
      - A production cluster: production.md
      - Size a cluster: sizing.md
      - Argo CD and Flux: gitops.md
      - EKS, GKE, AKS and OpenShift: clouds.md
  - Connect:
      - Will my application work?: applications.md
      - Connect an application: clients.md
      - Passwords, users and security: security.md
      - TLS: tls.md
      - Network policies and meshes: networks.md
      - Access from outside: access.md
  - Operate:
      - Change a cluster: using.md
      - Scale and autoscale: capacity.md
      - Volumes: storage.md
      - Upgrade Redis: upgrade-redis.md
      - Modules: modules.md
      - Monitor: monitoring.md
      - Fast failover: node-loss.md
      - Rehearse a failover: drills.md
  - Data:
      - Back up: backups.md
      - Restore, also to a point in time: restore.md
      - Disaster recovery: disaster-recovery.md
      - Migrate: moving-in.md
      - From Bitnami's chart: from-bitnami.md
      - From OT's operator: from-ot.md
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
      - Objects, labels and images: objects.md
      - Guarantees and limits: availability.md
      - How changes are applied: reference-changes.md
      - Memory: reference-memory.md
      - Recovery: reference-backups.md
      - Files of other servers: reference-imports.md
      - Following: following.md
      - Client libraries:
          - clients/go-redis.md
          - clients/ioredis.md
          - clients/jedis.md
          - clients/redis-py.md
          - clients/stackexchange.md
      - Benchmarks: benchmarks.md
      - Versions and compatibility: releases.md
  - Contributors:
      - Architecture: architecture.md
      - The pods' scripts: contributing/pods.md
      - Fencing: contributing/fencing.md
      - Follower: contributing/follower.md
      - Archiver: contributing/archiver.md
      - Formats: contributing/formats.md
      - Local Kubernetes: contributing/local-kubernetes.md
