# Read by other scripts, after packages.sh: downloads what versions.txt names into the user's cache, once.
# The functions for conda-forge need no root, and also run in the bash 3.2 of macOS.
# shellcheck shell=bash

cache=${XDG_CACHE_HOME:-${HOME:-}/.cache}/slotwise
[ "$(id -u)" -ne 0 ] || cache=/var/cache/slotwise
pins=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)/versions.txt

have() {
    local program
    for program; do command -v "$program" > /dev/null || return 1; done
}

# usage: pinned NAME: the words that follow the name in versions.txt
pinned() {
    awk -v name="$1" '$1 == name { for (i = 2; i <= NF; i++) printf "%s%s", count++ ? " " : "", $i }
        END { print ""; exit !count }' "$pins" || { echo "build/versions.txt has no line for $1: add one" >&2; return 1; }
}

# usage: cached NAME RECIPE COMMAND...: the command fills the folder $cache/NAME, unless it has done so by that recipe.
# The folder becomes the command's last argument.
cached() {
    local folder=$cache/$1
    ! grep -qsxF -e "$2" "$folder/complete" || return 0
    mkdir -p "${folder%/*}" || return 1
    (
        # Test programs may ask at the same time. They do not run on macOS, which has no flock.
        ! have flock || flock --wait 900 4 || { echo "Waited 900 s for another make to fill $folder" >&2; exit 1; }
        ! grep -qsxF -e "$2" "$folder/complete" || exit 0
        echo "Installing $1" >&2
        rm -rf "$folder"
        if ! "${@:3}" "$folder" > "$folder.log" 2>&1 < /dev/null 4>&-; then
            tail -n 20 "$folder.log" >&2
            echo "$1 could not be installed; the whole log is $folder.log. Check the network, and try again." >&2
            exit 1
        fi
        rm "$folder.log"
        echo "$2" > "$folder/complete"
    ) 4> "$folder.lock"
}

# usage: conda NAME: an environment of conda-forge, whose programs then go before all others
conda() {
    local packages
    packages=$(pinned "$1") || return 1
    cached "$1" "$packages $(pinned libraries)" create_environment "$packages" || return 1
    export PATH=$cache/$1/bin:$PATH
}

# micromamba gives up a download that stalls.
create_environment() {
    local packages
    read -ra packages <<< "${1//=/==}"
    have micromamba || cached micromamba "$(pinned micromamba)" download_micromamba || return 1
    PATH=$PATH:$cache/micromamba/bin MAMBA_PINNED_PACKAGES=$(pinned libraries | sed 's/=/==/g; s/ /,/g') \
        micromamba create --yes --root-prefix "$cache/mamba" --prefix "$2" --override-channels --channel conda-forge \
        "${packages[@]}"
}

download_micromamba() {
    local platform
    platform=$(uname -sm | sed 's/Linux /linux-/; s/Darwin /osx-/; s/x86_64/64/')
    install_missing curl:curl bzip2:bzip2 || return 1
    [ ! -e /etc/debian_version ] || install_missing /etc/ssl/certs/ca-certificates.crt:ca-certificates || return 1
    mkdir -p "$1"
    curl --fail --silent --show-error --location --retry 3 --max-time 300 --output "$1/archive" \
        "https://micro.mamba.pm/api/micromamba/$platform/$(pinned micromamba)" &&
        tar -xjf "$1/archive" -C "$1" bin/micromamba && return
    echo "Install micromamba yourself (https://mamba.readthedocs.io), and put it on the PATH."
    return 1
}

# usage: npm_package NAME: its programs then lie in $cache/NAME/node_modules/.bin
npm_package() {
    local package
    package=$1@$(pinned "$1") && conda nodejs || return 1
    cached "$1" "$package" timeout 600 npm install --ignore-scripts --no-fund --no-audit "$package" --prefix
}

# usage: debian_files NAME [PACKAGE,...]: unpacks Debian's packages into $cache/NAME, and installs none. Needs root.
debian_files() { cached "$1" "$(pinned "$1") ${2:-}" bootstrap extract "$1" "${2:-}"; }

# usage: bootstrap VARIANT NAME MORE-PACKAGES TARGET
bootstrap() {
    local suite packages
    read -r suite packages <<< "$(pinned "$2")"
    install_missing mmdebstrap:mmdebstrap /usr/share/keyrings/debian-archive-keyring.gpg:debian-archive-keyring ||
        return 1
    # A mirror may be behind; what is signed is as good as it was.
    timeout 600 mmdebstrap --variant="$1" --aptopt='Acquire::Check-Valid-Until "false"' --dpkgopt=force-unsafe-io \
        --dpkgopt=path-exclude=/usr/share/{doc,man,locale}/'*' --include="$packages${3:+,$3}" "$suite" "$4" \
        ${MIRROR:+"$MIRROR"}
}
