# Read by test.sh: what each make target builds, installs and runs. A plan fails only if it cannot run its suites.
# shellcheck shell=bash disable=SC2154

servers=(redis-7.0 valkey-9 redis-8.8 redis-6.2 clients argocd openssl rclone)
roots=(root-redis-7.0 root-redis-8.0 root-valkey-8.1 root-valkey-9)
exporter=quay.io/oliver006/redis_exporter:v1.88.0
few_images='redis:7.0 redis:8.8 valkey/valkey:9.1'
module_images='localhost/modules/redis:8.8 localhost/modules/valkey-bundle:9.1'
all_images="$few_images $module_images redis:8.0 valkey/valkey:8.1 $exporter"

# usage: build_beside PROJECT COMMAND...: the command installs, while the compiler works
build_beside() {
    local installing code=0
    prepare installing "${@:2}" &
    installing=$!
    prepare building build/compile.sh "$1" || code=1
    wait $installing && return $code
}

need_root() {
    can_install || refuse "This needs root on Debian or Ubuntu. make test and make unit need neither."
    [ -n "${KUBECONFIG:-}" ] || build/cluster.sh check || exit 2
}

install_for_root() { build/setup.sh && build/install.sh "$@"; }
# usage: build_as_root PROJECT [DOWNLOAD...]
build_as_root() { need_root && build_beside "$1" install_for_root "${@:2}"; }

# Each commit simulates other worlds.
choose_seeds() {
    local commit
    commit=$(git rev-parse HEAD 2> /dev/null) || commit=1
    export SLOTWISE_SEED=${SEED:-$((16#${commit:0:7} % 900000))}
    [[ $SLOTWISE_SEED =~ ^[0-9]{1,6}$ ]] || refuse "SEED=$SLOTWISE_SEED: must be 0 to 999999"
    echo "The simulation's seeds begin at $SLOTWISE_SEED; SEED=$SLOTWISE_SEED repeats them."
}

one_suite() {
    local project
    project=$(describe "$1" && echo "$project")
    prepare building build/compile.sh "tests/${project:-Simulation}" || return
    [[ $1 != *Backups ]] || prepare installing build/install.sh azurite || return
    case $project in
        EndToEnd | Scenarios) IMAGES=${IMAGES:-$all_images} GRACE=${GRACE:-10} on_kubernetes run "$@" ;;
        Smoke) CHART=installed on_kubernetes run "$@" ;;
        *) (run "$@") ;;
    esac
}

plan_unit() {
    prepare building build/compile.sh tests/Unit.slnf || return
    for _ in 1 2; do lane {Reconcilers,Kubernetes}.Unit Entities.Tests {Redis,Tools,Operator}.Unit & done
    wait
}

plan_test() {
    [ "$(uname)" = Linux ] || refuse "make test needs Linux. make unit runs here, and with Docker so does make demo."
    choose_seeds
    build_beside tests/Test.slnf build/install.sh "${servers[@]}" && run_without_root
}

run_without_root() {
    unset KUBECONFIG    # no test may find the cluster that somebody works on
    lane Simulation &
    for _ in 1 2; do
        lane {Data,Redis,Tools,Operator,Gateway,Reconcilers}.Tests Differential \
            {Applications,Kubernetes,Entities}.Tests &
    done
    wait
}

plan_test_cluster() {
    local code=0
    unset KUBECONFIG
    choose_seeds
    build_as_root Operator.sln || return
    # The other suites leave processor time, for which make test has no room.
    lane Simulation.Reconciles &
    run_beside_compiler && IMAGES="$few_images $module_images" on_kubernetes run_features || code=1
    wait
    return $code
}

# These tests mostly wait, so the native program is compiled meanwhile.
run_beside_compiler() {
    local compiling code=0
    PULSE=60 prepare "compiling the native program" build/idly.sh build/program.sh dist/program &
    compiling=$!
    prepare "installing the servers" build/install.sh "${roots[@]}" &&
        lane Scripts.Tests {Operator,Tools,Redis,Reconcilers,Differential}.Explicit Data.Root || code=1
    wait $compiling && lane {Gateway,Tools}.Native && return $code
}

# The smoke test's operator keeps to its namespace, as the other tests have their own.
run_features() {
    kubectl create namespace smoke > /dev/null && build/install-chart.sh --set 'namespaces={smoke}' || return
    lane Smoke &
    lane Features &
    wait
    helm uninstall slotwise -n slotwise-system > /dev/null
}

plan_test_all() {
    local code=0
    unset KUBECONFIG
    need_root
    choose_seeds
    RunAnalyzers=true build_as_root Operator.sln "${servers[@]}" seaweedfs minio azurite || return
    prepare "building the clients" build/clients.sh || return
    lane Demo
    run_without_root
    run_beside_compiler || return
    lane Lint Simulation.{Reconciles,Features,Long} Mutants Crashes &
    # A host is lost after 10 s, so that its tests need not wait for a minute.
    IMAGES=$all_images GRACE=10 on_kubernetes run_shared || code=1
    lane Localkube Data.Explicit Tools.Slow Scripts.Explicit &
    FAMILY=ipv6 run_families || code=1
    run_placement || code=1
    wait
    return $code
}

# Two cores bear three suites at a time. Those that disturb a whole Kubernetes get a second one.
run_shared() {
    local code=0 shared
    read -r -a shared <<< "Others Faults Certificates Libraries $areas"
    run_features || return
    for _ in 1 2; do lane "${shared[@]}" & done
    on_second_kubernetes lane Alone Faults.Alone LargestInput || code=1
    lane "${shared[@]}" &
    wait
    lane Quiet NodeLoss
    return $code
}

run_families() {
    local family
    for family in ${FAMILY:-ipv6 dual}; do
        FAMILY=$family NODES=2 IMAGES="redis:7.0 valkey/valkey:9.1" on_kubernetes lane "Family.$family" || return
    done
}

run_placement() { HOSTS='a1/a a2/a b1/b b2/b c1/c' GRACE=10 IMAGES=redis:7.0 on_kubernetes lane Placement; }

# ---- single suites

# usage: single IMAGES SUITE...
single() { build_as_root tests/EndToEnd && IMAGES=${IMAGES:-$1} on_kubernetes lane "${@:2}"; }
with_clients() { need_root && prepare "building the clients" build/clients.sh && single "$@"; }

plan_smoke() { IMAGES=${SERVER:-redis:7.0} one_suite Smoke; }
plan_availability() { GRACE=10 single "$all_images" All.Availability; }
plan_secured() { GRACE=10 with_clients "$all_images" All.Secured; }
plan_clients() { with_clients "${SERVER:-redis:7.0} redis:8.8 $exporter" All.Clients; }
plan_placement() { build_as_root tests/EndToEnd && run_placement; }
plan_families() { build_as_root tests/EndToEnd && run_families; }
plan_backups() { need_root && one_suite Stores && single "$few_images $module_images" All.Backups; }
plan_following() { need_root && one_suite Follower && single "$few_images" All.Following; }
plan_capacity() { need_root && one_suite Simulation.Capacity && single "$few_images" All.Capacity; }
plan_full_and_busy() { single "$few_images" All.Busy; }
plan_move_faults() { single "$few_images" MoveFaults; }
plan_memory() { single "$few_images" All.Memory; }
plan_walks() { single "$all_images" Walks; }
plan_soak() { single "$all_images" Soak; }
plan_endurance() { single "localhost/modules/redis:8.8 $exporter" Endurance; }
plan_end_to_end() { need_root && one_suite Localkube && single "$all_images" EndToEnd LargestInput; }

# Prints each case in words.
plan_conformance() {
    IMAGES=redis:7.0 one_suite All.Conformance || return
    tests_in "$results/All.Conformance.xml" | cut -f 2,3 | sed 's/EndToEnd\.//; s/_/ /g' | sort
}

plan_scenarios() {
    build_as_root tests/Scenarios || return
    # This machine reaches Services through the first host. That host gets no pods, so that no case takes it away.
    [[ ${ANNOUNCE:-} != ServiceAddresses || -n ${KUBECONFIG:-} ]] || export NODES=4 ROUTER=node1
    IMAGES=${IMAGES:-$all_images} GRACE=10 on_kubernetes run_scenarios "${@:2}"
}

run_scenarios() {
    [ -z "${ROUTER:-}" ] || kubectl taint node "$ROUTER" router:NoSchedule || return
    # Whoever chooses cases means those of the catalogue.
    [ -n "${SCENARIO:-}${SHAPE:-}${OPERATOR:-}$*" ] || lane NodeLoss
    echo "scenario | shape, keys | operator | wait of writes, middle / worst shard | lost | Ready after"
    run All.Scenarios "$@"
}
