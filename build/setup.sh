#!/bin/bash
# Installs the missing ones of Debian's packages that the suites for root and the benchmarks use.
set -euo pipefail
cd "$(dirname "$0")/.."
. build/packages.sh

install_missing redis-server:redis-server redis-cli:redis-tools bwrap:bubblewrap ip:iproute2 nft:nftables \
    nsenter:util-linux ps:procps busybox:busybox gcc:gcc /usr/include/stdio.h:libc6-dev promtool:prometheus
