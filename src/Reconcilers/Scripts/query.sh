# How the other scripts ask a server: as the operator's user, with the password from its file. The client reads it from
# standard input: other processes could read an argument or the environment.
#
# Probes run every few seconds in every pod and share the pod's processor time. Each program that is started costs a
# process, so the shell itself does whatever it can.

config=/etc/slotwise/config
credentials=/etc/slotwise/credentials
run="/run/slotwise/$CLUSTER_UID/$POD_UID"
newline='
'
if command -v valkey-cli > /dev/null; then client=valkey-cli; else client=redis-cli; fi

# The way to this pod's server that needs no certificate. Only a pod with an exporter has the second directory.
local_socket=/run/slotwise/redis.sock
[ ! -d /run/slotwise/exporter ] || local_socket=/run/slotwise/exporter/redis.sock

# Sets $data_port, and $secure to the client's arguments for TLS. Where the cluster has TLS, everything is asked by it:
# the password must not travel in the clear. Nothing is asked in the clear again if that fails.
read_tls() {
    data_port=6379 secure=
    [ -e "$config/tls.conf" ] || return 0
    while read -r tls_name tls_value; do
        case $tls_name in
            # These roots include the next one before any server shows its certificate; those of tls.conf come later.
            tls-port) data_port=$tls_value secure="$secure --tls --cacert $credentials/tls-roots" ;;
            tls-cert-file) secure="$secure --cert $tls_value" ;;
            tls-key-file) secure="$secure --key $tls_value" ;;
        esac
    done < "$config/tls.conf"
}
read_tls

# What makes a name that ends in .svc absolute, such as ".cluster.local.". The kubelet writes the pod's whole name into
# /etc/hosts. The search list cannot be relied on: musl skips it for a name with as many dots as ndots.
dns_suffix=
while read -r _ whole_name _; do
    case $whole_name in "$STABLE_HOST".?*) dns_suffix=${whole_name#"$STABLE_HOST"} dns_suffix=${dns_suffix%.}. ;; esac
done < /etc/hosts

# Sets $password to the one in use for operator or replication. A user may have edited ROLE-password before servers know
# the new value.
read_password() {
    # read fails where the last line has no end.
    read -r password < "$credentials/$1-login" || [ -n "$password" ]
}

# Sends the commands from standard input, one a line, and waits for the answers: 3 s by default, because the client
# alone may take more than 1 s on a busy host or at the pod's processor limit.
# usage: query HOST PORT [SECONDS]
query() {
    case $1 in *.svc) set -- "$1$dns_suffix" "$2" "${3:-}" ;; esac
    fitting=
    [ -z "$secure" ] || [ ! -s "$namesakes" ] || find_fitting_files "$1" "$2"
    # The dot preserves empty lines at the end.
    replies=$(talk "${3:-3}" -h "$1" -p "$2" $fitting 2>&1 || true; echo .)
    # Drops the reply to CLIENT NO-EVICT. An empty line follows an error.
    case $replies in
        OK*) replies=${replies#*"$newline"} ;;
        NOPERM* | BUSY*) replies=${replies#*"$newline$newline"} ;;
    esac
    printf %s "${replies%.}"
}

# usage: query_own COMMANDS [SECONDS]
query_own() {
    query "$POD_IP" "$data_port" "${2:-}" <<END
$1
END
}

# This file lists the certificates while two have roots of the same name. OpenSSL then trusts only one of these roots at
# a time, and servers change over before the kubelet tells this pod.
namesakes=$credentials/tls-namesakes

# Sets $fitting to the client's arguments for the certificate that a server shows.
# usage: find_fitting_files HOST PORT
find_fitting_files() {
    while read -r shown; do
        shown=$credentials/tls-$shown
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
    # Exempts the connection from maxmemory-clients.
    typed="$password${newline}CLIENT NO-EVICT on"
    while IFS= read -r typed_line; do
        typed=$typed$newline$typed_line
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
    sed -n "/^$1[[:space:]]/{s/^$1[[:space:]]*//;s/[\"']//g;y/ABCDEFGHIJKLMNOPQRSTUVWXYZ/abcdefghijklmnopqrstuvwxyz/;p;}" \
        "$config/redis.conf" | tail -n 1
}

# cluster-node-timeout in seconds.
node_timeout() {
    echo $((($(directive cluster-node-timeout) + 999) / 1000))
}

# A clock that no change of the system time affects.
uptime_seconds() {
    read -r up _ < /proc/uptime
    echo "${up%.*}"
}
