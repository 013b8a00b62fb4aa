#!/usr/bin/env bash
# Generates what is generated: deep copies, CRDs, RBAC, API stubs, and the copies of them in the chart.
#   generate.sh           write it
#   generate.sh --check   write it, and fail if that changed anything
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
need_git
unset_user_settings

PATH="$("$ROOT/hack/scripts/tool.sh" --dir controller-gen oapi-codegen):$PATH"
export PATH
use_build_flags # with other flags, Go would compile every dependency a second time

# Every file that some generator here writes.
generated() {
  { git ls-files --cached --others --exclude-standard -- 'config/crd/*.yaml' 'config/rbac/role.yaml' 'charts/posnet/crds/*' \
      'charts/posnet/files/*' 'config/monitoring/*' docs/cli.md docs/metrics.md docs/posnetwork.md
    tree_files '*.go' | xargs grep -lE '^// Code generated .* DO NOT EDIT\.$' --
  } 2>/dev/null | LC_ALL=C sort -u
}
state() { generated | while read -r f; do [[ -f "$f" ]] && echo "$(sha256 "$f")  $f"; done; }

# edit_crds ARGUMENT... runs sed on the CRDs. GNU and BSD agree on -i only if it has a suffix.
edit_crds() {
  sed -i.orig "$@" config/crd/posnet.dev_*.yaml
  rm config/crd/posnet.dev_*.yaml.orig
}

before=""
if [[ "${1:-}" == --check ]]; then before="$(state)"; fi

controller-gen object paths=./api/...
controller-gen crd:allowDangerousTypes=false paths=./api/... output:crd:artifacts:config=config/crd
# x-kubernetes-int-or-string says it already, and with both, the API server refuses `stake: 0.5` in three sentences.
edit_crds '/^ *anyOf:$/{N;N;/: integer\n *- type: string$/d;}'
# Resources also take fractions such as `cpu: 0.5`, as those of a pod do. A schema has no type for "number or string", so they get no type,
# and limits that no boolean, list or object meets.
edit_crds -E '/^ +(limits|requests):$/,/x-kubernetes-int-or-string/s/^( *)x-kubernetes-int-or-string: true$/\1x-kubernetes-preserve-unknown-fields: true\
\1not: {enum: [true, false, [], {}]}\
\1maxItems: 0\
\1maxProperties: 0/'
# The pattern of a quantity allows exponents that Go cannot decode, such as 1e1.5. One such network would block the operator for all.
edit_crds 's/\[eE\].*$/[eE][-+]?[0-9]{1,2}))?$/'
controller-gen rbac:roleName=posnet-operator paths=./controllers/... output:rbac:artifacts:config=config/rbac
go generate ./...
# The chart carries the CRD and the roles: one source, two places, and this line between them.
cp config/crd/{posnet.dev_*,user_roles}.yaml config/rbac/role.yaml charts/posnet/files/
# Dashboards, and the alert rules as an object; the chart carries them too.
go -C hack/monitoring run .
cp config/monitoring/{podmonitor,servicemonitor,prometheus/alerts}.yaml config/monitoring/grafana/*.json charts/posnet/files/monitoring/
# The reference pages of the commands, the custom resource and the metrics.
go test -run UpToDate ./cmd/posnet ./controllers/desired ./hack/manual -update >/dev/null

if [[ "${1:-}" == --check ]]; then
  after="$(state)"
  if [[ "$before" != "$after" ]]; then
    { diff <(printf '%s\n' "$before") <(printf '%s\n' "$after") || true; } | sed -n 's/^> [0-9a-f]*  /  changed: /p' >&2
    die "generated files were not up to date; they are now: look at them and commit them"
  fi
fi
