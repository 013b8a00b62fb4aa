# Which Go compiles the modules, and with which flags. Sourced by lib.sh.
# shellcheck shell=bash

# The newest Go with which the tests have passed. The README names its minor version.
TESTED_GO=1.27.5

# select_go replaces a newer Go by the tested one: a dependency of Pebble does not compile with a Go that it does not know.
select_go() {
  local installed major minor
  installed="$(GOTOOLCHAIN=local go env GOVERSION 2>/dev/null)" || return 0
  IFS=. read -r major minor _ <<<"$TESTED_GO"
  version_at_least "$major" $((minor + 1)) "$installed" || return 0

  case "$(go env GOTOOLCHAIN)" in
    go1.*) ;; # the user has chosen a version
    *auto)
      note "$installed is newer than the versions that posnet is tested with: using go$TESTED_GO"
      export GOTOOLCHAIN="go$TESTED_GO"
      ;;
    *) note "posnet is not tested with $installed. If it does not compile, run: export GOTOOLCHAIN=go$TESTED_GO" ;;
  esac
}

# has_go succeeds if the Go on PATH is new enough for this module, or can download one that is.
has_go() { go list -m >/dev/null 2>&1; }

# need_go ends the script unless has_go succeeds.
need_go() {
  local answer
  answer="$(go list -m 2>&1)" || die "this needs Go $(sed -n 's/^go //p' go.mod), from https://go.dev/dl: $answer"
}

# go_modules lists the directories of the Go modules, except the two that only pin the programs of other projects.
go_modules() {
  local file
  for file in go.mod hack/*/go.mod; do
    if [[ "$file" != hack/tools/go.mod ]]; then dirname "$file"; fi
  done
}

# linux_only MODULE succeeds if the module in that directory does not compile for other systems.
linux_only() { [[ "$1" == hack/localkube || "$1" == hack/bench ]]; }

# What programs and tests are compiled with: the same, so that what they have in common is compiled once. Debugging information
# costs time, and would be stripped from the programs.
GO_FLAGS="-trimpath -buildvcs=false -gcflags=all=-dwarf=false"

# use_build_flags makes later go commands share their compiled packages with the builds and tests.
use_build_flags() { export CGO_ENABLED=0 GOFLAGS="${GOFLAGS:-} $GO_FLAGS"; }

# The compiler is a short process for each package: collecting its garbage costs more than it saves.
COMPILER_ENV=(GOGC=off GOMEMLIMIT=1GiB)

# go_build ARGS... builds static programs.
go_build() { env CGO_ENABLED=0 GOFLAGS="${GOFLAGS:-} $GO_FLAGS -v" "${COMPILER_ENV[@]}" go build "$@"; }

# go_build_counted ARGS... is go_build, after a line from which heartbeat learns how much there is to do.
go_build_counted() {
  # A dry run also downloads the modules. If it fails, so does the build, with the reason.
  GOFLAGS="${GOFLAGS:-} -n" go_build "$@" 2>&1 |
    awk '/^go: downloading/ {print; fflush()} /\/compile / {n++} END {print "packages to compile: " n + 0}' || true
  go_build "$@"
}
