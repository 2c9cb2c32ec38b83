#!/bin/bash
# Runs tests on a new Kubernetes that has the operator's native image, or on that of KUBECONFIG.
#   with-kubernetes.sh COMMAND...   the variables are those of on-cluster.sh, but the chart is left to the tests
set -euo pipefail
cd "$(dirname "$0")/.."
. build/packages.sh
. build/cache.sh

# The tests resolve names as pods do, and so cannot download.
build/install.sh argocd openssl rclone > /dev/null
conda clients
conda redis-7.0
export GOGC=400    # saves a quarter of the processor time of kubectl and helm
CHART=${CHART:-none} exec build/on-cluster.sh build/with-names.sh "$@"
