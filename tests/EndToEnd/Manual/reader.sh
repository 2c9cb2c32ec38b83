#!/bin/bash
# Runs the commands of a page, 0.sh and so on, in one shell, and leaves the output of each in 0.out and so on.
# usage: reader.sh FOLDER EXIT-CODE...
reader_folder=$1
mkdir "$reader_folder/work" && cd "$reader_folder/work" || exit
cp -r "${0%/tests/*}"/{config,charts} .
ln -s "${0%/tests/*}/samples" .
kubectl config view --raw --flatten > "$reader_folder/kubeconfig"
export KUBECONFIG=$reader_folder/kubeconfig HOME=$reader_folder
chmod 600 "$KUBECONFIG"
kubectl config set-context --current --namespace "$READER_NAMESPACE" > /dev/null
trap 'jobs -rp | xargs -r kill 2> /dev/null' EXIT

# ---- for what a page takes for granted

# usage: eventually COMMAND
eventually() {
    local end=$((SECONDS + 180))
    until eval "$1"; do
        [ $SECONDS -lt $end ] || return 1
        sleep 1
    done
}

# A store with the bucket backups, behind the Service minio, and its access key in s3.env.
start_s3() {
    printf '%s\n' AWS_ACCESS_KEY_ID=example-id AWS_SECRET_ACCESS_KEY=example-secret > s3.env
    mkdir -p "$reader_folder/s3/backups"
    rclone serve s3 "$reader_folder/s3" --addr "$READER_ADDRESS:$READER_PORT" --auth-key example-id,example-secret &
    kubectl apply -f - <<YAML
apiVersion: v1
kind: Service
metadata: {name: minio}
spec: {ports: [{port: 9000}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: minio, labels: {kubernetes.io/service-name: minio}}
addressType: IPv4
ports: [{name: "", port: $READER_PORT}]
endpoints: [{addresses: [$READER_ADDRESS]}]
YAML
    eventually "curl --silent --max-time 2 http://minio.$READER_NAMESPACE.svc:9000"
}

# usage: run_section PAGE HEADING: runs the commands that another page has between that heading and the next
run_section() {
    local commands
    commands=$(awk -v heading="$2" '
        sub(/^#+ /, "") { inside = ($0 == heading) }
        inside && (continued || sub(/^\$ /, "")) { print; continued = /\\$/ }
    ' "${0%/tests/*}/docs/$1")
    [ -n "$commands" ] || { echo "docs/$1 has no commands under: $2"; return 1; }
    (set -e; eval "$commands")
}

# Runs earlier steps again, from the first that begins with one text to the next that begins with the other.
# usage: repeat_steps FIRST LAST
repeat_steps() {
    local step command has_begun=
    for ((step = 0; step < reader_step; step++)); do
        command=$(< "$reader_folder/$step.sh")
        [[ -n $has_begun || $command == "$1"* ]] || continue
        has_begun=yes
        echo "again: $command"
        eval "$command" || return
        [[ $command != "$2"* ]] || return 0
    done
    return 1
}

# shellcheck source=/dev/null
. "${0%/*}/moves/steps.sh"

reader_step=0
for reader_wanted in "${@:2}"; do
    # shellcheck source=/dev/null
    . "$reader_folder/$reader_step.sh" > "$reader_folder/$reader_step.out" 2>&1 < /dev/null
    reader_code=$?
    if [ $reader_code -ne "$reader_wanted" ]; then
        echo "exit code $reader_code of: $(< "$reader_folder/$reader_step.sh")"
        tail -n 30 "$reader_folder/$reader_step.out"
        exit 1
    fi
    reader_step=$((reader_step + 1))
done
