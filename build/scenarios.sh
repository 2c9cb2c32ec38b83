#!/bin/bash
# Runs the availability scenarios on a Kubernetes of their own, or on that of KUBECONFIG (on-cluster.sh), and writes a line for each:
#   what happens | shape, where the keys are | operator | wait of writes, of the shards the middle one / the worst | lost | Ready after
# SCENARIO, SHAPE and OPERATOR leave those whose name, shape ("3x1, memory") or operator ("lives", "killed") has that text.
# The last line says "N passed, N failed".
set -uo pipefail
cd "$(dirname "$0")/.."
. build/results.sh

configuration=${CONFIGURATION:-Release}
export SLOTWISE_SCENARIOS=all
export GRACE=10     # a host is lost so soon, where the cluster is ours
results=$(mktemp -d)
trap 'rm -rf "$results"' EXIT

# This machine reaches Services through the first host. That host gets no pods, so that no case takes it away.
prepare=:
if [ "${ANNOUNCE:-}" = ServiceAddresses ] && [ -z "${KUBECONFIG:-}" ]; then
    export NODES=4
    prepare='kubectl taint node node1 router:NoSchedule'
fi

echo "scenario | shape, keys | operator | wait of writes, middle / worst shard | lost | Ready after"
build/end-to-end.sh "${BOUND:-14400}" sh -c "$prepare"' && exec "$@"' sh \
    "tests/Scenarios/bin/$configuration/net10.0/Slotwise.Scenarios" -noLogo -noColor -noAutoReporters \
    -preEnumerateTheories -parallelMode all -maxThreads 2 \
    -result-xml "$results/results.xml" "$@" < /dev/null 2>&1 | tee "$results/log" | grep --line-buffered -E '^[^ ].* \| [0-9]x[0-9], [a-z]+ \| (lives|killed) \| '
code=${PIPESTATUS[0]}
judged "$code"

told 60
counted "$code"
