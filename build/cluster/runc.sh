#!/bin/sh
# runc, as containerd calls it, but that a pod with the annotation `localkube.dev/clock: adjustable` has a clock of its own: libfaketime, which its programs preload,
# reads from a file of the host how far it is ahead.
clocks=/var/lib/clocks

# usage: after OPTION ARGUMENT...: the argument that follows an option
after() { option=$1 && shift && while [ "$1" != "$option" ]; do shift; done && echo "$2"; }

# jemalloc asks for the time while libfaketime allocates its first memory, and both wait forever; with libc's malloc before it they do not meet.
preload() {
    sed -i 's|"env":\[|&"LD_PRELOAD=/run/localkube/libfaketime.so.1:libc.so.6","FAKETIME_TIMESTAMP_FILE=/run/localkube/clock","FAKETIME_CACHE_DURATION=1","FAKETIME_DONT_FAKE_MONOTONIC=1","NO_FAKE_STAT=1",|' "$1"
}
mount() { echo "{\"destination\":\"/run/localkube/$1\",\"type\":\"bind\",\"source\":\"$2\",\"options\":[\"bind\",\"ro\"]}"; }

case "$*" in
    *' create --bundle '*)
        bundle=$(after --bundle "$@")
        if grep -q '"localkube.dev/clock":"adjustable"' "$bundle/config.json"; then
            pod=$(grep -o 'pod[0-9a-f-]\{36\}' "$bundle/config.json" | head -n 1)
            [ -e "$clocks/$pod" ] || cp "$clocks/host" "$clocks/$pod"
            preload "$bundle/config.json"
            sed -i "s|\"mounts\":\[|&$(mount clock "$clocks/$pod"),$(mount libfaketime.so.1 /var/cache/slotwise/debian-containerd/usr/lib/*/faketime/libfaketime.so.1),|" "$bundle/config.json"
            touch "$bundle/adjustable"
        fi
        ;;
    *' exec --process '*) [ ! -e "/run/containerd/io.containerd.runtime.v2.task/k8s.io/${*##* }/adjustable" ] || preload "$(after --process "$@")" ;;
esac
exec runc "$@"
