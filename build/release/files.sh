#!/bin/bash
# Builds the downloads of a release, their SBOM and their krew manifest.
set -euo pipefail
. build/release/common.sh
find_tools
export_source
rm -rf "$files"
mkdir -p "$files"

echo "==> The programs, which take some minutes"
SourceRevisionId=$(git rev-parse HEAD) RunAnalyzers=false "$work/source/build/downloads.sh" > "$work/log" ||
    { cat "$work/log" >&2; fail "the build has failed, and nothing is published"; }
mv "$work"/source/dist/*.{tar.gz,nupkg} "$files"

# A native program does not tell its packages. The list beside its managed form does, with the runtime's.
mkdir "$work/packages"
cp "$work"/source/src/Operator/bin/Release/*/linux-x64/slotwise.deps.json "$work/packages"
SYFT_DOTNET_DEP_PACKAGES_MUST_CLAIM_DLL=false syft scan "dir:$work/packages" --quiet \
    --source-name slotwise --source-version "$version" --output "spdx-json=$files/slotwise-$version.spdx.json"

# krew refuses an archive with a link.
for architecture in amd64 arm64; do
    tar -xzf "$files/slotwise-$version-linux-$architecture.tar.gz" -C "$work" slotwise LICENSE
    tar -czf "$files/slotwise-$version-krew-$architecture.tar.gz" -C "$work" --owner=0 --group=0 slotwise LICENSE
done
platform() {
    local archive=slotwise-$version-krew-$1.tar.gz
    cat <<YAML
    - selector: {matchLabels: {os: linux, arch: $1}}
      uri: ${GH_REPO:+https://github.com/$GH_REPO/releases/download/v$version/}$archive
      sha256: $(sha256sum < "$files/$archive" | cut -d ' ' -f 1)
      bin: slotwise
YAML
}
cat > "$files/slotwise.yaml" <<YAML
apiVersion: krew.googlecontainertools.github.com/v1alpha2
kind: Plugin
metadata:
  name: slotwise
spec:
  version: v$version
  homepage: "${GH_REPO:+https://github.com/$GH_REPO}"
  shortDescription: Inspect, plan and back up Redis Clusters
  description: Shows what the Redis Clusters of the Slotwise operator do, and what a change would do to them.
  platforms:
$(platform amd64)
$(platform arm64)
YAML
