#!/bin/bash
# Refuses a release that could not be finished, before anything is built.
set -euo pipefail
. build/release/common.sh

# An operator leaves the CRDs of a higher version alone, so a lower one could upgrade nobody.
lowest=$(sed -n 's/^appVersion: //p' charts/slotwise/Chart.yaml)
! printf '%s\n' "$version" "$lowest" | sort --version-sort --check=quiet ||
    fail "VERSION=$version is not above $lowest, the version of a checkout: choose a higher one"

changes=$(quietly "this is no Git checkout" "clone the repository" git status --porcelain)
[ -z "$changes" ] || fail "the tree has uncommitted changes (${changes%%$'\n'*}): commit or stash them"
if tagged=$(git rev-parse --quiet --verify "refs/tags/v$version^{commit}"); then
    [ "$tagged" = "$(git rev-parse HEAD)" ] ||
        fail "VERSION=$version exists already, as a tag of commit ${tagged:0:7}: choose a higher version"
fi
[[ $key == *://* || -r $key ]] ||
    fail "COSIGN_KEY=$key cannot be read: name a private key, as cosign generate-key-pair makes one"

find_tools
quietly "COSIGN_KEY=$key cannot be opened" "check the key and COSIGN_PASSWORD" \
    cosign public-key --key "$key" > /dev/null
# A registry may deny access to a package that does not exist yet. publish.sh asks again once the package exists.
assert_unpublished DENIED
if [ -n "${GH_REPO:-}" ]; then
    published=$(quietly "GH_REPO=$GH_REPO cannot be read" "set GH_TOKEN" \
        gh release list --exclude-drafts --json tagName --jq '.[].tagName')
    ! grep -qxF "v$version" <<< "$published" ||
        fail "VERSION=$version exists already, as a release of $GH_REPO: choose a higher version"
fi
