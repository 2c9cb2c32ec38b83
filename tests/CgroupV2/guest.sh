#!/bin/sh
# The init process of the guest. It provides a container runtime and clients for the cases, and runs them.
# shellcheck disable=SC1091,SC2154 # The sourced files have these paths only in the guest.
set -u
export PATH=/usr/sbin:/usr/bin:/sbin:/bin
. /test/settings
. /test/cases.sh

cgroup=/sys/fs/cgroup/pod
log=/tmp/pod.log

boot() {
    mount -t proc proc /proc
    mount -t sysfs sysfs /sys
    mount -t cgroup2 -o nsdelegate cgroup2 /sys/fs/cgroup
    echo +memory > /sys/fs/cgroup/cgroup.subtree_control
    mkdir /sys/fs/cgroup/clients
    echo '127.0.0.1 localhost' > /etc/hosts
    ip link set lo up
    prlimit --pid $$ --nofile=20000
    echo "Linux $(uname -r), $(redis-server --version | cut -d ' ' -f 1-3), memory.max $limit_mib MiB"
}

# Runs start.sh as PID 1 of a container, which sees its own cgroup at /sys/fs/cgroup.
start_pod() {
    rm -rf /data/* /run/slotwise
    mkdir "$cgroup"
    echo $((limit_mib << 20)) > "$cgroup/memory.max"
    # The kubelet sets this too: the OOM killer kills all processes of the container.
    echo 1 > "$cgroup/memory.oom.group"
    (
        echo 0 > "$cgroup/cgroup.procs"
        export POD_NAME=orders-0-0 POD_UID=pod POD_IP=127.0.0.1 CLUSTER_UID=cluster
        export STABLE_HOST=orders-0-0.orders-nodes.shop.svc
        exec unshare --cgroup --pid --fork --mount-proc sh -c 'umount /sys/fs/cgroup &&
            mount -t cgroup2 -o ro cgroup2 /sys/fs/cgroup && exec sh /etc/slotwise/config/start.sh'
    ) >> "$log" 2>&1 &
    await 180 is_serving
    redis-cli cluster addslotsrange 0 16383 > /dev/null
    await 30 has_info cluster_state ok
}

is_empty() { grep -q 'populated 0' "$1/cgroup.events"; }

stop_clients() {
    echo 1 > /sys/fs/cgroup/clients/cgroup.kill
    await 30 is_empty /sys/fs/cgroup/clients
}

stop_pod() {
    stop_clients
    echo 1 > "$cgroup/cgroup.kill"
    await 30 is_empty "$cgroup"
    rmdir "$cgroup"
}

# Runs a client in the background, outside the container's cgroup.
spawn() {
    (echo 0 > /sys/fs/cgroup/clients/cgroup.procs && exec "$@") > /dev/null 2>&1 &
}

is_serving() { [ "$(redis-cli ping 2>&1)" = PONG ]; }
info() { printf 'INFO\nCLUSTER INFO\n' | redis-cli 2> /dev/null | tr -d '\r' | sed -n "s/^$1://p"; }
has_info() { [ "$(info "$1")" = "$2" ]; }
title() { redis-cli config get proc-title-template | tail -n 1; }
mib() { echo $(($(sed -n "s/^$1 //p" "$cgroup/memory.stat") >> 20)); }
oom_kills() { sed -n 's/^oom_kill //p' "$cgroup/memory.events"; }

print_memory() {
    printf '  %s, in MiB:' "$1"
    for kind in anon sock file slab_unreclaimable slab_reclaimable pagetables; do
        printf ' %s %s,' "$kind" "$(mib "$kind")"
    done
    echo " total $(($(cat "$cgroup/memory.current") >> 20)); OOM kills: $(oom_kills)"
}

# Aborts the case unless the command succeeds.
expect() {
    "$@" && return
    print_memory "Expected \"$*\""
    exit 1
}

# usage: await SECONDS COMMAND...
await() {
    deadline=$(($(date +%s) + $1))
    shift
    while [ "$(date +%s)" -lt "$deadline" ]; do
        ! "$@" || return 0
        sleep 0.1
    done
    expect "$@"
}

boot
failed=
for name in ${cases:-$tests}; do
    echo "$name"
    : > "$log"
    if ! (start_pod && "$name"); then
        failed="$failed $name"
        tail -n 8 "$log"
    fi
    stop_pod
done
if [ -z "$failed" ]; then echo 'All cases passed'; else echo "Failed:$failed"; fi
busybox poweroff -f
