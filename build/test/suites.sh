# Read by test.sh: which tests each suite has. plans.sh says when they run.
# shellcheck shell=bash disable=SC2034

# Folders of tests/EndToEnd that make test-all runs as suites of their own, the longest first.
areas='Manual Mistakes Backups Capacity Availability Following Monitoring Exposure Healing Networks Access Scaling'
areas+=' Images Busy Memory Clouds Slow Plans'

# In make test-all, a suite that takes only idle processor time may get none for hours.
idle_bound=18000

# usage: tests PROJECT SECONDS [OPTION...]: a suite of xunit. The bound ends one that hangs.
tests() { project=$1 bound=$2 command=(-preEnumerateTheories "${@:3}"); }

# usage: check SECONDS COMMAND...: a suite that only ends well or does not
check() { bound=$1 command=("${@:2}"); }

# usage: each OPTION VALUE...: adds the option once for each value
each() {
    local value
    for value in "${@:2}"; do command+=("$1" "$value"); done
}

# usage: at_once NUMBER: for tests that mostly wait
at_once() { command+=(-parallelMode all -maxThreads "$1"); }

# The simulation has a clock of its own, so it can do with the processor time that all others leave. It only computes,
# and gains from a heap that is collected seldom.
simulated() {
    is_idle=yes
    unset DOTNET_TC_CallCountThreshold
    export DOTNET_GCgen0size=0x10000000 DOTNET_TC_CallCountingDelayMs=0
}

# Sets project, bound and command, and the suite's environment. Lines of the log that match $shown are printed.
describe() {
    project='' shown='' is_idle=''
    # Short runs spend more on optimizing their code than that saves.
    export DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=0x400
    describe_unit "$1" || describe_servers "$1" || describe_simulation "$1" || describe_shared "$1" ||
        describe_single "$1" || describe_check "$1"
}

# These start no server.
describe_unit() {
    case $1 in
        Entities.Tests) tests Entities.Tests 600 ;;
        Kubernetes.Unit) tests Kubernetes.Tests 600 -trait- Needs=Linux ;;
        Operator.Unit) tests Operator.Tests 600 && each -namespace Slotwise.Operator.Tests.{Formats,Hosting} ;;
        Tools.Unit)
            tests Tools.Tests 600 -class- '*CommandTests'
            each -namespace Slotwise.Tools.Tests.{Doctor.Diagnosis,NamespaceChecks,Plan,Replace,Restart,Status}
            ;;
        Reconcilers.Unit) tests Reconcilers.Tests 600 -trait- Needs=Linux ;;
        Redis.Unit)
            tests Redis.Tests 600
            for file in tests/Redis.Tests/{Resp,Slots,Topology}/*.cs; do each -class "*.$(basename "$file" .cs)"; done
            ;;
        *) return 1 ;;
    esac
}

# Real servers on loopback. Explicit tests need Debian's packages, and so root, or a large store.
describe_servers() {
    case $1 in
        Data.Tests) tests "$1" 1200 && at_once 4 ;;
        Applications.Tests | Gateway.Tests | Kubernetes.Tests | Operator.Tests) tests "$1" 1200 -maxThreads 3 ;;
        Reconcilers.Tests | Redis.Tests | Tools.Tests) tests "$1" 1200 -maxThreads 3 ;;
        Differential) tests Simulation 600 -namespace '*.Differential' && at_once 4 ;;
        Differential.Explicit) describe_servers Differential && each -explicit only ;;
        Tools.Explicit) describe_servers Tools.Tests && each -explicit only && each -trait- Needs=Time ;;
        Tools.Slow) describe_servers Tools.Tests && each -explicit only && each -trait Needs=Time ;;
        Scripts.Explicit) describe_servers Scripts.Tests && each -explicit only && each -trait- Needs=Qemu ;;
        Scripts.Qemu) describe_servers Scripts.Tests && each -explicit only && each -trait Needs=Qemu ;;
        *.Explicit) describe_servers "${1%.*}.Tests" && each -explicit only ;;
        Data.Root) describe_servers Data.Explicit && each -trait Needs=Root ;;
        Gateway.Native | Tools.Native)
            export SLOTWISE_NATIVE=$PWD/dist/program/slotwise
            tests "${1%.*}.Tests" 600 -class '*.ChangedRuntimeTests' -class '*.CloudLoginTests' -class '*.TimeZoneTests'
            ;;
        Follower) describe_servers Data.Tests && each -explicit on && each -namespace '*.Following' ;;
        Stores) describe_servers Data.Tests && each -explicit on && each -class '*.StoreTests' ;;
        Scripts.Tests) tests "$1" 1200 && at_once 8 ;;
        Localkube) tests "$1" 1200 ;;
        *) return 1 ;;
    esac
}

describe_simulation() {
    # CI has no time for these passes, and keeps those that guard keys.
    local later=('*.Reconciles.'{Access,Canaries,Capacity,Configuration,Forecasting,Spreading})
    case $1 in
        Simulation) tests Simulation 1800 -namespace- '*.Differential' -namespace- '*.Reconciles.*' -trait- Suite=Long ;;
        Simulation.Reconciles)
            tests Simulation "$idle_bound" -namespace '*.Reconciles.*' -trait- Suite=Long
            each -namespace- "${later[@]}"
            ;;
        Simulation.Features) tests Simulation "$idle_bound" -trait- Suite=Long && each -namespace "${later[@]}" ;;
        Simulation.Long) tests Simulation "$idle_bound" -trait Suite=Long ;;
        Simulation.Capacity) tests Simulation 3600 -explicit on -namespace '*.Reconciles.Capacity' ;;
        Mutants) check "$idle_bound" "$(program_of Simulation)" mutants ;;
        Crashes) check "$idle_bound" "$(program_of Simulation)" simulate --seeds 60 ;;
        *) return 1 ;;
    esac
    simulated
}

# These share a Kubernetes. Traits say where a test of tests/EndToEnd runs: Suite=Cluster in make test-cluster,
# Suite=Matrix only in its single suite, and all others in make test-all. Runs=Alone bears no other test on its
# Kubernetes, and Needs=Processors none on the machine.
describe_shared() {
    local area serial=(EndToEnd 7200 -parallelMode none -trait- Suite=Cluster -trait- Suite=Matrix)
    local rest=("${serial[@]}" -trait- Needs=Processors)
    case $1 in
        Smoke) tests Smoke 1200 -stopOnFail && shown='^(Passed|Failed|Skipped): ' ;;
        Features) tests EndToEnd 1800 -trait Suite=Cluster -maxThreads 2 ;;
        Others)
            export SLOTWISE_WALKS=1
            tests "${rest[@]}" -trait- Runs=Alone
            for area in $areas Releases; do each -namespace- "Slotwise.EndToEnd.$area"; done
            ;;
        Alone) tests "${rest[@]}" -trait Runs=Alone ;;
        Quiet) tests "${serial[@]}" -trait Needs=Processors ;;
        Certificates) tests "${rest[@]}" -explicit only -class '*.TlsTests' ;;
        Libraries) tests "${rest[@]}" -explicit only && each -class '*.'{Client,DefaultClient,SampleRecipe}Tests ;;
        LargestInput) tests EndToEnd 1800 -explicit only -class '*.LargestInputTests' ;;
        Faults) tests Scenarios 3600 -trait alone=False ;;
        Faults.Alone) tests Scenarios 3600 -trait alone=True ;;
        NodeLoss) tests Scenarios 3600 -namespace '*.NodeLoss' -maxThreads 2 && shown='^(Fast|Standard): ' ;;
        # With PAGES, the other class may have no case, and xunit fails a theory without one.
        Manual) tests "${rest[@]}" -namespace '*.Manual' -trait- Runs=Alone -class- '*.InstallPageTests' ;;
        *) [[ " $areas " == *" $1 "* ]] && tests "${rest[@]}" -trait- Runs=Alone -namespace "Slotwise.EndToEnd.$1" ;;
    esac
}

# The whole matrices, behind the make targets of their names.
describe_single() {
    local serial=(-parallelMode none)
    case $1 in
        EndToEnd)
            tests EndToEnd 9000 -class- '*.MoveFaultTests'
            each -namespace- Slotwise.EndToEnd.{Availability,Backups,Capacity,Following,Large,Platform,Releases,Schema}
            ;;
        All.Conformance) tests EndToEnd 1200 && each -namespace '*.'{Platform,Schema} ;;
        All.Availability) tests EndToEnd 5400 "${serial[@]}" && each -namespace '*.'{Availability,Large} ;;
        All.Backups) tests EndToEnd 1800 -namespace '*.Backups' ;;
        All.Following | All.Capacity) tests EndToEnd 3000 "${serial[@]}" -showLiveOutput -namespace "*.${1#*.}" ;;
        All.Busy) tests EndToEnd 5400 "${serial[@]}" -showLiveOutput -explicit on -namespace '*.Busy' ;;
        All.Memory) tests EndToEnd 9000 "${serial[@]}" -showLiveOutput -explicit on -namespace '*.Memory' ;;
        MoveFaults)
            tests EndToEnd 5400 -showLiveOutput -class '*.MoveFaultTests' -trait Suite=Matrix && at_once 2
            ;;
        All.Clients)
            tests EndToEnd 3000 -explicit only
            each -class '*.'{ClientEvent,DefaultClient,Recipe,SampleRecipe}Tests
            ;;
        All.Secured)
            export SECURED=1
            tests EndToEnd 7200 "${serial[@]}" -explicit on
            each -class '*.'{Scaling,ReplicaScaling,Revert,Rolling,Failover,Tls,Client}Tests
            ;;
        All.Scenarios)
            export SLOTWISE_SCENARIOS=all
            tests Scenarios "${BOUND:-14400}" -class '*.ScenarioTests' && at_once 2
            shown='^[^ ].* \| [0-9]x[0-9], [a-z]+ \| (lives|killed) \| '
            ;;
        Placement) tests EndToEnd 3600 "${serial[@]}" -explicit only -namespace '*.Placement' ;;
        Family.*) tests EndToEnd 1800 -explicit on -class '*.FamilyTests' ;;
        Walks)
            export SLOTWISE_WALK=${WALK:-} SLOTWISE_WALKS=${WALKS:-20}
            tests EndToEnd $((SLOTWISE_WALKS * 600)) -class '*.SpecWalkTests'
            ;;
        Soak)
            export SLOTWISE_TRIES=${TRIES:-100}
            tests EndToEnd $((SLOTWISE_TRIES * 600)) -explicit only -class '*.SoakTests'
            ;;
        Endurance)
            export MINUTES=${MINUTES:-60} SEED=${SEED:-1}
            tests EndToEnd $((MINUTES * 60 + 1800)) -showLiveOutput -explicit only -class '*.EnduranceTests'
            ;;
        *) return 1 ;;
    esac
    shown=${shown:-OUTPUT}
}

describe_check() {
    case $1 in
        Lint) check "$idle_bound" make --assume-old=analyzed lint docs && is_idle=yes ;;
        Demo) check 900 make demo ONCE=1 ;;
        *) return 1 ;;
    esac
}
