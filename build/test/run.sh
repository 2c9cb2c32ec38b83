# Read by test.sh: runs suites. Each leaves NAME.log in $results, and NAME.result: "PASSED FAILED SECONDS [PROBLEM]".
# shellcheck shell=bash disable=SC2154

refuse() { echo "$*" >&2; exit 2; }

# Git's id of the files as they are now, committed or not. Outside of a checkout it is unknown.
tree_id() {
    local scratch objects
    objects=$(cd "$(git rev-parse --git-path objects 2> /dev/null || echo /nonexistent)" 2> /dev/null && pwd) ||
        { echo "unknown"; return; }
    scratch=$(mktemp -d)
    (
        export GIT_INDEX_FILE=$scratch/index GIT_OBJECT_DIRECTORY=$scratch GIT_ALTERNATE_OBJECT_DIRECTORIES=$objects
        git add --all && git write-tree
    )
    rm -rf "$scratch"
}

has_passed() { grep -qs '^[0-9]* 0 ' "$results/$1.result"; }

# True if an unfinished run of this very tree lies in $results. Its failures are then forgotten.
keep_passes() {
    local file tree
    tree=$(tree_id)
    [[ ! -e $results/complete && $tree != unknown ]] && grep -qsx "$tree" "$results/tree" || return 1
    rm -rf "$results"/*.taken
    for file in "$results"/*.result; do
        { has_passed "$(basename "$file" .result)" && grep -qsx "$tree" "${file%.result}.tree"; } || rm -f "$file"
    done
}

# usage: prepare WHAT COMMAND...: a build or an installation, which is quiet when all is well
prepare() {
    local start=$SECONDS log=$results/${1// /-}.txt
    if narrate "$1" logged "$log" "${@:2}"; then
        echo "$1: ok, $((SECONDS - start)) s"
    else
        tail -n 100 "$log"
        echo "FAILED $1: what it said stands above"
        return 1
    fi
}
logged() { "${@:2}" > "$1" 2>&1 < /dev/null; }

# usage: run SUITE [OPTION...] &: does nothing if the suite has passed, or another lane has taken it
run() {
    name=$1 start=$SECONDS
    mkdir "$results/$name.taken" 2> /dev/null || exit 0
    ! has_passed "$name" || { echo "$name: passed in an earlier run on this tree"; exit 0; }
    describe "$name" || refuse "build/test/suites.sh has no suite $name"
    rm -f "$results/$name.xml"
    [ -z "$project" ] || command=("$(program_of "$project")" -noLogo -noColor -noAutoReporters -longRunning 600
        -result-xml "$results/$name.xml" ${command[@]+"${command[@]}"})
    # An interrupt, unlike a termination, lets tests take back what they made. macOS has no timeout, but perl.
    limit=(timeout --signal=INT --kill-after=60)
    have timeout || limit=(perl -e 'alarm shift; exec @ARGV')
    ${is_idle:+build/idly.sh} "${limit[@]}" "$bound" "${command[@]}" "${@:2}" > "$results/$name.log" 2>&1 < /dev/null &
    program=$!
    # shellcheck disable=SC2064
    trap "kill $program; wait $program; exit 130" INT TERM
    [ -z "$shown" ] || tail --pid=$program -n +1 -F "$results/$name.log" 2> /dev/null | grep --line-buffered -E "$shown" &
    PULSE=120 narrate "running $name" wait $program
    code=$?
    wait
    tree_id > "$results/$name.tree"
    judge "$name" $code $((SECONDS - start))
}

program_of() { echo "tests/$1/bin/${CONFIGURATION:-Release}/net11.0/Slotwise.$1"; }

# usage: lane SUITE...: one after the other. Lanes that run side by side may name the same suites, and so share them.
lane() {
    local name
    trap 'kill $(jobs -rp) 2> /dev/null; wait; exit 130' INT TERM
    for name; do
        run "$name" &
        wait $!
    done
    return 0
}

# usage: on_kubernetes FUNCTION [ARGUMENT...]: on a new Kubernetes with the native image, or on that of KUBECONFIG
on_kubernetes() {
    # The tests resolve names as pods do, and so cannot download.
    build/install.sh argocd openssl rclone > /dev/null && conda clients && conda redis-7.0 || return 1
    CHART=${CHART:-none} build/on-cluster.sh build/with-names.sh build/test.sh --continue "$results" "$@"
}

# The same inside of on_kubernetes, which has made the images.
on_second_kubernetes() (
    # The name ends as that of the first, so that the next run removes both after a kill.
    export NAME=run-second-${NAME#run-}
    trap 'build/cluster.sh down' EXIT
    trap 'exit 130' INT TERM
    build/cluster.sh up > /dev/null || exit
    KUBECONFIG=$cache/clusters/$NAME/kubeconfig build/with-names.sh build/test.sh --continue "$results" "$@"
)
