# Installs and runs the linters for shell and Python. They check every such file of the tree, wherever it is.
# shellcheck shell=bash
# shellcheck source=hack/scripts/clients.sh
source "$ROOT/hack/scripts/clients.sh"

SHELLCHECK_VERSION=0.11.0

# source_files EXTENSION INTERPRETER lists the files that have the extension, or name the interpreter (a regular
# expression) in their first line.
source_files() {
  {
    tree_files "*.$1"
    { git -c core.quotePath=false grep --untracked -I -n -E "^#!.*[/ ]$2( |\$)" || true; } | sed -n 's/:1:#!.*//p'
  } | sort -u
}

# lint_shell checks the syntax of the shell files, and then runs shellcheck on them.
lint_shell() {
  local files file
  mapfile -t files < <(source_files sh '(ba)?sh')
  for file in "${files[@]}"; do bash -n "$file"; done

  if shellcheck_ready; then shellcheck --severity=warning -x -P hack/scripts -P SCRIPTDIR "${files[@]}"; fi
}

# The function shellcheck_ready puts shellcheck on PATH. If it is missing, it comes from conda-forge, or as root from Debian.
shellcheck_ready() {
  local prefix="$CACHE/shellcheck/$SHELLCHECK_VERSION"
  PATH="$PATH:$prefix/bin"
  if have shellcheck; then return 0; fi

  if conda_install "installing shellcheck (once)" "$prefix" "shellcheck==$SHELLCHECK_VERSION"; then return 0; fi
  if can_apt_install && apt_install shellcheck; then return 0; fi

  left_out "shellcheck could not be installed: install it, or micromamba, mamba or conda"
  return 1
}

# python_linters_ready sets PYTHON_LINTERS to a directory of the cache that has the pinned ruff and mypy, and installs them on first use.
python_linters_ready() {
  local pins="$ROOT/clients/python/requirements-lint.txt" prefix
  prefix="$CACHE/python-linters/$(sha256 "$pins" | cut -c 1-16)"
  PYTHON_LINTERS="$prefix/bin"

  mkdir -p "$CACHE/python-linters"
  if ! install_python_linters "$prefix" "$pins" 9>"$prefix.lock"; then
    left_out "ruff and mypy could not be installed: they need micromamba, mamba, conda, or python3 with venv and pip"
    return 1
  fi
}

# install_python_linters PREFIX PINS installs from conda-forge, or else from PyPI. Descriptor 9 is the lock of PREFIX.
install_python_linters() {
  local prefix="$1" pins="$2" text="installing ruff and mypy (once)"
  if have flock; then flock 9; fi
  if [[ -f "$prefix/installed" ]]; then return 0; fi

  if conda_install "$text" "$prefix" --file "$pins"; then
    touch "$prefix/installed"
    return 0
  fi

  rm -rf "$prefix"
  have python3 || return 1
  python3 -m venv "$prefix" >&2 || return 1
  heartbeat "$text" "$prefix/bin/python" -m pip install --requirement "$pins" || return 1
  touch "$prefix/installed"
}

# lint_python runs the tools of python_linters_ready with the settings of clients/python. Tests need no type annotations.
lint_python() (
  local files=() file directory
  local -A typed=() # by directory, the files for mypy, one a line
  while IFS= read -r file; do
    files+=("$ROOT/$file")
    case "/$file" in
      */tests/* | */test_*.py | *_test.py) ;;
      *) typed["$(dirname "$file")"]+="$ROOT/$file"$'\n' ;;
    esac
  done < <(source_files py 'python[0-9.]*')

  cd "$ROOT/clients/python" || exit
  "$PYTHON_LINTERS/ruff" check --quiet --config pyproject.toml "${files[@]}"
  "$PYTHON_LINTERS/ruff" format --quiet --diff --config pyproject.toml "${files[@]}"

  # One run for each directory, because mypy refuses two modules of the same name.
  for directory in "${!typed[@]}"; do
    mapfile -t files < <(printf '%s' "${typed[$directory]}")
    "$PYTHON_LINTERS/mypy" --strict --no-error-summary --scripts-are-modules "${files[@]}"
  done
)
