# Read by test.sh: judges what a suite has left, and sums a run up.
# shellcheck shell=bash disable=SC2154

# The reasons for which a test may be skipped. Any other skip is a failure.
expected_skips() {
    echo 'could not get Jedis'
    echo 'the kernel has no IPv6'
    [ -z "${KEPT_CLUSTER:-}" ] || printf '%s\n' 'build/cluster.sh' 'started for the tests' 'this machine' \
        'this cluster has'
}

# usage: tests_in FILE...: a line for each test that xunit has run, with seconds, result and name between tabs
tests_in() {
    awk 'function of(key) {
            match($0, " " key "=\"[^\"]*")
            return substr($0, RSTART + length(key) + 3, RLENGTH - length(key) - 3)
        }
        BEGIN { RS = "<" }
        /^test / && of("result") != "NotRun" {
            name = of("name")
            gsub(/\\?&quot;/, "\"", name)
            sub(/^Slotwise\./, "", name)
            printf "%.2f\t%s\t%s\n", of("time"), of("result"), name
        }' "$@" 2> /dev/null
}

# usage: judge SUITE EXIT-CODE SECONDS
judge() {
    local log=$results/$1.log passed=0 failed=0 skipped=0 excused problem='' tests
    if [ -n "$project" ]; then
        tests=$(tests_in "$results/$1.xml" | cut -f 2)
        passed=$(grep -c Pass <<< "$tests") failed=$(grep -c Fail <<< "$tests") skipped=$(grep -c Skip <<< "$tests")
    elif [ "$2" -eq 0 ]; then
        passed=1
    fi
    excused=$(sed -n '/\[SKIP\]$/{n;p;}' "$log" | grep -cF "$(expected_skips)")
    if [ "$3" -ge "$bound" ] && [ "$2" -ne 0 ]; then
        problem="did not end within $bound s"
    elif [ "$2" -ne 0 ] && [ "$failed" -eq 0 ]; then
        problem="ended with exit code $2"
    elif [ "$skipped" -gt "$excused" ]; then
        problem="a test was skipped unexpectedly"
    elif [ $((passed + failed + skipped)) -eq 0 ]; then
        problem="ran no test"
    fi
    [ -z "$problem" ] || failed=$((failed + 1))
    echo "$passed $failed $3 $problem" > "$results/$1.result"
    grep -a -A 1 -F '[SKIP]' "$log"
    [ "$skipped" -gt 0 ] || skipped=
    echo "$1: $passed passed, $failed failed${skipped:+, $skipped skipped}, $3 s${problem:+: $problem}"
}

# usage: report EXIT-CODE, of the plan. The failures come last, for whoever sees only the end.
report() {
    local suite passed=0 failed=0 ok bad problem
    tests_in "$results"/*.xml | sort -rn > "$results/times.tsv"
    if [ -s "$results/times.tsv" ]; then
        printf '\nThe ten slowest tests; %s has all:\n' "${results#"$PWD"/}/times.tsv"
        head -n 10 "$results/times.tsv" | awk -F '\t' '{ printf "%7.1f s  %s\n", $1, $3 }' | cut -c 1-200
    fi
    for suite in "$results"/*.taken; do
        [ -e "$suite" ] || continue
        suite=${suite%.taken} ok=0 bad=1 problem="came to no result"
        [ ! -e "$suite.result" ] || read -r ok bad _ problem < "$suite.result"
        if [[ $plan == plan_test_all && $bad -eq 0 ]] && ! cmp -s "$suite.tree" "$results/tree"; then
            bad=1 problem="the files changed while it ran"
        fi
        passed=$((passed + ok)) failed=$((failed + bad))
        [ "$bad" -gt 0 ] || continue
        echo "FAILED ${suite##*/}: ${problem:-$bad failed}; see ${suite#"$PWD"/}.log"
        { grep -a -A 45 -F '[FAIL]' "$suite.log" || tail -n 60 "$suite.log"; } | cut -c 1-600 | sed 's/^/FAILED /'
    done
    if [ "$1" -ne 0 ]; then
        echo "FAILED: the run ended early; the cause stands above"
        failed=$((failed + 1))
    fi
    echo "This took $SECONDS s, on tree $(cut -c 1-12 "$results/tree")."
    echo "$passed passed, $failed failed"
    [ $failed -eq 0 ] && [ $passed -gt 0 ] && touch "$results/complete"
}
