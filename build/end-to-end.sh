#!/bin/bash
# Runs end-to-end tests on a cluster of their own, or on that of KUBECONFIG (on-cluster.sh).
#   end-to-end.sh SECONDS PROGRAM...   the program is interrupted after that time
set -uo pipefail
export CHART=none    # each test has its own
export IMAGES=${IMAGES:-redis:7.0 redis:8.0 redis:8.8 valkey/valkey:8.1 valkey/valkey:9.1 localhost/modules/redis:8.8 localhost/modules/valkey-bundle:9.1 quay.io/oliver006/redis_exporter:v1.88.0}

# An interrupt, unlike a termination, lets the tests take back what they made.
exec "$(dirname "$0")/on-cluster.sh" "$(dirname "$0")/with-names.sh" timeout --signal=INT --kill-after=60 "$@"
