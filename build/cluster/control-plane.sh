#!/bin/bash
# The first process in a cluster's namespaces: starts the network between its hosts, the control plane and the nodes. When it ends, so does everything in them.
# usage: control-plane.sh STATE-DIRECTORY
set -euo pipefail
exec 9>&-   # the lock of the state directory is for the process that started this one
state=$1 cluster=$(basename "$1")
. "$state/settings"
here=$(dirname "$0")
. "$here/common.sh"
address=$(primary host_address 1)
. "$here/identities.sh"
mount -t tmpfs tmpfs /run
mkdir -p /run/netns "$state/log" "$state/volumes"
# Volumes that are mounted here are mounted on every node.
mount --bind "$state/volumes" "$state/volumes"
mount --make-shared "$state/volumes"
(join_group "$cluster/control-plane")
join_group "$cluster/control-plane"

ip link set lo up
# Connections are known from their first packet on. Else one that exists breaks without a word when localkube leads new ones to its proxy.
nft add table ip connections
nft add chain ip connections known '{ type nat hook prerouting priority dstnat; }'
for version in $(versions); do forward "$version"; done
# Without a hardware address of its own, the bridge may take that of a booting host, and the API server falls silent.
ip link add nodes address 02:00:00:00:01:00 type bridge
for version in $(versions); do add_address "$version" 1 nodes; done
ip link set nodes up
await 10 "the link to the machine" ip link show machine
ip link set machine master nodes up

make_identities
export KUBECONFIG=$state/kubeconfig

keep etcd etcd --data-dir "$state/etcd" --unsafe-no-fsync --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379 --listen-peer-urls http://127.0.0.1:2380
# What the operators ask for, without its content: a test compares it with their roles.
cat > "$state/audit.yaml" <<Y
apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
  - {level: None, userGroups: ["system:serviceaccounts:kube-system"]}
  - {level: Metadata, userGroups: ["system:serviceaccounts"]}
Y
# Its group tells its own connections to itself from those of clients.
keep apiserver setpriv --regid 6443 --clear-groups kube-apiserver --etcd-servers=http://127.0.0.1:2379 --bind-address="$address" --service-cluster-ip-range="$(listed all_services)" --allow-privileged \
    --client-ca-file="$pki/ca.crt" --tls-cert-file="$pki/server.crt" --tls-private-key-file="$pki/server.key" --authorization-mode=Node,RBAC --enable-admission-plugins=NodeRestriction \
    --service-account-issuer=https://kubernetes.default.svc --service-account-key-file="$pki/accounts.pub" --service-account-signing-key-file="$pki/accounts.key" \
    --audit-policy-file="$state/audit.yaml" --audit-log-path="$state/log/audit.log" --audit-log-maxsize=200 --audit-log-maxbackup=1 \
    --kubelet-preferred-address-types=InternalIP --kubelet-client-certificate="$pki/admin.crt" --kubelet-client-key="$pki/admin.key"

for i in $(seq "$(wc -l < "$state/hosts")"); do "$here/node.sh" "$state" "$i" & done

await 240 "the API server" kubectl get --raw /readyz
keep controllers kube-controller-manager --kubeconfig="$pki/controllers.conf" --leader-elect=false --use-service-account-credentials \
    --node-monitor-grace-period="${grace}s" --node-monitor-period="$((grace * 100))ms" \
    --service-account-private-key-file="$pki/accounts.key" --root-ca-file="$pki/ca.crt" --cluster-signing-cert-file="$pki/ca.crt" --cluster-signing-key-file="$pki/ca.key"
# The scheduler can miss that a claim was bound, and would try the pod again only after five minutes.
keep scheduler kube-scheduler --kubeconfig="$pki/scheduler.conf" --leader-elect=false --pod-max-in-unschedulable-pods-duration=10s
keep dns coredns -conf "$state/Corefile"
keep volumes "$here/volumes.sh" "$state/volumes"

# Everything else is its child, or becomes it.
while :; do wait -n || true; sleep 0.1; done
