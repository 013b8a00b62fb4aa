# Four nodes of one machine, and what is measured with them, for the bench-*.sh that start some: ports and program, a directory
# in the cache that goes at the end ($work), starts and ends of nodes with their data in $data, and rows that become JSON.
#
#   POSNET=FILE        the program to measure (default: built from this tree)
#   UPGRADE=3@1        the nodes' --upgrade (default: none, because released programs know only version 2)
#   API=28050 PEER=28010 PRIVATE=29464   first ports
# shellcheck shell=bash
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

API="${API:-28050}" PEER="${PEER:-28010}" PRIVATE="${PRIVATE:-29464}"
have curl || die "curl is needed to ask the nodes: apt-get install curl"
work=""  # the directory of this run
data=""  # where the nodes' data is
under="" # the loads that run in the background
pids=("" "" "" "")

# begin NAME makes the directory, builds the program, and sees to it that all goes at the end.
begin() {
  # Nodes that another run left would answer in the place of these.
  if curl -s -o /dev/null --max-time 2 "http://127.0.0.1:$PRIVATE/readyz"; then
    die "a node listens on port $PRIVATE already, perhaps of another benchmark: let it end, or name other ports: API=38050 PEER=38010 PRIVATE=39464"
  fi
  mkdir -p "$CACHE"
  # In the cache and not in /tmp, which often lies in memory, where a sync costs nothing.
  work="$(mktemp -d "$CACHE/$1.XXXXXX")"
  if [[ -z "${POSNET:-}" ]]; then
    phase "building posnet"
    OUT="$work/bin" hack/scripts/build.sh posnet >/dev/null # of its own: bin/ may be built anew meanwhile
    POSNET="$work/bin/posnet"
  fi
}

# find_other makes OTHER the path of the program to compare with. It may name a program or a commit; by default the last release.
find_other() {
  local commit
  OTHER="${OTHER:-$(hack/scripts/released.sh --last)}"
  if [[ -f "$OTHER" && -x "$OTHER" ]]; then
    OTHER="$(realpath "$OTHER")"
    return
  fi
  commit="$(git rev-parse --quiet --verify --short "$OTHER^{commit}")" || die "OTHER=$OTHER is neither a program nor a commit of this clone"
  phase "building $commit to compare with"
  mkdir "$work/$commit"
  git archive "$commit" | tar -x -C "$work/$commit"
  OTHER="$work/$commit/posnet"
  (cd "$work/$commit" && heartbeat "building $commit" go_build -o posnet ./cmd/posnet)
}

on_exit() {
  [[ -n "$work" ]] || return 0 # it has not begun
  stop
  exchange
  stop
  # shellcheck disable=SC2086 # each is a process
  if [[ -n "$under" ]]; then kill -TERM $under 2>/dev/null && wait $under 2>/dev/null || true; fi
  rm -rf "$work"
}

now_ms() { echo $((${EPOCHREALTIME//[.,]/} / 1000)); }
url() { echo "http://127.0.0.1:$((API + $1))"; }
# name_urls sets urls to those of the four nodes.
name_urls() { urls="$(url 0),$(url 1),$(url 2),$(url 3)"; }
name_urls

parked_pids=() parked_data="" away=8
# exchange puts the network aside, as it runs, and takes the one that was put aside before: at first none. Its ports are eight further on.
exchange() {
  local was_pids=("${pids[@]}") was_data="$data"
  pids=("${parked_pids[@]}") data="$parked_data"
  parked_pids=("${was_pids[@]}") parked_data="$was_data"
  ((API += away, PEER += away, PRIVATE += away, away = -away))
  name_urls
}

# start N [FLAG...] starts node N.
start() {
  local n="$1" peers=()
  shift
  if ((n > 0)); then peers=(--peers "127.0.0.1:$API"); fi
  "$POSNET" node --ip 127.0.0.1 --data-dir "$data/n$n" --genesis "$data/genesis.json" --api-port $((API + n)) --node-port $((PEER + n)) \
    --private-port $((PRIVATE + n)) ${UPGRADE:+--upgrade "$UPGRADE"} "${peers[@]}" "$@" >>"$data/n$n.log" 2>&1 &
  pids[n]=$!
}

# all_run ends the run where a node that was started has ended: the others may wait for it for ever.
all_run() {
  local n
  for n in "${!pids[@]}"; do
    if [[ -n "${pids[n]}" ]] && ! kill -0 "${pids[n]}" 2>/dev/null; then tail -n 3 "$data/n$n.log" >&2; die "node $n ended; its last lines are above"; fi
  done
}

# ready N SINCE [URL] waits until node N is ready, or until URL answers with 200, and sets TOOK to the seconds since then.
ready() {
  until [[ "$(curl -s -o /dev/null -w '%{http_code}' "${3:-http://127.0.0.1:$((PRIVATE + $1))/readyz}")" == 200 ]]; do
    all_run
    (($(now_ms) - $2 < 600000)) || die "node $1 is not ready after 10 minutes: see $data/n$1.log"
    sleep 0.02
  done
  TOOK="$(awk -v ms=$(($(now_ms) - $2)) 'BEGIN {printf "%.1f", ms / 1000}')"
}

# height N prints the height of node N, nothing while it does not answer.
height() { curl -s "$(url "$1")/api/v1/status" | sed -n 's/.*"height": *\([0-9]*\).*/\1/p'; }

# final N prints how many transactions have become final on node N since it started.
final() { curl -s "http://127.0.0.1:$((PRIVATE + $1))/metrics" | awk '$1 == "posnet_transactions_final_total" {printf "%d", $2}'; }

# stop [SIGNAL] ends all nodes, and sets TOOK to the seconds until the last had ended.
stop() {
  local n since
  since="$(now_ms)"
  for n in "${!pids[@]}"; do if [[ -n "${pids[n]}" ]]; then kill -"${1:-TERM}" "${pids[n]}" 2>/dev/null || true; fi; done
  for n in "${!pids[@]}"; do if [[ -n "${pids[n]}" ]]; then wait "${pids[n]}" 2>/dev/null || true; fi; pids[n]=""; done
  TOOK="$(awk -v ms=$(($(now_ms) - since)) 'BEGIN {printf "%.1f", ms / 1000}')"
}

# all_ready SINCE waits for all four, and sets TOOK to the seconds of the first and of the last.
all_ready() {
  local n times=()
  for n in 0 1 2 3; do ready "$n" "$1"; times+=("$TOOK"); done
  TOOK="$(printf '%s\n' "${times[@]}" | sort -g | awk 'NR == 1 {first = $1} END {print first " to " $1}')"
}

# start_all starts all four, and waits for them.
start_all() {
  local n since
  since="$(now_ms)"
  for n in 0 1 2 3; do start "$n"; done
  all_ready "$since"
}

# memory_mib prints the mean resident memory of the four nodes.
memory_mib() { cat /proc/{"${pids[0]}","${pids[1]}","${pids[2]}","${pids[3]}"}/status | awk '/^VmRSS:/ {kib += $2} END {printf "%d", kib / 4096}'; }
memory_gib() { awk -v mib="$(memory_mib)" 'BEGIN {printf "%.2f", 4 * mib / 1024}'; }

# make_network DIR VALIDATORS makes the keys of four nodes, and a genesis in which the first of them are validators. Nodes up to 0.1.0
# read no amounts above 2^53 there, 9 billion POS.
make_network() {
  local n each=()
  data="$1"
  mkdir -p "$data"
  for n in 0 1 2 3; do
    "$POSNET" init --data-dir "$data/n$n" >/dev/null
    if ((n < $2)); then each+=(--validator "$data/n$n=25"); fi
  done
  "$POSNET" keys generate --out "$data/faucet.pem" >/dev/null
  "$POSNET" genesis create ${PROTOCOL:+--protocol "$PROTOCOL"} "${each[@]}" --account "$data/faucet.pem=9000000000" --out "$data/genesis.json" >/dev/null
}

# ---- what was measured --------------------------------------------------------------------------------------------------

json=""
# figure TEXT KEY VALUE prints a figure, and adds it to the JSON.
figure() {
  printf '%-64s %s\n' "$1" "$3"
  local key="$2" number
  for number in $3; do # "0.7 to 0.9" is the first and the last of several
    if [[ "$number" == to ]]; then key="${2}_last"; continue; fi
    json+="${json:+,}\"$key\":$number"
    key="${2/#p50/p99}" # of two numbers that a space parts
  done
}

# value KEY reads a number from the JSON of the standard input.
value() { awk -v key="\"$1\":" '$1 == key {if ($2 ~ /[.e]/) printf "%.6g\n", $2; else {sub(/,/, "", $2); print $2}; exit}'; }

load() { "$POSNET" bench load --key-file "$data/faucet.pem" --warmup 5s "$@" --output json; }

# measure FLAG... is load, and sets out to what it prints. A signal ends it at once: bash handles none while it waits for a program
# in the foreground, but does while it waits for one in the background.
measure() {
  "$POSNET" bench load --key-file "$data/faucet.pem" --warmup 5s "$@" --output json >"$work/out.json" &
  under=$!
  wait "$under" || die "the load failed; see above"
  under=""
  # shellcheck disable=SC2034 # for whoever called
  out="$(cat "$work/out.json")"
}

# in_turns TURNS THIS OTHER FLAG... gives the network that was put aside, whose name is OTHER, and this one the same load in turns, and
# tells the medians: what the machine gives changes more from one minute to the next than most things that are worth comparing.
in_turns() {
  local turns="$1" this="$2" other="$3" name i
  shift 3
  for ((i = 0; i < turns; i++)); do
    for name in "$other" "$this"; do
      exchange
      measure --target "$urls" --in-flight 10000 "$@"
      value txPerSecond <<<"$out" >>"$work/$name.turns"
      note "$name: $(value txPerSecond <<<"$out") a second, p50 and p99 $(value p50 <<<"$out") and $(value p99 <<<"$out") ms"
    done
  done
  figure "in turns, tx/s: $this" "${this}_per_second" "$(middle "$this")"
  figure "  $other" "${other}_per_second" "$(middle "$other")"
  figure "  the one against the other, %" "${this}_percent" "$(awk -v a="$(middle "$this")" -v b="$(middle "$other")" 'BEGIN {printf "%.1f", 100 * (a / b - 1)}')"
}
# middle NAME prints the median of what a network did in its turns.
middle() { sort -g "$work/$1.turns" | awk '{v[NR] = $1} END {print (v[int((NR + 1) / 2)] + v[int(NR / 2) + 1]) / 2}'; }

# at_once THIS OTHER FLAG... gives both networks the same load at the same time, and tells what a transfer costs a node of each: what the
# machine gives is the same for both at every moment.
at_once() {
  local this="$1" other="$2" i load before=() cost=()
  shift 2
  for i in 0 1; do
    before[i]="$(spent)"
    "$POSNET" bench load --key-file "$data/faucet.pem" --warmup 5s --target "$urls" "$@" >/dev/null 2>"$work/load$i.log" &
    under+=" $!"
    exchange
  done
  for load in $under; do wait "$load" || { cat "$work"/load?.log >&2; die "a load failed; see above"; }; done
  under=""
  for i in 0 1; do
    cost[i]="$(awk '{printf "%.1f", ($3 - $1) * 10000 / 4 / ($4 - $2)}' <<<"${before[i]} $(spent)")"
    exchange
  done
  figure "at once, microseconds for a transfer and node: $this" "${this}_us" "${cost[0]}"
  figure "  $other" "${other}_us" "${cost[1]}"
  figure "  the one against the other, %" "${this}_us_percent" "$(awk -v a="${cost[0]}" -v b="${cost[1]}" 'BEGIN {printf "%.1f", 100 * (a / b - 1)}')"
}
# ticks N prints the processor time that node N has used, in hundredths of a second.
ticks() { awk '{sub(/.*\) /, ""); print $12 + $13}' "/proc/${pids[$1]}/stat"; }
# spent prints what all four have used, and how many transactions are final.
spent() { echo "$(($(ticks 0) + $(ticks 1) + $(ticks 2) + $(ticks 3))) $(final 0)"; }

# restarts ends the nodes in order and starts them again; then, at the peak of 100,000 accounts, it kills one and starts it again while the
# others go on, and kills all and starts one, and then all.
restarts() {
  local since top
  phase "they end in order, and start again"
  stop
  figure "until all four had ended, s" stop_s "$TOOK"
  start_all
  figure "start to ready after an end in order, all at once, s" start_s "$TOOK"
  phase "they are killed at the peak, and start again"
  "$POSNET" bench load --key-file "$data/faucet.pem" --target "$(url 0),$(url 1),$(url 2)" --accounts 100000 --in-flight 10000 --duration 90s \
    --signed-ahead 500000 >/dev/null 2>"$work/load.log" &
  under=$! # the program itself, not a shell around it
  # First the accounts get their money, which takes as long as it takes; then it says that it signs, for some seven seconds.
  until grep -qs ^signing "$work/load.log"; do
    kill -0 "$under" 2>/dev/null || { cat "$work/load.log" >&2; die "the load ended; see above"; }
    sleep 0.2
  done
  sleep 25
  kill -KILL "${pids[3]}"
  wait "${pids[3]}" 2>/dev/null || true
  since="$(now_ms)"
  start 3
  ready 3 "$since"
  top="$(height 0)" # a node that has heard of no later block yet calls itself ready, too
  until [[ "$(height 3)" -ge "$top" ]]; do sleep 0.05; done
  ready 3 "$since"
  figure "start to ready after kill -9 at the peak of 100000, one node beside the others, s" one_crash_start_s "$TOOK"
  sleep 5
  stop KILL
  kill -TERM "$under" 2>/dev/null || true
  wait "$under" 2>/dev/null || true
  under=""
  since="$(now_ms)"
  start 0
  ready 0 "$since" "$(url 0)/api/v1/status" # a node is not ready until it has heard a quorum
  figure "  one node alone, until it reports its height" lone_crash_start_s "$TOOK"
  stop KILL
  start_all
  figure "  all four at once" crash_start_s "$TOOK"
}
