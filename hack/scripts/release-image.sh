#!/usr/bin/env bash
# Writes the image of the Dockerfile as an OCI layout, without Docker: release-image.sh PROGRAMS CA_BUNDLE OUTPUT
# PROGRAMS has one directory per architecture. release.sh sets the environment.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

work="$(mktemp -d)"
on_exit() { rm -rf "$work"; }
touch "$work/registry.log"
background crane registry serve --address 127.0.0.1:0 >"$work/registry.log" 2>&1 # crane edits images only in a registry
until port="$(sed -n 's/.*serving on port //p' "$work/registry.log")" && [[ -n "$port" ]]; do
  kill -0 "$!" || die "the temporary registry did not start: $(cat "$work/registry.log")"
  sleep 0.1
done

# add LAYER OWNER PATH... appends paths below $work/root to a layer.
add() {
  tar --append --file "$work/$1.tar" -C "$work/root" --format=ustar --sort=name --mtime="@$SOURCE_DATE_EPOCH" \
    --owner="$2" --group="$2" --numeric-owner "${@:3}"
}

mkdir -p "$work/root"/{etc/ssl/certs,tmp,var/lib,usr/local/bin}
printf 'root:x:0:0:root:/:/sbin/nologin\nposnet:x:65532:65532:posnet:/:/sbin/nologin\n' >"$work/root/etc/passwd"
printf 'root:x:0:\nposnet:x:65532:\n' >"$work/root/etc/group"
install -m 644 "$2" "$work/root/etc/ssl/certs/ca-certificates.crt"
chmod 1777 "$work/root/tmp"
add base 0 etc tmp var
mkdir "$work/root/var/lib/posnet"
add base 65532 var/lib/posnet # a new volume takes its owner from this directory

labels=()
for label in title=posnet "description=Proof-of-stake networks on Kubernetes: node, CLI and operator" licenses=Apache-2.0 \
  "version=$VERSION" "revision=$REVISION" ${SOURCE_URL:+"source=$SOURCE_URL"}; do
  labels+=(--label "org.opencontainers.image.$label")
done
images=()
for dir in "$1"/*; do
  arch="${dir##*/}"
  image="127.0.0.1:$port/posnet:$arch"
  install -m 755 "$dir"/posnet{,-lab,-operator} "$work/root/usr/local/bin"
  add "$arch" 0 usr
  gzip -n "$work/$arch.tar" # crane would use the lowest compression level
  crane append --oci-empty-base --new_layer "$work/base.tar" --new_layer "$work/$arch.tar.gz" --new_tag "$image"
  crane mutate "$image" --set-platform "linux/$arch" --user 65532:65532 --workdir /var/lib/posnet --entrypoint /usr/local/bin/posnet \
    --env PATH=/usr/local/bin --exposed-ports 8050/tcp,8010/tcp,8010/udp,9464/tcp "${labels[@]}"
  images+=(--manifest "$image")
done
crane index append "${images[@]}" --tag "127.0.0.1:$port/posnet:all"
crane pull --format=oci "127.0.0.1:$port/posnet:all" "$3"
