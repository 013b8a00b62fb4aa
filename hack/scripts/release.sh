#!/usr/bin/env bash
# Builds a release into dist/release, or into a new directory, and publishes nothing: release.sh [DIRECTORY]
# The same commit and toolchain give the same bytes, except for the SBOMs, which contain a timestamp and a random ID.
#   REPOSITORY  owner/name on GitHub that will host the files. Without it, the instructions refer to local files.
#   REGISTRY    will host REGISTRY/posnet and REGISTRY/charts/posnet. Default: ghcr.io/OWNER, or localhost without a repository.
#   PLATFORMS   GOOS/GOARCH pairs, which must include that of this machine. Default: all.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# File modes, times and order go into the archives.
umask 022
export TZ=UTC LC_ALL=C
export SYFT_CHECK_FOR_APP_UPDATE=false npm_config_update_notifier=false

[[ "$(uname -s)" == Linux ]] || die "releases are built on Linux"
have git go npm || die "git, go and npm are needed; install what is missing"
host="linux/$(go env GOHOSTARCH)"
PLATFORMS="${PLATFORMS:-linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64}"
[[ " $PLATFORMS " == *" $host "* ]] || die "PLATFORMS must include $host, whose program writes the completions"

version="$(hack/scripts/release-version.sh)"
VERSION="v$version" REVISION="$(git rev-parse HEAD)" SOURCE_DATE_EPOCH="$(git log -1 --format=%ct)"
SOURCE_URL="" download=.
if [[ -n "${REPOSITORY:-}" ]]; then
  [[ "$REPOSITORY" =~ ^([A-Za-z0-9_-]+)/[A-Za-z0-9._-]+$ ]] || die "REPOSITORY=$REPOSITORY: want owner/name"
  REGISTRY="${REGISTRY:-ghcr.io/${BASH_REMATCH[1],,}}"
  SOURCE_URL="https://github.com/$REPOSITORY"
  download="$SOURCE_URL/releases/download/$VERSION"
fi
REGISTRY="${REGISTRY:-localhost}"
# A host without a dot or a port would be read as a user of Docker Hub.
[[ "$REGISTRY" =~ ^(localhost|[a-z0-9-]+[.:][a-z0-9.:-]+(/[a-z0-9._-]+)*)$ ]] ||
  die "REGISTRY=$REGISTRY: want a lower-case name such as registry.example/team or localhost:5000"
tools="$(hack/scripts/release-tools.sh)"
export VERSION REVISION SOURCE_DATE_EPOCH SOURCE_URL PATH="$tools/bin:$PATH"

if (($# == 0)); then rm -rf dist/release; fi
out="$(realpath -m "${1:-dist/release}")"
[[ ! -e "$out" ]] || die "$out exists: name a new directory"
mkdir -p "$out"
work="$(mktemp -d)"
on_exit() { rm -rf "$work"; }

# normalize DIRECTORY removes the effects of the checkout's umask and time.
normalize() {
  chmod -R u=rwX,go=rX "$1"
  find "$1" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +
}

# render FILE fills in a template of hack/release. A prefix makes a line conditional: @public@ or @local@ on whether there is a
# repository, then @registry@ or @noregistry@.
render() {
  local keep=local registry=registry chart="oci://$REGISTRY/charts/posnet --version $version" http=""
  if [[ -n "$SOURCE_URL" ]]; then keep=public; fi
  case "$REGISTRY" in
    localhost) registry=noregistry chart="$download/posnet-$version.tgz" ;;
    localhost:* | 127.0.0.1:*) http=" --plain-http" ;;
  esac
  sed -E "s/^@$keep@//; s/^@$registry@//; /^@[a-z]+@/d
    s|@VERSION@|$version|g; s|@REPOSITORY@|${REPOSITORY:-}|g; s|@DOWNLOAD@|$download|g
    s|@IMAGE@|$REGISTRY/posnet:$VERSION|g; s|@REGISTRY@|$REGISTRY|g; s|@CHART@|$chart|g; s|@HTTP@|$http|g" "hack/release/$1"
}

# resolve_links DIRECTORY makes the relative links of Markdown from that directory absolute or, without a repository, plain text.
resolve_links() {
  local link='\1'
  if [[ -n "$SOURCE_URL" ]]; then link="[\\1]($SOURCE_URL/blob/$REVISION/$1\\2)"; fi
  sed -zE "s|\[([^][]*)\]\(([^):#][^):]*)\)|$link|g; s|/$1\.\./\.\./|/|g"
}

# archive GOOS GOARCH packs the programs, and adds an SBOM and an entry in the krew manifest. Archives are named after the output of uname.
archive() {
  local dir="$work/programs/$1/$2" machine="${2/amd64/x86_64}" name program=posnet
  if [[ "$1" == linux ]]; then machine="${machine/arm64/aarch64}"; fi
  name="posnet_${1^}_$machine"
  cp -r LICENSE "$work/completions" "$dir"
  normalize "$dir"
  if [[ "$1" == windows ]]; then
    name+=.zip program+=.exe
    (cd "$dir" && zip -qX "$out/$name" LICENSE completions/* "$program")
  else
    name+=.tar.gz
    tar -C "$dir" -c --format=ustar --sort=name --owner=0 --group=0 --numeric-owner LICENSE completions posnet posnet-lab | gzip -n >"$out/$name"
  fi
  sbom "$name" "$dir" --exclude ./posnet-operator
  if [[ "$1" == linux ]]; then sbom "image_$2" "$dir"; fi
  cat >>"$out/posnet.yaml" <<YAML
  - selector:
      matchLabels: {os: $1, arch: $2}
    uri: $download/$name
    sha256: $(sha256 "$out/$name")
    bin: $program
YAML
}

# sbom NAME DIRECTORY [FLAG...] lists the modules of the programs in a directory.
sbom() {
  syft scan "dir:$2" "${@:3}" --quiet --override-default-catalogers go-module-binary-cataloger \
    --source-name "$1" --source-version "$version" --output "spdx-json=$out/$1.sbom.json"
}

for platform in $PLATFORMS; do
  phase "programs for $platform"
  programs=posnet
  if [[ "$platform" == linux/* ]]; then programs=all; fi
  GOOS="${platform%/*}" GOARCH="${platform#*/}" OUT="$work/programs/$platform" hack/scripts/build.sh "$programs"
done

phase "archives"
mkdir "$work/completions"
for shell in bash zsh fish powershell; do
  "$work/programs/$host/posnet" completion "$shell" >"$work/completions/posnet.${shell/powershell/ps1}"
done
render krew.yaml >"$out/posnet.yaml"
for platform in $PLATFORMS; do archive "${platform%/*}" "${platform#*/}"; done

phase "image"
heartbeat "building the image" hack/scripts/release-image.sh "$work/programs/linux" "$tools/ssl/cacert.pem" "$out/image"

phase "chart, manifests and notes"
git ls-files -z --cached --others --exclude-standard charts/posnet clients/typescript node/httpapi/openapi.yaml LICENSE |
  xargs -0 cp --parents -t "$work"
chart="$work/charts/posnet"
sed -i "s|repository: localhost/posnet|repository: $REGISTRY/posnet|" "$chart/values.yaml"
if [[ -n "$SOURCE_URL" ]]; then printf 'home: %s\nsources: [%s]\n' "$SOURCE_URL" "$SOURCE_URL" >>"$chart/Chart.yaml"; fi
render install.md >"$work/install.md"
sed -e "/^<!-- checkout:begin/r $work/install.md" -e '/^<!-- checkout:begin/,/^<!-- checkout:end/d' -e "s|localhost/posnet|$REGISTRY/posnet|g" \
  charts/posnet/README.md | resolve_links charts/posnet/ >"$chart/README.md"
normalize "$chart"
helm package "$chart" --version "$version" --app-version "$version" --destination "$out" >/dev/null
kubectl kustomize config/default | sed "s|localhost/posnet:dev|$REGISTRY/posnet:$VERSION|" >"$out/install.yaml"
render compose.yaml >"$out/compose.yaml"
install -m 644 config/samples/demo.yaml "$out"
section="$(grep -m 1 '^## ' CHANGELOG.md | cut -d ' ' -f 2)" # for a release, release-version.sh has checked that it is its own
{
  cat "$work/install.md"
  printf '\n## Changes'
  # GitHub renders every line break of release notes, so wrapped lines are joined.
  awk -v want="$section" '
    /^## / {on = $2 == want; next}
    on && (/^$|^ *- |^[0-9]+[.] |^[#|]/ || last ~ /^$|^#/) {printf "\n%s", $0; last = $0; next}
    on {sub(/^ +/, ""); printf " %s", $0}' CHANGELOG.md | resolve_links ""
} >"$out/notes.md"

phase "npm package"
resolve_links clients/typescript/ <clients/typescript/README.md >"$work/clients/typescript/README.md"
pack_client() {
  normalize "$work/clients" && normalize "$work/LICENSE"
  cd "$work/clients/typescript"
  npm ci --no-audit --no-fund --ignore-scripts --prefer-offline
  npm pkg delete repository
  npm pkg set "version=$version" ${SOURCE_URL:+repository.type=git "repository.url=git+$SOURCE_URL.git" repository.directory=clients/typescript}
  npm pack --pack-destination "$out"
}
heartbeat "npm pack" pack_client

(cd "$out" && find . -maxdepth 1 -type f ! -name '*.sbom.json' -printf '%P\n' | sort | xargs sha256sum) >"$work/checksums.txt"
mv "$work/checksums.txt" "$out"
phase_end
note "$VERSION is in ${out#"$ROOT"/}; notes.md there explains how to install it"
