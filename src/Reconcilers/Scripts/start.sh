#!/bin/sh
# Starts the server of this pod. It runs at every start of the container, also when the kubelet restarts the container
# in place and the operator cannot interfere. So whatever must be decided before the server answers is decided here, in
# gate.sh.
set -eu
umask 077

# A shell that is the first process of its container ignores signals without a handler: a pod that is deleted while it
# starts would stay for its whole grace period.
trap 'exit 143' TERM INT

. /etc/slotwise/config/query.sh
data=/data
own_table=$data/nodes.conf

abort() {
    echo "$*" >&2
    exit 1
}

# Sets $lacking to those of the programs that are not on the PATH, each after a comma.
find_lacking() {
    lacking=
    for program; do
        command -v "$program" > /dev/null || lacking="$lacking,${program##*/}"
    done
}

server=$(command -v valkey-server || command -v redis-server) || server=redis-server
find_lacking "$server" "$client" cat date grep head mkdir mv rm sed sleep sort tail timeout touch tr wc
[ -z "$lacking" ] || {
    echo "start: the image lacks ${lacking#,}" >&2
    exit 127
}

# A pod that a backup tool copied into another namespace has the identity and the passwords of the original, and its
# volume has the original's addresses: the server would join the original. The kubelet writes the true name here.
# The file is read once, as the kubelet empties and rewrites it for each container of the pod.
if true_name=$(grep -s "[[:space:]]${STABLE_HOST%.*.svc}\.[^.]*\.svc" /etc/hosts) &&
    ! echo "$true_name" | grep -qF "$STABLE_HOST"; then
    echo "start: this pod is a copy of $STABLE_HOST from another namespace: the operator replaces it" >&2
    exit 1
fi

# Some kinds of volumes ignore fsGroup, and their directory stays root's.
[ -r "$data" ] && [ -w "$data" ] && [ -x "$data" ] \
    || abort "user $(id -u) may not write to the volume: it is read-only, or its StorageClass ignores fsGroup;" \
        "choose another StorageClass, or set a user that may write in spec.podTemplate.spec.securityContext"

# The server reports the path of its configuration file (INFO server, config_file). By that path the operator
# recognizes, on the very connection it uses, that this server belongs to this pod of this cluster, and not to another
# one at a re-used address. The name of the file tells how this process was started: redis.conf, or redis-DECISION.conf
# when the gate decided something.
mkdir -p "$run"

# These files of probe.sh describe the last process.
rm -f "$run/master-since" "$run/readiness" "$run/closing"

# The readiness probe removes it when this process has joined the cluster.
: > "$run/joining"

# Waits until no server of another pod uses this volume.
#
# Kubernetes lets two pods on one host share a volume that only one host may use. When a pod is deleted by force while
# its host is cut off, the kubelet later starts the next pod of that name while it still ends the old one. Two servers
# with the same node id, append-only file and nodes.conf would replace each other in the tables of all nodes. Redis' own
# lock on nodes.conf does not prevent it: since 7.2 a save replaces the file, and the lock is lost. So the new pod waits
# until the old one, which is being stopped, has ended.
#
# The lock is on the directory, because nothing can be created on a full volume. The server inherits it until its
# process ends.
lock_volume() {
    outlived= told=
    command -v flock > /dev/null || return 0
    exec 9< "$data"
    # flock prints a message only when it fails for another reason than a held lock. Then this volume has no such locks.
    until problem=$(flock -n 9 2>&1) || [ -n "$problem" ]; do
        [ -n "$told" ] || echo "start: the server of another pod still runs on this volume: waiting until it has ended"
        told=yes
        sleep 1
    done
    [ -z "$problem" ] || { echo "start: no lock keeps a second server off this volume: $problem"; return 0; }

    # So the server of the previous pod has ended. No kubelet reports that of a deleted pod, and the operator may need
    # it as a proof, so the gate tells it. A lock says nothing about another mount: file systems in user space have one
    # for each pod.
    mount=$(stat -c %d "$data") || return 0
    before=$(grep -sv "^$POD_UID " "$data/lock-holders" | tail -n 1)
    [ "${before#* }" != "$mount" ] || outlived=${before% *}
    {
        printf '%s\n' "${before:-nobody}" "$POD_UID $mount" > "$data/lock-holders.new" \
            && mv "$data/lock-holders.new" "$data/lock-holders"
    } 2> /dev/null || rm -f "$data/lock-holders.new" "$data/lock-holders"
}
lock_volume
read_tls

. "$config/volume.sh"
. "$config/reserve.sh"
. "$config/dataset.sh"
. "$config/gate.sh"

# Before anything is written: on a full volume a server would not even start. The probe makes the reserve again, because
# clients wait for this start.
look_at_volume && release_reserve || true

# Removes the addresses of another cluster from nodes.conf. The volume may be a copy of another cluster's, or be left of
# an earlier cluster of this name. Living servers of the original may be at these addresses, with the same node ids:
# both clusters would merge and take each other's slots (redis #6174). So no address is believed, and no name of another
# cluster. The operator introduces the nodes of this cluster to each other.
forget_other_cluster() {
    [ -s "$own_table" ] && [ -s "$data/cluster" ] && [ "$(cat "$data/cluster")" != "$CLUSTER_UID" ] || return 0
    echo "start: the volume belonged to another cluster ($(cat "$data/cluster")): forgetting that cluster's addresses"
    domain=$(printf '%s' "${STABLE_HOST#*.}" | sed 's/\./\\./g')
    sed -e '/ myself,/b' -e '/^vars /b' \
        -e 's/^\([0-9a-f]*\) [^ ,]*\([^ ]*\) \([^ ]*\) /\1 :0@0\2 \3,noaddr /' \
        -e "/^[0-9a-f]* :0@0,[^ ,]*\.${domain}[, ]/!s/^\([0-9a-f]* :0@0\),[^ ,]*/\1,/" \
        "$own_table" > "$own_table.new" || true
    replace_table || abort "start: $own_table cannot be written: the volume needs room"
}
forget_other_cluster
[ -f "$data/cluster" ] && [ "$(cat "$data/cluster")" = "$CLUSTER_UID" ] || echo "$CLUSTER_UID" > "$data/cluster" || true

# Files that a killed server was writing, each as large as the dataset. No server ever deletes them (redis #3065).
rm -f "$data"/temp-*.rdb "$data"/temp-rewriteaof-*.aof "$data/repaired"

# Nothing falls back to the clear.
[ -z "${ONLY_TLS:-}" ] || [ -n "$secure" ] \
    || abort "start: $config/tls.conf names no certificate yet: this server must not serve in the clear"

# Redis 8.12 starts without TLS only with "cluster-bus-port-protected-mode no", and older servers refuse that directive.
# No version number tells which server this is, so it is asked. It cannot start from this file, and says why.
bus_directive=cluster-bus-port-protected-mode
printf '%s\n' 'cluster-enabled yes' 'port 0' 'cluster-config-file /dev/null/nodes.conf' > "$run/bus.conf"
"$server" "$run/bus.conf" 2>&1 | grep -q "$bus_directive" || bus_directive=

heal_table
pass_gate
align_shard_ids
prepare_modules

# In a cluster that is closed to writes, the user default is off while the server replays its files with that user's
# rights. It may read afterwards, also while no operator runs.
admit_readers() {
    until query_own 'INFO persistence' | grep -q '^loading:0'; do
        kill -0 $$ || return 0
        sleep 0.1
    done
    query_own 'ACL LIST' | grep -q 'user default off' || return 0
    query_own "ACL SETUSER default $1"
}
if reading=$(cat "$credentials/default-after-loading" 2> /dev/null); then
    (exec 9<&- > /dev/null 2>&1 && admit_readers "$reading") &
fi

# Sets $limit, $used to the unreclaimable memory, and $sockets to the MiB of sockets in it. Fails without a limit.
look_at_memory() {
    group=/sys/fs/cgroup limit_file=memory.max
    [ -e "$group/$limit_file" ] || group=$group/memory limit_file=memory.limit_in_bytes
    # Without a limit, cgroup v2 says max, and cgroup v1 a number of 19 digits.
    read -r limit < "$group/$limit_file" && [ "$limit" != max ] && [ ${#limit} -lt 16 ] || return 1
    while read -r kind bytes; do
        case $kind in
            # Only cgroup v2 charges sockets to the container.
            rss) used=$bytes sockets=0 && return 0 ;;
            anon) used=$bytes ;;
            sock) used=$((used + bytes)) sockets=$((bytes >> 20)) && return 0 ;;
        esac
    done < "$group/memory.stat"
    return 1
}

# Sets $fork to the process that the server has forked, if there is one.
find_fork() {
    for process in /proc/[0-9]*; do
        read -r number name state parent _ < "$process/stat" || continue
        [ "$parent $name" != "$$ (${server##*/})" ] || [ "$state" = Z ] || fork=$number
    done
}

# Reports $sockets in 64ths of the limit, and the stalled peers (SocketReport.cs). It repeats an overwritten report.
report_sockets() {
    case $title in *sockets-*) reported=${title#*sockets-} ;; *'[cluster]'*) reported=0 ;; *) return ;; esac
    step=$(((limit >> 26) + 1)) change=$((sockets - ${reported%%.*}))
    [ $((${change#-} * 4)) -gt $((step * 3)) ] && ! kill -0 "${reporter:-none}" || return
    wait
    peers=$(sed -En 's/.* (.*:.{4}) 01 0{0,3}[^0][^ ]* (04|01:.{8} 0*[^0 ]).*/\1/p' /proc/net/tcp* \
        | head -n 1000 | tr '\n' ' ')
    set_title "sockets-$(((sockets + step / 2) / step * step)). {server-mode}${title#*cluster]}" \
        "ignore-warnings '$peers'" &
    reporter=$!
}

# True if the server's title has a request of the operator that $fork has not inherited (FileForks.cs).
is_fork_given_up() {
    case $title in *end-fork-*) request=${title#*end-fork-} ;; *) return 1 ;; esac
    read -r inherited < "/proc/$fork/cmdline"
    case $inherited in '' | *"end-fork-${request%%.*}."*) return 1 ;; esac
}

# Ends a fork before the kernel kills the whole container for it (law 22). The operator slows writes so that this never
# happens, but no operator may be running. The reserve is that of ContainerMemory.cs. SIGUSR1 is no error to a server,
# which forks again later. Each poll costs a process, so polls are frequent only while a fork may exhaust the room.
guard_memory() {
    set +e
    alone=0
    while kill -0 $$ && look_at_memory; do
        read -r title < /proc/$$/cmdline
        ceiling=$((limit - 8388608 - limit / 50)) fork= rest=3000
        if [ $((used * 2)) -gt "$ceiling" ]; then
            find_fork
            [ -n "$fork" ] || alone=$used
            [ $(((limit + alone) / 2)) -le "$ceiling" ] || ceiling=$(((limit + alone) / 2))
            # Clients at full speed copy some 500 MB a second.
            rest=$(((ceiling - used) / 500000)) least=${fork:+10}
            [ "$rest" -ge "${least:=250}" ] || rest=$least
            [ "$rest" -le 100 ] || [ -z "$fork" ] || rest=100
        fi
        if [ -n "$fork" ] && { [ "$used" -ge "$ceiling" ] || is_fork_given_up; } && kill -USR1 "$fork"; then
            echo "memory: ended the server's fork, as the container uses $used of $limit bytes" >> /proc/$$/fd/1
        fi
        report_sockets
        sleep "$((rest / 1000)).$((rest / 100 % 10))$((rest / 10 % 10))" || sleep 1
    done
}
(exec 9<&- > /dev/null 2>&1 && guard_memory) &

# With spec.recovery.nodeLoss Fast, a master may have been replaced behind a cut, where no operator can tell it so.
starts_fenced() {
    grep -qs ' myself,master.*connected [0-9]' "$own_table" && [ "$(directive min-replicas-max-lag)" = 1 ] \
        && [ "$(directive min-replicas-to-write) $(directive repl-ping-replica-period)" = '0 1' ]
}

file="$run/redis${decision:+-$decision}.conf"
{
    echo "include $config/redis.conf"
    [ ! -e "$config/tls.conf" ] || echo "include $config/tls.conf"
    [ -z "$bus_directive" ] || grep -qs '^tls-cluster yes' "$config/tls.conf" || echo "$bus_directive no"
    ! starts_fenced || echo 'min-replicas-to-write 1'
    [ -z "${ONLY_TLS:-}" ] || echo 'port 0'
    printf '%s\n' "unixsocket $local_socket" 'unixsocketperm 660'
    # Directives that servers read only when they start come from the pod, not from the shared file: a new value must
    # not reach a server before its pod is replaced.
    printf '%s\n' "${FIXED_CONFIG:-}"
    # Corrects the address of an earlier pod in nodes.conf at once.
    announce_address
    ! needs_hostname || echo "cluster-announce-hostname $STABLE_HOST"
    # A server runs without these, but its volume is not guarded. The operator reads this path, and says so.
    find_lacking flock stat df dd ln cp "${server%-server}-check-aof" "${server%-server}-check-rdb"
    [ -z "$module_report$lacking" ] || echo "pidfile $run$module_report/lacks$lacking"
    [ ! -s "$modules" ] || echo "include $run/modules.conf"
    read_password replication
    printf 'masterauth %s\n' "$password"
} > "$file"

# The file stays until the readiness probe sees that the server has read its data (dataset.sh). Made by touch, because a
# failed redirection alone would end this script.
! uses_aof || touch "$data/unread" 2> /dev/null || true

exec "$server" "$file"
