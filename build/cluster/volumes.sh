#!/bin/bash
# The provisioner of these StorageClasses. A volume is a directory of this machine.
#   standard  every node can mount it
#   sized     the same, with a file system of exactly its size, in memory, so that it can be filled
#   zonal     it is made for its first pod, and stays in that pod's zone, as a cloud's disk does
#   local     the same, but it stays on that pod's node, and cannot grow
# usage: volumes.sh DIRECTORY, in the mount namespace whose mounts the nodes see
set -uo pipefail
directory=$1 directories=slotwise.dev/directories file_systems=slotwise.dev/file-systems
kubectl apply -f - <<Y || exit 1
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: standard, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: $directories
allowVolumeExpansion: true
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: sized}
provisioner: $file_systems
allowVolumeExpansion: true
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: zonal}
provisioner: $directories
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: local}
provisioner: $directories
volumeBindingMode: WaitForFirstConsumer
Y

discard() { { ! mountpoint -q "$1" || umount "$1"; } && rm -rf "$1"; }
remove() {
    kubectl get pv --watch -o jsonpath='{.metadata.name} {.status.phase} {.spec.local.path}{"\n"}' | while read -r name phase path; do
        case "$phase $path" in "Released $directory/"?*) kubectl delete pv "$name" --wait=false && discard "$path" ;; esac
    done
}
provide() {
    # The controller notes on a claim who has to provide for its class.
    local fields='{.status.phase}|{.metadata.annotations.volume\.kubernetes\.io/storage-provisioner}|{.spec.storageClassName}|{.metadata.namespace}|{.metadata.name}|{.metadata.uid}|{.spec.resources.requests.storage}|{.status.capacity.storage}{"\n"}'
    kubectl get pvc --all-namespaces --watch -o jsonpath="$fields" | while IFS='|' read -r phase provisioner class namespace name uid size capacity; do
        case "$phase $provisioner" in
            "Pending $directories" | "Pending $file_systems") [ -n "${made[$uid]:-}" ] || make ;;
            "Bound $directories" | "Bound $file_systems") [ "$size" = "$capacity" ] || grow ;;
        esac
    done
}
options() { echo "mode=755,size=$(numfmt --from=auto "$size")"; }
# Prints the label of the nodes that can mount the claim's volume, and its value.
place() {
    local node zone='topology\.kubernetes\.io/zone' selected='volume\.kubernetes\.io/selected-node'
    [[ $class == zonal || $class == local ]] || { echo kubernetes.io/os linux && return; }
    node=$(kubectl get pvc "$name" -n "$namespace" -o "jsonpath={.metadata.annotations.$selected}")
    [ "$class" = zonal ] || { echo kubernetes.io/hostname "$node" && return; }
    echo "${zone//\\/}" "$(kubectl get node "$node" -o "jsonpath={.metadata.labels.$zone}")"
}
# An earlier run of this script may have ended half-way.
declare -A made
make() {
    local label value
    read -r label value < <(place) && [ -n "$value" ] || return
    mkdir -p "$directory/$uid"
    [ "$provisioner" = $directories ] || mountpoint -q "$directory/$uid" ||
        mount -t tmpfs -o "$(options)" "$uid" "$directory/$uid"
    kubectl apply -f - <<Y && made[$uid]=yes
apiVersion: v1
kind: PersistentVolume
metadata: {name: pvc-$uid, annotations: {pv.kubernetes.io/provisioned-by: $provisioner}}
spec:
  capacity: {storage: $size}
  accessModes: [ReadWriteOnce]
  storageClassName: $class
  persistentVolumeReclaimPolicy: Delete
  claimRef: {apiVersion: v1, kind: PersistentVolumeClaim, namespace: $namespace, name: $name, uid: $uid}
  local: {path: $directory/$uid}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: $label, operator: In, values: ["$value"]}]}]}}
Y
}
# A directory has room for more without being told.
grow() {
    [ "$provisioner" = $directories ] || mount -o "remount,$(options)" "$directory/$uid"
    kubectl patch pv "pvc-$uid" -p "{\"spec\": {\"capacity\": {\"storage\": \"$size\"}}}" &&
        kubectl patch pvc "$name" -n "$namespace" --subresource=status -p "{\"status\": {\"capacity\": {\"storage\": \"$size\"}}}"
}
set -m      # each watch gets a process group, so that none of its processes outlives this script
remove &
provide &
wait -n     # a watch that ended begins again with a list, when this script is started again
for group in $(jobs -p); do kill -- "-$group"; done
