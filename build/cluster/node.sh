#!/bin/bash
# One host of a cluster, from the moment that it has power: containerd, kubelet and kube-proxy in namespaces of their own. Whoever kills the first process
# in them takes its power away.
# usage: node.sh STATE-DIRECTORY NUMBER
set -euo pipefail
state=$1 number=$2 cluster=$(basename "$1")
. "$state/settings"
read -r name zone < <(sed -n "${number}p" "$state/hosts")
directory=$state/$name
here=$(dirname "$(realpath "$0")")
. "$here/common.sh"

if [ -z "${3:-}" ]; then
    # Outside of its namespaces: its network card, then itself.
    ip netns delete "$name" 2> /dev/null || true
    ip link delete "$name" 2> /dev/null || true
    ip netns add "$name"
    ip link add "$name" type veth peer name eth0 netns "$name"
    ip link set "$name" master nodes up
    for version in $(versions); do ip route replace "$(pods_of_host "$version" "$number")" via "$(host_address "$version" $((10 + number)))"; done
    join_group "$cluster/$name"
    exec nsenter --net="/run/netns/$name" unshare --mount --uts --pid --fork --kill-child --mount-proc --propagation slave "$0" "$state" "$number" started
fi

hostname "$name"
ip link set lo up
ip link set eth0 up
for version in $(versions); do
    forward "$version"
    add_address "$version" $((10 + number)) eth0
    ip "-$version" route add default via "$(host_address "$version" 1)"
    for ((i = 1; i <= 15; i++)); do [ "$i" = "$number" ] || ip route add "$(pods_of_host "$version" "$i")" via "$(host_address "$version" $((10 + i)))"; done
done

# The machine's address lies in the range of the pods, so kube-proxy does not hide it. Answers from a Service have to
# come back through this host all the same.
nft add table inet machine
nft add chain inet machine services '{ type nat hook postrouting priority srcnat; }'
for version in $(versions); do
    nft add rule inet machine services "ip${version#4}" saddr "$(host_address "$version" 254)" \
        ct original "ip${version#4}" daddr "$(all_services "$version")" masquerade
done

# What the daemons write goes to directories of this host, at the paths that they use everywhere.
mkdir -p "$directory"/{lib,log} "$directory/run" /var/log
[ -e "$directory/lib/containerd" ] || { . "$here/programs.sh" && . "$here/images.sh" && give_images "$directory/lib/containerd"; }
rm -rf "$directory/run"
mkdir -p "$directory/run" "$directory/lib/cni"/{bin,promised} "$directory/lib/clocks"
[ -e "$directory/lib/clocks/host" ] || echo +0000000000 > "$directory/lib/clocks/host"
ln -sf /usr/lib/cni/* "$here/addresses.sh" "$directory/lib/cni/bin"
mount --bind "$directory/run" /run
mount --bind "$directory/lib" /var/lib
mount --bind "$directory/log" /var/log
mount --make-rshared /

range() { echo "[{\"subnet\": \"$(pods_of_host "$1" "$number")\"}]"; }
default_route() { if [ "$1" = 4 ]; then echo '{"dst": "0.0.0.0/0"}'; else echo '{"dst": "::/0"}'; fi; }
cat > "$directory/lib/cni/net.conflist" <<Y
{"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "ptp",
  "ipam": {"type": "addresses.sh", "dataDir": "/var/lib/cni/addresses", "ranges": [$(listed range)], "routes": [$(listed default_route)]}}]}
Y
mkdir -p "$directory/lib/registries/_default"
cat > "$directory/lib/containerd.toml" <<Y
version = 2
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "docker.io/slotwise/pause:1"
  # the machine may not let its processes be spared when memory is short
  restrict_oom_score_adj = true
  # The profiles of an Ubuntu are for its own containerd and runc, and may keep ours from signalling containers.
  disable_apparmor = true
  netns_mounts_under_state_dir = true
  [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
    runtime_type = "io.containerd.runc.v2"
    pod_annotations = ["localkube.dev/*"]
    [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
      BinaryName = "$here/runc.sh"
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "/var/lib/cni/bin"
    conf_dir = "/var/lib/cni"
Y
echo "nameserver $(primary host_address 1)" > "$directory/lib/resolv.conf"   # the machine's may lie in /run, or lead to addresses that pods do not reach
cat > "$directory/lib/kubelet.yaml" <<Y
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
authentication: {x509: {clientCAFile: $state/pki/ca.crt}}
clusterDNS: ["$(primary host_address 1)"]
clusterDomain: cluster.local
resolvConf: /var/lib/resolv.conf
cgroupDriver: cgroupfs
cgroupRoot: /$cluster/$name
failSwapOn: false
syncFrequency: ${sync}s
# as much shorter than the time until the host is lost as they are by default
nodeLeaseDurationSeconds: $(((grace * 4 + 4) / 5))
nodeStatusUpdateFrequency: $((grace * 200))ms
nodeStatusReportFrequency: 5m
evictionHard: {nodefs.available: 1%, imagefs.available: 1%}
Y
cat > "$directory/lib/proxy.yaml" <<Y
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
# Before 1.31, nftables is an alpha mode whose rules a kernel may refuse.
mode: $([[ ${KUBERNETES:-} == 1.@(29|30) ]] && echo iptables || echo nftables)
hostnameOverride: $name
clusterCIDR: $(listed all_pods)
clientConnection: {kubeconfig: $state/pki/proxy.conf}
conntrack: {maxPerCore: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s}
Y

keep "$name-containerd" containerd --config /var/lib/containerd.toml
await 30 "containerd of $name" ctr version
keep "$name-kubelet" kubelet --config=/var/lib/kubelet.yaml --kubeconfig="$state/pki/$name.conf" --hostname-override="$name" --node-ip="$(listed host_address $((10 + number)))" \
    --node-labels="topology.kubernetes.io/region=here,topology.kubernetes.io/zone=$zone"
keep "$name-proxy" kube-proxy --config=/var/lib/proxy.yaml
keep "$name-weights" "$here/weights.sh" "$cluster/$name"
while :; do wait -n || true; sleep 0.1; done
