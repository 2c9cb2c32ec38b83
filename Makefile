# Every target does its own set-up; `make` alone lists them.
SHELL := /bin/bash
.DEFAULT_GOAL := help
MAKEFLAGS += --no-print-directory

export CONFIGURATION ?= Release
export DOTNET_CLI_TELEMETRY_OPTOUT := 1
export DOTNET_NOLOGO := 1
export TESTINGPLATFORM_TELEMETRY_OPTOUT := 1

# The simulation does nothing but compute: memory that is collected seldom, and code that is made better from the first moment on.
SIMULATION = DOTNET_GCgen0size=0x40000000 DOTNET_TC_CallCountingDelayMs=0 tests/Simulation/bin/$(CONFIGURATION)/net10.0/Slotwise.Simulation

DOTNET_BUILD = dotnet build --no-restore --nologo -v quiet -c $(CONFIGURATION)

.PHONY: help demo cluster cluster-down setup restore build lint manifests downloads clean unit test test-all smoke \
	conformance end-to-end availability secured families clients backups scenarios simulate mutants walks soak \
	bench-ready bench-scale bench-outage bench-addresses bench-forward bench-gateway bench-form bench-idle \
	bench-footprint bench-moves bench-growth bench-local bench-backup bench-restore bench-follow following \
	capacity bench-shards release rehearsal endurance

help:
	@awk -F ':.*## ' '/^### / { print substr($$0, 5) } /^[a-z-]+:.*## / { printf "  make %-17s%s\n", $$1, $$2 }' Makefile
	@echo 'With KUBECONFIG set, the demo, single suites and benchmarks use that cluster instead of a local one.'

### Try it

demo: ## a running Redis Cluster, until Ctrl-C (ONCE=1, PORT=N)
	@build/on-cluster.sh build/demo.sh

cluster: ## start a local Kubernetes (NODES=3, NAME=)
	@build/cluster.sh up

cluster-down: ## remove it (NAME=)
	@build/cluster.sh down

### Build

setup: ## install what the tests need
	@build/setup.sh
	@build/servers.sh
	@$(MAKE) restore

restore:
	@dotnet restore Operator.sln --nologo -v quiet

build: restore ## build everything
	@$(DOTNET_BUILD) Operator.sln

# The build runs the analyzers, so the formatter need not run them again.
lint: build ## check formatting, shell scripts and workflows
	@build/shellcheck.sh
	@build/actionlint.sh
	@DOTNET_TieredPGO=0 dotnet format Operator.sln --verify-no-changes --no-restore --diagnostics IMPORTS

manifests: restore ## generate the CRDs, the roles and the reference
	@$(DOTNET_BUILD) tests/Operator.Tests
	@UPDATE_GOLDEN=1 tests/Operator.Tests/bin/$(CONFIGURATION)/net10.0/Slotwise.Operator.Tests -noLogo -noColor -reporter quiet -class "*.RightsTests"
	@build/manifests.sh
	@$(DOTNET_BUILD) tests/Reconcilers.Tests
	@UPDATE_GOLDEN=1 tests/Reconcilers.Tests/bin/$(CONFIGURATION)/net10.0/Slotwise.Reconcilers.Tests -noLogo -noColor -reporter quiet -class "*.ReferencePageTests"

downloads: ## native programs and the .NET tool, into dist/
	@build/downloads.sh

release: ## build, sign and publish (VERSION=, REGISTRY=)
	@build/release.sh

clean: ## remove what was built
	@rm -rf dist .local
	@find src tests bench samples tools -type d \( -name bin -o -name obj \) -prune -exec rm -rf {} +

### Test

unit: ## quick tests, without root or Kubernetes
	@build/test.sh unit

test: ## the tests for every change
	@build/test.sh

test-all: ## every suite; resumes after an interruption
	@build/test-all.sh

### Single suites

smoke: restore ## one cluster under load, from creation to deletion
	@$(DOTNET_BUILD) tests/Smoke
	@build/smoke.sh

conformance: restore ## what Slotwise relies on in Kubernetes
	@$(DOTNET_BUILD) tests/EndToEnd
	@build/conformance.sh

end-to-end: setup ## scaling, mistakes, installing, networks and tools
	@build/test.sh Localkube EndToEnd.Rest
	@build/end-to-end.sh 900 tests/EndToEnd/bin/$(CONFIGURATION)/net10.0/Slotwise.EndToEnd -noLogo -noColor -explicit only -class "*.LargestInputTests"

availability: setup ## failovers, rolling updates and volumes
	@$(DOTNET_BUILD) tests/EndToEnd
	@GRACE=10 build/end-to-end.sh 5400 tests/EndToEnd/bin/$(CONFIGURATION)/net10.0/Slotwise.EndToEnd -noLogo -noColor -parallelMode none -namespace Slotwise.EndToEnd.Availability -namespace Slotwise.EndToEnd.Large

secured: setup ## scaling and failovers with passwords and TLS
	@build/clients.sh
	@$(DOTNET_BUILD) tests/EndToEnd
	@SECURED=1 GRACE=10 build/end-to-end.sh 7200 tests/EndToEnd/bin/$(CONFIGURATION)/net10.0/Slotwise.EndToEnd -noLogo -noColor -parallelMode none -explicit on \
		$(foreach tests,Scaling ReplicaScaling Revert Rolling Failover Tls Client,-class "*.$(tests)Tests")

families: setup ## IPv6 and dual stack (FAMILY=)
	@$(DOTNET_BUILD) tests/EndToEnd
	@for family in $(or $(FAMILY),ipv6 dual); do FAMILY=$$family NODES=2 IMAGES="redis:7.0 valkey/valkey:9.1" \
		build/end-to-end.sh 1800 tests/EndToEnd/bin/$(CONFIGURATION)/net10.0/Slotwise.EndToEnd -noLogo -noColor -explicit on -class "*.FamilyTests" || exit; done

clients: setup ## six client libraries (SERVER=IMAGE, BY_NAME=1)
	@build/clients.sh
	@$(DOTNET_BUILD) tests/EndToEnd
	@IMAGES=$(or $(SERVER),redis:7.0) build/end-to-end.sh 2400 tests/EndToEnd/bin/$(CONFIGURATION)/net10.0/Slotwise.EndToEnd -noLogo -noColor -explicit only -class "*.ClientEventTests" -class "*.DefaultClientTests"

backups: setup ## backups and restores, with real stores
	@build/stores.sh
	@$(DOTNET_BUILD) tests/Data.Tests
	@$(DOTNET_BUILD) tests/EndToEnd
	@tests/Data.Tests/bin/$(CONFIGURATION)/net10.0/Slotwise.Data.Tests -noLogo -noColor -explicit only
	@IMAGES="redis:7.0 redis:8.8 valkey/valkey:9.1" build/end-to-end.sh 1800 \
		tests/EndToEnd/bin/$(CONFIGURATION)/net10.0/Slotwise.EndToEnd -noLogo -noColor -namespace Slotwise.EndToEnd.Backups

following: setup ## moving in from other servers, and a standby in a second Kubernetes
	@$(DOTNET_BUILD) tests/Data.Tests
	@$(DOTNET_BUILD) tests/EndToEnd
	@tests/Data.Tests/bin/$(CONFIGURATION)/net10.0/Slotwise.Data.Tests -noLogo -noColor \
		-namespace Slotwise.Data.Tests.Following
	@IMAGES="redis:7.0 redis:8.8 valkey/valkey:9.1" build/end-to-end.sh 2400 \
		tests/EndToEnd/bin/$(CONFIGURATION)/net10.0/Slotwise.EndToEnd -noLogo -noColor -showLiveOutput \
		-parallelMode none -namespace Slotwise.EndToEnd.Following

capacity: setup ## balance by memory and load, autoscaling and resizing
	@$(DOTNET_BUILD) tests/Simulation
	@$(DOTNET_BUILD) tests/EndToEnd
	@$(SIMULATION) -noLogo -noColor -explicit on -namespace Slotwise.Simulation.Passes.Capacity
	@IMAGES="redis:7.0 redis:8.8 valkey/valkey:9.1" build/end-to-end.sh 3000 \
		tests/EndToEnd/bin/$(CONFIGURATION)/net10.0/Slotwise.EndToEnd -noLogo -noColor -showLiveOutput \
		-parallelMode none -namespace Slotwise.EndToEnd.Capacity

endurance: setup ## one cluster with everything on, under faults (MINUTES=60, SEED=1)
	@$(DOTNET_BUILD) tests/EndToEnd
	@export MINUTES=$(or $(MINUTES),60) SEED=$(or $(SEED),1); \
		IMAGES="localhost/modules/redis:8.8 quay.io/oliver006/redis_exporter:v1.88.0" \
		build/end-to-end.sh $$((MINUTES * 60 + 1800)) tests/EndToEnd/bin/$(CONFIGURATION)/net10.0/Slotwise.EndToEnd \
		-noLogo -noColor -showLiveOutput -explicit only -class "*.EnduranceTests"

rehearsal: setup ## a release to a local registry, with installs and upgrades
	@$(DOTNET_BUILD) tests/EndToEnd
	@$(DOTNET_BUILD) tests/Smoke
	@build/rehearsal.sh

scenarios: setup ## faults under load (SCENARIO=, SHAPE=, OPERATOR=)
	@$(DOTNET_BUILD) tests/Scenarios
	@build/scenarios.sh

simulate: restore ## simulated worlds with faults (SEEDS=1000, FIRST=1)
	@$(DOTNET_BUILD) tests/Simulation
	@mkdir -p dist
	@$(SIMULATION) simulate --seeds $(or $(SEEDS),1000) --first $(or $(FIRST),1) --report dist/simulation.md

mutants: restore ## whether the laws find faulty operators
	@$(DOTNET_BUILD) tests/Simulation
	@$(SIMULATION) mutants

walks: setup ## random changes on real servers (WALKS=20, WALK=1)
	@$(DOTNET_BUILD) tests/EndToEnd
	@SLOTWISE_WALK=$(WALK) SLOTWISE_WALKS=$(or $(WALKS),20) build/end-to-end.sh $$(($(or $(WALKS),20) * 600)) tests/EndToEnd/bin/$(CONFIGURATION)/net10.0/Slotwise.EndToEnd -noLogo -noColor -class "*.SpecWalkTests"

soak: setup ## scaling while servers stall (TRIES=100)
	@$(DOTNET_BUILD) tests/EndToEnd
	@SLOTWISE_TRIES=$(or $(TRIES),100) build/end-to-end.sh $$(($(or $(TRIES),100) * 600)) tests/EndToEnd/bin/$(CONFIGURATION)/net10.0/Slotwise.EndToEnd -noLogo -noColor -explicit only -class "*.SoakTests"

### Measure

bench-ready: restore ## time to Ready
	@$(DOTNET_BUILD) bench/Bench
	@build/on-cluster.sh bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench ready

bench-scale: restore ## time to scale
	@$(DOTNET_BUILD) bench/Bench
	@build/on-cluster.sh bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench scale

bench-outage: restore ## how long clients wait in failovers (RUNS=20)
	@$(DOTNET_BUILD) bench/Bench
	@build/on-cluster.sh bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench outage $(RUNS)

bench-addresses: restore ## failovers with Service addresses
	@$(DOTNET_BUILD) bench/Bench
	@build/on-cluster.sh bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench addresses

bench-forward: restore ## slotwise port-forward
	@$(DOTNET_BUILD) bench/Bench
	@build/on-cluster.sh bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench forward

bench-gateway: setup ## the gateway
	@$(DOTNET_BUILD) bench/Bench
	@build/program.sh dist/program
	@SLOTWISE_PROGRAM=dist/program/slotwise bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench gateway

bench-form: setup ## forming a cluster
	@$(DOTNET_BUILD) bench/Bench
	@bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench form

bench-idle: setup ## a settled pass, and an idle pod
	@$(DOTNET_BUILD) bench/Bench
	@bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench idle
	@build/on-cluster.sh bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench idle pod

bench-footprint: setup ## the operator's memory and requests
	@$(DOTNET_BUILD) bench/Bench
	@build/program.sh dist/program
	@SLOTWISE_PROGRAM=dist/program/slotwise bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench footprint
	@build/on-cluster.sh bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench footprint one

bench-shards: setup ## one large cluster, on replayed answers (SHARDS=500)
	@$(DOTNET_BUILD) bench/Bench
	@build/program.sh dist/program
	@SLOTWISE_PROGRAM=dist/program/slotwise bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench shards $(or $(SHARDS),500)

bench-moves: setup ## slot moves
	@$(DOTNET_BUILD) bench/Bench
	@bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench moves

bench-growth: setup ## how the cost of moves grows
	@$(DOTNET_BUILD) bench/Bench
	@bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench growth

bench-backup: setup ## a backup, beside redis-cli
	@$(DOTNET_BUILD) bench/Bench
	@bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench backup

bench-restore: setup ## a restore, beside redis-cli
	@$(DOTNET_BUILD) bench/Bench
	@bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench restore

bench-follow: setup ## the follower's copy, lag and memory, beside REPLICAOF and a restore
	@$(DOTNET_BUILD) bench/Bench
	@bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench follow

bench-local: restore ## localkube
	@$(DOTNET_BUILD) bench/Bench
	@bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench local
