# promtool test rules alerts_test.yaml
#
# Each test tells what happens to a network, and names every alert that fires: one failure must not bring five. Where nothing may fire,
# the test looks back over the whole time. Tests of four hours or more are in alerts_long_test.yaml.
rule_files: [alerts.yaml]
evaluation_interval: 15s
tests:

# --- Nothing is the matter ----------------------------------------------------------------------------------------------------------

- name: a busy network with a full node, scraped by two jobs
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x480'}
  - {series: 'controller_runtime_reconcile_total{job="posnet-operator",namespace="posnet-system",controller="posnetwork",result="error"}', values: '0x100 9x380'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Available",reason="QuorumOnline"}', values: '1x480'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Ready",reason="Ready"}', values: '1x480'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Stalled",reason="AsExpected"}', values: '0x480'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x480'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x480'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x480'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '7+150x480'}
  - {series: 'posnet_block_due{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x480'}
  - {series: 'posnet_validator_active{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x480'}
  - {series: 'posnet_validator_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1500x480'}
  - {series: 'posnet_validators_offline{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x480'}
  - {series: 'posnet_fault_tolerant{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x480'}
  # A load of ten minutes takes 2 GB.
  - {series: 'posnet_disk_size_bytes{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '10000000000x480'}
  - {series: 'posnet_disk_free_bytes{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '9000000000x200 9000000000-40000000x50 7000000000x228'}
  - {series: 'posnet_consensus_finality_seconds_bucket{job="posnet-node",namespace="shop",network="web",pod="web-0",le="0.1"}', values: '0+140x480'}
  - {series: 'posnet_consensus_finality_seconds_bucket{job="posnet-node",namespace="shop",network="web",pod="web-0",le="1"}', values: '0+149x480'}
  - {series: 'posnet_consensus_finality_seconds_bucket{job="posnet-node",namespace="shop",network="web",pod="web-0",le="+Inf"}', values: '0+150x480'}
  - {series: 'posnet_mempool_rejected_total{job="posnet-node",namespace="shop",network="web",pod="web-0",reason="pool_full"}', values: '3x480'}
  - {series: 'posnet_mempool_rejected_total{job="posnet-node",namespace="shop",network="web",pod="web-0",reason="bad_nonce"}', values: '0+5x480'}
  # One validator in four answers late now and then.
  - {series: 'posnet_proposal_time_offset_seconds{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '-0.01x100 -2x10 -0.01x370'}
  - {series: 'posnet_node_stopped{job="posnet-node",namespace="shop",network="web",pod="web-0",reason="DoubleIdentity"}', values: '0x480'}
  - {series: 'posnet_validator_jailed{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x480'}
  - {series: 'posnet_catchup_lag_blocks{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x480'}
  - {series: 'posnet_validator_bonded_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1500x480'}
  - {series: 'posnet_validator_outside{job="posnet-node",namespace="shop",network="web",pod="web-0",reason="absent"}', values: '0x480'}
  - {series: 'posnet_protocol_upgrade_height{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x480'}
  # The second job knows the same node under another address.
  - {series: 'up{job="pods",namespace="shop",network="web",pod="web-0"}', values: '1x480'}
  - {series: 'posnet_online_stake{job="pods",namespace="shop",network="web",pod="web-0"}', values: '4000x480'}
  - {series: 'posnet_total_stake{job="pods",namespace="shop",network="web",pod="web-0"}', values: '4000x480'}
  - {series: 'posnet_chain_height{job="pods",namespace="shop",network="web",pod="web-0"}', values: '1+150x480'}
  - {series: 'posnet_block_due{job="pods",namespace="shop",network="web",pod="web-0"}', values: '1x480'}
  - {series: 'posnet_validator_active{job="pods",namespace="shop",network="web",pod="web-0"}', values: '1x480'}
  - {series: 'posnet_validator_stake{job="pods",namespace="shop",network="web",pod="web-0"}', values: '1500x480'}
  # The full node joins after half an hour, has a million blocks to fetch, and is nobody's validator.
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="reader-0"}', values: '_x120 1x360'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="reader-0"}', values: '_x120 0x8 4000x352'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="reader-0"}', values: '_x120 0x4 4000x356'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="reader-0"}', values: '_x120 0+4000x200 800000+150x160'}
  - {series: 'posnet_block_due{job="posnet-node",namespace="shop",network="web",pod="reader-0"}', values: '_x120 1x360'}
  - {series: 'posnet_validator_active{job="posnet-node",namespace="shop",network="web",pod="reader-0"}', values: '_x120 0x360'}
  - {series: 'posnet_validators_offline{job="posnet-node",namespace="shop",network="web",pod="reader-0"}', values: '_x120 4x8 0x352'}
  - {series: 'posnet_fault_tolerant{job="posnet-node",namespace="shop",network="web",pod="reader-0"}', values: '_x120 0x8 1x352'}
  - {series: 'posnet_catchup_lag_blocks{job="posnet-node",namespace="shop",network="web",pod="reader-0"}', values: '_x120 800000-4000x200 0x160'}
  promql_expr_test:
  - {eval_time: 2h, expr: 'count_over_time(ALERTS{alertstate="firing"}[2h])', exp_samples: []}

- name: a busy network, scraped once a minute as Prometheus does unless told otherwise
  interval: 15s
  input_series:
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '_ 4000 _x3 4000 _x3 4000 _x3 4000 _x3 4000 _x3 4000 _x3 4000 _x3 4000 _x3 4000 _x3 4000 _x3'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '_ 4000 _x3 4000 _x3 4000 _x3 4000 _x3 4000 _x3 4000 _x3 4000 _x3 4000 _x3 4000 _x3 4000 _x3'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '_ 7 _x3 607 _x3 1207 _x3 1807 _x3 2407 _x3 3007 _x3 3607 _x3 4207 _x3 4807 _x3 5407 _x3'}
  - {series: 'posnet_block_due{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '_ 1 _x3 1 _x3 1 _x3 1 _x3 1 _x3 1 _x3 1 _x3 1 _x3 1 _x3 1 _x3'}
  - {series: 'posnet_validator_active{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '_ 1 _x3 1 _x3 1 _x3 1 _x3 1 _x3 1 _x3 1 _x3 1 _x3 1 _x3 1 _x3'}
  promql_expr_test:
  # Not even pending: rules that are evaluated once a minute too may always meet the same moment between two scrapes.
  - {eval_time: 9m, expr: 'count_over_time(ALERTS[9m])', exp_samples: []}

- name: a single validator that idles, is restarted, and idles again
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x480'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="dev",name="solo",type="Available",reason="QuorumOnline"}', values: '1x200 stale _x2 1x280'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="dev",name="solo",type="Available",reason="NotYetKnown"}', values: '_x201 0x2 stale'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="dev",name="solo",type="Ready",reason="Ready"}', values: '1x200 stale _x3 1x280'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="dev",name="solo",type="Ready",reason="NoAPI"}', values: '_x201 0x3 stale'}
  - {series: 'up{job="posnet-node",namespace="dev",network="solo",pod="solo-0"}', values: '1x200 0x3 1x280'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="dev",network="solo",pod="solo-0"}', values: '9x200 stale _x2 9x280'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="dev",network="solo",pod="solo-0"}', values: '9x200 stale _x2 9x280'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="dev",network="solo",pod="solo-0"}', values: '7x200 stale _x2 7x280'}
  # Now and then a scrape meets a transfer that is just being decided.
  - {series: 'posnet_block_due{job="posnet-node",namespace="dev",network="solo",pod="solo-0"}', values: '0x50 1 0x149 stale _x2 0x100 1 0x180'}
  - {series: 'posnet_validator_active{job="posnet-node",namespace="dev",network="solo",pod="solo-0"}', values: '1x200 stale _x2 1x280'}
  - {series: 'posnet_validators_offline{job="posnet-node",namespace="dev",network="solo",pod="solo-0"}', values: '0x200 stale _x2 0x280'}
  - {series: 'posnet_fault_tolerant{job="posnet-node",namespace="dev",network="solo",pod="solo-0"}', values: '0x200 stale _x2 0x280'}
  - {series: 'posnet_consensus_finality_seconds_bucket{job="posnet-node",namespace="dev",network="solo",pod="solo-0",le="1"}', values: '5x200 stale _x2 0x280'}
  - {series: 'posnet_consensus_finality_seconds_bucket{job="posnet-node",namespace="dev",network="solo",pod="solo-0",le="+Inf"}', values: '7x200 stale _x2 0x280'}
  # A full node is cut off.
  - {series: 'posnet_online_stake{job="posnet-node",namespace="dev",network="solo",pod="reader-0"}', values: '0x480'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="dev",network="solo",pod="reader-0"}', values: '9x480'}
  - {series: 'posnet_validators_offline{job="posnet-node",namespace="dev",network="solo",pod="reader-0"}', values: '1x480'}
  # The last proposal before the chain went to rest was late.
  - {series: 'posnet_proposal_time_offset_seconds{job="posnet-node",namespace="dev",network="solo",pod="solo-0"}', values: '-3x200 stale _x2 0x280'}
  promql_expr_test:
  - {eval_time: 2h, expr: 'count_over_time(ALERTS{alertstate="firing"}[2h])', exp_samples: []}

- name: a network is stopped overnight, and starts again
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x240'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="dev",name="web",type="Available",reason="QuorumOnline"}', values: '1x20 stale _x180 1x38'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="dev",name="web",type="Available",reason="Stopped"}', values: '_x21 0x179 stale'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="dev",name="web",type="Ready",reason="Stopped"}', values: '_x21 0x179 stale'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="dev",name="web",type="Stalled",reason="AsExpected"}', values: '0x240'}
  # One pod takes minutes to end.
  - {series: 'up{job="posnet-node",namespace="dev",network="web",pod="web-0"}', values: '1x20 0x12 stale _x168 1x38'}
  - {series: 'up{job="posnet-node",namespace="dev",network="web",pod="web-1"}', values: '1x20 stale _x180 1x38'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="dev",network="web",pod="web-0"}', values: '2000x20 stale _x180 2000x38'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="dev",network="web",pod="web-0"}', values: '2000x20 stale _x180 2000x38'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="dev",network="web",pod="web-0"}', values: '7x20 stale _x180 7x38'}
  promql_expr_test:
  - {eval_time: 1h, expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', exp_samples: []}

- name: four validators restart one after the other
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x80'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '1x10 0x2 1x70'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-2"}', values: '1x16 0x2 1x64'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '1x22 0x2 1x58'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x28 0x2 1x52'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '4000x10 stale _ 1000 3000x14 4000x56'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x10 3000x20 stale _ 1000 4000x50'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '4000x10 stale _ 4000x71'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x31 stale _ 4000x51'}
  - {series: 'posnet_validators_offline{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '0x10 stale _ 3 1x14 0x56'}
  - {series: 'posnet_validators_offline{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x10 1x20 stale _ 3 0x50'}
  - {series: 'posnet_fault_tolerant{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '1x10 stale _ 0x15 1x56'}
  - {series: 'posnet_fault_tolerant{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x10 0x20 stale _ 0 1x50'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '7+9x10 stale _ 0 110+9x70'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '7+9x31 stale _ 0 304+9x49'}
  - {series: 'posnet_block_due{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '1x10 stale _ 1x71'}
  - {series: 'posnet_validator_active{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '1x10 stale _ 1x71'}
  promql_expr_test:
  - {eval_time: 20m, expr: 'count_over_time(ALERTS{alertstate="firing"}[20m])', exp_samples: []}

- name: a new network on a disk that is rather full, where much is written at first
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x720'}
  - {series: 'posnet_validator_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1000x720'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1000x720'}
  - {series: 'posnet_disk_size_bytes{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '100000000000x720'}
  - {series: 'posnet_disk_free_bytes{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '20000000000-50000000x40 18000000000x680'}
  promql_expr_test:
  - {eval_time: 3h, expr: 'count_over_time(ALERTS{alertstate="firing"}[3h])', exp_samples: []}

- name: before the genesis nodes know no stake, and no pod may run yet
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x60'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="new",type="Available",reason="WaitingForGenesis"}', values: '0x60'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="next",type="Available",reason="WaitingForGenesis"}', values: '0x60'}
  - {series: 'up{job="posnet-node",namespace="shop",network="new",pod="new-0"}', values: '1x60'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="new",pod="new-0"}', values: '0x60'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="new",pod="new-0"}', values: '0x60'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="new",pod="new-0"}', values: '0x60'}
  - {series: 'posnet_block_due{job="posnet-node",namespace="shop",network="new",pod="new-0"}', values: '0x60'}
  - {series: 'posnet_validator_active{job="posnet-node",namespace="shop",network="new",pod="new-0"}', values: '0x60'}
  - {series: 'posnet_validator_stake{job="posnet-node",namespace="shop",network="new",pod="new-0"}', values: '0x60'}
  - {series: 'posnet_validators_offline{job="posnet-node",namespace="shop",network="new",pod="new-0"}', values: '0x60'}
  - {series: 'posnet_fault_tolerant{job="posnet-node",namespace="shop",network="new",pod="new-0"}', values: '0x60'}
  - {series: 'posnet_disk_size_bytes{job="posnet-node",namespace="shop",network="new",pod="new-0"}', values: '0x60'}
  - {series: 'posnet_disk_free_bytes{job="posnet-node",namespace="shop",network="new",pod="new-0"}', values: '0x60'}
  - {series: 'up{job="posnet-node",namespace="shop",network="next",pod="next-0"}', values: '0x60'}
  promql_expr_test:
  - {eval_time: 14m, expr: 'count_over_time(ALERTS{alertstate="firing"}[14m])', exp_samples: []}

- name: a validator of seven is cut off with a transfer, a full node keeps one that nobody else has, and the others idle
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x60'}
  # A policy keeps the operator from the nodes.
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Available",reason="NotYetKnown"}', values: '0x60'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x60'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '6000x60'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-6"}', values: '1000x60'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="reader-0"}', values: '6000x60'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '7000x60'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-6"}', values: '7000x60'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="reader-0"}', values: '7000x60'}
  - {series: 'posnet_validators_offline{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x60'}
  - {series: 'posnet_validators_offline{job="posnet-node",namespace="shop",network="web",pod="web-6"}', values: '6x60'}
  - {series: 'posnet_fault_tolerant{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x60'}
  - {series: 'posnet_fault_tolerant{job="posnet-node",namespace="shop",network="web",pod="web-6"}', values: '0x60'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '7x60'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-6"}', values: '7x60'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="reader-0"}', values: '7x60'}
  - {series: 'posnet_block_due{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x60'}
  - {series: 'posnet_block_due{job="posnet-node",namespace="shop",network="web",pod="web-6"}', values: '1x60'}
  - {series: 'posnet_block_due{job="posnet-node",namespace="shop",network="web",pod="reader-0"}', values: '1x60'}
  - {series: 'posnet_validator_active{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x60'}
  - {series: 'posnet_validator_active{job="posnet-node",namespace="shop",network="web",pod="web-6"}', values: '1x60'}
  - {series: 'posnet_validator_active{job="posnet-node",namespace="shop",network="web",pod="reader-0"}', values: '0x60'}
  promql_expr_test:
  - {eval_time: 15m, expr: 'count_over_time(ALERTS{alertstate="firing"}[15m])', exp_samples: []}

# --- A chain stands ------------------------------------------------------------------------------------------------------------------

- name: a busy chain stands after 5 minutes, its namesake in another namespace goes on
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x60'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Stalled",reason="ChainHalted"}', values: '_x23 1x40'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x60'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x60'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1200000+9x20 1200180x40'}
  - {series: 'posnet_block_due{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x60'}
  - {series: 'posnet_validator_active{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x60'}
  # Another validator runs into it again and again.
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '4000x60'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '4000x60'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '1200000+9x20 0 1200180x5 0 1200180x5 0 1200180x20'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="test",network="web",pod="web-0"}', values: '4000x60'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="test",network="web",pod="web-0"}', values: '4000x60'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="test",network="web",pod="web-0"}', values: '7+9x60'}
  - {series: 'posnet_block_due{job="posnet-node",namespace="test",network="web",pod="web-0"}', values: '1x60'}
  - {series: 'posnet_validator_active{job="posnet-node",namespace="test",network="web",pod="web-0"}', values: '1x60'}
  promql_expr_test:
  - {eval_time: 5m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 7m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetChainHalted",alertstate="firing",severity="critical",namespace="shop",network="web"}', value: 1}
  - eval_time: 15m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetChainHalted",alertstate="firing",severity="critical",namespace="shop",network="web"}', value: 1}

- name: two of four validators go away after 5 minutes, also from an idle chain
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x120'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Available",reason="NoQuorum"}', values: '_x21 0x100'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Stalled",reason="PodStuck"}', values: '_x30 1x90'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x120'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '1x120'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-2"}', values: '1x20 0x100'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '1x20 0x100'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x20 2000x100'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x120'}
  - {series: 'posnet_validators_offline{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x20 2x100'}
  - {series: 'posnet_fault_tolerant{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x20 0x100'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '7x120'}
  - {series: 'posnet_block_due{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x60 1x60'}
  - {series: 'posnet_validator_active{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x120'}
  promql_expr_test:
  - eval_time: 6m30s
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetNoQuorum",alertstate="firing",severity="critical",namespace="shop",network="web"}', value: 1}
  - eval_time: 30m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetNoQuorum",alertstate="firing",severity="critical",namespace="shop",network="web"}', value: 1}
    - {labels: 'ALERTS{alertname="PosnetActionNeeded",alertstate="firing",severity="warning",namespace="shop",network="web",name="web",reason="PodStuck"}', value: 1}

- name: two of four validators come and go, too quickly for any block
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x20'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000 2000 2000 4000 2000 2000 4000 2000 2000 4000 2000 2000 4000 2000 2000 4000'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x20'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '7x20'}
  - {series: 'posnet_block_due{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x20'}
  - {series: 'posnet_validator_active{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x20'}
  promql_expr_test:
  - eval_time: 3m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetChainHalted",alertstate="firing",severity="critical",namespace="shop",network="web"}', value: 1}

- name: a validator of seven is cut off, and is given a transfer at once
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x40'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '7000x10 6000x30'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-6"}', values: '7000x10 1000x30'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '7000x40'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-6"}', values: '7000x40'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '7x40'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-6"}', values: '7x40'}
  - {series: 'posnet_block_due{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x40'}
  - {series: 'posnet_block_due{job="posnet-node",namespace="shop",network="web",pod="web-6"}', values: '0x10 1x30'}
  - {series: 'posnet_validator_active{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x40'}
  - {series: 'posnet_validator_active{job="posnet-node",namespace="shop",network="web",pod="web-6"}', values: '1x40'}
  promql_expr_test:
  - {eval_time: 10m, expr: 'count_over_time(ALERTS{alertstate="firing"}[10m])', exp_samples: []}

- name: a busy chain loses two of four validators, which is one page
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x40'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x10 2000x30'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x40'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '7+90x10 907x30'}
  - {series: 'posnet_block_due{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x40'}
  - {series: 'posnet_validator_active{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x40'}
  promql_expr_test:
  - eval_time: 10m
    expr: count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[10m]))
    exp_samples:
    - {labels: '{alertname="PosnetNoQuorum"}', value: 1}

- name: exactly two thirds of the stake are too little
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x20'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '2000000000x20'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '3000000000x20'}
  promql_expr_test:
  - eval_time: 2m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetNoQuorum",alertstate="firing",severity="critical",namespace="shop",network="web"}', value: 1}

- name: no node answers, of one network because the processes end, of another because no machine takes the pods; a third is not scraped
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x60'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x20 0x40'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '1x20 0x40'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '2000x20 stale'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '2000x20 stale'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Available",reason="QuorumOnline"}', values: '1x20 stale'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Available",reason="NotYetKnown"}', values: '_x21 0x40'}
  - {series: 'up{job="posnet-node",namespace="bank",network="core",pod="core-0"}', values: '1x20 stale'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="bank",name="core",type="Available",reason="QuorumOnline"}', values: '1x20 stale'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="bank",name="core",type="Available",reason="NotYetKnown"}', values: '_x21 0x40'}
  - {series: 'up{job="posnet-node",namespace="test",network="web",pod="web-0"}', values: '0x60'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="test",name="web",type="Available",reason="QuorumOnline"}', values: '1x60'}
  promql_expr_test:
  - eval_time: 7m30s
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetNetworkDown",alertstate="firing",severity="critical",namespace="shop",network="web"}', value: 1}
    - {labels: 'ALERTS{alertname="PosnetNetworkDown",alertstate="firing",severity="critical",namespace="bank",network="core"}', value: 1}

- name: the chain goes on and no pod is ready to serve its API
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x40'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Ready",reason="NoAPI"}', values: '0x40'}
  promql_expr_test:
  - eval_time: 3m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetNoAPI",alertstate="firing",severity="critical",namespace="shop",network="web",name="web"}', value: 1}

# --- A chain goes on, and is not as it should be -------------------------------------------------------------------------------------

- name: a machine dies with one of four validators, and its pod waits to be let go
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x120'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Available",reason="QuorumOnline"}', values: '1x120'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Stalled",reason="AsExpected"}', values: '0x120'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x120'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-2"}', values: '1x20 0x100'}
  - {series: 'up{job="pods",namespace="shop",network="web",pod="web-2"}', values: '1x20 0x100'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x20 3000x100'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x120'}
  - {series: 'posnet_validators_offline{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x20 1x100'}
  - {series: 'posnet_fault_tolerant{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x20 0x100'}
  promql_expr_test:
  - {eval_time: 14m, expr: 'count_over_time(ALERTS{alertstate="firing"}[14m])', exp_samples: []}
  - eval_time: 25m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetNotFaultTolerant",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}
    - {labels: 'ALERTS{alertname="PosnetNodeDown",alertstate="firing",severity="warning",namespace="shop",network="web",pod="web-2"}', value: 1}

- name: a validator is behind, and a node that is further behind takes it for online
  interval: 15s
  input_series:
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '900x60'}
  - {series: 'posnet_catchup_lag_blocks{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x60'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x60'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '3000x60'}
  - {series: 'posnet_validators_offline{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x60'}
  - {series: 'posnet_fault_tolerant{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x60'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '500x60'}
  - {series: 'posnet_catchup_lag_blocks{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '400x60'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '4000x60'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '3000x60'}
  - {series: 'posnet_validators_offline{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '1x60'}
  - {series: 'posnet_fault_tolerant{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '0x60'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="reader-0"}', values: '100x60'}
  - {series: 'posnet_catchup_lag_blocks{job="posnet-node",namespace="shop",network="web",pod="reader-0"}', values: '800x60'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="reader-0"}', values: '4000x60'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="reader-0"}', values: '4000x60'}
  - {series: 'posnet_validators_offline{job="posnet-node",namespace="shop",network="web",pod="reader-0"}', values: '0x60'}
  - {series: 'posnet_fault_tolerant{job="posnet-node",namespace="shop",network="web",pod="reader-0"}', values: '1x60'}
  promql_expr_test:
  - eval_time: 11m
    expr: ALERTS{alertname=~"PosnetNoQuorum|PosnetNotFaultTolerant"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetNotFaultTolerant",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}

- name: two validators are behind, and the last takes the other for online
  interval: 15s
  input_series:
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '900x60'}
  - {series: 'posnet_catchup_lag_blocks{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x60'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x60'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '2000x60'}
  - {series: 'posnet_validators_offline{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '2x60'}
  - {series: 'posnet_fault_tolerant{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x60'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '100x60'}
  - {series: 'posnet_catchup_lag_blocks{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '800x60'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '4000x60'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '3000x60'}
  - {series: 'posnet_validators_offline{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '1x60'}
  - {series: 'posnet_fault_tolerant{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '0x60'}
  promql_expr_test:
  - eval_time: 11m
    expr: ALERTS{alertname=~"PosnetNoQuorum|PosnetNotFaultTolerant"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetNoQuorum",alertstate="firing",severity="critical",namespace="shop",network="web"}', value: 1}

- name: the only node of an owner is behind, and another validator is down
  interval: 15s
  input_series:
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '100x60'}
  - {series: 'posnet_catchup_lag_blocks{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '800x60'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x60'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '2000x60'}
  - {series: 'posnet_validators_offline{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '2x60'}
  - {series: 'posnet_fault_tolerant{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x60'}
  promql_expr_test:
  - eval_time: 2m
    expr: ALERTS{alertname=~"PosnetNoQuorum|PosnetNotFaultTolerant"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetNoQuorum",alertstate="firing",severity="critical",namespace="shop",network="web"}', value: 1}

- name: the set shrinks because a validator is absent, and the operator reports it a minute later
  interval: 15s
  input_series:
  - {series: 'posnet_validators{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4x20 3x99 4x39'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '3000x160'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x20 3000x139'}
  - {series: 'posnet_validators_offline{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x20 0x139'}
  - {series: 'posnet_fault_tolerant{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x120 1x39'}
  - {series: 'posnet_operator_network_validators_absent{job="posnet-operator",namespace="shop",name="web"}', values: '0x24 1x95 0x39'}
  promql_expr_test:
  - eval_time: 11m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetNotFaultTolerant",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}
  - {eval_time: 29m, expr: 'count(ALERTS{alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}
  - {eval_time: 31m, expr: ALERTS, exp_samples: []}

- name: one validator has a slow disk, and another misses a third of its proposals
  interval: 1m
  input_series:
  - {series: 'posnet_validator_active{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x30'}
  - {series: 'posnet_validator_signing{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x30'}
  - {series: 'posnet_fsync_seconds_sum{job="posnet-node",namespace="shop",network="web",pod="web-0",file="wal"}', values: '0+31x30'}
  - {series: 'posnet_fsync_seconds_count{job="posnet-node",namespace="shop",network="web",pod="web-0",file="wal"}', values: '0+1000x30'}
  - {series: 'posnet_validator_active{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '1x30'}
  - {series: 'posnet_validator_signing{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '1x30'}
  - {series: 'posnet_proposals_missed_total{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '0+5x30'}
  - {series: 'posnet_blocks_forged_total{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '0+10x30'}
  promql_expr_test:
  - eval_time: 25m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetValidatorSlow",alertstate="firing",severity="warning",namespace="shop",network="web",pod="web-0"}', value: 1}
    - {labels: 'ALERTS{alertname="PosnetValidatorSlow",alertstate="firing",severity="warning",namespace="shop",network="web",pod="web-1"}', value: 1}

- name: no validator is slow, although one has an ordinary disk, one returns and counts its missed turns, and one dies
  interval: 1m
  input_series:
  - {series: 'posnet_validator_active{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x30'}
  - {series: 'posnet_validator_signing{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x30'}
  - {series: 'posnet_fsync_seconds_sum{job="posnet-node",namespace="shop",network="web",pod="web-0",file="wal"}', values: '0+10x30'}
  - {series: 'posnet_fsync_seconds_count{job="posnet-node",namespace="shop",network="web",pod="web-0",file="wal"}', values: '0+1000x30'}
  - {series: 'posnet_proposals_missed_total{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0+1x30'}
  - {series: 'posnet_blocks_forged_total{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0+10x30'}
  - {series: 'posnet_catchup_lag_blocks{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x30'}
  - {series: 'posnet_validator_active{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '1x30'}
  - {series: 'posnet_validator_signing{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '1x30'}
  - {series: 'posnet_proposals_missed_total{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '0x5 900x24'}
  - {series: 'posnet_blocks_forged_total{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '0+10x30'}
  - {series: 'posnet_validator_active{job="posnet-node",namespace="shop",network="web",pod="web-2"}', values: '1x14 stale'}
  - {series: 'posnet_validator_signing{job="posnet-node",namespace="shop",network="web",pod="web-2"}', values: '1x14 stale'}
  - {series: 'posnet_fsync_seconds_sum{job="posnet-node",namespace="shop",network="web",pod="web-2",file="wal"}', values: '0+31x14 stale'}
  - {series: 'posnet_fsync_seconds_count{job="posnet-node",namespace="shop",network="web",pod="web-2",file="wal"}', values: '0+1000x14 stale'}
  promql_expr_test:
  - {eval_time: 30m, expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', exp_samples: []}

- name: a dead validator leaves the set, and there is no operator
  interval: 1m
  input_series:
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '0x30'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x30'}
  - {series: 'posnet_validators{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4x4 3x25'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '3000x30'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x4 3000x25'}
  - {series: 'posnet_validators_offline{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x4 0x25'}
  - {series: 'posnet_fault_tolerant{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x30'}
  promql_expr_test:
  - eval_time: 25m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetNotFaultTolerant",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}
    - {labels: 'ALERTS{alertname="PosnetNodeDown",alertstate="firing",severity="warning",namespace="shop",network="web",pod="web-3"}', value: 1}

- name: one pod has always been Pending, and another is scaled away
  interval: 1m
  input_series:
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x30'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-2"}', values: '1x2 stale'}
  - {series: 'posnet_operator_network_declared_pod{job="posnet-operator",namespace="shop",name="web",pod="web-0"}', values: '1x30'}
  - {series: 'posnet_operator_network_declared_pod{job="posnet-operator",namespace="shop",name="web",pod="web-1"}', values: '1x30'}
  - {series: 'posnet_operator_network_declared_pod{job="posnet-operator",namespace="shop",name="web",pod="web-2"}', values: '1x2 stale'}
  promql_expr_test:
  - eval_time: 25m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetNodeDown",alertstate="firing",severity="warning",namespace="shop",network="web",pod="web-1"}', value: 1}

- name: a network shares the namespace of an operator that is scraped without honor_labels
  interval: 1m
  input_series:
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x3'}
  - {series: 'up{job="posnet-operator",namespace="shop",pod="operator"}', values: '1x3'}
  - {series: 'posnet_operator_network_declared_pod{job="posnet-operator",namespace="shop",name="web",pod="operator"}', values: '1x3'}
  promql_expr_test:
  - {eval_time: 3m, expr: ALERTS, exp_samples: []}

- name: the set shrinks because the network is scaled down to three
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x160'}
  - {series: 'posnet_validators{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4x20 3x139'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '3000x160'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x20 3000x139'}
  - {series: 'posnet_validators_offline{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x160'}
  - {series: 'posnet_fault_tolerant{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x20 0x139'}
  - {series: 'posnet_operator_network_validators_absent{job="posnet-operator",namespace="shop",name="web"}', values: '0x160'}
  promql_expr_test:
  - {eval_time: 40m, expr: 'count_over_time(ALERTS{alertstate="firing"}[40m])', exp_samples: []}

- name: of ten validators one has stopped, and another one is away, which the operator does not call a reason to act
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x120'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Stalled",reason="NodeStopped"}', values: '1x120'}
  - {series: 'posnet_node_stopped{job="posnet-node",namespace="shop",network="web",pod="web-1",reason="DoubleIdentity"}', values: '1x120'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x120'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-6"}', values: '0x120'}
  promql_expr_test:
  - eval_time: 20m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetNodeStopped",alertstate="firing",severity="warning",namespace="shop",network="web",pod="web-1",reason="DoubleIdentity"}', value: 1}
    - {labels: 'ALERTS{alertname="PosnetNodeDown",alertstate="firing",severity="warning",namespace="shop",network="web",pod="web-6"}', value: 1}

- name: two processes have the keys of one validator, which is jailed for it
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x80'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Stalled",reason="NodeStopped"}', values: '1x80'}
  - {series: 'posnet_node_stopped{job="posnet-node",namespace="shop",network="web",pod="web-2",reason="DoubleIdentity"}', values: '0x4 1x36 0x40'}
  - {series: 'posnet_node_stopped{job="posnet-node",namespace="shop",network="web",pod="web-2",reason="StateDiverged"}', values: '0x80'}
  - {series: 'posnet_validator_jailed{job="posnet-node",namespace="shop",network="web",pod="web-2"}', values: '0x5 1x75'}
  promql_expr_test:
  - eval_time: 9m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetNodeStopped",alertstate="firing",severity="warning",namespace="shop",network="web",pod="web-2",reason="DoubleIdentity"}', value: 1}
  - eval_time: 19m # it was let sign again, and may not
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetValidatorJailed",alertstate="firing",severity="warning",namespace="shop",network="web",pod="web-2"}', value: 1}

- name: one validator is barred, another one was away for long and is back within a minute, a third has a registration and no stake
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x160'}
  - {series: 'posnet_validator_bonded_stake{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '1000x160'}
  - {series: 'posnet_validator_bonded_stake{job="posnet-node",namespace="shop",network="web",pod="web-2"}', values: '1000x160'}
  - {series: 'posnet_validator_bonded_stake{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '0x160'}
  - {series: 'posnet_validator_outside{job="posnet-node",namespace="shop",network="web",pod="web-1",reason="barred"}', values: '0x10 1x150'}
  - {series: 'posnet_validator_outside{job="posnet-node",namespace="shop",network="web",pod="web-2",reason="absent"}', values: '1x4 0x156'}
  - {series: 'posnet_validator_outside{job="posnet-node",namespace="shop",network="web",pod="web-3",reason="stake"}', values: '1x160'}
  promql_expr_test:
  - {eval_time: 15m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 40m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetValidatorOutside",alertstate="firing",severity="warning",namespace="shop",network="web",pod="web-1",reason="barred"}', value: 1}

- name: the owners of a chain want a new version of the protocol, and two pods do not, one of them since its release is too old
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x160'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x160'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '1x160'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-2"}', values: '1x160'}
  - {series: 'up{job="posnet-node",namespace="bank",network="web",pod="web-0"}', values: '1x160'}
  - {series: 'posnet_protocol_upgrade_height{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x10 5000x110 0x40'}
  - {series: 'posnet_protocol_upgrade_height{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '0x160'}
  - {series: 'posnet_protocol_version{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x120 2x40'}
  - {series: 'posnet_protocol_version{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '1x120 2x40'}
  promql_expr_test:
  - eval_time: 25m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetUpgradeNotWanted",alertstate="firing",severity="warning",namespace="shop",network="web",pod="web-1"}', value: 1}
    - {labels: 'ALERTS{alertname="PosnetUpgradeNotWanted",alertstate="firing",severity="warning",namespace="shop",network="web",pod="web-2"}', value: 1}
  - {eval_time: 35m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}

- name: a new node fetches the blocks from before an upgrade of the protocol, which the others have behind them
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x160'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x160'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-4"}', values: '1x160'}
  - {series: 'posnet_protocol_version{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '2x160'}
  - {series: 'posnet_protocol_version{job="posnet-node",namespace="shop",network="web",pod="web-4"}', values: '1x160'}
  - {series: 'posnet_protocol_upgrade_height{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x160'}
  - {series: 'posnet_protocol_upgrade_height{job="posnet-node",namespace="shop",network="web",pod="web-4"}', values: '5000x160'}
  promql_expr_test:
  - {eval_time: 40m, expr: 'count_over_time(ALERTS{alertstate="firing"}[40m])', exp_samples: []}

- name: a node cannot keep up, or has no peer with the block it needs
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x120'}
  - {series: 'posnet_catchup_lag_blocks{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '0+5x120'}
  - {series: 'posnet_catchup_lag_blocks{job="posnet-node",namespace="shop",network="web",pod="web-2"}', values: '30x120'}
  promql_expr_test:
  - eval_time: 25m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetNodeBehind",alertstate="firing",severity="warning",namespace="shop",network="web",pod="web-1"}', value: 1}
    - {labels: 'ALERTS{alertname="PosnetNodeBehind",alertstate="firing",severity="warning",namespace="shop",network="web",pod="web-2"}', value: 1}

- name: more comes in than the blocks take, and they take long
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x120'}
  - {series: 'posnet_mempool_rejected_total{job="posnet-node",namespace="shop",network="web",pod="web-0",reason="pool_full"}', values: '0+30x120'}
  - {series: 'posnet_consensus_finality_seconds_bucket{job="posnet-node",namespace="shop",network="web",pod="web-0",le="1"}', values: '0+8x120'}
  - {series: 'posnet_consensus_finality_seconds_bucket{job="posnet-node",namespace="shop",network="web",pod="web-0",le="2"}', values: '0+10x120'}
  - {series: 'posnet_consensus_finality_seconds_bucket{job="posnet-node",namespace="shop",network="web",pod="web-0",le="+Inf"}', values: '0+10x120'}
  promql_expr_test:
  - eval_time: 25m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetPoolFull",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}
    - {labels: 'ALERTS{alertname="PosnetSlowFinality",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}

- name: one clock goes 3 seconds fast, so that the others seem late
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x120'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '7+1x120'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '7+1x120'}
  - {series: 'posnet_proposal_time_offset_seconds{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x120'}
  - {series: 'posnet_proposal_time_offset_seconds{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '3x120'}
  promql_expr_test:
  - eval_time: 20m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetClocksDiffer",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}

- name: a fast clock shows in every fourth block, and is then corrected
  interval: 1m
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x25'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '7+1x25'}
  - {series: 'posnet_proposal_time_offset_seconds{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '3 0x2 3 0x2 3 0x2 3 0x2 3 0x8'}
  promql_expr_test:
  - eval_time: 18m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetClocksDiffer",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}
  - {eval_time: 22m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}

- name: a peer of a private chain stays open
  interval: 1m
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x30'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Stalled",reason="PeerNotPrivate"}', values: '1x30'}
  - {series: 'posnet_peers_not_private{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x30'}
  - {series: 'posnet_peers_not_private{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '1x30'}
  promql_expr_test:
  - eval_time: 15m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetPeerNotPrivate",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}

- name: a watched account is refilled in time
  interval: 1m
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x30'}
  - {series: 'posnet_account_fees_left{job="posnet-node",namespace="shop",network="web",pod="web-0",address="pos1a"}', values: '1999x10 9000x19'}
  promql_expr_test:
  - eval_time: 20m
    expr: count_over_time(ALERTS{alertstate="firing"}[20m])
    exp_samples: []

- name: one watched account has few fees left, and another has enough
  interval: 1m
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x30'}
  - {series: 'posnet_account_fees_left{job="posnet-node",namespace="shop",network="web",pod="web-0",address="pos1a"}', values: '1999x30'}
  - {series: 'posnet_account_fees_left{job="posnet-node",namespace="shop",network="web",pod="web-0",address="pos1b"}', values: '2000x30'}
  promql_expr_test:
  - eval_time: 20m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetAccountLowOnFees",alertstate="firing",severity="warning",namespace="shop",network="web",address="pos1a"}', value: 1}

- name: the pods become private one by one
  interval: 1m
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x30'}
  - {series: 'posnet_peers_not_private{job="posnet-node",namespace="shop",network="web",pod="web-3"}', values: '3 3 2 2 1 1 0x24'}
  promql_expr_test:
  - eval_time: 12m
    expr: ALERTS{alertstate="firing"}
    exp_samples: []

# --- The operator --------------------------------------------------------------------------------------------------------------------

- name: the operator is gone
  interval: 15s
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x20 0x10 stale'}
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x80'}
  promql_expr_test:
  - {eval_time: 14m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 16m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetOperatorDown",alertstate="firing",severity="warning",namespace="posnet-system"}', value: 1}

# --- The export ----------------------------------------------------------------------------------------------------------------------

- name: an exporter restarts, and a second one waits for its lock
  interval: 1m
  input_series:
  - {series: 'posnet_export_synced_timestamp_seconds{job="posnet-export",namespace="shop",database="books",schema="posnet",pod="export-a"}', values: '0+60x10 0x1 780+60x47'}
  - {series: 'posnet_export_check_due_timestamp_seconds{job="posnet-export",namespace="shop",database="books",schema="posnet",pod="export-a"}', values: '86400x60'}
  - {series: 'posnet_export_differences{job="posnet-export",namespace="shop",database="books",schema="posnet",pod="export-a"}', values: '0x60'}
  - {series: 'posnet_export_synced_timestamp_seconds{job="posnet-export",namespace="shop",database="books",schema="posnet",pod="export-b"}', values: '0x60'}
  - {series: 'posnet_export_check_due_timestamp_seconds{job="posnet-export",namespace="shop",database="books",schema="posnet",pod="export-b"}', values: '0x60'}
  promql_expr_test:
  - {eval_time: 1h, expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', exp_samples: []}

- name: a balance differs, and is repaired
  interval: 1m
  input_series:
  - {series: 'posnet_export_synced_timestamp_seconds{job="posnet-export",namespace="shop",database="books",schema="posnet",pod="export-a"}', values: '0+60x60'}
  - {series: 'posnet_export_differences{job="posnet-export",namespace="shop",database="books",schema="posnet",pod="export-a"}', values: '0x10 2x10 0x38'}
  promql_expr_test:
  - {eval_time: 10m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 13m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetExportCheckFailed",alertstate="firing",severity="warning",namespace="shop",database="books",schema="posnet"}', value: 1}
  - {eval_time: 35m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}

# --- The state grows ------------------------------------------------------------------------------------------------------------------

- name: the state of an idle chain takes more than half of --disk-size, on a large file system
  interval: 4m
  input_series:
  - {series: 'posnet_state_bytes{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '6e8x30'}
  - {series: 'posnet_state_records{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '24e5x30'}
  - {series: 'posnet_disk_limit_bytes{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1e9x30'}
  - {series: 'posnet_last_block_timestamp_seconds{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '-1e6x30'}
  - {series: 'posnet_disk_size_bytes{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1e12x30'}
  - {series: 'posnet_disk_free_bytes{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '9e11x30'}
  promql_expr_test:
  - {eval_time: 50m, expr: 'count_over_time(ALERTS{alertstate="firing"}[50m])', exp_samples: []}
  - eval_time: 70m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetStateFillsDisk",alertstate="firing",severity="warning",namespace="shop",network="web",pod="web-0"}', value: 1}

# --- The chain is split or lost -------------------------------------------------------------------------------------------------------

- name: pods disagree about a block for a quarter of an hour, and each looks healthy
  interval: 1m
  input_series:
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x30'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x30'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x30'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '7+10x30'}
  - {series: 'posnet_block_due{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x30'}
  - {series: 'posnet_validator_active{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x30'}
  - {series: 'posnet_validator_signing{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x30'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Available",reason="QuorumOnline"}', values: '1x30'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Degraded",reason="NodesDisagree"}', values: '_x5 1x15 stale'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Stalled",reason="NodesDisagree"}', values: '_x5 1x15 stale'}
  promql_expr_test:
  - {eval_time: 4m, expr: 'count_over_time(ALERTS{alertstate="firing"}[4m])', exp_samples: []}
  - eval_time: 6m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetNodesDisagree",alertstate="firing",severity="critical",namespace="shop",network="web",name="web"}', value: 1}
  - eval_time: 20m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetNodesDisagree",alertstate="firing",severity="critical",namespace="shop",network="web",name="web"}', value: 1}
  - {eval_time: 22m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}

- name: all nodes start on empty volumes, hear each other and sign nothing
  interval: 1m
  input_series:
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x30'}
  - {series: 'posnet_online_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x30'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x30'}
  - {series: 'posnet_chain_height{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x30'}
  - {series: 'posnet_block_due{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x30'}
  - {series: 'posnet_validator_active{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x30'}
  - {series: 'posnet_validator_signing{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x30'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Degraded",reason="ChainLost"}', values: '1x30'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Stalled",reason="ChainLost"}', values: '1x30'}
  promql_expr_test:
  - {eval_time: 1m, expr: 'count_over_time(ALERTS{alertstate="firing"}[1m])', exp_samples: []}
  - eval_time: 3m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetChainLost",alertstate="firing",severity="critical",namespace="shop",network="web",name="web"}', value: 1}
  - eval_time: 20m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetChainLost",alertstate="firing",severity="critical",namespace="shop",network="web",name="web"}', value: 1}

# --- The backup and the archive pods ---------------------------------------------------------------------------------------------------

- name: a healthy backup, whose writer is replaced
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="BackedUp",reason="BackedUp"}', values: '1x40'}
  - {series: 'posnet_backup_lag_seconds{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '0+60x5 0+60x5 5x10 stale'}
  - {series: 'process_start_time_seconds{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '-9000x22 stale'}
  - {series: 'posnet_backup_lag_seconds{job="posnet-backup",namespace="shop",network="web",pod="web-backup-b"}', values: '_x20 5x20'}
  - {series: 'process_start_time_seconds{job="posnet-backup",namespace="shop",network="web",pod="web-backup-b"}', values: '_x20 1200x20'}
  - {series: 'posnet_backup_gap_blocks{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '0x22'}
  - {series: 'posnet_backup_snapshot_age_seconds{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '90000x22'}
  - {series: 'posnet_backup_snapshot_overdue_seconds{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '0x22'}
  - {series: 'posnet_backup_warnings{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '0x22'}
  - {series: 'posnet_operator_network_backup_lost_blocks{job="posnet-operator",namespace="shop",name="web"}', values: '0x40'}
  - {series: 'posnet_operator_network_backup_other_chains{job="posnet-operator",namespace="shop",name="web"}', values: '0x40'}
  - {series: 'posnet_operator_network_backup_warnings{job="posnet-operator",namespace="shop",name="web"}', values: '0x40'}
  - {series: 'posnet_operator_network_backup_verification_failed{job="posnet-operator",namespace="shop",name="web"}', values: '0x40'}
  - {series: 'posnet_operator_network_backup_verified_timestamp_seconds{job="posnet-operator",namespace="shop",name="web"}', values: '-604800x40'}
  - {series: 'posnet_operator_network_archive_missing_blocks{job="posnet-operator",namespace="shop",name="web"}', values: '0x40'}
  promql_expr_test:
  - {eval_time: 40m, expr: 'count_over_time(ALERTS{alertstate="firing"}[40m])', exp_samples: []}

- name: a network without a backup
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="BackedUp",reason="NotConfigured"}', values: '0x40'}
  promql_expr_test:
  - {eval_time: 40m, expr: 'count_over_time(ALERTS{alertstate="firing"}[40m])', exp_samples: []}

- name: a backup waits for the genesis
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="BackedUp",reason="NotYetKnown"}', values: '0x40'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Available",reason="WaitingForGenesis"}', values: '0x40'}
  promql_expr_test:
  - {eval_time: 40m, expr: 'count_over_time(ALERTS{alertstate="firing"}[40m])', exp_samples: []}

- name: a healthy writer is not scraped
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="BackedUp",reason="BackedUp"}', values: '1x40'}
  promql_expr_test:
  - {eval_time: 40m, expr: 'count_over_time(ALERTS{alertstate="firing"}[40m])', exp_samples: []}

- name: a stopped network, whatever its backup reports
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Available",reason="Stopped"}', values: '0x40'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="BackedUp",reason="NotYetKnown"}', values: '0x40'}
  - {series: 'posnet_backup_lag_seconds{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '0+60x40'}
  - {series: 'posnet_backup_gap_blocks{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '5x40'}
  - {series: 'posnet_backup_snapshot_age_seconds{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '200000x40'}
  - {series: 'posnet_operator_network_backup_lost_blocks{job="posnet-operator",namespace="shop",name="web"}', values: '5x40'}
  - {series: 'posnet_operator_network_backup_other_chains{job="posnet-operator",namespace="shop",name="web"}', values: '1x40'}
  - {series: 'posnet_operator_network_backup_warnings{job="posnet-operator",namespace="shop",name="web"}', values: '1x40'}
  - {series: 'posnet_operator_network_backup_verification_failed{job="posnet-operator",namespace="shop",name="web"}', values: '1x40'}
  - {series: 'posnet_operator_network_backup_verified_timestamp_seconds{job="posnet-operator",namespace="shop",name="web"}', values: '-900000x40'}
  - {series: 'posnet_operator_network_archive_missing_blocks{job="posnet-operator",namespace="shop",name="web"}', values: '249x40'}
  promql_expr_test:
  - {eval_time: 40m, expr: 'count_over_time(ALERTS{alertstate="firing"}[40m])', exp_samples: []}

- name: the bucket refuses writes for twenty minutes
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="BackedUp",reason="Failing"}', values: '0x20 stale'}
  - {series: 'posnet_backup_lag_seconds{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '0+60x20 3x10'}
  - {series: 'process_start_time_seconds{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '-9000x30'}
  promql_expr_test:
  - {eval_time: 10m, expr: 'count_over_time(ALERTS{alertstate="firing"}[10m])', exp_samples: []}
  - eval_time: 15m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetBackupBehind",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}
  - {eval_time: 22m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}

- name: the writer cannot be scheduled
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="BackedUp",reason="Failing"}', values: '0x20'}
  promql_expr_test:
  - {eval_time: 9m, expr: 'count_over_time(ALERTS{alertstate="firing"}[9m])', exp_samples: []}
  - eval_time: 12m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetBackupWriterDown",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}

- name: the writer ends soon after each start
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="BackedUp",reason="Failing"}', values: '0x20'}
  - {series: 'posnet_backup_lag_seconds{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '20x20'}
  - {series: 'process_start_time_seconds{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '-20+60x20'}
  promql_expr_test:
  - eval_time: 12m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetBackupWriterDown",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}

- name: the backup has a gap
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="BackedUp",reason="Gap"}', values: '0x20'}
  - {series: 'posnet_backup_lag_seconds{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '3x20'}
  - {series: 'process_start_time_seconds{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '-9000x20'}
  - {series: 'posnet_backup_gap_blocks{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '0x4 120x15'}
  promql_expr_test:
  - {eval_time: 4m, expr: 'count_over_time(ALERTS{alertstate="firing"}[4m])', exp_samples: []}
  - eval_time: 20m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetBackupGap",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}

- name: an emptied backup has a new writer, which knows of no gap
  interval: 1m
  input_series:
  - {series: 'posnet_backup_gap_blocks{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '0x20'}
  - {series: 'posnet_operator_network_backup_lost_blocks{job="posnet-operator",namespace="shop",name="web"}', values: '0x4 120x15'}
  promql_expr_test:
  - {eval_time: 4m, expr: 'count_over_time(ALERTS{alertstate="firing"}[4m])', exp_samples: []}
  - eval_time: 20m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetBackupGap",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}

- name: the location has another chain
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_backup_other_chains{job="posnet-operator",namespace="shop",name="web"}', values: '1x10'}
  promql_expr_test:
  - eval_time: 10m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetBackupOtherChain",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}

- name: the writer has a warning
  interval: 1m
  input_series:
  - {series: 'posnet_backup_warnings{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '0x4 1x15'}
  - {series: 'posnet_operator_network_backup_warnings{job="posnet-operator",namespace="shop",name="web"}', values: '0x4 1x15'}
  promql_expr_test:
  - {eval_time: 8m, expr: 'count_over_time(ALERTS{alertstate="firing"}[8m])', exp_samples: []}
  - eval_time: 20m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetBackupWarning",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}

- name: a snapshot is months old, and none is due
  interval: 1m
  input_series:
  - {series: 'posnet_backup_snapshot_age_seconds{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '9000000x50'}
  - {series: 'posnet_backup_snapshot_overdue_seconds{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '0x50'}
  promql_expr_test:
  - {eval_time: 50m, expr: 'count_over_time(ALERTS{alertstate="firing"}[50m])', exp_samples: []}

- name: a snapshot has been due for a day
  interval: 1m
  input_series:
  - {series: 'posnet_backup_snapshot_age_seconds{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '9000000x50'}
  - {series: 'posnet_backup_snapshot_overdue_seconds{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '86100+60x50'}
  promql_expr_test:
  - {eval_time: 30m, expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', exp_samples: []}
  - eval_time: 40m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetBackupSnapshotOld",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}

- name: a restored network waits for its recovery
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="ClientsReady",reason="Held"}', values: '0x70'}
  - {series: 'posnet_operator_network_delivery_current{job="posnet-operator",namespace="shop",name="web",component="webhook-erp",state="Held"}', values: '0x70'}
  - {series: 'posnet_operator_network_ready{job="posnet-operator",namespace="shop",name="web"}', values: '0x70'}
  promql_expr_test:
  - {eval_time: 70m, expr: 'count_over_time(ALERTS{alertstate="firing"}[70m])', exp_samples: []}

- name: a restored network runs, and is not opened
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="ClientsReady",reason="Held"}', values: '0x70'}
  - {series: 'posnet_operator_network_ready{job="posnet-operator",namespace="shop",name="web"}', values: '1x70'}
  promql_expr_test:
  - {eval_time: 59m, expr: 'count_over_time(ALERTS{alertstate="firing"}[59m])', exp_samples: []}
  - eval_time: 70m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetNetworkHeld",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}

- name: a verification fails, and the next one passes
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_backup_verification_failed{job="posnet-operator",namespace="shop",name="web"}', values: '1x10 0x10'}
  - {series: 'posnet_operator_network_backup_verified_timestamp_seconds{job="posnet-operator",namespace="shop",name="web"}', values: '-604800x10 660x10'}
  promql_expr_test:
  - eval_time: 8m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetBackupNotVerified",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}
  - {eval_time: 12m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}

- name: no verification has passed for eight days
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_backup_verification_failed{job="posnet-operator",namespace="shop",name="web"}', values: '0x20'}
  - {series: 'posnet_operator_network_backup_verified_timestamp_seconds{job="posnet-operator",namespace="shop",name="web"}', values: '-690900x20'}
  promql_expr_test:
  - {eval_time: 9m, expr: 'count_over_time(ALERTS{alertstate="firing"}[9m])', exp_samples: []}
  - eval_time: 15m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetBackupNotVerified",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}

- name: the backup lacks records of a desk
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="BackedUp",reason="RecordsMissing"}', values: '0x20 stale'}
  promql_expr_test:
  - eval_time: 16m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetBackupRecordsMissing",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}
  - {eval_time: 23m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}

- name: a volume fills, and is enlarged
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="StorageSufficient",reason="VolumeFilling"}', values: '0x40 stale'}
  promql_expr_test:
  - eval_time: 31m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetVolumeFilling",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}
  - {eval_time: 43m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}

- name: pruning waits for the backup, and the disk fills
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="BackedUp",reason="Failing"}', values: '0x70'}
  - {series: 'posnet_backup_lag_seconds{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '700+60x70'}
  - {series: 'process_start_time_seconds{job="posnet-backup",namespace="shop",network="web",pod="web-backup-a"}', values: '-9000x70'}
  - {series: 'posnet_validator_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x70'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x70'}
  - {series: 'posnet_disk_size_bytes{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '10000000000x70'}
  - {series: 'posnet_disk_free_bytes{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '3000000000-40000000x70'}
  promql_expr_test:
  - eval_time: 25m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetBackupBehind",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}
  - eval_time: 40m
    expr: ALERTS{alertstate="firing",severity="critical"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetDisksFull",alertstate="firing",severity="critical",namespace="shop",network="web"}', value: 1}

- name: an archive pod returns by snapshot
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_archive_missing_blocks{job="posnet-operator",namespace="shop",name="web"}', values: '0x4 249x15'}
  promql_expr_test:
  - {eval_time: 9m, expr: 'count_over_time(ALERTS{alertstate="firing"}[9m])', exp_samples: []}
  - eval_time: 12m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetArchivePodIncomplete",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}

# --- Clients ---------------------------------------------------------------------------------------------------------------------------

- name: a token is rotated, another one is revoked and replaced within two minutes, and the certificate is renewed
  interval: 1m
  input_series:
  - {series: 'up{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1x160'}
  - {series: 'posnet_operator_network_validators{job="posnet-operator",namespace="shop",name="web"}', values: '4x160'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Available",reason="QuorumOnline"}', values: '1x40'}
  - {series: 'posnet_http_refusals_total{job="posnet-node",namespace="shop",network="web",pod="web-0",code="401"}', values: '0x4 1x14 60 120x19'}
  # The operator and browsers get 401 all the time.
  - {series: 'posnet_http_requests_total{job="posnet-node",namespace="shop",network="web",pod="web-0",code="401",method="GET",route="/api/v1/status"}', values: '0+5x40'}
  - {series: 'posnet_http_tls_failures_total{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x9 2x30'}
  - {series: 'posnet_http_certificate_expiry_timestamp_seconds{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '2592000x9 7776000x30'}
  - {series: 'posnet_operator_network_certificate_expiry_timestamp_seconds{job="posnet-operator",namespace="shop",name="web"}', values: '2592000x8 7776000x31'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="ClientsReady",reason="AsExpected"}', values: '1x3 0x2 1x33'}
  promql_expr_test:
  - {eval_time: 40m, expr: 'count_over_time(ALERTS{alertstate="firing"}[40m])', exp_samples: []}

- name: an application keeps its old token, and its pod crashes every five minutes
  interval: 1m
  input_series:
  - {series: 'posnet_http_refusals_total{job="posnet-node",namespace="shop",network="web",pod="web-0",code="401"}', values: '0x4 1x4 2x4 3x4 4x20'}
  - {series: 'posnet_http_refusals_total{job="posnet-node",namespace="shop",network="web",pod="web-0",code="429"}', values: '0x40'}
  promql_expr_test:
  - {eval_time: 14m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 16m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetClientsRefused",alertstate="firing",severity="warning",namespace="shop",network="web",code="401"}', value: 1}
  - {eval_time: 27m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}

- name: a client does not trust the authority of the renewed certificate
  interval: 1m
  input_series:
  - {series: 'posnet_http_tls_failures_total{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x4 60+60x35'}
  - {series: 'posnet_http_certificate_expiry_timestamp_seconds{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '7776000x40'}
  promql_expr_test:
  - {eval_time: 14m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 16m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetHandshakesFail",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}

- name: a certificate is not renewed, and expires after 20 minutes
  interval: 1m
  input_series:
  - {series: 'posnet_http_tls_failures_total{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x20 60+60x19'}
  - {series: 'posnet_http_certificate_expiry_timestamp_seconds{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1200x40'}
  promql_expr_test:
  - eval_time: 11m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetCertificateExpiring",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}
  - eval_time: 35m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetCertificateExpired",alertstate="firing",severity="critical",namespace="shop",network="web"}', value: 1}

- name: the authority in ca.crt expires after 20 minutes, long before the certificate
  interval: 1m
  input_series:
  - {series: 'posnet_http_tls_failures_total{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '0x20 60+60x19'}
  - {series: 'posnet_http_certificate_expiry_timestamp_seconds{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '7776000x40'}
  - {series: 'posnet_operator_network_certificate_expiry_timestamp_seconds{job="posnet-operator",namespace="shop",name="web"}', values: '1200x40'}
  promql_expr_test:
  - eval_time: 11m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetCertificateExpiring",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}
  - eval_time: 35m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetCertificateExpired",alertstate="firing",severity="critical",namespace="shop",network="web"}', value: 1}

- name: a desk restarts, and later it is removed
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Available",reason="QuorumOnline"}', values: '1x40'}
  - {series: 'up{job="posnet-desk",namespace="shop",network="web",component="desk-finance",pod="d"}', values: '1x4 0x2 1x12 stale'}
  - {series: 'posnet_desk_stuck{job="posnet-desk",namespace="shop",network="web",component="desk-finance",pod="d"}', values: '0x4 1x2 0x12 stale'}
  - {series: 'posnet_operator_network_desk_serving{job="posnet-operator",namespace="shop",name="web",component="desk-finance",state="Serving"}', values: '1x4 stale _x2 1x12 stale'}
  - {series: 'posnet_operator_network_desk_serving{job="posnet-operator",namespace="shop",name="web",component="desk-finance",state="Starting"}', values: '_x5 0x2 stale'}
  promql_expr_test:
  - {eval_time: 40m, expr: 'count_over_time(ALERTS{alertstate="firing"}[40m])', exp_samples: []}

- name: one desk has no pod, one is stuck, and one serves
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Available",reason="QuorumOnline"}', values: '1x40'}
  - {series: 'posnet_operator_network_desk_serving{job="posnet-operator",namespace="shop",name="web",component="desk-finance",state="Starting"}', values: '0x2 stale'}
  - {series: 'posnet_operator_network_desk_serving{job="posnet-operator",namespace="shop",name="web",component="desk-finance",state="Failing"}', values: '_x3 0x37'}
  - {series: 'posnet_desk_stuck{job="posnet-desk",namespace="shop",network="web",component="desk-audit",pod="a"}', values: '1x40'}
  - {series: 'posnet_desk_stuck{job="posnet-desk",namespace="shop",network="web",component="desk-sales",pod="s"}', values: '0x40'}
  - {series: 'posnet_operator_network_desk_serving{job="posnet-operator",namespace="shop",name="web",component="desk-sales",state="Serving"}', values: '1x40'}
  promql_expr_test:
  - {eval_time: 4m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 6m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetDeskNotServing",alertstate="firing",severity="warning",namespace="shop",network="web",component="desk-audit"}', value: 1}
    - {labels: 'ALERTS{alertname="PosnetDeskNotServing",alertstate="firing",severity="warning",namespace="shop",network="web",component="desk-finance"}', value: 1}

- name: the disk and the chat of a desk fail for a moment
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Available",reason="QuorumOnline"}', values: '1x40'}
  - {series: 'posnet_desk_disk_unwritable{job="posnet-desk",namespace="shop",network="web",component="desk-finance",pod="d"}', values: '0x4 1 0x34'}
  - {series: 'posnet_desk_chat_failing{job="posnet-desk",namespace="shop",network="web",component="desk-finance",pod="d"}', values: '1x5 0x34'}
  promql_expr_test:
  - {eval_time: 5m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - {eval_time: 15m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}

- name: a desk cannot write to its disk, and is repaired
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Available",reason="QuorumOnline"}', values: '1x40'}
  - {series: 'posnet_desk_disk_unwritable{job="posnet-desk",namespace="shop",network="web",component="desk-finance",pod="d"}', values: '1x15 0x24'}
  promql_expr_test:
  - {eval_time: 1m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 3m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetDeskCannotWrite",alertstate="firing",severity="warning",namespace="shop",network="web",component="desk-finance"}', value: 1}
  - {eval_time: 17m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}

- name: a desk cannot post to its chat, and is repaired
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Available",reason="QuorumOnline"}', values: '1x40'}
  - {series: 'posnet_desk_chat_failing{job="posnet-desk",namespace="shop",network="web",component="desk-finance",pod="d"}', values: '1x15 0x24'}
  promql_expr_test:
  - {eval_time: 9m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 11m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetDeskChatFailing",alertstate="firing",severity="warning",namespace="shop",network="web",component="desk-finance"}', value: 1}
  - {eval_time: 17m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}

- name: the Secret of a client cannot be written
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Available",reason="QuorumOnline"}', values: '1x40'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="ClientsReady",reason="Failing"}', values: '0x40'}
  promql_expr_test:
  - {eval_time: 9m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 11m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetClientsNotReady",alertstate="firing",severity="warning",namespace="shop",network="web"}', value: 1}

# --- Declared exports and webhooks -----------------------------------------------------------------------------------------------------

- name: the database and the receiver restart, and later the export is removed
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Available",reason="QuorumOnline"}', values: '1x40'}
  - {series: 'posnet_export_stuck{job="posnet-export",namespace="shop",network="web",component="export-books",database="app",schema="posnet",pod="e"}', values: '0x4 1 0x14 stale'}
  - {series: 'posnet_export_lag_seconds{job="posnet-export",namespace="shop",network="web",component="export-books",database="app",schema="posnet",pod="e"}', values: '1x4 60 1x14 stale'}
  - {series: 'posnet_export_differences{job="posnet-export",namespace="shop",network="web",component="export-books",database="app",schema="posnet",pod="e"}', values: '0x20 stale'}
  - {series: 'posnet_export_synced_timestamp_seconds{job="posnet-export",namespace="shop",network="web",component="export-books",database="app",schema="posnet",pod="e"}', values: '0+60x20 stale'}
  - {series: 'posnet_operator_network_delivery_current{job="posnet-operator",namespace="shop",name="web",component="export-books",state="Current"}', values: '1x20 stale'}
  - {series: 'posnet_follow_stuck{job="posnet-webhook",namespace="shop",network="web",component="webhook-orders",pod="w"}', values: '0x4 1 0x34'}
  - {series: 'posnet_follow_lag_seconds{job="posnet-webhook",namespace="shop",network="web",component="webhook-orders",pod="w"}', values: '1x4 60 1x34'}
  - {series: 'posnet_operator_network_delivery_current{job="posnet-operator",namespace="shop",name="web",component="webhook-orders",state="Current"}', values: '1x40'}
  promql_expr_test:
  - {eval_time: 40m, expr: 'count_over_time(ALERTS{alertstate="firing"}[40m])', exp_samples: []}

- name: a stopped network raises nothing about its clients and books
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Available",reason="Stopped"}', values: '0x40'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="ClientsReady",reason="NotYetKnown"}', values: '0x40'}
  - {series: 'posnet_operator_network_desk_serving{job="posnet-operator",namespace="shop",name="web",component="desk-finance",state="Stopped"}', values: '0x40'}
  - {series: 'posnet_operator_network_delivery_current{job="posnet-operator",namespace="shop",name="web",component="export-books",state="Stopped"}', values: '0x40'}
  - {series: 'posnet_export_synced_timestamp_seconds{job="posnet-export",namespace="shop",network="web",component="export-books",database="app",schema="posnet",pod="e"}', values: '0 stale'}
  - {series: 'posnet_follow_stuck{job="posnet-webhook",namespace="shop",network="web",component="webhook-orders",pod="w"}', values: '1x40'}
  promql_expr_test:
  - {eval_time: 40m, expr: 'count_over_time(ALERTS{alertstate="firing"}[40m])', exp_samples: []}

- name: the database is read-only, and the receiver refuses an entry
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Available",reason="QuorumOnline"}', values: '1x40'}
  - {series: 'posnet_export_stuck{job="posnet-export",namespace="shop",network="web",component="export-books",database="app",schema="posnet",pod="e"}', values: '0x4 1x35'}
  - {series: 'posnet_export_lag_seconds{job="posnet-export",namespace="shop",network="web",component="export-books",database="app",schema="posnet",pod="e"}', values: '0x4 60+60x35'}
  - {series: 'posnet_operator_network_delivery_current{job="posnet-operator",namespace="shop",name="web",component="export-books",state="Failing"}', values: '_x5 0x35'}
  - {series: 'posnet_follow_stuck{job="posnet-webhook",namespace="shop",network="web",component="webhook-orders",pod="w"}', values: '0x4 1x35'}
  - {series: 'posnet_follow_lag_seconds{job="posnet-webhook",namespace="shop",network="web",component="webhook-orders",pod="w"}', values: '0x4 60+60x35'}
  - {series: 'posnet_operator_network_delivery_current{job="posnet-operator",namespace="shop",name="web",component="webhook-orders",state="Failing"}', values: '_x5 0x35'}
  promql_expr_test:
  - {eval_time: 6m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 8m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetExportStuck",alertstate="firing",severity="warning",namespace="shop",network="web",component="export-books",database="app",schema="posnet"}', value: 1}
    - {labels: 'ALERTS{alertname="PosnetWebhookStuck",alertstate="firing",severity="warning",namespace="shop",network="web",component="webhook-orders"}', value: 1}
  - eval_time: 30m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetExportStuck",alertstate="firing",severity="warning",namespace="shop",network="web",component="export-books",database="app",schema="posnet"}', value: 1}
    - {labels: 'ALERTS{alertname="PosnetWebhookStuck",alertstate="firing",severity="warning",namespace="shop",network="web",component="webhook-orders"}', value: 1}

- name: the database and the receiver are too slow
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Available",reason="QuorumOnline"}', values: '1x40'}
  - {series: 'posnet_export_stuck{job="posnet-export",namespace="shop",network="web",component="export-books",database="app",schema="posnet",pod="e"}', values: '0x40'}
  - {series: 'posnet_export_lag_seconds{job="posnet-export",namespace="shop",network="web",component="export-books",database="app",schema="posnet",pod="e"}', values: '0+30x40'}
  - {series: 'posnet_operator_network_delivery_current{job="posnet-operator",namespace="shop",name="web",component="export-books",state="Behind"}', values: '_x10 0x30'}
  - {series: 'posnet_follow_stuck{job="posnet-webhook",namespace="shop",network="web",component="webhook-orders",pod="w"}', values: '0x40'}
  - {series: 'posnet_follow_lag_seconds{job="posnet-webhook",namespace="shop",network="web",component="webhook-orders",pod="w"}', values: '0+30x40'}
  - {series: 'posnet_operator_network_delivery_current{job="posnet-operator",namespace="shop",name="web",component="webhook-orders",state="Behind"}', values: '_x10 0x30'}
  promql_expr_test:
  - {eval_time: 11m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 30m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetExportBehind",alertstate="firing",severity="warning",namespace="shop",network="web",component="export-books",database="app",schema="posnet"}', value: 1}
    - {labels: 'ALERTS{alertname="PosnetWebhookBehind",alertstate="firing",severity="warning",namespace="shop",network="web",component="webhook-orders"}', value: 1}

- name: one of two exports has no pod
  interval: 1m
  input_series:
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Available",reason="QuorumOnline"}', values: '1x40'}
  - {series: 'posnet_export_stuck{job="posnet-export",namespace="shop",network="web",component="export-books",database="app",schema="posnet",pod="e"}', values: '0x40'}
  - {series: 'posnet_export_lag_seconds{job="posnet-export",namespace="shop",network="web",component="export-books",database="app",schema="posnet",pod="e"}', values: '1x40'}
  - {series: 'posnet_operator_network_delivery_current{job="posnet-operator",namespace="shop",name="web",component="export-books",state="Current"}', values: '1x40'}
  - {series: 'posnet_operator_network_delivery_current{job="posnet-operator",namespace="shop",name="web",component="export-audit",state="Failing"}', values: '0x40'}
  promql_expr_test:
  - {eval_time: 9m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 11m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetBooksNotCurrent",alertstate="firing",severity="warning",namespace="shop",network="web",component="export-audit"}', value: 1}
