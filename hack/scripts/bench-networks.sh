#!/usr/bin/env bash
# Whether one build of posnet is as quick as another. Each has a network of four validators on this machine, with a chain of the newest
# protocol that it knows. Both get the same load at the same time, which tells times and costs, since what the machine gives is the same for both at
# every moment; then in turns as much as they take. So it sees what bench-pair.sh does not: messages, blocks, time to finality. What
# counts is the median of the rounds. The last line is one JSON object. Ctrl-C takes everything away.
#
#   OTHER=e4dae95      the commit or the program to compare with (default: the last release)
#   OTHER_PROTOCOL=1   of the other's chain, to compare versions of the protocol; then both programs may be the same
#   ROUNDS=6           who is first changes
#   DURATION=20s       of each load
#   RATE=1500          transfers a second for each network while both have a load
#   ACCOUNTS=20000     between which they go; each load makes its own
#   POSNET, API, PEER, PRIVATE           as nodes.sh tells
source "$(dirname "${BASH_SOURCE[0]}")/nodes.sh"

ROUNDS="${ROUNDS:-6}" DURATION="${DURATION:-20s}" RATE="${RATE:-1500}" ACCOUNTS="${ACCOUNTS:-20000}"
begin networks
find_other

phase "a network of each"
POSNET="$OTHER" PROTOCOL="${OTHER_PROTOCOL:-}" make_network "$work/other" 4
POSNET="$OTHER" start_all
exchange
make_network "$work/this" 4
start_all
on=this

# turn_to NAME makes the network of a program the one that the functions of nodes.sh talk to.
turn_to() { if [[ "$1" != "$on" ]]; then exchange; on="$1"; fi; }

# together NAME NAME gives both the same load at the same time, and notes of each p50, p99 and what a transfer costs a node.
together() {
  local name each
  declare -A before=() loads=()
  for name in "$@"; do
    turn_to "$name"
    before[$name]="$(spent)"
    "$POSNET" bench load --key-file "$data/faucet.pem" --warmup 5s --target "$urls" --accounts "$ACCOUNTS" --rate "$RATE" \
      --duration "$DURATION" --output json >"$work/$name.json" 2>"$work/$name.log" &
    loads[$name]=$!
    under+=" $!"
  done
  for name in "$@"; do wait "${loads[$name]}" || { cat "$work/$name.log" >&2; die "a load failed; see above"; }; done
  under=""
  for name in "$@"; do
    turn_to "$name"
    each="$(awk '{printf "%.1f", ($3 - $1) * 10000 / 4 / ($4 - $2)}' <<<"${before[$name]} $(spent)")"
    echo "$(value p50 <"$work/$name.json") $(value p99 <"$work/$name.json") $each" >>"$work/$name.together"
    note "$name: final after $(awk 'END {print $1 " ms, p99 " $2 "; " $3 " µs for a transfer and node"}' "$work/$name.together")"
  done
}

# alone NAME NAME gives one after the other as much as it takes.
alone() {
  local name
  for name in "$@"; do
    turn_to "$name"
    measure --target "$urls" --accounts "$ACCOUNTS" --in-flight 10000 --duration "$DURATION"
    echo "$(value txPerSecond <<<"$out") $(memory_mib)" >>"$work/$name.alone"
    note "$name: $(awk 'END {print $1 " a second, " $2 " MiB per node"}' "$work/$name.alone")"
  done
}

# middle FILE COLUMN is the median of a column.
middle() { awk -v c="$2" '{print $c}' "$1" | sort -g | awk '{v[NR] = $1} END {printf "%.6g", (v[int((NR + 1) / 2)] + v[int(NR / 2) + 1]) / 2}'; }
# compare TEXT KEY FILE COLUMN prints the medians of both, and that of the rounds' differences: within a round the machine was the same.
compare() {
  figure "$1: this program" "this_$2" "$(middle "$work/this.$3" "$4")"
  figure "  the other" "other_$2" "$(middle "$work/other.$3" "$4")"
  paste -d ' ' <(awk -v c="$4" '{print $c}' "$work/this.$3") <(awk -v c="$4" '{print $c}' "$work/other.$3") |
    awk '{print 100 * ($1 / $2 - 1)}' >"$work/differences"
  figure "  this against the other, %" "percent_$2" "$(middle "$work/differences" 1 | awk '{printf "%.1f", $1}')"
}

for kind in together alone; do # one after the other: what follows a load at the peak would cost its network more for some seconds
  for ((round = 1; round <= ROUNDS; round++)); do
    phase "$kind, round $round of $ROUNDS"
    if ((round % 2)); then "$kind" this other; else "$kind" other this; fi
  done
done
phase_end

compare "final at $RATE a second each, p50 ms" p50_ms together 1
compare "  p99 ms" p99_ms together 2
compare "processor time of a node for a transfer there, µs" us together 3
compare "peak, tx/s" per_second alone 1
compare "memory of a node after the peak, MiB" mib alone 2
printf '{%s}\n' "$json"
