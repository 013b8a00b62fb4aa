#!/usr/bin/env bash
# Measures an encrypted backup with real processes and MinIO on loopback, and prints one table. docs/performance.md has the method.
#
#   ACCOUNTS=100000     of the loads and of the smaller state; the larger state has ten times as many
#   PEAK_SECONDS=8      for which the peak is measured
#   LOAD_SECONDS=20     of the load at half of the peak
#   TRANSFERS=100000    in the chain of full blocks, after a tenth as many that fund its accounts
#   EMPTY_BLOCKS=2000   in the other chain, at least
#   ROUNDS=3            of restore, a new node and verify, with each chain
#   RUN='delay|memory|full|empty'   the parts to run
#   POSNET=FILE         the program to measure, with posnet-lab beside it (default: built from this tree)
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

on_linux || die "this benchmark reads the writer's memory from /proc, which needs Linux"
minio_ready || die "this benchmark needs MinIO: put minio on PATH, or install micromamba, mamba or conda, which fetch it"

# In the cache and not in /tmp, which often lies in memory, where a sync costs nothing.
mkdir -p "$CACHE"
work="$(mktemp -d "$CACHE/backup.XXXXXX")"
on_exit() { rm -rf "$work"; }

if [[ -z "${POSNET:-}" ]]; then
  OUT="$work/bin" hack/scripts/build.sh posnet
  POSNET="$work/bin/posnet"
fi
POSNET="$(realpath "$POSNET")"

export POSNET POSNET_BENCH_BACKUP=1
export POSNET_BENCH_ACCOUNTS="${ACCOUNTS:-100000}"
export POSNET_BENCH_PEAK_SECONDS="${PEAK_SECONDS:-8}"
export POSNET_BENCH_LOAD_SECONDS="${LOAD_SECONDS:-20}"
export POSNET_BENCH_TRANSFERS="${TRANSFERS:-100000}"
export POSNET_BENCH_EMPTY_BLOCKS="${EMPTY_BLOCKS:-2000}"
export POSNET_BENCH_ROUNDS="${ROUNDS:-3}"

use_build_flags
TMPDIR="$work" go test -vet=off -ldflags=-s -count=1 -timeout 3h -v -run "^TestBackupBenchmark\$/(${RUN:-.})" ./cmd/posnet
