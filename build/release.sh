#!/bin/bash
# Builds, signs and publishes the commit HEAD. CONTRIBUTING.md lists the variables.
set -euo pipefail
cd "$(dirname "$0")/.."

build/release/check.sh
build/release/files.sh
build/release/publish.sh
