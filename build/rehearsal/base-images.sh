# Read by steps.sh: stand-ins for the Dockerfile's base images, from Debian's packages and this machine's SDK.
# shellcheck shell=bash disable=SC2154

# usage: push_runtime_image NAME: libraries and time zones without a shell, for both architectures
push_runtime_image() {
    local architecture container
    for architecture in amd64 arm64; do
        mmdebstrap --quiet --variant=extract --architectures=$architecture \
            --include=libc6,libgcc-s1,libssl3,tzdata bookworm "$work/runtime-$architecture.tar"
        container=$(buildah from scratch)
        buildah add --quiet "$container" "$work/runtime-$architecture.tar" /
        buildah config --arch $architecture --env APP_UID=1654 "$container"
        buildah commit --quiet --rm --manifest runtime "$container" > /dev/null
    done
    buildah manifest push --quiet --all --tls-verify=false runtime "docker://$1"
}

# usage: make_sdk_image NAME: like Microsoft's, it has apt-get and no C compiler
make_sdk_image() {
    local container roots=/etc/ssl/certs/ca-certificates.crt
    mmdebstrap --quiet --variant=apt --include=libssl3,libicu72,ca-certificates bookworm "$work/sdk.tar"
    container=$(buildah from scratch)
    buildah add --quiet "$container" "$work/sdk.tar" /
    buildah copy --quiet "$container" "$(dirname "$(realpath "$(command -v dotnet)")")" /usr/share/dotnet

    # The build trusts what this machine trusts.
    buildah copy --quiet "$container" $roots $roots
    buildah config --env PATH=/usr/share/dotnet:/usr/sbin:/usr/bin:/sbin:/bin --env DOTNET_CLI_TELEMETRY_OPTOUT=1 \
        --env NUGET_CERT_REVOCATION_MODE=offline "$container"
    buildah commit --quiet --rm "$container" "$1" > /dev/null
}
