#!/bin/bash
# Brings the server versions that the tests and benchmarks run without a container, and this machine's packages do not have: some 80 MB of Debian's packages, once.
# They lie in /var/cache/slotwise/servers, each with its own libraries; what is installed on the machine stays as it is.
set -euo pipefail
. "$(dirname "$0")/packages.sh"

servers=/var/cache/slotwise/servers
install_missing mmdebstrap:mmdebstrap /usr/share/keyrings/debian-archive-keyring.gpg:debian-archive-keyring

# What the scripts in the pods use, for the tests that run them beside such a server.
shell=dash,coreutils,sed,grep,util-linux,libc-bin

# usage: bring NAME SUITE PACKAGE
bring() {
    local made=$servers/.$1.$$
    [ ! -e "$servers/$1/usr/bin/dash" ] || return 0
    rm -rf "${servers:?}/$1"
    echo "Bringing $1 from Debian $2"
    mkdir -p "$servers"
    # A mirror may be behind; what is signed is as good as it was.
    if ! timeout 300 mmdebstrap --quiet --variant=extract --aptopt='Acquire::Check-Valid-Until "false"' --include="$3,$shell" "$2" "$made" > "$servers/log" 2>&1; then
        tail -n 20 "$servers/log" >&2
        rm -rf "$made"
        echo "$1 could not be had from Debian $2 within 300 s; what mmdebstrap said stands above. Whether the mirror answers is shown by apt-get update." >&2
        return 1
    fi
    mv -T "$made" "$servers/$1" 2> /dev/null || rm -rf "$made"   # another make was quicker
}

bring redis-8.0 trixie redis-server
bring valkey-8.1 trixie valkey-server
bring valkey-9 sid valkey-server
rm -f "$servers/log"

# Debian has no Redis this new. The image redis:8.8 is made of the same files.
. "$(dirname "$0")/cluster/programs.sh"
conda redis-8.8 redis-server=8.8

# Nor one this old, which is only followed.
conda redis-6.2 redis-server=6.2
