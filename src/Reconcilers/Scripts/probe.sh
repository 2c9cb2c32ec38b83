#!/bin/sh
# Answers the kubelet's probes. It asks only the local server, and for the cluster's state only until that server has
# joined. Otherwise the loss of a majority of masters would empty the Service and freeze every disruption budget.
#
# Starting a program in a container costs the host some 0.05 s of processor time; letting it wait costs nothing. So a
# probe with SECONDS stays for up to that long:
#   readiness  answers at once if the kubelet has another answer or none, else as soon as the answer changes
#   liveness   goes on asking a server that does not answer
#
# usage: probe.sh readiness|liveness [SECONDS]
set -eu

. /etc/slotwise/config/query.sh
. "$config/volume.sh"
. "$config/reserve.sh"
. "$config/shard.sh"

stay=${2:-0}

# No question leaves the pod. A certificate that has expired does not end the connections that are open.
secure=${secure:+$secure --insecure}

# A master pings its replicas every 10 s by default.
period=$(directive repl-ping-replica-period) && period=${period:-$(directive repl-ping-slave-period)}
longest_silence=$((3 * ${period:-10}))

# In seconds. A master that starts in a healthy cluster says CLUSTERDOWN for 2 s, and for 5 s more if it was alone then.
longest_join=10

fail() {
    echo "$1"
    exit 1
}

# Any answer counts, also LOADING, BUSY, NOAUTH or MASTERDOWN: a server that loads or runs a slow script must not be
# killed. Nor must a server on a host where the client alone takes many seconds, so a probe with time waits for one
# answer instead of asking again.
answers() {
    # The second question is for report_volume.
    answer=$(query_own "PING${newline}CONFIG GET proc-title-template" $((stay > 4 ? stay : 4)))
    # The client begins some of its errors with an empty line.
    answer=${answer#"$newline"}
    title=${answer##*"$newline"} answer=${answer%%"$newline"*}
    case "$answer" in
        # Terminated is busybox's message for a client whose time is up.
        '' | *'Connection refused'* | Terminated*) return 1 ;;
        # A server that refuses a certificate lives. All would be killed at once, with the keys in their memory.
        *'Could not connect'* | Error:*) [ -n "$secure" ] ;;
    esac
}

# Sets a variable for each field of INFO that matters here, and $title to the title of the server's process.
look() {
    title= loading= role= master_host= master_link_status= master_last_io_seconds_ago=
    slave_repl_offset= master_replid2= cluster_state= cluster_slots_assigned= cluster_stats_messages_received=
    info=$(query_own "INFO persistence replication${newline}CLUSTER INFO${newline}CONFIG GET proc-title-template" 4)
    while read -r line; do
        # Every line of INFO ends with a carriage return.
        name=${line%%:*} value=${line#*:} value=${value%?}
        case $name in
            '{title}'*) title=$line ;;
            *[!a-z0-9_]*) ;;
            loading | role | master_* | slave_* | cluster_*) eval "$name=\$value" ;;
        esac
    done <<END
$info
END
}

# How many bytes this replica is behind the offset that its master last reported on the bus. With sed, because the shell
# alone would take long to read the table of a large cluster.
lag() {
    wrote=$(query_own 'CLUSTER SHARDS' 4 | sed -n "/^$master_host\$/,/^health/{/^replication-offset/{n;p;q;};}")
    echo $((${wrote:-0} - slave_repl_offset))
}

owns_slots() {
    query_own 'CLUSTER NODES' 4 | grep -q ' myself,master.* connected [0-9]'
}

# Whether this process can tell a new client where the slots are, or has been able to. start.sh makes the file
# "joining", which stays until then.
#
# In a cluster that has lost slots or its majority, no server can. A master with slots and a replica therefore wait
# only for a moment: the clients of the other slots need them. An empty master waits on. It must also have heard from
# another node, because its table may be that of a shard that was removed long ago.
has_joined() {
    problem="it has not joined the cluster: it knows the owners of ${cluster_slots_assigned:-0} of 16384 slots"
    problem="$problem, and says cluster_state:$cluster_state"
    [ "$cluster_slots_assigned" != 0 ] || { : > "$run/joining"; return 1; }
    [ -e "$run/joining" ] || return 0
    health="$cluster_state $cluster_slots_assigned"
    if [ "$role" = slave ] || owns_slots; then
        look_at_clock
        read -r since < "$run/joining" || { since=$now && echo "$since" > "$run/joining"; }
        [ "$health" = 'ok 16384' ] || [ $((now - since)) -ge "$longest_join" ] || return 1
    else
        [ "$health" = 'ok 16384' ] || return 1
        problem="it owns no slots, and has heard from no other node"
        [ "${cluster_stats_messages_received:-0}" -gt 0 ] || return 1
    fi
    # ACL LOAD must not bring back the passwords in the copy of the ACL file that the server started with (dataset.sh).
    rm -f "$run/joining" "$run/closed.acl"
}

# Whether the liveness probe and the preStop hook work; once for each pod. A rolling update waits only for readiness. It
# would spread scripts that end every server a minute later, or that stop a master without a handover.
do_other_scripts_work() {
    [ ! -e "$run/scripts-work" ] || return 0
    problem="its liveness probe fails, although the server answers"
    /bin/sh "$0" liveness 1 || return 1
    problem="its preStop hook fails"
    [ "$(/bin/sh "$config/prestop.sh" check)" = works ] || return 1
    : > "$run/scripts-work"
}

# A server whose certificate has expired refuses every client certificate of a new root, also the operator's. This has
# the server trust the roots in tls.conf, so that the operator gets in and brings the new certificate.
trust_new_roots() (
    file=$config/tls.conf
    [ -n "$secure" ] || exit
    secure=
    shown=$(echo 'CONFIG GET tls-cert-file' | talk 3 -s "$local_socket" | tail -n 1)
    [ -n "$shown" ] && ! grep -qxF "tls-cert-file $shown" "$file" || exit

    # Only an expired certificate fails against its own roots. With any other, tls.conf may be the one that is behind.
    echo PING | talk 3 -h "$POD_IP" -p "$data_port" --tls --cacert "${shown%.crt}.ca" 2>&1 \
        | grep -q 'certificate verify failed' || exit

    # No replica can try these files first (law 14). A server without ports does: it reads them, and ends.
    "$(command -v valkey-server || command -v redis-server)" "$file" --port 0 --tls-port 0 2>&1 \
        | grep -q 'not listen anywhere' || exit
    echo "CONFIG SET $(grep '^tls-ca-cert-file ' "$file")" | talk 3 -s "$local_socket"
) > /dev/null 2>&1

# Whether clients may be sent here and the master of the shard may be evicted. If not, $problem says why, and $awaited
# what may come at any moment.
is_ready() {
    awaited=
    look
    problem="it loads its data, or did not answer: $info"
    case $info in *SSL* | *'I/O error'* | *Error:*) trust_new_roots || true ;; esac
    [ "$loading" = 0 ] || return 1
    [ ! -e /data/unread ] || rm -f /data/unread
    do_other_scripts_work || return 1
    case "$role" in
        master)
            # For the preStop hook: since when this server has been the master, and when it stood down.
            [ -f "$run/master-since" ] || uptime_seconds > "$run/master-since"
            ;;
        slave)
            [ ! -f "$run/master-since" ] || { touch /data/stood-down && rm "$run/master-since"; }
            echo "$master_replid2" > "$run/history"
            problem="the link to the master is $master_link_status"
            [ "$master_link_status" = up ] || { awaited='link' && return 1; }
            problem="the master has been silent for $master_last_io_seconds_ago s"
            [ "$master_last_io_seconds_ago" -le "$longest_silence" ] || return 1
            # While this pod is not ready, the disruption budget of the shard protects the master from eviction.
            lag=$(lag)
            problem="it is $lag bytes behind its master"
            [ "$lag" -le "$max_lag" ] || return 1
            ;;
        *)
            problem="the server did not say its role"
            return 1
            ;;
    esac
    # The operator may have granted the commands meanwhile. It must see the denial before the cluster becomes Ready.
    problem="its start script has yet to deny the commands of a module that is being added or removed"
    [ ! -e "$run/closing" ] || return 1
    has_joined || { awaited=slots && return 1; }
}

# With spec.recovery.nodeLoss Fast, a master may be replaced behind a cut. When the cut heals, TCP delivers the old
# confirmations of its replicas, which would open the fence for a moment. No operator reaches this master, so its pod
# ends the silent links. A replica that is only slow connects again. A link that carries a copy has the offset 0.
drop_silent_links() {
    links=$(printf '%s\n' 'INFO replication' 'CONFIG GET min-replicas-max-lag' 'CONFIG GET repl-ping-replica-period' \
        | query "$POD_IP" "$data_port")
    case $links in
        *,offset=0,* | *,lag=[01][!0-9]*) ;;
        *min_slaves_good_slaves:0*max-lag?1?repl-ping-replica-period?1)
            query_own 'CLIENT KILL TYPE replica' > /dev/null
            ;;
    esac
}

# Waits for ten seconds, or until the server has another role, no link to its master, or a closed fence with links.
# One client asks all the time, because starting a client costs more than a hundred questions.
watch() {
    case "$role" in
        master) news='/^role:slave/q;/^min_slaves_good_slaves:0/{n;/state=online/{p;q;};}' ;;
        *) news='/^role:master/q;/^master_link_status:down/q' ;;
    esac
    talk 12 -h "$POD_IP" -p "$data_port" -r 20 -i 0.5 INFO replication 2> /dev/null < /dev/null \
        | { [ -z "$(sed -n "$news")" ] || drop_silent_links; } || true
}

# Waits for three seconds, or until $awaited has come. A new cluster is Ready only when all of its pods are.
await() {
    case "$awaited" in
        link) question='INFO replication' news='/^role:master/q;/^master_link_status:up/q' ;;
        slots) question='CLUSTER INFO' news='/^cluster_state:ok/{n;/:16384/q;}' ;;
        *) return 0 ;;
    esac
    talk 5 -h "$POD_IP" -p "$data_port" -r 30 -i 0.1 $question 2> /dev/null < /dev/null | sed -n "$news" || true
}

# Sets $ready. A replica loses its link for a moment whenever its master changes. That alone does not make it unready,
# so it gets a second chance.
judge() {
    if is_ready || { [ "$said" = yes ] && sleep 2 && is_ready; }; then ready=yes; else ready=no; fi
}

# Sets $said to the last answer, if the kubelet got it a moment ago. A probe that was killed leaves no answer behind.
recall() {
    said= at=0
    if [ -e "$run/readiness" ]; then
        read -r said at < "$run/readiness" || true
    else
        # The kubelet takes a new process for unready. If it were told so, it would ask again only seconds later.
        said=no at=$began
    fi
    echo > "$run/readiness"
    [ $((began - at)) -le 10 ] || said=
} 2> /dev/null

# Uses $title from the last question.
tend_volume() {
    look_at_volume && { release_reserve; make_reserve; report_volume "$title"; } || true
}

# A server that saves in the foreground answers no question, and must not lose what it saves.
is_saving() {
    for file in /data/temp-*.rdb; do
        # If a file is missing, the result of -nt differs between shells.
        [ -e "$file" ] || continue
        [ -e "$run/last-liveness" ] && [ ! "$file" -nt "$run/last-liveness" ] || return 0
    done
    return 1
}

is_alive() {
    if answers || is_saving; then alive=yes; else alive=no; fi
    : > "$run/last-liveness"
    [ "$alive" = yes ]
}

look_at_clock() { IFS=. read -r now _ < /proc/uptime; }
look_at_clock
began=$now
is_time_left() {
    look_at_clock
    [ $((now - began)) -lt "$stay" ]
}

case "$1" in
    liveness)
        until is_alive; do
            is_time_left || fail "no answer: $answer"
            sleep 1
        done
        # Otherwise the readiness probe does it while it stays.
        [ "$stay" -gt 0 ] || tend_volume
        ;;
    readiness)
        said= last_awaited=
        [ "$stay" -eq 0 ] || recall
        judge
        while [ "$ready" = "$said" ] && is_time_left; do
            looked=$now
            tend_volume
            if [ "$ready" = yes ]; then watch; else await; fi
            # At most one look a second for the same thing, even if the client ends at once.
            look_at_clock
            [ "$now" -gt "$looked" ] || [ "$awaited" != "$last_awaited" ] || sleep 1
            last_awaited=$awaited
            judge
        done
        look_at_clock
        [ "$stay" -eq 0 ] || echo "$ready $now" > "$run/readiness" || true
        [ "$ready" = yes ] || fail "not ready: $problem"
        ;;
    *)
        echo "usage: probe.sh readiness|liveness [SECONDS]" >&2
        exit 2
        ;;
esac
