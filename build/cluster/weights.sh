#!/bin/bash
# Gives a host's pods without a CPU request the weight of one processor together. The kubelet gives them next to none,
# which suits a host with processors of its own. Here, one Job with a request would stop the servers for seconds.
# usage: weights.sh CLUSTER/HOST
file=/sys/fs/cgroup/cpu/$1/kubepods/besteffort/cpu.shares weight=1024
[ ! -e /sys/fs/cgroup/cgroup.procs ] || file=/sys/fs/cgroup/$1/kubepods/besteffort/cpu.weight weight=39

# The kubelet writes its own value for each new pod. A read from a silent pipe waits without starting a process.
exec 3<> <(:)
while :; do
    [ ! -e "$file" ] || echo $weight > "$file"
    read -r -t 0.2 -u 3
done
