# Each entry opens one grouped pull request. A test checks that every go.mod and package.json is listed.
version: 2
updates:
  - package-ecosystem: gomod
    directories:
      - /
      - /hack/bench
      - /hack/compatibility
      - /hack/localkube
      - /hack/monitoring
      - /hack/tools
    schedule:
      interval: weekly
    commit-message:
      prefix: deps
    groups:
      go:
        patterns: ["*"]
        # A change in what these two accept would fork the chain, so each gets a pull request of its own.
        exclude-patterns: ["github.com/fxamacker/cbor/*", "github.com/oasisprotocol/curve25519-voi"]

  # The Kubernetes modules are updated by hand, together with their replace directives.
  - package-ecosystem: gomod
    directories:
      - /hack/localkube/kube
    schedule:
      interval: monthly
    commit-message:
      prefix: deps
    ignore:
      - dependency-name: "k8s.io/*"
    groups:
      kube:
        patterns: ["*"]

  # Both manifests name the dependencies of the TypeScript client, so they change together.
  - package-ecosystem: npm
    directories:
      - /
      - /clients/typescript
      - /clients/typescript/test/workerd
      - /clients/typescript/typescript5
    schedule:
      interval: weekly
    commit-message:
      prefix: deps
    groups:
      npm:
        patterns: ["*"]

  # The Dockerfile also sets the version of Go for all workflows.
  - package-ecosystem: docker
    directories:
      - /
    schedule:
      interval: daily
    commit-message:
      prefix: deps
    groups:
      docker:
        patterns: ["*"]

  - package-ecosystem: github-actions
    directories:
      - /
      - /.github/actions/setup-go
    schedule:
      interval: weekly
    commit-message:
      prefix: ci
    groups:
      actions:
        patterns: ["*"]
