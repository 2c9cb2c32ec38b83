# Read by other scripts: the machine's images. All clusters start with them. Those of the tests are made of pinned
# packages, so that they are the same everywhere. Others are pulled, and with PULL=yes all that a registry has.
# They are kept in a containerd of their own, whose files every node gets by hard links.

store=${STORE:-$cache/images}

# The function that writes an image of packages, with its arguments.
recipe_of() {
    case $1 in
        "$pause") echo make_pause ;;
        "$exporter") echo make_exporter ;;
        redis:7.0) echo make_debian_image redis-7.0 ;;
        redis:7.0-alpine) echo make_alpine_image ;;
        redis:8.0) echo make_debian_image redis-8.0 ;;
        redis:7.[24] | redis:8.[68]) echo make_conda_image "${1/:/-}" ;;
        valkey/valkey:8.1) echo make_debian_image valkey-8.1 ;;
        valkey/valkey:9.0) echo make_conda_image valkey-9.0 ;;
        valkey/valkey:9 | valkey/valkey:9.1) echo make_conda_image valkey-9 ;;
        localhost/modules/redis:8.8) echo make_module_image redis-8.8 ;;
        localhost/modules/valkey-bundle:9.1) echo make_module_image valkey-9 ;;
        *) return 1 ;;
    esac
}

# Changes with all that those images are made of.
recipes_sum() { cat "$pins" "${BASH_SOURCE[0]%/*}"/{images.sh,alpine.sh,module.c} | cksum; }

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
    local name note missing=()
    for name; do
        note=$store/names/$(whole_name "$name")
        [ ! -s "$note" ] || [ "$(cat "$note")" = "$(recipes_sum)" ] || rm "$note"
        [ -z "${REFRESH:-}" ] && [ -e "$note" ] || missing+=("$name")
    done
    [ ${#missing[@]} -eq 0 ] || with_store get_images "${missing[@]}"
}

get_images() {
    local name recipe
    for name; do
        recipe=$(recipe_of "$name")
        if [[ -z $recipe || -n ${PULL:-} && $name != localhost/* ]] && pull "$name"; then
            echo "Pulled $name"
            note_image "$name"
        elif [ -n "$recipe" ]; then
            echo "Making the image $name of packages"
            $recipe | import_image "$name" && recipes_sum > "$store/names/$(whole_name "$name")"
        else
            tail -n 1 "$store/pull.log" >&2
            echo "$name can neither be pulled nor made of packages, which have redis:7.0, 7.0-alpine, 7.2, 7.4, 8.0," \
                "8.6 and 8.8, valkey/valkey:8.1, 9.0 and 9.1, and $exporter" >&2
            return 1
        fi || return 1
    done
}

pull() {
    timeout 300 ctr --address "$store/run/containerd.sock" --namespace k8s.io images pull "$(whole_name "$1")" \
        > "$store/pull.log" 2>&1
}

note_image() { mkdir -p "$(dirname "$store/names/$(whole_name "$1")")" && : > "$store/names/$(whole_name "$1")"; }

import_image() { images import - > /dev/null && note_image "$1"; }

# A pod's first container only has to be there.
pause=slotwise/pause:1
make_pause() {
    local root
    root=$(mktemp -d)
    tar -C "$cache/debian-containerd/bin" -cf "$root/layer.tar" busybox
    archive "$pause" '"Entrypoint":["/busybox","sleep","2147483647"]' "$root/layer.tar"
    rm -r "$root"
}

# The default of spec.metrics.image. Like the real one, it starts /redis_exporter.
exporter=quay.io/oliver006/redis_exporter:v1.88.0
make_exporter() {
    local directory
    make_libraries && debian_files debian-exporter || return 1
    directory=$(mktemp -d)
    cp "$cache/debian-exporter/usr/bin/prometheus-redis-exporter" "$directory/redis_exporter"
    tar -C "$directory" --mode=755 -cf "$directory/program.tar" redis_exporter
    archive "$exporter" '"Entrypoint":["/redis_exporter"],"User":"59000:59000"' "$libraries" "$directory/program.tar"
    rm -r "$directory"
}

# usage: debian_layer NAME: a small Debian with the packages of that name, in $cache/layers/NAME/layer.tar
debian_layer() { cached "layers/$1" "$(pinned "$1")${REFRESH:+ $$}" write_debian_layer "$1"; }
write_debian_layer() { mkdir "$2" && bootstrap essential "$1" '' "$2/layer.tar"; }

# usage: make_debian_image SERVER, such as redis-7.0
make_debian_image() {
    debian_layer "debian-$1" &&
        archive "$name" "\"Cmd\":[\"${1%-*}-server\"],\"WorkingDir\":\"/data\"" "$cache/layers/debian-$1/layer.tar"
}

# usage: make_conda_image ENVIRONMENT [CONFIG LAYER]: its server in /usr/local, over Debian's shell and tools
make_conda_image() {
    local directory
    conda "$1" && debian_layer debian-shell || return 1
    directory=$(mktemp -d)
    (cd "$cache/$1" && tar --transform 's,^,usr/local/,S' -cf "$directory/server.tar" "bin/${1%-*}"-* lib)
    archive "$name" "${2:+$2,}\"Cmd\":[\"${1%-*}-server\"],\"WorkingDir\":\"/data\"" \
        "$cache/layers/debian-shell/layer.tar" "$directory/server.tar" "${@:3}"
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
    else
        server=valkey-server modules=/usr/lib/valkey entrypoint=bundle-docker-entrypoint.sh
    fi
    compile() { gcc -shared -fPIC "$(dirname "${BASH_SOURCE[0]}")/module.c" -o "$root$1" "${@:2}" || exit 1; }
    mkdir -p "$root$modules"
    compile "$modules/tally.so" -DNAME='"tally"' -DTYPE='"tally-cnt"'
    compile "$modules/search.so" -DNAME='"search"' -DTYPE='"search-ix"'
    compile /opt/timeseries.so -DNAME='"timeseries"' -DTYPE='"TSDB-TYPE"'
    compile /opt/traps.so -DNAME='"traps"' -DTYPE='"traps-cnt"' -DTRAPS
    compile /opt/foreign.so -DNAME='"foreign"' -DTYPE='"foreign-t"' -DENTRY=OtherModule_OnLoad
    cat > "$root/usr/local/bin/$entrypoint" <<T
#!/bin/sh
[ "\$1" != $server ] || for module in $modules/*.so; do set -- "\$@" --loadmodule "\$module"; done
exec "\$@"
T
    tar -C "$root" --mode=755 -cf "$directory/modules.tar" opt usr
    make_conda_image "$1" "\"Entrypoint\":[\"$entrypoint\"]" "$directory/modules.tar"
)

# What programs need that were built here: the lowest layer of their images, made once.
libraries=$cache/layers/debian-libraries/layer.tar
make_libraries() { cached layers/debian-libraries "$(pinned debian-libraries)" write_libraries; }
write_libraries() {
    mkdir "$1" && bootstrap extract debian-libraries '' "$libraries" || return 1
    # The package joins its roots into this file only when it is installed.
    local roots=./etc/ssl/certs/ca-certificates.crt
    tar -xOf "$libraries" --wildcards './usr/share/ca-certificates/*.crt' | install -D -m 644 /dev/stdin "$1/$roots" &&
        tar -rf "$libraries" -C "$1" "$roots"
}

# A program of this machine and all that lies beside it, over libraries, and over this machine's .NET if it needs that. It runs without rights.
# usage: make_program_image IMAGE FILE
make_program_image() {
    local directory layers dotnet
    directory=$(mktemp -d)
    make_libraries || { rm -r "$directory"; return 1; }
    layers=("$libraries" "$directory/program.tar")
    tar -C "$(dirname "$2")" --transform 's,^\.,program,' --sort=name --mtime=@0 --owner=0 --group=0 -cf "${layers[1]}" .
    if [ -e "$2.runtimeconfig.json" ] && [ ! -e "$(dirname "$2")/libcoreclr.so" ]; then
        dotnet=$(dirname "$(realpath "$(command -v dotnet)")")
        layers=("$libraries" "$directory/dotnet.tar" "$directory/program.tar")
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
        sum=$(openssl sha256 -r < "$layer" | cut -d ' ' -f 1)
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
