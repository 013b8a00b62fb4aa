#!/usr/bin/env bash
# Runs the kinds of test in kinds.sh, from a clean clone on a fresh machine. It installs what they need, runs their lanes side by
# side, and ends with the time of each kind, what this machine lacks, and the totals. Logs and results stay in dist/tests.
#   test.sh       the short run, which every change must pass
#   test.sh all   the full run
# KINDS="unit e2e" runs only these, and KINDS=failed those that failed or did not finish last time.
# KEEP_CLUSTER=1 uses the cluster that is up, and leaves it up. No operator may run there.
source "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
need_modern_bash
# shellcheck source=hack/scripts/kinds.sh
source "$ROOT/hack/scripts/kinds.sh"

case "${1:-}" in
  "") run=short target=test SHORT=1 MINUTES="${MINUTES:-60}" ;;
  all) run=full target=test-all SHORT="" ;;
  *) die "usage: test.sh [all]" ;;
esac
export SHORT MINUTES
KINDS="${KINDS:-}"
results="$ROOT/dist/tests/$run" # has a directory for each kind
# A run of some tests must not replace the result of their whole kind.
if [[ -n "${RUN:-}" && "$KINDS" != failed ]]; then results="$ROOT/dist/tests/selected"; fi
selected=()
ended_demo="" # what to tell a user whose demo this run has ended

# A command that repeats a failure needs these settings of this run.
command="make $target"
for name in CLUSTER KUBERNETES_VERSION SUDO SEED SEEDS; do
  if [[ -n "${!name:-}" ]]; then command+=" $name=${!name}"; fi
done

# is_selected KIND succeeds if this run includes the kind.
is_selected() {
  case "$KINDS" in
    "") [[ "${RUNS_OF[$1]}" == "$run" || "${RUNS_OF[$1]}" == both ]] ;;
    failed) [[ -f "$results/$1/$1.failed" ]] ;;
    *) [[ " ${KINDS//,/ } " == *" $1 "* ]] ;;
  esac
}

select_kinds() {
  local kind
  [[ -z "${RUN:-}" || -n "$KINDS" ]] || die "RUN selects tests within a kind: name that too, as in KINDS=unit"
  if [[ "$KINDS" == failed ]]; then
    [[ -d "$results" ]] || die "make $target has not run here, so no kind has failed"
  else
    for kind in ${KINDS//,/ }; do check_kind "$kind"; done
  fi

  for kind in "${ALL_KINDS[@]}"; do
    if is_selected "$kind"; then selected+=("$kind"); fi
  done
  [[ "$KINDS" == failed ]] || ((${#selected[@]})) || die "KINDS names no kind of test"
}

# run_needs NEED succeeds if a selected kind has that need.
run_needs() {
  local kind
  for kind in "${selected[@]}"; do
    if kind_needs "$kind" "$1"; then return 0; fi
  done
  return 1
}

# prepare_machine chooses the cluster, and installs or asks for programs. It changes nothing that is up.
prepare_machine() {
  need_go
  if ! run_needs cluster; then
    CLUSTER=none
  elif [[ "$run" == short && -z "$KINDS" ]]; then
    choose_cluster_or_none
  else
    choose_cluster
  fi

  if ! hack/scripts/packages.sh "$@"; then
    [[ "$run" == short && -z "${CI:-}" ]] || die "the system packages of the tests could not be installed"
    note "continuing without these packages: their tests are skipped"
  fi
  if [[ "$CLUSTER" != none ]]; then need_jq; fi
  if run_needs cgo; then need_c_compiler; fi
  if run_needs postgres; then postgres_ready || note "PostgreSQL is missing, and cannot be installed here"; fi
  if [[ "$run" == full ]] && run_needs minio; then
    minio_ready || die "the tests of S3 need MinIO: put minio on PATH, or install micromamba, mamba or conda, which fetch it"
  fi
  if [[ "$CLUSTER" == embedded ]]; then build_localkube; fi
}

# reset_results marks each selected kind as failed until it has finished, so that KINDS=failed continues an interrupted run.
reset_results() {
  local kind only_full=()
  if [[ -z "$KINDS" ]]; then rm -rf "$results"; fi
  for kind in "${selected[@]}"; do
    rm -rf "${results:?}/$kind"
    mkdir -p "$results/$kind"
    echo "it did not finish" >"$results/$kind/$kind.failed"
  done
  if [[ "$run" == full || -n "$KINDS" ]]; then return 0; fi

  for kind in "${ALL_KINDS[@]}"; do
    if [[ "${RUNS_OF[$kind]}" == full ]]; then only_full+=("$kind"); fi
  done
  echo "the kinds ${only_full[*]}" >"$results/only-in-test-all"
}

# own_cluster succeeds if this script creates and deletes the cluster.
own_cluster() { [[ -z "${KEEP_CLUSTER:-}" && "$CLUSTER" != current && "$CLUSTER" != none ]]; }

# run_kind KIND [COMMAND...] runs a kind, through a command such as nice. It keeps the log, the result and the times.
# The CPU time does not include the cluster's servers and pods.
run_kind() {
  local kind="$1" file="$results/$1/$1" result=passed wall user system TIMEFORMAT='%0R %0U %0S'
  shift
  if ! { time RESULTS="$results/$kind" "$@" hack/scripts/gotest.sh "$kind" >"$file.log" 2>&1; } 2>"$file.seconds"; then
    result=failed
  elif [[ -f "$file.skipped" ]]; then
    result=skipped
  fi

  read -r wall user system < <(tail -n 1 "$file.seconds")
  rm "$file.seconds"
  printf '%-14s %-7s %7d %7d  %s\n' "$kind" "$result" "$wall" $((user + system)) "${VERSION:-unknown}" >"$file.time"
  if [[ "$result" == failed ]]; then
    mv "$file.log" "$file.failed"
    note "$kind: FAILED after $wall s; its log is ${file#"$ROOT"/}.failed"
  else
    rm "$file.failed"
    note "$kind: $result in $wall s"
  fi
}

# report_progress says twice a minute which kinds are running, and how many of their tests have ended.
report_progress() {
  local kind ended running
  while sleep 30; do
    running=""
    for kind in "${selected[@]}"; do
      [[ -f "$results/$kind/$kind.seconds" ]] || continue
      ended="$(grep -sacE '"Action":"(pass|fail|skip)".*"Test":"[^/"]*"' "$results/$kind/$kind.json" || true)"
      running+="${running:+, }$kind ${ended:-0}"
    done
    if [[ -n "$running" ]]; then note "$((SECONDS - PHASE_STARTED)) s, tests finished: $running"; fi
  done
}

# leave_out KIND TEXT... records that a kind cannot run.
leave_out() {
  echo "${*:2}" >"$results/$1/left-out"
  rm "$results/$1/$1.failed"
}

# kinds_in LANE prints the selected kinds of a lane, on one line.
kinds_in() {
  local kind found=()
  for kind in "${selected[@]}"; do
    if [[ "${LANE_OF[$kind]}" == "$1" ]]; then found+=("$kind"); fi
  done
  echo "${found[*]}"
}

# lane NAME [COMMAND...] runs the kinds of a lane in order, and continues after a failure: one run shows all that is broken.
lane() {
  local kind
  for kind in $(kinds_in "$1"); do run_kind "$kind" "${@:2}"; done
}

# cluster_lane is the lane cluster. It replaces the cluster before a kind that needs another one.
cluster_lane() {
  local kind wanted up=usual
  for kind in $(kinds_in cluster); do
    wanted=usual
    if kind_needs "$kind" older_kubernetes; then wanted=older; fi
    if kind_needs "$kind" four_machines; then wanted=larger; fi

    if [[ "$CLUSTER" == none ]]; then
      leave_out "$kind" "the tests on Kubernetes (the kinds $(kinds_in cluster)): $WHY_NO_CLUSTER"
    elif [[ "$wanted" != "$up" ]] && ! own_cluster; then
      leave_out "$kind" "the kind $kind, which would replace the cluster"
    else
      if [[ "$wanted" != "$up" ]]; then cluster_down; fi
      up="$wanted"
      run_kind "$kind"
    fi
  done

  # An idle cluster takes CPU time from the other lanes. If this fails, on_exit tries again and reports the error.
  if own_cluster; then cluster_down >/dev/null 2>&1 || true; fi
}

# lanes_in_turn is for the full run, in which each of these lanes fills two cores. Side by side, they starve each other.
lanes_in_turn() {
  lane local
  cluster_lane
}

# summarize reports the kinds that were named, or else all that have a result.
summarize() {
  local directories=("$results")
  if [[ -n "$KINDS" && "$KINDS" != failed ]]; then directories=("${selected[@]/#/"$results"/}"); fi
  COMMAND="$command" SKIPPED_LIST="${results#"$ROOT"/}/skipped.txt" REMINDER="$ended_demo" \
    hack/scripts/results.sh "${directories[@]}"
}

# end_demo ends what make up has started, and says so. The tests need an empty cluster, and must not find a node at the default port.
end_demo() {
  if hack/scripts/local-demo.sh is_running; then
    hack/scripts/local-demo.sh stop
    ended_demo="make $target has stopped the demo. To continue it, run make up again, as before."
  fi
  if own_cluster && is_up; then
    heartbeat "removing the cluster" cluster_down
    rm -rf "$DEMO_FILES"
    ended_demo="make $target has removed the cluster, with its demo. For a new one, run make up again, as before."
  fi
  if [[ -n "$ended_demo" ]]; then note "$ended_demo"; fi
}

# run_lanes returns when all lanes have ended. A lane that ends early leaves its kinds marked as failed.
run_lanes() {
  background lane compute nice -n 10 # it gives way to the tests that run in real time
  if [[ "$run" == full ]]; then
    background lanes_in_turn
  else
    background cluster_lane
    background lane local
  fi
  wait
}

select_kinds
if ((${#selected[@]} == 0)); then
  note "no kind has failed; these are the last results"
  summarize
  exit
fi

phase "preparing"
prepare_machine "$@" # before on_exit, so that a missing program does not cost the cluster that is up
reset_results

on_exit() {
  local output
  if own_cluster && ! output="$(cluster_down 2>&1)"; then
    note "the cluster could not be removed, and make down tries again: $output"
    return 1
  fi
}
end_demo
tool gotestsum >/dev/null
hack/scripts/build.sh # lanes that start with an empty cache would each compile the same packages
export POSNET="$ROOT/bin/posnet"

phase "testing"
note "the log of each kind is in ${results#"$ROOT"/}"
background report_progress
reporter=$!
background run_lanes
wait "$!"
discard "$reporter"
phase_end
summarize
