#!/usr/bin/env bash
# Prints the path of a pinned tool, which is fetched or built first if need be, once, into a cache.
#   tool.sh NAME          one tool
#   tool.sh --dir NAME... the directory of several that are built, to put on PATH
#   tool.sh --all         builds all
# kind, kubectl and helm are programs that their makers release: the one on PATH is used, or that release is fetched. The others are built
# from source, in the versions of hack/tools (Prometheus: hack/monitoring).
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

TOOLS="controller-gen oapi-codegen gotestsum kubeconform actionlint govulncheck golangci-lint prometheus promtool"

package_of() {
  case "$1" in
    controller-gen) echo sigs.k8s.io/controller-tools/cmd/controller-gen ;;
    oapi-codegen) echo github.com/oapi-codegen/oapi-codegen/v2/cmd/oapi-codegen ;;
    gotestsum) echo gotest.tools/gotestsum ;;
    helm) echo helm.sh/helm/v4/cmd/helm ;;
    kubeconform) echo github.com/yannh/kubeconform/cmd/kubeconform ;;
    actionlint) echo github.com/rhysd/actionlint/cmd/actionlint ;;
    govulncheck) echo golang.org/x/vuln/cmd/govulncheck ;;
    golangci-lint) echo github.com/golangci/golangci-lint/v2/cmd/golangci-lint ;;
    prometheus | promtool) echo "github.com/prometheus/prometheus/cmd/$1" ;;
    *) die "no tool named $1; there are: kind kubectl helm $TOOLS" ;;
  esac
}

# module_of prints the directory of the module that pins a tool.
module_of() { if [[ "$1" == prometheus || "$1" == promtool ]]; then echo hack/monitoring; else echo hack/tools; fi; }

# dir_of prints where a module's tools are kept. It is named after everything that decides what is built: an old cache is never
# used for new pins.
dir_of() {
  local key
  key="$({ cat "$1/go.mod" "$1/go.sum"; go env GOVERSION GOOS GOARCH; } | sha256 | cut -c 1-16)"
  mkdir -p "$CACHE/tools/$key"
  echo "$CACHE/tools/$key"
}

build() {
  local name="$1" package module dir tags="" new
  need_go
  package="$(package_of "$name")" module="$(module_of "$name")"
  dir="$(dir_of "$module")"
  # Prometheus finds targets in dozens of clouds; the tests need Kubernetes.
  if [[ "$module" == hack/monitoring ]]; then tags=remove_all_sd,enable_kubernetes_sd; fi
  if [[ -x "$dir/$name" ]]; then return 0; fi
  new="$dir/$name.$$" # two terminals that build the same tool do not write one file
  heartbeat "building $name (once)" go_build_counted -C "$module" -tags "$tags" -ldflags '-s -w' -o "$new" "$package"
  mv "$new" "$dir/$name"
}

case "${1:-}" in
  "" | -h | --help) sed -n '2,7s/^# \{0,1\}//p' "$0" >&2; exit 2 ;;
  --all) for t in $TOOLS; do build "$t"; done; dir_of hack/tools ;;
  --dir) shift; for t in "$@"; do build "$t"; done; dir_of "$(module_of "$1")" ;;
  kind | kubectl) hack/scripts/released-program.sh "$1" ;;
  helm)
    if ! hack/scripts/released-program.sh helm; then
      has_go || exit 1
      note "helm is built from source instead"
      build helm
      echo "$(dir_of hack/tools)/helm"
    fi
    ;;
  *) build "$1"; echo "$(dir_of "$(module_of "$1")")/$1" ;;
esac
