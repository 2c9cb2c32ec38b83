#!/bin/bash
# Runs a command with only the processor time that nobody else wants, and ends it when this script's parent ends.
# usage: [NICENESS=19] idly.sh COMMAND...
set -eu

# Linux shares the processors among sessions and control groups first, so a low priority needs a session of its own.
if [ "${1:-}" != --in-session ]; then
    exec setsid --wait setpriv --pdeathsig TERM "$0" --in-session "$@"
fi
shift
{ echo "${NICENESS:-19}" > /proc/self/autogroup; } 2> /dev/null || true
exec chrt --idle 0 "$@"
