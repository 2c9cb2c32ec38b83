#!/bin/sh
# Runs in the pod of a restore: a spare server for files that only this image can read, with the cluster's modules.
set -eu

{
    printf '%s\n' 'bind 127.0.0.1' 'dir /loader' 'save ""' 'enable-debug-command local'
    case $SLOTWISE_MODULES in image*)
        for path in /usr/local/lib/redis/modules/*.so /usr/lib/valkey/*.so; do
            case $SLOTWISE_MODULES in *"/${path##*/}"*) continue ;; esac
            [ ! -x "$path" ] || echo "loadmodule $path"
        done
    esac
    printf '%s\n' "$SLOTWISE_MODULES" | sed -n 's,^/,loadmodule /,p'
} > /loader/redis.conf

exec "$(command -v valkey-server || command -v redis-server)" /loader/redis.conf
