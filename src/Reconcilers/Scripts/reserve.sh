# Sourced by start.sh and probe.sh, after volume.sh: keeps room for nodes.conf on the volume.
#
# A server that cannot save nodes.conf ends, and it has to save it whenever a master changes anywhere in the cluster. So
# with a full volume the failover of another shard ends this server, and the volume of its replica is likely to be full
# too. Therefore a file reserves the space. It is deleted when the volume is full, and made again when there is plenty
# of space.
#
# It only buys time. The released space is open to all writers, above all to clients' writes.
#
# It is kept without storage as well: /data is then on the host's disk, which other pods can fill.

reserve=/data/nodes.conf.reserve

# In KiB. nodes.conf of the largest cluster, of 3000 nodes, has some 1024. Since 7.2 a save writes a second file and
# renames it, so the reserve is released when there is no room for two. It holds four times that much, because other
# writers take their part. It is made only where it is at most a quarter of the free space: so it never fills a small
# volume, and does not come back as soon as it was released.
least=2048
size=8192
plenty=$((size * 4))

# Uses the last result of look_at_volume, as make_reserve does.
release_reserve() {
    [ "$free" -ge "$least" ] || rm -f "$reserve" "$reserve.new"
}

# With random bytes, because some file systems allocate nothing for zeros. A probe has no time for a disk that needs
# more than a second for it.
make_reserve() {
    [ "$free" -ge "$plenty" ] && [ ! -e "$reserve" ] || return 0
    timeout 1 dd if=/dev/urandom of="$reserve.new" bs=65536 count=$((size / 64)) 2> /dev/null \
        && mv "$reserve.new" "$reserve" || rm -f "$reserve.new"
}
