# Which cluster to use, and how to bring it up, give it the image and take it away. Sourced by the scripts that need one.
# shellcheck shell=bash
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

KIND_NAME=posnet
# How many machines take pods. Several are workers beside the control plane, each in a zone of its own.
MACHINES="${MACHINES:-1}"
LOCALKUBE="$ROOT/bin/localkube"
# What is up: its kind, and of the current context also the name. Here `make down` learns what to take away.
CLUSTER_RECORD=.localkube/cluster
# The keys and files of the companies that `make up` creates.
# shellcheck disable=SC2034 # for the scripts that source this file
DEMO_FILES=.localkube/demo
# Copies of kubectl, Helm and kind, for a user of sudo, who cannot read the cache of root.
USER_TOOLS=.localkube/tools
# A name that no public registry can answer: what runs was built here.
IMAGE_REPOSITORY=localhost/posnet
# The tests run with the admission plugin OwnerReferencesPermissionEnforcement, as OpenShift does. `make up` turns it off,
# because the plugin takes up to 30 s to learn a new CRD, and until then refuses what the operator creates.
ENFORCE_OWNER_REFERENCES=true

# Why a kind of cluster cannot work here; empty if it can.
why_not_embedded() {
  on_linux || { echo "it needs Linux"; return; }
  [[ "$(uname -m)" == x86_64 || "$(uname -m)" == aarch64 ]] || { echo "it needs an x86-64 or arm64 machine"; return; }
  [[ "$(id -u)" == 0 ]] || { echo "it needs root (sudo env \"PATH=\$PATH\" make up)"; return; }
  have apt-get || have containerd runc || { echo "it needs Debian's apt-get, or containerd and runc installed"; return; }
  has_go || { echo "it needs Go, in the version that go.mod names"; return; }

  local advice="as in a container that is not privileged"
  have unshare setpriv findmnt || { echo "it needs util-linux"; return; }
  unshare --mount --net true 2>/dev/null || { echo "root may not create namespaces (CAP_SYS_ADMIN), $advice"; return; }
  [[ "$(setpriv --dump)" == *net_admin* ]] || { echo "root may not configure networks (CAP_NET_ADMIN), $advice"; return; }
  findmnt --types cgroup,cgroup2 --options rw >/dev/null || { echo "no control group is writable, $advice"; return; }
  if ! findmnt --types cgroup >/dev/null; then why_no_delegation; fi
}
# With cgroup v2, the top control group must pass its controllers on to the cluster.
why_no_delegation() {
  local top controller
  top="$(findmnt --types cgroup2 --first-only --noheadings --output TARGET)"
  # Only the machine's own root, which has no type, may do that while it has processes.
  if [[ -f "$top/cgroup.type" && -n "$(cat "$top/cgroup.procs")" ]]; then
    echo "the control group of this container cannot be delegated: start the container with --cgroupns=host"
    return
  fi
  for controller in cpu cpuset memory pids; do
    grep -qw "$controller" "$top/cgroup.controllers" || { echo "the cgroup controller $controller is not delegated to $top"; return; }
  done
}
why_not_kind() {
  have docker || { echo "docker is not installed"; return; }
  local answer
  if ! answer="$(docker info 2>&1 >/dev/null)"; then
    # Docker prints this line after the cause.
    echo "no Docker engine answers: $(sed '/^errors pretty printing info/d' <<<"$answer" | tail -n 1)"
    return
  fi
  if [[ "$(docker --version)" =~ ^Docker\ version\ ([0-9]+) ]] && ((BASH_REMATCH[1] < 23)); then
    echo "docker is older than version 23"
    return
  fi
  docker buildx version >/dev/null 2>&1 || echo "docker lacks its buildx plugin: install docker-buildx"
}
why_not_current() {
  have kubectl || { echo "kubectl is not on PATH"; return; }
  kubectl config current-context >/dev/null 2>&1 || { echo "kubectl has no current context"; return; }
}

# choose_cluster sets CLUSTER to embedded, kind or current, and reports which and why. Unasked it takes the one that is up, then kind,
# then the embedded one. It never takes the current context unasked: that may be a production cluster.
choose_cluster() {
  choose_cluster_or_none
  [[ "$CLUSTER" != none ]] || die "this needs a cluster, but $WHY_NO_CLUSTER"
}

# choose_cluster_or_none is choose_cluster for a command that also works without one. It then sets CLUSTER to none, and
# WHY_NO_CLUSTER to the reasons and the remedy. If a cluster was asked for, and in CI, its absence ends the script.
choose_cluster_or_none() {
  local embedded kind current up="" why
  if [[ -n "${KUBERNETES_VERSION:-}" && ! "${KUBERNETES_VERSION#v}" =~ ^[0-9]+\.[0-9]+\.[0-9]+$ ]]; then
    die "KUBERNETES_VERSION=$KUBERNETES_VERSION is not a version of Kubernetes: give all three numbers, such as $KIND_KUBERNETES"
  fi
  case "${CLUSTER:-}" in
    embedded | kind | current)
      why="$("why_not_$CLUSTER")"
      [[ -z "$why" ]] || die "CLUSTER=$CLUSTER cannot work here: $why"
      note "cluster: $CLUSTER, as requested"
      ;;
    none) WHY_NO_CLUSTER="CLUSTER=none asks for no cluster. Leave it out to get one." ;;
    "")
      embedded="$(why_not_embedded)" kind="$(why_not_kind)"
      if [[ -f "$CLUSTER_RECORD" ]]; then up="$(cat "$CLUSTER_RECORD")"; fi
      if [[ "$up" == kind && -z "$kind" || "$up" == embedded && -z "$embedded" ]]; then
        CLUSTER="$up"
        note "cluster: $up, from an earlier run (make down removes it)"
      elif [[ -z "$kind" ]]; then
        CLUSTER=kind
        note "cluster: kind, because Docker is running (CLUSTER=embedded or CLUSTER=current choose another)"
      elif [[ -z "$embedded" ]]; then
        CLUSTER=embedded
        note "cluster: embedded, because ${kind%%:*}"
      else
        current="$(why_not_current)"
        WHY_NO_CLUSTER="no cluster can work here. Install and start Docker, or name your own cluster with CLUSTER=current.
    kind: $kind
    embedded: $embedded
    current: ${current:-would work, ask for it with CLUSTER=current}"
        [[ -z "${CI:-}" ]] || die "$WHY_NO_CLUSTER
    That is an error because CI is set. CLUSTER=none continues without a cluster."
        CLUSTER=none
        note "cluster: none, because neither kind nor the embedded one can work here"
      fi
      ;;
    *) die "CLUSTER=$CLUSTER: want embedded, kind, current or none" ;;
  esac
  export CLUSTER
}

# build_localkube makes bin/localkube, the program that runs the embedded cluster and writes images without Docker.
build_localkube() {
  mkdir -p bin
  heartbeat "building localkube" go_build_counted -C hack/localkube -o "$LOCALKUBE" ./cmd/localkube
}

# is_up succeeds if the chosen cluster runs already.
is_up() {
  case "$CLUSTER" in
    embedded) [[ -x "$LOCALKUBE" ]] && "$LOCALKUBE" status >/dev/null 2>&1 ;;
    kind) "$(tool kind)" get clusters 2>/dev/null | grep -x "$KIND_NAME" >/dev/null ;; # which reads to the end, unlike with -q
    current) true ;;
  esac
}

# cluster_up brings the chosen cluster up and exports KUBECONFIG and KUBECTL; `tool kubectl` and `tool helm` find the cluster's own. Safe to
# repeat. KUBERNETES_VERSION chooses the version of a new cluster; for kind KIND_IMAGE, the node image, does so too.
cluster_up() {
  local up="$CLUSTER"
  mkdir -p .localkube
  case "$CLUSTER" in
    embedded) "$LOCALKUBE" up --machines "$MACHINES" --enforce-owner-references="$ENFORCE_OWNER_REFERENCES" ;;
    kind) kind_up ;;
    current) up="current $(kubectl config current-context)" ;;
  esac
  echo "$up" >"$CLUSTER_RECORD"
  use_cluster
}

# kind_image prints the node image that the variables ask for, or else the pinned one.
kind_image() {
  local version="${KUBERNETES_VERSION:-$KIND_KUBERNETES}"
  if [[ -n "${KIND_IMAGE:-}" ]]; then
    echo "$KIND_IMAGE"
  elif [[ "${version#v}" == "$KIND_KUBERNETES" ]]; then
    echo "$KIND_NODE_IMAGE"
  else
    echo "kindest/node:v${version#v}"
  fi
}

# kind_up creates the kind cluster, or starts the one that exists, and waits for its API server.
kind_up() {
  local kind kubectl image config asked="${KIND_IMAGE:-}${KUBERNETES_VERSION:-}" nodes=("$KIND_NAME-control-plane")
  case "$MACHINES" in
    1) config=hack/kind.yaml ;;
    4) config=hack/kind-machines.yaml nodes+=("$KIND_NAME"-worker{,2,3,4}) ;;
    *) die "MACHINES=$MACHINES: a kind cluster has 1 or 4 machines" ;;
  esac
  kind="$(tool kind)"
  kubectl="$(tool kubectl)"
  image="$(kind_image)"
  export KUBECONFIG="$ROOT/.localkube/kubeconfig-kind"

  if ! is_up; then
    if [[ "$ENFORCE_OWNER_REFERENCES" == false ]]; then
      sed 's/,OwnerReferencesPermissionEnforcement//' "$config" >.localkube/kind.yaml
      config=.localkube/kind.yaml
    fi
    heartbeat "creating the kind cluster" "$kind" create cluster --name "$KIND_NAME" --config "$config" \
      --image "$image" --kubeconfig "$KUBECONFIG" --wait 180s
    echo "$image" >.localkube/kind-image
    echo "$MACHINES" >.localkube/kind-machines
  elif [[ "$MACHINES" != "$(cat .localkube/kind-machines 2>/dev/null || echo 1)" ]]; then
    die "the running kind cluster was not created with MACHINES=$MACHINES: make down CLUSTER=kind, and try again"
  elif [[ -n "$asked" && "$image" != "$(cat .localkube/kind-image 2>/dev/null)" ]]; then
    die "the running kind cluster was not created from $image: make down CLUSTER=kind, and try again"
  else
    # kind also lists a cluster whose node is stopped, as after a reboot.
    heartbeat "starting the kind nodes" docker start "${nodes[@]}"
  fi

  heartbeat "writing the kubeconfig" "$kind" export kubeconfig --name "$KIND_NAME" --kubeconfig "$KUBECONFIG"
  heartbeat "waiting for the API server" retry 180 "$kubectl" get --raw /readyz --request-timeout 5s
  if ((MACHINES > 1)); then heartbeat "waiting for the workers" kind_workers_ready "$kubectl"; fi
}

# kind_workers_ready KUBECTL waits for the workers, and keeps DNS and the provisioner of volumes off them: tests kill workers.
kind_workers_ready() {
  local kubectl="$1" namespace name
  local pinned='{"spec":{"template":{"spec":{"nodeSelector":{"node-role.kubernetes.io/control-plane":""}}}}}'
  "$kubectl" wait --for=condition=Ready nodes --all --timeout=180s || return
  for name in kube-system/coredns local-path-storage/local-path-provisioner; do
    namespace="${name%/*}" name="${name#*/}"
    "$kubectl" -n "$namespace" patch deployment "$name" --patch "$pinned" || return
    "$kubectl" -n "$namespace" rollout status deployment "$name" --timeout=180s || return
  done
}

# retry SECONDS COMMAND... repeats a command until it succeeds, and fails if the time runs out first.
retry() {
  local deadline=$((SECONDS + $1))
  shift
  until "$@"; do
    ((SECONDS < deadline)) || return 1
    sleep 1
  done
}

# use_cluster sets the variables by which this shell reaches the cluster that runs.
use_cluster() {
  case "$CLUSTER" in
    embedded)
      PATH="$("$LOCALKUBE" programs):$PATH"
      export PATH KUBECONFIG="$ROOT/.localkube/kubeconfig"
      ;;
    kind) export KUBECONFIG="$ROOT/.localkube/kubeconfig-kind" ;;
    current) ;;
  esac
  KUBECTL="$(tool kubectl)"
  if [[ "$CLUSTER" == embedded ]]; then KUBECTL=.localkube/bin/kubectl; fi # the same, with a name that people can type
  export KUBECTL
}

# cluster_load gives the cluster the image that build_image has built, or that of a tar file.
cluster_load() {
  local tar="${1:-${IMAGE_TAR:-}}"
  case "$CLUSTER" in
    embedded) "$LOCALKUBE" load-image "$tar" ;;
    kind)
      if [[ -n "$tar" ]]; then
        heartbeat "loading $tar into kind" "$(tool kind)" load image-archive "$tar" --name "$KIND_NAME"
      else
        heartbeat "loading the image into kind" "$(tool kind)" load docker-image "$IMAGE_REPOSITORY:$IMAGE_TAG" --name "$KIND_NAME"
      fi
      ;;
    current) ;;
  esac
}

# cluster_down takes the cluster away; the current context's stays.
cluster_down() {
  rm -rf "$USER_TOOLS"
  case "$CLUSTER" in
    embedded)
      if [[ ! -x "$LOCALKUBE" ]]; then build_localkube; fi
      "$LOCALKUBE" down || return
      ;;
    kind)
      "$(tool kind)" delete cluster --name "$KIND_NAME" || return
      rm -f .localkube/{kind.yaml,kind-image,kind-machines,kubeconfig-kind}
      ;;
    current) ;;
  esac
  if [[ -f "$CLUSTER_RECORD" && "$(cat "$CLUSTER_RECORD")" == "$CLUSTER"* ]]; then rm "$CLUSTER_RECORD"; fi
  rmdir .localkube 2>/dev/null || true # it may hold other files
}

# read_image_ref splits IMAGE_REF, whose registry may have a port, and which may end in a digest.
read_image_ref() {
  case "$IMAGE_REF" in
    *@*)
      IMAGE_TAG="${IMAGE_REF#*@}" IMAGE_REPOSITORY="${IMAGE_REF%%@*}"
      if [[ "${IMAGE_REPOSITORY##*/}" == *:* ]]; then IMAGE_REPOSITORY="${IMAGE_REPOSITORY%:*}"; fi
      ;;
    *)
      [[ "${IMAGE_REF##*/}" == *:* ]] || die "IMAGE_REF=$IMAGE_REF has no tag: use the form registry/posnet:tag"
      IMAGE_REPOSITORY="${IMAGE_REF%:*}" IMAGE_TAG="${IMAGE_REF##*:}"
      ;;
  esac
}

# builds_on_host succeeds if this machine's Go can compile the programs of the image. The tests then share its compiled packages.
builds_on_host() { on_linux && has_go && [[ -z "${DOCKER_DEFAULT_PLATFORM:-}" ]]; }

# build_image builds the image for the cluster and the command line for this machine, and sets IMAGE_TAG, without Docker IMAGE_TAR too. The tag is a
# hash of what is in the image: a changed program is a new image, which is what makes the cluster roll it out.
build_image() {
  if [[ "$CLUSTER" == embedded ]]; then
    build_image_tar
  elif [[ "$CLUSTER" == kind ]] && builds_on_host; then
    build_localkube
    build_image_tar
  else
    build_image_docker
  fi
}

build_image_docker() {
  local id
  # Attestations carry the time: with them the same programs would be another image each time.
  export BUILDX_NO_DEFAULT_ATTESTATIONS=1
  docker_build --tag "$IMAGE_REPOSITORY:new"
  id="$(docker image inspect --format '{{.Id}}' "$IMAGE_REPOSITORY:new")"
  IMAGE_TAG="dev-$(sed 's/^sha256://' <<<"$id" | cut -c 1-12)"
  docker tag "$IMAGE_REPOSITORY:new" "$IMAGE_REPOSITORY:$IMAGE_TAG"
  build_cli_docker
  export IMAGE_REPOSITORY IMAGE_TAG IMAGE_TAR=""
}

docker_build() {
  # The proxy may be set with go env -w. Its URL can have a password, so Docker takes it from the environment.
  local proxy="${GOPROXY:-$(go env GOPROXY 2>/dev/null || true)}"
  GOPROXY="$proxy" DOCKER_BUILDKIT=1 heartbeat "docker build" docker build --progress plain --build-arg GOPROXY \
    --build-arg VERSION="${VERSION:-dev}" --build-arg REVISION="${REVISION:-}" "$@" .
}

# build_cli_docker makes bin/posnet and bin/posnet-lab for the system of this machine, which may be macOS.
build_cli_docker() {
  local system machine exported="bin/.docker-$$"
  system="$(uname -s | tr '[:upper:]' '[:lower:]')"
  machine="$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')"

  # Docker writes files in place, and other tests may start bin/posnet meanwhile. A rename replaces it in one step.
  mkdir -p "$exported"
  docker_build --platform "$system/$machine" --target cli --output "$exported"
  mv -f "$exported"/* bin
  rmdir "$exported"
  ln -sf posnet bin/kubectl-posnet
}

# remove_docker_images removes the images that build_image_docker has tagged, but not those of `make image`.
remove_docker_images() {
  local images image
  images="$(docker image ls --format '{{.Repository}}:{{.Tag}}' "$IMAGE_REPOSITORY")"
  for image in $images; do
    if [[ "$image" =~ :(new|dev-[0-9a-f]{12})$ ]]; then
      docker image rm "$image" >/dev/null || note "the image $image stays; the reason is above"
    fi
  done
}

build_image_tar() {
  background hack/scripts/build.sh # a shell reacts to no signal while it waits for a program in the foreground
  wait "$!"
  IMAGE_TAG="dev-$(cat bin/posnet bin/posnet-lab bin/posnet-operator | sha256 | cut -c 1-12)"
  IMAGE_TAR="$ROOT/dist/posnet-$IMAGE_TAG.tar"
  export IMAGE_REPOSITORY IMAGE_TAG IMAGE_TAR
  if [[ -f "$IMAGE_TAR" ]]; then return 0; fi
  rm -f dist/posnet-dev-*.tar
  write_image_tar
}

# write_image_tar puts the programs of bin/ into an image, without Docker.
write_image_tar() {
  mkdir -p dist
  "$LOCALKUBE" build-image --tag "$IMAGE_REPOSITORY:$IMAGE_TAG" --user 65532:65532 --workdir /var/lib/posnet \
    --binary bin/posnet=/usr/local/bin/posnet --binary bin/posnet-lab=/usr/local/bin/posnet-lab \
    --binary bin/posnet-operator=/usr/local/bin/posnet-operator \
    --entrypoint /usr/local/bin/posnet --env PATH=/usr/local/bin \
    --label org.opencontainers.image.title=posnet --label org.opencontainers.image.version="${VERSION:-dev}" \
    --label org.opencontainers.image.revision="${REVISION:-}" --label org.opencontainers.image.licenses=Apache-2.0 \
    --output "$IMAGE_TAR.new" | sed 's/\.tar\.new/.tar/' >&2
  mv "$IMAGE_TAR.new" "$IMAGE_TAR"
}
