#!/bin/bash
# Writes numbered keys, and prints each number with its reply. Like a cluster client, it stays with the servers that it
# knows while they answer, and only then returns to the name in SEED.
server=
for ((number = 1; ; number++)); do
    [ -n "$server" ] || server=$(timeout 2 redis-cli -h "$SEED" client info | sed -n 's/.* laddr=\([0-9.]*\):.*/\1/p')
    reply='no server'
    [ -z "$server" ] || reply=$(timeout 2 redis-cli -c -h "$server" set "order:$number" $number 2>&1)
    echo "$number $reply"
    [[ $reply =~ ^(OK|NOREPLICAS|NOPERM) ]] || server=
    sleep 0.2
done
