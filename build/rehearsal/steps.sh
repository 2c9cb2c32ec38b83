# Read by rehearsal.sh.
# shellcheck shell=bash
. build/packages.sh
. build/cluster/common.sh
. build/cluster/programs.sh
. build/rehearsal/base-images.sh

# Two registries with the same contents. The second one wants a password, and takes no pushes.
open=127.0.0.1:5701
private=127.0.0.1:5702

work=$PWD/dist/rehearsal
export NAME=rehearsal VERSION=1.0.0 REGISTRY=$open/team PRIVATE_REGISTRY=$private/team RUNTIME_IMAGE=$open/base/runtime
export REHEARSAL=$work COSIGN_KEY=$work/cosign.key COSIGN_PASSWORD=rehearsal
export CONTAINERS_REGISTRIES_CONF=$work/registries.conf REGISTRY_AUTH_FILE=$work/login.json
unset GH_REPO REGISTRY_USER

trap 'jobs -rp | xargs -r kill; build/cluster.sh down > /dev/null' EXIT
trap 'exit 130' INT TERM

step() { printf '\n==> %s\n' "$*"; }
buildah() { command buildah --root "$work/images" --runroot "$work/run" --storage-driver vfs "$@"; }

prepare() {
    install_missing /usr/bin/buildah:buildah docker-registry:docker-registry htpasswd:apache2-utils socat:socat \
        curl:curl qemu-aarch64-static:qemu-user-static
    conda release && find_clients && find_servers || exit 1
    rm -rf "$work"
    mkdir -p "$work"
    (cd "$work" && cosign generate-key-pair 2> /dev/null)
    htpasswd -Bbn owner secret > "$work/passwords"
    printf '[[registry]]\nlocation = "%s"\ninsecure = true\n' $open > "$CONTAINERS_REGISTRIES_CONF"
}

# usage: serve ADDRESS READ-ONLY [password]
serve() {
    ! curl --silent --max-time 5 "http://$1" > /dev/null || { echo "$1 is taken: end its program" >&2; exit 1; }
    cat > "$work/$1.yaml" <<YAML
version: 0.1
http: {addr: "$1"}
storage: {filesystem: {rootdirectory: "$work/registry"}, maintenance: {readonly: {enabled: $2}}}
${3:+"auth: {htpasswd: {realm: rehearsal, path: '$work/passwords'}}"}
YAML
    # It would take variables that begin with REGISTRY_ for its own.
    env -i /usr/bin/docker-registry serve "$work/$1.yaml" >> "$work/$1.log" 2>&1 &
    await 30 "the registry at $1" curl --silent "http://$1"
}

# The owner pushes with a password, and strangers pull without one.
release() {
    step "make release"
    serve $open false password
    buildah login --tls-verify=false --username owner --password secret $open
    push_runtime_image "$RUNTIME_IMAGE"
    REGISTRY_USER=owner REGISTRY_PASSWORD=secret make release
    kill $!
    wait $! || true
    serve $open false
    serve $private true password
}

build_dockerfile() {
    step "The Dockerfile"
    make_sdk_image localhost/sdk
    buildah build --isolation chroot --build-arg SDK_IMAGE=localhost/sdk --build-arg "RUNTIME_IMAGE=$RUNTIME_IMAGE" \
        --tag $open/dockerfile/slotwise:built .
    buildah push --quiet --tls-verify=false $open/dockerfile/slotwise:built
    rm -rf "$work/images"
}

# Each host finds the registries on its own loopback, where containerd needs no TLS.
start_kubernetes() {
    local address host first state=$cache/clusters/$NAME
    step "A Kubernetes that pulls from the registries"
    IMAGES="redis:7.0 quay.io/oliver006/redis_exporter:v1.88.0" build/cluster.sh up > /dev/null
    export KUBECONFIG=$state/kubeconfig
    first=$(pgrep --parent "$(cat "$state/pid")")
    for address in $open $private; do
        socat "UNIX-LISTEN:$state/${address#*:},fork" "TCP:$address" &
        for host in "/proc/$first/root/run/netns"/node*; do
            nsenter --net="$host" socat "TCP-LISTEN:${address#*:},bind=127.0.0.1,fork" "UNIX:$state/${address#*:}" &
        done
    done
}

test_release() {
    step "Installing and verifying"
    tar -xzf "dist/release-$VERSION/slotwise-$VERSION-linux-$(dpkg --print-architecture).tar.gz" -C "$work" slotwise
    SLOTWISE_PROGRAM=$work/slotwise build/with-names.sh dotnet test --project tests/EndToEnd --no-build \
        --configuration "${CONFIGURATION:-Release}" --timeout 30m --parallel none --filter-trait Suite=Release
}
