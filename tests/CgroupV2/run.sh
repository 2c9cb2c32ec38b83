#!/bin/bash
# Boots Debian's kernel under QEMU, and tests the memory watch of start.sh under cgroup v2. Needs root.
#   run.sh [CASE...]   runs these cases of cases.sh, or all tests
#   run.sh serve       runs a pod for SERVE_SECONDS (600), and forwards 127.0.0.1:PORT (16379) to its server
# RELEASE=COMMIT tests the scripts of that commit. LIMIT_MIB is the container's memory limit (256).
set -euo pipefail
cd "$(dirname "$0")/../.."

# shellcheck source=/dev/null
. build/packages.sh
. build/cache.sh
install_missing qemu-system-x86_64:qemu-system-x86 mke2fs:e2fsprogs
debian_files debian-guest

limit_mib=${LIMIT_MIB:-256}
serve_seconds=${SERVE_SECONDS:-600}
log=dist/tests/cgroup-v2/console-$$.log
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

root=$work/root
config=$root/etc/slotwise/config
credentials=$root/etc/slotwise/credentials
cp -a "$cache/debian-guest" "$root"
mkdir -p "${log%/*}" "$config" "$credentials" "$root"/{data,proc,run,sys,test}
cp tests/CgroupV2/{guest,cases}.sh "$root/test"
if [ -n "${RELEASE:-}" ]; then
    git archive "$RELEASE:src/Reconcilers/Scripts" | tar -x -C "$config"
else
    cp src/Reconcilers/Scripts/*.sh "$config"
fi

# Prints a file that the operator generates, from the golden manifest of a plain cluster.
generated() {
    sed -n "/^  $1: |/,/^ \{0,2\}[^ ]/s/^    //p" tests/Reconcilers.Tests/Golden/plain.yaml
}
generated shard.sh > "$config/shard.sh"
generated redis.conf > "$config/redis.conf"
printf '%s\n' "maxmemory $((limit_mib * 3 / 4))mb" "maxmemory-clients $((limit_mib / 12))mb" \
    'enable-debug-command yes' >> "$config/redis.conf"
password_hash=$(printf password | sha256sum)
generated users.acl | sed "s/#[0-9a-f]*/#${password_hash%% *}/" > "$credentials/users.acl"
echo password | tee "$credentials/operator-password" > "$credentials/replication-password"
printf '%s\n' "cases='$*'" "limit_mib=$limit_mib" "serve_seconds=$serve_seconds" > "$root/test/settings"
mke2fs -q -t ext4 -d "$root" "$work/disk" 4G > /dev/null

network=(-nic none)
seconds=1200
if [[ $* == serve || $* == *_with_guard ]]; then
    network=(-nic "user,model=virtio-net-pci,restrict=on,hostfwd=tcp:127.0.0.1:${PORT:-16379}-:6379")
fi
[ "$*" != serve ] || seconds=$((serve_seconds + 120))

# The kernel has the drivers for NVMe and ext4 built in, so it needs no initramfs.
timeout --foreground "$seconds" qemu-system-x86_64 -accel tcg -smp 2 -m $((limit_mib + 1792)) -no-reboot \
    -display none -monitor none -serial stdio "${network[@]}" \
    -drive "file=$work/disk,format=raw,if=none,id=disk,cache=unsafe" -device nvme,drive=disk,serial=root \
    -kernel "$root"/boot/vmlinuz-* \
    -append 'root=/dev/nvme0n1 rootwait rw console=ttyS0 loglevel=1 panic=-1 mitigations=off init=/test/guest.sh' \
    < /dev/null | tee "$log"
grep -q '^All cases passed' "$log"
