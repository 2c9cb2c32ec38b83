# make test-all, and what is too long for it: the whole matrices, a release's rehearsal and the hour of endurance.
name: scheduled
on:
  schedule:
    - cron: '17 1 * * 6'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  suite:
    runs-on: ubuntu-24.04
    # The longest suite ends itself after 240 minutes. Installing and building come on top.
    timeout-minutes: 280
    strategy:
      fail-fast: false
      matrix:
        command:
          - make test-all
          - make rehearsal
          - make endurance SEED=$GITHUB_RUN_NUMBER
          - make mutants simulate SEEDS=2000 FIRST=$((GITHUB_RUN_NUMBER * 2000 % 900000))
          - make simulate FIRST=1000000 SEEDS=50
          - make simulate FIRST=2000000 SEEDS=400
          - make simulate FIRST=3000000 SEEDS=400
          - make suite NAME=folder FOLDER="Scaling Mistakes Install Networks Healing Access Exposure"
          - make suite NAME=availability
          - make suite NAME=secured
          - make suite-backups suite-following suite-capacity
          - make suite NAME=full-and-busy
          - make suite NAME=move-faults
          - make suite NAME=memory
          - make cgroup-v2
          - make suite NAME=placement
          - make suite-families suite-clients
          - make suite NAME=clients SERVER=valkey/valkey:9.1 BY_NAME=1
          - make suite-walks suite-soak WALKS=5 TRIES=5
          - make suite NAME=scenarios OPERATOR=lives SHAPE=3x1
          - make suite NAME=scenarios OPERATOR=lives SHAPE=2x1
          - make suite NAME=scenarios OPERATOR=lives SHAPE=1x1
          - make suite NAME=scenarios OPERATOR=killed
          - make suite NAME=scenarios ANNOUNCE=ServiceAddresses SHAPE=3x1
          - make suite-conformance suite-smoke KUBERNETES=1.29
          - make suite NAME=smoke SERVER=redis:7.0-alpine NDOTS=2 PULL=yes
          - .github/kind.sh 1.35 make suite NAME=end-to-end
          - .github/kind.sh 1.35 make bench-ready bench-scale bench-outage RUNS=5
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0    # the rehearsal builds earlier releases
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - run: sudo env "PATH=$PATH" "DOTNET_ROOT=$DOTNET_ROOT" ${{ matrix.command }}
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: logs-and-times-${{ strategy.job-index }}
          path: dist/tests
          if-no-files-found: ignore
