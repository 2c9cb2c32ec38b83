#!/bin/bash
# Runs a command on a Kubernetes with the operator on it, and KUBECONFIG, kubectl and helm set for it.
#   on-cluster.sh [--demo] COMMAND...
# It starts a Kubernetes on this machine for it, or uses that of KUBECONFIG, and leaves that as it was.
#   --demo       the operator runs on the .NET runtime, which saves minutes of compiling. Without root or amd64, kind is used
#   IMAGE=NAME   with KUBECONFIG: the operator's image in a registry. kind, minikube and k3d get one that is made here
#   PORT=N       without: the API server answers on this port of 127.0.0.1 too
#   CHART=none   the chart is left to the command; the operator's image is there
# KEPT_CLUSTER=yes tells the command that the cluster goes on afterwards, so that it has to take back what it did there.
# SLOTWISE_PROGRAM tells it where the program of the image is, if that was built on this machine.
# NODES, ADDRESSES, FAMILY and IMAGES as cluster.sh has them.
set -uo pipefail
[ $# -gt 0 ] || { sed -n '2,/^set/s/^# //p' "$0"; exit 2; }
root=$(cd "$(dirname "$0")/.." && pwd)
chart=charts/slotwise namespace=slotwise-system archive=$root/dist/slotwise.tar
. "$root/build/packages.sh"
. "$root/build/progress.sh"
. "$root/build/cluster/programs.sh"

fail() { echo "error: $*" >&2; exit 1; }
has_docker() { docker info > /dev/null 2>&1; }

# ---- ending, whatever the reason
undo=()  # what takes back what was done, the last first
end() {
    local code=$? i
    trap : INT TERM HUP
    trap '' PIPE    # an interrupt ends a reader of the output too
    [ -z "${building:-}" ] || stop "$building"
    [ ${#undo[@]} -eq 0 ] || step "Stopping"
    for ((i = ${#undo[@]} - 1; i >= 0; i--)); do
        narrate stopping undisturbed "${undo[i]}" || { echo "failed: ${undo[i]}" >&2; code=1; }
    done
    exit $code
}
undisturbed() (
    trap '' INT TERM HUP
    cd "$root" && $1
)
trap end EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP

# ---- the operator's image
start_build() {
    step "Building the operator, and downloading what is missing"
    mkdir -p "$root/dist"
    if [ -n "$is_demo" ]; then
        export SLOTWISE_PROGRAM=$root/src/Operator/bin/${CONFIGURATION:-Release}/net11.0/slotwise
        detach "$root/build/compile.sh" samples/Demo.slnf
    elif can_install; then
        export SLOTWISE_PROGRAM=$root/dist/program/slotwise
        detach "$root/build/program.sh" "$root/dist/program"
    else
        unset SLOTWISE_PROGRAM
        docker buildx version > /dev/null 2>&1 || fail "the operator's image needs docker buildx: install that plugin"
        detach docker buildx build --load --quiet --tag "$image" "$root"
    fi
    building=$!
}

finish_build() {
    narrate "building the operator" wait "$building" || fail "the operator could not be built"
    building=
}

make_image() {
    finish_build
    step "The operator's image"
    if [ -n "${SLOTWISE_PROGRAM:-}" ]; then
        narrate "making the image" "$root/build/image.sh" "$image" "$SLOTWISE_PROGRAM" "$archive"
    else
        docker save --output "$archive" "$image"
    fi || fail "the operator's image could not be made"
}

load_image() {
    echo "Loading $image"
    narrate "loading the image" "$@" "$archive" || fail "the Kubernetes did not take the operator's image"
}

# ---- the cluster of KUBECONFIG
check_theirs() {
    local answer right
    [[ -r ${KUBECONFIG%%:*} && ! -d ${KUBECONFIG%%:*} ]] ||
        fail "KUBECONFIG=$KUBECONFIG: there is no such file, or it cannot be read;" \
            "correct it, or unset it for a cluster on this machine"
    narrate downloading find_clients || exit 1
    context=$(kubectl config current-context 2> /dev/null) ||
        fail "KUBECONFIG=$KUBECONFIG has no current context: kubectl config use-context NAME"
    answer=$(kubectl get --raw /readyz --request-timeout=10s 2>&1 < /dev/null) ||
        fail "the cluster of KUBECONFIG=$KUBECONFIG does not answer ($(tail -n 1 <<< "$answer"));" \
            "start it, or unset KUBECONFIG for a cluster on this machine"
    for right in customresourcedefinitions clusterroles clusterrolebindings namespaces; do
        kubectl auth can-i create "$right" --all-namespaces > /dev/null 2>&1 ||
            fail "context $context: you may not create $right, which the operator's chart does;" \
                "use an administrator's kubeconfig"
    done
    answer=$(kubectl get deployments -A -l app.kubernetes.io/name=slotwise -o 'jsonpath={.items[*].metadata.namespace}')
    [ -z "$answer" ] || fail "slotwise runs in the cluster of context $context already, in namespace $answer:" \
        "uninstall it first, or use another cluster"
}

use_theirs() {
    local definition
    check_theirs
    if [ -z "${IMAGE:-}" ]; then
        case $context in
            kind-* | minikube | k3d-* | slotwise-*) ;;
            *) fail "context $context: such a cluster gets images from a registry only. Push the operator's there" \
                "(docker buildx build --platform linux/amd64 -t NAME --push ., or linux/arm64), and say IMAGE=NAME" ;;
        esac
        can_install || has_docker || fail "the operator's image needs Docker: start it, or say IMAGE=NAME"
        start_build
        make_image
        load_image "$root/build/load-image.sh"
    elif [ -n "$is_demo" ]; then
        start_build    # the tour runs the program's commands on this machine
        finish_build
    fi
    kubectl get namespace $namespace > /dev/null 2>&1 ||
        undo+=("kubectl delete namespace $namespace --ignore-not-found --timeout=120s")
    for definition in "$root"/config/crd/*.yaml; do
        definition=$(basename "$definition" .yaml)
        kubectl get crd "$definition" > /dev/null 2>&1 ||
            undo+=("kubectl delete crd $definition --ignore-not-found --timeout=120s")
    done
    export KEPT_CLUSTER=yes
    undo+=("helm uninstall slotwise -n $namespace --ignore-not-found --wait")
}

# ---- one on this machine
check_port() {
    [ -n "${PORT:-}" ] || return 0
    [[ $PORT =~ ^[1-9][0-9]{0,4}$ && $PORT -le 65535 ]] || fail "PORT=$PORT: must be 1 to 65535"
    ! (exec 3<> "/dev/tcp/127.0.0.1/$PORT") 2> /dev/null ||
        fail "port $PORT is taken; give another one, PORT=N, or none"
}

download_ours() { install_missing ${PORT:+socat:socat} && find_clients && "$root/build/cluster.sh" prepare; }

start_ours() {
    local old
    export NAME=run-$$
    narrate "checking this machine" "$root/build/cluster.sh" check || exit 1
    for old in "$cache"/clusters/run-*; do # of a run that was killed
        [ ! -e "$old" ] || grep -qs on-cluster.sh "/proc/${old##*-}/cmdline" ||
            NAME=$(basename "$old") "$root/build/cluster.sh" down > /dev/null
    done
    start_build
    narrate "downloading and building" download_ours || exit 1
    echo "The downloads are complete"
    make_image
    load_image "$root/build/cluster.sh" load
    step "A Kubernetes on this machine"
    undo+=("build/cluster.sh down")
    narrate "waiting for the nodes" "$root/build/cluster.sh" up > /dev/null || exit 1
    export KUBECONFIG=$cache/clusters/run-$$/kubeconfig
    if [ -n "${PORT:-}" ]; then
        setpriv --pdeathsig KILL socat "TCP-LISTEN:$PORT,bind=127.0.0.1,reuseaddr,fork" \
            "TCP:$(sed -n 's|.*server: https://||p' "$KUBECONFIG")" &
        undo+=("kill $!")
    fi
    kubectl get nodes
}

download_kind() { find_clients && { have kind || conda kind; }; }

# One node starts soonest, and fits Docker's default memory. The user's own kubeconfig stays as it is.
start_kind() {
    local name=slotwise-demo node=()
    # From Kubernetes 1.35 on, the kubelet refuses cgroup v1, which an older Linux or WSL has.
    [ "$(docker info --format '{{.CgroupVersion}}' 2> /dev/null)" != 1 ] || node=(--image "$(pinned kind-1.32)")
    start_build
    narrate "downloading and building" download_kind || exit 1
    ! grep -qx $name <<< "$(kind get clusters 2> /dev/null)" ||
        fail "the kind cluster $name exists: end the other demo, or run $(command -v kind) delete cluster --name $name"
    step "A Kubernetes in Docker"
    export KUBECONFIG=$root/dist/kind.kubeconfig
    undo+=("kind delete cluster --name $name")
    narrate "waiting for kind" kind create cluster --name $name ${node[@]+"${node[@]}"} \
        --wait 120s --config - <<YAML ||
kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
networking: {apiServerPort: ${PORT:-0}}
YAML
        fail "kind could not make a cluster; what it said stands above"
    make_image
    load_image "$root/build/load-image.sh"
    kubectl get nodes
}

is_demo=
[ "$1" != --demo ] || { is_demo=yes; shift; }
image=slotwise/slotwise:$(sed -n 's/^appVersion: //p' "$root/$chart/Chart.yaml")
[ -z "${IMAGE:-}" ] || [[ ${IMAGE##*/} == *:* ]] || fail "IMAGE=$IMAGE: say its tag too, such as $IMAGE:${image##*:}"
have dotnet || fail "this needs the .NET 11 SDK on the PATH: https://dotnet.microsoft.com/download/dotnet/11.0"
[ -n "${KUBECONFIG:-}" ] || check_port
if [ -n "${KUBECONFIG:-}" ]; then
    use_theirs
elif [ -z "$is_demo" ] || { can_install && has_servers; }; then
    start_ours
elif has_docker; then
    start_kind
else
    fail "the demo cannot run here. It needs Docker, or root on Debian or Ubuntu on amd64, or your own cluster" \
        "(KUBECONFIG=FILE IMAGE=NAME). make unit needs none of these, nor does make test on Linux"
fi
[ "${CHART:-}" = none ] || "$root/build/install-chart.sh" || exit 1

# An interrupt reaches the command too, which ends as it likes.
trap : INT TERM HUP
"$@"
