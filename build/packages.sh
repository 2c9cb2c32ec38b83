# Read by other scripts: installs Debian packages that are missing.

can_install() { [ "$(id -u)" -eq 0 ] && command -v apt-get > /dev/null; }

# usage: install_missing COMMAND:PACKAGE... ; a path in place of COMMAND stands for a file that the package brings
install_missing() {
    local need packages=() policy=/usr/sbin/policy-rc.d made='' code=0
    for need; do
        command -v "${need%%:*}" > /dev/null || compgen -G "${need%%:*}" > /dev/null || packages+=("${need##*:}")
    done
    [ ${#packages[@]} -gt 0 ] || return 0
    if ! can_install; then
        echo "Missing: ${packages[*]} (Debian's names). Install them, then try again." >&2
        return 1
    fi

    echo "Installing ${packages[*]}"
    # Debian starts a server when it is installed. Nobody asked for a Redis on port 6379. One of ours that is there already is from a run that was killed.
    if [ ! -e $policy ] || grep -q '^# slotwise' $policy; then
        printf '#!/bin/sh\n# slotwise removes this when its packages are installed\nexit 101\n' > $policy
        chmod +x $policy
        made=yes
    fi
    apt_get update && apt_get install -y --no-install-recommends "${packages[@]}" || code=1
    [ -z "$made" ] || rm -f $policy
    return $code
}

# apt-get, quiet when all is well. It waits for another one to end, as on a machine that has just booted.
apt_get() {
    local log code=0 until=$((SECONDS + 300)) told=''
    log=$(mktemp)
    until DEBIAN_FRONTEND=noninteractive RUNLEVEL=1 LC_ALL=C apt-get -q "$@" > "$log" 2>&1; do
        if ! grep -q 'Could not get lock' "$log" || [ $SECONDS -ge $until ]; then
            cat "$log" >&2
            echo "apt-get $* failed; what it said stands above." >&2
            code=1
            break
        fi
        [ -n "$told" ] || echo "Waiting for another apt-get to end, for at most 300 s"
        told=yes
        sleep 2
    done
    rm -f "$log"
    return $code
}
