# shellcheck shell=bash
# The hidden steps of from-bitnami.md and from-ot.md, for reader.sh.
moves_folder=${BASH_SOURCE[0]%/*}

# ---- the old cluster

start_bitnami() {
    old_pods=app.kubernetes.io/instance=old old_secret=old-redis-cluster old_key=redis-password
    helm install old "$moves_folder/bitnami" &&
        kubectl rollout status statefulset/old-redis-cluster --timeout=3m &&
        form_old && start_application old-redis-cluster
}

start_ot() {
    old_pods=cluster=old old_secret=redis-secret old_key=password
    bash "$moves_folder/ot.sh" create || return
    bash "$moves_folder/ot.sh" operate &
    kubectl rollout status statefulset/old-leader --timeout=3m &&
        kubectl rollout status statefulset/old-follower --timeout=3m &&
        kubectl label pods -l app=old-leader redis-role=master &&
        kubectl label pods -l app=old-follower redis-role=slave &&
        form_old && start_application old-leader
}

read_password() { kubectl get secret "$old_secret" -o "jsonpath={.data.$old_key}" | base64 -d; }

old_cli() { REDISCLI_AUTH=$old_password timeout 60 redis-cli "$@"; }

# Backwards, so that OT's leaders come first, and become the masters.
find_old() {
    mapfile -t old_servers < <(
        kubectl get pods -l "$old_pods" -o 'jsonpath={range .items[*]}{.status.podIP}{"\n"}{end}' | grep . | tac)
    [ ${#old_servers[@]} -eq 6 ]
}

is_old_whole() {
    local server
    for server in "${old_servers[@]}"; do
        old_cli -h "$server" cluster info | grep -q cluster_state:ok &&
            old_cli -h "$server" info replication | grep -qE 'role:master|master_link_status:up' &&
            [ "$(old_cli -h "$server" cluster nodes | grep -vE 'fail|handshake' | grep -cw connected)" -eq 6 ] || return
    done
}

form_old() {
    old_password=$(read_password) && find_old &&
        old_cli --cluster create "${old_servers[@]/%/:6379}" --cluster-replicas 1 --cluster-yes &&
        eventually is_old_whole
}

# Restarted servers have new addresses, which Bitnami's start script or OT's operator would tell them.
reunite_old() { eventually 'find_old && meet_old && sleep 3 && relink_old && is_old_whole'; }

meet_old() {
    local server
    for server in "${old_servers[@]}"; do
        printf 'cluster meet %s 6379\n' "${old_servers[@]}" | grep -vF " $server " | old_cli -h "$server" > /dev/null
    done
}

# A replica that learns its master's address from a third server goes on dialling the former address.
relink_old() {
    local server master
    for server in "${old_servers[@]}"; do
        printf '%s\n' "${old_servers[@]}" | grep -qxF "$(old_cli -h "$server" role | sed -n 2p)" && continue
        master=$(old_cli -h "$server" cluster nodes | awk '/myself,slave/ { print $4 }')
        [ -z "$master" ] || old_cli -h "$server" cluster replicate "$master"
    done
}

fail_old_over() {
    local server
    for server in "${old_servers[@]}"; do
        if old_cli -h "$server" role | grep -qx slave; then
            eventually "old_cli -h $server cluster failover; sleep 2; old_cli -h $server role | grep -qx master" &&
                eventually is_old_whole && await_writes
            return
        fi
    done
    return 1
}

# ---- the application, which is never changed or restarted

# usage: start_application SERVICE
start_application() {
    kubectl create configmap application --from-file="$moves_folder/application.sh" || return
    kubectl create -f - <<YAML || return
apiVersion: v1
kind: Pod
metadata: {name: application}
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  volumes: [{name: script, configMap: {name: application}}]
  containers:
    - name: application
      image: redis:7.0
      command: [bash, /script/application.sh]
      volumeMounts: [{name: script, mountPath: /script}]
      env:
        - {name: SEED, value: $1}
        - {name: REDISCLI_AUTH, valueFrom: {secretKeyRef: {name: $old_secret, key: $old_key}}}
YAML
    kubectl wait pod/application --for=condition=Ready --timeout=3m && await_writes
}

acknowledged() { kubectl logs application | sed -n 's/^\([0-9]*\) OK$/\1/p'; }

await_writes() {
    eventually "[ \$(acknowledged | wc -l) -ge $(($(acknowledged | wc -l) + 5)) ]" && return
    kubectl logs application --tail=10
    return 1
}

# usage: await_reply ERROR
await_reply() {
    eventually "kubectl logs application --tail=1 | grep $1" && return
    kubectl logs application --tail=10
    return 1
}

note_switchover() { await_reply NOREPLICAS && last_old_write=$(acknowledged | tail -n 1); }

# The way back loses what only the new cluster has, and nothing else.
give_up_new_writes() {
    await_reply NOPERM && given_up=$(seq $((last_old_write + 1)) "$(acknowledged | tail -n 1)")
}

# The application writes, its Secret is unchanged, and every acknowledged write can be read by each of these names.
# usage: check_writes SERVICE...
check_writes() {
    local name
    await_writes && [ "$(read_password)" = "$old_password" ] || return
    acknowledged | grep -vxF "${given_up:-none}" > written || return
    for name; do
        eventually "reads_all $name" || return   # DNS may still have the addresses of pods that are gone
    done
}

reads_all() {
    kubectl exec application -- timeout 2 redis-cli -h "$1" ping &&
        sed 's/^/get order:/' written | kubectl exec -i application -- timeout 30 redis-cli -c -h "$1" |
        grep -v '^-> Redirected' | diff written -
}
