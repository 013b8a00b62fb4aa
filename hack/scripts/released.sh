#!/usr/bin/env bash
# Builds the released versions from which the tests upgrade, out of git, and prints the directory of each, one a line. They are kept in the
# cache. In a directory:
#   chart/      the Helm chart
#   image.tar   the image of operator and nodes, and in the file image its name, repository:tag
# With --check it builds nothing, and fails with the reason if a version is neither in the cache nor in git.
# With --last it only prints the commit of the last release.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

# The commit of each release, oldest first. A release adds its own, and none goes while an upgrade from it is promised.
RELEASED=(
  e4dae95f3c5b96c5e0dccdcd123cd3b4beabe3b2
  4ce9d12bdfc2904e072ffc860885a9f66283aca8
)

if [[ "${1:-}" == --last ]]; then
  echo "${RELEASED[${#RELEASED[@]} - 1]}"
  exit 0
fi

building=""
on_exit() { if [[ -n "$building" ]]; then rm -rf "$building"; fi; }

# in_git COMMIT ends the script if the clone lacks the commit.
in_git() {
  if git cat-file -e "$1^{commit}" 2>/dev/null; then return; fi
  case "$(git rev-parse --is-shallow-repository 2>/dev/null)" in
    true) die "this clone has no history, and the released version ${1:0:7} is built from it: git fetch --unshallow" ;;
    false) die "this clone lacks the released version ${1:0:7}: git fetch origin" ;;
    *) die "the released version ${1:0:7} is built from git, and this is no clone: git clone the repository" ;;
  esac
}

# build COMMIT DIR lets a version build itself with its own scripts.
build() {
  in_git "$1"
  building="$(mktemp -d "$2.XXXXXX")"
  mkdir "$building/tree" "$building/done"
  git archive "$1" | tar -x -C "$building/tree"
  note "building the released version ${1:0:7} (once; kept in $2)"
  heartbeat "building the released version ${1:0:7}" env VERSION="${1:0:7}" REVISION="$1" bash -c '
    source "$1/tree/hack/scripts/cluster.sh"
    build_localkube
    build_image_tar
    cp -r charts/posnet "$1/done/chart"
    mv "$IMAGE_TAR" "$1/done/image.tar"
    echo "$IMAGE_REPOSITORY:$IMAGE_TAG" >"$1/done/image"' _ "$building"
  mv -T "$building/done" "$2"
  rm -rf "$building"
  building=""
}

have git go flock || die "git, go and flock are needed to build released versions; install what is missing"
if [[ "${1:-}" == --check ]]; then
  for commit in "${RELEASED[@]}"; do
    if [[ ! -d "$CACHE/released/$commit" ]]; then in_git "$commit"; fi
  done
  exit 0
fi
mkdir -p "$CACHE/released"
exec 9>"$CACHE/released/.lock" # two terminals build a version once
flock 9
rm -rf "$CACHE"/released/*.* # of a build that was killed
for commit in "${RELEASED[@]}"; do
  dir="$CACHE/released/$commit"
  if [[ ! -d "$dir" ]]; then build "$commit" "$dir"; fi
  echo "$dir"
done
