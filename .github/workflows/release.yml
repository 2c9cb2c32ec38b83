name: release
on:
  push:
    tags: ['v*']
permissions:
  contents: write
  packages: write
concurrency: release-${{ github.ref }}
jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - run: sudo --preserve-env env "PATH=$PATH" make release
        env:
          VERSION: ${{ github.ref_name }}
          REGISTRY: ghcr.io/${{ github.repository_owner }}
          REGISTRY_USER: ${{ github.actor }}
          REGISTRY_PASSWORD: ${{ github.token }}
          COSIGN_KEY: env://COSIGN_PRIVATE_KEY
          COSIGN_PRIVATE_KEY: ${{ secrets.COSIGN_PRIVATE_KEY }}
          COSIGN_PASSWORD: ${{ secrets.COSIGN_PASSWORD }}
          GH_REPO: ${{ github.repository }}
          GH_TOKEN: ${{ github.token }}
