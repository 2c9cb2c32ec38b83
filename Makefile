# Every target does its own set-up; `make` alone lists the usual ones, and CONTRIBUTING.md the others.
SHELL := /bin/bash
.DEFAULT_GOAL := help
MAKEFLAGS += --no-print-directory

export CONFIGURATION ?= Release
export DOTNET_CLI_TELEMETRY_OPTOUT := 1
export DOTNET_NOLOGO := 1
export TESTINGPLATFORM_TELEMETRY_OPTOUT := 1

# The NAME of a suite or a benchmark must not reach the scripts, which would take it for that of a Kubernetes.
ifneq ($(filter suite bench,$(MAKECMDGOALS)),)
unexport NAME
MAKEOVERRIDES := $(filter-out NAME=%,$(MAKEOVERRIDES))
endif

program_of = $(1)/bin/$(CONFIGURATION)/net11.0/Slotwise.$(notdir $(1))
EXPORTER := quay.io/oliver006/redis_exporter:v1.88.0

.PHONY: help demo cluster cluster-down setup build analyzed lint manifests docs downloads release rehearsal clean \
	unit test test-cluster test-all suite bench simulate mutants steps endurance cgroup-v2
help:
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-14s%s\n", $$1, $$2 }' Makefile

demo: ## a running Redis Cluster, until Ctrl-C (ONCE=1, PORT=N); with KUBECONFIG set, on that Kubernetes
	@IMAGES=$${IMAGES-redis:8.8} build/on-cluster.sh --demo build/demo.sh

cluster: ## start a local Kubernetes (NODES=3, NAME=); make cluster-down removes it
	@IMAGES=$${IMAGES-redis:7.0 redis:8.8 valkey/valkey:9.1 $(EXPORTER)} build/cluster.sh up

cluster-down:
	@build/cluster.sh down

setup:
	@build/setup.sh

build: ## build everything
	@build/compile.sh Operator.sln

analyzed:
	@RunAnalyzers=true build/compile.sh Operator.sln

# That build runs the analyzers, and SourceTests checks the order of usings. So the formatter need not load the
# projects, which takes six times as long.
lint: analyzed ## run the analyzers; check formatting, shell scripts and workflows
	@build/shellcheck.sh
	@build/actionlint.sh
	@DOTNET_TieredPGO=0 dotnet format whitespace --folder --verify-no-changes --include src/ tests/ bench/ tools/ samples/

manifests: ## generate the CRDs, the roles and the reference
	@build/compile.sh tests/Operator.Tests
	@UPDATE_GOLDEN=1 $(TEST) --project tests/Operator.Tests --filter-class '*.RightsTests'
	@build/manifests.sh
	@build/compile.sh tests/Reconcilers.Tests
	@UPDATE_GOLDEN=1 $(TEST) --project tests/Reconcilers.Tests --filter-class '*.ReferencePageTests'

docs: ## build the manual as a site, into dist/site
	@build/docs.sh

unit: suite-unit ## tests of tables and properties; needs only the SDK

test: ## also real servers, an S3 store and the simulation; needs Linux, but no root (SEED=)
	@[ "$$(uname)" = Linux ] || { echo "make test needs Linux. make unit runs here." >&2; exit 2; }
	@$(MAKE) -j2 servers tests/Test.slnf.built
	@env -u KUBECONFIG $(MAKE) -j2 -k suite-servers suite-worlds

test-cluster: ## the pods' scripts, and every feature on a Kubernetes; needs root
	@$(MAKE) -j2 root-servers Operator.sln.built
	@env -u KUBECONFIG $(MAKE) -j2 -k suite-features suite-reconciles

test-all: ## every promise once, in some hours
	@env -u KUBECONFIG $(MAKE) -k lint docs demo ONCE=1 test test-cluster \
		$(addprefix suite-,$(ALL_SUITES)) mutants
	@$(MAKE) simulate SEEDS=60

suite: $(if $(NAME),suite-$(NAME)) ## one suite (NAME=, OPTIONS= of dotnet test); without a name, list them
	@$(if $(NAME),true,sed -n 's/^suite-\([a-z0-9-]*\):.*## /\1: /p' tests/suites.mk)

bench: $(if $(NAME),bench-$(NAME)) ## one benchmark (NAME=, PART=); without a name, list them
	@$(if $(NAME),true,sed -n 's/^bench-\([a-z]*\):.*## /\1: /p' bench/benchmarks.mk)

release: ## build, sign and publish (VERSION=, REGISTRY=)
	@build/release.sh

rehearsal: setup tests/EndToEnd.built tests/Smoke.built
	@build/rehearsal.sh
	@$(MAKE) suite-upgrades

downloads:
	@build/downloads.sh

clean:
	@rm -rf dist .local
	@find src tests bench samples tools -type d \( -name bin -o -name obj \) -prune -exec rm -rf {} +

SIMULATION = $(call program_of,tests/Simulation)

simulate: tests/Simulation.built
	@mkdir -p dist
	@$(SIMULATION) simulate --seeds $(or $(SEEDS),1000) $(if $(FIRST),--first $(FIRST)) --report dist/simulation.md

mutants: tests/Simulation.built
	@$(SIMULATION) mutants

steps: tests/Simulation.built
	@mkdir -p dist
	@$(SIMULATION) steps > dist/steps.txt

endurance: suite-endurance

cgroup-v2:
	@tests/CgroupV2/run.sh $(CASES)
	@$(if $(CASES)$(RELEASE),true,$(MAKE) suite-qemu)

# PROJECT.built builds a project or a solution.
%.built:
	@build/compile.sh $*

include tests/suites.mk bench/benchmarks.mk
