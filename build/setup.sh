#!/bin/bash
# Installs the missing ones of the programs that the tests use.
set -euo pipefail

if [ "$(id -u)" -ne 0 ]; then
    echo "This needs root: pods get network namespaces and mounts of their own. Run it as root, or with sudo." >&2
    exit 1
fi
if ! command -v dotnet >/dev/null; then
    echo "This needs the .NET 10 SDK on the PATH: https://dotnet.microsoft.com/download/dotnet/10.0" >&2
    exit 1
fi

. "$(dirname "$0")/packages.sh"
install_missing redis-server:redis-server redis-cli:redis-tools bwrap:bubblewrap ip:iproute2 nft:nftables nsenter:util-linux ps:procps busybox:busybox lua5.1:lua5.1 \
    gcc:gcc /usr/include/stdio.h:libc6-dev shellcheck:shellcheck
install_missing prometheus:prometheus promtool:prometheus

# The tests of the chart render it with the real helm.
. "$(dirname "$0")/cluster/programs.sh"
find_clients || exit 1    # not under set -e: it first asks a kubectl that may be missing
