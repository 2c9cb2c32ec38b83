#!/bin/bash
# Gives a host's pods without a CPU request the weight of one processor together. The kubelet gives them next to none,
# which suits a host with processors of its own. Here, one Job with a request would stop the servers for seconds.
# A memory limit alone makes a pod Burstable, so that class gets the same weight, and each such pod a quarter of it.
# usage: weights.sh CLUSTER/HOST
pods=/sys/fs/cgroup/cpu/$1/kubepods name=cpu.shares weight=1024
[ ! -e /sys/fs/cgroup/cgroup.procs ] || pods=/sys/fs/cgroup/$1/kubepods name=cpu.weight weight=39

# The kubelet writes its own value for each new pod. A read from a silent pipe waits without starting a process.
exec 3<> <(:)
while :; do
    for file in "$pods"/{besteffort,burstable}/"$name"; do [ ! -e "$file" ] || echo $weight > "$file"; done
    for file in "$pods"/burstable/pod*/"$name"; do
        read -r own < "$file" && [ "$own" -le 2 ] && echo $((weight / 4)) > "$file"
    done 2> /dev/null   # a pod may end meanwhile
    read -r -t 0.2 -u 3
done
