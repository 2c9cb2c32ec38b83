# Sourced by start.sh and probe.sh: how full the volume is.

# Sets $used, in percent, and $free, in KiB, of the space that is not reserved for root. Fails where df gives no answer.
look_at_volume() {
    room=$(df -Pk /data | { read -r _ && read -r _ _ _ free used _ && echo "$free ${used%\%}"; }) || return 1
    free=${room% *} used=${room#* }
    case $free$used in *[!0-9]*) return 1 ;; esac
}

# Reports how full the volume is at the end of the title of the server's process (proc-title-template). There the
# operator can read it, which may neither look into pods nor ask their kubelets. It reports only thresholds, and leaves
# one only well below it, so that a volume around 80 % does not change the title every ten seconds.
#
# Before that, the title has the stamp of the pod's credentials. It proves to the operator from which users and
# passwords this container would restart.
# usage: report_volume TITLE
report_volume() {
    case "$1" in
        *' volume 95% full') last=95 ;;
        *' volume 80% full') last=80 ;;
        '{title}'*) last=0 ;;
        *) return 0 ;;
    esac

    level=0
    if [ "$used" -ge 95 ] || { [ "$last" -eq 95 ] && [ "$used" -ge 92 ]; }; then
        level=95
    elif [ "$used" -ge 80 ] || { [ "$last" -ge 80 ] && [ "$used" -ge 75 ]; }; then
        level=80
    fi

    stamp=
    [ ! -e "$credentials/stamp" ] || read -r stamp < "$credentials/stamp" || true
    case "$1" in *"$stamp"*) [ "$level" -ne "$last" ] || return 0 ;; esac
    title=" {server-mode}${stamp:+ files $stamp}"
    [ "$level" -eq 0 ] || title="$title volume $level% full"
    set_title "$title"
}

# Sets the title, but restores a dismissal that arrived after the caller read it.
# usage: set_title TEXT_AFTER_THE_ADDRESS [SETTING]
set_title() {
    setting='CONFIG SET proc-title-template'
    case $(query_own "CONFIG GET proc-title-template$newline$setting '{title} {listen-addr}$1' ${2:-}") in
        *dismissed*) query_own "$setting 'dismissed {title}'" ;;
    esac
}
