# Read by the scripts of a cluster, outside and inside of its namespaces.
# A cluster has 10.N.0.0/16: the machine itself 10.N.0.254, the control plane 10.N.0.1, node I 10.N.0.(10+I) with pods in 10.N.I.0/24, Services from 10.N.128.0 on.
# With IPv6 it has fd73:6c6f:N::/48, with the same numbers: fd73:6c6f:N::254, fd73:6c6f:N::1, pods in fd73:6c6f:N:I::/64, Services in fd73:6c6f:N:128::/112.

# The versions of IP that the cluster has, the primary one first. These functions read the cluster's settings, and take a version first.
versions() { case ${family:-ipv4} in ipv4) echo 4 ;; ipv6) echo 6 ;; dual) echo 4 6 ;; esac; }
by_version() { if [ "$1" = 4 ]; then echo "$network$2"; else echo "fd73:6c6f:${network#10.}$3"; fi; }
host_address() { by_version "$1" ".0.$2" "::$2"; }
host_address_and_length() { by_version "$1" ".0.$2/24" "::$2/64"; }
pods_of_host() { by_version "$1" ".$2.0/24" ":$2::/64"; }
all_pods() { by_version "$1" .0.0/17 ::/56; }
all_services() { by_version "$1" .128.0/17 :128::/112; }
first_service() { by_version "$1" .128.1 :128::1; }
all_addresses() { by_version "$1" .0.0/16 ::/48; }

# usage: primary FUNCTION [ARGUMENT], or listed FUNCTION [ARGUMENT]: for the primary version, or for all with commas between them
primary() { "$1" "$(versions | cut -c 1)" "${2:-}"; }
listed() { local version; for version in $(versions); do "$1" "$version" "${2:-}"; done | paste -sd ,; }

# usage: add_address VERSION NUMBER CARD. Nobody else has the address, so it need not wait for a check.
add_address() { ip "-$1" address add "$(host_address_and_length "$1" "$2")" dev "$3" $([ "$1" = 4 ] || echo nodad); }
forward() { if [ "$1" = 4 ]; then sysctl -q -w net.ipv4.ip_forward=1; else sysctl -q -w net.ipv6.conf.all.forwarding=1 net.ipv6.conf.default.accept_dad=0; fi; }

# usage: await SECONDS WHAT COMMAND...: until the command succeeds
await() {
    local bound=$1 what=$2 until=$((SECONDS + $1))
    shift 2
    until "$@" > /dev/null 2>&1; do
        if [ $SECONDS -ge $until ]; then
            echo "Waited $bound s for $what" >&2
            return 1
        fi
        sleep 0.1
    done
}

# usage: keep NAME COMMAND...: a daemon, started again when it ends, with a log of its own
keep() {
    local name=$1 code
    # Go's idle threads spin, and its collector runs often on small heaps. The pods need that processor time.
    local -x GOMAXPROCS=1 GOGC=300
    shift
    while :; do
        "$@" < /dev/null && code=0 || code=$?   # whoever calls this may end at the first error
        echo "$name ended with $code; it is started again"
        sleep 1
    done >> "$state/log/$name.log" 2>&1 &
}

# The control group hierarchies: one since version 2, else one for each controller.
hierarchies() { if [ -e /sys/fs/cgroup/cgroup.procs ]; then echo /sys/fs/cgroup; else ls -d /sys/fs/cgroup/*/; fi; }

# A group of version 2 hands its controllers down one by one, and only while no process is in it. A container's first group holds all of its processes.
hand_down() {
    local process
    hand_controllers_down "$1"
    [ -n "$(cat "$1/cgroup.controllers")" ] && [ -z "$(cat "$1/cgroup.subtree_control")" ] || return 0
    mkdir -p "$1/processes"
    for process in $(cat "$1/cgroup.procs"); do echo "$process" > "$1/processes/cgroup.procs" || true; done 2> /dev/null
    hand_controllers_down "$1"
}
hand_controllers_down() {
    local controller
    for controller in $(cat "$1/cgroup.controllers"); do echo "+$controller" > "$1/cgroup.subtree_control" || true; done 2> /dev/null
}

# Moves this shell, and what it starts, into a control group for daemons. The kubelet makes those of the pods beside it.
# usage: join_group CLUSTER/NODE
join_group() {
    local hierarchy group part
    for hierarchy in $(hierarchies); do
        group=${hierarchy%/}
        for part in "${1%/*}" "${1#*/}" daemons; do
            [ ! -e "$group/cgroup.subtree_control" ] || hand_down "$group"
            group=$group/$part
            mkdir -p "$group"
            # One of version 1 begins without processors and memory.
            [ ! -e "$group/cpuset.cpus" ] || [ -e "$group/cgroup.subtree_control" ] || [ -n "$(cat "$group/cpuset.cpus")" ] || for part in cpus mems; do cat "${group%/*}/cpuset.$part" > "$group/cpuset.$part"; done
        done
        echo $BASHPID > "$group/cgroup.procs"
    done
}
