#!/bin/bash
# Makes the image and the chart from the files of a release, and publishes all. The registry gets both without a tag
# first, and then their signatures. So nobody finds the version before it is whole.
set -euo pipefail
. build/release/common.sh
find_tools
export_source

# Helm pushes only with a tag, so both pass through a registry in memory.
start_stage() {
    crane registry serve --address 127.0.0.1:0 > "$work/stage.log" 2>&1 &
    await 30 "the staging registry" grep 'serving on port' "$work/stage.log"
    stage=127.0.0.1:$(sed -n 's/.*serving on port //p' "$work/stage.log")
}

# The programs of the downloads take the place of the Dockerfile's first stage.
stage_image() {
    local architecture buildah=(buildah --root "$work/images" --runroot "$work/run" --storage-driver vfs)
    for architecture in amd64 arm64; do
        mkdir -p "$work/$architecture/program"
        tar -xzf "$files/slotwise-$version-linux-$architecture.tar.gz" -C "$work/$architecture/program" slotwise LICENSE
        quietly "the image cannot be built" "check that its base, or RUNTIME_IMAGE, can be pulled" \
            "${buildah[@]}" build --platform "linux/$architecture" --manifest slotwise \
            --build-context "build=$work/$architecture" ${RUNTIME_IMAGE:+--build-arg "RUNTIME_IMAGE=$RUNTIME_IMAGE"} \
            --label "org.opencontainers.image.version=$version" \
            --label "org.opencontainers.image.revision=$(git rev-parse HEAD)" \
            ${GH_REPO:+--label "org.opencontainers.image.source=https://github.com/$GH_REPO"} "$work/source" > /dev/null
    done
    "${buildah[@]}" manifest push --quiet --all --tls-verify=false slotwise "docker://$stage/slotwise:$version"
    image_digest=$(crane digest "$stage/slotwise:$version")
}

stage_chart() {
    local folder=$work/source/charts/slotwise
    sed -i "s|^  repository: .*|  repository: $image|" "$folder/values.yaml"
    printf 'annotations:\n  slotwise.dev/image-digest: %s\n' "$image_digest" >> "$folder/Chart.yaml"
    helm package "$folder" --destination "$files" > /dev/null
    quietly "the chart cannot be packed" "use Helm 3.13 or later" \
        helm push "$files/slotwise-$version.tgz" "oci://$stage/charts" --plain-http > /dev/null
    chart_digest=$(crane digest "$stage/charts/slotwise:$version")
}

sign() {
    quietly "signing has failed, and the version is not published" "try again" cosign "$1" --key "$key" --yes \
        --use-signing-config=false --new-bundle-format=false --tlog-upload=false "${@:2}"
}

finish_files() {
    sed -i "s|image: slotwise/slotwise:.*|image: $image:$version@$image_digest|" \
        "$work/source/config/manager/deployment.yaml"
    kubectl kustomize "$work/source/config" > "$files/install.yaml"
    cosign public-key --key "$key" > "$files/cosign.pub"
    (cd "$files" && sha256sum install.yaml slotwise*) > "$files/SHA256SUMS"
    sign sign-blob "$files/SHA256SUMS" > "$files/SHA256SUMS.sig"
}

upload() {
    quietly "REGISTRY=$registry refuses $2, and the version is not published" "$login_remedy" \
        crane copy "$1@$3" "$2@$3"
    sign sign --recursive "$2@$3"
}

draft() {
    # The draft of an attempt that has failed.
    [ "$(gh release view "v$version" --json isDraft --jq .isDraft 2> /dev/null)" != true ] ||
        gh release delete "v$version" --yes
    quietly "GH_REPO=$GH_REPO refuses the files, and the version is not published" "push the tag, and check GH_TOKEN" \
        gh release create "v$version" --draft --verify-tag --notes-file CHANGELOG.md "$files"/* > /dev/null
}

echo "==> The image and the chart"
start_stage
stage_image
stage_chart
finish_files

echo "==> Publishing"
upload "$stage/slotwise" "$image" "$image_digest"
upload "$stage/charts/slotwise" "$chart" "$chart_digest"
[ -z "${GH_REPO:-}" ] || draft
assert_unpublished ''

# The chart needs no tag of the image, so this one request publishes a version that works.
quietly "REGISTRY=$registry refuses the tag, and the version is not published" "try again" \
    crane tag "$chart@$chart_digest" "$version"
quietly "the chart is published, but the image lacks its tag" \
    "run crane tag $image@$image_digest $version${GH_REPO:+, and publish the draft}" \
    crane tag "$image@$image_digest" "$version"
[ -z "${GH_REPO:-}" ] || quietly "the chart is published, but the files are a draft" "publish that draft" \
    gh release edit "v$version" --draft=false

echo "Image: $image:$version@$image_digest"
echo "Chart: oci://$chart --version $version"
echo "Files: ${files#"$PWD"/}"
