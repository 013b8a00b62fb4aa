#!/usr/bin/env bash
# Records the *.scrapes files beside it from four real validators: record.sh BIN, where BIN has posnet and posnet-lab.
# Each line has a pod, a series, and its values in two scrapes 15 s apart. It uses the ports 19700 to 19723, for three minutes.
set -euo pipefail
PATH="$(cd "$1" && pwd):$PATH"
out="$(cd "$(dirname "$0")" && pwd)"
work="$(mktemp -d)"
cd "$work"
trap 'jobs -p | xargs kill 2>/dev/null || true; wait; rm -rf "$work"' EXIT

SERIES='^posnet_((online|total)_stake|validators_offline|validator_signing|fault_tolerant|chain_height|block_due) '
SERIES+='|^posnet_(transactions_final_total|mempool_(max_)?transactions|transaction_latency_seconds_bucket)|rejected.*pool_full'

scrape() {
  local i
  for i in "$@"; do curl -sf "http://127.0.0.1:1972$i/metrics" | grep -E "$SERIES" | sed "s/^/web-$i /"; done
}

# record STATE ORDINAL... lets the state settle first.
record() {
  sleep 15
  scrape "${@:2}" >before
  sleep 15
  scrape "${@:2}" | cut -d ' ' -f 3 | paste -d ' ' before - >"$out/$1.scrapes"
}

# start FLAG... begins a new chain, and sends it a load with these flags. Its blocks are tiny, so that it is easily overloaded.
start() {
  local i
  cd "$(mktemp -d "$work/XXXX")"
  posnet keys generate --out payer.pem
  for i in 0 1 2 3; do posnet init --data-dir "n$i"; done
  posnet genesis create --private-chain=false --validator=n{0,1,2,3}=25 --account payer.pem=100000 --max-txs 2
  pids=()
  for i in 0 1 2 3; do
    posnet node --ip 127.0.0.1 --data-dir "n$i" --genesis genesis.json --log-level warn --peers=127.0.0.1:1970{0,1,2,3} \
      --api-port "1970$i" --node-port "1971$i" --private-port "1972$i" &
    pids+=($!)
  done
  sleep 5
  posnet-lab bench load --key-file payer.pem --target http://127.0.0.1:19700 --accounts 40 --duration 3m --quiet "$@" &
  pids+=($!)
}

start --rate 2000 --in-flight 30000
record overloaded 0 1 2 3
kill -KILL "${pids[@]}"
wait

start --rate 10 --batch 1
record healthy 0 1 2 3
kill -KILL "${pids[3]}"
record one-down 0 1 2
kill -KILL "${pids[2]}"
record halted 0 1
