# The checks and tests of .ci/run, on a kind cluster. The tests that need the embedded cluster run in nightly.yml.
name: ci
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 4 * * 1" # govulncheck also finds what became known since the last push

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  GOTOOLCHAIN: local
  CHROMIUM: google-chrome # the chromium of the runners cannot start its sandbox

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup-go
        with:
          cache-dependency-path: |
            go.sum
            hack/tools/go.sum
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/cache@v5
        with:
          path: ~/.cache/posnet/tools
          key: tools-${{ runner.os }}-${{ hashFiles('hack/tools/go.mod', 'hack/tools/go.sum') }}
      - name: Generated files are up to date
        run: make generate-check
      - name: Lint
        run: make lint
      - name: Vet
        run: make vet
      - name: Manifests
        run: make manifests-check

  test:
    runs-on: ubuntu-24.04 # has Docker and Chrome
    timeout-minutes: 75 # a kind that hangs must reach its own limit, and show its log
    strategy:
      fail-fast: false
      matrix:
        kinds: # all of make test; the kind monitoring has its own job
          - unit
          - controllers e2e
          - process namespaces localkube bench
          - clients conformance
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup-go
        with:
          cache-dependency-path: "**/go.sum"
      - uses: actions/setup-node@v7
        with:
          node-version: 26 # the oldest that the TypeScript client supports
      - name: Install system packages
        run: sudo --preserve-env=CI,CHROMIUM hack/scripts/packages.sh
      - run: make test KINDS="${{ matrix.kinds }}" SUDO=1 # sudo is for the tests in network namespaces

  monitoring:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup-go
        with:
          cache-dependency-path: hack/monitoring/go.sum
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Evaluate the alerts and the dashboards' queries with promtool
        run: make monitoring-test

  demo:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup-go
      - name: From nothing to final transactions, twice
        run: |
          make up
          make up
          make down

  race:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup-go
      - name: Install system packages
        run: sudo --preserve-env=CI,CHROMIUM hack/scripts/packages.sh
      - name: Unit tests with the race detector
        run: make race

  govulncheck:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup-go
      - name: Known vulnerabilities in what is called
        run: make vuln

  image:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: docker/setup-buildx-action@v4
      - name: Build
        uses: docker/build-push-action@v7
        with:
          context: .
          load: true
          tags: localhost/posnet:ci
          build-args: |
            VERSION=ci
            REVISION=${{ github.sha }}
          cache-from: type=gha
          cache-to: type=gha,mode=max
      - name: It runs as nobody, with a read-only root, and is small
        run: |
          docker run --rm --read-only --cap-drop ALL --security-opt no-new-privileges localhost/posnet:ci --version
          test "$(docker inspect -f '{{.Config.User}}' localhost/posnet:ci)" = 65532:65532
          bytes=$(docker save localhost/posnet:ci | gzip -9 | wc -c)
          echo "compressed: $bytes bytes"
          test "$bytes" -le 62914560
