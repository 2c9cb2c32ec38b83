#!/bin/sh
# The preStop hook. It runs before the server of this pod is stopped, whoever deletes the pod. A master first hands its
# slots over to a replica, so that no write is lost and no client waits for an election. The operator leaves a pod that
# is being deleted to this hook, and acts only when the container has ended. So one actor runs one failover at a time
# (law 13), and the hook tries only once.
#
# All pods may be deleted together. Then the next pod of the replica has to copy everything before the master may end. A
# master whose keys are in memory waits for that as long as its grace period allows. With the keys on a volume it waits
# for half a minute, because its clients miss it and a dump needs time. A replica that has everything is enough: the
# server's own shutdown waits for the last writes, and the replica is promoted. If that replica is deleted before it is
# promoted, its hook keeps it running, because it has the last copy.
#
# No pod follows where the cluster or its namespace is deleted. A pod cannot see that, so the operator tells its server.
set -eu

. /etc/slotwise/config/query.sh
. "$config/shard.sh"

answers="$run/voters"
stood_down=/data/stood-down

leave() {
    [ -z "$1" ] || echo "handover: $1"
    exit 0
}

# Lets clients learn of the new master from this server, by their next command, if it was the master a moment ago. If it
# ended at once, a client would not know whether its last command was carried out. The readiness probe may not have
# noticed yet that the server stood down. Then its mark of a master is still there; or the server was the master only
# between two probes, and its data has another history than at the last one. The time is noted on the volume for the
# server's next start.
#
# Every other replica ends at once, because its next pod is needed soon: all pods may be deleted together.
let_clients_learn() {
    [ ! -f "$run/master-since" ] || touch "$stood_down" || true
    [ "$(seconds_since_it_stood_down)" -gt 2 ] \
        && [ "$(field master_replid2 "$me")" = "$(cat "$run/history" 2> /dev/null || printf %040d 0)" ] || sleep 1
}

seconds_since_it_stood_down() {
    echo $(($(date +%s) - $(date -r "$stood_down" +%s 2> /dev/null || echo 0)))
}

pause() {
    sleep 0.1 2> /dev/null || sleep 1
}

# Tells the hooks of the other pods that this server is about to end: they see this flag in CLUSTER NODES. The operator
# also sets it on replicas that are older than their master, until they are replaced: they ignore commands that they do
# not know.
#
# A hook that leaves the keys to another server first stands aside, and then looks at that server. So of two hooks at
# least one sees the other. A master that sees its replica's flag steps back. A replica that sees its master's waits.
stand_aside() {
    query_own 'CONFIG SET cluster-replica-no-failover yes' > /dev/null
}

# Takes that back: this server stays for now.
step_back() {
    query_own 'CONFIG SET cluster-replica-no-failover no' > /dev/null
}

# With spec.recovery.nodeLoss Fast, a master refuses writes once its replica is gone. The operator lifts that fence too,
# but the same drain may just have evicted the operator. A value from redis.conf is the user's, and stays.
# usage: lift_fence ADDRESS
lift_fence() {
    [ "$(printf '%s\n' "$me" | sed -n '/^min-replicas-max-lag$/{n;p;}')" = 1 ] \
        && [ "$(directive min-replicas-to-write)" = 0 ] \
        && [ "$(echo 'CONFIG GET min-replicas-to-write' | query "$1" "$data_port" | tail -n 1)" = 1 ] || return 0
    echo 'CONFIG SET min-replicas-to-write 0' | query "$1" "$data_port" > /dev/null
}

# The flags that a node gives itself, such as "master" or "slave,nofailover". Nothing if it does not answer there.
# usage: flags_of ID ADDRESS
flags_of() {
    echo 'CLUSTER NODES' | query "$2" "$data_port" | sed -n "s/^$1 [^ ]* myself,\([^ ]*\) .*/\1/p"
}

# Whether this master may leave the keys to a replica, whose pod may have been deleted since it was chosen.
# usage: can_rely_on ID ADDRESS
can_rely_on() {
    stand_aside
    [ "$(flags_of "$1" "$2")" != slave ] || return 0
    step_back
    copy='' copied_at='' doubt="$2 is being stopped too"
    return 1
}

# Whether this name does not exist, while other names can be looked up.
is_nobody() {
    if command -v getent > /dev/null; then
        # This name always exists. A name server without access to the outside fails for other names, or takes long.
        timeout 3 getent hosts "kubernetes.default.svc$dns_suffix" > /dev/null || return 1
        # A lost packet is no answer: then timeout ends it, with another exit code.
        timeout 3 getent hosts "$1$dns_suffix" > /dev/null
        [ $? -eq 2 ]
    else
        is_unknown_name "$(echo PING | query "$1" "$data_port" 1)" \
            && ! is_unknown_name "$(echo PING | query kubernetes.default.svc "$data_port" 1)"
    fi
}

# Whether the names of the cluster are gone, as they go with its Service. It matters only where no operator runs to tell
# this server. A name server repeats "no such name" for some time after the name has come, as for a new pod or a Service
# that was created again. So only a denial that outlasts that time counts.
are_names_gone() {
    [ "$(elapsed)" -ge "$next_question" ] || return 1
    next_question=$(($(elapsed) + 5))
    if ! is_nobody "$STABLE_HOST" || ! is_nobody "${STABLE_HOST#*.}"; then
        denied_at=''
        return 1
    fi
    : "${denied_at:=$(elapsed)}"
    [ $(($(elapsed) - denied_at)) -gt "$name_memory" ]
}

# Whether the first process of the container is still the shell of start.sh, or a server without a handler for SIGTERM
# yet. The signal that follows this hook would be lost, and the pod would stay for its whole grace period.
is_starting() {
    # Where processes are hidden, the handover must not fail for it.
    read -r first < /proc/1/comm && read -r own < "/proc/$$/comm" || return 1
    [ "$first" != "$own" ] || return 0
    while read -r key handled; do
        # SIGTERM is the 15th of these bits.
        case $key:$handled in SigCgt:*[4567cdef]???) return 1 ;; esac
    done < /proc/1/status
}

# Sets $me to the answers of this server, and $my_line to its own line in the table. Fails if an answer is missing.
look() {
    me=$(printf 'INFO replication keyspace\nCLUSTER INFO\nCLUSTER NODES\nCONFIG GET %s\n' \
        'proc-title-template min-replicas-max-lag' | query "$POD_IP" "$data_port" | tr -d '\r')
    my_line=$(printf '%s\n' "$me" | sed -n '/^Error: /q;/^I.O error/q;/ myself,/p')
    [ -n "$my_line" ]
}

# The same, but ends the hook if the server does not answer, or if the operator has dismissed it. A server that is busy
# gets some time. With its keys in memory it may have the only copy, and gets as long as a master waits for a replica.
look_or_leave() {
    asked_at=$(elapsed)
    until look; do
        # Terminated is busybox's message for a timeout. An error means a broken connection, as after an eviction.
        case $me in '' | Terminated* | *'BUSY '* | *[Ee]rror*) ;; *) leave "the server does not answer" ;; esac
        [ $(($(elapsed) - asked_at)) -lt "$busy_seconds" ] || { [ -z "$is_durable" ] && is_pod_coming; } \
            || leave "the server does not answer"
        sleep 1
    done
    case $me in *'dismissed {title}'*) leave "no pod will follow: the cluster or its namespace is deleted" ;; esac
}

# Looks once more after a moment. Ends the hook if another server has the slots by then.
look_again() {
    pause
    look_or_leave
    is_master || end_as_replica "another server has the slots already"
}

field() {
    printf '%s\n' "$2" | sed -n "s/^$1://p"
}

# Whether this server is a master with slots. Sets $my_id, $my_flags and $my_master.
is_master() {
    read -r my_id _ my_flags my_master _ _ _ _ my_slots <<EOF
$my_line
EOF
    case ",$my_flags," in *,master,*) ;; *) return 1 ;; esac
    [ -n "$my_slots" ]
}

# Whether this node gave its slots away less than twice cluster-node-timeout ago, for which time the masters do not vote
# about it again. The mark is on the volume, like the node id. (In whole seconds, which may be almost one less than they
# seem.)
too_soon() {
    [ "$(seconds_since_it_stood_down)" -le $((voter_memory * $(node_timeout))) ]
}

# Whether the process may be asked to stand in an election. It keeps the votes of an election for four times
# cluster-node-timeout. Asked again within that time it would promote itself with the old votes, in an epoch that is not
# above this server's. For a moment there would be two masters, and the writes to one of them would be lost. It has no
# such votes if it never asked for any, or if this server has been the master for all that time.
may_be_elected() {
    [ -z "$(field cluster_stats_messages_auth-req_sent "$1")" ] && return 0
    [ -f "$run/master-since" ] \
        && [ $(($(uptime_seconds) - $(cat "$run/master-since"))) -gt $((candidate_memory * $(node_timeout))) ]
}

# The slots of this node in a table of nodes, without the marks of open slots.
own_slots() {
    printf '%s\n' "$1" | sed -n "s/^$my_id \([^ ]* \)\{7\}//p" | sed 's/ *\[.*//'
}

# Records a temporary reason to reject a replica, and fails.
not_yet() {
    passes=yes rejected="$rejected, $1"
    return 1
}

# Sets $candidate and $candidate_ip: the replica with the highest offset, of those that this server lists as its own and
# that are in sync. If there is none, $doubt says why, and $passes whether waiting may help. $copy and $copy_ip name a
# replica that has everything, even if it cannot take over.
choose() {
    candidate='' candidate_ip='' most=-1 rejected='' passes='' copy=''
    written=$(field master_repl_offset "$me")
    while read -r id address flags master _; do
        case ",$flags,$master" in
            *,fail,* | *,fail\?,* | *,handshake,*) continue ;;
            *,slave,*"$my_id") ;;
            *) continue ;;
        esac
        ip=${address%:*@*}
        said=$(printf 'INFO server replication\nCLUSTER MYID\nCLUSTER INFO\nCLUSTER NODES\n' \
            | query "$ip" "$data_port" | tr -d '\r')
        has=$(field slave_repl_offset "$said")
        case $said in
            *"config_file:/run/slotwise/$CLUSTER_UID/"*"master_link_status:up"*"master_sync_in_progress:0"*"$id"*) ;;
            *"$id"* | *LOADING*) not_yet "$ip is not in sync" || continue ;;
            *) rejected="$rejected, $ip does not answer" && continue ;;
        esac
        case $said in
            *' myself,slave,nofailover '*)
                rejected="$rejected, $ip is being stopped too, or runs an older version than this server" && continue
                ;;
        esac
        # All clients would wait while it catches up.
        [ $((written - has)) -le "$max_lag" ] || not_yet "$ip lags by $((written - has)) bytes" || continue
        # After a network cut the link counts as up, although TCP may send nothing again for many seconds.
        quiet=$(field master_last_io_seconds_ago "$said")
        [ "$has" -ge "$written" ] || [ "${quiet:-0}" -le 1 ] || not_yet "the link to $ip stands still" || continue
        copy=$id copy_ip=$ip
        # Masters vote once in an epoch. A replica that was just started would stand in the last election again.
        [ "$(field cluster_current_epoch "$said")" -ge "$(field cluster_current_epoch "$me")" ] \
            || not_yet "$ip has not heard of the last election" || continue
        # It would claim the slots that its own table gives this server. Those that moved away while the replica started
        # would have two owners, and the new owner would delete their keys.
        [ "$(own_slots "$said")" = "$(own_slots "$me")" ] \
            || not_yet "$ip does not know the slots of this server yet" || continue
        may_be_elected "$said" || { rejected="$rejected, $ip stood in an election a short time ago" && continue; }
        [ "$has" -le "$most" ] || { candidate=$id candidate_ip=$ip candidate_said=$said most=$has; }
    done <<EOF
$me
EOF
    doubt="no replica can take over${rejected:-, there is none}"
}

# Whether a majority of the masters lists the candidate as a replica of this server at its address. The others would not
# vote for it, and all clients would wait in vain. Of very many masters only some are asked.
voters_know() {
    needed=$(field cluster_size "$me")
    [ "$needed" -le 21 ] || needed=21
    rm -rf "$answers"
    mkdir -p "$answers"
    asked='' voters=''
    while read -r voter address flags _ _ _ _ _ slot _; do
        case "$voter,$flags," in
            "$my_id",* | *,fail,* | *,fail\?,*) continue ;;
            *,master,*) [ -n "$slot" ] || continue ;;
            *) continue ;;
        esac
        [ "$(echo "$asked" | wc -w)" -lt 20 ] || break
        ip=${address%:*@*}
        echo 'CLUSTER NODES' | query "$ip" "$data_port" | sed -n "/^$candidate /p" > "$answers/$voter" &
        asked="$asked $!" voters="$voters 0${slot%%[!0-9]*}/$voter@$ip"
    done <<EOF
$me
EOF
    # shellcheck disable=SC2086
    [ -z "$asked" ] || wait $asked
    entry="^$candidate $candidate_ip:[0-9]*@[^ ]* [^ ]*slave[^ ]* $my_id "
    knowing=$((1 + $(grep -ls "$entry" "$answers"/* | wc -l)))
    passes=yes doubt="only $knowing of $needed masters know $candidate_ip as a replica of this server"
    [ $((knowing * 2)) -gt "$needed" ]
}

# Prints the voters that have answered voters_know, stand aside too, and have a slot below this one.
# usage: find_rivals SLOT
find_rivals() {
    for voter in $voters; do
        slot=${voter%/*} voter=${voter#*/}
        [ "$slot" -lt "$1" ] && [ -s "$answers/${voter%@*}" ] || continue
        { [ "$(flags_of "${voter%@*}" "${voter#*@}")" != master,nofailover ] || echo "$voter"; } &
    done
    wait
}

# Masters vote once in an epoch, and of two simultaneous handovers one would fail. So masters that stop together
# hand over in the order of their slots. A later one may have begun before this server stood aside, and gets 1 s.
await_turn() {
    turn_by=$(($(elapsed) + moment))
    [ "$turn_by" -le "$patience" ] || turn_by=$patience
    [ "$(elapsed)" -lt "$turn_by" ] && [ -n "$(find_rivals 16384)" ] || return 0
    sleep 1
    while [ "$(elapsed)" -lt "$turn_by" ] && [ -n "$(find_rivals "0${my_slots%%[!0-9]*}")" ]; do
        pause
    done
}

# Whether a handover would succeed now. If not, $doubt, $passes and $copy are set as by choose.
can_hand_over() {
    choose
    [ -z "$copy" ] || : "${copied_at:=$(elapsed)}"
    [ -n "$candidate" ] || return 1
    [ "$(field cluster_state "$me")" = ok ] || { doubt="not now, cluster_state of this server is not ok" && return 1; }
    passes=yes
    ! too_soon || {
        doubt="not now, masters do not vote about it again so soon: this server just gave its slots away" && return 1
    }
    # A replica of Redis knows nothing of open slots, and clients would miss the keys that have moved. The operator
    # finishes these slots and opens no others here. If slots that leave stay open, the server ends without a handover:
    # only then can the operator hold the replica's writes until it has the marks (SuccessorGuard.cs).
    case $candidate_said in *" [${my_line#* \[}"*) marks=copied ;; *) marks=missing ;; esac
    case $marks:$my_line in
        missing:*'->-'*)
            [ $(($(elapsed) + moment)) -ge "$patience" ] || copied_at=$(elapsed)
            doubt="slots are being moved" && return 1
            ;;
        *' ['*) [ "$(since_copied)" -ge "$moment" ] || { doubt="slots are being moved" && return 1; } ;;
    esac
    voters_know && can_rely_on "$candidate" "$candidate_ip"
}

# Whether it makes sense to wait for the next pod of the shard. If not, $doubt may say why.
is_pod_coming() {
    [ "$replicas" -gt 0 ] || return 1
    [ "$(elapsed)" -lt "$patience" ] || return 1
    ! are_names_gone || { doubt="the cluster has been deleted" && return 1; }
}

# Says once what the hook waits for.
tell() {
    [ "$told" = "$1" ] || echo "handover: waiting for at most $patience s until $1: $doubt"
    told=$1
}

# Ends the hook of a replica as soon as no key depends on it. Returns if the server has become the master instead.
# usage: end_as_replica LAST_WORDS
end_as_replica() {
    # The operator's flag on an older replica stays.
    case $my_flags in *,nofailover) is_excluded=yes ;; *) is_excluded='' ;; esac
    stand_aside
    is_aside=yes master_aside_at=''
    while master_ip=$(field master_host "$me") && [ -n "$master_ip" ] && ! is_master; do
        case $(flags_of "$my_master" "$master_ip") in
            master)
                # The master stays, or its hook will see this server's flag.
                [ -z "$is_aside" ] || { lift_fence "$master_ip" && break; }
                stand_aside
                is_aside=yes
                ;;
            master,nofailover)
                # Its hook is about to ask this server to take over, to end, or to step back.
                : "${master_aside_at:=$(elapsed)}"
                [ $(($(elapsed) - master_aside_at)) -lt "$reserved_seconds" ] || break
                pause
                ;;
            *)
                # This may be the last copy, or the newest. The operator promotes it, or the masters elect it. A volume
                # does not help: nobody elects a replica that has restarted, and it copies whoever is elected.
                doubt="its master $master_ip does not answer as a master" master_aside_at=''
                [ -n "$(field db0 "$me")" ] || break
                is_pod_coming || leave "$doubt"
                tell "this replica is the master or has another one"
                [ -z "$is_aside" ] || [ -n "$is_excluded" ] || { step_back && is_aside=''; }
                sleep 1
                ;;
        esac
        look_or_leave
    done

    # Somebody may have asked it to take over a moment ago.
    pause
    pause
    if ! look || ! is_master; then
        let_clients_learn
        leave "$1"
    fi
    step_back
}

# Ends the hook after a failed handover, once a replica has everything: the candidate may have ended or been cut off.
# usage: leave_to_a_copy LAST_WORDS
leave_to_a_copy() {
    step_back
    while true; do
        look_again
        choose || true
        [ -z "$copy" ] || ! can_rely_on "$copy" "$copy_ip" || leave "$1"
        is_pod_coming || { stand_aside && leave "$1, and $doubt"; }
        tell "a replica has everything"
        sleep 1
    done
}

# Ends the hook after a handover to a replica that came while the hook waited. All other addresses that a client knows
# may be gone, and redis-py has forgotten the name of the Service. So this server stays to redirect clients. The stay
# counts against the hook's patience: if the new master is deleted too, its hook has time left for an equally long wait.
redirect_clients() {
    leaves_at=$(($(elapsed) + redirect_seconds))
    [ "$leaves_at" -le "$patience" ] || leaves_at=$patience
    while [ "$(elapsed)" -lt "$leaves_at" ] && [ "$(flags_of "$candidate" "$candidate_ip")" = master ]; do
        sleep 1
        look_or_leave
    done
    is_master || end_as_replica "$candidate_ip has the slots"
    leave_to_a_copy "the slots came back from $candidate_ip"
}

began=$(uptime_seconds)
elapsed() { echo $(($(uptime_seconds) - began)); }

# Seconds since a replica was first seen to have everything.
copied_at=
since_copied() { echo $(($(elapsed) - copied_at)); }

# Seconds to wait for what only spares clients a wait.
moment=8
redirect_seconds=10
patience=$((grace - reserved_seconds))
is_durable=
case "$volume $(directive appendonly) $(directive save)" in 'yes yes '* | 'yes no '?*) is_durable=yes ;; esac
[ -z "$is_durable" ] || [ "$patience" -lt 30 ] || patience=30

# Not at once: a name server would go on repeating the names of a cluster that is just being deleted.
next_question=3 denied_at='' told=''

# The readiness probe of a new pod checks that this script runs up to here.
[ "${1:-}" != check ] || { echo works && exit 0; }

# To the pod's log. Kubernetes shows the output of a hook only when it fails.
[ ! -w /proc/1/fd/1 ] || exec >> /proc/1/fd/1 2>&1

# A start takes only moments, unless the gate waits, and the gate ends at SIGTERM.
for _ in 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20; do
    is_starting || break
    pause
done
look_or_leave
is_master || end_as_replica ''

# A replica may just have been asked to take over by someone else: then there must not be a second one.
for _ in 1 2 3 4 5 6 7 8 9 10; do
    look_again
done

until can_hand_over; do
    if [ -n "$copy" ] && { [ -z "$passes" ] || [ "$(since_copied)" -ge "$moment" ]; }; then
        ! can_rely_on "$copy" "$copy_ip" || leave "$doubt"
    fi
    if [ -z "$copy" ]; then
        is_pod_coming || { stand_aside && leave "$doubt"; }
        tell "a replica has everything"
    fi
    sleep 1
    look_again
done
await_turn
[ "$(elapsed)" -lt $((grace - reserved_seconds + 5)) ] || leave "not now, the servers answered too slowly"
lift_fence "$POD_IP"
touch "$stood_down" || true
handed_at=$(elapsed)
answer=$(echo 'CLUSTER FAILOVER' | query "$candidate_ip" "$data_port")
[ "$answer" = OK ] || leave_to_a_copy "$candidate_ip does not take over: $answer"

# The servers have given up by then.
while [ "$(elapsed)" -lt $((handed_at + failover_seconds + 2)) ]; do
    look || break
    if ! is_master; then
        sleep 1
        [ -z "$told" ] || redirect_clients
        leave "$candidate_ip has the slots"
    fi
    pause
done
leave_to_a_copy "$candidate_ip did not take over"
