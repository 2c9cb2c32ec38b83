# Read by other scripts: tells the user what a script waits for. Also runs in the bash 3.2 of macOS.
# shellcheck shell=bash

step() { printf '\n==> %s\n' "$*"; }

# usage: narrate WHAT COMMAND...: runs the command in this shell, and prints "still WHAT" every PULSE=10 seconds
narrate() {
    local code=0 pulse start=$SECONDS
    (
        told=$SECONDS
        while kill -0 $$ 2> /dev/null; do
            if [ $((SECONDS - told)) -ge "${PULSE:-10}" ]; then
                echo "    still $1 ($((SECONDS - start)) s)"
                told=$SECONDS
            fi
            sleep 1 > /dev/null 2>&1
        done
    ) >&2 &
    pulse=$!
    "${@:2}" || code=$?
    # Another signal could reach the subshell while it still has the traps of this script.
    { kill -KILL $pulse && wait $pulse; } 2> /dev/null || true
    return $code
}

# usage: detach COMMAND...: starts the command in a process group of its own, whose id is then in $!
detach() {
    set -m
    "$@" < /dev/null &
    set +m
}

# usage: stop ID: ends a detached command with all that it has started
stop() { { kill -- "-$1" && wait "$1"; } 2> /dev/null || true; }
