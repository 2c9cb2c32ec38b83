#!/bin/bash
# Runs shellcheck on every shell script, except those that are older than this check and do not pass it yet.
set -euo pipefail
cd "$(dirname "$0")/.."

# shellcheck source=/dev/null
. build/packages.sh
. build/cache.sh
conda linters

# This list only gets shorter.
unchecked=(
    build/{clients,cluster,inside,outside,packages,program,with-names}.sh
    build/cluster/{addresses,common,control-plane,identities,images,node,runc,volumes}.sh
    tests/EndToEnd/Clients/jedis/stores.sh
)
find .ci .github bench build charts config docs src tests tools \
    \( -name bin -o -name obj -o -name node_modules \) -prune -o -name '*.sh' -print \
    | grep -vxFf <(printf '%s\n' "${unchecked[@]}") \
    | xargs shellcheck --external-sources .ci/run
