#!/bin/bash
# Brings the stores that the tests of backups run on loopback: SeaweedFS, rclone and azurite.
set -euo pipefail
# shellcheck source=/dev/null
. "$(dirname "$0")/packages.sh"
# shellcheck source=/dev/null
. "$(dirname "$0")/cluster/programs.sh"

conda stores seaweedfs rclone 'nodejs>=22'
[ -x "${cache:?}/stores/bin/azurite-blob" ] ||
    timeout 600 npm install --global --prefix "$cache/stores" --ignore-scripts --no-fund --no-audit --loglevel error \
        azurite@3.37.0
