#!/bin/bash
# Installs programs that tests run into the user's cache, and prints the folder of each. The tests call this script.
#   install.sh NAME...   an environment of versions.txt, such as redis-7.0; azurite; root-SERVER; or release-COMMIT
# root-SERVER is a file system with that server and the tools of the pods' scripts. Only root can install one.
# release-COMMIT is the chart and the program of a commit in this checkout's history.
set -euo pipefail
cd "$(dirname "$0")/.."
. build/packages.sh
. build/cache.sh

tools=dash,busybox,coreutils,sed,grep,util-linux,libc-bin

# usage: make_root DEBIAN ENVIRONMENT FOLDER: all files lie in FOLDER/usr. The environment may be empty.
make_root() {
    local folder
    bootstrap extract "$1" $tools "$3" || return 1
    for folder in "$3"/{bin,lib,lib64}; do
        [ -L "$folder" ] || [ ! -d "$folder" ] || cp -al "$folder" "$3/usr" || return 1
    done
    [ -z "$2" ] || { conda "$2" && cp -a "$cache/$2"/bin/valkey-* "$3/usr/bin" && cp -a "$cache/$2/lib" "$3/usr"; }
}

# usage: make_release COMMIT FOLDER: the release gets this SDK, and brings the runtime that it targets.
make_release() {
    mkdir -p "$2/source" && git archive "$1" | tar -x -C "$2/source" && cp global.json "$2/source" || return 1
    dotnet publish "$2/source/src/Operator" --output "$2/program" --self-contained --use-current-runtime \
        --disable-build-servers -p:PublishAot=false -p:RunAnalyzers=false || return 1
    mv "$2/source/charts/slotwise" "$2/chart" && rm -rf "$2/source"
}

for name; do
    if [[ $name == root-* ]] && [ "$(id -u)" -ne 0 ]; then
        echo "Only root can install $name, which comes from Debian's packages: run make test-cluster with sudo" >&2
        exit 1
    fi
    case $name in
        azurite) npm_package azurite ;;
        release-*) cached "$name" "$name" make_release "${name#release-}" ;;
        root-valkey-9) cached "$name" "$(pinned valkey-9) $tools" make_root debian-shell valkey-9 ;;
        root-*) cached "$name" "$(pinned "debian-${name#root-}") $tools" make_root "debian-${name#root-}" '' ;;
        *) conda "$name" ;;
    esac
    echo "$cache/$name"
done
