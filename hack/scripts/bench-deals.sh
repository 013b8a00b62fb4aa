#!/usr/bin/env bash
# The peak of four validators on protocol version 3, in payments a second: transfers of POS, and deals of 1 and of 100 parts in an
# asset. The three loads take turns, each on a new network, and the medians are printed. The last line is one JSON object.
#
#   ROUNDS=3           how often each load runs
#   DURATION=20s       of each load
#   ACCOUNTS=100000    that pay each other
#   TICKETS=false      true: each deal has a ticket, as those of the clients do
#   POSNET, API, PEER, PRIVATE           see nodes.sh
source "$(dirname "${BASH_SOURCE[0]}")/nodes.sh"

ROUNDS="${ROUNDS:-3}"
DURATION="${DURATION:-20s}"
ACCOUNTS="${ACCOUNTS:-100000}"
TICKETS="${TICKETS:-false}"
UPGRADE=3@1
begin deals

# turn NAME FLAG... measures one load on a new network.
turn() {
  local name="$1"
  shift
  make_network "$work/net" 4
  start_all

  measure --target "$urls" --accounts "$ACCOUNTS" --duration "$DURATION" "$@"
  value paymentsPerSecond <<<"$out" >>"$work/$name.turns"
  note "$name: $(value paymentsPerSecond <<<"$out") payments a second, p50 $(value p50 <<<"$out") ms, $(memory_mib) MiB a node"

  stop
  rm -rf "$data"
}

for ((round = 1; round <= ROUNDS; round++)); do
  phase "round $round of $ROUNDS"
  turn transfers --in-flight 10000
  turn deals_1 --parts 1 --tickets="$TICKETS" --in-flight 10000
  turn deals_100 --parts 100 --tickets="$TICKETS" --in-flight 600
done
phase_end

ratio="$(awk -v deals="$(middle deals_100)" -v transfers="$(middle transfers)" 'BEGIN {printf "%.1f", deals / transfers}')"
figure "payments a second: transfers" transfers "$(middle transfers)"
figure "  deals of 1 part" deals_1 "$(middle deals_1)"
figure "  deals of 100 parts" deals_100 "$(middle deals_100)"
figure "deals of 100 parts against transfers, times" ratio "$ratio"
printf '{%s}\n' "$json"
