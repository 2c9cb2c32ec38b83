#!/bin/bash
# Runs shellcheck on every shell script, except those that are older than this check and do not pass it yet.
set -euo pipefail
cd "$(dirname "$0")/.."

# shellcheck source=/dev/null
. build/packages.sh
install_missing shellcheck:shellcheck

# This list only gets shorter.
unchecked=(
    build/{clients,cluster,conformance,demo,inside,on-cluster,operator-image,outside,packages,program}.sh
    build/{results,scenarios,servers,setup,smoke,test,with-names}.sh
    build/cluster/{addresses,common,control-plane,identities,images,node,programs,runc,volumes}.sh
    tests/EndToEnd/Clients/jedis/stores.sh
)
find .ci bench build charts config docs src tests tools \
    \( -name bin -o -name obj -o -name node_modules \) -prune -o -name '*.sh' -print \
    | grep -vxFf <(printf '%s\n' "${unchecked[@]}") \
    | xargs shellcheck --external-sources
