#!/usr/bin/env bash
# Lints Go, shell, workflows, TypeScript and Python: lint.sh [PACKAGE...]. golangci-lint is built on first use, which takes minutes;
# later runs use its cache.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
need_modern_bash
need_git
# shellcheck source=hack/scripts/linters.sh
source "$ROOT/hack/scripts/linters.sh"

whole_tree=""
if (($# == 0)) || [[ "$*" == ./... ]]; then whole_tree=yes; fi

phase "gofmt"
unformatted="$(tree_files '*.go' | xargs gofmt -s -l)"
[[ -z "$unformatted" ]] || die "not formatted, run make fmt: $(tr '\n' ' ' <<<"$unformatted")"

phase "shell"
lint_shell

phase "workflows"
"$(tool actionlint)" -shellcheck= -pyflakes= .github/workflows/*.yml

if [[ -n "$whole_tree" ]]; then
  phase "tsc and oxlint"
  if typescript_ready; then
    build_typescript
    npm --prefix "$TYPESCRIPT" run --silent lint >&2
    npm --prefix "$TYPESCRIPT" run --silent lint -- "$ROOT/internal/desk/web/assets" >&2
  fi

  phase "Redocly"
  if has_node; then
    # The package has no dependencies, so its version pins everything. npm keeps it in its own cache.
    REDOCLY_TELEMETRY=off REDOCLY_SUPPRESS_UPDATE_NOTICE=true \
      npm exec --yes --ignore-scripts --prefer-offline --no-update-notifier -- @redocly/cli@2.101.1 \
      lint --config node/httpapi/redocly.yaml --format stylish node/httpapi/openapi.yaml >&2
  else
    left_out "Redocly needs Node.js 26 or newer with npm: install them, or leave it to CI"
  fi

  phase "ruff and mypy"
  if python_linters_ready; then lint_python >&2; fi
fi

phase "golangci-lint"
use_build_flags
linter="$(tool golangci-lint)"
modules=.
if [[ -n "$whole_tree" ]]; then modules="$(go_modules)"; fi
for module in $modules; do
  (
    cd "$module" || exit
    if linux_only "$module"; then export GOOS=linux; fi
    nice -n 5 "$linter" run --timeout 20m "${@:-./...}"
  )
done
phase_end
