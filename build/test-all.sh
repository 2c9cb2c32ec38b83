#!/bin/bash
# Runs every suite, and prints a line for each. Logs and results are in dist/test-all.
# A run that was interrupted or has failed is resumed: suites that have passed do not run again.
set -uo pipefail
cd "$(dirname "$0")/.." || exit

suites=(
    test lint conformance smoke 'smoke SERVER=redis:7.0-alpine NDOTS=2' 'demo ONCE=1' backups following capacity
    mutants simulate 'simulate FIRST=1000000 SEEDS=50' 'simulate FIRST='{2,3}'000000 SEEDS=400'
    end-to-end availability secured families clients 'clients SERVER=valkey/valkey:9.1 BY_NAME=1'
    'walks WALKS=5' 'soak TRIES=5' 'scenarios OPERATOR=lives SHAPE='{3,2,1}x1 'scenarios OPERATOR=killed'
    'scenarios ANNOUNCE=ServiceAddresses SHAPE=3x1' 'smoke KUBERNETES=1.29' rehearsal endurance
)
results=dist/test-all
failed=0

[ ! -e $results/complete ] || rm -r $results
mkdir -p $results
unset KUBECONFIG
trap 'exit 130' INT TERM
for suite in "${suites[@]}"; do
    file=$results/${suite//[^a-zA-Z0-9.=]/-}
    read -ra arguments <<< "$suite"
    start=$SECONDS
    if [ -s "$file.passed" ]; then
        echo "$(cat "$file.passed"), in an earlier run"
    elif make "${arguments[@]}" > "$file.log" 2>&1 < /dev/null; then
        echo "$suite: passed in $((SECONDS - start)) s at $(git describe --always --dirty 2> /dev/null)" |
            tee "$file.passed"
    else
        echo "$suite: FAILED after $((SECONDS - start)) s, see $file.log"
        failed=$((failed + 1))
    fi
done
echo "$((${#suites[@]} - failed)) passed, $failed failed"
[ $failed -eq 0 ] && touch $results/complete
