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

.PHONY: help setup restore build lint test end-to-end smoke conformance availability secured families clients scenarios simulate mutants walks soak demo cluster cluster-down bench-ready bench-scale bench-outage bench-addresses bench-forward bench-form bench-idle bench-footprint bench-moves bench-growth bench-gateway bench-local downloads manifests clean

help: ## this list
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | sed -E 's/^([a-z-]+):.*## (.*)/  make \1|\2/' | column -t -s '|'

setup: ## install the missing ones of the Debian packages that the tests use, and other server versions; restore
	@build/setup.sh
	@build/servers.sh
	@$(MAKE) restore

restore:
	@dotnet restore Operator.sln --nologo -v quiet

build: restore ## build everything
	@$(DOTNET_BUILD) Operator.sln

# The build runs the analyzers, so the formatter need not run them again.
lint: build ## check style and formatting against .editorconfig, and shell scripts with shellcheck
	@build/shellcheck.sh
	@dotnet format Operator.sln --verify-no-changes --no-restore --diagnostics IMPORTS

test: ## build and run the tests; the last line is "N passed, N failed"
	@build/test.sh

end-to-end: setup ## what make test leaves out as it takes long: scaling under full load, crashes of the operator, trouble with the API server, clusters made again, mistakes, walks, the chart, monitoring, plan and doctor; the last line is "N passed, N failed"
	@build/test.sh EndToEnd.Rest

smoke: restore ## what a user does with a cluster, and what happens to it, under load on a Kubernetes on this machine or on that of KUBECONFIG; the last line is "N passed, N failed"
	@$(DOTNET_BUILD) tests/Smoke
	@build/smoke.sh

conformance: restore ## what we rely on in Kubernetes, case by case, on a Kubernetes on this machine or on that of KUBECONFIG; the last line is "N passed, N failed"
	@$(DOTNET_BUILD) tests/EndToEnd
	@build/conformance.sh

availability: setup ## what make test leaves out: failover, handover, rolling updates, volumes and sixty servers end to end
	@$(DOTNET_BUILD) tests/EndToEnd
	@GRACE=10 build/end-to-end.sh 5400 tests/EndToEnd/bin/$(CONFIGURATION)/net10.0/Slotwise.EndToEnd -noLogo -noColor -parallelMode none -namespace Slotwise.EndToEnd.Availability -namespace Slotwise.EndToEnd.Large

secured: setup ## scaling, rolling updates and failover once more, with a password, a user and TLS; TLS in all versions; redis-py and ioredis
	@build/clients.sh
	@$(DOTNET_BUILD) tests/EndToEnd
	@SECURED=1 GRACE=10 build/end-to-end.sh 7200 tests/EndToEnd/bin/$(CONFIGURATION)/net10.0/Slotwise.EndToEnd -noLogo -noColor -parallelMode none -explicit on \
		$(foreach tests,Scaling ReplicaScaling Revert Rolling Failover Tls Client,-class "*.$(tests)Tests")

families: setup ## forming, failover, restarts, scaling, TLS and the commands on a Kubernetes with IPv6, then on one with dual stack (FAMILY= chooses one)
	@$(DOTNET_BUILD) tests/EndToEnd
	@for family in $(or $(FAMILY),ipv6 dual); do FAMILY=$$family NODES=2 IMAGES="redis:7.0 valkey/valkey:9.1" \
		build/end-to-end.sh 1800 tests/EndToEnd/bin/$(CONFIGURATION)/net10.0/Slotwise.EndToEnd -noLogo -noColor -explicit on -class "*.FamilyTests" || exit; done

clients: setup ## six client libraries, inside and outside, through a rolling restart, a failover and reshards (SERVER=IMAGE; BY_NAME=1: with spec.access.hostname); a report in dist/clients.md
	@build/clients.sh
	@$(DOTNET_BUILD) tests/EndToEnd
	@IMAGES=$(or $(SERVER),redis:7.0) build/end-to-end.sh 2400 tests/EndToEnd/bin/$(CONFIGURATION)/net10.0/Slotwise.EndToEnd -noLogo -noColor -explicit only -class "*.ClientEventTests" -class "*.DefaultClientTests"

scenarios: setup ## what happens to clusters under load, from a killed process to a lost host (SCENARIO=, SHAPE=, OPERATOR= choose by text); the last line is "N passed, N failed"
	@$(DOTNET_BUILD) tests/Scenarios
	@build/scenarios.sh

simulate: restore ## simulated worlds with faults, SEEDS=N of them from FIRST=N on (1000 from 1), then a crash of the operator at every write; a report in dist/simulation.md
	@$(DOTNET_BUILD) tests/Simulation
	@mkdir -p dist
	@$(SIMULATION) simulate --seeds $(or $(SEEDS),1000) --first $(or $(FIRST),1) --report dist/simulation.md

mutants: restore ## operators with one fault each in simulated worlds: whether a law finds each of them, and which one
	@$(DOTNET_BUILD) tests/Simulation
	@$(SIMULATION) mutants

walks: setup ## random walks through the resource's fields on real servers under load, WALKS=N of them from seed WALK=N on (20 from 1)
	@$(DOTNET_BUILD) tests/EndToEnd
	@SLOTWISE_WALK=$(WALK) SLOTWISE_WALKS=$(or $(WALKS),20) build/end-to-end.sh $$(($(or $(WALKS),20) * 600)) tests/EndToEnd/bin/$(CONFIGURATION)/net10.0/Slotwise.EndToEnd -noLogo -noColor -class "*.SpecWalkTests"

soak: setup ## 3 to 6 to 3 shards under load while servers stall, TRIES=N times (100): a line for each
	@$(DOTNET_BUILD) tests/EndToEnd
	@SLOTWISE_TRIES=$(or $(TRIES),100) build/end-to-end.sh $$(($(or $(TRIES),100) * 600)) tests/EndToEnd/bin/$(CONFIGURATION)/net10.0/Slotwise.EndToEnd -noLogo -noColor -explicit only -class "*.SoakTests"

demo: ## a Redis Cluster on a Kubernetes on this machine, or on that of KUBECONFIG, in one command (ONCE=1: check it and stop; PORT=N)
	@build/on-cluster.sh build/demo.sh

cluster: ## a Kubernetes on this machine, which goes on until make cluster-down (NODES=3; NAME= for more than one)
	@build/cluster.sh up

cluster-down: ## end it and remove all that it made (NAME=)
	@build/cluster.sh down

bench-ready: restore ## time from apply to Ready on a Kubernetes, beside a StatefulSet and redis-cli --cluster create
	@$(DOTNET_BUILD) bench/Bench
	@build/on-cluster.sh bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench ready

bench-scale: restore ## time from 3 to 5 shards and back on a Kubernetes, beside redis-cli's add-node, rebalance and del-node
	@$(DOTNET_BUILD) bench/Bench
	@build/on-cluster.sh bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench scale

bench-outage: restore ## for how long a client cannot write when a master goes on a Kubernetes, beside Redis Cluster alone (RUNS=20)
	@$(DOTNET_BUILD) bench/Bench
	@build/on-cluster.sh bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench outage $(RUNS)

bench-addresses: restore ## failovers with Service addresses, beside pod addresses
	@$(DOTNET_BUILD) bench/Bench
	@build/on-cluster.sh bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench addresses

bench-forward: restore ## latency, throughput and time to connect through slotwise port-forward on a Kubernetes, beside kubectl port-forward
	@$(DOTNET_BUILD) bench/Bench
	@build/on-cluster.sh bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench forward

bench-form: setup ## time to form a cluster, beside redis-cli --cluster create
	@$(DOTNET_BUILD) bench/Bench
	@bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench form

bench-idle: setup ## what a pass over a settled cluster costs, and what an idle pod costs its host on a Kubernetes
	@$(DOTNET_BUILD) bench/Bench
	@bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench idle
	@build/on-cluster.sh bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench idle pod

bench-footprint: setup ## memory, processor time and requests of the native operator with one cluster, 1,000 clusters and 5,000 hosts, beside the same code on .NET
	@$(DOTNET_BUILD) bench/Bench
	@build/program.sh dist/program
	@SLOTWISE_PROGRAM=dist/program/slotwise bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench footprint
	@build/on-cluster.sh bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench footprint one

bench-moves: setup ## time to move slots, and what clients feel of it, beside redis-cli --cluster rebalance
	@$(DOTNET_BUILD) bench/Bench
	@bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench moves

bench-growth: setup ## how the cost of moves grows with slots, masters and keys, into docs/scaling-cost.md
	@$(DOTNET_BUILD) bench/Bench
	@bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench growth

bench-gateway: setup ## latency and throughput through the native gateway, beside the server directly; and its memory
	@$(DOTNET_BUILD) bench/Bench
	@build/program.sh dist/program
	@SLOTWISE_PROGRAM=dist/program/slotwise bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench gateway

bench-local: restore ## localkube itself: its start, and fifty pods
	@$(DOTNET_BUILD) bench/Bench
	@bench/Bench/bin/$(CONFIGURATION)/net10.0/Slotwise.Bench local

downloads: ## the native program and the kubectl plugin for amd64 and arm64, and the .NET tool, into dist/
	@build/downloads.sh

manifests: restore ## write config/crd, the roles and docs/reference.md from the code, and dist/install.yaml from config/
	@$(DOTNET_BUILD) tests/Operator.Tests
	@UPDATE_GOLDEN=1 tests/Operator.Tests/bin/$(CONFIGURATION)/net10.0/Slotwise.Operator.Tests -noLogo -noColor -reporter quiet -class "*.RightsTests"
	@build/manifests.sh
	@$(DOTNET_BUILD) tests/Reconcilers.Tests
	@UPDATE_GOLDEN=1 tests/Reconcilers.Tests/bin/$(CONFIGURATION)/net10.0/Slotwise.Reconcilers.Tests -noLogo -noColor -reporter quiet -class "*.ReferencePageTests"

clean: ## remove what was built
	@rm -rf dist .local
	@find src tests bench samples tools -type d \( -name bin -o -name obj \) -prune -exec rm -rf {} +
