#!/bin/bash
# A stand-in for OT's operator and its RedisCluster "old", with the real names, labels, ports and owners.
# usage: ot.sh create|operate
set -u
resource=rediscluster.redis.redis.opstreelabs.in/old

# usage: metadata NAME LABELS
metadata() {
    cat <<YAML
metadata:
  name: $1
  labels: {$2}
  annotations: {redis.opstreelabs.in: "true", redis.opstreelabs.instance: old}
  ownerReferences:
    - {apiVersion: redis.redis.opstreelabs.in/v1beta2, kind: RedisCluster, name: old, uid: "$uid", controller: true}
YAML
}

# usage: service NAME LABELS [CLUSTER-IP]
service() {
    cat <<YAML
---
apiVersion: v1
kind: Service
$(metadata "$1" "$2")
spec:
  clusterIP: "${3:-}"
  selector: {$2}
  ports: [{name: redis-client, port: 6379, targetPort: 6379}]
YAML
}

# usage: servers NAME LABELS
servers() {
    cat <<YAML
---
apiVersion: apps/v1
kind: StatefulSet
$(metadata "$1" "$2, cluster: old")
spec:
  replicas: 3
  serviceName: $1-headless
  podManagementPolicy: Parallel
  selector: {matchLabels: {$2}}
  template:
    metadata: {labels: {$2, cluster: old}}
    spec:
      securityContext: {runAsUser: 1000, fsGroup: 1000}
      containers:
        - name: $1
          image: redis:7.0
          command: [sh, -c]
          args:
            - >-
              touch /tmp/redis.conf; exec redis-server /tmp/redis.conf --dir /data --appendonly yes
              --cluster-enabled yes --repl-diskless-sync-delay 0 --requirepass "\$PASSWORD" --masterauth "\$PASSWORD"
          env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: redis-secret, key: password}}}]
          readinessProbe: {tcpSocket: {port: 6379}, periodSeconds: 1}
          volumeMounts: [{name: $1, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: $1, labels: {$2, cluster: old}}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
YAML
}

objects() {
    local uid role labels
    uid=$(kubectl get $resource -o 'jsonpath={.metadata.uid}') || return
    service old-master 'cluster: old, redis-role: master, redis_setup_type: cluster'
    for role in leader follower; do
        labels="app: old-$role, redis_setup_type: cluster, role: $role"
        service "old-$role" "$labels"
        service "old-$role-additional" "$labels"
        service "old-$role-headless" "$labels" None
        servers "old-$role" "$labels"
    done
}

create() {
    kubectl create secret generic redis-secret --from-literal="password=old-$RANDOM-$RANDOM" || return
    kubectl create -f - <<YAML || return
apiVersion: redis.redis.opstreelabs.in/v1beta2
kind: RedisCluster
metadata: {name: old}
spec:
  clusterSize: 3
  podManagementPolicy: Parallel
  kubernetesConfig: {image: "redis:7.0", redisSecret: {name: redis-secret, key: password}}
  storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}
YAML
    objects | kubectl create -f -
}

set_finalizers() { kubectl patch $resource --type merge -p "{\"metadata\": {\"finalizers\": $1}}"; }

# Takes edits back unless it is paused. The finalizer deletes the PVCs even then.
operate() {
    local wanted deleted keeps paused
    local fields='{.metadata.deletionTimestamp},{.spec.storage.keepAfterDelete},'
    fields+='{.metadata.annotations.rediscluster\.opstreelabs\.in/skip-reconcile}'
    wanted=$(objects)
    trap 'set_finalizers null' EXIT   # also after a failed test, whose namespace could never go otherwise
    set_finalizers '["redisClusterFinalizer"]'
    while IFS=, read -r deleted keeps paused <<< "$(kubectl get $resource -o "jsonpath=$fields" || echo ,,true)"; do
        [ -z "$deleted" ] || break
        [ "$paused" = true ] || kubectl replace -f - <<< "$wanted"
        sleep 4
    done
    [ "$keeps" = true ] || kubectl delete pvc -l cluster=old --wait=false
}

"$1"
