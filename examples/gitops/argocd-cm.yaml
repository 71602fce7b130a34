# Health checks for Argo CD. This file is a patch for the ConfigMap argocd-cm: see docs/guides/gitops.md.
apiVersion: v1
kind: ConfigMap
metadata:
  name: argocd-cm
data:
  resource.customizations.health.chroma.chromadotnet.org_Chroma: |
    local status = obj.status or {}
    local function condition(kind)
      for _, c in ipairs(status.conditions or {}) do
        if c.type == kind then return c end
      end
      return {}
    end
    local function because(health, c)
      return {status = health, message = (c.reason or "Unknown") .. ": " .. (c.message or "")}
    end
    local synced, server, upgrade = condition("Synced"), condition("ServerReady"), condition("UpgradeBlocked")
    local data, backup, gateway = condition("DataIntact"), condition("BackupReady"), condition("GatewayReady")
    local unreconciled = {status = "Progressing", message = "Crossplane has not reconciled the latest change yet."}

    if (obj.metadata.annotations or {})["crossplane.io/paused"] == "true" then
      return {status = "Suspended", message = "Crossplane is paused for this Chroma."}
    end
    if synced.observedGeneration ~= obj.metadata.generation then return unreconciled end
    if synced.status == "False" then return because("Degraded", synced) end
    if server.reason == "FatalError" then return because("Degraded", server) end
    -- The status of a claim has the generation of its XChroma.
    local isClaim = (obj.spec or {}).resourceRef ~= nil
    if server.type == nil or (not isClaim and status.observedGeneration ~= obj.metadata.generation) then return unreconciled end

    -- A forgotten Secret does not come by itself.
    local secrets = {AccessNeedsSecrets = true, BackupNeedsSecret = true, GatewayNeedsSecret = true, SecretNotFound = true}
    for _, c in ipairs({server, backup, gateway, condition("PostgresReady"), condition("ObjectStorageReady")}) do
      if secrets[c.reason or ""] then return because("Degraded", c) end
    end
    -- The result of an erasure counts until you remove its request.
    local compacted = {}
    if ((obj.metadata.annotations or {})["chroma.chromadotnet.org/compact"] or "") ~= "" then compacted = condition("Compacted") end
    if compacted.status == "False" then return because("Degraded", compacted) end

    local restore = condition("DataRestored")
    if restore.reason == "RestoreBlocked" or restore.reason == "RestoreIncomplete" or restore.reason == "DataMissing" then
      return because("Degraded", restore)
    end
    if server.reason == "WaitingForChecks" or upgrade.reason == "WaitingForChecks" then
      for _, check in ipairs({condition("PostgresReady"), condition("ObjectStorageReady")}) do
        if check.status == "False" then return because("Degraded", check) end
      end
    end
    -- Clients cannot reach a ready server behind a gateway without Pods.
    local cause = (server.status == "True" and gateway.type ~= nil) and gateway or server
    -- During a fault, a ready server refuses all writes, and DataIntact says why.
    if server.status == "True" and (status.volume or {}).fault ~= nil then cause = data end
    if status.phase == "Failed" or server.reason == "PodNotReady" then return because("Degraded", cause) end
    local waits = {Observing = true, PVCReplacing = true, VersionRecordPending = true, WaitingForChecks = true}
    if upgrade.status == "True" and not waits[upgrade.reason or ""] then return because("Degraded", upgrade) end
    if restore.status == "False" then return because("Progressing", restore) end
    if status.phase ~= "Ready" and status.phase ~= "Hibernated" then return because("Progressing", cause) end
    if waits[upgrade.reason or ""] then return because("Progressing", upgrade) end

    -- Without the log, nothing is lost yet.
    if data.status == "False" and data.reason ~= "LogIncomplete" then return because("Degraded", data) end
    if backup.status == "False" then return because("Degraded", backup) end
    local continuous = condition("ContinuousBackupReady")
    if continuous.status == "False" then return because("Degraded", continuous) end
    if gateway.status == "False" then return because("Degraded", gateway) end
    local clients = condition("ClientsReady")
    if clients.status == "False" then return because(clients.reason == "ClientSecretsPending" and "Progressing" or "Degraded", clients) end
    if gateway.reason == "GatewayStarting" or gateway.reason == "GatewayBudgetPending" then return because("Progressing", gateway) end
    if compacted.reason == "CompactPending" and status.phase == "Ready" then return because("Progressing", compacted) end
    -- Some versions are never checked, so this must not fail a sync.
    if data.reason == "NotChecked" then return because("Healthy", data) end
    -- A hibernated Chroma is healthy too: Suspended would hold back the next sync wave.
    return because("Healthy", server)
  resource.customizations.health.vald.vdaas.org_ValdOperatorRelease: |
    local status = obj.status or {}
    local function condition(kind)
      for _, c in ipairs(status.conditions or {}) do
        if c.type == kind then return c end
      end
      return {}
    end
    local function because(health, c)
      return {status = health, message = (c.reason or "Unknown") .. ": " .. (c.message or "")}
    end
    local synced, switch = condition("Synced"), condition("SwitchPending")
    local unreconciled = {status = "Progressing", message = "Crossplane has not reconciled the latest change yet."}

    if (obj.metadata.annotations or {})["crossplane.io/paused"] == "true" then
      return {status = "Suspended", message = "Crossplane is paused for this ValdOperatorRelease."}
    end
    if synced.observedGeneration ~= obj.metadata.generation then return unreconciled end
    if synced.status == "False" then return because("Degraded", synced) end
    if status.observedGeneration ~= obj.metadata.generation then return unreconciled end

    local restore = condition("DataRestored")
    if restore.reason == "RestoreBlocked" or restore.reason == "RestoreIncomplete" then
      return because("Degraded", restore)
    end
    if condition("BackupReady").reason == "BackupNeedsSecret" then return because("Degraded", condition("BackupReady")) end
    -- The phases after an unfinished one keep their old conditions.
    for _, kind in ipairs({"WaitingClusterCreate", "WaitingCreateVrs", "Completed"}) do
      local phase = condition(kind)
      if phase.status == "False" then return because("Degraded", phase) end
      if phase.status ~= "True" then return because("Progressing", phase) end
    end
    -- Vald can answer although its index manager fails. Earlier releases have no ServerReady.
    local server, upgrade = condition("ServerReady"), condition("UpgradeBlocked")
    local fails = {NodeLost = true, NoNodeWithLabels = true, NoSuchStorageClass = true, ValdPodFailing = true}
    local waits = {ValdNotReady = true, ValdUpdating = true, ValdNotObserved = true}
    if fails[server.reason or ""] then return because("Degraded", server) end
    if upgrade.status == "True" then return because("Degraded", upgrade) end
    if switch.reason == "OldClusterUnreachable" then return because("Degraded", switch) end
    if condition("BackupReady").status == "False" then return because("Degraded", condition("BackupReady")) end
    if waits[server.reason or ""] then return because("Progressing", server) end
    if restore.status == "False" then return because("Progressing", restore) end
    if server.reason == "NoAgents" or server.reason == "ValdNotObservable" then return because("Healthy", server) end
    if switch.status == "True" then return because("Healthy", switch) end
    return because("Healthy", condition("Completed"))
