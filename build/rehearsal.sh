#!/bin/bash
# Releases the commit HEAD to a registry on this machine. A local Kubernetes then installs that release, and runs
# the smoke test with the image of the Dockerfile.
set -euo pipefail
cd "$(dirname "$0")/.."
. build/rehearsal/steps.sh

prepare
release
build_dockerfile
start_kubernetes
test_release
kubectl delete --ignore-not-found -f config/crd    # they are newer than the chart of the checkout
IMAGE=$open/dockerfile/slotwise:built make suite-smoke
