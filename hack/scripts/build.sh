#!/usr/bin/env bash
# Builds the programs into bin/ (or OUT), static and reproducible: the same commit gives the same bytes on every machine.
#   build.sh          posnet, posnet-lab and posnet-operator
#   build.sh posnet   the node and command line, and posnet-lab, which it calls for bench, sample and sim
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

need_go
OUT="${OUT:-bin}"
mkdir -p "$OUT"
telemetry=github.com/posnet/posnet/pkg/telemetry
packages=(./cmd/posnet ./cmd/posnet-lab)
if [[ "${1:-}" != posnet ]]; then packages+=(./cmd/posnet-operator); fi
if [[ "${GOOS:-}" == windows ]]; then packages=(./cmd/posnet); fi # only the client commands run there
heartbeat "building posnet" go_build_counted -ldflags "-s -w -X $telemetry.Version=${VERSION:-dev} -X $telemetry.Revision=${REVISION:-}" -o "$OUT/" "${packages[@]}"
ln -sf posnet "$OUT/kubectl-posnet" # under this name, posnet is the kubectl plugin
