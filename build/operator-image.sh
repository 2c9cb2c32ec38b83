#!/bin/bash
# Writes the operator's image to FILE as `docker save` does: what the Dockerfile says, with Docker where an engine answers, else made of the native program
# and Debian's libraries. That program stays in FILE.program.
# usage: operator-image.sh IMAGE FILE
set -euo pipefail
cd "$(dirname "$0")/.."
image=$1 file=$(realpath -m "$2")
mkdir -p "$(dirname "$file")"
rm -rf "$file.program"

if command -v docker > /dev/null && docker info > /dev/null 2>&1; then
    docker build --quiet --tag "$image" . > /dev/null
    docker save --output "$file" "$image"
    exit
fi

command -v dotnet > /dev/null || { echo "This needs the .NET 10 SDK on the PATH, or a Docker engine: https://dotnet.microsoft.com/download/dotnet/10.0" >&2; exit 1; }

. build/packages.sh
. build/cluster/common.sh
. build/cluster/programs.sh
. build/cluster/images.sh
install_missing mmdebstrap:mmdebstrap /usr/share/keyrings/debian-archive-keyring.gpg:debian-archive-keyring
mkdir -p "$cache"
exec 5> "$cache/image.lock"
flock --wait 600 5 || { echo "Waited 600 s for another make that makes this image" >&2; exit 1; }
layer() { tar --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner "$@"; }

make_libraries
built=$(mktemp -d)
trap 'rm -rf "$built"' EXIT
build/program.sh "$built/program" 5>&-
layer -C "$built" -cf "$built/program.tar" program
settings='"Entrypoint":["/program/slotwise"],"Cmd":["run"],"User":"1654","ExposedPorts":{"8081/tcp":{},"8443/tcp":{}}'
archive "$image" "$settings" "$libraries" "$built/program.tar" > "$file.new"
mv "$file.new" "$file"
mv "$built/program" "$file.program"
