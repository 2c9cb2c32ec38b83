#!/bin/bash
# Writes what people download to dist/: an archive for each architecture, with the program and the kubectl plugin; the
# .NET tool; their checksums.
set -euo pipefail
cd "$(dirname "$0")/.."
. build/packages.sh
. build/cluster/programs.sh
version=$(sed -n 's|.*<Version>\(.*\)</Version>|\1|p' Directory.Build.props)
built=$(mktemp -d)
trap 'rm -rf "$built"' EXIT

# That of Ubuntu 22.04.
oldest_glibc=2.35

# A program needs the newest symbols of the libraries that it was linked with. So those are Debian 12's on any machine.
make_sysroot() {
    local link keys=/usr/share/keyrings/debian-archive-keyring.gpg
    [ ! -e "$2" ] || return 0
    install_missing mmdebstrap:mmdebstrap $keys:debian-archive-keyring
    rm -rf "$2.new"
    mkdir -p "$2.new"
    mmdebstrap --quiet --variant=extract --architectures="$1" --include=libc6-dev,libgcc-12-dev bookworm "$2.new"
    find "$2.new" -lname '/*' | while read -r link; do ln -sfnr "$2.new$(readlink "$link")" "$link"; done
    mv "$2.new" "$2"
}

assert_portable() {
    local needed
    needed=$(readelf --version-info "$1" | grep -oP 'GLIBC_\K[0-9.]+' | sort --version-sort | tail -n 1)
    printf '%s\n' "$needed" $oldest_glibc | sort --version-sort --check=quiet ||
        { echo "The program needs glibc $needed, and has to run on $oldest_glibc" >&2; exit 1; }
}

dotnet pack src/Operator --output dist --nologo -v quiet
for architecture in amd64 arm64; do
    make_sysroot $architecture "$cache/sysroot-$architecture"
    build/program.sh "$built/$architecture" $architecture "$cache/sysroot-$architecture"
    assert_portable "$built/$architecture/slotwise"
    ln -s slotwise "$built/$architecture/kubectl-slotwise"
    cp build/kubectl_complete-slotwise "$built/$architecture/"
    (cd "$built/$architecture" && tar --owner=0 --group=0 -cz -- *) \
        > "dist/slotwise-$version-linux-$architecture.tar.gz"
done
cd dist
sha256sum "slotwise-$version"-*.tar.gz "slotwise.$version.nupkg" | tee SHA256SUMS
