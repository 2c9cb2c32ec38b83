# The suites of make suite NAME=NAME. Each is a dotnet test that selects by these traits:
#   Needs=Linux       starts servers or programs, so make unit leaves it out
#   Needs=Servers     a test of the simulation that runs real servers beside it
#   Needs=Root        an explicit test of Data.Tests that needs Debian's packages
#   Needs=Time, Qemu  an explicit test that CI has no time for
#   Needs=Processors  bears no other test on the machine
#   Runs=Alone        bears no other test on its Kubernetes
#   Suite=NAME        belongs to that suite. Suite=Matrix repeats another test with a different server or shape.
TEST = dotnet test --configuration $(CONFIGURATION) --no-build --progress off --show-test-results failed $(OPTIONS)

# usage: $(call test,PROJECT,MINUTES). dist/tests/SUITE gets a TRX report with the time of every test.
test = $(TEST) $(if $(filter %.slnf,$(1)),--solution,--project) tests/$(1) --timeout $(2)m \
	--report-xunit-trx --results-directory dist/tests/$(@:suite-%=%)

# Each commit simulates other worlds.
COMMIT_SEED := $(shell echo $$((16#$$(git rev-parse --short=7 HEAD 2> /dev/null || echo 1) % 900000)))
export SLOTWISE_SEED := $(or $(SEED),$(COMMIT_SEED))
# ONE_IN=4 runs a sample of the repetitive tests, as tests/Shared/Sample.cs says.
export SLOTWISE_ONE_IN := $(or $(ONE_IN),1)
# Most tests start programs that run for a moment, and would spend much of it on protecting and optimizing their code.
QUICK_START := DOTNET_EnableWriteXorExecute=0 DOTNET_TC_CallCountThreshold=0x400
export AWS_EC2_METADATA_DISABLED := true

FEW_IMAGES := redis:7.0 redis:8.8 valkey/valkey:9.1
MODULE_IMAGES := localhost/modules/redis:8.8 localhost/modules/valkey-bundle:9.1
ALL_IMAGES := $(FEW_IMAGES) $(MODULE_IMAGES) redis:8.0 valkey/valkey:8.1 $(EXPORTER)

# The commits whose stored data must open, the newest last.
RELEASES := 3e3d0b9 6c6a79b f3a98a99 7130f71f efe4e315 e5cc0cd2

# usage: $(call on_kubernetes,IMAGES) COMMAND. A node is lost after 10 s, so that no test waits a minute for that.
on_kubernetes = IMAGES="$(or $(IMAGES),$(1))" GRACE=$(or $(GRACE),10) build/with-kubernetes.sh
end_to_end = $(call on_kubernetes,$(1)) $(call test,EndToEnd,$(2))
folders = --filter-namespace $(addprefix Slotwise.EndToEnd.,$(1))
ONE_BY_ONE := --parallel none --show-live-output on

.PHONY: servers root-servers stores clients native
servers:
	@build/install.sh redis-7.0 valkey-9 redis-8.8 redis-6.2 clients argocd openssl rclone > /dev/null

root-servers: setup
	@build/install.sh root-redis-7.0 root-redis-8.0 root-valkey-8.1 root-valkey-9 > /dev/null

stores:
	@build/install.sh seaweedfs minio azurite > /dev/null

clients:
	@build/clients.sh

native:
	@build/program.sh dist/program

# ---- make unit and make test

suite-unit: tests/Unit.slnf.built ## tables and properties
	@$(call test,Unit.slnf,10) --filter-not-trait Needs=Linux

REAL := (FullyQualifiedName!~Slotwise.Simulation|Needs=Servers)

suite-servers: ## all tests with real servers on loopback, after make build
	@$(MAKE) -j2 -k servers-data servers-others

# These tests mostly wait, and take about as long as all others.
servers-data:
	@$(QUICK_START) $(call test,Data.Tests,25)

servers-others:
	@$(QUICK_START) $(call test,Test.slnf,30) --max-parallel-test-modules 1 \
		--filter '$(REAL)&FullyQualifiedName!~Slotwise.Data'

# The simulation has a clock of its own, so it can do with the processor time that all others leave.
SIMULATED = DOTNET_TC_CallCountingDelayMs=0 build/idly.sh $(call test,Simulation,300) --filter-not-trait Needs=Servers

suite-worlds: ## simulated worlds with faults, after make build
	@echo "The simulation's seeds begin at $(SLOTWISE_SEED); SEED=$(SLOTWISE_SEED) repeats them."
	@$(SIMULATED) Suite=Long --filter-not-namespace '*.Reconciles.*'

# ---- make test-cluster

suite-features: ## the suites scripts and root, and one test of every feature on a Kubernetes, after make build
	@$(MAKE) -j2 -k programs-idly suites-of-root
	@IMAGES="$(FEW_IMAGES) $(MODULE_IMAGES)" build/with-kubernetes.sh $(MAKE) -j2 -k features-smoke features-others

# Those suites mostly wait, so the programs are compiled meanwhile, ahead of the simulation.
programs-idly:
	@NICENESS=8 build/idly.sh $(MAKE) -j2 native last-release

last-release:
	@build/install.sh release-$(lastword $(RELEASES)) > /dev/null

suites-of-root:
	@$(MAKE) -j1 -k suite-scripts suite-root

# The smoke test's operator keeps to its namespace, as the other tests have their own.
features-smoke:
	@kubectl create namespace smoke > /dev/null && build/install-chart.sh --set 'namespaces={smoke}'
	@$(call test,Smoke,20) --stop-on-fail on

features-others:
	@$(call test,EndToEnd,35) --filter-trait Suite=Cluster --max-threads 2

suite-scripts: ## the pods' scripts, after make build
	@$(call test,Scripts.Tests,20)

suite-root: ## the explicit tests that need Debian's packages, after make build
	@$(QUICK_START) $(call test,Test.slnf,20) --max-parallel-test-modules 1 --explicit only \
		--filter '$(REAL)&Needs!=Time&(FullyQualifiedName!~Slotwise.Data|Needs=Root)'

suite-reconciles: ## every area of the simulation of single reconciles, after make build
	@$(SIMULATED) Suite=Long --filter-namespace '*.Reconciles.*'

# ---- make test-all

ALL_SUITES := long stores slow localkube end-to-end explicit faults node-loss families placement
OWN_SUITES := --filter-not-trait Suite=Release Suite=Upgrades

suite-long: tests/Simulation.built ## the long tests of the simulation
	@$(SIMULATED) --filter-trait Suite=Long

suite-stores: stores tests/Data.Tests.built ## the explicit tests of backups and following, with large stores
	@$(call test,Data.Tests,40) --explicit only

suite-slow: root-servers Operator.sln.built ## the explicit tests of the CLI and the scripts that take minutes
	@$(call test,Tools.Tests,20) --explicit only --filter-trait Needs=Time
	@$(call test,Scripts.Tests,20) --explicit only --filter-not-trait Needs=Qemu

suite-localkube: tests/Localkube.built ## the local Kubernetes
	@$(call test,Localkube,20)

# Two cores bear three tests at a time. Those that must run alone do so at the end.
suite-end-to-end: setup stores tests/EndToEnd.built ## every end-to-end test that neither CI nor a matrix has
	@SLOTWISE_WALKS=1 $(call end_to_end,$(ALL_IMAGES),240) --max-threads 3 \
		$(OWN_SUITES) Suite=Cluster Suite=Matrix Needs=Processors
	@$(call end_to_end,$(ALL_IMAGES),120) --parallel none \
		--filter-trait Needs=Processors --filter-not-trait Suite=Cluster Suite=Matrix

suite-explicit: setup clients tests/EndToEnd.built ## certificates, client libraries and the largest input
	@$(call end_to_end,$(ALL_IMAGES),120) --parallel none --explicit only --filter-not-trait Suite=Matrix \
		--filter-class $(foreach class,Tls Client DefaultClient SampleRecipe LargestInput,'*.$(class)Tests')

suite-faults: setup tests/Scenarios.built ## a few faults under load that stand for all
	@$(call on_kubernetes,$(ALL_IMAGES)) $(call test,Scenarios,120) --filter-class '*.ScenarioTests' --parallel none

suite-node-loss: setup tests/Scenarios.built ## lost nodes and zones, with and without nodeLoss: Fast
	@$(call on_kubernetes,$(ALL_IMAGES)) $(call test,Scenarios,60) --filter-namespace '*.NodeLoss' --max-threads 2 \
		--show-live-output on

suite-families: setup tests/EndToEnd.built ## IPv6 and dual stack (FAMILY=)
	@for family in $(or $(FAMILY),ipv6 dual); do \
		FAMILY=$$family NODES=2 $(call end_to_end,redis:7.0 valkey/valkey:9.1,30) --explicit on \
			--filter-class '*.FamilyTests' || exit; \
	done

suite-placement: setup tests/EndToEnd.built ## zonal and local disks, and nodes that come late, drain, shut down or go
	@HOSTS='a1/a a2/a b1/b b2/b c1/c' $(call end_to_end,redis:7.0,60) --parallel none --explicit only \
		$(call folders,Placement)

# ---- single suites, with their matrices

suite-folder: setup stores tests/EndToEnd.built ## folders of tests/EndToEnd (FOLDER=Healing)
	@$(call end_to_end,$(ALL_IMAGES),120) --parallel none $(call folders,$(FOLDER))

suite-smoke: setup tests/Smoke.built ## one cluster under load, from creation to deletion (SERVER=)
	@CHART=installed IMAGES=$(or $(SERVER),redis:7.0) build/with-kubernetes.sh $(call test,Smoke,20) --stop-on-fail on

suite-upgrades: setup tests/EndToEnd.built ## the migration of every released format
	@build/install.sh $(addprefix release-,$(RELEASES)) > /dev/null
	@$(call end_to_end,redis:7.0 $(EXPORTER),90) --parallel none --filter-trait Suite=Upgrades

suite-conformance: setup tests/EndToEnd.built ## what Slotwise relies on in Kubernetes
	@$(call end_to_end,redis:7.0,20) $(call folders,Platform Schema)

suite-availability: setup tests/EndToEnd.built ## failovers, rolling updates and volumes
	@$(call end_to_end,$(ALL_IMAGES),90) --parallel none $(call folders,Availability Large)

suite-secured: setup clients tests/EndToEnd.built ## scaling and failovers with passwords and TLS
	@SECURED=1 $(call end_to_end,$(ALL_IMAGES),120) --parallel none --explicit on --filter-trait Suite=Secured

suite-clients: setup clients tests/EndToEnd.built ## six client libraries (SERVER=IMAGE, BY_NAME=1)
	@$(call end_to_end,$(or $(SERVER),redis:7.0) redis:8.8 $(EXPORTER),50) --explicit only --filter-trait Suite=Clients

suite-backups: setup stores tests/EndToEnd.built ## backups and restores
	@$(call end_to_end,$(FEW_IMAGES) $(MODULE_IMAGES),45) $(call folders,Backups)

suite-following: setup tests/EndToEnd.built ## moving in from other servers, and a standby in a second Kubernetes
	@$(call end_to_end,$(FEW_IMAGES),50) $(ONE_BY_ONE) $(call folders,Following)

suite-capacity: setup tests/EndToEnd.built tests/Simulation.built ## balancing, autoscaling and resizing
	@$(SIMULATED) --explicit on --filter-namespace '*.Reconciles.Capacity'
	@$(call end_to_end,$(FEW_IMAGES),50) $(ONE_BY_ONE) $(call folders,Capacity)

suite-full-and-busy: setup tests/EndToEnd.built ## full shards under the most writes: restart, drain, backup, scaling
	@$(call end_to_end,$(FEW_IMAGES),90) $(ONE_BY_ONE) --explicit on $(call folders,Busy)

suite-memory: setup tests/EndToEnd.built ## fragmentation, and the same clients against Slotwise and a plain server
	@$(call end_to_end,$(FEW_IMAGES),150) $(ONE_BY_ONE) --explicit on $(call folders,Memory)

suite-move-faults: setup tests/EndToEnd.built ## kills, cuts off and freezes each party of a slot move (CASES=)
	@$(call end_to_end,$(FEW_IMAGES),90) --parallel all --max-threads 2 --show-live-output on \
		--filter-class '*.MoveFaultTests' --filter-trait Suite=Matrix

# This machine reaches Services through the first node. That node gets no pods, so that no case takes it away.
ROUTER = $(if $(KUBECONFIG),,$(filter ServiceAddresses,$(ANNOUNCE)))
suite-scenarios: setup tests/Scenarios.built ## all faults under load (SCENARIO=, SHAPE=, OPERATOR=, ANNOUNCE=)
	@$(if $(ROUTER),NODES=4) $(call on_kubernetes,$(ALL_IMAGES)) $(MAKE) scenarios ROUTER=$(ROUTER)

scenarios:
	@$(if $(ROUTER),kubectl taint node node1 router:NoSchedule)
	@SLOTWISE_SCENARIOS=all $(call test,Scenarios,240) --filter-class '*.ScenarioTests' --parallel all --max-threads 2 \
		--show-live-output on

suite-walks: setup tests/EndToEnd.built ## random changes on real servers (WALKS=20, WALK=1)
	@SLOTWISE_WALK=$(WALK) SLOTWISE_WALKS=$(or $(WALKS),20) $(call end_to_end,$(ALL_IMAGES),$(or $(WALKS),20)0) \
		--filter-class '*.SpecWalkTests'

suite-soak: setup tests/EndToEnd.built ## scaling while servers stall (TRIES=100)
	@SLOTWISE_TRIES=$(or $(TRIES),100) $(call end_to_end,$(ALL_IMAGES),$(or $(TRIES),100)0) --explicit only \
		--filter-class '*.SoakTests'

suite-endurance: MINUTES ?= 60
suite-endurance: setup tests/EndToEnd.built ## one cluster with everything on, under faults (MINUTES=60, SEED=1)
	@MINUTES=$(MINUTES) SEED=$(or $(SEED),1) \
		$(call end_to_end,localhost/modules/redis:8.8 $(EXPORTER),$$(($(MINUTES) + 30))) \
		--show-live-output on --explicit only --filter-class '*.EnduranceTests'

suite-qemu: root-servers tests/Scripts.Tests.built ## the memory guard beside a pod's memory watch, under QEMU
	@$(call test,Scripts.Tests,20) --explicit only --filter-trait Needs=Qemu
