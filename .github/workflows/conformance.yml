# What Slotwise relies on in Kubernetes, and one cluster's life, on kind with the official images: the oldest and the
# newest version that the README names, and one between.
name: conformance
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  kind:
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    strategy:
      fail-fast: false
      matrix:
        kubernetes: ['1.28', '1.32', '1.35']
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - run: >-
          sudo env "PATH=$PATH" "DOTNET_ROOT=$DOTNET_ROOT"
          .github/kind.sh ${{ matrix.kubernetes }} make suite-conformance suite-smoke ANNOUNCE=ServiceAddresses
