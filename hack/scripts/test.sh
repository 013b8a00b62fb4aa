#!/usr/bin/env bash
# The tests of the project, from a clean clone on a fresh machine: it installs the system packages that it needs, runs side by side what mostly
# computes and what mostly waits, and ends with what it has skipped and a line that counts.
#   test.sh       what every change must pass, apart from the race detector: the tree is compiled once
#   test.sh all   everything: the race detector everywhere, slow tests whole, upgrades from every release, monitoring with real waits, two
#                 versions of Kubernetes, four machines, building and installing a release, and a comparison of speed with the last release
# KEEP_CLUSTER=1 uses the cluster that is up, and leaves it up.
source "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"
need_modern_bash

OLDER_KUBERNETES=1.33.4

# These checks come before on_exit, so that a missing program does not cost the cluster that is up.
choose_cluster
phase "preparing"
have go || die "go is not on PATH; install the version that go.mod names"
hack/scripts/packages.sh "$@"
need_jq
if [[ "${1:-}" == all ]]; then
  need_c_compiler
  minio_ready || die "the tests of S3 need MinIO: put minio on PATH, or install micromamba, mamba or conda, which fetch it"
fi
if [[ "$CLUSTER" == embedded ]]; then build_localkube; fi

results="$(mktemp -d)"
export RESULTS="$results"

# own_cluster succeeds if this script creates and deletes the cluster.
own_cluster() { [[ -z "${KEEP_CLUSTER:-}" && "$CLUSTER" != current ]]; }

on_exit() {
  local rc=0
  if own_cluster; then
    phase "taking the cluster down"
    cluster_down >&2 || rc=1
    phase_end
  fi
  rm -rf "$results"
  return "$rc"
}

# lane KIND... runs kinds of tests one after the other, and goes on after a failure: one run shows all that is broken.
lane() {
  local kind began log
  for kind in "$@"; do
    began=$SECONDS log="$results/$kind${KUBERNETES_VERSION:+ on Kubernetes $KUBERNETES_VERSION}"
    if ! hack/scripts/gotest.sh "$kind" 2>&1 | tee "$log" | while IFS= read -r line; do printf '%-11s | %s\n' "$kind" "$line"; done; then
      mv "$log" "$log.failed"
    fi
    printf '%-11s : %d s\n' "$kind" $((SECONDS - began))
  done
}

# on_the_cluster runs what needs a cluster, in a full run on an older Kubernetes too.
on_the_cluster() {
  lane controllers e2e
  if [[ -z "${SHORT:-}" ]]; then lane release; fi
  if [[ -z "${SHORT:-}" && "$CLUSTER" != current && -z "${KUBERNETES_VERSION:-}" ]]; then
    cluster_down
    export KUBERNETES_VERSION="$OLDER_KUBERNETES" RESULTS="$results/older" SHORT=1
    mkdir "$RESULTS"
    lane controllers e2e
  fi
  # An idle cluster takes CPU time from the other lanes. If this fails, on_exit tries again and reports the error.
  if own_cluster; then cluster_down >/dev/null 2>&1 || true; fi
}

# on_four_machines runs the tests that need a cluster of their own. No other may be up.
on_four_machines() {
  if ! own_cluster; then
    skipped "the tests on four machines replace the cluster: make down machines-test"
    return
  fi
  lane machines
  cluster_down >/dev/null 2>&1 || true # if this fails, on_exit tries again and reports the error
}

if own_cluster && is_up; then
  note "taking away the cluster that is up: the tests begin with an empty one (KEEP_CLUSTER=1 uses it)"
  cluster_down >&2 || die "the cluster that is up cannot be removed; see above"
fi
tool gotestsum >/dev/null
hack/scripts/build.sh # lanes that start with an empty cache would each compile the same packages

others=(process namespaces clients conformance hack monitoring)
after_cluster=()
if [[ "${1:-}" == all ]]; then
  compute=(race-rest sim darwin)
  others+=(full loss ageing)
  # Its networks run in real time, and time out at a low priority.
  after_cluster=(race-all)
else
  export SHORT=1
  compute=(unit)
  skipped "only in make test-all: the kinds race-all, race-rest, full, sim, darwin, release, compatibility, released," \
    "linearizable, endurance, loss, ageing and machines of hack/scripts/gotest.sh, and Kubernetes $OLDER_KUBERNETES"
fi

# What computes gives way to the cluster, whose tests wait for it.
computing() {
  renice -n 10 -p "$BASHPID" >/dev/null
  export POSNET="$ROOT/bin/posnet" # otherwise the tests of cmd/posnet link it again
  lane "${compute[@]}"
}

cluster_first() {
  (on_the_cluster) # it changes variables for the older Kubernetes
  lane "${after_cluster[@]}"
}

phase "testing side by side: ${compute[*]}; controllers and e2e${after_cluster[*]:+, then ${after_cluster[*]}}; ${others[*]}"
background computing
lanes=("$!")
background cluster_first
lanes+=("$!")
background lane "${others[@]}"
lanes+=("$!")
for pid in "${lanes[@]}"; do wait "$pid" || echo "a lane ended early" >"$results/lanes.failed"; done
phase_end

if [[ -z "${SHORT:-}" ]]; then
  # These tests mostly wait. From here on the cluster is free, and only one other kind runs at a time.
  background on_four_machines
  machines=$!

  phase "checking compatibility with every release"
  lane compatibility released

  phase "checking linearizability"
  lane linearizable

  phase "testing endurance"
  lane endurance

  phase "finishing the tests on four machines"
  wait "$machines" || echo "a lane ended early" >"$results/lanes.failed"
  phase_end

  phase "comparing speed and memory with the last release (a report: it fails nothing)"
  if on_linux; then
    make bench-networks FLAGS="--rounds 2 --duration 10s" || note "the comparison did not finish"
  else
    skipped "the comparison of speed reads /proc, which needs Linux"
  fi
  phase_end
fi

hack/scripts/results.sh "$results"
