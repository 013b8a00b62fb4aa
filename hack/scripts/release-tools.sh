#!/usr/bin/env bash
# Installs the packages of hack/release/tools.txt into the cache, once, and prints their prefix.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

prefix="$CACHE/release-tools/$(sha256 hack/release/tools.txt | cut -c 1-16)"
mkdir -p "$CACHE/release-tools"
exec 9>"$prefix.lock"
flock 9
if [[ ! -f "$prefix/installed" ]]; then
  manager="$(command -v micromamba || command -v mamba || command -v conda)" ||
    die "the release tools come from conda-forge: install micromamba, mamba or conda"
  rm -rf "$prefix"
  heartbeat "installing the release tools (once)" \
    "$manager" create --yes --prefix "$prefix" --override-channels --channel conda-forge --file hack/release/tools.txt
  touch "$prefix/installed"
fi
echo "$prefix"
