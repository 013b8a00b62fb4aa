#!/usr/bin/env bash
# Which of two programs needs less processor time for a transfer: both run in one network of four validators, two nodes each, so that
# the moods of the machine and of its neighbours meet both alike. Then they change places, since the first node also tells the load
# its blocks. It compares what a node costs itself: what a program costs others, by more messages or other blocks, the nodes of both pay,
# so that a change of those needs whole networks of each program, in turns. The last line is one JSON object. Ctrl-C takes everything away.
#
#   OTHER=4ce9d12      the commit or the program to compare with (default: the last release)
#   DURATION=45s       of each of the two loads
#   ROUNDS=1           how often each program has each place
#   PARTS=100          send deals of so many parts instead of transfers. OTHER must know protocol version 3, and only the
#                      percentage is meaningful
#   PROTOCOL=1         version of the protocol of the chain, for an OTHER that knows no newer one
#   POSNET, API, PEER, PRIVATE           as nodes.sh tells
source "$(dirname "${BASH_SOURCE[0]}")/nodes.sh"

DURATION="${DURATION:-45s}" ROUNDS="${ROUNDS:-1}"
load=(--in-flight 10000)
if [[ -n "${PARTS:-}" ]]; then
  load=(--parts "$PARTS" --in-flight 600)
  UPGRADE=3@1
fi
begin pair
find_other
this="$POSNET"

# turn NAME... runs node N with the Nth program, this or other, and notes of each the name, the processor time since it was ready, what is
# final on it, and its memory. What the accounts cost that are made first is in both.
turn() {
  local n since used became memory programs=("$@") before=()
  make_network "$work/net" 4
  since="$(now_ms)"
  for n in 0 1 2 3; do
    if [[ "${programs[n]}" == this ]]; then POSNET="$this" start "$n"; else POSNET="$OTHER" start "$n"; fi
  done
  all_ready "$since"
  for n in 0 1 2 3; do before[n]="$(ticks "$n")"; done
  measure --target "$urls" --accounts 100000 "${load[@]}" --duration "$DURATION"
  for n in 0 1 2 3; do
    used="$(ticks "$n")" became="$(final "$n")" memory="$(awk '/^VmRSS:/ {print $2 / 1024}' "/proc/${pids[n]}/status")"
    [[ -n "$used" && -n "$became" && -n "$memory" ]] || die "node $n does not answer: see what it said last: $(tail -n 1 "$data/n$n.log")"
    echo "${programs[n]} $((used - before[n])) $became $memory"
  done >"$work/turn"
  cat "$work/turn" >>"$work/times"
  note "$(value txPerSecond <<<"$out") transactions a second; this against the other: $(percent "$work/turn") %"
  stop
  rm -rf "$data"
}

# mean NAME FILE prints the microseconds that a transfer takes a node of a program, and its memory in MiB.
mean() { awk -v name="$1" '$1 == name {ticks += $2; txs += $3; mib += $4; n++} END {printf "%.2f %.0f\n", ticks * 10000 / txs, mib / n}' "$2"; }
# percent FILE prints how much more this program takes than the other.
percent() { awk -v this="$(mean this "$1")" -v other="$(mean other "$1")" 'BEGIN {printf "%.1f", 100 * (this / other - 1)}'; }

for ((round = 1; round <= ROUNDS; round++)); do
  phase "round $round: this, other, this, other"
  turn this other this other
  phase "round $round: other, this, other, this"
  turn other this other this
done
phase_end

read -r this_us this_mib < <(mean this "$work/times")
read -r other_us other_mib < <(mean other "$work/times")
figure "this program: microseconds for a transfer and node" this_us "$this_us"
figure "  memory of a node at the end, MiB" this_mib "$this_mib"
figure "the other" other_us "$other_us"
figure "  memory" other_mib "$other_mib"
figure "this against the other, %" percent "$(percent "$work/times")"
printf '{%s}\n' "$json"
