# Teaches Argo CD the health of a RedisCluster, a RedisBackup and a RedisRestore:
#   kubectl patch configmap argocd-cm -n argocd --patch-file config/argocd/argocd-cm.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: argocd-cm
data:
  resource.customizations.health.redis.slotwise.dev_RedisCluster: |
    local status = obj.status or {}
    if status.observedGeneration ~= obj.metadata.generation then
      return { status = "Progressing", message = "the operator has not looked at the last change yet" }
    end

    local conditions = { Ready = {}, Reconciling = {}, Stalled = {} }
    for _, condition in ipairs(status.conditions or {}) do
      conditions[condition.type] = condition
    end

    if conditions.Stalled.status == "True" then
      return { status = "Degraded", message = conditions.Stalled.message }
    end
    if conditions.Reconciling.reason == "Paused" or conditions.Reconciling.reason == "UpdatePaused" then
      return { status = "Suspended", message = conditions.Reconciling.message }
    end
    if conditions.Reconciling.status == "True" then
      return { status = "Progressing", message = conditions.Reconciling.message }
    end
    if conditions.Ready.status == "True" then
      return { status = "Healthy", message = conditions.Ready.message }
    end
    return { status = "Progressing", message = conditions.Ready.message }
  resource.customizations.health.redis.slotwise.dev_RedisBackup: |
    local status = obj.status or {}
    if status.observedGeneration ~= obj.metadata.generation then
      return { status = "Progressing", message = "the operator has not looked at the last change yet" }
    end

    local conditions = { Ready = {}, Stalled = {} }
    for _, condition in ipairs(status.conditions or {}) do
      conditions[condition.type] = condition
    end

    if conditions.Stalled.status == "True" then
      return { status = "Degraded", message = conditions.Stalled.message }
    end
    if conditions.Ready.status == "True" then
      return { status = "Healthy", message = conditions.Ready.message }
    end
    return { status = "Progressing", message = conditions.Ready.message }
  resource.customizations.health.redis.slotwise.dev_RedisRestore: |
    local status = obj.status or {}
    if status.observedGeneration ~= obj.metadata.generation then
      return { status = "Progressing", message = "the operator has not looked at the last change yet" }
    end

    local conditions = { Ready = {}, Stalled = {} }
    for _, condition in ipairs(status.conditions or {}) do
      conditions[condition.type] = condition
    end

    if conditions.Stalled.status == "True" then
      return { status = "Degraded", message = conditions.Stalled.message }
    end
    if conditions.Ready.status == "True" then
      return { status = "Healthy", message = conditions.Ready.message }
    end
    if conditions.Ready.reason == "AwaitingApproval" then
      return { status = "Suspended", message = conditions.Ready.message }
    end
    return { status = "Progressing", message = conditions.Ready.message }
