#!/bin/bash
# Writes the image of a program to FILE, as `docker save` does. The program is native, or built for the .NET runtime.
#   image.sh IMAGE PROGRAM FILE
# Root on Debian or Ubuntu makes the base of packages. Everybody else needs Docker.
set -euo pipefail
cd "$(dirname "$0")/.."
. build/packages.sh
. build/cache.sh
image=$1 program=$2 file=$3
name=${program##*/}

# Snap's Docker has a /tmp of its own.
mkdir -p "$(dirname "$file")"
work=$(mktemp -d "$file.XXXXXX")
trap 'rm -rf "$work"' EXIT
mkdir "$work/program"
# Folders beside the program hold builds for other runtimes.
find "${program%/*}" -maxdepth 1 -type f -exec sh -c 'cp -p "$@" "$0"' "$work/program" {} +
chmod -R a+rX "$work/program"

if can_install; then
    . build/cluster/images.sh
    make_program_image "$image" "$work/program/$name" > "$file.new"
else
    cat > "$work/Dockerfile" <<DOCKERFILE
FROM $(pinned dotnet-image)
COPY program /program
ENV DOTNET_EnableDiagnostics=0
ENTRYPOINT ["dotnet", "/program/$name.dll"]
DOCKERFILE
    docker build --quiet --tag "$image" "$work" > /dev/null
    docker save --output "$file.new" "$image"
fi
mv "$file.new" "$file"
