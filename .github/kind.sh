#!/bin/bash
# Runs a command on a new kind cluster whose pods and Services this machine reaches. It needs root, and leaves the
# cluster and its routes to the end of the job.
#   kind.sh VERSION COMMAND...   a version for which build/versions.txt names an image, such as 1.35
set -euo pipefail
cd "$(dirname "$0")/.."
. build/packages.sh
. build/cache.sh

conda kind
conda clients
mkdir -p dist
export KUBECONFIG=$PWD/dist/kind.kubeconfig
kind create cluster --name conformance --image "$(pinned "kind-$1")" --config .github/kind.yaml --wait 120s
kubectl wait nodes --all --for=condition=Ready --timeout=120s

# The tests ask the servers themselves, and follow their redirections to pods and to Services.
address='{.status.addresses[?(@.type=="InternalIP")].address}'
kubectl get nodes -o "jsonpath={range .items[*]}{.spec.podCIDR} $address{\"\\n\"}{end}" |
    while read -r pods host; do ip route add "$pods" via "$host"; done
# kube-proxy masquerades clients from outside of the pods' range, so their answers come back the same way.
ip route add "$(sed -n 's/^  serviceSubnet: //p' .github/kind.yaml)" \
    via "$(kubectl get node conformance-control-plane -o "jsonpath=$address")"
exec "${@:2}"
