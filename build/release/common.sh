# Read by the scripts of a release: its names, its tools, and how it fails.
# shellcheck shell=bash disable=SC2034
. build/packages.sh
. build/cluster/common.sh
. build/cluster/programs.sh

fail() { echo "release: $*" >&2; exit 1; }

version=${VERSION:-}
version=${version#v}
# A GitHub owner may have capitals, and an image may not.
registry=${REGISTRY:-}
registry=${registry%/}
registry=${registry,,}

number='(0|[1-9][0-9]{0,3})'
[[ $version =~ ^$number\.$number\.$number$ ]] ||
    fail "VERSION=${VERSION:-} is no version: give three numbers, such as VERSION=1.2.0"
[[ $registry =~ ^(localhost|[a-z0-9-]+(\.[a-z0-9-]+)+)(:[0-9]+)?(/[a-z0-9]+([._-]+[a-z0-9]+)*)*$ ]] ||
    fail "REGISTRY=${REGISTRY:-} is no registry: give a host and a path, such as REGISTRY=registry.example.com/team"

image=$registry/slotwise
chart=$registry/charts/slotwise
key=${COSIGN_KEY:-cosign.key}
files=$PWD/dist/release-$version
export COSIGN_PASSWORD=${COSIGN_PASSWORD:-} SYFT_CHECK_FOR_APP_UPDATE=false

work=$(mktemp -d)
trap 'jobs -rp | xargs -r kill; rm -rf "$work"' EXIT

# usage: quietly PROBLEM REMEDY COMMAND...: a failure is one line, with the command's last words
quietly() {
    timeout 1200 "${@:3}" 2> "$work/errors" || fail "$1 ($(last_words)): $2"
}
last_words() { grep . "$work/errors" | tail -n 1 | cut -c 1-300; }

find_tools() {
    conda release && find_clients && install_missing buildah:buildah || exit 1
    [ -z "${GH_REPO:-}" ] || have gh || conda gh || exit 1
    [ -n "${REGISTRY_USER:-}" ] || return 0
    export DOCKER_CONFIG=$work/login
    quietly "the login of REGISTRY_USER=$REGISTRY_USER is incomplete" "set REGISTRY_PASSWORD" \
        crane auth login "${registry%%/*}" --username "$REGISTRY_USER" --password-stdin <<< "${REGISTRY_PASSWORD:-}"
}

login_remedy="check the address, and log in by docker login or by REGISTRY_USER and REGISTRY_PASSWORD"
# usage: assert_unpublished ERROR: that error of the registry, unless empty, also counts as "there is none"
assert_unpublished() {
    local name
    for name in "$chart:$version" "$image:$version"; do
        ! timeout 60 crane manifest "$name" > /dev/null 2> "$work/errors" ||
            fail "VERSION=$version exists already, as $name: choose a higher version"
        grep -qE "MANIFEST_UNKNOWN|NAME_UNKNOWN|NOT_FOUND${1:+|$1}" "$work/errors" ||
            fail "REGISTRY=$registry refuses or does not answer ($(last_words)): $login_remedy"
    done
}

# Writes the commit to $work/source, with the release's version wherever the checkout has its own.
export_source() {
    git archive --prefix=source/ HEAD | tar -x -C "$work"
    sed -i "s|<Version>.*</Version>|<Version>$version</Version>|" "$work/source/Directory.Build.props"
    sed -i -E "s,^( *slotwise.dev/version|version|appVersion): .*,\1: $version," \
        "$work"/source/{config/crd/*.yaml,charts/slotwise/crds/*.yaml,charts/slotwise/Chart.yaml}
}
