-- Health of a PoSNetwork in Argo CD. Argo runs this without Lua's string library.
local progressing = "Progressing"
local status = obj.status
-- The API server fills in observedGeneration: -1 before the operator has written a status.
if status == nil or (status.observedGeneration or -1) < (obj.metadata.generation or 0) then
  return {status = progressing, message = "the operator has not looked at this version of the spec yet"}
end

local conditions = {}
for _, condition in ipairs(status.conditions or {}) do
  conditions[condition.type] = condition
end
local function is(kind)
  return conditions[kind] ~= nil and conditions[kind].status == "True"
end
local function because(kind)
  local condition = conditions[kind] or {}
  return (condition.reason or "no reason given") .. ": " .. (condition.message or "")
end

local function chainHealth()
  if is("Stalled") then
    return {status = "Degraded", message = because("Stalled")}
  end
  if obj.spec ~= nil and obj.spec.paused then
    return {status = "Suspended", message = "spec.paused: the operator changes nothing"}
  end
  if obj.spec ~= nil and obj.spec.stopped then
    return {status = "Suspended", message = "spec.stopped: no pod runs"}
  end
  if is("Reconciling") then
    return {status = progressing, message = because("Reconciling")}
  end
  if is("Ready") then
    return {status = "Healthy", message = (conditions.Ready.message or "")}
  end
  -- Nothing is being changed or stalled, yet no transfer becomes final. A chain that begins, or that has not answered since
  -- the operator started, is no failure.
  local beginning = {NotYetKnown = true, WaitingForGenesis = true, Listening = true, CatchingUp = true}
  for _, kind in ipairs({"Ready", "Available"}) do
    local condition = conditions[kind]
    if condition == nil or condition.status == "Unknown" or beginning[condition.reason] then
      return {status = progressing, message = because(kind)}
    end
  end
  return {status = "Degraded", message = because("Ready")}
end

-- The conditions of what the spec declares beside the chain. False is a failure, unless the reason is one of the following.
local declared = {"BackedUp", "BooksCurrent", "DesksReady", "ClientsReady", "CertificatesReady", "StorageSynced", "DrainsProtected",
  "StorageSufficient", "LedgerProtected", "ProtocolCurrent"}
-- The owner has chosen these, or may leave them as they are.
local harmless = {NotConfigured = true, Rehearsal = true, Paused = true, StorageDiffers = true, DrainsUnprotected = true,
  PrivacyUnstated = true, ProtocolOutdated = true}
-- These end by themselves.
local passing = {UpdatingTokens = true, AwaitsProtection = true}

local failures, waits = {}, {}
for _, kind in ipairs(declared) do
  local condition = conditions[kind]
  if condition ~= nil and not is(kind) and not harmless[condition.reason] then
    local fails = condition.status == "False" and not passing[condition.reason]
    table.insert(fails and failures or waits, kind .. " is " .. condition.status .. ", " .. because(kind))
  end
end

local health = chainHealth()
if #failures > 0 then
  if health.status == "Degraded" then
    table.insert(failures, 1, health.message)
  end
  health = {status = "Degraded", message = table.concat(failures, "; ")}
elseif #waits > 0 and health.status == "Healthy" then
  health = {status = progressing, message = table.concat(waits, "; ")}
end
-- It also has what is no failure, such as StakeDiffers, OtherChain and ProtocolOutdated.
if (status.warning or "") ~= "" then
  health.message = health.message .. " (warning: " .. status.warning .. ")"
end
return health
