# Sourced by guest.sh. Each case starts with a new pod, whose server owns all slots.
# shellcheck shell=sh disable=SC2034,SC2154

tests='aborts_fork_under_writes aborts_fork_beside_stalled_subscribers keeps_fork_that_fills_page_cache
    keeps_fork_beside_reading_subscribers reports_and_clears_sockets survives_burst_with_capped_sockets'

# These keys of 1,000 bytes take about two thirds of the limit.
keys=$((limit_mib * 560))

# Prints a command for each key, in an order that spreads them over all pages.
for_each_key() {
    busybox awk -v keys="$keys" -v command="$1" 'BEGIN { for (i = 0; i < keys; i++) printf command, i * 7919 % keys }'
}

fill() {
    redis-cli debug populate "$keys" key 1000 > /dev/null
}

# Overwrites a byte of each key, so that pages are copied and the dataset keeps its size.
start_writes() {
    [ -e /tmp/writes ] || for_each_key 'SETRANGE key:%d 0 x\r\n' > /tmp/writes
    spawn sh -c 'redis-cli --pipe < /tmp/writes'
}

has_subscribers() { [ "$(redis-cli pubsub numsub news | tail -n 1)" = "$1" ]; }

subscribe() {
    for _ in $(seq "$1"); do spawn redis-cli subscribe news; done
    await 120 has_subscribers "$1"
}

# usage: publish MIB
publish() {
    head -c 65536 /dev/zero | tr '\0' x | redis-cli -r $(($1 * 16)) -x publish news > /dev/null 2>&1
}

# Leaves about 2.5 MiB for each subscriber in the kernel, and little in the server's own buffers.
stall_subscribers() {
    subscribe "$1"
    signal_clients STOP
    publish 3
}

signal_clients() {
    while read -r pid; do kill -s "$1" "$pid"; done < /sys/fs/cgroup/clients/cgroup.procs
}

# usage: start_fork MICROSECONDS_PER_KEY
start_fork() {
    redis-cli config set rdb-key-save-delay "$1" > /dev/null
    expect [ "$(redis-cli bgsave)" = 'Background saving started' ]
}

is_fork_over() { ! has_info rdb_bgsave_in_progress 1; }

expect_survival() {
    expect [ "$(oom_kills)" = 0 ]
    expect [ "$(redis-cli dbsize)" = "$keys" ]
}

expect_abort_under_writes() {
    print_memory 'Before the fork'
    start_fork 10000
    start_writes
    await 120 is_fork_over
    expect_survival
    expect [ ! -e /data/dump.rdb ]
    expect grep '^memory: ' "$log"
}

expect_complete_fork() {
    await 180 is_fork_over
    print_memory 'After the fork'
    expect_survival
    expect redis-check-rdb /data/dump.rdb > /dev/null
}

aborts_fork_under_writes() {
    fill
    expect_abort_under_writes
}

aborts_fork_beside_stalled_subscribers() {
    fill
    stall_subscribers $((limit_mib / 16))
    expect [ "$(mib sock)" -ge $((limit_mib / 8)) ]
    expect_abort_under_writes
}

keeps_fork_that_fills_page_cache() {
    fill
    start_fork 0
    expect_complete_fork
    # The kernel counts how often the container reached its limit.
    expect grep -q '^max [1-9]' "$cgroup/memory.events"
}

keeps_fork_beside_reading_subscribers() {
    fill
    subscribe $((limit_mib / 16))
    start_fork 100
    publish 3
    expect has_info rdb_bgsave_in_progress 1
    expect_complete_fork
    expect has_subscribers $((limit_mib / 16))
}

# Whether the title has the sockets' memory, to within a step, and otherwise these words.
reports_sockets_with() {
    reported=$(title | sed -n "s/^{title} {listen-addr}sockets-\([0-9]*\)\. {server-mode}$1\$/\1/p")
    error=$((${reported:--999} - $(mib sock)))
    [ "${error#-}" -le $((limit_mib / 64 + 1)) ]
}

has_title() { [ "$(title)" = "$1" ]; }
set_title() { redis-cli config set proc-title-template "$1" > /dev/null; }
count_connections() { info total_connections_received; }

reports_and_clears_sockets() {
    fill
    rest='end-fork-7. files 1a2b volume 80% full'
    set_title "{title} {listen-addr} {server-mode}$rest"
    stall_subscribers $((limit_mib / 16))
    expect [ "$(mib sock)" -ge $((limit_mib / 8)) ]
    await 5 reports_sockets_with "$rest"
    expect [ "$(redis-cli config get ignore-warnings | tail -n 1 | wc -w)" = $((limit_mib / 16)) ]
    echo "  $(title)"

    # The watch starts no client while nothing changes.
    sleep 1
    before=$(count_connections)
    sleep 3
    expect [ "$(count_connections)" = $((before + 1)) ]

    # The probe rewrites the title when new credentials arrive.
    set_title '{title} {listen-addr} {server-mode} files 3c4d'
    await 5 reports_sockets_with ' files 3c4d'

    signal_clients CONT
    await 30 has_title '{title} {listen-addr}sockets-0. {server-mode} files 3c4d'

    set_title 'dismissed {title}'
    signal_clients STOP
    publish 8
    sleep 2
    expect has_title 'dismissed {title}'
}

# The manual recommends this cap. Without it, the same burst kills the server before any report.
survives_burst_with_capped_sockets() {
    fill
    usual=$(cat /proc/sys/net/ipv4/tcp_wmem)
    trap 'echo "$usual" > /proc/sys/net/ipv4/tcp_wmem' EXIT
    echo '4096 16384 262144' > /proc/sys/net/ipv4/tcp_wmem
    stall_subscribers $((limit_mib / 4))
    print_memory 'After the messages'
    expect_survival
}

# The remaining cases run only by name.

# Measures whether stalled subscribers alone bring the container to its limit.
measure_stalled_sockets() {
    fill
    subscribe $((limit_mib / 4))
    signal_clients STOP
    for round in 1 2 3 4 5 6; do
        publish 1
        print_memory "$round MiB each, $(info connected_clients) clients with $(info mem_clients_normal) bytes"
        is_serving || break
    done
}

# Measures the same with the packets of Ethernet, and with jumbo frames. Those of the loopback device have 64 KiB.
measure_stalled_sockets_on_ethernet() { ip link set lo mtu 1500 && measure_stalled_sockets; }
measure_stalled_sockets_with_jumbo_frames() { ip link set lo mtu 9000 && measure_stalled_sockets; }

# Measures how long the kernel keeps the buffers of stalled subscribers that the server has disconnected.
measure_killed_sockets() {
    stall_subscribers 8
    redis-cli client list type pubsub | head -n 2
    print_memory 'Before CLIENT KILL'
    redis-cli client kill type pubsub > /dev/null
    killed_at=$(date +%s)
    ss -tn state fin-wait-1 | head -n 3
    for _ in $(seq 30); do
        print_memory "After $(($(date +%s) - killed_at)) s"
        [ "$(mib sock)" -gt 0 ] || break
        sleep 20
    done
}

# Measures the kernel's memory for idle connections.
measure_idle_connections() {
    redis-cli config set maxmemory-clients 0 > /dev/null
    print_memory 'Without connections'
    spawn redis-benchmark -I -c 5000
    await 120 has_info connected_clients 5001
    print_memory 'With 5,000 connections'
}

connect_host() {
    for module in virtio_ring virtio virtio_pci_modern_dev virtio_pci_legacy_dev virtio_pci failover net_failover \
        virtio_net; do
        for file in /lib/modules/*/kernel/net/core/"$module.ko" /lib/modules/*/kernel/drivers/*/"$module.ko"; do
            [ ! -e "$file" ] || busybox insmod "$file"
        done
    done
    expect ip address add 10.0.2.15/24 dev eth0
    ip link set eth0 up
}

is_guarded() { [ "$(redis-cli config get maxmemory-clients | tail -n 1)" != $((limit_mib / 12 << 20)) ]; }

# Publishes 4 MiB at a pace at which the sockets of the subscribers can take 20 MiB a second.
publish_steadily() {
    head -c 65536 /dev/zero | tr '\0' x | redis-cli -r 64 -i 0.2 -x publish news > /dev/null 2>&1
}

# Connects clients that request a value of 64 KiB five times a second, and never read the replies.
request_without_reading() {
    head -c 65536 /dev/zero | redis-cli -x set key:0 > /dev/null
    for _ in $(seq 64); do printf 'GET key:0\r\nBLPOP nothing 0.2\r\n'; done > /tmp/requests
    for _ in $(seq "$1"); do
        spawn sh -c '{ cat /tmp/requests; sleep 600; } | busybox nc 127.0.0.1 6379 | sleep 600'
    done
}

# SocketGuardTests runs this case, and the operator's memory guard on the host. Without the guard, it kills the server.
survives_stalled_subscribers_with_guard() {
    fill
    connect_host
    await 120 is_guarded
    subscribe $((limit_mib / 4))
    publish_steadily
    expect has_subscribers $((limit_mib / 4))

    signal_clients STOP
    for _ in 1 2 3 4; do spawn redis-cli subscribe news; done
    await 30 has_subscribers $((limit_mib / 4 + 4))
    publish_steadily
    print_memory 'After the messages'
    expect_survival
    expect has_subscribers 4
}

# This case is the same for clients that are no subscribers. The subscribers read, and must stay.
survives_unread_replies_with_guard() {
    fill
    connect_host
    await 120 is_guarded
    subscribe 4
    request_without_reading $((limit_mib * 3 / 16))
    publish_steadily
    publish_steadily
    print_memory 'After the requests'
    expect_survival
    expect has_subscribers 4
}

# Keeps a server running for clients on the host.
serve() {
    connect_host
    echo 'The server accepts connections from the host. The password of slotwise-operator is "password".'
    spawn sh -c "tail -f $log > /dev/console"
    for _ in $(seq $((serve_seconds / 5))); do
        sleep 5
        print_memory "$(date +%T)"
    done
    expect [ "$(oom_kills)" = 0 ]
}
