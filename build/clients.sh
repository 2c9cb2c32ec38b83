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

# The versions that docs/clients.md names. go-redis is that of Debian; Jedis and Lettuce have theirs in a pom.xml.
redis_py=7.4.0 ioredis=6.2.0

bring_ioredis() {
    local folder=$cache/ioredis-$ioredis
    if [ ! -e "$folder/complete" ]; then
        have node npm && [ "$(node -p 'parseInt(process.versions.node)')" -ge 20 ] || conda nodejs nodejs
        echo "Installing ioredis"
        rm -rf "$folder"
        mkdir -p "$folder"
        npm install --silent --no-audit --no-fund --prefix "$folder" "ioredis@$ioredis"
        ln -s "$(command -v node)" "$folder/node"
        touch "$folder/complete"
    fi
    ln -s "$folder" "$built/ioredis"
}

build_go() {
    local folder=$cache/go-redis
    conda go go-nocgo
    if [ ! -e "$folder/complete" ]; then
        install_missing mmdebstrap:mmdebstrap /usr/share/keyrings/debian-archive-keyring.gpg:debian-archive-keyring
        echo "Bringing go-redis from Debian sid"
        rm -rf "$folder"
        if ! timeout 600 mmdebstrap --quiet --variant=extract --aptopt='Acquire::Check-Valid-Until "false"' --include=golang-github-redis-go-redis-dev sid "$folder" 2> "$folder.log"; then
            tail -n 20 "$folder.log" >&2
            echo "go-redis could not be had from Debian sid within 600 s; what mmdebstrap said stands above." >&2
            return 1
        fi
        mv "$folder.log" "$folder/complete"
    fi
    # Debian's libraries are a GOPATH, and Go finds a /v9 there only for a program that lies in one too.
    mkdir "$built/src"
    cp -r "$programs/go-redis" "$built/src"
    GO111MODULE=off CGO_ENABLED=0 GOPATH=$built:$folder/usr/share/gocode go build -o "$built/go-redis" go-redis
    GO111MODULE=off CGO_ENABLED=0 GOPATH=$built:$folder/usr/share/gocode \
        go build -o "$built/go-redis-defaults" go-redis/defaults
}

# Leaves Java's arguments in LIBRARY/arguments. Without that file the library's tests are skipped.
build_java() {
    local library=$1 variable=$2
    local folder=$built/$library jars=${!variable:-}
    install_missing javac:default-jdk-headless
    cp -r "$programs/$library" "$folder"
    if [ -z "$jars" ]; then
        install_missing mvn:maven
        if ! timeout 300 mvn --batch-mode --quiet --file "$folder" dependency:copy-dependencies > "$folder/log" 2>&1; then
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
conda "redis-py-$redis_py" "redis-py=$redis_py"
ln -s "$cache/redis-py-$redis_py" "$built/redis-py"
bring_ioredis
build_go
build_java jedis JEDIS_CLASSPATH
build_java lettuce LETTUCE_CLASSPATH
