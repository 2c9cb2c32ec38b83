# The gate of law 5, sourced by start.sh. A server that had its data in memory and lost it must not answer while another
# node may still have that data: its replicas would copy the empty server. They return to the address that they follow,
# whichever server is there now and whatever its node id is. So the server does not return as a new node either. It
# waits, with closed ports, until a replica has taken over: the operator promotes one, or the masters elect one, because
# to them a closed port is a dead master. Then the server starts under its old id, as a replica of the new master.
#
# This cannot deadlock. Replicas never wait. A server that waits answers on the gate's port and says what data it has,
# so two that would wait for each other notice it, and both start. A sibling that loads its data is waited for.
# All other waits have a time limit, with one exception: a master waits for a replica in its nodes.conf that does not
# answer and may have the last or the newest copy. Only a person or the operator (StartWithoutData.cs) may give that
# copy up.
#
# An append-only file that is written every second lacks the last writes of a killed process, up to two seconds of them
# when the disk is busy. A replica has these writes. So such a file counts only if no replica lived on, or if none
# became the master in time.
#
# Even a server that lacks nothing may have been replaced: without a majority the operator promotes a replica without
# votes. Other masters tell. Without other masters, as in a cluster of one shard, only that replica can, and if it
# hangs, everything that clients write here is lost when it is back. So this server asks that replica first.
#
# A replica whose master is gone copies any server at the address that it follows, even of another shard: their protocol
# does not prevent it. So no server starts at an address that a replica with keys still follows.
#
# Sets $decision: empty where there was nothing to decide, or
#   replaced  another node has the slots by now, and this one will follow it
#   emptied   the keys in memory are lost: every node that could have them answered and has none
#   restored  the same, but there is a dump: older than the lost memory, but the newest data that is left
#   resigned  started empty by permission, although a replica that may have the keys did not answer

gate_port=6380

# A server that hangs is killed by its liveness probe within a minute and its grace period, and is back soon.
hung=180

answers="$run/answers"
cr=$(printf '\r')

pass_gate() {
    decision= lost=nothing my_role=new my_id= my_epoch=0 my_ranges= followers= reached= others= successors=
    find_siblings
    find_service
    [ ! -s "$data/nodes.conf" ] || read_own_entry
    [ -z "$my_id" ] || [ "$my_role" = master ] || ! is_forgotten \
        || take_new_id "the other nodes have forgotten node $my_id"
    case $my_role in
        replica)
            # A replica copies its master, and is never elected before that.
            siblings= others=
            [ -z "$(followers_of_address "$data/nodes.conf")" ] || wait_for_what_was_lost
            ;;
        master)
            if ! loads_aof; then
                lost=everything
            elif [ "$(directive appendfsync)" != always ]; then
                lost=end
            fi
            wait_for_what_was_lost
            ;;
        *)
            # A replica of a lost master may still follow this address. And this node may have been importing its first
            # slots, whose keys its replicas have.
            successors=$followers
            wait_for_what_was_lost
            ;;
    esac
    prepare_dataset
    [ -s "$data/nodes.conf" ] || write_first_table
    ! may_be_renamed || rename_node
}

# --- which pod a node runs in ---
#
# A node's id ends with the mark of its cluster, its shard and its ordinal (NodeNames.cs). So every table of nodes names
# the pods, although servers announce no hostname. A node with any other id announces its hostname.

. "$config/shard.sh"
my_shard=${POD_NAME%-*} my_shard=${my_shard##*-}
id_end=$(printf '%s%03d%s' "$node_mark" "$my_shard" "${POD_NAME##*-}")

make_id() {
    echo "$(tr -d '\n-' < /proc/sys/kernel/random/uuid | head -c 28)$id_end"
}

has_telling_id() {
    grep -qs "^[0-9a-f]*$id_end [^ ]* myself," "$data/nodes.conf"
}

# The file is read again, as TLS may have been switched on while this server waited.
needs_hostname() {
    . "$config/shard.sh"
    [ "$hostnames" = yes ] || ! has_telling_id
}

# Copies a table of nodes, and gives each node without a hostname the name that its id tells.
with_names() {
    entry="[0-9a-f]\{28\}${node_mark}0\{0,2\}\([0-9]\{1,3\}\)\([0-9]\) [^ ,]*"
    sed -e "s/^\($entry\) /\1, /" -e "s/^\($entry,\)\([ ,]\)/\1${POD_NAME%-*-*}-\2-\3.${STABLE_HOST#*.}\4/"
}

# The table that a new server would write itself, with an id of ours. Without a shard-id, Redis 8.0 and Valkey leave
# themselves out of CLUSTER SHARDS, and abort after many such commands. Redis 7.0 ignores the field.
write_first_table() {
    printf '%s\n' "$(make_id) :0@0,,shard-id=$(make_id) myself,master - 0 0 0 connected" \
        'vars currentEpoch 0 lastVoteEpoch 0' > "$data/nodes.conf.new" \
        && mv "$data/nodes.conf.new" "$data/nodes.conf" || rm -f "$data/nodes.conf.new"
}

# Whether this node's id does not name its pod, and nothing depends on that id: the node starts as a replica, and its
# master serves and knows of no slots here. The master is asked at its address, as its name may still be stale.
may_be_renamed() {
    [ "$hostnames" = no ] && [ -n "$my_id" ] && ! has_telling_id || return 1
    master=$(sed -n 's/.* myself,slave[^ ]* \([0-9a-f]*\) .*/\1/p' "$data/nodes.conf")
    address=$(sed -n "s/^$master \([^ @]*\):[0-9]*@.*/\1/p" "$data/nodes.conf")
    [ -n "$address" ] || return 1
    echo 'CLUSTER NODES' | query "$address" "$data_port" > "$run/table"
    grep -q "^$master [^ ]* myself,master.* connected [0-9]" "$run/table" \
        && ! grep -q "^$my_id .*connected [0-9]" "$run/table"
}

# The master at $address greets the new id as soon as the server listens, so the node rejoins without an operator.
rename_node() {
    [ "$(echo "CLUSTER MEET $POD_IP $data_port $(directive cluster-port)" | query "$address" "$data_port")" != OK ] \
        || take_new_id "the id of node $my_id does not name its pod"
}

# --- the pod's Service (spec.announce) ---

# Sets $service_ip to the address of this pod's Service (StartAddresses.cs); empty if there is none.
find_service() {
    services_of= services= announces_service= service_ip=
    . "$config/shard.sh"
    [ "$services_of" != "$CLUSTER_UID" ] || service_ip=$(echo "$services" | sed -n "s/.*,$POD_NAME=\([^,]*\).*/\1/p")
}

# Prints the directives for the server's address.
announce_address() {
    find_service
    if [ -n "$service_ip" ] && [ "$announces_service" = yes ]; then
        printf '%s\n' "cluster-announce-ip $service_ip" "replica-announce-ip $POD_IP"
    else
        echo "cluster-announce-ip $POD_IP"
    fi
    # A replica that did not answer may follow the Service. It gets no copy until the operator allows it (CopyHold.cs).
    [ -z "$service_ip" ] || [ "$my_role" != new ] \
        || printf 'repl-diskless-sync%s\n' ' yes' '-max-replicas 0' '-delay 2147483647'
}

# --- what nodes.conf says of this node ---

read_own_entry() {
    while read -r id address flags master _ _ epoch _ slots; do
        case ",$flags," in
            *,myself,*) ;;
            *) continue ;;
        esac
        my_id=$id my_epoch=$epoch
        for range in $slots; do
            case $range in
                [0-9]*) my_ranges="$my_ranges $range" ;;
            esac
        done
        case ",$flags," in
            *,slave,*) my_role=replica ;;
            *) [ -z "$my_ranges" ] || my_role=master ;;
        esac
    done < "$data/nodes.conf"

    with_names < "$data/nodes.conf" > "$run/table"
    count=0
    while read -r _ address flags master _; do
        case $address in *,?*) ;; *) continue ;; esac
        name=${address#*,} name=${name%%,*}
        case ",$flags," in
            *,myself,* | *,handshake,*) ;;
            *,slave,*)
                [ "$master" = "$my_id" ] || continue
                followers="$followers $name"
                # A replica that had already failed cannot have replaced this node.
                case ",$flags," in *,fail,*) ;; *) reached="$reached $name" ;; esac
                ;;
            *)
                # Masters of a few other shards are enough to learn who owns the slots.
                case "$siblings " in
                    *" $name "*) ;;
                    *) [ $((count += 1)) -gt 5 ] || others="$others $name" ;;
                esac
                ;;
        esac
    done < "$run/table"
}

# Whether the other nodes know each other but not this one any more, as when its shard or replica was removed and came
# back with its volume. Such a node is banned for a minute, and since Redis 7.2 the ban spreads. A node that introduced
# it would see it deleted again and again, even when it has slots by then.
is_forgotten() {
    rm -rf "$answers"
    mkdir -p "$answers"
    asked=
    for host in $siblings $others; do
        printf 'INFO server\nCLUSTER NODES\n' | query "$host" "$data_port" 1 > "$answers/$host" &
        asked="$asked $!"
    done
    [ -z "$asked" ] || wait $asked
    told=
    for table in "$answers"/*; do
        case "$(cat "$table" 2> /dev/null)" in
            *"
$my_id "*) told= && break ;;
            *"config_file:/run/slotwise/$CLUSTER_UID/"*' myself,'*) told=yes ;;
        esac
    done
    rm -rf "$answers"
    [ -n "$told" ]
}

# usage: take_new_id WHY
take_new_id() {
    new_id=$(make_id)
    sed "s/$my_id/$new_id/g" "$data/nodes.conf" > "$data/nodes.conf.new" || true
    replace_table && echo "gate: $1, so it starts under the new id $new_id" && my_id=$new_id || true
}

# Prints the hosts that follow another node at this pod's address or its Service's, according to a table of nodes.
followers_of_address() {
    for previous in $(grep -F -e " $POD_IP:" -e " ${service_ip:-$POD_IP}:" "$1" \
        | sed -n 's/^\([0-9a-f]*\) [^ ]*@[^ ]* [^ ]*master.*/\1/p'); do
        [ "$previous" = "$my_id" ] \
            || with_names < "$1" | sed -n "s/^[0-9a-f]* [^ ,]*,\([^ ,]*\)[^ ]* [^ ]*slave[^ ]* $previous .*/\1/p"
    done
}

find_siblings() {
    siblings=
    for ordinal in 0 1 2 3 4 5; do
        [ "$POD_NAME" = "${POD_NAME%-*}-$ordinal" ] || siblings="$siblings ${POD_NAME%-*}-$ordinal.${STABLE_HOST#*.}"
    done
}

# Keeps only the siblings that have a name: a new node need not wait for the others. It looks up one name at a time,
# because some programs stop at the first unknown one.
leave_named_siblings() {
    command -v getent > /dev/null || return 0
    named=
    for host in $siblings; do
        ! timeout 3 getent hosts "$host${dns_suffix:-}" > /dev/null || named="$named $host"
    done
    siblings=$named
}

# Whether names can be looked up at all. In the first moments of a pod its network may not let it through, and every
# sibling would seem not to exist.
has_names() {
    if command -v getent > /dev/null; then
        timeout 3 getent hosts "kubernetes.default.svc${dns_suffix:-}" > /dev/null
    else
        # Only a name server that answers can deny a name.
        is_unknown_name "$(echo PING | query "nobody.${STABLE_HOST#*.}" "$data_port")"
    fi
}

# Whether the last host that was read has slots.
is_in_service() {
    grep -q ' myself,master[^ ]* - [0-9]* [0-9]* [0-9]* connected [0-9]' "$answers/$host"
}

# --- asking ---

# Saves the answers of a server, or else of its gate. read_answer checks whether they count.
ask() {
    heard=$(query "$1" "$data_port" <<END
INFO server replication persistence keyspace
CLUSTER NODES
CLUSTER SHARDS
END
)
    case "$heard" in *config_file:*) ;; *) is_unknown_name "$heard" || heard=$(query "$1" "$gate_port" <<END
INFO server
GET has
END
) ;; esac
    printf '%s\n' "$heard" | with_names > "$answers/$1"
}

# All at once, so that a silent one does not delay the others.
ask_all() {
    rm -rf "$answers"
    mkdir -p "$answers"
    ask_these $siblings $others
}

ask_these() {
    asked=
    for host; do
        ask "$host" &
        asked="$asked $!"
    done
    # Only these: the gate's own server runs in the background too.
    [ -z "$asked" ] || wait $asked
}

# Sets $lodgers: replicas with keys that still follow this address because their master was here. They would copy this
# server.
find_lodgers() {
    guests= lodgers=
    for table in "$answers"/* "$data/nodes.conf"; do
        [ ! -f "$table" ] || guests="$guests $(followers_of_address "$table" | tr '\n' ' ')"
    done
    guests=$(printf '%s\n' $guests | sort -u)
    ask_these $guests
    for host in $guests; do
        read_answer "$host"
        [ "$answer $is_replica $has_keys $is_at_my_address" != 'server yes yes yes' ] || lodgers="$lodgers ${host%%.*}"
    done
}

# Sets variables to what one host said. $answer is server, gate, silence or nobody (there is no such name). An answer
# counts only if it proves to be of this cluster and of the expected pod: a name may still lead to an address that
# another pod has by now.
read_answer() {
    host=$1 answer=silence origin= is_loading=no is_replica=no has_keys=no follows_me=no is_at_my_address=no
    alone_for=0 replid= offset=0 heard=0 claims_mine=no
    field= node=
    while IFS= read -r line; do
        line=${line%"$cr"}
        # CLUSTER SHARDS has the name of a field and its value on separate lines.
        case $field in
            id) node=$line ;;
            replication-offset) [ "$node" != "$my_id" ] || heard=$line ;;
        esac
        field=$line
        case $line in
            "config_file:/run/slotwise/$CLUSTER_UID/"*/gate.conf) origin=gate ;;
            "config_file:/run/slotwise/$CLUSTER_UID/"*) origin=server ;;
            loading:1) is_loading=yes ;;
            role:slave) is_replica=yes ;;
            db*:keys=*) has_keys=yes ;;
            "master_host:$POD_IP" | "master_host:$service_ip" | "master_host:$STABLE_HOST")
                follows_me=yes is_at_my_address=yes
                ;;
            master_link_down_since_seconds:*) alone_for=${line#*:} ;;
            master_replid:*) replid=${line#*:} ;;
            master_repl_offset:*) offset=${line#*:} ;;
            "nothing $host") answer=$origin ;;
            "keys $host") answer=$origin has_keys=yes ;;
            *:*@*' '*) [ "$origin" != server ] || read_node "$line" ;;
            'Could not connect'*) ! is_unknown_name "$line" || answer=nobody ;;
        esac
    done < "$answers/$host"
}

# One line of CLUSTER NODES.
read_node() {
    set -- $1
    case "$2, ,$3," in
        *",$host,"*' '*,myself,*) answer=server ;;
    esac
    case ",$3," in
        *,myself,slave,*) [ "$4" != "$my_id" ] || follows_me=yes ;;
        *,master,*)
            [ "$1" != "$my_id" ] || return 0
            claimant=$1 flags=$3 epoch=$7 name=${2#*,} name=${name%%,*}
            shift 8
            # A former replica of this node that is a master now has replaced it, even if it lacks slots that were being
            # moved or has given some away.
            case "$siblings " in
                *" $name "*) case "$successors " in *" $name "*) ;; *) has_any_of_my_slots "$@" || return 0 ;; esac ;;
                *) has_my_slots "$@" || return 0 ;;
            esac
            # A node that took over got a new epoch above all others. One with a lower epoch had the slots before.
            # A replica of this node is elected with the same epoch if this node failed before it could announce it.
            newer_from=$((my_epoch + 1))
            case ",$flags, $followers " in *,myself,*" $name "*) newer_from=$my_epoch ;; esac
            if [ "$epoch" -ge "$newer_from" ]; then
                replaced=yes
                [ "$epoch" -le "$owner_epoch" ] || owner=$claimant owner_epoch=$epoch
            else
                case ",$flags," in *,myself,*) claims_mine=yes ;; esac
            fi
            ;;
    esac
}

# All of them: a node that was killed while it gave slots away still has the rest.
has_my_slots() {
    [ -n "$my_ranges" ] || return 1
    for mine in $my_ranges; do
        found=no
        for range; do
            case $range in
                [0-9]*) [ "${mine%-*}" -lt "${range%-*}" ] || [ "${mine#*-}" -gt "${range#*-}" ] || found=yes ;;
            esac
        done
        [ "$found" = yes ] || return 1
    done
}

has_any_of_my_slots() {
    for mine in $my_ranges; do
        for range; do
            case $range in
                [0-9]*) [ "${mine%-*}" -gt "${range#*-}" ] || [ "${mine#*-}" -lt "${range%-*}" ] || return 0 ;;
            esac
        done
    done
    return 1
}

# Whether a replica has only what it read from its own disk, with no link to its master since it started, and that is
# not newer than the dump here. Then this server comes back as after an ordinary stop.
is_not_newer() {
    [ "$alone_for" -lt 0 ] && has_dump && [ "$(directive appendonly)" != yes ] || return 1
    checker=${server%-server}-check-rdb
    dumped=$(timeout 5 "$checker" "$dump" 2>/dev/null \
        | sed -n "s/.*AUX FIELD \(repl-id\|repl-offset\) = '\(.*\)'/\2/p; /repl-offset/q" | tr '\n' ' ')
    [ "${dumped%% *}" = "$replid" ] || return 1
    dumped=${dumped#* } dumped=${dumped% }
    [ "${dumped:-0}" -ge "$offset" ]
}

# Whether the sibling has data that is missing here.
is_heir() {
    [ "$has_keys" = yes ] || return 1
    if [ "$my_role $lost" = 'master nothing' ]; then
        return 1
    elif [ "$lost" = end ]; then
        # The replica followed until the last write on this disk. That alone proves little: a link that stalled behind a
        # network partition may have broken only when this node ended. So the replica must also have everything that
        # this node reported on the bus.
        [ "$offset" -ge "$heard" ] && [ "$follows_me" = yes ] && [ "$alone_for" -ge 0 ] \
            && [ $(($(date +%s) - alone_for + 2)) -ge "$(date -r "$newest" +%s)" ]
    else
        { [ "$follows_me" = yes ] || [ "$claims_mine" = yes ]; } && ! is_not_newer
    fi
}

# Makes this node a replica of the owner in nodes.conf. As a master it would claim its slots until it hears of the
# owner. If another master has the same epoch, as after a slot migration, the node with the lower id takes a new epoch
# above all: this node could get its slots back, without their keys.
step_down() {
    grep -q "^$owner " "$data/nodes.conf" || return 0
    # Valkey does not start as a replica of a master with another shard id.
    its_shard=$(sed -n "s/^$owner [^ ]*,shard-id=\([0-9a-f]*\).*/\1/p" "$data/nodes.conf")
    sed -e "/ myself,master[^ ]* - /{
        s/,shard-id=[0-9a-f]*/,shard-id=$its_shard/
        s/^\(\([^ ]* \)\{7\}[^ ]*\).*/\1/
        s/ myself,master\([^ ]*\) - / myself,slave\1 $owner /
    }" -e "/^$owner /s/ slave\([^ ]*\) $my_id / master\1 - /" "$data/nodes.conf" > "$data/nodes.conf.new" || true
    # With a full volume it starts with the old table.
    replace_table || true
}

# --- waiting ---

wait_for_what_was_lost() {
    timeout=$(node_timeout)
    began=$(uptime_seconds) said= said_at=0 window= owner_since= reached_at=0
    former_lodgers= former_heirs= former_loaders= loads= held_at=0
    [ "$my_role" = master ] || followers= reached= others=

    trap 'close_window; exit 143' TERM INT
    until may_start; do
        open_window
        sleep 1
        # TLS may change while this server waits.
        was_secure=$secure
        read_tls
        [ "$secure" = "$was_secure" ] || close_window
    done
    trap 'exit 143' TERM INT
    close_window
    rm -rf "$answers"
    [ -z "$decision" ] || echo "gate: started as $decision after $waited s"
}

# Asks the others once. Returns 0 when the server may start, with $decision set.
may_start() {
    if [ "$my_role" = new ]; then
        waited=$(($(uptime_seconds) - began))
        if [ "$waited" -lt 30 ] && ! has_names; then
            say "no name can be looked up, so a replica may still follow this address: waiting for at most 30 s"
            return 1
        fi
        find_siblings
        leave_named_siblings
    fi
    ask_all
    find_lodgers
    heirs= missing= unheard= loaders= replaced=no informed=no owner= owner_epoch=0
    for host in $siblings $others; do
        read_answer "$host"
        # Masters of other shards only tell who owns the slots.
        case " $others " in *" $host "*) [ "$answer" != server ] || informed=yes; continue ;; esac
        [ "$origin $is_loading" != 'server yes' ] || note_loader
        # A node that says it is a replica has not taken over. It says so while it loads, too.
        case "$answer $is_replica $reached " in
            server* | gate* | *' yes '*) ;;
            *" $host "*) unheard="$unheard ${host%%.*}" ;;
        esac
        case $answer in
            server)
                if [ "$is_loading" = yes ]; then
                    missing="$missing $host"
                elif is_heir; then
                    heirs="$heirs ${host%%.*}"
                fi
                ;;
            gate) [ "$has_keys" = no ] || missing="$missing $host" ;;
            silence) missing="$missing $host" ;;
            nobody) case " $followers " in *" $host "*) missing="$missing $host" ;; esac ;;
        esac
    done
    waited=$(($(uptime_seconds) - began))
    recall_silent_replicas

    if [ -n "$lodgers" ]; then
        say "the master of$lodgers was at this address, and that replica would copy this server and lose its keys: waiting until it is the master or follows another one (the operator sees to it, or run redis-cli CLUSTER FAILOVER TAKEOVER there)"
    elif [ "$replaced" = yes ]; then
        : "${owner_since:=$waited}"
        # A replica that has not heard of its new master yet would copy this server first.
        [ -n "$heirs" ] && [ $((waited - owner_since)) -lt "$timeout" ] || {
            decision=replaced && step_down && return 0
        }
        say "another node owns the slots by now, but$heirs does not follow it yet and would copy this server"
    elif [ "$lost" != everything ] && [ "$my_role" = master ]; then
        # The masters elect it after cluster-node-timeout and two or three seconds.
        patience=$((2 * timeout + 4))
        [ "$informed" = no ] || unheard=
        if is_replica_awaited; then
            # Behind a network partition no replica is elected. So the time for that begins only now.
            reached_at=$waited
            say "a replica may have taken over, but these do not answer and no other master can tell:$unheard; $way_out"
        elif [ -n "$heirs" ] && [ $((waited - reached_at)) -lt "$patience" ]; then
            say "the last writes may be missing on this volume, and$heirs has them: waiting until it is the master, for at most $patience s"
        else
            return 0
        fi
    elif [ -n "$heirs" ]; then
        say "the keys in memory are lost, but$heirs still has them: waiting until it is the master (the operator sees to it, or run redis-cli CLUSTER FAILOVER TAKEOVER there)"
    elif [ "$my_role" != master ]; then
        return 0
    elif [ -z "$missing" ]; then
        decision=emptied
        ! has_dump || decision=restored
        return 0
    elif [ "$waited" -lt $((2 * timeout)) ]; then
        say "the keys in memory are lost: waiting for these, which may still have them:$missing"
    elif has_dump && [ -n "$loaders" ]; then
        say "the dump here may be outdated, and$loaders is loading its own: waiting until it has finished"
    elif has_dump && is_replica_awaited; then
        say "the dump here may be outdated, and$unheard does not answer; $way_out"
    else
        # By now, hosts that nodes.conf does not know count as not existing.
        known=
        for host in $missing; do
            case " $followers " in *" $host "*) known="$known ${host%%.*}" ;; esac
        done
        if has_dump; then
            decision=restored
            return 0
        elif [ -z "$known" ]; then
            decision=emptied
            return 0
        elif has_permission; then
            decision=resigned
            return 0
        fi
        say "the keys in memory are lost, and only$known may have them: waiting for it; to give the keys up and start empty: kubectl annotate pod $POD_NAME slotwise.dev/start-empty=$my_id"
    fi
    return 1
}

has_permission() {
    [ "$(cat /etc/slotwise/pod/start-empty 2>/dev/null)" = "$my_id" ]
}

# Whether a silent replica keeps this server from starting with its files. Sets $way_out, which the operator reads.
is_replica_awaited() {
    [ -n "$unheard" ] || return 1
    way_out="waiting for $hung s, as a server that hangs is restarted by then"
    [ "$waited" -ge "$hung" ] || return 0
    way_out="to give newer keys up and start from this volume:"
    way_out="$way_out kubectl annotate pod $POD_NAME slotwise.dev/start-empty=$my_id"
    ! has_permission
}

# Only the first five processes count: a replica that dies whenever it loads must not keep the shard down.
note_loader() {
    process=$(sed -n 's/^run_id:\([0-9a-f]*\).*/\1/p' "$answers/$host")
    set -- $loads
    case "$loads " in *" $process "*) ;; *) [ $# -lt 5 ] && loads="$loads $process" || return 0 ;; esac
    loaders="$loaders ${host%%.*}"
}

# A replica has not lost its keys by missing a question. Its last answer stands for as long as a server may hang.
recall_silent_replicas() {
    [ -z "$lodgers$heirs$loaders" ] || held_at=$waited
    if [ $((waited - held_at)) -lt "$hung" ]; then
        lodgers=$lodgers${former_lodgers:+$(silent_among $former_lodgers)}
        heirs=$heirs${former_heirs:+$(silent_among $former_heirs)}
        loaders=$loaders${former_loaders:+$(silent_among $former_loaders)}
    fi
    former_lodgers=$lodgers former_heirs=$heirs former_loaders=$loaders
}

silent_among() {
    for pod; do
        [ -e "$answers/$pod.${STABLE_HOST#*.}" ] || ask "$pod.${STABLE_HOST#*.}"
        read_answer "$pod.${STABLE_HOST#*.}"
        [ "$answer$origin" != silence ] || printf ' %s' "$pod"
    done
}

# Reports what the gate waits for: at once when that changes, else once a minute, so that it does not fill the log.
say() {
    if [ "$1" != "$said" ] || [ $((waited - said_at)) -ge 60 ]; then
        echo "gate: $1"
        said=$1 said_at=$waited
        tell_window
    fi
}

# --- the window: a small server on the gate's port tells the siblings and the operator what this one waits for ---

open_window() {
    [ -z "$window" ] || return 0
    {
        echo 'user default off'
        sed -n 's/^\(user slotwise-operator on #[0-9a-f #]*\) .*/\1 ~* resetchannels -@all +ping +info +get +set/p' \
            "$credentials/users.acl"
    } > "$run/gate.acl"
    {
        if [ -n "$secure" ]; then
            printf 'port 0\ntls-port %s\n' "$gate_port"
            grep -E '^tls-(cert|key|ca-cert)-file |^tls-auth-clients ' "$config/tls.conf"
        else
            echo "port $gate_port"
        fi
        sed -n '/^bind /p' "$config/redis.conf"
        echo 'protected-mode no'
        echo "aclfile $run/gate.acl"
        echo 'save ""'
        echo 'appendonly no'
        echo 'loglevel warning'
        echo "dir $run"
    } > "$run/gate.conf"
    "$server" "$run/gate.conf" > /dev/null &
    window=$!
    tell_window
}

tell_window() {
    [ -n "$window" ] || return 0
    has=nothing
    ! has_dump || has=keys
    for _ in 1 2 3 4 5; do
        [ "$(printf 'SET waits "%s"\nSET has "%s"\nSET outlived "%s"\n' "$said" "$has $STABLE_HOST" "$outlived" \
            | query "$POD_IP" "$gate_port" | tr '\n' ' ')" != 'OK OK OK ' ] || break
        sleep 0.2
    done
}

close_window() {
    [ -z "$window" ] || { kill "$window" && wait "$window"; } || true
    window=
}
