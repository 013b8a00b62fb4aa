name: Set up Go
description: Installs the version of Go that the Dockerfile names, where Dependabot keeps it current.
inputs:
  version:
    description: Another version, such as stable.
    default: ""
  cache:
    description: Whether modules and compiled packages are cached between runs.
    default: "true"
  cache-dependency-path:
    description: The files that the key of the cache depends on.
    default: go.sum
runs:
  using: composite
  steps:
    - id: go
      shell: bash
      run: |
        version="$(sed -n 's/^FROM .* golang:\([0-9.]*\)-.*/\1/p' Dockerfile)"
        echo "version=${version:?the Dockerfile names no version of Go}" >>"$GITHUB_OUTPUT"
    - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
      with:
        go-version: ${{ inputs.version || steps.go.outputs.version }}
        cache: ${{ inputs.cache }}
        cache-dependency-path: ${{ inputs.cache-dependency-path }}
