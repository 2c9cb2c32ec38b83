#!/bin/bash
# A real Kubernetes on this machine, without Docker: every host has namespaces, a kubelet and a containerd of its own.
#   cluster.sh up                  starts one; images and programs that are missing are installed first
#   cluster.sh check               says what would stop that
#   cluster.sh prepare             only installs what is missing
#   cluster.sh usage               prints how to use it
#   cluster.sh down                ends it and removes all that it made; programs and images stay
#   cluster.sh image IMAGE...      gives images to every host, and to clusters that start later: pulled, or made of Debian's packages
#   cluster.sh load FILE           the same for an image that `docker save` wrote
#   cluster.sh program IMAGE FILE  the same for one of a program and all that lies beside it
#   cluster.sh forget IMAGE...     clusters that start later do not have them
#   cluster.sh off|on NODE         a host loses its power; it boots
#   cluster.sh shutdown NODE       a host gives its pods 15 s to end, deletes none of them, and goes off
# NAME=slotwise tells clusters apart; for up and check: NODES=3 (1 to 15), or their names and zones, HOSTS="NAME/ZONE ...", ADDRESSES=10.N.0.0/16 (any free one from 10.200 to 10.249), IMAGES="redis:7.0 ...",
# FAMILY=ipv4 (or ipv6, or dual: both, IPv4 first), GRACE=50 (seconds without a heartbeat until a host is lost), SYNC=60 (seconds until a kubelet looks at its pods again)
# KUBERNETES=1.29 for that version instead of that in versions.txt
set -uo pipefail
here=$(dirname "$(realpath "$0")")
. "$here/packages.sh"
. "$here/cluster/common.sh"
. "$here/cluster/programs.sh"
. "$here/cluster/images.sh"

fail() { echo "cluster: $*" >&2; exit 1; }

[[ ${NODES:-3} =~ ^([1-9]|1[0-5])$ ]] || fail "NODES=$NODES: must be 1 to 15"
# A name is that of a network card too.
[[ ${HOSTS:-node1/zone1} =~ ^([a-z][a-z0-9-]{0,13}[a-z0-9]/[a-z0-9-]+( |$)){1,15}$ ]] || fail "HOSTS=$HOSTS: must be 1 to 15 of NAME/ZONE, in small letters, digits and dashes, with up to 15 of them in a name"
[[ ${FAMILY:-ipv4} =~ ^(ipv4|ipv6|dual)$ ]] || fail "FAMILY=$FAMILY: must be ipv4, ipv6 or dual"
[[ ${GRACE:-50} =~ ^[1-9][0-9]{0,3}$ ]] || fail "GRACE=$GRACE: must be 1 to 9999 seconds"
[[ ${SYNC:-60} =~ ^[1-9][0-9]{0,3}$ ]] || fail "SYNC=$SYNC: must be 1 to 9999 seconds"
[[ ${KUBERNETES:-1.29} =~ ^1\.(29|[3-9][0-9])$ ]] || fail "KUBERNETES=$KUBERNETES: must be 1.29 or a later 1.N"
# The name becomes a directory that is removed in the end.
cluster=${NAME:-slotwise}
[[ $cluster =~ ^[a-z0-9][a-z0-9-]{0,39}$ ]] || fail "NAME=$cluster: use up to 40 small letters, digits and dashes"
clusters=$cache/clusters
state=$clusters/$cluster

need_root() { [ "$(id -u)" -eq 0 ] || fail "this needs root, as every host of the cluster gets namespaces of its own: run it as root, or with sudo"; }

# Says what would stop a start, before anything is built or installed for it.
check() {
    local count
    has_servers || fail "the Kubernetes servers cannot be downloaded for $(uname -m): put them on the PATH," \
        "or use a cluster that runs elsewhere (KUBECONFIG=...)"
    read -r _ _ count < /proc/self/uid_map
    [ "$count" -eq 4294967295 ] || lacks_rights "root here is another user outside"
    unshare --net --mount --pid --fork --mount-proc true 2> /dev/null || lacks_rights "namespaces cannot be made"
    (join_group "check-$$/node") 2> /dev/null && remove_empty_groups "check-$$" || lacks_rights "control groups cannot be made in /sys/fs/cgroup"
    [ "${FAMILY:-ipv4}" = ipv4 ] || [ "$(cat /proc/sys/net/ipv6/conf/default/disable_ipv6 2> /dev/null)" = 0 ] ||
        fail "FAMILY=$FAMILY: this machine has IPv6 switched off; switch it on (sysctl net.ipv6.conf.default.disable_ipv6=0), or use FAMILY=ipv4"
    install_missing ip:iproute2 && free_number > /dev/null || exit 1
}
lacks_rights() { fail "$1, as in a container without rights: use a virtual machine, a container that is --privileged, or a cluster that runs elsewhere (KUBECONFIG=...)"; }

# ---- one cluster

# A cluster runs as long as the process that started its namespaces, which holds this lock.
is_running() { [ -e "$clusters/$1/lock" ] && ! flock --nonblock "$clusters/$1/lock" true; }

# The first process in its namespaces.
first_process() { cat "/proc/$(cat "$state/pid")/task/$(cat "$state/pid")/children" | tr -d ' '; }

inside() { nsenter --target "$(first_process)" --net --mount --pid "$@"; }

need_running() { is_running "$cluster" || fail "no cluster named $cluster runs here: make cluster${NAME:+ NAME=$cluster}"; }

remove_groups() {
    local hierarchy
    for hierarchy in $(hierarchies); do find "$hierarchy/$1" -depth -type d -exec rmdir {} + 2> /dev/null; done
    return 0
}

# Removes what is left of a cluster whose processes have ended.
remove() {
    await 30 "the control groups of $1 to be empty" remove_empty_groups "$1"
    rm -rf "${clusters:?}/${1:?}"
}
remove_empty_groups() {
    local hierarchy
    remove_groups "$1"
    for hierarchy in $(hierarchies); do [ ! -e "$hierarchy/$1" ] || return 1; done
}

# Of runs that were killed.
remove_remains() {
    local directory
    for directory in "$clusters"/*/; do
        directory=$(basename "$directory")
        [ "$directory" = '*' ] || is_running "$directory" || remove "$directory"
    done
}

free_number() {
    local number
    if [ -n "${ADDRESSES:-}" ]; then
        [[ $ADDRESSES =~ ^10\.([0-9]{1,3})\.0\.0/16$ ]] && [ "${BASH_REMATCH[1]}" -le 255 ] || fail "ADDRESSES=$ADDRESSES: must be 10.N.0.0/16"
        [ -z "$(ip route show root "$ADDRESSES")" ] || fail "ADDRESSES=$ADDRESSES: this machine has a route into it already ($(ip route show root "$ADDRESSES" | head -n 1)); choose another one, or none for any that is free"
        echo "${BASH_REMATCH[1]}"
        return
    fi
    for number in {200..249}; do
        [ -n "$(ip route show root "10.$number.0.0/16")" ] || { echo "$number"; return; }
    done
    fail "this machine has routes into every range from 10.200.0.0/16 to 10.249.0.0/16; choose another one: ADDRESSES=10.N.0.0/16"
}

prepare() { find_servers && provide_images "$pause" ${IMAGES-redis:7.0} && make_libraries || exit 1; }

up() {
    local hosts=${HOSTS:-} number link i
    [ -n "$hosts" ] || for ((i = 1; i <= ${NODES:-3}; i++)); do hosts+="node$i/zone$i "; done
    end_half_started
    is_running "$cluster" || check
    mkdir -p "$clusters" || exit 1
    find_clients || exit 1
    if is_running "$cluster"; then
        echo "The cluster $cluster runs already"
        usage
        return
    fi
    prepare

    exec 7> "$clusters.lock"
    flock --wait 120 7 || fail "another cluster is being started since 120 s"
    remove_remains
    number=$(free_number) || exit 1
    link=slotwise$number
    mkdir -p "$state/log"
    printf '%s\n' $hosts | tr / ' ' > "$state/hosts"
    printf '%s\n' "network=10.$number" "grace=${GRACE:-50}" "sync=${SYNC:-60}" "family=${FAMILY:-ipv4}" > "$state/settings"
    . "$state/settings"
    exec 6> "$state/starting" 9> "$state/lock"
    flock --nonblock 6
    flock --nonblock 9
    trap 'down; exit 130' INT TERM HUP
    {
        echo $BASHPID > "$state/pid"
        exec unshare --net --mount --pid --fork --kill-child --mount-proc --propagation private \
            "$here/cluster/control-plane.sh" "$state" > "$state/log/start.log" 2>&1 < /dev/null 6>&- 7>&-
    } &
    exec 9>&-
    await 10 "the first process of the cluster" has_first_process &&
        ip link add "$link" type veth peer name machine netns "$(first_process)" &&
        ip link set "$link" up && route_into 4 "$link" && { [ "$family" = ipv4 ] || route_into 6 "$link"; } ||
        give_up "the network of the cluster could not be made"
    exec 7>&-

    export KUBECONFIG=$state/kubeconfig
    await 300 "all hosts to be Ready" is_ready_or_gone "$(wc -l < "$state/hosts")" && is_running "$cluster" || give_up "the cluster did not start"
    rm "$state/starting"
    usage
}
# usage: route_into VERSION CARD. The route of IPv4 also marks the number as taken, so every cluster has it.
# Services are reached through the first host.
route_into() {
    add_address "$1" 254 "$2" && ip route add "$(all_addresses "$1")" via "$(host_address "$1" 1)" &&
        ip route add "$(all_services "$1")" via "$(host_address "$1" 11)"
}
# Whoever starts a cluster holds a lock until it is Ready. Nobody does, and the file is still there: that one was killed.
end_half_started() {
    [ -e "$state/starting" ] || return 0
    flock --nonblock 6 6< "$state/starting" || echo "Waiting for another make to start the cluster $cluster, for at most 300 s"
    flock --wait 300 6 6< "$state/starting" || fail "another make starts the cluster $cluster since 300 s"
    [ ! -e "$state/starting" ] || down > /dev/null
}
has_first_process() { [ -n "$(first_process)" ]; }
is_ready_or_gone() {
    ! is_running "$cluster" || { [ "$(kubectl get nodes --no-headers | grep -c ' Ready ')" -eq "$1" ] && kubectl get serviceaccount default && kubectl get storageclass standard; }
}
give_up() {
    local logs=$cache/logs-of-$cluster
    tail -n 5 "$state/log/start.log" >&2
    rm -rf "$logs"
    cp -r "$state/log" "$logs"
    down > /dev/null
    fail "$1; the logs are in $logs"
}

usage() {
    local path=
    find_clients || exit 1
    # the shell that it is for may have another kubectl, or none
    case $(command -v kubectl) in "$cache"/*) path=" PATH=$(dirname "$(command -v kubectl)"):\$PATH" ;; esac
    echo "  export KUBECONFIG=$state/kubeconfig$path"
    echo "  kubectl get nodes"
}

down() {
    if [ ! -e "$state" ]; then
        echo "No cluster named $cluster is here"
        return
    fi
    # After a boot its number is somebody else's.
    ! is_running "$cluster" || kill -KILL "$(cat "$state/pid")"
    remove "$cluster"
    echo "The cluster $cluster is gone"
}

# ---- images

give_image() { # from the store to every host that is on
    local socket jobs=() job code=0
    for socket in "$state"/*/run/containerd/containerd.sock; do
        images export - "$(whole_name "$1")" | ctr --address "$socket" --namespace k8s.io images import - > /dev/null &
        jobs+=($!)
    done
    for job in "${jobs[@]}"; do wait "$job" || code=1; done
    return $code
}

image() {
    local name
    [ $# -gt 0 ] || fail "usage: cluster.sh image IMAGE..."
    find_servers && PULL=yes provide_images "$@" || exit 1
    ! is_running "$cluster" || for name; do with_store give_image "$name" || fail "$name did not get to every host"; done
}

forget() {
    local name
    find_servers || exit 1
    for name; do
        [ -e "$store/names/$(whole_name "$name")" ] || fail "$name is not in $store"
        with_store images remove "$(whole_name "$name")" > /dev/null && rm "$store/names/$(whole_name "$name")" || fail "$name could not be removed"
    done
}

load() {
    local name
    [ -r "${1:-}" ] || fail "usage: cluster.sh load FILE, written by docker save"
    name=$(tar -xOf "$1" manifest.json | sed -n 's/.*"RepoTags":\["\([^"]*\)".*/\1/p')
    [ -n "$name" ] || fail "$1 has no manifest.json that names an image"
    find_servers || exit 1
    # While containerd removes the image that this one replaces, it may also remove a layer that both have. The second try finds it gone, and brings it.
    with_store import_image "$name" < "$1" || with_store import_image "$name" < "$1" || fail "$1 could not be imported"
    ! is_running "$cluster" || with_store give_image "$name"
}

program() {
    local file
    [ $# -eq 2 ] && [ -x "$2" ] && [ ! -d "$2" ] || fail "usage: cluster.sh program IMAGE FILE, a program"
    find_servers || exit 1
    file=$(mktemp)
    make_program_image "$1" "$2" > "$file" && load "$file" || { rm "$file"; exit 1; }
    rm "$file"
}

# ---- hosts

node_number() {
    cut -d ' ' -f 1 "$state/hosts" | grep -nxF -e "${1:-}" | cut -d : -f 1 | grep . || fail "${1:-no name}: not a host of the cluster $cluster, which has $(cut -d ' ' -f 1 "$state/hosts" | xargs)"
}

# The processes that a host lives by.
node_processes() { echo "node.sh $state $1 started"; }
is_off() { ! inside pgrep -f "$(node_processes "$1")"; }

off() {
    local number
    need_running
    number=$(node_number "${1:-}") || exit 1
    ! is_off "$number" > /dev/null || return 0
    # Silence first: processes that end would say good-bye to those that they talk to.
    inside ip link set "$1" down
    inside pkill -KILL -f "$(node_processes "$number")"
    await 10 "the processes of $1 to end" is_off "$number"
}
shutdown() {
    local kubelet
    need_running
    node_number "${1:-}" > /dev/null && find_servers || exit 1
    kubelet=$(inside pgrep -f "^kubelet .*--hostname-override=$1 ") || fail "$1 is off"
    # A kubelet learns of a shutdown from systemd, which these hosts lack. So a script acts in its place.
    inside kill -STOP "$kubelet"
    KUBECONFIG=$state/kubeconfig inside nsenter --target "$kubelet" --mount --pid \
        timeout 15 "$here/cluster/shutdown.sh" "$1"
    off "$1"
}

on() {
    local number
    need_running
    find_servers || exit 1
    number=$(node_number "${1:-}") || exit 1
    is_off "$number" > /dev/null || return 0
    inside setsid --fork "$here/cluster/node.sh" "$state" "$number" >> "$state/log/start.log" 2>&1 < /dev/null
}

command=${1:-}
case $command in
    check | prepare | up | down | usage | image | forget | load | program | off | on | shutdown)
        need_root && shift && "$command" "$@"
        ;;
    *) sed -n '2,/^set/{/^set/d;s/^# \?//;p}' "$0"; exit 2 ;;
esac
