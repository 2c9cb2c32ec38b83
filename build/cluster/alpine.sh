#!/bin/bash
# Writes a layer that is laid out as redis:7.0-alpine is: Debian's Redis source linked against musl, and busybox.
# The server has no TLS, as Debian has no OpenSSL for musl, and the layer has no getent.
# usage: alpine.sh FILE
set -euo pipefail
layer=$(realpath -m "$1")

# shellcheck source=/dev/null
. "$(dirname "$0")/../packages.sh"
install_missing musl-gcc:musl-tools make:make
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

# The machine's own lists of packages stay as they are.
mirror=${MIRROR:-$(apt-get indextargets --format "\$(REPO_URI)" 'Label: Debian' | sed -n 1p)}
mkdir -p lists/partial source
echo "deb-src [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror bookworm main" > sources.list
own=(-o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$work/lists")
own+=(-o "Dir::Cache=$work")
apt_get "${own[@]}" update
apt_get "${own[@]}" source --download-only redis
tar -xf redis_*.orig.tar.* -C source --strip-components=1
make -C source/src -j "$(nproc)" CC=musl-gcc MALLOC=libc USE_SYSTEMD=no OPTIMIZATION=-O1 DEBUG= LDFLAGS=-static \
    PREFIX="$work/root/usr/local" install > log 2>&1 || { tail -n 20 log >&2 && exit 1; }

mmdebstrap --quiet --variant=extract --include=busybox-static bookworm busybox "$mirror"
install -D busybox/bin/busybox root/bin/busybox
for program in $(root/bin/busybox --list); do
    [ -e "root/bin/$program" ] || ln -s busybox "root/bin/$program"
done

# Unlike Alpine's busybox, Debian's has no flock.
{ echo /usr/bin/flock && ldd /usr/bin/flock | grep -o '/[^ ]*'; } | xargs cp --parents --dereference -t root
mkdir root/data root/etc root/tmp
echo 'redis:x:999:1000::/home/redis:/sbin/nologin' > root/etc/passwd
tar -C root -cf "$layer" .
