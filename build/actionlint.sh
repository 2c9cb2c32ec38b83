#!/bin/bash
# Checks the workflows, and the shell commands in them.
set -euo pipefail
cd "$(dirname "$0")/.."
. build/packages.sh
. build/cluster/programs.sh

have actionlint || conda actionlint actionlint
actionlint .github/workflows/*.yml
