#!/bin/bash
# Builds and runs tests. The last line says "N passed, N failed".
#   test.sh PLAN              a plan of test/plans.sh, as the make target of that name does
#   test.sh SUITE [OPTION...] a suite of test/suites.sh, with more options of xunit, such as -class '*.CutTests'
# dist/tests/NAME keeps the logs, and times.tsv there the time of every test.
# make unit runs these scripts, so they also suit the bash 3.2 of macOS.
set -uo pipefail
cd "$(dirname "$0")/.." || exit
. build/packages.sh
. build/cache.sh
. build/progress.sh
. build/test/run.sh
. build/test/report.sh
. build/test/suites.sh
. build/test/plans.sh

export TESTINGPLATFORM_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 AWS_EC2_METADATA_DISABLED=true
export GOGC=400    # saves a quarter of the processor time of kubectl and helm
trap 'kill $(jobs -rp) 2> /dev/null; exit 130' INT TERM

# on_kubernetes comes back here.
if [ "${1:-}" = --continue ]; then
    results=$2
    "${@:3}"
    exit
fi

plan=plan_$(tr - _ <<< "${1:-}")
if ! declare -F "$plan" > /dev/null; then
    (describe "${1:-}") || refuse "${1:-nothing} is neither a plan of build/test/plans.sh nor a suite of suites.sh there"
    plan=one_suite
fi
results=$PWD/dist/tests/$1
# Only the longest plan resumes.
{ [ "$1" = test-all ] && keep_passes; } || rm -rf "$results"
mkdir -p "$results"
tree_id > "$results/tree"
"$plan" "$@"
report $?
