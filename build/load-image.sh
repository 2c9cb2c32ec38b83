#!/bin/bash
# Gives an image that `docker save` wrote to the Kubernetes of KUBECONFIG: kind, minikube, k3d or that of cluster.sh.
#   load-image.sh FILE
set -euo pipefail

context=$(kubectl config current-context)
case $context in
    kind-*) kind load image-archive "$1" --name "${context#kind-}" ;;
    minikube) minikube image load "$1" ;;
    k3d-*) k3d image import "$1" --cluster "${context#k3d-}" ;;
    slotwise-*) NAME=${context#slotwise-} "$(dirname "$0")/cluster.sh" load "$1" ;;
    *) echo "context $context: such a cluster gets images from a registry only" >&2; exit 1 ;;
esac
