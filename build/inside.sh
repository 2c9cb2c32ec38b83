#!/bin/bash
# Runs a command as a client inside the Kubernetes of KUBECONFIG, like a pod in the network of the first host: it reaches pods and Services, by their names too.
# The cluster has to be one that cluster.sh started.
#   inside.sh COMMAND...
set -euo pipefail

fail() { echo "inside: $*" >&2; exit 1; }

[ $# -gt 0 ] || { sed -n '2,/^set/{/^set/d;s/^# \?//;p}' "$0"; exit 2; }
[ "$(id -u)" -eq 0 ] || fail "this needs root, as the command joins the network of a host: run it as root, or with sudo"
state=$(dirname "${KUBECONFIG:-.}")
[ -e "$state/settings" ] && [ -e "$state/pid" ] && ! flock --nonblock "$state/lock" true ||
    fail "KUBECONFIG=${KUBECONFIG:-} is not that of a cluster that runs on this machine: make cluster starts one"

control_plane=$(tr -d ' ' < "/proc/$(cat "$state/pid")/task/$(cat "$state/pid")/children")
read -r host _ < "$state/hosts"
exec nsenter --net="/proc/$control_plane/root/run/netns/$host" "$(dirname "$0")/with-names.sh" "$@"
