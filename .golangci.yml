# golangci-lint v2. What is here is here because it finds mistakes; style is gofmt's business.
version: "2"
run:
  timeout: 20m
  concurrency: 2
  tests: true
linters:
  default: none
  enable:
    - bodyclose      # a response body that is not closed
    - copyloopvar
    - depguard       # one way to log, and packages that have no business here
    - durationcheck  # a duration multiplied by a duration
    - errcheck
    - errorlint      # errors compared with == or by type
    - gocritic
    - gocyclo
    - gosec
    - govet
    - ineffassign
    - makezero
    - misspell
    - nilerr
    - noctx          # a request or process without a context
    - nolintlint
    - revive
    - staticcheck
    - unconvert
    - unparam
    - unused
    - usestdlibvars
    - wastedassign
  settings:
    depguard:
      rules:
        logging:
          deny:
            - pkg: log$
              desc: log with log/slog; pkg/telemetry builds the pipeline
            - pkg: github.com/sirupsen/logrus
              desc: log with log/slog
            - pkg: go.uber.org/zap
              desc: log with log/slog
            - pkg: github.com/pkg/errors
              desc: wrap with fmt.Errorf and %w
            - pkg: io/ioutil
              desc: use io and os
        randomness:
          files: ["!$test"]
          deny:
            - pkg: math/rand$
              desc: crypto/rand for keys and nonces; math/rand/v2 with a seed in the simulator
    errcheck:
      exclude-functions:
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - (io.Closer).Close
        - (*os.File).Close
        - (net.Listener).Close
        - (net.Conn).Close
    gocritic:
      disabled-checks:
        - ifElseChain
        - singleCaseSwitch
    errorlint:
      errorf: false # %v hides a cause on purpose where it is no part of the contract
    gocyclo:
      min-complexity: 25
    gosec:
      excludes:
        - G104 # unchecked errors: errcheck's business
        - G115 # integer conversions: every amount is checked where it is decoded, and the finding is noise elsewhere
        - G204 # a subprocess with a variable: the scripts' and localkube's whole purpose
        - G404 # math/rand: depguard allows only math/rand/v2, for jitter and for the seeded simulator
        - G304 # a file named by a variable: flags name files
    govet:
      enable-all: true
      disable:
        - fieldalignment # readable order over a few bytes
        - shadow         # err in an inner scope is idiomatic
    nolintlint:
      require-explanation: true
      require-specific: true
    staticcheck:
      checks: [all, -QF*, -ST1000, -ST1003, -ST1005]
    revive:
      rules:
        - name: exported
          arguments: [disableStutteringCheck]
        - name: package-comments
        - name: context-as-argument
        - name: error-return
        - name: error-strings
        - name: increment-decrement
        - name: indent-error-flow
        - name: range
        - name: receiver-naming
        - name: superfluous-else
        - name: time-naming
        - name: unexported-return
        - name: unreachable-code
        - name: var-declaration
  exclusions:
    generated: lax
    rules:
      - path: _test\.go|^controllers/internal/fakecluster/
        linters: [bodyclose, errcheck, errorlint, gocyclo, gosec, noctx, unparam, gocritic]
      - path: _test\.go|^controllers/internal/fakecluster/
        text: "exported: "
        linters: [revive]
      # In a group of constants or errors a comment is a sentence about what it means, not a repetition of the name.
      - text: "exported: comment on exported (const|var)"
        linters: [revive]
      - path: ^hack/
        linters: [gosec, noctx]
      # These files are older than the linting of their module.
      - path: ^hack/localkube/internal/(build/build|command/command|image/image|programs/(packages|programs|releases))\.go$
        linters: [errcheck]
      - path: ^hack/localkube/(cmd/localkube/main|internal/cluster/write|internal/layout/layout|smoke/agent/main)\.go$
        linters: [depguard, gocritic, nilerr, revive]
      # These files are older than the rules that report them. They have no credential, and only a loopback port serves profiles.
      - path: ^(controllers/chainclient/client|node/keys/refuse|pkg/telemetry/private)\.go$
        text: "G10[18]: "
        linters: [gosec]
      # The newer form of dashboards is one that Grafana 11 does not read.
      - text: "SA1019: .*Prefer using dashboardv2"
        linters: [staticcheck]
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
formatters:
  enable:
    - gofmt
    - goimports
  settings:
    gofmt:
      simplify: true
    goimports:
      local-prefixes: [github.com/posnet/posnet]
  exclusions:
    generated: lax
