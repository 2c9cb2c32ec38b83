name: ci
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  as-root:
    runs-on: ubuntu-24.04
    timeout-minutes: 100
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0    # the test of the migration builds the last release
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - run: sudo env "PATH=$PATH" "DOTNET_ROOT=$DOTNET_ROOT" .ci/run
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: logs-and-times
          path: dist/tests
  # The README's two commands as an ordinary user, whose demo runs on kind.
  as-a-user:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - run: make demo ONCE=1
      - run: make test
