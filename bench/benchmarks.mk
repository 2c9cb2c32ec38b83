# The benchmarks of make bench NAME=NAME. docs/benchmarks.md has their methods and figures.
BENCH = $(call program_of,bench/Bench)
ON_CLUSTER = build/on-cluster.sh $(BENCH)
NATIVE = SLOTWISE_PROGRAM=dist/program/slotwise $(BENCH)

bench-ready: bench/Bench.built ## time to Ready
	@$(ON_CLUSTER) ready

bench-regression: RELEASE ?= efe4e315
bench-regression: bench/Bench.built ## Ready, failover, the CLI's start and memory, beside RELEASE=COMMIT
	@[ -x dist/$(RELEASE)/program/slotwise ] || { mkdir -p dist/$(RELEASE) \
		&& git archive $(RELEASE) | tar -x -C dist/$(RELEASE) \
		&& cp global.json dist/$(RELEASE) && dist/$(RELEASE)/build/program.sh dist/$(RELEASE)/program; }
	@$(ON_CLUSTER) regression dist/$(RELEASE)/program/slotwise

bench-scale: bench/Bench.built ## time to scale
	@$(ON_CLUSTER) scale

bench-bus: bench/Bench.built ## what spec.secureBus costs scaling and failovers
	@IMAGES="redis:7.0 redis:8.8" $(ON_CLUSTER) bus

bench-outage: bench/Bench.built ## how long clients wait in failovers; RUNS=20, PART=handover, cut or zone
	@$(ON_CLUSTER) outage $(PART) $(RUNS)

bench-addresses: bench/Bench.built ## failovers with Service addresses
	@$(ON_CLUSTER) addresses

bench-copy: bench/Bench.built ## a full, busy shard; PART=hex, text, link, link-packed, large, hot or unfragmented
	@IMAGES=$${IMAGES-redis:8.8} $(ON_CLUSTER) copy $(PART)

bench-forward: bench/Bench.built ## slotwise port-forward
	@$(ON_CLUSTER) forward

bench-idle: setup bench/Bench.built ## a settled reconcile, and an idle pod
	@$(BENCH) idle
	@$(ON_CLUSTER) idle pod

bench-footprint: setup bench/Bench.built native ## the operator's memory and requests
	@$(NATIVE) footprint
	@$(ON_CLUSTER) footprint one

bench-gateway: setup bench/Bench.built native ## the gateway
	@$(NATIVE) gateway

bench-top: setup bench/Bench.built native ## slotwise top and keys; PART=cost, shards or keys
	@$(NATIVE) top $(PART)

bench-shards: setup bench/Bench.built native ## one large cluster, on replayed answers; SHARDS=250
	@$(NATIVE) shards $(or $(SHARDS),250)

bench-backup: setup bench/Bench.built ## a backup, beside redis-cli; PART=uploads only measures a distant store
	@$(if $(filter uploads,$(PART)),true,$(BENCH) backup)
	@# With the heap of a backup Job that has its default limit of 128 MiB.
	@DOTNET_GCHeapHardLimit=6000000 $(BENCH) uploads

bench-resp: bench/Bench.built ## the readers of RESP that stream, beside the one that builds values
	@DOTNET_TieredPGO=0 $(BENCH) resp

bench-local: bench/Bench.built ## localkube
	@$(BENCH) local

bench-sizing: bench-plain-sizing ## the memory and disk that keys, forks and connections take
bench-form: bench-plain-form ## forming a cluster
bench-moves: bench-plain-moves ## slot moves; PART=empty, keys, many, big, packing, replicas or jobs
bench-growth: bench-plain-growth ## how the cost of moves grows
bench-restore: bench-plain-restore ## a restore, beside redis-cli
bench-history: bench-plain-history ## archiving and replays; PART=cpu, memory, requests, replay or size
bench-import: bench-plain-import ## the import of an append-only file, beside a server's load and a restore
bench-follow: bench-plain-follow ## the follower's copy, lag and memory, beside REPLICAOF and a restore

bench-plain-%: setup bench/Bench.built
	@$(BENCH) $* $(PART)
