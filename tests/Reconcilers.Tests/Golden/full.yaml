apiVersion: v1
kind: Secret
metadata:
  name: orders-credentials
  namespace: shop
  labels:
    app.kubernetes.io/instance: orders
    app.kubernetes.io/managed-by: slotwise
    app.kubernetes.io/name: redis-cluster
    slotwise.dev/cluster: orders
  ownerReferences:
  - apiVersion: redis.slotwise.dev/v1beta1
    kind: RedisCluster
    name: orders
    uid: 3b241101-e2bb-4255-8caf-4136c566a962
    controller: true
    blockOwnerDeletion: true
type: Opaque
data:
  operator-login: b3BlcmF0b3ItcGFzc3dvcmQ=
  operator-password: b3BlcmF0b3ItcGFzc3dvcmQ=
  replication-login: cmVwbGljYXRpb24tcGFzc3dvcmQ=
  replication-password: cmVwbGljYXRpb24tcGFzc3dvcmQ=
  stamp: ZTIyZDY5Y2NkN2UxNDNiZQ==
  users.acl: |
    user default on nopass ~* &* +@all
    user slotwise-operator on #59d504b980f96034e3d89ad0ad13906be95eca50df5f72697dc371b5d400574b ~* resetchannels -@all +ping +info +multi +exec +cluster +command|info +config|get +config|set -cluster|addslots -cluster|count-failure-reports -cluster|delslots -cluster|flushslots -cluster|keyslot -cluster|links -cluster|replicas -cluster|reset -cluster|saveconfig -cluster|slaves +acl|list +acl|setuser +acl|deluser +acl|load +function|list +function|dump +function|restore +memory|usage +migrate +asking +dump +type +hgetall +lrange +smembers +zrange
    user slotwise-replication on #1219bcf78bd6883fc488178d5751f81b3276fa98010ab6b2fd127cf167825f1a ~* resetchannels -@all +@write +ping +psync +sync +replconf +select +restore-asking +multi +exec +cluster -cluster|addslots -cluster|addslotsrange -cluster|bumpepoch -cluster|delslots -cluster|delslotsrange -cluster|failover -cluster|flushslots -cluster|forget -cluster|meet -cluster|replicate -cluster|reset -cluster|saveconfig -cluster|set-config-epoch -cluster|setslot -cluster|count-failure-reports -cluster|countkeysinslot -cluster|getkeysinslot -cluster|info -cluster|keyslot -cluster|links -cluster|myid -cluster|nodes -cluster|replicas -cluster|shards -cluster|slaves -cluster|slots -flushall -flushdb -swapdb -migrate
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: orders-config
  namespace: shop
  labels:
    app.kubernetes.io/instance: orders
    app.kubernetes.io/managed-by: slotwise
    app.kubernetes.io/name: redis-cluster
    slotwise.dev/cluster: orders
  annotations:
    slotwise.dev/scripts: 0=HASH
  ownerReferences:
  - apiVersion: redis.slotwise.dev/v1beta1
    kind: RedisCluster
    name: orders
    uid: 3b241101-e2bb-4255-8caf-4136c566a962
    controller: true
    blockOwnerDeletion: true
data:
  dataset.sh: |
    # Sourced by start.sh: what is on the volume. The gate needs to know whether it holds everything that the server knew,
    # and whether a server could start from it at all. The second part chooses the modules with which it can.

    # Whether the server will read everything that it knew from its append-only file. Two files do not count: one that is
    # older than the mark of a life in memory, from before appendonly was switched off; and one beside an unfinished new
    # file, as after a full copy from a master, when the old file stays until all of the copy is written.
    loads_aof() {
        [ "$(directive appendonly)" = yes ] && aof_is_whole && [ ! -e "$unfinished" ] && ! has_damaged_end || return 1
        [ ! -e "$data/memory-only" ] || [ "$manifest" -nt "$data/memory-only" ]
    }

    find_aof() {
        folder=$(directive appenddirname) aof=$(directive appendfilename)
        folder=$data/${folder:-appendonlydir} aof=${aof:-appendonly.aof}
        manifest=$folder/$aof.manifest unfinished=$folder/temp-$aof.incr
    }

    aof_is_whole() {
        find_aof
        [ -s "$manifest" ] || return 1
        newest=$manifest
        while read -r _ name _ _ _ type _; do
            [ "$type" != h ] || continue
            [ -f "$folder/$name" ] || return 1
            [ ! "$folder/$name" -nt "$newest" ] || newest=$folder/$name
        done < "$manifest"
    }

    has_dump() {
        dump=$(directive dbfilename)
        dump=$data/${dump:-dump.rdb}
        if [ "$(directive appendonly)" = yes ]; then
            ! aof_is_whole || return 0
            # An append-only file that lacks parts had more than any dump, so the dump does not replace it.
            [ ! -e "$manifest" ] || return 1
        fi
        [ -s "$dump" ]
    }

    prepare_dataset() {
        if [ "$(directive appendonly)" = yes ]; then
            find_aof
            rm -f "$data/memory-only" "$unfinished"
            # A server does not start with an append-only file that lacks parts.
            if ! aof_is_whole && [ -d "$folder" ] && ! rmdir "$folder" 2> /dev/null; then
                echo "gate: $folder lacks files that its manifest lists, and is kept as $folder-set-aside-TIME"
                mv "$folder" "$folder-set-aside-$(date +%s)"
            fi
            aof_is_whole || [ "$decision" != restored ] || adopt_dump
        else
            touch "$data/memory-only" || true
        fi
        if is_too_new; then
            leave_it_to_the_master "a newer server wrote $written" || true
        elif has_damaged_end; then
            cut_end || leave_it_to_the_master "$written is damaged" || true
        fi
    }

    # Makes an append-only file of the dump. A server with appendonly ignores dumps, and its next save would replace this
    # one. That happens when appendonly was just switched on and the server ended before its first file was written.
    adopt_dump() {
        echo "gate: there is no append-only file: making one from $dump"
        mkdir -p "$folder"
        base=$aof.1.base.rdb
        ln -f "$dump" "$folder/$base" 2> /dev/null || cp "$dump" "$folder/$base"
        echo "file $base seq 1 type b" > "$manifest"
    }

    # Whether the last start failed because the end of the append-only file is damaged. A host that lost its power leaves
    # zeros there, and no server reads past them (redis #5177). The check takes as long as reading the file, so it runs only
    # after a failed start.
    has_damaged_end() {
        [ -e "$data/unread" ] && [ "$(directive appendonly)" = yes ] && aof_is_whole || return 1
        written=$folder file=$folder/$(sed -n 's/^file \([^ ]*\) .*type i.*/\1/p' "$manifest" | tail -n 1)
        if [ -z "${damaged:-}" ]; then
            damaged=0
            [ -f "$file" ] && ! checked=$("${server%-server}-check-aof" "$file" 2>&1 < /dev/null) || return 1
            damaged=$(printf '%s\n' "$checked" | sed -n 's/^AOF analyzed: .*diff=\([0-9]*\)$/\1/p')
        fi
        [ "${damaged:=0}" -gt 0 ]
    }

    # Cuts off the damaged end: writes of the last moments that had not reached the disk, and are lost. If it holds more
    # than zeros, there may be whole writes behind the first unreadable one, so a copy is kept.
    cut_end() {
        unreadable="the last $damaged bytes of $file cannot be read"
        [ "$damaged" -le 67108864 ] || {
            echo "gate: $unreadable: too many to cut off automatically (${server%-server}-check-aof --fix does it)" \
                && return 1
        }
        if [ "$(tail -c "$damaged" "$file" | tr -d '\000' | head -c 1 | wc -c)" -gt 0 ]; then
            kept="$folder-cut-off-$(date +%s)"
            tail -c "$damaged" "$file" > "$kept" 2> /dev/null || true
            [ "$(wc -c 2> /dev/null < "$kept" || echo 0)" -eq "$damaged" ] || {
                rm -f "$kept" && echo "gate: $unreadable, and the volume has no room to keep a copy of them" && return 1
            }
        fi
        echo "gate: $unreadable, and were cut off"
        echo y | "${server%-server}-check-aof" --fix "$file" > /dev/null 2>&1
    }

    # Whether a newer server wrote these files in a format that this one cannot read, so that it would not start. The
    # server's own checker knows. It gets only the head of the file.
    is_too_new() {
        has_dump || return 1
        if [ "$(directive appendonly)" = yes ]; then
            aof_is_whole || return 1
            written=$folder file=$folder/$(sed -n 's/^file \([^ ]*\) .*type b.*/\1/p' "$manifest")
        else
            written=$dump file=$dump
        fi
        [ -f "$file" ] && head -c 9 "$file" > "$run/head" || return 1
        # Since version 9 Valkey has its own signature, which older servers do not recognize as a dump at all.
        case "$(head -c 6 "$run/head") $(timeout 5 "${server%-server}-check-rdb" "$run/head" 2>&1)" in
            *'handle RDB format version'* | *'Foreign RDB version'* | 'VALKEY '*'Wrong signature'*) ;;
            *) return 1 ;;
        esac
    }

    # Replaces nodes.conf by nodes.conf.new, if that is complete. On a full volume some programs write only a part and
    # report success (busybox).
    replace_table() {
        [ "$(grep '^vars ' "$data/nodes.conf.new")" = "$(grep '^vars ' "$data/nodes.conf")" ] \
            && mv "$data/nodes.conf.new" "$data/nodes.conf" && return 0
        rm -f "$data/nodes.conf.new"
        return 1
    }

    # Gives up the data of a replica whose master has all of it, as after a new image was tried on this replica and taken
    # back. If no server confirms that it is the master, this server fails with its own message and is started again later.
    leave_it_to_the_master() {
        grep -q ' myself,slave' "$data/nodes.conf" 2> /dev/null || return 1
        left=no
        find_siblings
        others=
        ask_all
        for host in $siblings; do
            read_answer "$host"
            [ "$answer $is_loading $is_replica" = 'server no no' ] && is_in_service || continue
            if [ "$has_keys" = yes ]; then
                echo "gate: $1; this one copies the master ${host%%.*}"
                rm -rf "$written"
            else
                echo "gate: $1, and is kept as $written-set-aside-TIME, because the master ${host%%.*} has no keys"
                mv "$written" "$written-set-aside-$(date +%s)"
            fi
            left=yes
            break
        done
        rm -rf "$answers"
        [ "$left" = yes ]
    }

    # --- modules (docs/modules.md): which ones the data needs, and which ones clients may use ---

    # The operator repeats this line in a condition.
    refuse_modules() {
        echo "start: spec.modules: $*" >&2
        exit 1
    }

    # Whether a module with this file name is in $modules, a file with a path and its arguments in each line.
    has_module() {
        while read -r listed _; do
            [ "${listed##*/}" != "$1" ] || return 0
        done < "$modules"
        return 1
    }

    # Writes $modules. Sets $module_report to what the operator learns: the modules that are loaded, and those of the image.
    choose_modules() {
        modules=$run/modules module_report= of_image= from_image=
        case ${SLOTWISE_MODULES:-} in image*) from_image=yes ;; esac
        printf '%s\n' "${SLOTWISE_MODULES:-}" > "$modules"
        for path in /usr/local/lib/redis/modules/*.so /usr/lib/valkey/*.so; do
            case $path in *[!A-Za-z0-9/._+-]*) continue ;; esac
            [ -f "$path" ] && [ -s "$path" ] && [ -x "$path" ] || continue
            module_report="$module_report/brings,${path##*/}"
            [ -z "$from_image" ] || has_module "${path##*/}" || of_image="$of_image $path"
        done
        [ -z "$from_image" ] || [ -n "$module_report" ] \
            || refuse_modules "the image brings no modules: choose redis:8 or valkey/valkey-bundle, or remove fromImage"
        : > "$modules"
        [ -z "${SLOTWISE_MODULES:-}" ] || printf '%s\n' $of_image "$SLOTWISE_MODULES" | grep '^/' > "$modules"

        open_modules=
        [ ! -e "$credentials/modules" ] || while read -r name stage; do
            case $stage in Open) open_modules="$open_modules/$name/" ;; Closing) ;; *) continue ;; esac
            has_module "$name" || refuse_modules "the cluster may have keys of $name, which this pod lacks:" \
                "revert the change, and remove the module from spec.modules before it leaves spec.image"
        done < "$credentials/modules"

        keep_modules_of_volume
        while read -r path _; do
            [ -f "$path" ] || refuse_modules "$path does not exist: correct the path, or choose an image that has the file"
            module_report="$module_report/loads,${path##*/}"
        done < "$modules"
    }

    # Files that were written with a module may hold its commands or its own data, also when no key of it is left. A server
    # without the module would not start from them. So it either gives the files up, or loads the module once more.
    keep_modules_of_volume() {
        [ -s "$data/modules" ] && has_dump || return 0
        while read -r path arguments <&3; do
            ! has_module "${path##*/}" || continue
            ! give_up_files "${path##*/}" || return 0
            [ ! -f "$path" ] || printf '%s\n' "$path $arguments" >> "$modules"
        done 3< "$data/modules"
    }

    give_up_files() {
        written=$dump
        [ "$(directive appendonly)" != yes ] || ! aof_is_whole || written=$folder
        followed=$(sed -n 's/.* myself,slave[^ ]* \([0-9a-f]*\) .*/\1/p' "$data/nodes.conf")
        if grep -q -e ' myself,master.*connected$' -e "^$followed [^ ]* master.*connected\$" "$data/nodes.conf"; then
            echo "start: $written may need $1, and is kept as $written-set-aside-TIME, because the shard has no slots"
            mv "$written" "$written-set-aside-$(date +%s)"
        else
            leave_it_to_the_master "$written may need $1"
        fi
    }

    # Loads the modules into a server that nobody else reaches. Sets $closed_commands and $closed_marks to the rules that
    # keep clients from the modules that are not open. Access/ClosedModules.cs does the same on running servers.
    try_modules() {
        trial=/run/slotwise/trial closed_commands='-restore -restore-asking'
        rm -rf "$trial" && mkdir "$trial"
        {
            printf '%s\n' 'port 0' 'bind 127.0.0.1' 'cluster-enabled yes' "cluster-port $gate_port" 'save ""' \
                'loglevel warning' "dir $trial" "unixsocket $trial/socket" "${bus_directive:+$bus_directive no}"
            sed 's/^/loadmodule /' "$modules"
        } > "$trial/redis.conf"
        "$server" "$trial/redis.conf" > "$trial/log" 2>&1 &
        trying=$! deadline=$(($(uptime_seconds) + 60))
        until [ -e "$trial/socket" ] && timeout 60 "$client" -s "$trial/socket" MODULE LIST > "$trial/list" 2>&1; do
            kill -0 "$trying" 2> /dev/null && [ "$(uptime_seconds)" -lt "$deadline" ] || refuse_modules \
                "the server does not load them ($(grep -i module "$trial/log" | tail -n 3 | sed 's/^[^#]*# //' \
                    | tr '\n' ' ' | head -c 600)): choose a build for this server, or correct the arguments"
            sleep 0.1
        done

        # MODULE LIST has a line for each word: name NAME ver VERSION path PATH.
        while read -r path _; do
            case $open_modules in *"/${path##*/}/"*) continue ;; esac
            name=$(grep -Fx -B 4 "$path" "$trial/list" | sed -n '/^ver$/{x;p;q;};h')
            [ -n "$name" ] || refuse_modules "the server does not list $path: remove that module"
            commands=$("$client" -s "$trial/socket" COMMAND LIST FILTERBY MODULE "$name" < /dev/null)
            for name in $commands; do closed_commands="$closed_commands -$name"; done
            closed_marks="$closed_marks (~slotwise-closed:${path##*/})"
        done < "$modules"
        kill -KILL "$trying"
        wait "$trying" 2> /dev/null || true
    }

    # Prints the ACL file without the closed commands for the users of spec.users, also in each of their selectors.
    close_modules() (
        set -f
        while read -r line; do
            case $line in 'user slotwise-'* | 'user default '*) printf '%s\n' "$line" && continue ;; esac
            selector=
            for word in $line; do
                case $word in '('*) selector=yes ;; esac
                case $selector,$word in yes,*')') word="${word%?} $closed_commands)" selector= ;; esac
                printf '%s ' "$word"
            done
            printf '%s\n' "$closed_commands$closed_marks"
        done < "$credentials/users.acl"
    )

    # Closes the modules for the user default once the server has read its files. A server replays transactions as that
    # user, and skips the commands that it may not call (redis #14545). A master takes no write in its first two seconds.
    close_default_user() {
        until echo 'INFO persistence' | query "$POD_IP" "$data_port" | grep -q '^loading:0' \
            && [ "$(echo "ACL SETUSER default $closed_commands$closed_marks" | query "$POD_IP" "$data_port")" = OK ]; do
            kill -0 $$ || return 0
            sleep 0.2
        done
    }

    # Writes the directives for the modules to $run/modules.conf, and notes the modules on the volume.
    prepare_modules() {
        closed_marks=
        choose_modules
        [ -z "$module_report" ] || mkdir -p "$run$module_report"
        if [ ! -s "$modules" ]; then
            [ ! -e "$data/modules" ] || rm -f "$data/modules"
            return 0
        fi

        try_modules
        sed 's/^/loadmodule /' "$modules" > "$run/modules.conf"
        if [ -n "$closed_marks" ]; then
            close_modules > "$run/closed.acl"
            echo "aclfile $run/closed.acl" >> "$run/modules.conf"
            (exec 9<&- > /dev/null 2>&1 && close_default_user) &
        fi
        { cat "$modules" > "$data/modules.new" && mv "$data/modules.new" "$data/modules"; } 2> /dev/null || true
    }
  gate.sh: |
    # The gate of law 5, sourced by start.sh. A server that had its data in memory and lost it must not answer while another
    # node may still have that data: its replicas would copy the empty server. They return to the address that they follow,
    # whichever server is there now and whatever its node id is. So the server does not return as a new node either. It
    # waits, with closed ports, until a replica has taken over: the operator promotes one, or the masters elect one, because
    # to them a closed port is a dead master. Then the server starts under its old id, as a replica of the new master.
    #
    # This cannot deadlock. Replicas never wait. A server that waits answers on the gate's port and says what data it has,
    # so two that would wait for each other notice it, and both start. A sibling that loads its data is waited for.
    # All other waits have a time limit, with one exception: an empty master waits for a replica in its nodes.conf that does
    # not answer, because that replica may have the last copy. Only a person, or the operator by recovery.lostSlots, may
    # give that copy up.
    #
    # An append-only file that is written every second lacks the last writes of a killed process, up to two seconds of them
    # when the disk is busy. A replica has these writes. So such a file counts only if no replica lived on, or if none
    # became the master in time.
    #
    # Even a server that lacks nothing may have been replaced: without a majority the operator promotes a replica without
    # votes. Other masters tell. Without other masters, as in a cluster of one shard, only that replica can, and if it
    # hangs, everything that clients write here is lost when it is back. So this server asks it first, and waits for as long
    # as the kubelet takes to kill a server that hangs.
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
        decision= lost=nothing my_role=new my_id= my_epoch=0 my_ranges= followers= reached= others=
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
                # This node has nothing to lose, but a replica of a lost master may still follow this address.
                wait_for_what_was_lost
                ;;
        esac
        prepare_dataset
        [ -s "$data/nodes.conf" ] || write_first_table
        ! may_be_renamed || rename_node
        # Without descriptor 9, so that the guard does not hold the volume's lock.
        (exec 9<&- > /dev/null 2>&1 && guard_rollback) &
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

    # Whether this node has an id of an earlier release, and nothing depends on that id: the node starts as a replica, and
    # its master serves and knows of no slots here. The master is asked at its address, as its name may still be stale.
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

    # --- a rollback of the operator ---

    # Runs beside the server. An operator of an earlier release writes its own scripts into the pods. Its gate knows servers
    # only by hostnames and pod addresses, and would start an emptied master beside a replica that has the keys. So the
    # first pod that gets these scripts has every server announce both.
    guard_rollback() {
        set +e
        while [ -n "$node_mark" ]; do
            sleep 5
            kill -0 $$ || return 0
            node_mark=
            . "$config/shard.sh"
        done
        node_mark=${id_end%????}
        read_tls
        until announce_as_released "$POD_IP" "$STABLE_HOST"; do
            sleep 5
            kill -0 $$ || return 0
        done
        echo 'CLUSTER NODES' | query "$POD_IP" "$data_port" | with_names \
            | sed -n 's/^\([0-9a-f]*\) \([^ @]*\):[0-9]*@[0-9]*,\([^ ,]\{1,\}\).*/\1 \2 \3/p' > "$run/names"
        while read -r id address name; do
            [ "$(echo 'CLUSTER MYID' | query "$address" "$data_port")" != "$id" ] || announce_as_released "$address" "$name"
        done < "$run/names"
    }

    # A server that announces a Service has the address of its pod in replica-announce-ip.
    # usage: announce_as_released ADDRESS HOSTNAME
    announce_as_released() {
        its_pod=$(echo 'CONFIG GET replica-announce-ip' | query "$1" "$data_port" | grep '^[0-9a-f.:]*$')
        [ "$(echo "CONFIG SET cluster-announce-hostname $2 cluster-announce-bus-port 0" \
            "${its_pod:+cluster-announce-ip $its_pod}" | query "$1" "$data_port")" = OK ]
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
                    *" $name "*) has_any_of_my_slots "$@" || return 0 ;;
                    *) has_my_slots "$@" || return 0 ;;
                esac
                # A node that took over got a new epoch above all others. One with a lower epoch had the slots before.
                if [ "$epoch" -gt "$my_epoch" ]; then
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
        heirs= missing= unheard= loading= replaced=no informed=no owner= owner_epoch=0
        for host in $siblings $others; do
            read_answer "$host"
            # Masters of other shards only tell who owns the slots.
            case " $others " in *" $host "*) [ "$answer" != server ] || informed=yes; continue ;; esac
            [ "$origin $is_loading" != 'server yes' ] || loading="$loading ${host%%.*}"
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
            if [ -n "$unheard" ] && [ "$waited" -lt "$hung" ]; then
                # Behind a network partition no replica is elected. So the time for that begins only now.
                reached_at=$waited
                say "a replica may have taken over, but these do not answer and no other master can tell:$unheard; waiting for at most $hung s"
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
        elif has_dump && [ -n "$loading" ]; then
            say "the dump here may be outdated, and$loading is loading its own: waiting until it has finished"
        elif has_dump && [ -n "$unheard" ] && [ "$waited" -lt "$hung" ]; then
            say "the dump here may be outdated, and$unheard does not answer: waiting for at most $hung s"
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
            elif [ "$(cat /etc/slotwise/pod/start-empty 2>/dev/null)" = "$my_id" ]; then
                decision=resigned
                return 0
            fi
            say "the keys in memory are lost, and only$known may have them: waiting for it; to give the keys up and start empty: kubectl annotate pod $POD_NAME slotwise.dev/start-empty=$my_id"
        fi
        return 1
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
  prestop.sh: |
    #!/bin/sh
    # The preStop hook. It runs before the server of this pod is stopped, whoever deletes the pod. A master first hands its
    # slots over to a replica, so that no write is lost and no client waits for an election. The operator leaves a pod that
    # is being deleted to this hook, and acts only when the container has ended. So one actor runs one failover at a time
    # (law 13), and the hook tries only once.
    #
    # All pods may be deleted together. Then the next pod of the replica has to copy everything before the master may end. A
    # master whose keys are in memory waits for that as long as its grace period allows. With the keys on a volume it waits
    # for half a minute, because its clients miss it. A replica that has everything is enough: the server's own shutdown
    # waits for the last writes, and the replica is promoted. If that replica is deleted before it is promoted, its hook
    # keeps it running, because it has the last copy.
    #
    # No pod follows where the cluster or its namespace is deleted. A pod cannot see that, so the operator tells its server.
    set -eu

    . /etc/slotwise/config/query.sh
    . /etc/slotwise/config/shard.sh

    run="/run/slotwise/$CLUSTER_UID/$POD_UID"
    answers="$run/voters"
    stood_down=/data/stood-down

    leave() {
        rm -rf "$answers"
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
        if [ -f "$stood_down" ]; then
            echo $(($(date +%s) - $(date -r "$stood_down" +%s)))
        else
            echo 999999
        fi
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
        echo 'CONFIG SET cluster-replica-no-failover yes' | query "$POD_IP" "$data_port" > /dev/null
    }

    # Takes that back: this server stays for now.
    step_back() {
        echo 'CONFIG SET cluster-replica-no-failover no' | query "$POD_IP" "$data_port" > /dev/null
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

    # Sets $me to the answers of this server, and $my_line to its own line in the table. Fails without an answer.
    look() {
        me=$(printf 'INFO replication keyspace\nCLUSTER INFO\nCLUSTER NODES\nCONFIG GET proc-title-template\n' \
            | query "$POD_IP" "$data_port" | tr -d '\r')
        my_line=$(printf '%s\n' "$me" | sed -n '/ myself,/p')
        [ -n "$my_line" ]
    }

    # The same, but ends the hook if the server does not answer, or if the operator has dismissed it. A server that is busy
    # gets some time, as it may have the only copy.
    look_or_leave() {
        asked_at=$(elapsed)
        until look; do
            # Terminated is busybox's message for a client whose time is up.
            case $me in '' | Terminated* | *'BUSY '*) ;; *) leave "the server does not answer" ;; esac
            [ $(($(elapsed) - asked_at)) -lt "$busy_seconds" ] || leave "the server does not answer"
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
            ip=${address%%@*} ip=${ip%:*}
            said=$(printf 'INFO server replication\nCLUSTER MYID\nCLUSTER INFO\nCLUSTER NODES\n' \
                | query "$ip" "$data_port" | tr -d '\r')
            has=$(field slave_repl_offset "$said")
            case $said in
                *"config_file:/run/slotwise/$CLUSTER_UID/"*"master_link_status:up"*"master_sync_in_progress:0"*"$id"*) ;;
                *"$id"* | *LOADING*) passes=yes rejected="$rejected, $ip is not in sync" && continue ;;
                *) rejected="$rejected, $ip does not answer" && continue ;;
            esac
            case $said in
                *' myself,slave,nofailover '*)
                    rejected="$rejected, $ip is being stopped too, or runs an older version than this server" && continue
                    ;;
            esac
            # All clients would wait while it catches up.
            [ $((written - has)) -le "$max_lag" ] || {
                passes=yes rejected="$rejected, $ip lags by $((written - has)) bytes" && continue
            }
            copy=$id copy_ip=$ip
            # Masters vote once in an epoch. A replica that was just started would stand in the last election again.
            [ "$(field cluster_current_epoch "$said")" -ge "$(field cluster_current_epoch "$me")" ] || {
                passes=yes rejected="$rejected, $ip has not heard of the last election" && continue
            }
            # It would claim the slots that its own table gives this server. Those that moved away while the replica started
            # would have two owners, and the new owner would delete their keys.
            [ "$(own_slots "$said")" = "$(own_slots "$me")" ] || {
                passes=yes rejected="$rejected, $ip does not know the slots of this server yet" && continue
            }
            may_be_elected "$said" || { rejected="$rejected, $ip stood in an election a short time ago" && continue; }
            [ "$has" -le "$most" ] || { candidate=$id candidate_ip=$ip most=$has; }
        done <<EOF
    $me
    EOF
        doubt="no replica can take over${rejected:-, there is none}"
        [ -n "$candidate" ]
    }

    # Whether a majority of the masters lists the candidate as a replica of this server at its address. The others would not
    # vote for it, and all clients would wait in vain. Of very many masters only some are asked.
    voters_know() {
        needed=$(field cluster_size "$me")
        [ "$needed" -le 21 ] || needed=21
        rm -rf "$answers"
        mkdir -p "$answers"
        asked=
        while read -r voter address flags _ _ _ _ _ slot _; do
            case "$voter,$flags," in
                "$my_id",* | *,fail,* | *,fail\?,*) continue ;;
                *,master,*) [ -n "$slot" ] || continue ;;
                *) continue ;;
            esac
            [ "$(echo "$asked" | wc -w)" -lt 20 ] || break
            address=${address%%@*}
            printf 'CLUSTER NODES\n' | query "${address%:*}" "$data_port" | sed -n "/^$candidate /p" > "$answers/$voter" &
            asked="$asked $!"
        done <<EOF
    $me
    EOF
        # shellcheck disable=SC2086
        [ -z "$asked" ] || wait $asked
        knowing=1
        for file in "$answers"/*; do
            ! grep -q "^$candidate $candidate_ip:[0-9]*@[^ ]* [^ ]*slave[^ ]* $my_id " "$file" 2> /dev/null \
                || knowing=$((knowing + 1))
        done
        passes=yes doubt="only $knowing of $needed masters know $candidate_ip as a replica of this server"
        [ $((knowing * 2)) -gt "$needed" ]
    }

    # Whether a handover would succeed now. If not, $doubt, $passes and $copy are set as by choose.
    can_hand_over() {
        choose
        chosen=$?
        [ -z "$copy" ] || : "${copied_at:=$(elapsed)}"
        [ "$chosen" -eq 0 ] || return 1
        [ "$(field cluster_state "$me")" = ok ] || { doubt="not now, cluster_state of this server is not ok" && return 1; }
        passes=yes
        ! too_soon || {
            doubt="not now, masters do not vote about it again so soon: this server just gave its slots away" && return 1
        }
        # A replica knows nothing of open slots, and clients would miss the keys that have moved already. The operator
        # finishes these slots and opens no others here.
        case $my_line in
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

    # Whether this server has keys that would end with it.
    has_keys_in_memory() {
        [ -z "$is_durable" ] && [ -n "$(field db0 "$me")" ]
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
                    [ -z "$is_aside" ] || break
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
                    # This may be the last copy. The operator promotes it, or the masters elect it.
                    doubt="its master $master_ip does not answer as a master" master_aside_at=''
                    has_keys_in_memory || break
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

    began=$(uptime_seconds)
    elapsed() { echo $(($(uptime_seconds) - began)); }

    # Seconds since a replica was first seen to have everything.
    copied_at=
    since_copied() { echo $(($(elapsed) - copied_at)); }

    # Seconds to wait for what only spares clients a wait.
    moment=8
    patience=$((grace - reserved_seconds))
    is_durable=
    [ "$volume $(directive appendonly)" != 'yes yes' ] || is_durable=yes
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
    [ "$(elapsed)" -lt $((grace - reserved_seconds + 5)) ] || leave "not now, the servers answered too slowly"
    touch "$stood_down" || true
    began=$(uptime_seconds)
    answer=$(echo 'CLUSTER FAILOVER' | query "$candidate_ip" "$data_port" | tr -d '\r')
    [ "$answer" = OK ] || leave "$candidate_ip does not take over: $answer"

    # The servers have given up by then.
    while [ "$(elapsed)" -lt $((failover_seconds + 2)) ]; do
        look || leave "the server does not answer while $candidate_ip takes over"
        if ! is_master; then
            sleep 1
            leave "$candidate_ip has the slots"
        fi
        pause
    done
    leave "$candidate_ip did not take over"
  probe.sh: |
    #!/bin/sh
    # Answers the kubelet's probes. It asks only the local server, and for the cluster's state only until that server has
    # joined. Otherwise the loss of a majority of masters would empty the Service and freeze every disruption budget.
    #
    # Starting a program in a container costs the host some 0.05 s of processor time; letting it wait costs nothing. So a
    # probe with SECONDS stays for up to that long:
    #   readiness  answers at once if the kubelet has another answer or none, else as soon as the answer changes
    #   liveness   goes on asking a server that does not answer
    # The pods of the first release give no SECONDS, and ask for startup too.
    #
    # usage: probe.sh startup|readiness|liveness [SECONDS]
    set -eu

    . /etc/slotwise/config/query.sh
    . /etc/slotwise/config/volume.sh
    . /etc/slotwise/config/reserve.sh
    . /etc/slotwise/config/shard.sh

    run="/run/slotwise/$CLUSTER_UID/$POD_UID"
    stay=${2:-0}

    # No question leaves the pod. A certificate that has expired does not end the connections that are open.
    secure=${secure:+$secure --insecure}

    # A master pings its replicas every 10 s by default.
    period=$(directive repl-ping-replica-period) && period=${period:-$(directive repl-ping-slave-period)}
    longest_silence=$((3 * ${period:-10}))

    # In seconds. A master that starts in a healthy cluster says CLUSTERDOWN for 2 s, and for 5 s more if it was alone then.
    longest_join=10

    newline='
    '
    fail() {
        echo "$1"
        exit 1
    }

    # Any answer counts, also LOADING, BUSY, NOAUTH or MASTERDOWN: a server that loads or runs a slow script must not be
    # killed. Nor must a server on a host where the client alone takes many seconds, so a probe with time waits for one
    # answer instead of asking again.
    answers() {
        # The second question is for report_volume.
        answer=$(query "$POD_IP" "$data_port" $((stay > 4 ? stay : 4)) <<END
    PING
    CONFIG GET proc-title-template
    END
    )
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
        slave_repl_offset= master_replid2= cluster_state= slots_assigned= messages_received=
        info=$(query "$POD_IP" "$data_port" 4 <<END
    INFO persistence replication
    CLUSTER INFO
    CONFIG GET proc-title-template
    END
    )
        while read -r line; do
            # Every line of INFO ends with a carriage return.
            value=${line#*:} value=${value%?}
            case "$line" in
                '{title}'*) title=$line ;;
                loading:*) loading=$value ;;
                role:*) role=$value ;;
                master_host:*) master_host=$value ;;
                master_link_status:*) master_link_status=$value ;;
                master_last_io_seconds_ago:*) master_last_io_seconds_ago=$value ;;
                slave_repl_offset:*) slave_repl_offset=$value ;;
                master_replid2:*) master_replid2=$value ;;
                cluster_state:*) cluster_state=$value ;;
                cluster_slots_assigned:*) slots_assigned=$value ;;
                cluster_stats_messages_received:*) messages_received=$value ;;
            esac
        done <<END
    $info
    END
    }

    # How many bytes this replica is behind the offset that its master last reported on the bus. With sed, because the shell
    # alone would take long to read the table of a large cluster.
    lag() {
        wrote=$(echo 'CLUSTER SHARDS' | query "$POD_IP" "$data_port" 4 \
            | sed -n "/^$master_host\$/,/^health/{/^replication-offset/{n;p;q;};}")
        echo $((${wrote:-0} - slave_repl_offset))
    }

    owns_slots() {
        echo 'CLUSTER NODES' | query "$POD_IP" "$data_port" 4 | grep -q ' myself,master.* connected [0-9]'
    }

    # Whether this process can tell a new client where the slots are, or has been able to. start.sh makes the file
    # "joining", which stays until then.
    #
    # In a cluster that has lost slots or its majority, no server can. A master with slots and a replica therefore wait
    # only for a moment: the clients of the other slots need them. An empty master waits on. It must also have heard from
    # another node, because its table may be that of a shard that was removed long ago.
    has_joined() {
        problem="it has not joined the cluster: it knows the owners of ${slots_assigned:-0} of 16384 slots"
        problem="$problem, and says cluster_state:$cluster_state"
        [ "$slots_assigned" != 0 ] || { : > "$run/joining"; return 1; }
        [ -e "$run/joining" ] || return 0
        if [ "$role" = slave ] || owns_slots; then
            look_at_clock
            read -r since < "$run/joining" || { since=$now && echo "$since" > "$run/joining"; }
            [ "$cluster_state $slots_assigned" = 'ok 16384' ] || [ $((now - since)) -ge "$longest_join" ] || return 1
        else
            [ "$cluster_state $slots_assigned" = 'ok 16384' ] || return 1
            problem="it owns no slots, and has heard from no other node"
            [ "${messages_received:-0}" -gt 0 ] || return 1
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
        [ "$(/bin/sh /etc/slotwise/config/prestop.sh check)" = works ] || return 1
        : > "$run/scripts-work"
    }

    # Whether clients may be sent here and the master of the shard may be evicted. If not, $problem says why, and $awaited
    # what may come at any moment.
    is_ready() {
        awaited=
        look
        problem="it loads its data, or did not answer: $info"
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
        has_joined || { awaited=slots && return 1; }
    }

    # Waits for ten seconds, or until the server has another role or no link to its master. One client asks all the time,
    # because starting a client costs more than a hundred questions.
    watch() {
        case "$role" in
            master) news=role:slave ;;
            *) news='role:master|master_link_status:down' ;;
        esac
        talk 12 -h "$POD_IP" -p "$data_port" -r 20 -i 0.5 INFO replication 2> /dev/null < /dev/null \
            | grep -qE "$news" > /dev/null || true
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
        saving=no
        for file in /data/temp-*.rdb; do
            # If a file is missing, the result of -nt differs between shells.
            [ -e "$file" ] || continue
            [ -e "$run/last-liveness" ] && [ ! "$file" -nt "$run/last-liveness" ] || saving=yes
        done
        [ "$saving" = yes ]
    }

    is_alive() {
        if answers || is_saving; then alive=yes; else alive=no; fi
        : > "$run/last-liveness"
        [ "$alive" = yes ]
    }

    look_at_clock() {
        read -r now _ < /proc/uptime
        now=${now%.*}
    }
    look_at_clock
    began=$now
    is_time_left() {
        look_at_clock
        [ $((now - began)) -lt "$stay" ]
    }

    case "$1" in
        startup)
            answers || fail "no answer: $answer"
            ;;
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
            echo "usage: probe.sh startup|readiness|liveness [SECONDS]" >&2
            exit 2
            ;;
    esac
  query.sh: |
    # How the other scripts ask a server: as the operator's user, with the password from its file. The client reads it from
    # standard input: other processes could read an argument or the environment.
    #
    # Probes run every few seconds in every pod and share the pod's processor time. Each program that is started costs a
    # process, so the shell itself does whatever it can.

    if command -v valkey-cli > /dev/null; then client=valkey-cli; else client=redis-cli; fi

    # Sets $data_port, and $secure to the client's arguments for TLS. Where the cluster has TLS, everything is asked by it:
    # the password must not travel in the clear. Nothing is asked in the clear again if that fails.
    read_tls() {
        data_port=6379 secure=
        [ -e /etc/slotwise/config/tls.conf ] || return 0
        while read -r tls_name tls_value; do
            case $tls_name in
                # These roots include the next one before any server shows its certificate; those of tls.conf come later.
                tls-port) data_port=$tls_value secure="$secure --tls --cacert /etc/slotwise/credentials/tls-roots" ;;
                tls-cert-file) secure="$secure --cert $tls_value" ;;
                tls-key-file) secure="$secure --key $tls_value" ;;
            esac
        done < /etc/slotwise/config/tls.conf
    }
    read_tls

    # What makes a name that ends in .svc absolute, such as ".cluster.local.". The kubelet writes the pod's whole name into
    # /etc/hosts. The search list cannot be relied on: musl skips it for a name with as many dots as ndots.
    dns_suffix=
    while read -r _ whole_name _; do
        case $whole_name in "$STABLE_HOST".?*) dns_suffix=${whole_name#"$STABLE_HOST"} dns_suffix=${dns_suffix%.}. ;; esac
    done < /etc/hosts

    # Sets $password to the one in use for operator or replication. A user may have edited ROLE-password before servers know
    # the new value. Earlier releases of the operator write no ROLE-login.
    read_password() {
        password_file=/etc/slotwise/credentials/$1-login
        [ -s "$password_file" ] || password_file=/etc/slotwise/credentials/$1-password
        # read fails where the last line has no end.
        read -r password < "$password_file" || [ -n "$password" ]
    }

    # Sends the commands from standard input, one a line, and waits for the answers: 3 s by default, because the client
    # alone may take more than 1 s on a busy host or at the pod's processor limit.
    # usage: query HOST PORT [SECONDS]
    query() {
        case $1 in *.svc) set -- "$1$dns_suffix" "$2" "${3:-}" ;; esac
        fitting=
        [ -z "$secure" ] || [ ! -s "$namesakes" ] || find_fitting_files "$1" "$2"
        talk "${3:-3}" -h "$1" -p "$2" $fitting 2>&1 || true
    }

    # This file lists the certificates while two have roots of the same name. OpenSSL then trusts only one of these roots at
    # a time, and servers change over before the kubelet tells this pod.
    namesakes=/etc/slotwise/credentials/tls-namesakes

    # Sets $fitting to the client's arguments for the certificate that a server shows.
    # usage: find_fitting_files HOST PORT
    find_fitting_files() {
        while read -r shown; do
            shown=/etc/slotwise/credentials/tls-$shown
            fitting="--cacert $shown.ca --cert $shown.crt --key $shown.key"
            case $(echo PING | talk 3 -h "$1" -p "$2" $fitting 2>&1) in
                *SSL* | *'I/O error'* | *Error:*) fitting= ;;
                *) break ;;
            esac
        done < "$namesakes"
    }

    # Runs the client for at most this many seconds. It does not use timeout: the one of busybox leaves a process behind
    # each time. The server, as the first process of the container, never reaps it, and after some hours of probes the pod
    # may start no more processes.
    # usage: talk SECONDS [ARGUMENT OF THE CLIENT...]
    talk() {
        seconds=$1
        shift
        read_password operator
        typed=$password
        while IFS= read -r typed_line; do
            typed="$typed
    $typed_line"
        done
        "$client" --user slotwise-operator --askpass --no-auth-warning $secure "$@" <<END &
    $typed
    END
        asking=$!
        {
            # $! is the sleep. Before the sleep starts it is still the client, which has ended by the time of this signal.
            trap 'kill $!; wait $!; exit' TERM
            sleep "$seconds" &
            wait $!
            kill "$asking"
        } > /dev/null 2>&1 &
        timing=$!
        wait "$asking" 2> /dev/null || true
        kill "$timing" 2> /dev/null || true
        wait "$timing" 2> /dev/null || true
    }

    # Whether this is the client's message for a name that does not exist. Some images have no other program that looks
    # names up.
    is_unknown_name() {
        case "$1" in
            'Could not connect'*' not known' | 'Could not connect'*' not resolve' | 'Could not connect'*'No address'*) ;;
            *) return 1 ;;
        esac
    }

    # The last value of a directive in redis.conf, which is the one that counts. Only for words and numbers: servers read
    # yes, YES and "yes" alike, so this answers without quotes and in lower case.
    directive() {
        sed -n "/^$1[[:space:]]/{s/^[^[:space:]]*[[:space:]]*//;s/[\"']//g;y/ABCDEFGHIJKLMNOPQRSTUVWXYZ/abcdefghijklmnopqrstuvwxyz/;p;}" \
            /etc/slotwise/config/redis.conf | tail -n 1
    }

    # cluster-node-timeout in seconds.
    node_timeout() {
        milliseconds=$(directive cluster-node-timeout)
        echo $(((milliseconds + 999) / 1000))
    }

    # A clock that no change of the system time affects.
    uptime_seconds() {
        read -r up _ < /proc/uptime
        echo "${up%.*}"
    }
  redis.conf: |
    # Written by Slotwise from the RedisCluster; a change made here is overwritten.
    appendfsync always
    appendonly yes
    cluster-allow-reads-when-down no
    cluster-node-timeout 15000
    cluster-replica-validity-factor 10
    cluster-require-full-coverage no
    maxmemory 1288490188
    maxmemory-policy allkeys-lru
    maxmemory-samples 5
    min-replicas-to-write 0
    rdb-del-sync-files no
    repl-backlog-size 40265318
    repl-diskless-sync-delay 0
    save ""
    shutdown-timeout 15

    # Owned by the operator.
    bind * -::*
    port 6379
    protected-mode no
    dir /data
    aclfile /etc/slotwise/credentials/users.acl
    masteruser slotwise-replication
    cluster-enabled yes
    cluster-port 26619
    cluster-config-file nodes.conf
    cluster-allow-replica-migration no
  reserve.sh: |
    # Sourced by start.sh and probe.sh, after volume.sh: keeps room for nodes.conf on the volume.
    #
    # A server that cannot save nodes.conf ends, and it has to save it whenever a master changes anywhere in the cluster. So
    # with a full volume the failover of another shard ends this server, and the volume of its replica is likely to be full
    # too. Therefore a file reserves the space. It is deleted when the volume is full, and made again when there is plenty
    # of space.
    #
    # It only buys time. The released space is open to all writers, above all to clients' writes.
    #
    # It is kept without storage as well: /data is then on the host's disk, which other pods can fill.

    reserve=/data/nodes.conf.reserve

    # In KiB. nodes.conf of the largest cluster, of 3000 nodes, has some 1024. Since 7.2 a save writes a second file and
    # renames it, so the reserve is released when there is no room for two. It holds four times that much, because other
    # writers take their part. It is made only where it is at most a quarter of the free space: so it never fills a small
    # volume, and does not come back as soon as it was released.
    least=2048
    size=8192
    plenty=$((size * 4))

    # Uses the last result of look_at_volume, as make_reserve does.
    release_reserve() {
        [ "$free" -ge "$least" ] || rm -f "$reserve" "$reserve.new"
    }

    # With random bytes, because some file systems allocate nothing for zeros. A probe has no time for a disk that needs
    # more than a second for it.
    make_reserve() {
        [ "$free" -ge "$plenty" ] && [ ! -e "$reserve" ] || return 0
        timeout 1 dd if=/dev/urandom of="$reserve.new" bs=65536 count=$((size / 64)) 2> /dev/null \
            && mv "$reserve.new" "$reserve" || rm -f "$reserve.new"
    }
  shard.sh: |
    replicas=2
    grace=90
    volume=yes
    node_mark=644f7b8c
    hostnames=no
    max_lag=16777216
    voter_memory=2
    candidate_memory=4
    failover_seconds=5
    reserved_seconds=25
    busy_seconds=15
    name_memory=35
  start.sh: |
    #!/bin/sh
    # Starts the server of this pod. It runs at every start of the container, also when the kubelet restarts the container
    # in place and the operator cannot interfere. So whatever must be decided before the server answers is decided here, in
    # gate.sh.
    set -eu
    umask 077

    # A shell that is the first process of its container ignores signals without a handler: a pod that is deleted while it
    # starts would stay for its whole grace period.
    trap 'exit 143' TERM INT

    config=/etc/slotwise/config
    credentials=/etc/slotwise/credentials
    data=/data

    # Sets $lacking to those of the programs that are not on the PATH, each after a comma.
    find_lacking() {
        lacking=
        for program; do
            command -v "$program" > /dev/null || lacking="$lacking,${program##*/}"
        done
    }

    server=$(command -v valkey-server || command -v redis-server) || server=redis-server
    find_lacking "$server" "$(command -v valkey-cli || echo redis-cli)" \
        cat date grep head mkdir mv rm sed sleep sort tail timeout touch tr wc
    [ -z "$lacking" ] || {
        echo "start: the image lacks ${lacking#,}" >&2
        exit 127
    }

    # A pod that a backup tool copied into another namespace has the identity and the passwords of the original, and its
    # volume has the original's addresses: the server would join the original. The kubelet writes the true name here.
    if grep -qs "[[:space:]]${STABLE_HOST%.*.svc}\.[^.]*\.svc" /etc/hosts && ! grep -qF "$STABLE_HOST" /etc/hosts; then
        echo "start: this pod is a copy of $STABLE_HOST from another namespace: the operator replaces it" >&2
        exit 1
    fi

    # Some kinds of volumes ignore fsGroup, and their directory stays root's.
    [ -r "$data" ] && [ -w "$data" ] && [ -x "$data" ] || {
        echo "user $(id -u) may not write to the volume: it is read-only, or its StorageClass ignores fsGroup;" \
            "choose another StorageClass, or set a user that may write in spec.podTemplate.spec.securityContext" >&2
        exit 1
    }

    # The server reports the path of its configuration file (INFO server, config_file). By that path the operator
    # recognizes, on the very connection it uses, that this server belongs to this pod of this cluster, and not to another
    # one at a re-used address. The name of the file tells how this process was started: redis.conf, or redis-DECISION.conf
    # when the gate decided something.
    run="/run/slotwise/$CLUSTER_UID/$POD_UID"
    mkdir -p "$run"

    # The notes of probe.sh about the last process: since when it was the master, and the kubelet's last answer.
    rm -f "$run/master-since" "$run/readiness"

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
        outlived=
        command -v flock > /dev/null || return 0
        exec 9< "$data"
        told=
        # flock prints a message only when it fails for another reason than a held lock. Then this volume has no such locks.
        until problem=$(flock -n 9 2>&1) || [ -n "$problem" ]; do
            [ -n "$told" ] || echo "start: the server of another pod still runs on this volume: waiting until it has ended"
            told=yes
            sleep 1
        done
        [ -z "$problem" ] || return 0

        # So the server of the previous pod has ended. No kubelet reports that of a deleted pod, and the operator may need
        # it as a proof, so the gate tells it. A lock says nothing about another mount: file systems in user space have one
        # for each pod.
        mount=$(stat -c %d "$data") || return 0
        before=$(grep -v "^$POD_UID " "$data/lock-holders" 2> /dev/null | tail -n 1)
        [ "${before#* }" != "$mount" ] || outlived=${before% *}
        {
            printf '%s\n' "${before:-nobody}" "$POD_UID $mount" > "$data/lock-holders.new" \
                && mv "$data/lock-holders.new" "$data/lock-holders"
        } 2> /dev/null || rm -f "$data/lock-holders.new" "$data/lock-holders"
    }
    lock_volume

    . "$config/query.sh"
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
        [ -s "$data/nodes.conf" ] && [ -s "$data/cluster" ] && [ "$(cat "$data/cluster")" != "$CLUSTER_UID" ] || return 0
        echo "start: the volume belonged to another cluster ($(cat "$data/cluster")): forgetting that cluster's addresses"
        domain=$(printf '%s' "${STABLE_HOST#*.}" | sed 's/\./\\./g')
        sed -e '/ myself,/b' -e '/^vars /b' \
            -e 's/^\([0-9a-f]*\) [^ ,]*\([^ ]*\) \([^ ]*\) /\1 :0@0\2 \3,noaddr /' \
            -e "/^[0-9a-f]* :0@0,[^ ,]*\.${domain}[, ]/!s/^\([0-9a-f]* :0@0\),[^ ,]*/\1,/" \
            "$data/nodes.conf" > "$data/nodes.conf.new" || true
        replace_table || { echo "start: $data/nodes.conf cannot be written: the volume needs room" >&2 && exit 1; }
    }
    forget_other_cluster
    [ -f "$data/cluster" ] && [ "$(cat "$data/cluster")" = "$CLUSTER_UID" ] || echo "$CLUSTER_UID" > "$data/cluster" || true

    # Files that a killed server was writing, each as large as the dataset. No server ever deletes them (redis #3065).
    rm -f "$data"/temp-*.rdb "$data"/temp-rewriteaof-*.aof

    # Nothing falls back to the clear.
    [ -z "${ONLY_TLS:-}" ] || [ -n "$secure" ] || {
        echo "start: $config/tls.conf names no certificate yet: this server must not serve in the clear" >&2
        exit 1
    }

    # Redis 8.12 starts without TLS only with "cluster-bus-port-protected-mode no", and older servers refuse that directive.
    # No version number tells which server this is, so it is asked. It cannot start from this file, and says why.
    bus_directive=cluster-bus-port-protected-mode
    printf '%s\n' 'cluster-enabled yes' 'port 0' 'cluster-config-file /dev/null/nodes.conf' > "$run/bus.conf"
    "$server" "$run/bus.conf" 2>&1 | grep -q "$bus_directive" || bus_directive=

    pass_gate
    prepare_modules

    file="$run/redis${decision:+-$decision}.conf"
    {
        echo "include $config/redis.conf"
        [ ! -e "$config/tls.conf" ] || echo "include $config/tls.conf"
        [ -z "$bus_directive" ] || grep -qs '^tls-cluster yes' "$config/tls.conf" || echo "$bus_directive no"
        [ -z "${ONLY_TLS:-}" ] || echo 'port 0'
        # Only a pod with an exporter has this directory.
        [ ! -d /run/slotwise/exporter ] || printf '%s\n' 'unixsocket /run/slotwise/exporter/redis.sock' 'unixsocketperm 660'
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
    [ "$(directive appendonly)" != yes ] || touch "$data/unread" 2> /dev/null || true

    exec "$server" "$file"
  volume.sh: |
    # Sourced by start.sh and probe.sh: how full the volume is.

    # Sets $used, in percent, and $free, in KiB, of the space that is not reserved for root. Fails where df gives no answer.
    look_at_volume() {
        room=$(df -Pk /data | { read -r _ && read -r _ _ _ free used _ && echo "$free ${used%\%}"; }) || return 1
        free=${room% *} used=${room#* }
        case $free$used in *[!0-9]*) return 1 ;; esac
    }

    # Reports how full the volume is at the end of the title of the server's process (proc-title-template). There the
    # operator can read it, which may neither look into pods nor ask their kubelets. It reports only thresholds, and leaves
    # one only well below it, so that a volume around 80 % does not change the title every ten seconds.
    #
    # Before that, the title has the stamp of the pod's credentials. It proves to the operator from which users and
    # passwords this container would restart.
    # usage: report_volume TITLE
    report_volume() {
        case "$1" in
            *' volume 95% full') last=95 ;;
            *' volume 80% full') last=80 ;;
            '{title}'*) last=0 ;;
            *) return 0 ;;
        esac

        level=0
        if [ "$used" -ge 95 ] || { [ "$last" -eq 95 ] && [ "$used" -ge 92 ]; }; then
            level=95
        elif [ "$used" -ge 80 ] || { [ "$last" -ge 80 ] && [ "$used" -ge 75 ]; }; then
            level=80
        fi

        stamp=
        [ ! -e /etc/slotwise/credentials/stamp ] || read -r stamp < /etc/slotwise/credentials/stamp || true
        case "$1" in *"$stamp"*) [ "$level" -ne "$last" ] || return 0 ;; esac
        title="{title} {listen-addr} {server-mode}${stamp:+ files $stamp}"
        [ "$level" -eq 0 ] || title="$title volume $level% full"
        echo "CONFIG SET proc-title-template \"$title\"" | query "$POD_IP" "$data_port" > /dev/null
    }
---
apiVersion: v1
kind: Service
metadata:
  name: orders-nodes
  namespace: shop
  labels:
    app.kubernetes.io/instance: orders
    app.kubernetes.io/managed-by: slotwise
    app.kubernetes.io/name: redis-cluster
    slotwise.dev/cluster: orders
  ownerReferences:
  - apiVersion: redis.slotwise.dev/v1beta1
    kind: RedisCluster
    name: orders
    uid: 3b241101-e2bb-4255-8caf-4136c566a962
    controller: true
    blockOwnerDeletion: true
spec:
  type: ClusterIP
  clusterIP: None
  ipFamilyPolicy: PreferDualStack
  publishNotReadyAddresses: true
  selector:
    slotwise.dev/cluster: orders
  ports:
  - name: redis
    port: 6379
    targetPort: 6379
    protocol: TCP
    appProtocol: tcp
  - name: tcp-bus
    port: 26619
    targetPort: 26619
    protocol: TCP
    appProtocol: tcp
  - name: tcp-gate
    port: 6380
    targetPort: 6380
    protocol: TCP
    appProtocol: tcp
---
apiVersion: v1
kind: Service
metadata:
  name: orders
  namespace: shop
  labels:
    app.kubernetes.io/instance: orders
    app.kubernetes.io/managed-by: slotwise
    app.kubernetes.io/name: redis-cluster
    slotwise.dev/cluster: orders
  ownerReferences:
  - apiVersion: redis.slotwise.dev/v1beta1
    kind: RedisCluster
    name: orders
    uid: 3b241101-e2bb-4255-8caf-4136c566a962
    controller: true
    blockOwnerDeletion: true
spec:
  type: ClusterIP
  ipFamilyPolicy: PreferDualStack
  selector:
    slotwise.dev/cluster: orders
  ports:
  - name: redis
    port: 6379
    targetPort: 6379
    protocol: TCP
    appProtocol: tcp
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: orders-bus
  namespace: shop
  labels:
    app.kubernetes.io/instance: orders
    app.kubernetes.io/managed-by: slotwise
    app.kubernetes.io/name: redis-cluster
    slotwise.dev/cluster: orders
  ownerReferences:
  - apiVersion: redis.slotwise.dev/v1beta1
    kind: RedisCluster
    name: orders
    uid: 3b241101-e2bb-4255-8caf-4136c566a962
    controller: true
    blockOwnerDeletion: true
spec:
  podSelector:
    matchLabels:
      slotwise.dev/cluster: orders
  policyTypes:
  - Ingress
  ingress:
  - ports:
    - port: 6379
      protocol: TCP
    - port: 6380
      protocol: TCP
    - port: 6381
      protocol: TCP
  - from:
    - podSelector:
        matchLabels:
          slotwise.dev/cluster: orders
    ports:
    - port: 26619
      protocol: TCP
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: orders-1
  namespace: shop
  labels:
    app.kubernetes.io/instance: orders
    app.kubernetes.io/managed-by: slotwise
    app.kubernetes.io/name: redis-cluster
    slotwise.dev/cluster: orders
    slotwise.dev/shard: "1"
  ownerReferences:
  - apiVersion: redis.slotwise.dev/v1beta1
    kind: RedisCluster
    name: orders
    uid: 3b241101-e2bb-4255-8caf-4136c566a962
    controller: true
    blockOwnerDeletion: true
spec:
  replicas: 3
  serviceName: orders-nodes
  podManagementPolicy: Parallel
  updateStrategy:
    type: OnDelete
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      slotwise.dev/cluster: orders
      slotwise.dev/shard: "1"
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: orders
        app.kubernetes.io/managed-by: slotwise
        app.kubernetes.io/name: redis-cluster
        slotwise.dev/cluster: orders
        slotwise.dev/shard: "1"
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: run,tmp
        slotwise.dev/template: c3389f41d5cce3b0
    spec:
      containers:
      - name: redis
        image: docker.io/library/redis:7.2
        imagePullPolicy: IfNotPresent
        command:
        - /bin/sh
        - /etc/slotwise/config/start.sh
        ports:
        - name: redis
          containerPort: 6379
          protocol: TCP
        - name: bus
          containerPort: 26619
          protocol: TCP
        env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: POD_UID
          valueFrom:
            fieldRef:
              fieldPath: metadata.uid
        - name: POD_IP
          valueFrom:
            fieldRef:
              fieldPath: status.podIP
        - name: CLUSTER_UID
          value: 3b241101-e2bb-4255-8caf-4136c566a962
        - name: STABLE_HOST
          value: $(POD_NAME).orders-nodes.shop.svc
        resources:
          limits:
            memory: 2Gi
          requests:
            cpu: 500m
            memory: 2Gi
        volumeMounts:
        - name: data
          mountPath: /data
        - name: config
          mountPath: /etc/slotwise/config
          readOnly: true
        - name: credentials
          mountPath: /etc/slotwise/credentials
          readOnly: true
        - name: run
          mountPath: /run/slotwise
        - name: pod
          mountPath: /etc/slotwise/pod
          readOnly: true
        - name: tmp
          mountPath: /tmp
        startupProbe:
          tcpSocket:
            port: 6379
          periodSeconds: 1
          timeoutSeconds: 5
          failureThreshold: 86400
        readinessProbe:
          exec:
            command:
            - /bin/sh
            - /etc/slotwise/config/probe.sh
            - readiness
            - "50"
          periodSeconds: 5
          timeoutSeconds: 90
          failureThreshold: 1
        livenessProbe:
          exec:
            command:
            - /bin/sh
            - /etc/slotwise/config/probe.sh
            - liveness
            - "20"
          periodSeconds: 30
          timeoutSeconds: 120
          failureThreshold: 2
        lifecycle:
          preStop:
            exec:
              command:
              - /bin/sh
              - /etc/slotwise/config/prestop.sh
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop:
            - ALL
        terminationMessagePolicy: FallbackToLogsOnError
      volumes:
      - name: config
        configMap:
          name: orders-config
      - name: credentials
        secret:
          secretName: orders-credentials
          defaultMode: 288
      - name: run
        emptyDir:
          medium: Memory
          sizeLimit: 16Mi
      - name: pod
        downwardAPI:
          items:
          - path: start-empty
            fieldRef:
              fieldPath: metadata.annotations['slotwise.dev/start-empty']
      - name: tmp
        emptyDir:
          sizeLimit: 64Mi
      terminationGracePeriodSeconds: 90
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      imagePullSecrets:
      - name: registry
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                slotwise.dev/cluster: orders
                slotwise.dev/shard: "1"
            topologyKey: topology.kubernetes.io/zone
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              labelSelector:
                matchLabels:
                  slotwise.dev/cluster: orders
                  slotwise.dev/shard: "1"
              topologyKey: kubernetes.io/hostname
          - weight: 10
            podAffinityTerm:
              labelSelector:
                matchLabels:
                  slotwise.dev/cluster: orders
              topologyKey: kubernetes.io/hostname
      priorityClassName: high
  volumeClaimTemplates:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: data
      labels:
        app.kubernetes.io/managed-by: slotwise
        app.kubernetes.io/name: redis-cluster
        slotwise.dev/cluster: orders
        slotwise.dev/shard: "1"
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 10Gi
      storageClassName: fast
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: orders-1
  namespace: shop
  labels:
    app.kubernetes.io/instance: orders
    app.kubernetes.io/managed-by: slotwise
    app.kubernetes.io/name: redis-cluster
    slotwise.dev/cluster: orders
    slotwise.dev/shard: "1"
  ownerReferences:
  - apiVersion: redis.slotwise.dev/v1beta1
    kind: RedisCluster
    name: orders
    uid: 3b241101-e2bb-4255-8caf-4136c566a962
    controller: true
    blockOwnerDeletion: true
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      slotwise.dev/cluster: orders
      slotwise.dev/shard: "1"
