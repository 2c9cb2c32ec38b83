#!/bin/bash
# Runs the test projects:   build/test.sh [PROJECT...]   such as Redis.Tests, Reconcilers.Tests.Scripts or Simulation.Differential; none means all but those that have a command of their own
# (make scenarios, make smoke) and what takes longer (EndToEnd.Rest: make end-to-end). The last line says "N passed, N failed"; a project that fails as a whole counts as one failed.
set -uo pipefail
cd "$(dirname "$0")/.."

configuration=${CONFIGURATION:-Release}
workers=2
apart="Scenarios Smoke Localkube"     # have a command of their own
alone="Reconcilers.Tests.Scripts EndToEnd EndToEnd.Rest"       # take both processors: share the machine with nobody
background=Simulation    # has a clock of its own, so it can do with the processor time that all others leave
# Which tests of a project. What is left out here and has no Rest has a make target of its own.
rest=(    # what takes longer, of Slotwise.EndToEnd
    Walks.SpecWalkTests Scaling.ScalingTests Scaling.ScalingCrashTests Scaling.RevertTests Trouble.OperatorCrashTests Trouble.ApiTroubleTests RecreationTests
    Install.ChartLifeTests Install.ChartValuesTests Install.GitOpsTests Install.AutoscalingTests
    Exposure.NodePortTests Exposure.LoadBalancerTests Exposure.LostHostTests
    Monitoring.PrometheusTests Monitoring.ExporterTests PlanTests DoctorTests PortForwardTests LaptopTests ToolTests
    Networks.LiveMemberTests Networks.MeshTests Networks.NetworkPolicyTests Networks.ServiceAddressTests
    Images.OpenShiftTests Images.IncompleteImageTests Images.ModuleTests
)
part() {
    case $1 in
        # For make unit: what starts no Redis server and no other program.
        Redis.Tests.Unit)
            basename -s .cs tests/Redis.Tests/{Resp,Slots,Topology}/*.cs | sed 's/^/-class Slotwise.Redis.Tests./'
            ;;
        Operator.Tests.Unit) printf -- "-namespace Slotwise.Operator.Tests.%s " Hosting Plan Status ;;
        Reconcilers.Tests.Unit)
            echo "-namespace- Slotwise.Reconcilers.Tests.Scripts"
            printf -- "-class- Slotwise.Reconcilers.Tests.%s " \
                Encryption.CertificateKindsTests Objects.ConfigSyntaxTests Objects.RightsTests \
                Trials.RealServerProperties
            ;;
        Reconcilers.Tests) echo "-namespace- Slotwise.Reconcilers.Tests.Scripts" ;;
        # The scripts in the pods, on real servers. These tests mostly wait, so many run at a time.
        Reconcilers.Tests.Scripts) echo "-namespace Slotwise.$1 -preEnumerateTheories -parallelMode all -maxThreads 8" ;;
        Data.Tests) echo "-trait- Suite=Following" ;;
        Simulation) echo "-namespace- Slotwise.Simulation.Differential" ;;
        # These compare the model with real servers, in real time.
        Simulation.Differential) echo "-namespace Slotwise.$1" ;;
        EndToEnd)
            printf -- "-namespace- Slotwise.EndToEnd.%s " \
                Availability Backups Capacity Endurance Following Large Mistakes Platform Releases Schema
            printf -- "-class- Slotwise.EndToEnd.%s " "${rest[@]}"
            ;;
        EndToEnd.Rest) printf -- "-class Slotwise.EndToEnd.%s " "${rest[@]}" 'Mistakes.*' ;;
    esac
}
is_in() { [[ " $2 " == *" $1 "* ]]; }
bound() {    # seconds a project
    case $1 in
        Redis.Tests) echo 600 ;;
        EndToEnd) echo 1500 ;;
        Simulation) echo 4200 ;;    # as long as all other suites of .ci/run take, and then its own time
        EndToEnd.Rest) echo 5400 ;;    # its walks take minutes
        *) echo 1200 ;;
    esac
}
export TESTINGPLATFORM_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1
export DOTNET_TieredPGO=0    # only the simulation runs long enough to gain from profiling its code

results=$(mktemp -d)
trap 'jobs -p | xargs -r kill 2> /dev/null; rm -rf "$results"' EXIT
passed=0
failed=0
broken=()

# The last lines say what failed and why, for whoever sees no more than them.
finish() {
    for line in "${broken[@]}"; do echo "FAILED $line"; done
    cat "$results"/*.failed 2>/dev/null
    echo "$passed passed, $failed failed"
    [ "$failed" -eq 0 ] && [ "$passed" -gt 0 ]
    exit
}

# check NAME COMMAND...: a check that is quiet when all is well.
check() {
    local name=$1 start=$SECONDS
    shift
    if "$@" > "$results/$name.log" 2>&1; then
        echo "$name: ok, $((SECONDS - start)) s"
        return 0
    fi
    tail -n 100 "$results/$name.log"
    broken+=("$name: what it said stands above")
    failed=$((failed + 1))
    return 1
}

# run PROJECT: one test executable, bounded; counts end up in files, since this runs in a subshell.
run() {
    local name=$1 start=$SECONDS code=0 bound ok bad skipped why=
    bound=$(bound "$name")
    local log=$results/$name.log counts=$results/$name.xml
    local project=${name%.Rest}
    project=${project%.Scripts}
    project=${project%.Unit}
    project=${project%.Differential}
    # The simulation does nothing but compute: a heap that is collected seldom saves an eighth of its time, and code that is made better from the first moment on
    # some seconds. Only the environment can ask for it.
    [ "$name" != Simulation ] || export DOTNET_GCgen0size=0x40000000 DOTNET_TC_CallCountingDelayMs=0 DOTNET_TieredPGO=1
    [ "$name" != EndToEnd ] || local -x IMAGES="redis:7.0 valkey/valkey:9.1"
    local bounded="timeout --kill-after=10"
    [ "$project" != EndToEnd ] || bounded=build/end-to-end.sh
    [ "$name" != $background ] || bounded="build/idly.sh $bounded"
    $bounded "$bound" "tests/$project/bin/$configuration/net10.0/Slotwise.$project" \
        -noLogo -noColor -noAutoReporters -longRunning 60 -result-xml "$counts" $(part "$name") > "$log" 2>&1 < /dev/null || code=$?
    attribute() { grep -o -m1 "<assembly [^>]*" "$counts" 2>/dev/null | grep -o " $1=\"[0-9]*\"" | tr -dc 0-9; }
    ok=$(attribute passed)
    bad=$(($(attribute failed)+0 + $(attribute errors)+0))
    skipped=$(attribute skipped)
    if [ $code -eq 124 ] || [ $code -eq 137 ]; then
        why="did not end within $bound s"
    elif [ -z "$ok" ]; then
        why="crashed with exit code $code"
    elif [ $((ok + bad)) -eq 0 ]; then
        why="ran no test"
    elif [ $code -ne 0 ] && [ "$bad" -eq 0 ]; then
        why="exit code $code though no test failed"
    fi
    [ -n "$why" ] && bad=$((bad + 1))
    if [ "$bad" -gt 0 ]; then
        # what failed first: the logs that go with it may be longer than what is shown
        echo "----- $name"
        grep -A 15 -F '[FAIL]' "$log"
        grep -A 45 -F '[FAIL]' "$log" | cut -c 1-600 | sed 's/^/FAILED /' > "$results/$name.failed"
        tail -n 300 "$log"
        echo "-----"
    fi
    echo "$name: ${ok:-0} passed, $bad failed${skipped:+$([ "$skipped" -gt 0 ] && echo ", $skipped skipped")}, $((SECONDS - start)) s"
    echo "${ok:-0} $bad ${why:-$bad failed}" > "$results/$name.counts"
}

projects=("$@")
solution=Operator.sln
if [ "$*" = unit ]; then
    projects=(Reconcilers.Tests.Unit Kubernetes.Tests Entities.Tests Redis.Tests.Unit Operator.Tests.Unit)
    solution=tests/Unit.slnf
    export RunAnalyzers=false    # they double the time of a build, and make lint runs them
    # Short runs spend more on optimizing their code than that saves.
    export DOTNET_TC_CallCountThreshold=0x400 DOTNET_TC_CallCountingDelayMs=0
    export DOTNET_GCgen0size=0x4000000
elif [ ${#projects[@]} -eq 0 ]; then
    unset KUBECONFIG    # all tests run on clusters of their own, whatever somebody works on
    for project in tests/*/*.csproj; do
        name=$(basename "$project" .csproj)
        is_in "$name" "$apart" || projects+=("$name")
    done
    projects=(Reconcilers.Tests.Scripts "${projects[@]}" Simulation.Differential)
    build/setup.sh || { broken+=("set-up"); failed=1; finish; }
fi
check restore dotnet restore $solution --nologo -v quiet || finish
# The compiler is faster with a heap that is collected seldom.
check build env "DOTNET_GCgen0size=${DOTNET_GCgen0size:-0x10000000}" \
    dotnet build $solution --no-restore --nologo -v quiet -c "$configuration" || finish
[ "$*" = unit ] || check servers build/servers.sh

in_turn() {
    for name in "${projects[@]}"; do
        is_in "$name" "$alone $background" && continue
        while [ "$(jobs -rp | wc -l)" -ge $workers ]; do wait -n || true; done
        { run "$name" > "$results/$name.out" 2>&1; cat "$results/$name.out"; } &
    done
    wait
    for name in "${projects[@]}"; do
        ! is_in "$name" "$alone" || run "$name"
    done
}
if is_in $background "${projects[*]}"; then
    run $background > "$results/$background.out" 2>&1 &
    (in_turn)
    wait
    cat "$results/$background.out"
else
    in_turn
fi

for name in "${projects[@]}"; do
    read -r ok bad why < "$results/$name.counts" || { ok=0; bad=1; why="was not run"; }
    passed=$((passed + ok))
    failed=$((failed + bad))
    [ "$bad" -gt 0 ] && broken+=("$name: $why")
done
finish
