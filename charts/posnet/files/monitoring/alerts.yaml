# Alert rules for Prometheus 2.45 and later. What each alert means and what to do: docs/troubleshooting.md#alerts.
#
# critical wakes a person: nothing becomes final, or soon will not. warning is a ticket.
#
# Every node reports the whole chain, and a node may be scraped twice: so take the maximum or minimum over nodes, never a sum.
# Each alert about a network has the label network. The operator's metrics call it name.
# Every "by" and "on" has the label cluster, which keeps namesakes apart in a central store. Series need not have it.
#
# A critical alert ends only on evidence. Its last clause reads ALERTS, and keeps it firing while its source is gone.
# If the summary has a figure, that clause gives -1, and the figure is left out.
#
# promtool test rules *_test.yaml tests them.
groups:
# A pod without an address is no target and has no "up", so an outage looks like a deletion. Only the operator can tell
# them apart. These rules remember what it has declared, for the time when it is gone too.
- name: posnet-expected
  rules:
  # 1 for a replica that reconciles, and 0 for one that is down or a standby. The label operator is its namespace.
  - record: posnet:operator_active
    expr: |
      max by (cluster, operator, pod, instance) (label_replace(
        up{job="posnet-operator"} unless on (cluster, namespace, pod, job) leader_election_master_status == 0
        or 0 * up{job="posnet-operator"},
        "operator", "$1", "namespace", "(.+)"))

  # When an operator last declared the network; 0 if it is stopped or was just deleted. It counts as deleted if its
  # operator omits it, after two minutes in which to find it. An operator that is gone for three days was uninstalled.
  - record: posnet:network_declared:timestamp
    expr: |
      time() * max by (cluster, namespace, network, operator) (
        label_replace(posnet_operator_network_validators > bool 0, "network", "$1", "name", "(.+)")
        * on (cluster, pod, instance) group_left (operator)
        group by (cluster, operator, pod, instance) (posnet:operator_active)
      )
      or on (cluster, namespace, network)
      0 * (last_over_time(posnet:network_declared:timestamp[1h]) > 0)
      and on (cluster, operator) (
        min_over_time(posnet:operator_active[2m]) == 1 and posnet:operator_active offset 2m
        and on (cluster, pod, instance) up{job="posnet-operator"} == 1
      )
      or on (cluster, namespace, network)
      last_over_time(posnet:network_declared:timestamp[1h]) > 0 > time() - 3 * 86400

  # The networks and pods that should run. Without an operator, those are the targets.
  - record: posnet:network_expected
    expr: |
      group by (cluster, namespace, network) (posnet:network_declared:timestamp > 0 or up{job="posnet-node"})
      unless on (cluster, namespace, network) posnet:network_declared:timestamp == 0

  # A scrape without honor_labels, as on OpenShift, replaces each declared pod with the operator's own.
  - record: posnet:pod_expected
    expr: |
      group by (cluster, namespace, network, pod) (
        up{job="posnet-node"}
        or label_replace(posnet_operator_network_declared_pod, "network", "$1", "name", "(.+)")
        unless on (cluster, namespace, pod) up{job="posnet-operator"}
        or posnet:pod_expected
        and on (cluster, namespace, network) posnet:network_declared:timestamp > 0
        unless on (cluster, namespace, network) label_replace(
          posnet_operator_network_validators, "network", "$1", "name", "(.+)")
      )

- name: posnet-chain
  rules:
  # A node that is behind takes every validator that is ahead of it for online, even one that is behind too. So its view
  # counts only while no other node has more blocks.
  - record: posnet:outdated_view
    expr: |
      posnet_catchup_lag_blocks > 0
      and posnet_chain_height < on (cluster, namespace, network) group_left ()
        max by (cluster, namespace, network) (posnet_chain_height)

  # The operator knows which networks have not begun, which are stopped, and which only cannot be scraped.
  # Nodes that these rules have never seen, as in the operator's namespace on OpenShift, are not missed without it.
  - alert: PosnetNetworkDown
    expr: |
      (
        max by (cluster, namespace, network) (up{job="posnet-node"}) == 0
        or
        max by (cluster, namespace, network) (label_replace(
          posnet_operator_network_condition{type="Available", reason="NotYetKnown"}, "network", "$1", "name", "(.+)")) == 0
        or
        max by (cluster, namespace, network) (posnet:network_expected)
        and on (cluster, namespace, network)
          (max_over_time(up{job="posnet-node"}[3d]) or ALERTS{alertname="PosnetNetworkDown", alertstate="firing"})
      )
      unless on (cluster, namespace, network) up{job="posnet-node"} == 1
      unless on (cluster, namespace, network) label_replace(
        posnet_operator_network_condition{type="Available", reason=~"QuorumOnline|WaitingForGenesis|Stopped"}, "network", "$1", "name", "(.+)")
    for: 2m
    labels:
      severity: critical
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: all nodes are down'
      description: The API is unavailable. The chain is halted until validators with more than two thirds of the stake are online, here or at other owners.
      runbook: docs/troubleshooting.md#posnetnetworkdown

  # A node that has just started, or is cut off, has no votes of others: the best informed node counts.
  - alert: PosnetNoQuorum
    expr: |
      max by (cluster, namespace, network) (posnet_online_stake / posnet_total_stake unless posnet:outdated_view) <= 2 / 3
      or
      -max by (cluster, namespace, network) (ALERTS{alertname="PosnetNoQuorum", alertstate="firing"})
      and on (cluster, namespace, network) posnet:network_expected
      unless on (cluster, namespace, network) posnet_total_stake > 0
    for: 1m
    labels:
      severity: critical
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: no quorum{{ if ge $value 0.0 }}, only {{ $value | humanizePercentage }} of the stake is online{{ end }}'
      description: The chain is halted until validators with more than two thirds of the stake are online. One that is behind does not count until it has caught up. Transactions stay pending, and the chain then resumes automatically. On a chain of several owners, the nodes here may only be cut off from the others. If the missing validators are permanently lost, see docs/recovery.md.
      runbook: docs/troubleshooting.md#posnetnoquorum

  # An idle chain has no block due. Only validators that hear a quorum now and then are asked, since one that is cut off waits alone; and
  # one that lags is not at the height that the chain had. Heights are compared, not times: clocks may be wrong.
  - alert: PosnetChainHalted
    expr: |
      max by (cluster, namespace, network) (
        posnet_chain_height
        and posnet_block_due == 1
        and posnet_validator_active == 1
        and max_over_time(posnet_online_stake[1m]) / posnet_total_stake > 2 / 3
      )
      == max by (cluster, namespace, network) (posnet_chain_height offset 1m)
      or
      -max by (cluster, namespace, network) (ALERTS{alertname="PosnetChainHalted", alertstate="firing"})
      and on (cluster, namespace, network) posnet:network_expected
      unless max by (cluster, namespace, network) (posnet_chain_height)
        > max by (cluster, namespace, network) (posnet_chain_height offset 1m > 0)
      unless max by (cluster, namespace, network) (
        posnet_block_due and posnet_validator_active == 1 and posnet_online_stake / posnet_total_stake > 2 / 3
      ) == 0
    for: 1m
    labels:
      severity: critical
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: the chain has halted{{ if ge $value 0.0 }} at height {{ printf "%.0f" $value }}{{ end }}'
      description: A block is due, but none is produced although a quorum is online. Transactions stay pending, and are rejected once the mempools are full. A pending recovery waits for all its members, see docs/recovery.md.
      runbook: docs/troubleshooting.md#posnetchainhalted

  # The volumes of a network fill at the same pace, so they are full at the same time. Below 64 MiB a node signs nothing. A few minutes
  # after its start nothing can be said of hours. Nor can it of a node that removes old blocks: it does so when 70 % are used, again and
  # again, and between two times its disk seems to fill. What is above 80 % it cannot remove.
  # The alert ends when each pod has room or a forecast. A node that cannot open its database reports the size 0.
  - alert: PosnetDisksFull
    expr: |
      sum by (cluster, namespace, network) (max by (cluster, namespace, network, pod) (
        posnet_validator_stake
        and (
          predict_linear(posnet_disk_free_bytes[1h], 4 * 3600) < 64 * 1024 * 1024
          and posnet_disk_free_bytes offset 30m
          and posnet_disk_free_bytes / posnet_disk_size_bytes < 0.2
          or posnet_disk_free_bytes < 64 * 1024 * 1024 and posnet_disk_size_bytes > 0
        )
      ))
      / max by (cluster, namespace, network) (posnet_total_stake) >= 1 / 3
      or
      -max by (cluster, namespace, network) (ALERTS{alertname="PosnetDisksFull", alertstate="firing"})
      and on (cluster, namespace, network) posnet:network_expected
      and on (cluster, namespace, network) (
        posnet:pod_expected unless on (cluster, namespace, network, pod) (
          posnet_disk_free_bytes / posnet_disk_size_bytes >= 0.2
          or posnet_disk_size_bytes > 0 and posnet_disk_free_bytes offset 30m
        )
      )
    for: 5m
    labels:
      severity: critical
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: validators{{ if ge $value 0.0 }} with {{ $value | humanizePercentage }} of the stake{{ end }} will run out of disk space within 4 hours'
      description: The chain halts when a third of the stake stops signing. Enlarge the volumes, or let nodes prune; with a backup, they wait for it.
      runbook: docs/troubleshooting.md#posnetdisksfull

  # Networks that are made without room for a failure, such as of one validator, are well as long as everybody is there.
  # A validator that is too far behind to vote counts as offline.
  # A validator that stays away leaves the set, and then only the operator misses it. The range covers the time until it reports that.
  # Without the operator, the alert lasts while a pod is down.
  - alert: PosnetNotFaultTolerant
    expr: |
      (
        min by (cluster, namespace, network) (posnet_validators_offline and posnet_total_stake > 0 unless posnet:outdated_view) > 0
        or
        max by (cluster, namespace, network) (label_replace(posnet_operator_network_validators_absent, "network", "$1", "name", "(.+)")) > 0
        or
        max by (cluster, namespace, network) (max_over_time(posnet_validators[3m]) - posnet_validators) > 0
        or
        count by (cluster, namespace, network) (
          posnet:pod_expected unless on (cluster, namespace, network, pod) up{job="posnet-node"} == 1
        )
        and on (cluster, namespace, network) ALERTS{alertname="PosnetNotFaultTolerant"}
        unless on (cluster, namespace, network) label_replace(
          posnet_operator_network_validators_absent, "network", "$1", "name", "(.+)")
      )
      and max by (cluster, namespace, network) (posnet_fault_tolerant unless posnet:outdated_view) == 0
      and max by (cluster, namespace, network) (posnet_online_stake / posnet_total_stake unless posnet:outdated_view) > 2 / 3
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: validators offline: {{ $value }}; another failure may halt the chain'
      description: Transactions are still finalized. A validator that is behind counts as offline. The chain loses its quorum if the largest remaining validator fails.
      runbook: docs/troubleshooting.md#posnetnotfaulttolerant

  - alert: PosnetSlowFinality
    expr: |
      histogram_quantile(0.95, sum by (cluster, namespace, network, le) (rate(posnet_consensus_finality_seconds_bucket[10m]))) > 1
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: block finality p95 is {{ $value | humanizeDuration }}'
      description: Finality is normally below one second. A disk, a CPU or the network between the nodes is too slow.
      runbook: docs/troubleshooting.md#posnetslowfinality

  - alert: PosnetPoolFull
    expr: |
      max by (cluster, namespace, network) (rate(posnet_mempool_rejected_total{reason="pool_full"}[5m])) > 0
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: a mempool is full, and rejects {{ $value | humanize }} transactions per second'
      description: Clients get the error pool_full and must retry. Transactions arrive faster than they are finalized.
      runbook: docs/troubleshooting.md#posnetpoolfull

  # Which clock is wrong cannot be told from here: blocks follow the fastest one, so that the others seem slow. A chain at rest keeps its
  # last value, which says nothing of now. If blocks are seconds apart, only those of the fast validator show its lead.
  - alert: PosnetClocksDiffer
    expr: |
      max by (cluster, namespace, network) (
        (max_over_time(posnet_proposal_time_offset_seconds[5m]) > 1 or abs(posnet_proposal_time_offset_seconds))
        and changes(posnet_chain_height[10m]) >= 5
      ) > 1
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: clock skew between nodes is {{ $value | humanizeDuration }}'
      description: Transactions are still finalized. Beyond spec.params.clockDrift a validator's blocks are rejected, and it no longer counts towards the quorum.
      runbook: docs/troubleshooting.md#posnetclocksdiffer

  # Only private nodes have this metric. The delay leaves time for a rollout that makes the pods private.
  - alert: PosnetPeerNotPrivate
    expr: |
      max by (cluster, namespace, network) (posnet_peers_not_private) > 0
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: admitted peers that are not private: {{ $value }}'
      description: Anyone who reaches such a peer can copy the chain. Transactions are still finalized.
      runbook: docs/troubleshooting.md#posnetpeernotprivate

  # Only watched accounts have this metric. 2,000 fees are at most 1,000 payments of an asset, which a busy account makes in
  # minutes, so the second case looks a week ahead.
  - alert: PosnetAccountLowOnFees
    expr: |
      min by (cluster, namespace, network, address) (posnet_account_fees_left) < 2000
      or
      min by (cluster, namespace, network, address) (posnet_account_fees_left) < 7 * (
        min by (cluster, namespace, network, address) (posnet_account_fees_left offset 1d)
        - min by (cluster, namespace, network, address) (posnet_account_fees_left)
      )
    for: 15m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: {{ $labels.address }} has POS for only {{ $value }} more fees'
      description: When they are used up, the account can neither pay nor cancel, whatever else it holds. Send POS to it.
      runbook: docs/troubleshooting.md#posnetaccountlowonfees

- name: posnet-clients
  rules:
  # Refusals must continue for four minutes, which is longer than a client needs to get a new token. They may be five minutes apart,
  # like the starts of a pod that crashes.
  - alert: PosnetClientsRefused
    expr: max by (cluster, namespace, network, code) (increase(posnet_http_refusals_total[6m])) > 0
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: nodes keep refusing clients with status {{ $labels.code }}'
      description: The payments or reads of an application fail, although the chain continues.
      runbook: docs/troubleshooting.md#posnetclientsrefused

  - alert: PosnetHandshakesFail
    expr: |
      max by (cluster, namespace, network) (increase(posnet_http_tls_failures_total[6m])) > 0
      unless on (cluster, namespace, network) posnet_http_certificate_expiry_timestamp_seconds <= time()
      unless on (cluster, namespace, network) label_replace(
        posnet_operator_network_certificate_expiry_timestamp_seconds <= time(), "network", "$1", "name", "(.+)")
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: TLS handshakes keep failing'
      description: A client does not trust the certificate of the API, so its payments or reads fail.
      runbook: docs/troubleshooting.md#posnethandshakesfail

  # cert-manager renews a certificate of 90 days when 30 are left, but not when its authority ends sooner. Nodes know the
  # authorities in tls.crt, and the operator also those in ca.crt.
  - alert: PosnetCertificateExpiring
    expr: |
      min by (cluster, namespace, network) (
        posnet_http_certificate_expiry_timestamp_seconds
        or label_replace(posnet_operator_network_certificate_expiry_timestamp_seconds, "network", "$1", "name", "(.+)")
      ) - time() > 0 < 7 * 86400
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: the API certificate or its CA expires in {{ $value | humanizeDuration }}'
      description: Once it has expired, every client refuses the API.
      runbook: docs/troubleshooting.md#posnetcertificateexpiring

  - alert: PosnetCertificateExpired
    expr: |
      min by (cluster, namespace, network) (
        posnet_http_certificate_expiry_timestamp_seconds
        or label_replace(posnet_operator_network_certificate_expiry_timestamp_seconds, "network", "$1", "name", "(.+)")
      ) <= time()
      or
      max by (cluster, namespace, network) (ALERTS{alertname="PosnetCertificateExpired", alertstate="firing"})
      and on (cluster, namespace, network) posnet:network_expected
      unless on (cluster, namespace, network) (
        label_replace(posnet_operator_network_validators, "network", "$1", "name", "(.+)")
        or up{job="posnet-node"} == 1 unless on (cluster, namespace, network) posnet:network_declared:timestamp > 0
      )
    for: 1m
    labels:
      severity: critical
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: the API certificate or its CA has expired'
      description: The chain continues, but every client refuses the API until the certificate is renewed.
      runbook: docs/troubleshooting.md#posnetcertificateexpired

  # A network that is not available is stopped, has not begun, or has another alert.
  - alert: PosnetClientsNotReady
    expr: |
      max by (cluster, namespace, network) (label_replace(
        posnet_operator_network_condition{type="ClientsReady", reason!="Held"}, "network", "$1", "name", "(.+)")) == 0
      unless on (cluster, namespace, network) label_replace(
        posnet_operator_network_condition{type="Available"} == 0, "network", "$1", "name", "(.+)")
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: the Secret of a client is not ready'
      description: An application cannot start, or a rotation does not finish. The condition ClientsReady says why.
      runbook: docs/troubleshooting.md#posnetclientsnotready

  # Only the operator knows of a desk that has no pod. Two pods overlap during an update, and the better one counts.
  - alert: PosnetDeskNotServing
    expr: |
      (
        max by (cluster, namespace, network, component) (label_replace(
          posnet_operator_network_desk_serving{state!~"Stopped|Held"}, "network", "$1", "name", "(.+)")) == 0
        or
        min by (cluster, namespace, network, component) (posnet_desk_stuck) == 1
      )
      unless on (cluster, namespace, network) label_replace(
        posnet_operator_network_condition{type="Available"} == 0, "network", "$1", "name", "(.+)")
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: {{ $labels.component }} is unavailable'
      description: Its payments are neither approved nor sent, and waiting requests may expire. The condition DesksReady says why.
      runbook: docs/troubleshooting.md#posnetdesknotserving

  - alert: PosnetDeskCannotWrite
    expr: max by (cluster, namespace, network, component) (posnet_desk_disk_unwritable) == 1
    for: 2m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: {{ $labels.component }} cannot write to its disk'
      description: It refuses requests, approvals and rejections. Its log says why.
      runbook: docs/troubleshooting.md#posnetdeskcannotwrite

  - alert: PosnetDeskChatFailing
    expr: max by (cluster, namespace, network, component) (posnet_desk_chat_failing) == 1
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: {{ $labels.component }} cannot post to its chat'
      description: Approvers are not told what waits for them. The desk's log says why.
      runbook: docs/troubleshooting.md#posnetdeskchatfailing

  - alert: PosnetNetworkHeld
    expr: |
      max by (cluster, namespace, network) (label_replace(
        posnet_operator_network_condition{reason="Held"}, "network", "$1", "name", "(.+)"))
      and on (cluster, namespace, network) label_replace(posnet_operator_network_ready == 1, "network", "$1", "name", "(.+)")
    for: 1h
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: the restored network is still closed to its clients and desks'
      description: The chain runs again. Repeat the lost freezes and changes of keys, and then run kubectl posnet open.
      runbook: docs/troubleshooting.md#held

- name: posnet-node
  rules:
  # If the operator knows what is the matter, PosnetActionNeeded says it. A pod that is no target, such as a Pending
  # one, counts only if these rules see the network's nodes at all.
  - alert: PosnetNodeDown
    expr: |
      max by (cluster, namespace, network, pod) (posnet:pod_expected)
      and on (cluster, namespace, network) (up{job="posnet-node"} or ALERTS{alertname="PosnetNodeDown"})
      unless on (cluster, namespace, network, pod) up{job="posnet-node"} == 1
      unless on (cluster, namespace, network) label_replace(
        posnet_operator_network_condition{type="Stalled", reason!~"ChainHalted|DiskFull|DiskNearlyFull|NodeStopped|PeerNotPrivate"} == 1, "network", "$1", "name", "(.+)")
    for: 15m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: {{ $labels.pod }} is down'
      description: The chain continues while the other validators have more than two thirds of the stake. If the pod runs, only its metrics are missing.
      runbook: docs/troubleshooting.md#posnetnodedown

  # Syncs of 10 ms leave the median payment as it is, and 30 ms make it many times slower. Those of the store grow with
  # the blocks, so they do not count. A slow CPU or link shows as more than a fifth of the turns missed. A node that
  # returns counts the turns of its absence at once, so the alert waits for longer than its range.
  - alert: PosnetValidatorSlow
    expr: |
      (
        sum by (cluster, namespace, network, pod) (rate(posnet_fsync_seconds_sum{file!="store"}[5m]))
        / sum by (cluster, namespace, network, pod) (rate(posnet_fsync_seconds_count{file!="store"}[5m])) > 0.02
        or
        max by (cluster, namespace, network, pod) (
          increase(posnet_proposals_missed_total[10m]) > 2.5 > increase(posnet_blocks_forged_total[10m]) / 4
          unless posnet_catchup_lag_blocks > 20
        )
      )
      and on (cluster, namespace, network, pod) posnet_validator_active * posnet_validator_signing == 1
    for: 15m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: the validator of {{ $labels.pod }} is slow'
      description: Its disk takes more than 20 ms for a sync, or it misses more than a fifth of its proposals. All payments wait when it is its turn to propose.
      runbook: docs/troubleshooting.md#posnetvalidatorslow

  - alert: PosnetNodeStopped
    expr: |
      max by (cluster, namespace, network, pod, reason) (posnet_node_stopped) == 1
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: {{ $labels.pod }} has stopped signing: {{ $labels.reason }}'
      description: The node follows the chain without signing, so its stake is offline until a person has found the cause.
      runbook: docs/troubleshooting.md#posnetnodestopped

  # A validator that contradicts itself is mostly one that has also stopped: that comes first.
  - alert: PosnetValidatorJailed
    expr: |
      max by (cluster, namespace, network, pod) (posnet_validator_jailed) == 1
      unless on (cluster, namespace, network, pod) posnet_node_stopped == 1
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: the validator of {{ $labels.pod }} is jailed'
      description: It has double-signed, and part of its stake was slashed. It rejoins the validator set once the unbonding time is over.
      runbook: docs/troubleshooting.md#posnetvalidatorjailed

  # A node that was away enters again within seconds. A validator without stake matters to no one.
  - alert: PosnetValidatorOutside
    expr: |
      max by (cluster, namespace, network, pod, reason) (
        posnet_validator_outside{reason!="jailed"} and on (cluster, namespace, network, pod) posnet_validator_bonded_stake > 0
      ) == 1
    for: 15m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: the validator of {{ $labels.pod }} has stake but is excluded from the set: {{ $labels.reason }}'
      description: It neither votes nor proposes blocks, so its stakers earn nothing. The others continue without it.
      runbook: docs/troubleshooting.md#posnetvalidatoroutside

  # A node that fetches old blocks wants what the others have already.
  - alert: PosnetUpgradeNotWanted
    expr: |
      max by (cluster, namespace, network, pod) (up{job="posnet-node"}) == 1
      unless on (cluster, namespace, network, pod) posnet_protocol_upgrade_height > 0
      unless on (cluster, namespace, network, pod)
        posnet_protocol_version > on (cluster, namespace, network) group_left () min by (cluster, namespace, network) (posnet_protocol_version)
      and on (cluster, namespace, network) posnet_protocol_upgrade_height > 0
    for: 15m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: {{ $labels.pod }} is not configured for the scheduled protocol upgrade'
      description: At the upgrade height, the chain waits until more than two thirds of the stake agree on a version. A node that does not support the new one falls behind.
      runbook: docs/troubleshooting.md#posnetupgradenotwanted

  - alert: PosnetNodeBehind
    expr: |
      max by (cluster, namespace, network, pod) (posnet_catchup_lag_blocks and deriv(posnet_catchup_lag_blocks[10m]) >= 0) > 20
      unless on (cluster, namespace, network, pod) posnet_disk_free_bytes < 64 * 1024 * 1024
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: {{ $labels.pod }} is {{ printf "%.0f" $value }} blocks behind and is not catching up'
      description: The node gets no requests and its validator does not count towards the quorum. The others continue.
      runbook: docs/troubleshooting.md#posnetnodebehind

  - alert: PosnetDiskFull
    expr: |
      min by (cluster, namespace, network, pod) (posnet_disk_free_bytes and posnet_disk_size_bytes > 0) < 64 * 1024 * 1024
    for: 2m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: the disk of {{ $labels.pod }} is full'
      description: The node neither signs nor stores blocks until space is freed. The volumes of the other nodes fill as fast.
      runbook: docs/troubleshooting.md#posnetdiskfull

  - alert: PosnetDiskFillsUp
    expr: |
      min by (cluster, namespace, network, pod) (
        posnet_disk_free_bytes >= 64 * 1024 * 1024
        and predict_linear(posnet_disk_free_bytes[6h], 3 * 86400) < 64 * 1024 * 1024
        and posnet_disk_free_bytes offset 3h
        and posnet_disk_free_bytes / posnet_disk_size_bytes < 0.2
      )
    for: 30m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: {{ $labels.pod }} has {{ $value | humanize1024 }}B of disk space left, and will run out within 3 days'
      description: Below 64 MiB the node stops signing. The volumes of the other nodes fill as fast, and then the chain halts.
      runbook: docs/troubleshooting.md#posnetdiskfillsup

  # The state takes half of the space, or will take 70 % after seven more days like the last one: then pruning frees nothing more.
  # Growth is counted in records of 250 bytes, because compactions change the bytes. Only nodes with a recent block count: one that
  # catches up adds years of records within hours. A history of less than a day is not extrapolated.
  - alert: PosnetStateFillsDisk
    expr: |
      max by (cluster, namespace, network, pod) (
        posnet_state_bytes / (posnet_disk_limit_bytes > 0)
        and (
          posnet_state_bytes > 0.5 * posnet_disk_limit_bytes
          or
          posnet_state_bytes + on (cluster, namespace, network) group_left () 7 * 250 * (
            max by (cluster, namespace, network) (posnet_state_records)
            - min_over_time(max by (cluster, namespace, network) (
              posnet_state_records > 0 and time() - posnet_last_block_timestamp_seconds < 3600
            )[1d:10m])
          ) > 0.7 * posnet_disk_limit_bytes
        )
      )
    for: 1h
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: the state is filling the disk of {{ $labels.pod }}, and takes {{ $value | humanizePercentage }} now'
      description: The state takes half of the space, or will take 70 % within a week. Pruning cannot free it, so enlarge the volumes of all nodes, or raise --disk-size.
      runbook: docs/troubleshooting.md#posnetstatefillsdisk

- name: posnet-operator
  rules:
  # Each node looks healthy on its own chain. Only the operator compares their blocks.
  - alert: PosnetNodesDisagree
    expr: |
      max by (cluster, namespace, network, name) (label_replace(
        posnet_operator_network_condition{type="Degraded", reason="NodesDisagree"}, "network", "$1", "name", "(.+)")) == 1
      or
      max by (cluster, namespace, network, name) (ALERTS{alertname="PosnetNodesDisagree", alertstate="firing"})
      and on (cluster, namespace, network) posnet:network_expected
      unless on (cluster, namespace, name) posnet_operator_network_condition{type="Available", reason!="NotYetKnown"}
    labels:
      severity: critical
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: pods have different blocks at the same height'
      description: A payment may be final at one pod and unknown at another. Stop payments, and delete no volume.
      runbook: docs/troubleshooting.md#nodesdisagree

  # Nodes on empty volumes answer and may hear each other, so the alerts about stake and blocks can stay silent.
  - alert: PosnetChainLost
    expr: |
      max by (cluster, namespace, network, name) (label_replace(
        posnet_operator_network_condition{type="Degraded", reason="ChainLost"}, "network", "$1", "name", "(.+)")) == 1
      or
      max by (cluster, namespace, network, name) (ALERTS{alertname="PosnetChainLost", alertstate="firing"})
      and on (cluster, namespace, network) posnet:network_expected
      unless on (cluster, namespace, name) posnet_operator_network_condition{type="Available", reason!="NotYetKnown"}
    for: 2m
    labels:
      severity: critical
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: too many volumes are lost to continue the chain'
      description: The chain has halted. Delete nothing, because a recovery needs the surviving volumes.
      runbook: docs/troubleshooting.md#chainlost

  - alert: PosnetNoAPI
    expr: |
      max by (cluster, namespace, network, name) (label_replace(
        posnet_operator_network_condition{type="Ready", reason="NoAPI"}, "network", "$1", "name", "(.+)")) == 0
      or
      max by (cluster, namespace, network, name) (ALERTS{alertname="PosnetNoAPI", alertstate="firing"})
      and on (cluster, namespace, network) posnet:network_expected
      unless on (cluster, namespace, name) posnet_operator_network_condition{type="Available"} == 1
    for: 2m
    labels:
      severity: critical
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: the API is unavailable, because no pod is ready'
      description: The chain continues, but its users cannot reach it, since the network's Service has no ready endpoints.
      runbook: docs/troubleshooting.md#posnetnoapi

  # The reasons left out have an alert of their own.
  - alert: PosnetActionNeeded
    expr: |
      max by (cluster, namespace, network, name, reason) (label_replace(
        posnet_operator_network_condition{type="Stalled", reason!~"CertificateExpired|ChainHalted|ChainLost|DiskFull|DiskNearlyFull|NodesDisagree|NodeStopped|PeerNotPrivate"},
        "network", "$1", "name", "(.+)")) == 1
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: manual action needed: {{ $labels.reason }}'
      description: The operator cannot fix the problem automatically. If finality had stopped, another alert would say so.
      runbook: docs/troubleshooting.md#posnetactionneeded

  # A permanent failure is retried with backoff, at least every 30 seconds.
  - alert: PosnetOperatorFails
    expr: |
      max by (cluster, namespace) (increase(controller_runtime_reconcile_total{job="posnet-operator", result="error"}[20m])) > 0
    for: 30m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}the posnet operator in {{ $labels.namespace }} keeps failing: {{ printf "%.0f" $value }} reconcile errors in 20 minutes'
      description: Networks keep running. At least one is not repaired, changed or scaled, and its conditions may be stale.
      runbook: docs/troubleshooting.md#posnetoperatorfails

  # A pod that is gone has no "up". One that has been gone for days was taken away, and a network outside Kubernetes never had one.
  - alert: PosnetOperatorDown
    expr: |
      max by (cluster, namespace) (max_over_time(up{job="posnet-operator"}[3d])) == 1
      unless on (cluster, namespace) label_replace(posnet:operator_active == 1, "namespace", "$1", "operator", "(.*)")
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}the posnet operator in {{ $labels.namespace }} is down'
      description: Networks keep running. Nothing is repaired, changed or scaled, and the alerts that rely on the operator cannot begin.
      runbook: docs/troubleshooting.md#posnetoperatordown

# An exporter that waits for the lock reports 0, and one that has stopped reports nothing: so take the maximum, also over time.
# While a network is not available, its books cannot be current: it is stopped, has not begun, or has another alert.
- name: posnet-books
  rules:
  - alert: PosnetExportStuck
    expr: |
      min by (cluster, namespace, network, component, database, schema) (posnet_export_stuck) == 1
      unless on (cluster, namespace, network) label_replace(
        posnet_operator_network_condition{type="Available"} == 0, "network", "$1", "name", "(.+)")
    for: 2m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}: all attempts to export to {{ $labels.database }}.{{ $labels.schema }} fail'
      description: Recent payments are missing in the database. The exporter keeps trying, and its log says why it fails.
      runbook: docs/troubleshooting.md#posnetexportstuck

  # If a declared export has no pod, the operator tells whether it was removed: see PosnetBooksNotCurrent.
  - alert: PosnetExportBehind
    expr: |
      (
        time() - max by (cluster, namespace, network, database, schema) (
          max_over_time(posnet_export_synced_timestamp_seconds{component!~"export-.+"}[3d])
        ) > 300
        unless on (cluster, namespace, network, database, schema) posnet_export_stuck == 1
        or
        min by (cluster, namespace, network, component, database, schema) (posnet_export_lag_seconds{component=~"export-.+"}) > 300
        unless on (cluster, namespace, network, component) posnet_export_stuck == 1
      )
      unless on (cluster, namespace, network) label_replace(
        posnet_operator_network_condition{type="Available"} == 0, "network", "$1", "name", "(.+)")
    for: 1m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}: the export to {{ $labels.database }}.{{ $labels.schema }} is more than five minutes behind'
      description: Recent payments are missing in the database. The export resumes without loss as long as a node keeps the blocks.
      runbook: docs/troubleshooting.md#posnetexportbehind

  - alert: PosnetExportCheckFailed
    expr: |
      max by (cluster, namespace, network, database, schema) (max_over_time(posnet_export_differences[10m])) > 0
      or
      time() - max by (cluster, namespace, network, database, schema) (posnet_export_check_due_timestamp_seconds > 0) > 86400
    for: 1m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}: the books in {{ $labels.database }}.{{ $labels.schema }} have not passed their check'
      description: A balance in the database differs from the chain, or the check is a day overdue. The exporter corrects nothing.
      runbook: docs/troubleshooting.md#posnetexportcheckfailed

  - alert: PosnetWebhookStuck
    expr: |
      min by (cluster, namespace, network, component) (posnet_follow_stuck) == 1
      unless on (cluster, namespace, network) label_replace(
        posnet_operator_network_condition{type="Available"} == 0, "network", "$1", "name", "(.+)")
    for: 2m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: all attempts of {{ $labels.component }} fail'
      description: All later entries wait. The status of the network names the entry, and what its receiver has answered.
      runbook: docs/troubleshooting.md#posnetwebhookstuck

  - alert: PosnetWebhookBehind
    expr: |
      min by (cluster, namespace, network, component) (posnet_follow_lag_seconds) > 300
      unless on (cluster, namespace, network, component) posnet_follow_stuck == 1
      unless on (cluster, namespace, network) label_replace(
        posnet_operator_network_condition{type="Available"} == 0, "network", "$1", "name", "(.+)")
    for: 1m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: {{ $labels.component }} is {{ $value | humanizeDuration }} behind'
      description: Its receiver learns of payments late. No entry is lost as long as a node keeps the blocks.
      runbook: docs/troubleshooting.md#posnetwebhookbehind

  # This is the condition BooksCurrent, for each export and webhook that raises none of the alerts above.
  - alert: PosnetBooksNotCurrent
    expr: |
      max by (cluster, namespace, network, component) (label_replace(
        posnet_operator_network_delivery_current{state!~"Stopped|Held"}, "network", "$1", "name", "(.+)")) == 0
      unless on (cluster, namespace, network, component) (
        posnet_export_stuck == 1 or posnet_export_lag_seconds > 300 or posnet_export_differences > 0
        or posnet_follow_stuck == 1 or posnet_follow_lag_seconds > 300
      )
      unless on (cluster, namespace, network) label_replace(
        posnet_operator_network_condition{type="Available"} == 0, "network", "$1", "name", "(.+)")
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: {{ $labels.component }} is not current, and does not report why'
      description: Its pod does not start, or is in a crash loop. The condition BooksCurrent says why.
      runbook: docs/troubleshooting.md#posnetbooksnotcurrent

# A backup never stops payments, so these are warnings. Two writers overlap during an update, and the better one counts.
- name: posnet-backup
  rules:
  - alert: PosnetBackupBehind
    expr: |
      min by (cluster, namespace, network) (posnet_backup_lag_seconds) > 600
      unless on (cluster, namespace, network) label_replace(
        posnet_operator_network_condition{type="Available", reason="Stopped"}, "network", "$1", "name", "(.+)")
    for: 1m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: the backup is {{ $value | humanizeDuration }} behind'
      description: Newer payments would be lost with the cluster, and pruning waits. Repair the bucket, the credentials or the nodes, as the writer's log says.
      runbook: docs/troubleshooting.md#posnetbackupbehind

  # A writer that restarts all the time counts as absent: each start resets its lag. One that is only not scraped has another reason.
  - alert: PosnetBackupWriterDown
    expr: |
      max by (cluster, namespace, network) (label_replace(
        posnet_operator_network_condition{type="BackedUp", reason=~"Failing|NotYetKnown"}, "network", "$1", "name", "(.+)")) == 0
      unless on (cluster, namespace, network)
        (posnet_backup_lag_seconds and on (cluster, namespace, pod, job) time() - process_start_time_seconds > 120)
      unless on (cluster, namespace, network) label_replace(
        posnet_operator_network_condition{type="Available", reason=~"Stopped|WaitingForGenesis"}, "network", "$1", "name", "(.+)")
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: the backup writer is down'
      description: Nothing is backed up, and pruning waits. The condition BackedUp and the events of the pod say why it does not run.
      runbook: docs/troubleshooting.md#posnetbackupwriterdown

  # A restarted writer does not know what an emptied backup had. The operator does.
  - alert: PosnetBackupGap
    expr: |
      (
        max by (cluster, namespace, network) (posnet_backup_gap_blocks) > 0
        or
        max by (cluster, namespace, network) (label_replace(
          posnet_operator_network_backup_lost_blocks, "network", "$1", "name", "(.+)")) > 0
      )
      unless on (cluster, namespace, network) label_replace(
        posnet_operator_network_condition{type="Available", reason="Stopped"}, "network", "$1", "name", "(.+)")
    for: 1m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: the backup lacks {{ printf "%.0f" $value }} blocks'
      description: A restore cannot pass them. Unless the writer gets them from a node, put deleted objects back, copy them from another owner's backup, or begin a new backup at another URL.
      runbook: docs/troubleshooting.md#posnetbackupgap

  # Snapshots may be months apart, so their age says nothing.
  - alert: PosnetBackupSnapshotOld
    expr: |
      min by (cluster, namespace, network) (posnet_backup_snapshot_overdue_seconds) > 86400
      unless on (cluster, namespace, network) posnet_backup_lag_seconds > 600
      unless on (cluster, namespace, network) label_replace(
        posnet_operator_network_condition{type="Available", reason="Stopped"}, "network", "$1", "name", "(.+)")
    for: 30m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: a snapshot for the backup has been due for {{ $value | humanizeDuration }}'
      description: A restore takes longer each day, because it executes all blocks since then. The writer's log says why snapshots fail.
      runbook: docs/troubleshooting.md#posnetbackupsnapshotold

  - alert: PosnetBackupWarning
    expr: |
      (
        max by (cluster, namespace, network) (posnet_backup_warnings) > 0
        or
        max by (cluster, namespace, network) (label_replace(
          posnet_operator_network_backup_warnings, "network", "$1", "name", "(.+)")) > 0
      )
      unless on (cluster, namespace, network) label_replace(
        posnet_operator_network_condition{type="Available", reason="Stopped"}, "network", "$1", "name", "(.+)")
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: the writer of the backup has a warning'
      description: Blocks are stored, but something else writes to the backup or deletes from it. The condition BackedUp says what to do.
      runbook: docs/troubleshooting.md#backupwarning

  # Only the operator knows whether chains share a location on purpose.
  - alert: PosnetBackupOtherChain
    expr: |
      max by (cluster, namespace, network) (label_replace(
        posnet_operator_network_backup_other_chains, "network", "$1", "name", "(.+)")) > 0
      unless on (cluster, namespace, network) label_replace(
        posnet_operator_network_condition{type="Available", reason="Stopped"}, "network", "$1", "name", "(.+)")
    for: 1m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: the location of the backup also has another chain'
      description: This network may have begun an empty chain where it should have been restored. Stop paying and restore, or set spec.backup.otherChains to Allow.
      runbook: docs/troubleshooting.md#otherchain

  # By default the verification runs weekly. It gets a day to finish.
  - alert: PosnetBackupNotVerified
    expr: |
      (
        max by (cluster, namespace, network) (label_replace(
          posnet_operator_network_backup_verification_failed, "network", "$1", "name", "(.+)")) == 1
        or
        time() - max by (cluster, namespace, network) (label_replace(
          posnet_operator_network_backup_verified_timestamp_seconds, "network", "$1", "name", "(.+)")) > 8 * 86400
      )
      unless on (cluster, namespace, network) label_replace(
        posnet_operator_network_condition{type="Available", reason="Stopped"}, "network", "$1", "name", "(.+)")
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: the verification of the backup has failed, or is overdue'
      description: The backup may not be restorable. The log of the verification's Job names the object or the setting at fault.
      runbook: docs/troubleshooting.md#posnetbackupnotverified

  - alert: PosnetBackupRecordsMissing
    expr: |
      max by (cluster, namespace, network) (label_replace(
        posnet_operator_network_condition{type="BackedUp", reason="RecordsMissing"}, "network", "$1", "name", "(.+)")) == 0
    for: 15m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: the backup lacks records of a desk'
      description: Blocks are stored, but who entered, approved and rejected requests would be lost with the cluster. The condition BackedUp says why.
      runbook: docs/troubleshooting.md#recordsmissing

  # The operator knows whether pruning or growth will make room. A node does not.
  - alert: PosnetVolumeFilling
    expr: |
      max by (cluster, namespace, network) (label_replace(
        posnet_operator_network_condition{type="StorageSufficient"}, "network", "$1", "name", "(.+)")) == 0
      unless on (cluster, namespace, network) label_replace(
        posnet_operator_network_condition{type="Available", reason="Stopped"}, "network", "$1", "name", "(.+)")
    for: 30m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: a volume is 60 % full, and nothing will make room'
      description: Payments pause when the volumes are full. The condition StorageSufficient names the remedies.
      runbook: docs/troubleshooting.md#volumefilling

  - alert: PosnetArchivePodIncomplete
    expr: |
      max by (cluster, namespace, network) (label_replace(
        posnet_operator_network_archive_missing_blocks, "network", "$1", "name", "(.+)")) > 0
      unless on (cluster, namespace, network) label_replace(
        posnet_operator_network_condition{type="Available", reason="Stopped"}, "network", "$1", "name", "(.+)")
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.cluster }}{{ . }}: {{ end }}{{ $labels.namespace }}/{{ $labels.network }}: an archive pod lacks the first {{ printf "%.0f" $value }} blocks'
      description: Old statements and exports may lack a source. The condition StorageSynced names the pod, and says how to get the blocks back.
      runbook: docs/troubleshooting.md#archivepodincomplete
