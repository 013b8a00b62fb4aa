# What takes too long for every push.
name: nightly
on:
  schedule:
    - cron: "23 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

env:
  GOTOOLCHAIN: local

jobs:
  everything:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the upgrade test builds the released versions
      - uses: actions/setup-go@v5
        with:
          go-version: 1.26.8
          cache-dependency-path: "**/go.sum"
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - name: All tests, with seeds of their own each night
        run: make test-all SEED="$GITHUB_RUN_ID" SUDO=1

  conformance:
    name: Fresh histories of the four payment clients
    runs-on: ubuntu-24.04
    timeout-minutes: 130
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version: 1.26.8
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - name: Every payment happens once
        run: make conformance POSNET_CONFORMANCE_SEED="${GITHUB_RUN_ID}000" POSNET_CONFORMANCE_HISTORIES=500

  guards:
    name: Payment clients without their guards
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version: 1.26.8
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - name: The conformance suite notices every removed guard
        run: make conformance-guards

  owners:
    name: 16 validators of four owners behind NAT
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version: 1.26.8
      - name: The chain outlives an owner
        run: make owners-test SUDO=1

  # An older and a newer Kubernetes than `make test-all` has. Each node image is one that its release of kind was published with, by digest, as
  # the notes of that release ask for.
  kind:
    name: kind (Kubernetes ${{ matrix.kubernetes }})
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        include:
          - kubernetes: v1.32.11
            digest: sha256:5fc52d52a7b9574015299724bd68f183702956aa4a2116ae75a63cb574b35af8
            kind: v0.31.0
          - kubernetes: v1.37.0
            digest: sha256:a1ed56cfb0e7b93589bdf97c8cd566405a265939e3620fc4f5de89adff580ae5
            kind: v0.33.0
    env:
      CLUSTER: kind
      KIND_IMAGE: kindest/node:${{ matrix.kubernetes }}@${{ matrix.digest }}
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the upgrade test builds the released versions
      - uses: actions/setup-go@v5
        with:
          go-version: 1.26.8
          cache-dependency-path: |
            go.sum
            hack/localkube/go.sum
            hack/monitoring/go.sum
            hack/tools/go.sum
      - uses: actions/cache@v4
        with:
          path: ~/.cache/posnet/tools
          key: tools-e2e-${{ runner.os }}-${{ hashFiles('hack/tools/go.mod', 'hack/tools/go.sum', 'hack/monitoring/go.mod', 'hack/monitoring/go.sum') }}
      - name: Install kind
        uses: helm/kind-action@v1.12.0
        with:
          install_only: true
          version: ${{ matrix.kind }}
          kubectl_version: ${{ matrix.kubernetes }}
      - name: Controllers on a real API server
        run: make controllers-test
      - name: End to end
        run: make e2e
      - name: From nothing to final transactions, twice
        run: |
          make down
          make up
          make up
          make down
      - name: What the cluster looked like
        if: failure()
        run: |
          export KUBECONFIG=.localkube/kubeconfig-kind
          kubectl get pods,posnetworks,events -A || true
          kubectl logs -n posnet-system -l app.kubernetes.io/component=operator --tail=200 --all-containers || true

  release:
    name: Reproducible release for all platforms
    runs-on: ubuntu-24.04 # has conda
    timeout-minutes: 90
    env:
      REPOSITORY: ${{ github.repository }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version: 1.26.8
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: make release
      - name: A second build with an empty cache has the same bytes
        run: |
          GOCACHE="$RUNNER_TEMP/cache" hack/scripts/release.sh dist/again
          diff -r --exclude '*.sbom.json' dist/release dist/again

  mutants:
    name: Mutation tests
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version: 1.26.8
      - name: Every planted bug is found
        shell: bash # with pipefail
        run: make mutants | tee mutants.txt
      - name: Keep the report
        if: always()
        uses: actions/upload-artifact@v4
        with:
          name: mutants
          path: mutants.txt

  soak:
    name: Fresh worlds of the simulator, ${{ matrix.profile }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        include: # short worlds: what is rare shows in many of them sooner than in long ones
          - profile: chaos
            flags: --heights 10 --fault-least 15000 --tx-every 3000
          - profile: stake
            flags: --heights 10 --fault-least 15000 --tx-every 3000 --nodes 4
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version: 1.26.8
      - name: No promise is broken
        run: make soak PROFILE=${{ matrix.profile }} SEEDS=20000 FLAGS="${{ matrix.flags }}"
