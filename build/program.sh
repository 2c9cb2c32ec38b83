#!/bin/bash
# Compiles slotwise to one native file for Linux. It needs the C library, and OpenSSL for TLS.
# usage: program.sh DIRECTORY [amd64|arm64 [SYSROOT]]
set -euo pipefail
directory=$(realpath -m "$1")
cd "$(dirname "$0")/.."
. build/packages.sh

here=$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')
architecture=${2:-$here}
case $architecture in
    amd64) runtime=linux-x64 system=x86_64-linux-gnu ;;
    arm64) runtime=linux-arm64 system=aarch64-linux-gnu ;;
    *) echo "$architecture: the architecture must be amd64 or arm64" >&2; exit 1 ;;
esac
if [ "$architecture" = "$here" ]; then
    install_missing gcc:gcc objcopy:binutils /usr/include/stdio.h:libc6-dev
    linker=gcc objcopy=objcopy
else
    # Only clang takes the option by which the SDK names another architecture. It links with the libraries of gcc.
    install_missing clang:clang "$system-gcc:gcc-${system/_/-}" "/usr/$system/include/stdio.h:libc6-dev-$architecture-cross"
    linker=clang objcopy=$system-objcopy
fi
if [ -n "${3:-}" ]; then
    # gcc would take this machine's libraries first.
    install_missing clang:clang
    linker=clang
    export SysRoot=$3
fi

built=$(mktemp -d)
trap 'rm -rf "$built"' EXIT
# The SDK does not link again when only the libraries are others.
[ -z "${3:-}" ] || rm -f src/Operator/bin/Release/*/$runtime/native/slotwise
RunAnalyzers=false DOTNET_TieredPGO=0 dotnet publish src/Operator/Operator.csproj --configuration Release --runtime $runtime --output "$built" --nologo -v quiet \
    -p:CppCompilerAndLinker=$linker -p:ObjCopyName=$objcopy -p:NativeDebugSymbols=false > "$built/log" || { cat "$built/log" >&2; exit 1; }
install -D -m 755 "$built/slotwise" "$directory/slotwise"
install -m 644 LICENSE "$directory/"
