#!/bin/bash
# What a kubelet does when its host shuts down: it reports that, and ends each container after its preStop hook.
# usage: shutdown.sh NODE, in that host's namespaces
set -uo pipefail
export CONTAINERD_NAMESPACE=k8s.io

kubectl patch node "$1" --subresource=status -p '{"status": {"conditions": [
    {"type": "Ready", "status": "False", "reason": "KubeletNotReady", "message": "node is shutting down"}]}}' || exit 1

# usage: end_container ID [HOOK...]
end_container() {
    [ $# -eq 1 ] || ctr task exec --exec-id prestop "$@" < /dev/null
    ctr task kill --signal TERM "$1"
    while ctr task list | grep "^$1 .*RUNNING" > /dev/null; do sleep 0.5; done
}

# shellcheck disable=SC2016
containers='{{range $pod := .items}}{{range $one := .status.containerStatuses}}{{if .state.running}}{{.containerID}}
    {{- range $pod.spec.containers}}{{if eq .name $one.name}}
        {{- range .lifecycle.preStop.exec.command}}{{"\t"}}{{.}}{{end}}
    {{- end}}{{end}}{{"\n"}}{{end}}{{end}}{{end}}'
while IFS=$'\t' read -r -a words; do
    end_container "${words[0]#*://}" "${words[@]:1}" &
done < <(kubectl get pods --all-namespaces --field-selector "spec.nodeName=$1" -o "go-template=$containers")
wait
