# Builds and tests the clients in other languages. Sourced by the scripts that need them. What is not installed is left out with a line
# that says so; in CI, where the environment has CI, it is an error.
# shellcheck shell=bash

TYPESCRIPT="$ROOT/clients/typescript"

# left_out TEXT... says what is not tested, and why.
left_out() {
  [[ -z "${CI:-}" ]] || die "$*"
  note "skipped: $*"
}

# typescript_ready installs what the TypeScript client is built with, unless it is there, or fails if nobody can.
typescript_ready() {
  if ! have node npm; then
    left_out "the TypeScript client needs Node.js 20.19 or newer with npm: install them, or leave it to CI"
    return 1
  fi
  if [[ "$TYPESCRIPT/package-lock.json" -nt "$TYPESCRIPT/node_modules/.package-lock.json" ]]; then
    if ! heartbeat "npm ci" npm --prefix "$TYPESCRIPT" ci --no-audit --no-fund; then
      left_out "what the TypeScript client is built with could not be installed: see above, and try again"
      return 1
    fi
  fi
}

# python_ready sets PYTHON to one that has what clients/python needs: python3 itself, or a virtual environment in the cache.
python_ready() {
  PYTHON=python3
  if ! have python3; then
    left_out "the Python client needs python3: install it, or leave it to CI"
    return 1
  fi
  if python3 -c 'import cryptography' 2>/dev/null; then return 0; fi
  PYTHON="$CACHE/clients-python/bin/python"
  if "$PYTHON" -c 'import cryptography' 2>/dev/null; then return 0; fi
  if ! { python3 -m venv "$CACHE/clients-python" && "$PYTHON" -m pip install -q -r clients/python/requirements.txt; } >&2; then
    left_out "the Python client needs the package cryptography: install it (on Debian: apt-get install python3-cryptography)"
    return 1
  fi
}

# python_linters_ready sets PYTHON_LINTERS to a directory of the cache that has the pinned ruff and mypy, and installs them on first use.
python_linters_ready() {
  local pins="$ROOT/clients/python/requirements-lint.txt" prefix
  prefix="$CACHE/python-linters/$(sha256 "$pins" | cut -c 1-16)"
  # shellcheck disable=SC2034 # for the scripts that source this file
  PYTHON_LINTERS="$prefix/bin"

  mkdir -p "$CACHE/python-linters"
  if ! install_python_linters "$prefix" "$pins" 9>"$prefix.lock"; then
    left_out "ruff and mypy could not be installed: they need micromamba, mamba, conda, or python3 with venv and pip"
    return 1
  fi
}

# install_python_linters PREFIX PINS installs from conda-forge, or else from PyPI. Descriptor 9 is the lock of PREFIX.
install_python_linters() {
  local prefix="$1" pins="$2" text="installing ruff and mypy (once)" manager
  if have flock; then flock 9; fi
  if [[ -f "$prefix/installed" ]]; then return 0; fi

  rm -rf "$prefix"
  manager="$(command -v micromamba || command -v mamba || command -v conda || true)"
  if [[ -n "$manager" ]] &&
    heartbeat "$text" "$manager" create --yes --prefix "$prefix" --override-channels --channel conda-forge --file "$pins"; then
    touch "$prefix/installed"
    return 0
  fi

  rm -rf "$prefix"
  have python3 || return 1
  python3 -m venv "$prefix" >&2 || return 1
  heartbeat "$text" "$prefix/bin/python" -m pip install --requirement "$pins" || return 1
  touch "$prefix/installed"
}

# lint_python checks the Python client with the tools of python_linters_ready.
lint_python() (
  cd "$ROOT/clients/python" &&
    "$PYTHON_LINTERS/ruff" check --quiet . &&
    "$PYTHON_LINTERS/ruff" format --quiet --diff . &&
    "$PYTHON_LINTERS/mypy" --strict --no-error-summary
)

# count_tests LOG RESULTS writes down what Node or Python said of its tests at the end of a log, as the other tests' results are.
count_tests() {
  awk '
    function tell(action, n) { while (n-- > 0) printf "{\"Action\":\"%s\",\"Test\":\"client\"}\n", action }
    /^(#|ℹ) pass [0-9]+$/ { pass += $3 }
    /^(#|ℹ) (fail|cancelled) [0-9]+$/ { fail += $3 }
    /^(#|ℹ) skipped [0-9]+$/ { skip += $3 }
    /^Ran [0-9]+ tests? in / { pass += $2 }
    /^FAILED / { pass--; fail++ }
    END { tell("pass", pass); tell("fail", fail); tell("skip", skip) }' "$1" >>"$2"
}
