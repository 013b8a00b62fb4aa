# What every script here starts with: strict mode, the root of the tree, how to report progress, and how what runs in the background ends.
# The scripts that `make up`, `down`, `build` and `image` call run on macOS too: bash 3.2, BSD tools. A test looks for what these lack.
# shellcheck shell=bash
set -euo pipefail

unset CDPATH # with it, cd prints the directory, or chooses another
ROOT="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
cd "$ROOT"
# shellcheck source=hack/scripts/go.sh
source "$ROOT/hack/scripts/go.sh"

export HOME="${HOME:-$(echo ~)}" # without it go finds no cache
if [[ -n "${SUDO_UID:-}" ]]; then PATH="$PATH:/usr/sbin:/sbin"; fi # the PATH of an ordinary user lacks iptables and mkfs
# shellcheck disable=SC2034 # for the scripts that source this file
CACHE="${XDG_CACHE_HOME:-$HOME/.cache}/posnet"
STARTED=$SECONDS
PHASE_STARTED=$SECONDS
PHASE=""

# Colours only for a person.
if [[ -t 2 && -z "${NO_COLOR:-}" ]]; then BOLD=$'\e[1m' DIM=$'\e[2m' RED=$'\e[31m' OFF=$'\e[0m'; else BOLD='' DIM='' RED='' OFF=''; fi

# phase TEXT... ends the phase before with its time and begins a new one.
phase() {
  phase_end
  PHASE="$*"
  PHASE_STARTED=$SECONDS
  printf '%s==>%s %s\n' "$BOLD" "$OFF" "$PHASE" >&2
}

# phase_end prints how long the current phase took.
phase_end() {
  if [[ -n "$PHASE" ]]; then
    printf '%s    %s: %d s (%d s in total)%s\n' "$DIM" "$PHASE" $((SECONDS - PHASE_STARTED)) $((SECONDS - STARTED)) "$OFF" >&2
    PHASE=""
  fi
}

# note TEXT... reports something in passing.
note() { printf '    %s\n' "$*" >&2; }

# skipped TEXT... reports what cannot be tested on this machine, and why. In a run of test.sh, results.sh repeats it at the end.
skipped() {
  note "skipped: $*"
  if [[ -n "${RESULTS:-}" ]]; then echo "$*" >>"$RESULTS/left-out"; fi
}

# die TEXT... ends the script with one line that names the fault and what to do about it.
die() {
  printf '%serror:%s %s\n' "$RED" "$OFF" "$*" >&2
  exit 1
}

# have NAME... succeeds if all the commands are on PATH.
have() {
  local c
  for c in "$@"; do command -v "$c" >/dev/null 2>&1 || return 1; done
}

# on_linux succeeds if this machine runs Linux.
on_linux() { [[ "$(uname -s)" == Linux ]]; }

# runs PID TEXT succeeds if that process exists, and has the text in its command line: a saved PID may have been reused.
# Containers often lack ps.
runs() {
  local line
  line="$(if on_linux; then tr '\0' ' ' <"/proc/$1/cmdline"; else ps -o command= -p "$1"; fi 2>/dev/null)" || return
  [[ "$line" == *"$2"* ]]
}

# cores prints the number of processors.
cores() { if have nproc; then nproc; else getconf _NPROCESSORS_ONLN; fi; }

# size_text BYTES prints a size with a binary unit, such as 1.5 GiB. macOS has no numfmt.
size_text() {
  LC_ALL=C awk -v size="$1" 'BEGIN {
    split("B KiB MiB GiB TiB", units)
    for (i = 1; size >= 1024 && i < 5; i++) size /= 1024
    format = (i > 1 && size < 10) ? "%.1f %s\n" : "%.0f %s\n"
    printf format, size, units[i]
  }'
}

# need_modern_bash ends the script in the bash 3.2 of macOS.
need_modern_bash() {
  if ((BASH_VERSINFO[0] * 100 + BASH_VERSINFO[1] < 404)); then
    die "this needs bash 4.4 or newer, and found $BASH_VERSION: brew install bash"
  fi
}

# version_at_least MAJOR MINOR TEXT succeeds if the first version in the text, such as v26.1.0 or go1.27rc1, is not older.
version_at_least() {
  [[ "$3" =~ ([0-9]+)\.([0-9]+) ]] || return 1
  ((BASH_REMATCH[1] > $1 || (BASH_REMATCH[1] == $1 && BASH_REMATCH[2] >= $2)))
}

# need_git ends the script in a tree that git cannot read, such as a ZIP download.
need_git() { git rev-parse --git-dir >/dev/null || die "this needs git, and a clone of the repository or git init"; }

# unset_user_settings removes the variables that configure posnet, such as those of the demo's file env.
unset_user_settings() {
  local name
  for name in ${!POSNET_*}; do
    case "${name#POSNET_}" in
      # These configure tests, as in hack/testing/cleanenv. The scripts set the others of that list themselves.
      TEST_* | BENCH_* | CONFORMANCE_* | E2E_* | ENDURANCE_* | SIM_* | *_SEED) ;;
      EXPORT_TRANSFERS | MAKE_RELEASED | OPERATOR_SEQUENCES | SHOP_PAYMENTS | VOLUME | VOLUME_WRITES) ;;
      *) unset "$name" ;;
    esac
  done
}

# need_jq ends the script if that program is missing.
need_jq() { have jq || die "the end-to-end tests need jq: install it"; }

# need_c_compiler installs gcc if there is no compiler and this is root on Debian. Elsewhere, it then ends the script.
need_c_compiler() {
  local compiler="${CC:-cc}"
  if have "${compiler%% *}"; then return 0; fi
  can_apt_install || die "the race detector needs a C compiler: install gcc, or on macOS run xcode-select --install"
  apt_install gcc libc6-dev
}

# The Kubernetes of a new kind cluster, and of the kubectl that is fetched for it. The image is the default of kind 0.34.0.
# It is pinned because that default changes with each release of kind.
KIND_KUBERNETES=1.38.0
# shellcheck disable=SC2034 # for the scripts that source this file
KIND_NODE_IMAGE="kindest/node:v$KIND_KUBERNETES@sha256:c5e78f4b27a62c386aa83d7eb06611c86cba355c32b4dfd0cd22cadeab894010"

# tree_files PATTERN... lists the files of the tree that match, including those that are not committed yet.
tree_files() {
  local file
  git -c core.quotePath=false ls-files --cached --others --exclude-standard -- "$@" | while IFS= read -r file; do
    if [[ -f "$file" ]]; then echo "$file"; fi
  done
}

# progress LOG prints how many of its packages a build has reached, or else the last line of the log. Docker begins each
# line with its step and the time, and runs two builds at once.
progress() {
  awk '{ last = $0; sub(/^#[0-9]+ [0-9.]+ /, "") }
    /^packages to compile: [0-9]+$/ { total += $NF }
    total && /^[a-z][^ ]*$/ { reached++ }
    END {
      if (reached && reached <= total) printf "%d %% (%d of %d packages)\n", 100 * reached / total, reached, total
      else if (last ~ /packages to compile: 0$/) print "linking"
      else print (NR ? substr(last, 1, 100) : "preparing")
    }' "$1"
}

# sha256 [FILE] prints the sum of a file or of the standard input.
sha256() {
  if have sha256sum; then sha256sum "$@"; else shasum -a 256 "$@"; fi | cut -d ' ' -f 1
}

# Process groups that this script has started. They end with it, whatever ends it, so that Ctrl-C leaves nothing running.
BACKGROUND=""

# background COMMAND... starts a command or a function in a process group of its own; $! is its id.
background() {
  set -m
  (
    BACKGROUND=""
    on_exit() { :; }
    end_with_the_script
    "$@"
  ) </dev/null & # a question to the terminal would stop it without a word
  set +m
  BACKGROUND="$BACKGROUND $!"
}

# discard GROUP silently ends a process group of background that has nothing to clean up.
discard() { { kill -KILL -- "-$1" && wait "$1"; } 2>/dev/null || true; }

# on_exit is what a script defines to clean up after itself; it gets the exit code.
on_exit() { :; }

# return_files_to_user gives what sudo has created in a user's tree to that user, who continues without sudo.
return_files_to_user() {
  local path
  [[ -n "${SUDO_UID:-}" && "$(id -u)" == 0 ]] || return 0
  [[ -n "$(find "$ROOT/." -maxdepth 0 -user "$SUDO_UID")" ]] || return 0
  for path in "$ROOT"/{bin,dist,demo,.localkube} "$ROOT"/clients/typescript/{node_modules,typescript5/node_modules,dist,src/api.ts}; do
    # A running demo may delete a file meanwhile.
    if [[ -e "$path" ]]; then chown -hR "$SUDO_UID:$SUDO_GID" "$path" || true; fi
  done
}

leave() {
  local rc=$? group
  trap - EXIT
  trap '' INT TERM HUP PIPE # a second Ctrl-C does not cut the cleaning short, nor does a reader that has ended
  for group in $BACKGROUND; do
    if kill -- "-$group" 2>/dev/null; then wait "$group" 2>/dev/null || true; fi
  done
  on_exit "$rc" || rc=1
  if [[ "$OUTERMOST_SCRIPT" == "$$" ]] && ((BASH_SUBSHELL == 0)); then return_files_to_user; fi
  exit "$rc"
}
end_with_the_script() {
  trap leave EXIT
  trap 'exit 129' HUP
  trap 'exit 130' INT
  trap 'exit 143' TERM
}

# The scripts call each other. This is the process of the one that the user has started.
export OUTERMOST_SCRIPT="${OUTERMOST_SCRIPT:-$$}"
end_with_the_script
if [[ "$OUTERMOST_SCRIPT" == "$$" ]]; then select_go; fi

# within SECONDS TEXT COMMAND... runs a command or a function, and ends it with all its processes when the time is over.
within() {
  local command watchdog rc=0
  background "${@:3}"
  command=$!
  background end_after "$1" "$2" "$command" >/dev/null
  watchdog=$!

  # Ctrl-\ makes Go print its goroutines, but the terminal sends it only to this script.
  trap 'kill -QUIT -- "-$command"; wait "$command" || true' QUIT
  wait "$command" || rc=$?
  trap - QUIT
  discard "$watchdog"
  return "$rc"
}

# end_after SECONDS TEXT GROUP is the watchdog of within.
end_after() {
  sleep "$1"
  printf '%serror:%s %s did not end within the time limit of %d s\n' "$RED" "$OFF" "$2" "$1" >&2
  kill -- "-$3"
  sleep 30
  kill -KILL -- "-$3"
}

# heartbeat TEXT COMMAND... runs a command whose output is of no interest unless it fails, and prints its progress every 10 s so that a long
# build never looks hung. The output is in the file named by LOG, if set, else in a temporary one.
heartbeat() {
  local text="$1" log="${LOG:-}" began=$SECONDS pid rc=0 n
  shift
  if [[ -z "$log" ]]; then log="$(mktemp)"; fi
  background "$@" >"$log" 2>&1
  pid=$!
  while kill -0 "$pid" 2>/dev/null; do
    for ((n = 0; n < 50; n++)); do
      kill -0 "$pid" 2>/dev/null || break
      sleep 0.2
    done
    if kill -0 "$pid" 2>/dev/null; then note "$text, $((SECONDS - began)) s: $(progress "$log")"; fi
  done
  wait "$pid" || rc=$?
  if ((rc != 0)); then
    tail -n 40 "$log" >&2
    printf '%serror:%s %s failed (exit %d); the last lines are above, all of them in %s\n' "$RED" "$OFF" "$text" "$rc" "$log" >&2
    return "$rc"
  fi
  if [[ -z "${LOG:-}" ]]; then rm -f "$log"; fi
}

# Debian keeps servers off PATH.
SERVERS_PATH="${SERVERS_PATH:-/usr/sbin$(printf ':%s' /usr/lib/postgresql/*/bin)}"

# can_apt_install succeeds if this is root on Debian.
can_apt_install() { have apt-get && [[ "$(id -u)" == 0 ]]; }

# apt_install PACKAGE... installs packages of Debian, which needs root.
apt_install() {
  note "installing $*"
  heartbeat "apt-get update" apt-get update -q || return
  heartbeat "apt-get install" env DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "$@"
}

# minio_ready puts MinIO on PATH for the tests of S3. If it is missing, it comes from conda-forge.
minio_ready() {
  local version=2025.01.20.14.49.07 # the newest that conda-forge has
  local prefix="$CACHE/minio/$version"
  PATH="$PATH:$prefix/bin"
  have minio || conda_install "installing MinIO (once)" "$prefix" "minio-server==$version"
}

# has_postgres succeeds if the tests will find PostgreSQL. It adds the one of postgres_ready to PATH.
has_postgres() {
  if [[ -d "$CACHE/postgresql/bin" ]]; then PATH="$PATH:$CACHE/postgresql/bin"; fi
  PATH="$PATH:$SERVERS_PATH" have initdb
}

# postgres_ready installs PostgreSQL from conda-forge if it is missing. Unlike a system package, that needs no root.
postgres_ready() { has_postgres || conda_install "installing PostgreSQL (once)" "$CACHE/postgresql" postgresql=18; }

# conda_install TEXT PREFIX ARGUMENT... replaces PREFIX with packages of conda-forge. It fails without a package manager.
conda_install() {
  local text="$1" prefix="$2" manager
  shift 2
  manager="$(command -v micromamba || command -v mamba || command -v conda)" || return

  rm -rf "$prefix"
  heartbeat "$text" "$manager" create --yes --prefix "$prefix" --override-channels --channel conda-forge "$@"
}

# tool NAME prints the path of a pinned tool, fetching or building it if need be.
tool() { "$ROOT/hack/scripts/tool.sh" "$1"; }
