#!/usr/bin/env bash
# Builds the container image $IMAGE:$VERSION: with Docker where an engine answers, else the same layout as a tar file without one.
source "$(dirname "${BASH_SOURCE[0]}")/cluster.sh"

# docker_build_from_host replaces the two stages of the Dockerfile that compile by programs from this machine's Go.
docker_build_from_host() {
  local stages=dist/image-stages
  hack/scripts/build.sh
  mkdir -p "$stages"/{posnet,operator}/out
  install -m 755 bin/posnet bin/posnet-lab "$stages/posnet/out"
  install -m 755 bin/posnet-operator "$stages/operator/out"
  docker_build --build-context "posnet=$stages/posnet" --build-context "operator=$stages/operator" "$@"
  rm -r "$stages"
}

IMAGE_REPOSITORY="${IMAGE:-$IMAGE_REPOSITORY}" IMAGE_TAG="${VERSION:-dev}"
why_not_docker="$(why_not_kind)"
if [[ -z "$why_not_docker" ]]; then
  phase "docker build"
  build=docker_build
  if builds_on_host; then build=docker_build_from_host; fi
  "$build" --tag "$IMAGE_REPOSITORY:$IMAGE_TAG"
  note "$IMAGE_REPOSITORY:$IMAGE_TAG"
else
  on_linux || die "on this system the image is built with Docker, but $why_not_docker"
  phase "image without Docker"
  build_localkube
  hack/scripts/build.sh
  IMAGE_TAR="$ROOT/dist/posnet-$IMAGE_TAG.tar"
  write_image_tar
  size="$(gzip -1 -c "$IMAGE_TAR" | wc -c)"
  note "$IMAGE_REPOSITORY:$IMAGE_TAG in ${IMAGE_TAR#"$ROOT"/}, $(size_text "$size") compressed"
  note "load it with: docker load, ctr images import, kind load image-archive, or bin/localkube load-image"
fi
phase_end
