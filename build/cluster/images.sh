# Read by other scripts: the machine's images. All clusters start with them; they are pulled where a registry answers, else made of Debian packages.
# They are kept in a containerd of their own, whose files every node gets by hard links.

store=${STORE:-$cache/images}

# Image, suite and package of Debian.
debian_image() {
    case $1 in
        redis:7.0) echo bookworm redis-server ;;
        redis:8.0) echo trixie redis-server ;;
        valkey/valkey:8.1) echo trixie valkey-server ;;
        valkey/valkey:9 | valkey/valkey:9.1) echo sid valkey-server ;;
        *) return 1 ;;
    esac
}

# The whole name of an image, as containerd keeps it.
whole_name() {
    case $1 in
        *.*/* | *:*/* | localhost/*) echo "$1" ;;
        */*) echo "docker.io/$1" ;;
        *) echo "docker.io/library/$1" ;;
    esac
}

images() { ctr --address "$store/run/containerd.sock" --namespace k8s.io images "$@"; }

# Runs a command while the store's containerd runs and nobody else uses it.
with_store() (
    mkdir -p "$store"
    exec 8> "$store/lock"
    flock --wait 600 8 || { echo "$store is in use since 600 s by another make" >&2; exit 1; }
    cat > "$store/config.toml" <<T
version = 2
root = "$store/root"
state = "$store/run"
disabled_plugins = ["io.containerd.grpc.v1.cri"]
[grpc]
  address = "$store/run/containerd.sock"
T
    unshare --mount setpriv --pdeathsig KILL containerd --config "$store/config.toml" > "$store/log" 2>&1 8>&- < /dev/null &
    containerd=$!
    trap 'kill $containerd; wait $containerd 2> /dev/null' EXIT   # before the lock is free
    await 30 "the image store's containerd to answer; its log is $store/log" images list || exit 1
    "$@"
)

# usage: provide_images IMAGE...: gets those that the store lacks, or all with REFRESH=yes
provide_images() {
    local name missing=()
    for name; do
        [[ $name != localhost/modules/* || $store/names/$name -nt ${BASH_SOURCE[0]%/*}/module.c ]] \
            || rm -f "$store/names/$name"
        [ -z "${REFRESH:-}" ] && [ -e "$store/names/$(whole_name "$name")" ] || missing+=("$name")
    done
    [ ${#missing[@]} -eq 0 ] || with_store get_images "${missing[@]}"
}

get_images() {
    local name suite package
    for name; do
        if [ "$name" = "$pause" ]; then
            make_pause | import_image "$name"
        elif [[ $name == localhost/modules/* ]]; then
            echo "Making $name with the tests' own modules"
            make_module_image | import_image "$name"
        elif timeout 300 ctr --address "$store/run/containerd.sock" --namespace k8s.io images pull "$(whole_name "$name")" > "$store/pull.log" 2>&1; then
            echo "Pulled $name"
            note_image "$name"
        elif read -r suite package < <(debian_image "$name"); then
            echo "Making $name from Debian's packages, as no registry has it for us"
            make_debian_image "$suite" "$package" | import_image "$name"
        elif [ "$name" = redis:8.8 ]; then
            echo "Making $name from conda-forge's packages, as no registry has it for us"
            conda redis-8.8 redis-server=8.8 && make_conda_image redis-8.8 | import_image "$name"
        elif [ "$name" = redis:7.0-alpine ]; then
            echo "Making $name from Debian's source and musl, as no registry has it for us"
            make_alpine_image | import_image "$name"
        elif [ "$name" = "$exporter" ]; then
            echo "Making $name from Debian's older version, as no registry has it for us"
            make_exporter | import_image "$name"
        else
            tail -n 1 "$store/pull.log" >&2
            echo "$name can neither be pulled nor made of packages, which have redis:7.0, redis:7.0-alpine, redis:8.0, redis:8.8, valkey/valkey:8.1, valkey/valkey:9 and $exporter" >&2
            return 1
        fi || return 1
    done
}

note_image() { mkdir -p "$(dirname "$store/names/$(whole_name "$1")")" && touch "$store/names/$(whole_name "$1")"; }

import_image() { images import - > /dev/null && note_image "$1"; }

# A pod's first container only has to be there.
pause=slotwise/pause:1
make_pause() {
    local root
    root=$(mktemp -d)
    mmdebstrap --quiet --variant=extract --include=busybox-static bookworm - 2> "$store/mmdebstrap.log" | tar -x -C "$root" --wildcards --strip-components=2 './bin/busybox' || { tail -n 5 "$store/mmdebstrap.log" >&2; return 1; }
    tar -C "$root" -cf "$root/layer.tar" busybox
    archive "$pause" '"Entrypoint":["/busybox","sleep","2147483647"]' "$root/layer.tar"
    rm -r "$root"
}

# The default of spec.metrics.image. Like the real one, it starts /redis_exporter.
exporter=quay.io/oliver006/redis_exporter:v1.88.0
make_exporter() {
    local directory
    directory=$(mktemp -d)
    make_libraries && mmdebstrap --quiet --variant=extract --aptopt='Acquire::Check-Valid-Until "false"' --include=prometheus-redis-exporter bookworm "$directory/all.tar" ${MIRROR:+"$MIRROR"} 2> "$store/mmdebstrap.log" \
        || { tail -n 5 "$store/mmdebstrap.log" >&2; rm -r "$directory"; return 1; }
    tar -xOf "$directory/all.tar" ./usr/bin/prometheus-redis-exporter > "$directory/redis_exporter"
    tar -C "$directory" --mode=755 -cf "$directory/program.tar" redis_exporter
    archive "$exporter" '"Entrypoint":["/redis_exporter"],"User":"59000:59000"' "$libraries" "$directory/program.tar"
    rm -r "$directory"
}

# usage: make_debian_layer SUITE PACKAGE FILE
make_debian_layer() {
    # A mirror may be behind; what is signed is as good as it was.
    mmdebstrap --quiet --variant=essential --aptopt='Acquire::Check-Valid-Until "false"' --dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/man/*' \
        --dpkgopt='path-exclude=/usr/share/locale/*' --include="$2" "$1" "$3" ${MIRROR:+"$MIRROR"} 2> "$store/mmdebstrap.log" || { tail -n 5 "$store/mmdebstrap.log" >&2; return 1; }
}

make_debian_image() {
    local directory
    directory=$(mktemp -d)
    make_debian_layer "$1" "$2" "$directory/layer.tar" || { rm -r "$directory"; return 1; }
    archive "$name" "\"Cmd\":[\"$2\"],\"WorkingDir\":\"/data\"" "$directory/layer.tar"
    rm -r "$directory"
}

# usage: make_conda_image ENVIRONMENT: its redis-server in /usr/local, over Debian's shell and tools
make_conda_image() {
    local directory
    directory=$(mktemp -d)
    make_debian_layer bookworm dash "$directory/layer.tar" || { rm -r "$directory"; return 1; }
    tar -C "$cache/$1" --transform 's,^,usr/local/,S' -cf "$directory/server.tar" bin lib
    archive "$name" '"Cmd":["redis-server"],"WorkingDir":"/data"' "$directory/layer.tar" "$directory/server.tar"
    rm -r "$directory"
}

make_alpine_image() {
    local directory
    directory=$(mktemp -d)
    "$(dirname "${BASH_SOURCE[0]}")/alpine.sh" "$directory/layer.tar" >&2 || { rm -r "$directory"; return 1; }
    archive "$name" '"Cmd":["redis-server"],"WorkingDir":"/data"' "$directory/layer.tar"
    rm -r "$directory"
}

# localhost/modules/redis:8.8 and localhost/modules/valkey-bundle:9.1 have modules where the official images have
# theirs, and like those an entrypoint that loads them. /opt/foreign.so is a module for another server.
make_module_image() (
    directory=$(mktemp -d)
    trap 'rm -r "$directory"' EXIT
    root=$directory/root
    mkdir -p "$root/usr/local/bin" "$root/opt"
    if [[ $name == */redis:* ]]; then
        server=redis-server modules=/usr/local/lib/redis/modules entrypoint=docker-entrypoint.sh
        conda redis-8.8 redis-server=8.8 >&2 && cp -a "$cache"/redis-8.8/{bin,lib} "$root/usr/local" || exit 1
        make_debian_layer bookworm dash "$directory/layer.tar" || exit 1
    else
        server=valkey-server modules=/usr/lib/valkey entrypoint=bundle-docker-entrypoint.sh
        make_debian_layer sid valkey-server "$directory/layer.tar" || exit 1
    fi
    compile() { gcc -shared -fPIC "$(dirname "${BASH_SOURCE[0]}")/module.c" -o "$root$1" "${@:2}" || exit 1; }
    mkdir -p "$root$modules"
    compile "$modules/tally.so" -DNAME='"tally"' -DTYPE='"tally-cnt"'
    compile "$modules/search.so" -DNAME='"search"' -DTYPE='"search-ix"'
    compile /opt/foreign.so -DNAME='"foreign"' -DTYPE='"foreign-t"' -DENTRY=OtherModule_OnLoad
    cat > "$root/usr/local/bin/$entrypoint" <<T
#!/bin/sh
[ "\$1" != $server ] || for module in $modules/*.so; do set -- "\$@" --loadmodule "\$module"; done
exec "\$@"
T
    tar -C "$root" --mode=755 -cf "$directory/modules.tar" opt usr
    archive "$name" "\"Entrypoint\":[\"$entrypoint\"],\"Cmd\":[\"$server\"],\"WorkingDir\":\"/data\"" \
        "$directory/layer.tar" "$directory/modules.tar"
)

# What programs need that were built here: the lowest layer of their images, made once.
libraries=$cache/layers/libraries-zones-and-roots.tar
make_libraries() {
    [ ! -e "$libraries" ] || return 0
    mkdir -p "$(dirname "$libraries")"
    mmdebstrap --quiet --variant=extract --include=libc6,libgcc-s1,libstdc++6,libssl3,zlib1g,ca-certificates,tzdata bookworm - > "$libraries.new" || return 1
    # The package joins its roots into this file only when it is installed.
    local roots=./etc/ssl/certs/ca-certificates.crt
    tar -xOf "$libraries.new" --wildcards './usr/share/ca-certificates/*.crt' |
        install -D -m 644 /dev/stdin "$libraries.d/$roots" &&
        tar -rf "$libraries.new" -C "$libraries.d" "$roots" && rm -r "$libraries.d" && mv "$libraries.new" "$libraries"
}

# A program of this machine and all that lies beside it, over libraries, and over this machine's .NET if it needs that. It runs without rights.
# usage: make_program_image IMAGE FILE
make_program_image() {
    local directory layers dotnet
    directory=$(mktemp -d)
    make_libraries || { rm -r "$directory"; return 1; }
    layers=("$libraries" "$directory/program.tar")
    tar -C "$(dirname "$2")" --transform 's,^\.,program,' --owner=0 --group=0 -cf "${layers[1]}" .
    if [ -e "$2.runtimeconfig.json" ] && [ ! -e "$(dirname "$2")/libcoreclr.so" ]; then
        dotnet=$(dirname "$(realpath "$(command -v dotnet)")")
        layers+=("$directory/dotnet.tar")
        tar -C "$dotnet" --transform 's,^,usr/share/dotnet/,' --owner=0 --group=0 -cf "$directory/dotnet.tar" dotnet host shared
    fi
    archive "$1" "\"Entrypoint\":[\"/program/$(basename "$2")\"],\"User\":\"65532\",\"Env\":[\"PATH=/usr/bin:/bin\",\"DOTNET_ROOT=/usr/share/dotnet\",\"DOTNET_EnableDiagnostics=0\",\"DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=true\"]" "${layers[@]}"
    rm -r "$directory"
}

# usage: archive IMAGE CONFIG LAYER.tar...: an image as docker save writes it, on standard output; CONFIG holds fields of its config
archive() {
    local name=$1 config=$2 layer sum sums=() layers=() directory
    shift 2
    directory=$(mktemp -d)
    for layer; do
        sum=$(sha256sum < "$layer" | cut -d ' ' -f 1)
        ln -s "$(realpath "$layer")" "$directory/$sum.tar"
        sums+=("\"sha256:$sum\"")
        layers+=("\"$sum.tar\"")
    done
    join() { local IFS=,; echo "$*"; }
    printf '{"architecture":"%s","os":"linux","config":{%s},"rootfs":{"type":"layers","diff_ids":[%s]}}' "$(dpkg --print-architecture)" "$config" "$(join "${sums[@]}")" > "$directory/config.json"
    printf '[{"Config":"config.json","RepoTags":["%s"],"Layers":[%s]}]' "$(whole_name "$name")" "$(join "${layers[@]}")" > "$directory/manifest.json"
    tar -C "$directory" --dereference -c manifest.json config.json $(printf '%s\n' "${layers[@]}" | tr -d '"')
    rm -r "$directory"
}

# usage: give_images DIRECTORY: the images as the root directory of a node's containerd. Files are shared, as nobody writes to them; databases are copied.
give_images() (
    exec 8> "$store/lock"
    flock --shared --wait 600 8
    cp -al "$store/root" "$1" 2> /dev/null || { rm -rf "$1"; cp -a "$store/root" "$1"; }
    find "$1" -name '*.db' -exec cp --remove-destination {} {}.copy \; -exec mv {}.copy {} \;
)
