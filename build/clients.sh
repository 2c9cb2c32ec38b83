#!/bin/bash
# Brings the client libraries that tests/EndToEnd/Clients uses into /var/cache/slotwise, and builds its Go and Java programs into dist/clients.
# redis-py and Go come from conda-forge, ioredis from npm, go-redis from Debian unstable,
# and Jedis and Lettuce from Maven Central.
#   JEDIS_CLASSPATH=JAR:JAR...     Jedis and what it needs, instead of Maven's
#   LETTUCE_CLASSPATH=JAR:JAR...   the same for Lettuce
set -euo pipefail
cd "$(dirname "$(realpath "$0")")/.."
. build/packages.sh
. build/cluster/programs.sh
programs=$PWD/tests/EndToEnd/Clients built=$PWD/dist/clients

bring_ioredis() {
    npm_package ioredis
    ln -sf "$cache/nodejs/bin/node" "$cache/ioredis/node"
    ln -s "$cache/ioredis" "$built/ioredis"
}

build_go() {
    local folder=$cache/debian-go-redis program
    conda go
    debian_files debian-go-redis
    # Debian's libraries are a GOPATH, and Go finds a /v9 there only for a program that lies in one too.
    mkdir "$built/src"
    cp -r "$programs/go-redis" "$built/src"
    for program in go-redis go-redis/defaults go-redis/start; do
        GO111MODULE=off CGO_ENABLED=0 GOPATH=$built:$folder/usr/share/gocode \
            go build -o "$built/${program/\//-}" $program
    done
}

# Leaves Java's arguments in LIBRARY/arguments. Without that file the library's tests are skipped.
build_java() {
    local library=$1 variable=$2
    local folder=$built/$library jars=${!variable:-}
    install_missing javac:default-jdk-headless
    cp -r "$programs/$library" "$folder"
    if [ -z "$jars" ]; then
        install_missing mvn:maven
        if ! timeout 300 mvn --batch-mode --quiet --file "$folder" "-Dlibrary.version=$(pinned "$library")" \
            dependency:copy-dependencies > "$folder/log" 2>&1; then
            echo "Maven could not bring $library (see $folder/log), so its tests are skipped." \
                "With jars of your own, say $variable=JAR:JAR..." >&2
            return
        fi
        jars=$(find "$folder/target/dependency" -name '*.jar' | paste -sd :)
    fi
    javac -cp "$jars" -d "$folder/target/classes" "$folder"/src/main/java/*.java
    echo "-cp \"$folder/target/classes:$jars\"" > "$folder/arguments"
}

rm -rf "$built"
mkdir -p "$built"
conda redis-py
ln -s "$cache/redis-py" "$built/redis-py"
bring_ioredis
build_go
build_java jedis JEDIS_CLASSPATH
build_java lettuce LETTUCE_CLASSPATH
