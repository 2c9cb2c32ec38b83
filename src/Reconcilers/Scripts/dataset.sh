# Sourced by start.sh: what is on the volume. The gate needs to know whether it holds everything that the server knew,
# and whether a server could start from it at all. The second part heals damaged files, and the third chooses the
# modules with which a server can start.

uses_aof() { [ "$(directive appendonly)" = yes ]; }

# Whether the server will read everything that it knew from its append-only file. Two files do not count: one that is
# older than the mark of a life in memory, from before appendonly was switched off; and one beside an unfinished new
# file, as after a full copy from a master, when the old file stays until all of the copy is written.
loads_aof() {
    uses_aof && aof_is_whole && [ ! -e "$unfinished" ] && ! has_damage || return 1
    [ ! -e "$data/memory-only" ] || [ "$manifest" -nt "$data/memory-only" ]
}

find_aof() {
    folder=$(directive appenddirname) aof=$(directive appendfilename)
    folder=$data/${folder:-appendonlydir} aof=${aof:-appendonly.aof}
    manifest=$folder/$aof.manifest unfinished=$folder/temp-$aof.incr
}

aof_is_whole() {
    find_aof
    grep -qs '^file ' "$manifest" && is_text "$manifest" || return 1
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
    if uses_aof; then
        ! aof_is_whole || return 0
        # An append-only file that lacks parts had more than any dump, so the dump does not replace it.
        [ ! -e "$manifest" ] || return 1
    fi
    [ -s "$dump" ]
}

prepare_dataset() {
    if uses_aof; then
        heal_aof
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
    ! is_too_new || leave_it_to_the_master "a newer server wrote $written" || set_aside_before_joining || true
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

# Whether a newer server wrote these files in a format that this one cannot read, so that it would not start. The
# server's own checker knows. It gets only the head of the file.
is_too_new() {
    has_dump || return 1
    if uses_aof; then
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
    [ "$(grep '^vars ' "$own_table.new")" = "$(grep '^vars ' "$own_table")" ] \
        && mv "$own_table.new" "$own_table" && return 0
    rm -f "$own_table.new"
    return 1
}

# Gives up the data of a replica whose master has all of it, as after a new image was tried on this replica and taken
# back. If no server confirms that it is the master, this server fails with its own message and is started again later.
# usage: leave_it_to_the_master REASON [CHECK OF THE MASTER]
leave_it_to_the_master() {
    grep -qs ' myself,slave' "$own_table" || return 1
    find_master "${2:-true}" || return 1
    if [ "$has_keys" = yes ]; then
        echo "gate: $1; this one copies the master ${host%%.*}"
        rm -rf "$written"
    else
        echo "gate: $1, and is kept as $written-set-aside-TIME, because the master ${host%%.*} has no keys"
        mv "$written" "$written-set-aside-$(date +%s)"
    fi
}

# An update can be reverted before its new pod has joined the shard. Such a node has no slots, not even open ones.
set_aside_before_joining() {
    grep -qs ' myself,master.* connected$' "$own_table" && find_master || return 1
    echo "gate: a newer server wrote $written, which is kept as $written-set-aside-TIME; ${host%%.*} is the master"
    mv "$written" "$written-set-aside-$(date +%s)"
}

# Sets $host to another pod of this shard whose server serves slots, and $has_keys to whether it has keys.
# usage: find_master [CHECK OF THE MASTER]
find_master() {
    is_found=no
    find_siblings
    (others= && ask_all)
    for host in $siblings; do
        read_answer "$host"
        [ "$answer $is_loading $is_replica" = 'server no no' ] && is_in_service && "${1:-true}" "$host" || continue
        is_found=yes
        break
    done
    rm -rf "$answers"
    [ "$is_found" = yes ]
}

# --- damaged files (docs/storage.md): set aside where the shard has a master, repaired where they are the last copy ---

is_text() {
    [ "$(tr -cd '\000-\011\013-\037' < "$1" | wc -c)" -eq 0 ]
}

# Waits with closed ports until a check succeeds. The operator reads these words, and says what the user can do.
# usage: wait_at_damage FILE CHECK
wait_at_damage() {
    began=$(uptime_seconds) said= said_at=0 window= lack=
    trap 'close_window; exit 143' TERM INT
    while :; do
        waited=$(($(uptime_seconds) - began))
        say "$1 is damaged$lack: waiting for a master of this shard to copy, or for a repair of node $my_id"
        open_window
        sleep 1
        was_secure=$secure
        read_tls
        [ "$secure" = "$was_secure" ] || close_window
        ! "$2" || break
    done
    trap 'exit 143' TERM INT
    close_window
}

# Moves files out of the server's way, after find_master. Where the master's keys might not fit beside them, they go.
# usage: set_aside FILE OR FOLDER
set_aside() {
    if [ "$has_keys" = yes ] && ! has_room 2 "$1" "$1"/*; then
        echo "gate: $1 is deleted, as the volume needs its room; this one copies the master ${host%%.*}"
        rm -rf "$1"
    else
        echo "gate: $1 is kept as $1-set-aside-TIME; this one copies the master ${host%%.*}"
        mv "$1" "$1-set-aside-$(date +%s)"
    fi
}

# Whether the volume has room for so many more copies of these files. Where that is unknown, it has.
# usage: has_room COPIES FILE...
has_room() {
    copies=$1 needed=0
    shift
    for one; do
        [ ! -f "$one" ] || needed=$((needed + copies * $(stat -c %s "$one" || echo 0) / 1024))
    done
    ! look_at_volume || [ "$free" -gt "$needed" ]
}

# Without its nodes.conf a server cannot tell whether it was the master, so the gate could not protect its replicas.
# It starts as a new node once another server has the slots, or if it has no keys, like one that has lost its volume.
heal_table() {
    [ -e "$own_table" ] && ! is_table "$own_table" || return 0
    echo "gate: $own_table is damaged, and will be kept as $own_table-set-aside-TIME"
    my_id=$(printf '%028d' 0)$id_end my_ranges= successors= service_ip=
    if has_dump || has_aof_parts; then
        find_master || wait_at_damage "$own_table" may_replace_table
        if [ "$is_found" = yes ]; then
            has_aof_parts && written=$folder || written=$dump
            set_aside "$written"
        else
            ln "$own_table" "$own_table-set-aside-$(date +%s)" || true
            mv "$own_table.new" "$own_table"
            echo "gate: $own_table was made anew from the pod's annotation"
            return 0
        fi
    fi
    mv "$own_table" "$own_table-set-aside-$(date +%s)"
}

is_table() {
    is_text "$1" && grep -q '^[0-9a-f]* [^ ]* myself,' "$1" && grep -q '^vars currentEpoch [0-9]' "$1" \
        && ! grep -qv -e '^[0-9a-f]\{40\} [^ ]*:[0-9][^ ]*\( [^ ]\{1,\}\)\{6\}' -e '^vars ' -e '^$' "$1"
}

# A server that ends soon after a replica has joined may have saved that replica with another shard id than its master.
# Valkey 8.1 and Redis 7.2 never start from such a table (valkey #2171). Replicas of replicas take more rounds.
align_shard_ids() {
    for _ in 1 2 3; do
        nodes=$(sed -n 's/^\([0-9a-f]*\) [^ ]*,shard-id=\([0-9a-f]*\)[^ ]* [^ ]* \([0-9a-f-]*\) .*/\1=\2,\3/p' \
            "$own_table" 2> /dev/null) || return 0
        edits=
        for node in $nodes; do
            followed=${node#*,} its_shard=${node#*=}
            case $nodes in *"$followed=${its_shard%,*},"*) continue ;; *"$followed="*) ;; *) continue ;; esac
            its_shard=${nodes#*"$followed="}
            edits="$edits/^${node%=*} /s/,shard-id=[0-9a-f]*/,shard-id=${its_shard%%,*}/;"
        done
        [ -n "$edits" ] || return 0
        echo "start: giving the replicas in $own_table the shard ids of their masters"
        sed "$edits" "$own_table" > "$own_table.new" || true
        replace_table || return 0
    done
}

may_replace_table() {
    find_master || write_given_table
}

# Writes nodes.conf.new from the annotation ID,EPOCH,SLOTS..., which the operator works out (LostTable.cs).
write_given_table() {
    given=$(grep -sx '[0-9a-f]\{40\},[0-9]\{1,\}\(,[0-9][0-9-]*\)*' /etc/slotwise/pod/start-empty) || return 1
    fields=$(echo "$given" | tr , ' ')
    set -- $fields
    id=$1 epoch=$2
    shift 2
    printf '%s\n' "$id :0@0,,shard-id=$(make_id) myself,master - 0 0 $epoch connected${*:+ $*}" \
        "vars currentEpoch $epoch lastVoteEpoch $epoch" > "$own_table.new" && is_table "$own_table.new"
}

# Whether the append-only file is damaged. Sets $damaged to the file, and for a file of commands $unreadable to the
# number of bytes from the first unreadable command on. Checking the parts takes as long as reading them, so it runs
# only after a failed start.
has_damage() {
    [ -n "${is_checked:-}" ] || find_damage
    [ -n "$damaged" ]
}

find_damage() {
    is_checked=yes damaged= unreadable=0
    if ! aof_is_whole; then
        ! has_aof_parts || damaged=$manifest
        return 0
    fi
    [ -e "$data/unread" ] && ! is_too_new || return 0
    for part in $(sed -n 's/^file \([^ ]*\) .*type [bi].*/\1/p' "$manifest"); do
        is_readable "$folder/$part" || { damaged=$folder/$part && return 0; }
    done
}

# Asks the server's own checkers. One that is missing or crashes proves no damage.
is_readable() {
    case $1 in *.rdb)
        checked=$("${server%-server}-check-rdb" "$1" 2>&1 < /dev/null | tail -n 30)
        case $checked in *'Server crash'*) return 0 ;; *'RDB ERROR DETECTED'*) return 1 ;; *) return 0 ;; esac
    esac
    unreadable=$(check_commands "$1" < /dev/null | sed -n 's/^AOF analyzed: .*diff=\([0-9]*\)$/\1/p')
    [ "${unreadable:=0}" -eq 0 ]
}

# The checker gets a manifest of this part alone. Redis 7.0 takes a part for a manifest if a key in it begins with
# "file", and Valkey 9 takes the base of the real manifest for damaged.
# usage: check_commands FILE [OPTION]
check_commands() {
    ln -sf "$1" "$run/part" && echo 'file part seq 1 type i' > "$run/part.manifest" \
        && "${server%-server}-check-aof" ${2:-} "$run/part.manifest" 2>&1
}

has_aof_parts() {
    find_aof
    uses_aof && [ -e "$manifest" ] && [ -n "$(list_parts base)$(list_parts incr)" ]
}

# Prints the names of the parts of one kind that are in the folder, the oldest first.
# usage: list_parts base|incr
list_parts() {
    for part in "$folder/$aof".*."$1".*; do
        [ ! -f "$part" ] || echo "${part#"$folder/$aof".}"
    done | sort -n | while read -r part; do echo "$aof.$part"; done
}

# Runs after the gate, so a replica with the keys has taken over by now.
heal_aof() {
    has_damage || return 0
    is_whole=yes kept=
    while has_damage; do
        if is_hole && has_room 1 "$damaged"; then
            echo "gate: $gap zeros between two commands of $damaged, as a full volume leaves them, are cut out"
            cut_out
        elif is_at_end && cut_end; then
            is_whole=no
        elif { [ "$my_role" != master ] || [ "$decision" = replaced ]; } && find_master; then
            echo "gate: $damaged is damaged"
            set_aside "$folder"
        elif has_permission && has_room 1 "$damaged"; then
            is_whole=no
            salvage
        else
            wait_at_damage "$damaged" may_leave_damage
            # A replica may have come back meanwhile.
            [ "$my_role" != master ] || wait_for_what_was_lost
        fi
        is_checked=
    done
    case $decision in restored | emptied | resigned)
        decision=restored
        [ "$is_whole" = no ] || ! loads_aof || decision=
    esac
}

may_leave_damage() {
    lack=
    has_room 1 "$damaged" || lack=', and its volume has no room for a repair'
    find_master || { [ -z "$lack" ] && { has_permission || is_hole; }; }
}

unreadable_bytes() {
    tail -c "$unreadable" "$damaged"
}

# Sets $gap to the number of bytes from the first unreadable command to the next line that begins a command.
measure_gap() {
    gap=$(($(unreadable_bytes | tail -c +2 | tr '\000' '\n' | sed -n "/^\*[1-9][0-9]*$cr\$/q;p" | wc -c) + 1))
    [ "$gap" -le "$unreadable" ] || gap=$unreadable
}

# Whether only zeros stand between two commands. A server that could write only a part of its commands takes that part
# back, and later writes all of them behind the place where it had ended. So no command is missing.
is_hole() {
    [ "$unreadable" -gt 0 ] && measure_gap && [ "$gap" -lt "$unreadable" ] \
        && [ "$(unreadable_bytes | head -c "$gap" | tr -d '\000' | wc -c)" -eq 0 ]
}

# Whether no command follows the damage, except in a transaction that does not end. A host that lost its power leaves
# zeros there, and no server reads past them (redis #5177).
is_at_end() {
    [ "$unreadable" -gt 0 ] && [ "$damaged" = "$folder/$(list_parts incr | tail -n 1)" ] && measure_gap || return 1
    [ "$gap" -eq "$unreadable" ] || {
        unreadable_bytes | head -c 15 | tr '\000' '\n' | grep -qi "^MULTI$cr" \
            && ! unreadable_bytes | tr '\000' '\n' | grep -qi "^EXEC$cr"
    }
}

# Cuts off the damaged end: writes of the last moments that had not reached the disk, and are lost. If it holds more
# than zeros, a copy is kept.
cut_end() {
    [ "$unreadable" -le 67108864 ] || return 1
    if [ "$(unreadable_bytes | tr -d '\000' | head -c 1 | wc -c)" -gt 0 ]; then
        end="$folder-cut-off-$(date +%s)"
        unreadable_bytes > "$end" 2> /dev/null || true
        [ "$(wc -c 2> /dev/null < "$end" || echo 0)" -eq "$unreadable" ] || { rm -f "$end" && return 1; }
    fi
    echo "gate: the last $unreadable bytes of $damaged cannot be read, and were cut off"
    echo y | check_commands "$damaged" --fix > /dev/null
}

# Takes $gap bytes out of the damaged file.
cut_out() {
    size=$(wc -c < "$damaged")
    {
        head -c $((size - unreadable)) "$damaged"
        unreadable_bytes | tail -c +$((gap + 1))
    } > "$data/repaired" || true
    replace_damaged $((size - gap))
}

# usage: replace_damaged SIZE
replace_damaged() {
    [ "$(wc -c < "$data/repaired")" -eq "$1" ] && mv "$data/repaired" "$damaged" && return 0
    rm -f "$data/repaired"
    abort "start: $damaged cannot be repaired: the volume needs room"
}

# Gives up the first thing that cannot be read. Links keep the files as they were.
salvage() {
    if [ -z "$kept" ]; then
        kept=$folder-set-aside-$(date +%s)
        mkdir "$kept"
        ln "$folder"/* "$kept" || cp "$folder"/* "$kept"
        echo "gate: the damaged files are kept in $kept"
    fi
    case $damaged:${checked:-} in
        "$manifest":*)
            echo "gate: $manifest is made anew from the parts that are left"
            write_manifest
            ;;
        *.rdb:*'CRC error'*)
            echo "gate: $damaged is read without its checksum: a key or a value in it may be wrong"
            size=$(wc -c < "$damaged")
            { head -c $((size - 8)) "$damaged" && head -c 8 /dev/zero; } > "$data/repaired" || true
            replace_damaged "$size"
            ;;
        *.rdb:*)
            echo "gate: $damaged is left out: its keys are lost, unless they were written again later"
            rm "$damaged"
            write_manifest
            ;;
        *)
            measure_gap
            echo "gate: $gap unreadable bytes of $damaged are cut out, with the writes in them"
            cut_out
            ;;
    esac
}

write_manifest() {
    entries=$(
        list_parts base | tail -n 1 | sed 's/.*\.\([0-9]*\)\.base\..*/file & seq \1 type b/'
        list_parts incr | sed 's/.*\.\([0-9]*\)\.incr\..*/file & seq \1 type i/'
    )
    damaged=$manifest
    echo "$entries" > "$data/repaired" || true
    replace_damaged $((${#entries} + 1))
}

# --- modules (docs/modules.md): which ones the data needs, and which ones clients may use ---

# The operator repeats this line in a condition.
refuse_modules() {
    abort "start: spec.modules: $*"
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
    ! uses_aof || ! aof_is_whole || written=$folder
    followed=$(sed -n 's/.* myself,slave[^ ]* \([0-9a-f]*\) .*/\1/p' "$own_table")
    if grep -q -e ' myself,master.*connected$' -e "^$followed [^ ]* master.*connected\$" "$own_table"; then
        echo "start: $written may need $1, and is kept as $written-set-aside-TIME, because the shard has no slots"
        mv "$written" "$written-set-aside-$(date +%s)"
    else
        leave_it_to_the_master "$written may need $1" has_modules_of
    fi
}

# Whether this server has every module of which a master may have keys. If a cluster was made again on kept volumes,
# the master may have a module that neither the spec nor the stages name.
has_modules_of() {
    reported=$(echo 'CONFIG GET pidfile' | query "$1" "$data_port")
    case $reported in *pidfile*) ;; *) return 1 ;; esac
    for name in $(printf '%s\n' "$reported" | tr / '\n' | sed -n 's/^loads,//p'); do
        has_module "$name" || grep -Fqsx "$name Leaving" "$credentials/modules" || return 1
    done
}

# Loads the modules into a server that nobody else reaches. Sets $closed_commands and $closed_marks to the rules that
# keep clients from the modules that are not open. Access/ClosedModules.cs does the same on running servers.
try_modules() {
    trial=/run/slotwise/trial closed_commands='-restore -restore-asking' closed_marks=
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
    trap 'rm -f "$run/closing"' EXIT
    until query_own 'INFO persistence' | grep -q '^loading:0' \
        && [ "$(query_own "ACL SETUSER default $closed_commands$closed_marks")" = OK ]; do
        kill -0 $$ || return 0
        sleep 0.2
    done
}

# Writes the directives for the modules to $run/modules.conf, and notes the modules on the volume.
prepare_modules() {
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
        : > "$run/closing"
        (exec 9<&- > /dev/null 2>&1 && close_default_user) &
    fi
    { cat "$modules" > "$data/modules.new" && mv "$data/modules.new" "$data/modules"; } 2> /dev/null || true
}
