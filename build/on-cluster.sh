#!/bin/bash
# Runs a command on a Kubernetes with the operator on it, and KUBECONFIG, kubectl and helm set for it. Ends with the command's exit code.
#   on-cluster.sh COMMAND...
# It starts a Kubernetes on this machine for it, or uses that of KUBECONFIG, and leaves that as it was.
#   IMAGE=NAME   with KUBECONFIG: the operator's image in a registry. kind, minikube and k3d are given one that is made here
#   PORT=N       without: the API server answers on this port of 127.0.0.1 too
#   CHART=none   the chart is left to the command; the operator's image is there
# The command is told by KEPT_CLUSTER=yes that the cluster goes on afterwards, so that it has to take back what it did there.
# SLOTWISE_PROGRAM tells it where the program of the image is, if that was made without Docker.
# NODES, ADDRESSES, FAMILY and IMAGES as cluster.sh has them.
set -uo pipefail
root=$(dirname "$(dirname "$(realpath "$0")")")
chart=charts/slotwise namespace=slotwise-system
. "$root/build/packages.sh"
. "$root/build/cluster/programs.sh"

fail() { echo "error: $*" >&2; exit 1; }
step() { printf '\n==> %s\n' "$*"; }

# ---- ending, whatever the reason
undo=()  # what takes back what was done, the last first
end() {
    local code=$? i
    trap '' INT TERM HUP PIPE    # an interrupt ends a reader of the output too
    [ ${#undo[@]} -eq 0 ] || step "Stopping"
    for ((i = ${#undo[@]} - 1; i >= 0; i--)); do ${undo[i]} || { echo "failed: ${undo[i]}" >&2; code=1; }; done
    exit $code
}
trap end EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP

make_image() {
    step "The operator's image"
    "$root/build/operator-image.sh" "$image" "$root/dist/slotwise.tar" || fail "the operator's image could not be made"
    [ ! -d "$root/dist/slotwise.tar.program" ] || export SLOTWISE_PROGRAM=$root/dist/slotwise.tar.program/slotwise
}

# ---- the cluster of KUBECONFIG
use_theirs() {
    local answer right
    [ -r "${KUBECONFIG%%:*}" ] && [ ! -d "${KUBECONFIG%%:*}" ] || fail "KUBECONFIG=$KUBECONFIG: there is no such file, or it cannot be read; correct it, or unset it for a cluster on this machine"
    find_clients || exit 1
    context=$(kubectl config current-context 2> /dev/null) || fail "KUBECONFIG=$KUBECONFIG has no current context: kubectl config use-context NAME"
    answer=$(kubectl get --raw /readyz --request-timeout=10s 2>&1 < /dev/null) ||
        fail "the cluster of KUBECONFIG=$KUBECONFIG does not answer ($(tail -n 1 <<< "$answer")); start it, or unset KUBECONFIG for a cluster on this machine"
    for right in customresourcedefinitions clusterroles clusterrolebindings namespaces; do
        kubectl auth can-i create "$right" --all-namespaces > /dev/null 2>&1 || fail "context $context: you may not create $right, which the operator's chart does; use an administrator's kubeconfig"
    done
    answer=$(kubectl get deployments --all-namespaces -l app.kubernetes.io/name=slotwise -o 'jsonpath={.items[*].metadata.namespace}')
    [ -z "$answer" ] || fail "slotwise runs in the cluster of context $context already, in namespace $answer: uninstall it first, or use another cluster"

    if [ -z "${IMAGE:-}" ]; then
        case $context in
            kind-* | minikube | k3d-* | slotwise-*) make_image ;;
            *) fail "context $context: such a cluster gets images from a registry only. Push the operator's there (docker build -t NAME . && docker push NAME), and say IMAGE=NAME" ;;
        esac
        case $context in
            kind-*) kind load image-archive "$root/dist/slotwise.tar" --name "${context#kind-}" ;;
            minikube) minikube image load "$root/dist/slotwise.tar" ;;
            k3d-*) k3d image import "$root/dist/slotwise.tar" --cluster "${context#k3d-}" ;;
            slotwise-*) NAME=${context#slotwise-} "$root/build/cluster.sh" load "$root/dist/slotwise.tar" ;;
        esac || fail "context $context did not take the operator's image"
    fi
    kubectl get namespace $namespace > /dev/null 2>&1 || undo+=("kubectl delete namespace $namespace --ignore-not-found --timeout=120s")
    for definition in $(basename -s .yaml config/crd/*.yaml); do
        kubectl get crd "$definition" > /dev/null 2>&1 ||
            undo+=("kubectl delete crd $definition --ignore-not-found --timeout=120s")
    done
    export KEPT_CLUSTER=yes
    undo+=("helm uninstall slotwise -n $namespace --ignore-not-found --wait")
}

# ---- one on this machine
start_ours() {
    local old
    if [ -n "${PORT:-}" ]; then
        [[ $PORT =~ ^[1-9][0-9]*$ ]] && [ "$PORT" -le 65535 ] || fail "PORT=$PORT: must be 1 to 65535"
        ! (exec 3<> "/dev/tcp/127.0.0.1/$PORT") 2> /dev/null || fail "port $PORT is taken; give another one, PORT=N, or none"
        install_missing socat:socat || exit 1
    fi
    export NAME=run-$$
    "$root/build/cluster.sh" check || exit 1
    for old in "$cache"/clusters/run-*; do # of a run that was killed
        [ ! -e "$old" ] || grep -qs on-cluster.sh "/proc/${old##*-}/cmdline" || NAME=$(basename "$old") "$root/build/cluster.sh" down > /dev/null
    done
    find_clients || exit 1
    make_image
    "$root/build/cluster.sh" load "$root/dist/slotwise.tar" || exit 1
    step "A Kubernetes on this machine"
    undo+=("$root/build/cluster.sh down")
    "$root/build/cluster.sh" up > /dev/null || exit 1
    export KUBECONFIG=$cache/clusters/$NAME/kubeconfig
    if [ -n "${PORT:-}" ]; then
        setpriv --pdeathsig KILL socat "TCP-LISTEN:$PORT,bind=127.0.0.1,reuseaddr,fork" "TCP:$(sed -n 's|.*server: https://||p' "$KUBECONFIG")" &
        undo+=("kill $!")
    fi
    kubectl get nodes
}

[ $# -gt 0 ] || { sed -n '2,/^set/{/^set/d;s/^# \?//;p}' "$0"; exit 2; }
if [ -z "${KUBECONFIG:-}" ] && [ "$(id -u)" -ne 0 ]; then
    fail "this needs root, as every host of the cluster gets namespaces of its own: run it as root, or with sudo; or set KUBECONFIG to a cluster that runs already"
fi
image=slotwise/slotwise:$(sed -n 's/^appVersion: //p' "$root/$chart/Chart.yaml")
[ -z "${IMAGE:-}" ] || [[ ${IMAGE##*/} == *:* ]] || fail "IMAGE=$IMAGE: say its tag too, such as $IMAGE:${image##*:}"
have dotnet || have docker || [ -n "${IMAGE:-}" ] || fail "this needs the .NET 10 SDK on the PATH: https://dotnet.microsoft.com/download/dotnet/10.0"
if [ -n "${KUBECONFIG:-}" ]; then use_theirs; else start_ours; fi
if [ "${CHART:-}" != none ]; then
    step "helm install slotwise $chart -n $namespace --create-namespace"
    helm install slotwise "$root/$chart" -n $namespace --create-namespace --wait --timeout 5m ${IMAGE:+--set "image.repository=${IMAGE%:*}" --set "image.tag=${IMAGE##*:}"} > /dev/null || {
        kubectl get pods,events -n $namespace
        fail "the chart could not be installed; what became of it stands above"
    }
fi

# An interrupt reaches the command too, which ends as it likes.
trap : INT TERM HUP
"$@"
