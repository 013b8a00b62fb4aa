# Differences from a release that cannot be undone, usually because a later release has them too,
# and changed validation rules that were reviewed.
# Each is written as `make compatibility` prints it. An entry that matches nothing fails the check.

- surface: go
  releases: [0.1.0]
  differences:
    - "node/chain: HeaderVersion: value changed from 1 to 3"
  reason: The constant is the newest version of the protocol. Only programs that build block headers are affected.

- surface: go
  releases: [0.2.0, 0.3.0]
  differences:
    - "node/chain: HeaderVersion: value changed from 2 to 3"
  reason: The constant is the newest version of the protocol. Only programs that build block headers are affected.

- surface: go
  releases: [0.1.0]
  differences:
    - "node/httpapi/api: Node: old is comparable, new is not"
    - "node/httpapi/api: Status: old is comparable, new is not"
    - "node/httpapi/api: Transaction: old is comparable, new is not"
  reason: 0.2.0 released these types with slice fields. Compare them with reflect.DeepEqual instead of ==.

- surface: go
  releases: [0.1.0, 0.2.0]
  differences:
    - "node/httpapi/client: Client: old is comparable, new is not"
  reason: 0.3.0 released the function field Retrying. Programs hold a pointer to a Client, and pointers are still comparable.

- surface: helm
  releases: [0.1.0]
  differences:
    - "values.pollInterval: has the stricter maxLength 20"
  reason: The limit dates from 0.2.0, and refuses only a spelling. Any interval can be written in 20 characters.

# Reviewed rules and defaults. The hash changes with any rule of the field: review it again, and update the reason.

- surface: openapi
  releases: [0.1.0, 0.2.0]
  differences:
    - "GET /blocks/{id}/raw: for the `query` request parameter `timeout`, default value was changed from `30s` to `20s`"
    - "GET /transactions/{id}: for the `query` request parameter `timeout`, default value was changed from `30s` to `20s`"
    - "POST /transaction/create/: for the `query` request parameter `timeout`, default value was changed from `30s` to `20s`"
  reason: 0.3.0 released the default of 20s. A request that needs to wait longer sets timeout.

- surface: openapi
  releases: [0.2.0]
  differences:
    - "GET /events: for the `query` request parameter `timeout`, default value was changed from `30s` to `20s`"
    - "PUT /transactions/{id}: for the `query` request parameter `timeout`, default value was changed from `30s` to `20s`"
  reason: 0.3.0 released the default of 20s. A request that needs to wait longer sets timeout.

- surface: crd
  releases: [0.1.0]
  differences:
    - "v1alpha1.spec.params.evidenceMaxAge: the default changed from 100000 to null"
  reason: Since 0.2.0 the default depends on the protocol version of the chain. It is still 100000 for version 1.

- surface: crd
  releases: [0.1.0]
  differences:
    - 'v1alpha1.spec.telemetry.datadog.env: the default changed from "dev" to null'
  reason: Since 0.2.0 the tag env is that of the Datadog agent. Existing networks have "dev" stored.

- surface: crd
  releases: [0.1.0]
  differences:
    - 'v1alpha1.status: the default changed from null to {"observedGeneration":-1}'
  reason: Only the operator writes the status. The default marks a network that it has not seen yet.

- surface: crd
  releases: [0.1.0, 0.2.0, 0.3.0]
  differences:
    - "v1alpha1.spec.image.repository: review the rules eea6ea"
    - "v1alpha1.spec.image: review the rules c5ba9c"
  reason: Refuses only a repository and a tag that together gave an invalid image reference.

- surface: crd
  releases: [0.1.0, 0.2.0]
  differences:
    - "v1alpha1.spec.image.tag: review the rules 49d1dc"
  reason: The pattern also accepts TAG@sha256:….

- surface: crd
  releases: [0.3.0]
  differences:
    - "v1alpha1.spec.peering: review the rules 8668cd"
  reason: The new rules apply only if one of the new fields externalTrafficPolicy, loadBalancerClass and loadBalancerSourceRanges is set.

- surface: crd
  releases: [0.1.0, 0.2.0, 0.3.0]
  differences:
    - "v1alpha1.spec.service: review the rules a015b0"
  reason: The new rules apply only if one of the new fields externalTrafficPolicy, loadBalancerClass and loadBalancerSourceRanges is set.

- surface: crd
  releases: [0.1.0, 0.2.0]
  differences:
    - "v1alpha1.spec.resources.limits.*: review the rules 0ce52e"
    - "v1alpha1.spec.resources.requests.*: review the rules 0ce52e"
    - "v1alpha1.spec.storage.size: review the rules 95147f"
  reason: >-
    The exponent of a quantity has at most two digits. That refuses only spellings such as 1e003, and sizes that no
    machine has.

- surface: crd
  releases: [0.2.0]
  differences:
    - "v1alpha1.spec.storage.maxSize: review the rules 95147f"
  reason: >-
    The exponent of a quantity has at most two digits. That refuses only spellings such as 1e003, and sizes that no
    machine has.

- surface: crd
  releases: [0.1.0, 0.2.0]
  differences:
    - "v1alpha1.spec.storage: review the rules e03d73"
  reason: Kubernetes refuses a volume of size 0 too. The rule for maxSize is as old as that field.

- surface: crd
  releases: [0.1.0, 0.2.0]
  differences:
    - "v1alpha1.spec.faucet.balance: review the rules 290614"
    - "v1alpha1.spec.validators.overrides[].stake: review the rules 290614"
    - "v1alpha1.spec.validators.replicas: review the rules 1cd372"
    - "v1alpha1.spec.validators.stake: review the rules 290614"
    - "v1alpha1.status.onlineStake: review the rules 290614"
    - "v1alpha1.status.totalStake: review the rules 290614"
    - "v1alpha1.status.validators[].stake: review the rules 290614"
  reason: The new rule repeats the lower bound that the pattern or the minimum already set.

- surface: crd
  releases: [0.2.0]
  differences:
    - "v1alpha1.spec.params.staking.absentLimit: review the rules b98e3f"
    - "v1alpha1.spec.params.staking.closed: review the rules f91ec1"
    - "v1alpha1.spec.params.staking.commissionPermille: review the rules b98e3f"
    - "v1alpha1.spec.params.staking.minStake: review the rules 786774"
    - "v1alpha1.spec.params.staking.unbonding: review the rules 36ad1c"
  reason: The rule that keeps staking immutable moved from spec to each field.

- surface: crd
  releases: [0.1.0, 0.2.0]
  differences:
    - "v1alpha1.spec: review the rules bc70d2"
    - "v1alpha1: review the rules d065ea"
  reason: >-
    The rules for join apply only if that field is set. Those for chainID, allocations and stake accept all that the
    earlier ones did.

- surface: crd
  releases: [0.1.0, 0.2.0]
  differences:
    - "v1alpha1.spec.allocations: review the rules 28d55d"
    - "v1alpha1.spec.allocations[].balance: review the rules dd4532"
    - "v1alpha1.spec.faucet: review the rules ca2699"
    - "v1alpha1.spec.params.blockReward: review the rules 786774"
    - "v1alpha1.spec.params.clockDrift: review the rules 10a3ec"
    - "v1alpha1.spec.params.maxBytes: review the rules b98e3f"
    - "v1alpha1.spec.params.maxIdle: review the rules 10a3ec"
    - "v1alpha1.spec.params.maxTxs: review the rules b98e3f"
    - "v1alpha1.spec.params.minFee: review the rules 786774"
    - "v1alpha1.spec.params.minTxs: review the rules b98e3f"
    - "v1alpha1.spec.params.setDelay: review the rules b98e3f"
    - "v1alpha1.spec.params.slashPermille: review the rules b98e3f"
    - "v1alpha1.spec.params.timeouts.precommit: review the rules 36ad1c"
    - "v1alpha1.spec.params.timeouts.precommitStep: review the rules 36ad1c"
    - "v1alpha1.spec.params.timeouts.prevote: review the rules 36ad1c"
    - "v1alpha1.spec.params.timeouts.prevoteStep: review the rules 36ad1c"
    - "v1alpha1.spec.params.timeouts.propose: review the rules 36ad1c"
    - "v1alpha1.spec.params.timeouts.proposeStep: review the rules 36ad1c"
    - "v1alpha1.spec.params: review the rules 408470"
    - "v1alpha1.spec.treasury.balance: review the rules 786774"
  reason: >-
    The rules that keep the genesis immutable moved from spec to each field, and compare values instead of their
    spelling. The pattern already refused negative amounts.

- surface: helm
  releases: [0.1.0]
  differences:
    - 'values.datadog.env: the default changed from "dev" to ""'
  reason: Since 0.2.0 the tag env is that of the Datadog agent. Set "dev" to keep it.

- surface: helm
  releases: [0.1.0, 0.2.0]
  differences:
    - 'values.image.repository: the default changed from "posnet/posnet" to "localhost/posnet"'
  reason: 0.3.0 released a default that no public registry serves. Set image.repository to keep the earlier one.

- surface: helm
  releases: [0.1.0, 0.2.0]
  differences:
    - 'values.nodeSelector: the default changed from {} to {"kubernetes.io/os":"linux"}'
  reason: 0.3.0 released this default. The image runs only on Linux.

- surface: helm
  releases: [0.1.0, 0.2.0, 0.3.0]
  differences:
    - "values.image.repository: review the rules 527ba6"
    - "values.image.tag: review the rules 52ffb3"
    - "values.image: review the rules 7d0e02"
  reason: Refuses only a repository and a tag that together gave an invalid image reference.

- surface: helm
  releases: [0.1.0, 0.2.0, 0.3.0]
  differences:
    - "values.extraArgs[]: review the rules 247178"
  reason: >-
    Accepts all that 0.2.0 and 0.3.0 did. Since 0.2.0, the value in --flag=value is checked if the flag has limits, and
    needs a common spelling: --graceful-shutdown=0 of 0.1.0 is now written --graceful-shutdown=0s.

- surface: helm
  releases: [0.3.0]
  differences:
    - "values.canaryPeriod: review the rules f2372a"
  reason: Only the form of the schema changed. It accepts the same durations.

- surface: helm
  releases: [0.1.0, 0.2.0, 0.3.0]
  differences:
    - "values.pollInterval: review the rules f2372a"
  reason: >-
    Accepts the same durations as 0.2.0. Of those that the operator of 0.1.0 accepted, it refuses only spellings such as
    0.05m.

- surface: helm
  releases: [0.1.0]
  differences:
    - "values.datadog.env: review the rules 2e1643"
    - "values.nodeImage: review the rules e3f7d3"
  reason: Refuses only what is not a valid label value or image reference.
