# Builds and tests the clients in other languages. Sourced by the scripts that need them. What is not installed is left out with a line
# that says so; in CI, where the environment has CI, it is an error.
# shellcheck shell=bash

TYPESCRIPT="$ROOT/clients/typescript"

# left_out TEXT... says what is not tested, and why.
left_out() {
  [[ -z "${CI:-}" ]] || die "$*"
  skipped "$*"
}

# has_node succeeds if npm is there, with a Node.js that the TypeScript client supports.
has_node() { have node npm && version_at_least 26 0 "$(node --version)"; }

# typescript_ready installs what the TypeScript client is built with, unless it is there, or fails if nobody can.
typescript_ready() {
  if ! has_node; then
    left_out "the TypeScript client needs Node.js 26 or newer with npm: install them, or leave it to CI"
    return 1
  fi
  if [[ "$TYPESCRIPT/package-lock.json" -nt "$TYPESCRIPT/node_modules/.package-lock.json" ]]; then
    if ! heartbeat "npm ci" npm --prefix "$TYPESCRIPT" ci --no-audit --no-fund; then
      left_out "what the TypeScript client is built with could not be installed: see above, and try again"
      return 1
    fi
  fi
}

# build_typescript compiles the TypeScript client and checks the types of its tests, unless no file has changed since it last did.
build_typescript() {
  local stamp="$TYPESCRIPT/node_modules/.built" changed
  changed="$(find "$TYPESCRIPT"/{src,test,dist,*.json} node/httpapi/openapi.yaml -newer "$stamp" 2>/dev/null)" || changed=missing
  if [[ -z "$changed" ]]; then return 0; fi

  rm -f "$stamp"
  npm --prefix "$TYPESCRIPT" run --silent check >&2 || return
  touch "$stamp"
}

# python_ready sets PYTHON to one that has what clients/python needs: python3 itself, or a virtual environment in the cache.
python_ready() {
  local check='import cryptography, sys; assert int(cryptography.__version__.split(".")[0]) >= 38; print(sys.executable)'
  if ! version_at_least 3 9 "$(python3 --version 2>/dev/null)"; then
    left_out "the Python client needs python3 3.9 or newer: install it, or leave it to CI"
    return 1
  fi
  # The interpreter itself: the launcher of a version manager can take longer than a payment.
  if PYTHON="$(python3 -c "$check" 2>/dev/null)"; then return 0; fi
  PYTHON="$CACHE/clients-python/bin/python"
  if "$PYTHON" -c "$check" >/dev/null 2>&1; then return 0; fi
  if ! { python3 -m venv "$CACHE/clients-python" && "$PYTHON" -m pip install -q -r clients/python/requirements.txt; } >&2; then
    left_out "the Python client needs the package cryptography 38 or newer: install it (on Debian: apt-get install python3-cryptography)"
    return 1
  fi
}

# count_tests CLIENT LOG prints what Node or Python said of its tests in a log, as events of go test. Only a skipped test of Node has
# its name and its reason there; the others are numbered.
count_tests() {
  awk -v client="$1" '
    function event(action, test, more) {
      printf "{\"Action\":\"%s\",\"Package\":\"%s\",\"Test\":\"%s\"%s}\n", action, client, test, more
    }
    function numbered(action, n) { while (n-- > 0) event(action, client " " ++tests) }
    /^ *﹣ .* # / {
      gsub(/["\\\/]/, "")
      name = reason = $0
      sub(/^ *﹣ /, "", name)
      sub(/( \([0-9.]+ms\))? # .*/, "", name)
      sub(/.* # (SKIP)?/, "", reason)
      event("output", name, ",\"Output\":\"    " client ":0: " reason "\"")
      event("skip", name)
      skip--
    }
    /^ℹ pass [0-9]+$/ { pass += $3 }
    /^ℹ (fail|cancelled) [0-9]+$/ { fail += $3 }
    /^ℹ skipped [0-9]+$/ { skip += $3 }
    /^Ran [0-9]+ tests? in / { pass += $2 }
    /^FAILED / { pass--; fail++ }
    /^(OK|FAILED) .*skipped=/ { sub(/.*skipped=/, ""); pass -= $0; skip += $0 }
    END { numbered("pass", pass); numbered("fail", fail); numbered("skip", skip) }' "$2"
}
