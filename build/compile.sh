#!/bin/bash
# Builds a project or a solution, and says nothing unless that fails.
#   compile.sh PROJECT [OPTION...]
# The analyzers double the time of a build, so only make lint asks for them, by RunAnalyzers=true.
set -euo pipefail
cd "$(dirname "$0")/.."

if ! command -v dotnet > /dev/null; then
    echo "This needs the .NET 11 SDK on the PATH: https://dotnet.microsoft.com/download/dotnet/11.0" >&2
    exit 1
fi

# The compiler is faster with a heap that is collected seldom, and runs too briefly to gain from profiling itself.
export RunAnalyzers=${RunAnalyzers:-false} DOTNET_GCgen0size=0x10000000 DOTNET_TieredPGO=0
exec dotnet msbuild "$@" -restore -nologo -v:quiet -tl:off -p:Configuration="${CONFIGURATION:-Release}"
