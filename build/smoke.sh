#!/bin/bash
# Runs the smoke test on a cluster of its own, or on that of KUBECONFIG (on-cluster.sh).
# Writes a line for each step and stops at the first that fails. The last line says "N passed, N failed".
#   SERVER=IMAGE   another image than redis:7.0
#   NDOTS=N        that option for the name lookups of its pods
set -uo pipefail
cd "$(dirname "$0")/.."
. build/results.sh

export IMAGES=${SERVER:-redis:7.0}
results=$(mktemp -d)
trap 'rm -rf "$results"' EXIT

# An interrupt, unlike a termination, lets the test take down what it made.
build/on-cluster.sh timeout --signal=INT --kill-after=120 900 "tests/Smoke/bin/${CONFIGURATION:-Release}/net10.0/Slotwise.Smoke" \
    -noLogo -noColor -noAutoReporters -stopOnFail -result-xml "$results/results.xml" < /dev/null 2>&1 |
    tee "$results/log" | grep --line-buffered -E '^(==>|Passed:|Failed:|Skipped:) '
code=${PIPESTATUS[0]}
judged "$code"

told 150
counted "$code"
