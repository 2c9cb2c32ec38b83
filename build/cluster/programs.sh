# Read by other scripts, after packages.sh: finds the programs of a Kubernetes cluster, and installs the missing ones.
# shellcheck shell=bash
# shellcheck source=build/cache.sh
. "$(dirname "${BASH_SOURCE[0]}")/../cache.sh"

# kubectl and helm. Debian's kubectl is too old to validate what it applies.
find_clients() {
    local minor
    minor=$(kubectl version --client -o json 2> /dev/null | sed -n 's/.*"minor": "\([0-9]*\).*/\1/p' | head -n 1)
    have helm || conda helm || return 1
    [ "${minor:-0}" -lt 28 ] || return 0
    case $(uname -sm) in
        'Darwin x86_64')
            echo "error: this needs kubectl 1.28 or later, which cannot be downloaded for an Intel Mac:" \
                "run brew install kubernetes-cli" >&2
            return 1
            ;;
        'Linux aarch64') conda kubectl-arm ;;
        *) conda kubectl ;;
    esac
}

# conda-forge has the servers of the pinned Kubernetes only for amd64.
has_servers() {
    [ "$(uname -m)" = x86_64 ] || have kube-{apiserver,controller-manager,scheduler,proxy} kubelet coredns
}

# What the control plane and the nodes run.
find_servers() {
    install_missing /usr/lib/cni/bridge:containernetworking-plugins nft:nftables ip:iproute2 conntrack:conntrack \
        openssl:openssl pgrep:procps mmdebstrap:mmdebstrap \
        /usr/share/keyrings/debian-archive-keyring.gpg:debian-archive-keyring ${KUBERNETES:+iptables:iptables} ||
        return 1
    # They have to be of one version.
    if [ -n "${KUBERNETES:-}" ] || ! have kube-{apiserver,controller-manager,scheduler,proxy} kubelet coredns; then
        conda "kubernetes-${KUBERNETES:-$(pinned kubernetes)}" || return 1
    fi
    # The machine's containerd may be Docker's, whose configuration and commands change with its version.
    debian_programs debian-containerd bin/{containerd,containerd-shim-runc-v2,ctr} sbin/runc || return 1
    # Watches that begin with a list need etcd 3.5, which neither conda-forge nor Debian 12 has.
    debian_programs debian-etcd bin/etcd
}

# usage: debian_programs NAME FILE...: only these files of /usr go on the PATH
debian_programs() {
    local file links=$cache/$1/programs
    debian_files "$1" && mkdir -p "$links" || return 1
    for file in "${@:2}"; do [ -e "$links/${file##*/}" ] || ln -s "../usr/$file" "$links"; done
    export PATH=$links:$PATH
}
