#!/bin/sh
# Runs in the pod of a restore or an import, with the cluster's modules: a spare server for files that only this image
# can read, and a temporary server for each append-only file and each shard of a history.
set -eu

server=$(command -v valkey-server || command -v redis-server)

list_modules() {
    case $SLOTWISE_MODULES in image*)
        for path in /usr/local/lib/redis/modules/*.so /usr/lib/valkey/*.so; do
            case $SLOTWISE_MODULES in *"/${path##*/}"*) continue ;; esac
            [ ! -x "$path" ] || echo "loadmodule $path"
        done
    esac
    printf '%s\n' "$SLOTWISE_MODULES" | sed -n 's,^/,loadmodule /,p'
}

# Slotwise has written the settings, and ends the server by a command. See SidecarHost.
# usage: replay FOLDER
replay() {
    cd "$1"
    code=0
    { list_modules >> replay.conf && "$server" replay.conf; } > log 2>&1 || code=$?
    rm -rf parts
    echo "$code" > exit-code.part
    mv exit-code.part exit-code
}

while sleep 0.2 && kill -0 $$ 2> /dev/null; do
    : > /loader/alive
    for folder in /loader/replay*; do
        [ "$folder" = /loader/replay ] || touch "$folder/alive" 2> /dev/null || true
        if [ -e "$folder/start" ]; then
            rm "$folder/start"
            replay "$folder" &
        fi
    done
done &

# A PVC may have the file of an earlier pod.
rm -f /loader/dump.rdb
printf '%s\n' 'bind 127.0.0.1' 'dir /loader' 'save ""' 'databases 1024' 'enable-debug-command local' \
    > /loader/redis.conf
list_modules >> /loader/redis.conf
exec "$server" /loader/redis.conf
