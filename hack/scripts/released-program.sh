#!/usr/bin/env bash
# Prints the path of kind, kubectl or helm: a suitable one on PATH, else the official release, which is fetched once into the cache and checked
# against the sum that its makers publish beside it. KUBERNETES_VERSION chooses the version of kubectl.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

name="${1:-}"

# suitable succeeds if the program on PATH has a version that works here.
suitable() {
  case "$name" in
    helm) [[ "$(helm version --template '{{.Version}}' 2>/dev/null)" == v4* ]] ;; # the chart is for Helm 4
    kind) version_at_least 0 34 "$(kind version 2>/dev/null)" ;; # the pinned node image was published with that version
    kubectl) version_at_least 1 30 "$(kubectl version --client 2>/dev/null)" ;; # the oldest Kubernetes of the chart
  esac
}

missing="$name is not on PATH"
if have "$name"; then missing="the $name on PATH has an unsuitable version"; fi
if have "$name" && suitable; then
  command -v "$name"
  exit 0
fi

system="$(uname -s | tr '[:upper:]' '[:lower:]')"
case "$(uname -m)" in
  x86_64 | amd64) machine=amd64 ;;
  arm64 | aarch64) machine=arm64 ;;
  *) die "$missing, and $name is not released for $(uname -m): install it" ;;
esac
kubernetes="${KUBERNETES_VERSION:-$KIND_KUBERNETES}"
case "$name" in
  kind) version=v0.34.0 url="https://kind.sigs.k8s.io/dl/v0.34.0/kind-$system-$machine" sum=sha256sum ;;
  kubectl) version="v${kubernetes#v}" url="https://dl.k8s.io/release/v${kubernetes#v}/bin/$system/$machine/kubectl" sum=sha256 ;;
  helm) version=v4.3.3 url="https://get.helm.sh/helm-v4.3.3-$system-$machine.tar.gz" sum=sha256sum ;;
  *) die "usage: released-program.sh kind|kubectl|helm" ;;
esac

# The program keeps its name, because tests put its directory on PATH.
program="$CACHE/programs/$name/$version/$name"
if [[ ! -x "$program" ]]; then
  have curl || die "$missing, and curl is needed to fetch one: install curl or a current $name"
  mkdir -p "$(dirname "$program")"
  new="$(mktemp -d "$CACHE/programs/new.XXXXXX")"
  on_exit() { rm -rf "$new"; }
  fetch() { curl --fail --silent --show-error --location --connect-timeout 10 --retry 2 --output "$1" "$2"; }
  note "fetching $name $version (once; kept in $CACHE/programs)"
  if ! fetch "$new/sum" "$url.$sum" || ! fetch "$new/file" "$url"; then
    die "$missing, and $url cannot be fetched: install a current $name, or try again with a network"
  fi
  want="$(cut -c 1-64 "$new/sum")" got="$(sha256 "$new/file")"
  [[ "$want" == "$got" ]] || die "$url has the sum $got, and its makers publish $want: it was not used; try again, or install $name"
  if [[ "$name" == helm ]]; then
    tar -xzf "$new/file" -C "$new"
    mv "$new/$system-$machine/helm" "$new/file"
  fi
  chmod 755 "$new/file"
  mv "$new/file" "$program"
fi
echo "$program"
