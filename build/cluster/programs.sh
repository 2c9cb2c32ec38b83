# Read by other scripts: finds the programs of a Kubernetes cluster. Those on the PATH are used; the others come from conda-forge and Debian,
# once for this machine.

cache=/var/cache/slotwise
kubernetes=(kube-apiserver kube-controller-manager kube-scheduler kubelet kube-proxy)

have() { command -v "$@" > /dev/null 2>&1 && [ "$(command -v "$@" | wc -l)" -eq $# ]; }

# Packages of conda-forge, in an environment of their own whose programs go before all others.
# usage: conda ENVIRONMENT PACKAGE...
conda() {
    local environment=$cache/$1 log=$cache/$1.log
    shift
    export PATH=$environment/bin:$PATH
    [ ! -e "$environment/complete" ] || return 0
    mkdir -p "$cache" && find_micromamba || return 1
    echo "Installing $* from conda-forge"
    rm -rf "$environment"
    if ! timeout 600 micromamba create --yes --root-prefix "$cache/mamba" --prefix "$environment" --override-channels --channel conda-forge "$@" > "$log" 2>&1 < /dev/null; then
        tail -n 20 "$log" >&2
        echo "Installing $* from conda-forge failed; what micromamba said stands above. With these programs on the PATH it is not needed." >&2
        return 1
    fi
    rm -rf "$cache/mamba" "$log"
    touch "$environment/complete"
}

find_micromamba() {
    local platform=linux-64
    ! have micromamba || return 0
    [ "$(uname -m)" != aarch64 ] || platform=linux-aarch64
    export PATH=$PATH:$cache/micromamba/bin
    ! have micromamba || return 0
    install_missing curl:curl bzip2:bzip2 /etc/ssl/certs/ca-certificates.crt:ca-certificates || return 1
    echo "Installing micromamba"
    mkdir -p "$cache/micromamba"
    if ! curl --fail --silent --show-error --location --retry 3 --max-time 300 --output "$cache/micromamba/archive" "https://micro.mamba.pm/api/micromamba/$platform/latest" ||
        ! tar -xjf "$cache/micromamba/archive" -C "$cache/micromamba" bin/micromamba; then
        echo "micromamba could not be downloaded from micro.mamba.pm: install it (https://mamba.readthedocs.io), then try again." >&2
        return 1
    fi
}

# kubectl and helm. Debian's kubectl is too old to validate what it applies.
find_clients() {
    local minor
    minor=$(kubectl version --client -o json 2> /dev/null | sed -n 's/.*"minor": "\([0-9]*\).*/\1/p' | head -n 1)
    { [ "${minor:-0}" -ge 28 ] && have helm; } || conda clients kubernetes-client kubernetes-helm
}

# What the control plane and the nodes run.
find_servers() {
    install_missing containerd:containerd runc:runc /usr/lib/cni/bridge:containernetworking-plugins nft:nftables ip:iproute2 conntrack:conntrack '/usr/lib/*/faketime/libfaketime.so.1:libfaketime' \
        openssl:openssl mmdebstrap:mmdebstrap /usr/share/keyrings/debian-archive-keyring.gpg:debian-archive-keyring || return 1
    # They have to be of one version.
    if [ -n "${KUBERNETES:-}" ]; then
        install_missing iptables:iptables || return 1
        conda "kubernetes-$KUBERNETES" kubernetes-{server,node}="$KUBERNETES" coredns || return 1
    else
        have "${kubernetes[@]}" coredns || conda kubernetes kubernetes-server kubernetes-node coredns || return 1
    fi
    find_etcd
}

# Watches that begin with a list need 3.5, which neither conda-forge nor Debian 12 has.
find_etcd() {
    etcd --version 2> /dev/null | grep -qE 'etcd Version: (3\.[5-9]|3\.[1-9][0-9]|[4-9])' && return
    export PATH=$cache/etcd/usr/bin:$PATH
    [ -x "$cache/etcd/usr/bin/etcd" ] && return
    echo "Installing etcd"
    rm -rf "$cache/etcd"
    if ! mmdebstrap --quiet --variant=extract --include=etcd-server trixie "$cache/etcd" 2> "$cache/etcd.log"; then
        tail -n 20 "$cache/etcd.log" >&2
        echo "Installing etcd from Debian 13 failed; what mmdebstrap said stands above." >&2
        return 1
    fi
    rm -f "$cache/etcd.log"
}
