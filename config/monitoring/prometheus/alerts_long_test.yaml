# promtool test rules alerts_long_test.yaml
#
# Tests like those of alerts_test.yaml that span four hours or more. promtool evaluates every rule at every step, so these would take
# most of its time. Their samples are at least a minute apart, and so are the steps here.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:

- name: volumes of 10 GB fill by 6 GB a day, and after 5 hours five times as fast
  interval: 1m
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x360'}
  - {series: 'posnet_validator_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1000x360'}
  - {series: 'posnet_validator_stake{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '1000x360'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x360'}
  - {series: 'posnet_disk_size_bytes{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '10000000000x360'}
  - {series: 'posnet_disk_size_bytes{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '10000000000x360'}
  - {series: 'posnet_disk_free_bytes{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '2600000000-4000000x300 1400000000-20000000x59'}
  - {series: 'posnet_disk_free_bytes{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '2600000000-4000000x300 1400000000-20000000x59'}
  promql_expr_test:
  - {eval_time: 3h, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 5h
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetDiskFillsUp",alertstate="firing",severity="warning",namespace="shop",network="web",pod="web-0"}', value: 1}
    - {labels: 'ALERTS{alertname="PosnetDiskFillsUp",alertstate="firing",severity="warning",namespace="shop",network="web",pod="web-1"}', value: 1}
  - eval_time: 5h30m # 800 MB are left
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetDisksFull",alertstate="firing",severity="critical",namespace="shop",network="web"}', value: 1}
    - {labels: 'ALERTS{alertname="PosnetDiskFillsUp",alertstate="firing",severity="warning",namespace="shop",network="web",pod="web-0"}', value: 1}
    - {labels: 'ALERTS{alertname="PosnetDiskFillsUp",alertstate="firing",severity="warning",namespace="shop",network="web",pod="web-1"}', value: 1}

- name: nodes remove old blocks whenever 70 % of their disks are used, which takes until 76 % are; then these fill again
  interval: 1m
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x600'}
  - {series: 'posnet_validator_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1000x600'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1000x600'}
  - {series: 'posnet_disk_size_bytes{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '10000000000x600'}
  - series: posnet_disk_free_bytes{job="posnet-node",namespace="shop",network="web",pod="web-0"}
    values: 3500000000-12000000x92 3500000000-12000000x92 3500000000-12000000x92 3500000000-12000000x92 3500000000-12000000x92 3500000000-12000000x92
  promql_expr_test:
  - {eval_time: 9h, expr: 'count_over_time(ALERTS{alertstate="firing"}[9h])', exp_samples: []}

- name: one validator of four has a full disk and is scraped by two jobs, another one idles at 20 %
  interval: 1m
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x240'}
  - {series: 'posnet_operator_network_condition{job="posnet-operator",namespace="shop",name="web",type="Stalled",reason="DiskFull"}', values: '1x240'}
  - {series: 'posnet_validator_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1000x240'}
  - {series: 'posnet_total_stake{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '4000x240'}
  - {series: 'posnet_disk_size_bytes{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '1000000000x240'}
  - {series: 'posnet_disk_free_bytes{job="posnet-node",namespace="shop",network="web",pod="web-0"}', values: '60000000x240'}
  - {series: 'posnet_validator_stake{job="pods",namespace="shop",network="web",pod="web-0"}', values: '1000x240'}
  - {series: 'posnet_disk_size_bytes{job="pods",namespace="shop",network="web",pod="web-0"}', values: '1000000000x240'}
  - {series: 'posnet_disk_free_bytes{job="pods",namespace="shop",network="web",pod="web-0"}', values: '60000000x240'}
  - {series: 'posnet_disk_size_bytes{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '1000000000x240'}
  - {series: 'posnet_disk_free_bytes{job="posnet-node",namespace="shop",network="web",pod="web-1"}', values: '200000000x240'}
  promql_expr_test:
  - eval_time: 4h
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetDiskFull",alertstate="firing",severity="warning",namespace="shop",network="web",pod="web-0"}', value: 1}

- name: one watched account spends its fees within a week, and another within a month
  interval: 4m
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x370'}
  - {series: 'posnet_account_fees_left{job="posnet-node",namespace="shop",network="web",pod="web-0",address="pos1a"}', values: '1000000-500x370'}
  - {series: 'posnet_account_fees_left{job="posnet-node",namespace="shop",network="web",pod="web-0",address="pos1b"}', values: '1000000-100x370'}
  promql_expr_test:
  - eval_time: 24h30m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetAccountLowOnFees",alertstate="firing",severity="warning",namespace="shop",network="web",address="pos1a"}', value: 1}

- name: the operator fails for good with one network
  interval: 1m
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x900'}
  - series: controller_runtime_reconcile_total{job="posnet-operator",namespace="posnet-system",controller="posnetwork",result="error"}
    values: '0x10 11 12 13 14x2 15x4 16x8 17x16 18x16 19x16 20x16 21x16 22x16 23x16 24x16 25x16 26x16 27x16 28x16 29x16 30x16 31x16 32x16 33x16 34x16 35x16 36x16 37x16 38x16 39x16 40x16 41x16 42x16 43x16 44x16 45x16 46x16 47x16 48x16 49x16 50x16'
  promql_expr_test:
  - {eval_time: 30m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 50m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetOperatorFails",alertstate="firing",severity="warning",namespace="posnet-system"}', value: 1}
  - eval_time: 9h
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetOperatorFails",alertstate="firing",severity="warning",namespace="posnet-system"}', value: 1}

- name: the API server was away for some minutes
  interval: 1m
  input_series:
  - {series: 'up{job="posnet-operator",namespace="posnet-system",pod="operator-0"}', values: '1x300'}
  - {series: 'controller_runtime_reconcile_total{job="posnet-operator",namespace="posnet-system",controller="posnetwork",result="error"}', values: '0x10 0+40x5 200x280'}
  promql_expr_test:
  - {eval_time: 5h, expr: 'count_over_time(ALERTS{alertstate="firing"}[5h])', exp_samples: []}

- name: an exporter stops
  interval: 1m
  input_series:
  - {series: 'posnet_export_synced_timestamp_seconds{job="posnet-export",namespace="shop",database="books",schema="posnet",pod="export-a"}', values: '0+60x10 stale'}
  promql_expr_test:
  - {eval_time: 15m, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 17m
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetExportBehind",alertstate="firing",severity="warning",namespace="shop",database="books",schema="posnet"}', value: 1}
  - eval_time: 5h
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetExportBehind",alertstate="firing",severity="warning",namespace="shop",database="books",schema="posnet"}', value: 1}

- name: a check never ends
  interval: 2m
  input_series:
  - {series: 'posnet_export_synced_timestamp_seconds{job="posnet-export",namespace="shop",database="books",schema="posnet",pod="export-a"}', values: '0+120x780'}
  - {series: 'posnet_export_check_due_timestamp_seconds{job="posnet-export",namespace="shop",database="books",schema="posnet",pod="export-a"}', values: '600x780'}
  promql_expr_test:
  - {eval_time: 24h, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}
  - eval_time: 25h
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetExportCheckFailed",alertstate="firing",severity="warning",namespace="shop",database="books",schema="posnet"}', value: 1}

- name: 60 tickets a second fill 10 GB, the pod gets a new address after 10 hours, and its volume grows after 20
  interval: 4m
  input_series:
  - {series: 'posnet_state_bytes{job="posnet-node",namespace="shop",network="web",pod="web-0",instance="a"}', values: '15e6+36e5x150'}
  - {series: 'posnet_state_records{job="posnet-node",namespace="shop",network="web",pod="web-0",instance="a"}', values: '6e4+14400x150'}
  - {series: 'posnet_disk_limit_bytes{job="posnet-node",namespace="shop",network="web",pod="web-0",instance="a"}', values: '1e10x150'}
  - {series: 'posnet_last_block_timestamp_seconds{job="posnet-node",namespace="shop",network="web",pod="web-0",instance="a"}', values: '0+240x150'}
  - {series: 'posnet_state_bytes{job="posnet-node",namespace="shop",network="web",pod="web-0",instance="b"}', values: '_x151 5586e5+36e5x170'}
  - {series: 'posnet_state_records{job="posnet-node",namespace="shop",network="web",pod="web-0",instance="b"}', values: '_x151 2234400+14400x170'}
  - {series: 'posnet_disk_limit_bytes{job="posnet-node",namespace="shop",network="web",pod="web-0",instance="b"}', values: '_x151 1e10x150 1e11x19'}
  - {series: 'posnet_last_block_timestamp_seconds{job="posnet-node",namespace="shop",network="web",pod="web-0",instance="b"}', values: '_x151 36240+240x170'}
  promql_expr_test:
  - {eval_time: 16h, expr: 'count_over_time(ALERTS{alertstate="firing"}[16h])', exp_samples: []}
  - eval_time: 18h
    expr: ALERTS{alertstate="firing"}
    exp_samples:
    - {labels: 'ALERTS{alertname="PosnetStateFillsDisk",alertstate="firing",severity="warning",namespace="shop",network="web",pod="web-0"}', value: 1}
  - {eval_time: 21h, expr: 'ALERTS{alertstate="firing"}', exp_samples: []}

- name: the size of the state changes for harmless reasons
  interval: 4m
  input_series:
  # Replaced values wait for compactions.
  - {series: 'posnet_state_bytes{job="posnet-node",namespace="shop",network="busy",pod="busy-0"}', values: '1e9+1e8x25 1e9+2e8x23 1e9x10'}
  - {series: 'posnet_state_records{job="posnet-node",namespace="shop",network="busy",pod="busy-0"}', values: '6e6x60'}
  - {series: 'posnet_disk_limit_bytes{job="posnet-node",namespace="shop",network="busy",pod="busy-0"}', values: '1e10x60'}
  - {series: 'posnet_last_block_timestamp_seconds{job="posnet-node",namespace="shop",network="busy",pod="busy-0"}', values: '0+240x60'}
  # A new node executes years of blocks.
  - {series: 'posnet_state_bytes{job="posnet-node",namespace="shop",network="behind",pod="behind-0"}', values: '0+1e8x30 3e9x29'}
  - {series: 'posnet_state_records{job="posnet-node",namespace="shop",network="behind",pod="behind-0"}', values: '10+7e5x30 21000010x29'}
  - {series: 'posnet_disk_limit_bytes{job="posnet-node",namespace="shop",network="behind",pod="behind-0"}', values: '1e10x60'}
  - {series: 'posnet_last_block_timestamp_seconds{job="posnet-node",namespace="shop",network="behind",pod="behind-0"}', values: '-9e7+2e6x30 7440+240x29'}
  # A node has measured nothing at first, and then counts its records.
  - {series: 'posnet_state_bytes{job="posnet-node",namespace="shop",network="upgraded",pod="upgraded-0"}', values: '0x3 3e9x56'}
  - {series: 'posnet_state_records{job="posnet-node",namespace="shop",network="upgraded",pod="upgraded-0"}', values: '0x6 2e7x53'}
  - {series: 'posnet_disk_limit_bytes{job="posnet-node",namespace="shop",network="upgraded",pod="upgraded-0"}', values: '0x3 1e10x56'}
  - {series: 'posnet_last_block_timestamp_seconds{job="posnet-node",namespace="shop",network="upgraded",pod="upgraded-0"}', values: '0+240x60'}
  # A new network opens a million accounts in 20 minutes.
  - {series: 'posnet_state_bytes{job="posnet-node",namespace="shop",network="young",pod="young-0"}', values: '0+5e7x5 25e7x54'}
  - {series: 'posnet_state_records{job="posnet-node",namespace="shop",network="young",pod="young-0"}', values: '10+2e5x5 1000010x54'}
  - {series: 'posnet_disk_limit_bytes{job="posnet-node",namespace="shop",network="young",pod="young-0"}', values: '1e10x60'}
  - {series: 'posnet_last_block_timestamp_seconds{job="posnet-node",namespace="shop",network="young",pod="young-0"}', values: '0+240x60'}
  promql_expr_test:
  - {eval_time: 4h, expr: 'count_over_time(ALERTS{alertstate="firing"}[4h])', exp_samples: []}
