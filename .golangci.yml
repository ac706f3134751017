# golangci-lint v2. Every exclusion carries its reason.
version: "2"

run:
  build-tags: [e2e, lab, long, slackdata, cases, same]

linters:
  default: none
  enable:
    - bodyclose
    - errcheck
    - errorlint
    - exhaustive
    - forbidigo
    - gocritic
    - godot
    - govet
    - ineffassign
    - misspell
    - noctx
    - nolintlint
    - revive
    - sloglint
    - staticcheck
    - unconvert
    - unused
    - usetesting
  settings:
    forbidigo:
      analyze-types: true
      forbid:
        - {pattern: '^time\.(Now|Since|Until|Sleep|After|NewTimer|NewTicker)$', msg: "now is passed in"}
        - {pattern: '^os\.', msg: "no I/O in a pure core"}
    errcheck:
      exclude-functions:
        # Closing what was only read, or what is thrown away anyway.
        - (io.Closer).Close
        - (io.ReadCloser).Close
        - (net.Listener).Close
        - (*os.File).Close
        - (*database/sql.Rows).Close
        - os.RemoveAll
        # A client that has gone away: nobody to tell.
        - fmt.Fprintln(net/http.ResponseWriter)
    exhaustive:
      default-signifies-exhaustive: true
      # Kinds of the standard library: nobody means to handle all of them.
      ignore-types: ^(reflect\.Kind|syscall\.Signal)$
    gocritic:
      disabled-checks:
        # Tests cut a text at a marker that the line above put there.
        - offBy1
    godot:
      scope: declarations
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - name: package-comments
        - name: exported
          arguments: [disableStutteringCheck]
        - name: context-as-argument
        - name: error-naming
        - name: error-strings
        - name: var-naming
          arguments: [[], [], [{skip-package-name-checks: true}]]
        - name: argument-limit
          arguments: [6]
        - name: file-length-limit
          arguments: [{max: 600, skipBlankLines: true, skipComments: true}]
    sloglint:
      no-global: all
      static-msg: true
      key-naming-case: snake
    staticcheck:
      # QF: style hints; both spellings read well.
      checks: [all, -ST1000, -ST1003, -QF*]
  exclusions:
    generated: strict
    rules:
      # The clock is forbidden in the two cores only; the shells need it.
      - path-except: '(^|/)(diagnose|diagnose/facts|diagnose/rules/.*|diagnose/rules|bot/incident)/[^/]+\.go$'
        linters: [forbidigo]
      # Tests of the cores may read files and the clock.
      - path: _test\.go
        linters: [forbidigo, noctx, errcheck]
      # Tables of cases and their builders; what they hold is named for reading tests.
      - path: test/(testkit/evidencetest|corpus/synthetic)/
        linters: [forbidigo, noctx, errcheck, revive]
      # The rig of bot's tests is test code in a package of its own.
      - path: test/testkit/bottest/
        linters: [errcheck]
      # diagnose/collect, diagnose/offsets are shells and decoders, not the core.
      - path: diagnose/(collect|offsets)/
        linters: [forbidigo]
      # A wrong key is the point of these lines.
      - path: internal/strictyaml/
        linters: [misspell]
      # The lab and the end-to-end tests start processes that outlive the call,
      # on loopback.
      - path: test/(lab|e2e)/
        linters: [noctx]

formatters:
  enable: [gofmt, goimports]
  settings:
    goimports:
      local-prefixes: [github.com/kafka-oncall/kafka-oncall]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
