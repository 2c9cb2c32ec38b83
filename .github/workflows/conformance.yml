# What we rely on in Kubernetes, the smoke test, the end-to-end tests, the scenarios and the benchmarks, on kind: the oldest and the newest version that we say we run on, and one between.
# Tests that need the hosts of make cluster skip themselves.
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
    # The longest suite ends itself after 240 minutes. Installing and building come on top.
    timeout-minutes: 280
    strategy:
      fail-fast: false
      matrix:
        kubernetes: [v1.28.15, v1.32.8, v1.35.0]
        command:
          - make conformance smoke end-to-end
          - make availability
          - make setup build && build/test.sh EndToEnd
          - make secured
          - make scenarios OPERATOR=lives SHAPE=3x1
          - make scenarios OPERATOR=lives SHAPE=2x1
          - make scenarios OPERATOR=lives SHAPE=1x1
          - make scenarios OPERATOR=killed
          - make bench-ready bench-scale bench-outage RUNS=5
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - uses: helm/kind-action@v1
        with:
          version: v0.31.0
          node_image: kindest/node:${{ matrix.kubernetes }}
          config: .github/kind.yaml
          cluster_name: conformance
          wait: 120s
      - name: Routes to the pods, as the tests ask the servers themselves
        run: |
          kubectl get nodes -o 'jsonpath={range .items[*]}{.spec.podCIDR} {.status.addresses[?(@.type=="InternalIP")].address}{"\n"}{end}' |
            while read -r pods host; do sudo ip route add "$pods" via "$host"; done
      - name: ${{ matrix.command }}
        run: |
          kind get kubeconfig --name conformance > kind.conf
          sudo env "PATH=$PATH" "DOTNET_ROOT=$DOTNET_ROOT" "KUBECONFIG=$PWD/kind.conf" bash -c '${{ matrix.command }}'
