#!/bin/bash
# A Redis Cluster on Kubernetes: kubectl apply, and a live view. on-cluster.sh provides the Kubernetes and the operator.
#   ONCE=1   no terminal needed: write and read back 10,000 keys, then stop; exit 0 only if all of it worked
set -uo pipefail
cd "$(dirname "$0")/.."

sample=config/samples/rediscluster.yaml
application=samples/counter/deployment.yaml
backup=config/samples/backup
cluster=$(sed -n 's/^  name: //p' $sample)
slotwise=(kubectl exec -n slotwise-system deploy/slotwise)
[ ! -t 0 ] || slotwise+=(-it)
slotwise+=(-- /program/slotwise)

fail() { echo "demo: $*" >&2; exit 1; }
run() { printf '\n==> %s\n' "$*"; "$@"; }

! kubectl get -f $sample > /dev/null 2>&1 || fail "there is a RedisCluster $cluster in this cluster already: delete it first, or use another cluster"
[ -z "$(kubectl get -f $backup --ignore-not-found -o name)" ] ||
    fail "objects of $backup are in this cluster already: use another cluster"
remove() {
    [ -n "${KEPT_CLUSTER:-}" ] || return 0
    [ -z "${has_application:-}" ] || kubectl delete -f $application --ignore-not-found > /dev/null
    kubectl delete -f $backup --ignore-not-found --wait=false > /dev/null
    kubectl delete -f $sample --ignore-not-found --timeout=120s > /dev/null
    kubectl wait pods -l "slotwise.dev/cluster=$cluster" --for=delete --timeout=120s > /dev/null
}
trap remove EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP

run kubectl apply -f $sample || fail "$sample was refused"
run "${slotwise[@]}" status "$cluster" -n default --until-ready --timeout 120 || {
    kubectl get pods,events
    kubectl logs -n slotwise-system deploy/slotwise --tail=25
    fail "the cluster did not become Ready"
}
run kubectl get rediscluster,pods -o wide
# The password goes through the pipe, as arguments are shown to every process of the host and written to audit logs.
password="kubectl get secret $cluster-auth -o go-template='{{.data.password | base64decode}}{{\"\\n\"}}'"
set="kubectl exec -i $cluster-0-0 -- redis-cli -c --askpass set hello world"
printf '\n==> %s |\n    %s\n' "$password" "$set"
eval "$password" | $set

run kubectl patch -f $sample --type merge -p '{"spec":{"backup":{"store":{"volume":{"claimName":"orders-backups"}}}}}'
run kubectl create -f $backup || fail "$backup was refused"
run "${slotwise[@]}" status orders-copy -n default --until-ready --timeout 180 || {
    kubectl describe redisbackups
    fail "the backup did not come back"
}
run kubectl get redisbackups
answer=$(run kubectl exec orders-copy-0-0 -- redis-cli -c get hello)
echo "$answer"
[[ $answer == *world ]] || fail "the copy lacks the key"
kubectl delete -f $backup/restore.yaml > /dev/null

# The application's image is made here, so only a Kubernetes on this machine gets it.
context=$(kubectl config current-context)
if [[ $context == slotwise-* ]] && command -v dotnet > /dev/null; then
    dotnet publish samples/counter --output dist/counter --nologo -v quiet &&
        NAME=${context#slotwise-} build/cluster.sh program slotwise/counter:1 dist/counter/Slotwise.Counter ||
        fail "the image of samples/counter could not be made"
    run kubectl create -f $application || fail "$application was refused"
    has_application=yes
    . build/cluster/common.sh
    await 120 "the application to count" sh -c 'kubectl logs deployment/counter | grep -q "^counted"' ||
        fail "the application does not count: $(kubectl logs deployment/counter --tail=5 2>&1)"
    run kubectl logs deployment/counter
fi

if [ -n "${ONCE:-}" ]; then
    run "${slotwise[@]}" check "$cluster" -n default --keys 10000 || fail "the check failed"
    exit 0
fi

cat <<HINTS

==> Try next, in another terminal

  export KUBECONFIG=$KUBECONFIG$(case $(command -v kubectl) in /var/cache/slotwise/*) echo " PATH=$(dirname "$(command -v kubectl)"):\$PATH" ;; esac)
  kubectl get rediscluster,pods -o wide
  $password | $set
  kubectl scale rediscluster/$cluster --replicas=5
  kubectl exec -it -n slotwise-system deploy/slotwise -- /program/slotwise status $cluster -n default --watch
  helm upgrade slotwise charts/slotwise -n slotwise-system --set replicas=2

Running until Ctrl-C.
HINTS
trap 'exit 0' INT
sleep infinity &
sleep=$!
trap 'kill $sleep; remove' EXIT
wait $sleep
