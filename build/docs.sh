#!/bin/bash
# Builds the manual's site into dist/site. A broken link fails the build.
#   SOURCE_URL=URL   where links to files outside of docs lead; by default, to this checkout
set -euo pipefail
cd "$(dirname "$0")/.."
. build/packages.sh
. build/cache.sh
conda mkdocs

rm -rf dist/manual
mkdir -p dist
cp -r docs dist/manual

# usage: link_to_source PAGE PREFIX: checks and rewrites the links that the prefix leads out of docs
link_to_source() {
    local text target start="]($2"
    text=$(< "$1")
    while read -r target; do
        [ -e "${target#"$start"}" ] || { echo "docs/${1#dist/manual/}: there is no ${target#"$start"}" >&2; exit 1; }
    done < <(grep -o "${start//./\\.}[^)#]*" "$1")
    printf '%s\n' "${text//"$start"/](${SOURCE_URL:-file://${PWD// /%20}}/}" > "$1"
}

for page in dist/manual/*.md; do link_to_source "$page" ../; done
for page in dist/manual/*/*.md; do link_to_source "$page" ../../; done
NO_MKDOCS_2_WARNING=1 mkdocs build
echo "To read it, run: $(command -v python) -m http.server --bind 127.0.0.1 --directory dist/site"
