#!/bin/bash
# Runs a command as a client outside of the Kubernetes of KUBECONFIG: it reaches the hosts' addresses and the tests' load balancers (10.N.0.200 to .249), but no pod, no Service address and no name server.
# The cluster has to be one that cluster.sh started. Any number of commands may run at once, and each one's network ends with it.
#   outside.sh COMMAND...
#   HOSTS_FILE=FILE   the names that it can look up, in the form of /etc/hosts
set -euo pipefail

fail() { echo "outside: $*" >&2; exit 1; }

[ $# -gt 0 ] || { sed -n '2,/^set/{/^set/d;s/^# \?//;p}' "$0"; exit 2; }
[ "$(id -u)" -eq 0 ] || fail "this needs root, as the command gets a network of its own: run it as root, or with sudo"
state=$(dirname "${KUBECONFIG:-.}")
[ -e "$state/settings" ] && [ -e "$state/pid" ] && ! flock --nonblock "$state/lock" true ||
    fail "KUBECONFIG=${KUBECONFIG:-} is not that of a cluster that runs on this machine: make cluster starts one"
[ -r "${HOSTS_FILE:=/dev/null}" ] || fail "HOSTS_FILE=$HOSTS_FILE cannot be read: correct it, or unset it"

# The command takes this process's place, so that signals reach it.
[ "${OUTSIDE_PROCESS:-}" = $$ ] || OUTSIDE_PROCESS=$$ exec unshare --net --mount "$0" "$@"
unset OUTSIDE_PROCESS
. "$state/settings"
. "$(dirname "$0")/cluster/common.sh"
control_plane=$(tr -d ' ' < "/proc/$(cat "$state/pid")/task/$(cat "$state/pid")/children")
on_bridge() { nsenter --target "$control_plane" --net "$@"; }

# A link's name can be had once, and stands for its address. The link ends with the last process in this network.
# The hardware address is fixed, as hosts remember it.
for number in {100..199} none; do
    [ "$number" != none ] || fail "no link could be made; 100 commands may run outside of one cluster at once"
    byte=$(printf %x "$number")
    ! on_bridge ip link add "outside$number" type veth peer name eth0 address "02:00:00:00:00:$byte" netns $$ 2> /dev/null || break
done
on_bridge ip link set "outside$number" master nodes up
ip link set lo up
ip link set eth0 up
for version in $(versions); do
    ip address add "$(host_address "$version" "$number")" dev eth0 $([ "$version" = 4 ] || echo nodad)
    for ((i = 1; i <= $(wc -l < "$state/hosts"); i++)); do ip route add "$(host_address "$version" $((10 + i)))" dev eth0; done
done
printf "route add $network.0.%d dev eth0\n" {200..249} | ip -batch -

# usage: replace FILE < CONTENT, for this command alone
replace() {
    local file
    file=$(mktemp)
    cat > "$file"
    umount "$1" 2> /dev/null || true    # nothing can be mounted over the file of with-names.sh, which is deleted
    mount --bind "$file" "$1"
    rm "$file"
}
{ echo "127.0.0.1 localhost $(hostname)"; cat "$HOSTS_FILE"; } | replace /etc/hosts
echo "nameserver 127.0.0.1" | replace /etc/resolv.conf
exec "$@"
