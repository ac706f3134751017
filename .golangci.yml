# golangci-lint v2. Every exclusion carries its reason.
version: "2"

run:
  build-tags: [e2e, lab, long, slackdata, cases, same]

linters:
  default: none
  enable:
    - bodyclose
    - depguard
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
    depguard:
      rules:
        # The arrows: cmd → bot → playbooks → diagnose.
        pure-core:
          files: ["**/diagnose/*.go", "**/diagnose/facts/*.go", "**/diagnose/rules/**/*.go", "**/internal/evidence/timeline/**/*.go", "!**/history/readers_test.go"]
          list-mode: lax
          allow: [net/netip] # addresses as values
          deny: &impure
            - {pkg: net, desc: the core does no I/O}
            - {pkg: os, desc: the core does no I/O}
            - {pkg: log, desc: the core does not log}
            - {pkg: math/rand, desc: the core is deterministic}
            - {pkg: github.com/twmb/franz-go, desc: the core knows no client library}
            - {pkg: github.com/prometheus, desc: the core knows no client library}
            - {pkg: github.com/slack-go, desc: the core knows no client library}
            - {pkg: github.com/kafka-oncall/kafka-oncall/playbooks, desc: arrows point to diagnose}
            - {pkg: github.com/kafka-oncall/kafka-oncall/bot, desc: arrows point to diagnose}
            - {pkg: github.com/kafka-oncall/kafka-oncall/cmd, desc: arrows point to diagnose}
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/collect, desc: only cmd knows the collectors}
        # The compiler keeps the model from knowing its rules; this keeps the families
        # from knowing each other. groups weighs what text read.
        log-lines-are-for-groups:
          files: ["**/diagnose/rules/basics/*.go", "**/diagnose/rules/sessions/*.go", "**/diagnose/rules/progress/*.go"]
          deny:
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/rules/text, desc: families do not know each other}
        family-basics:
          files: ["**/diagnose/rules/basics/*.go"]
          deny: &families
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/rules/sessions, desc: families do not know each other}
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups, desc: families do not know each other}
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/rules/basics, desc: families do not know each other}
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/rules/progress, desc: families do not know each other}
        family-progress:
          files: ["**/diagnose/rules/progress/*.go"]
          deny: *families
        family-sessions:
          files: ["**/diagnose/rules/sessions/*.go"]
          deny: *families
        family-groups:
          files: ["**/diagnose/rules/groups/*.go"]
          deny: *families
        family-text:
          files: ["**/diagnose/rules/text/*.go"]
          deny: *families
        pure-incident:
          files: ["**/bot/incident/*.go"]
          deny:
            - {pkg: net, desc: the core does no I/O}
            - {pkg: os, desc: the core does no I/O}
            - {pkg: log, desc: the core does not log}
            - {pkg: math/rand, desc: the core is deterministic}
            - {pkg: database/sql, desc: the core does no I/O}
            - {pkg: github.com/slack-go, desc: the core knows no client library}
            - {pkg: github.com/kafka-oncall/kafka-oncall/bot/store, desc: effects are carried out by the shell}
        collect:
          files: ["**/diagnose/collect/**/*.go"]
          deny:
            - {pkg: github.com/kafka-oncall/kafka-oncall/playbooks, desc: arrows point to diagnose}
            - {pkg: github.com/kafka-oncall/kafka-oncall/bot, desc: arrows point to diagnose}
        # The readers of Kafka, lowest first: outcome, cluster, sweep, history, probe, watch.
        collect-outcome:
          files: ["**/diagnose/collect/internal/outcome/*.go"]
          deny:
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/cluster, desc: it lies above outcome}
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep, desc: it lies above outcome}
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/history, desc: it lies above outcome}
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/probe, desc: it lies above outcome}
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/watch, desc: it lies above outcome}
        collect-cluster:
          files: ["**/diagnose/collect/internal/cluster/*.go"]
          deny:
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep, desc: it lies above cluster}
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/history, desc: it lies above cluster}
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/probe, desc: it lies above cluster}
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/watch, desc: it lies above cluster}
        collect-sweep:
          files: ["**/diagnose/collect/internal/sweep/*.go"]
          deny:
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/history, desc: it lies above sweep}
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/probe, desc: it lies above sweep}
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/watch, desc: it lies above sweep}
        collect-history:
          files: ["**/diagnose/collect/internal/history/*.go"]
          deny:
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/probe, desc: it lies above history}
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/watch, desc: it lies above history}
        collect-probe:
          files: ["**/diagnose/collect/internal/probe/*.go"]
          deny:
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/watch, desc: it lies above probe}
        collect-knows-no-protocol:
          files: ["**/diagnose/collect/*.go", "**/diagnose/collect/internal/history/*.go"]
          deny:
            - {pkg: github.com/twmb/franz-go/pkg/kadm, desc: group state comes as a sweep.Group}
            - {pkg: github.com/twmb/franz-go/pkg/kmsg, desc: group state comes as a sweep.Group}
        collect-test-support:
          files: ["**/diagnose/collect/**/*.go"]
          deny:
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/kafkatest, desc: only tests import test support}
        words:
          files: ["**/playbooks/**/*.go"]
          deny:
            - {pkg: net/http, desc: playbooks do no I/O}
            - {pkg: github.com/slack-go, desc: words are neutral; bot/slack renders}
            - {pkg: github.com/twmb/franz-go, desc: words know no Kafka client}
            - {pkg: github.com/kafka-oncall/kafka-oncall/bot, desc: arrows point to diagnose}
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/collect, desc: only cmd knows the collectors}
        pure-lint:
          files: ["**/cmd/kafka-oncall/internal/lint/*.go", "**/internal/kafka/sizing/*.go", "**/internal/text/properties/*.go"]
          deny:
            - {pkg: net, desc: the checks do no I/O}
            - {pkg: os, desc: the checks do no I/O}
            - {pkg: log, desc: the checks do not log}
            - {pkg: github.com/twmb/franz-go, desc: the checks know no Kafka client}
            - {pkg: github.com/kafka-oncall/kafka-oncall/bot, desc: arrows point to diagnose}
            - {pkg: github.com/kafka-oncall/kafka-oncall/cmd, desc: arrows point to diagnose}
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/collect, desc: only cmd knows the collectors}
        pure-score:
          files: ["**/internal/corpus/score/*.go", "**/internal/corpus/cachemodel/*.go"]
          deny:
            - {pkg: net, desc: files come through an fs.FS}
            - {pkg: os, desc: files come through an fs.FS}
            - {pkg: log, desc: figures are returned}
            - {pkg: github.com/kafka-oncall/kafka-oncall/playbooks, desc: only verdicts are scored}
            - {pkg: github.com/kafka-oncall/kafka-oncall/bot, desc: only verdicts are scored}
            - {pkg: github.com/kafka-oncall/kafka-oncall/cmd, desc: arrows point away from cmd}
        score-for-cmd:
          files: ["**/bot/**/*.go", "**/playbooks/**/*.go", "**/diagnose/**/*.go"]
          deny:
            - {pkg: github.com/kafka-oncall/kafka-oncall/internal/corpus/score, desc: only cmd scores}
        bot:
          files: ["**/bot/**/*.go", "!**/*_test.go"]
          deny:
            - {pkg: github.com/kafka-oncall/kafka-oncall/diagnose/collect, desc: bot sees the Collector interface}
            - {pkg: github.com/kafka-oncall/kafka-oncall/cmd, desc: arrows point away from cmd}
            - {pkg: github.com/kafka-oncall/kafka-oncall/internal/slackdouble, desc: "the double serves tests, demo and lab; one wrong number must not pass twice"}
            - {pkg: github.com/twmb/franz-go, desc: bot knows no Kafka client}
        bot-pure-parts:
          files: ["**/bot/internal/{card,gate,inspect,routing,settings}/*.go"]
          deny:
            - {pkg: github.com/kafka-oncall/kafka-oncall/bot/internal/env, desc: these parts are pure}
            - {pkg: github.com/kafka-oncall/kafka-oncall/bot/store, desc: these parts are pure}
        # The parts of bot, lowest first. Each rule denies one part, and spares those that come after it.
        bot-card:
          files: ["**/bot/internal/*/*.go", "!**/bot/internal/{workspace,outbox,memory,paging,check,relay,worker,chat,httpapi,leader}/*.go"]
          deny: [{pkg: github.com/kafka-oncall/kafka-oncall/bot/internal/card, desc: &order "a part imports only those before it in docs/maintainers/architecture.md"}]
        bot-workspace:
          files: ["**/bot/internal/*/*.go", "!**/bot/internal/{outbox,memory,paging,check,relay,worker,chat,httpapi,leader}/*.go"]
          deny: [{pkg: github.com/kafka-oncall/kafka-oncall/bot/internal/workspace, desc: *order}]
        bot-outbox:
          files: ["**/bot/internal/*/*.go", "!**/bot/internal/{memory,paging,check,relay,worker,chat,httpapi,leader}/*.go"]
          deny: [{pkg: github.com/kafka-oncall/kafka-oncall/bot/internal/outbox, desc: *order}]
        bot-memory:
          files: ["**/bot/internal/*/*.go", "!**/bot/internal/{paging,check,relay,worker,chat,httpapi,leader}/*.go"]
          deny: [{pkg: github.com/kafka-oncall/kafka-oncall/bot/internal/memory, desc: *order}]
        bot-paging:
          files: ["**/bot/internal/*/*.go", "!**/bot/internal/{check,relay,worker,chat,httpapi,leader}/*.go"]
          deny: [{pkg: github.com/kafka-oncall/kafka-oncall/bot/internal/paging, desc: *order}]
        bot-check:
          files: ["**/bot/internal/*/*.go", "!**/bot/internal/{relay,worker,chat,httpapi,leader}/*.go"]
          deny: [{pkg: github.com/kafka-oncall/kafka-oncall/bot/internal/check, desc: *order}]
        bot-relay:
          files: ["**/bot/internal/*/*.go", "!**/bot/internal/{worker,chat,httpapi,leader}/*.go"]
          deny: [{pkg: github.com/kafka-oncall/kafka-oncall/bot/internal/relay, desc: *order}]
        bot-worker:
          files: ["**/bot/internal/*/*.go", "!**/bot/internal/{chat,httpapi,leader}/*.go"]
          deny: [{pkg: github.com/kafka-oncall/kafka-oncall/bot/internal/worker, desc: *order}]
        bot-chat:
          files: ["**/bot/internal/*/*.go", "!**/bot/internal/{httpapi,leader}/*.go"]
          deny: [{pkg: github.com/kafka-oncall/kafka-oncall/bot/internal/chat, desc: *order}]
        bot-httpapi:
          files: ["**/bot/internal/*/*.go", "!**/bot/internal/leader/*.go"]
          deny: [{pkg: github.com/kafka-oncall/kafka-oncall/bot/internal/httpapi, desc: *order}]
        bot-leader:
          files: ["**/bot/internal/*/*.go"]
          deny: [{pkg: github.com/kafka-oncall/kafka-oncall/bot/internal/leader, desc: *order}]
        test-support:
          files: ["**/*.go", "!**/internal/rigs/testkit/**", "!**/e2e/*.go"]
          deny:
            - {pkg: github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit, desc: only tests import test support}
            - {pkg: github.com/kafka-oncall/kafka-oncall/bot/internal/bottest, desc: only tests import test support}
        slack-only:
          files: ["**/*.go", "!**/bot/slack/*.go", "!**/internal/slackdouble/**/*.go"]
          deny:
            - {pkg: github.com/slack-go/slack, desc: slack-go stays inside bot/slack}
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
        linters: [forbidigo, depguard, noctx, errcheck]
      # Tables of cases and their builders; what they hold is named for reading tests.
      - path: internal/(rigs/testkit/evidencetest|corpus/synthetic)/
        linters: [forbidigo, depguard, noctx, errcheck, revive]
      # The rig of bot's tests is test code in a package of its own.
      - path: bot/internal/bottest/
        linters: [depguard, errcheck]
      # diagnose/collect, diagnose/offsets are shells and decoders, not the core.
      - path: diagnose/(collect|offsets)/
        linters: [forbidigo]
      # A wrong key is the point of these lines.
      - path: internal/text/strictyaml/
        linters: [misspell]
      # The lab and the end-to-end tests start processes that outlive the call,
      # on loopback.
      - path: (^|/)(lab|e2e)/
        linters: [noctx]

formatters:
  enable: [gofmt, goimports]
  settings:
    goimports:
      local-prefixes: [github.com/kafka-oncall/kafka-oncall]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
