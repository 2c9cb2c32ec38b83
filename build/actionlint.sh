#!/bin/bash
# Checks the workflows, and the shell commands in them.
set -euo pipefail
cd "$(dirname "$0")/.."
. build/packages.sh
. build/cache.sh

conda linters
actionlint .github/workflows/*.yml
