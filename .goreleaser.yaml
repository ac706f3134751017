# What a release is made of. `make release` builds it and publishes nothing.
version: 2
project_name: kafka-oncall

builds:
  - main: ./cmd/kafka-oncall
    env: [CGO_ENABLED=0]
    flags: [-trimpath]
    # As in the Makefile, which says why.
    gcflags:
      - all=-d=maxshapelen=64
      - github.com/aws/...=-l -d=maxshapelen=64
      - github.com/expr-lang/...=-l -d=maxshapelen=64
      - github.com/goccy/...=-l -d=maxshapelen=64
      - github.com/modelcontextprotocol/...=-l -d=maxshapelen=64
      - github.com/jackc/...=-l -d=maxshapelen=64
      - github.com/slack-go/...=-l -d=maxshapelen=64
      - github.com/spf13/...=-l -d=maxshapelen=64
      - github.com/pandatix/...=-l -d=maxshapelen=64
      - github.com/google/...=-l -d=maxshapelen=64
      - github.com/json-iterator/...=-l -d=maxshapelen=64
      - github.com/segmentio/...=-l -d=maxshapelen=64
      - github.com/prometheus/common/...=-l -d=maxshapelen=64
      - github.com/prometheus/prometheus/...=-l -d=maxshapelen=64
      - github.com/prometheus/exporter-toolkit/...=-l -d=maxshapelen=64
      - github.com/prometheus/procfs/...=-l -d=maxshapelen=64
      - github.com/prometheus/client_golang/...=-l -d=maxshapelen=64
      - github.com/gorilla/...=-l -d=maxshapelen=64
      - github.com/grafana/...=-l -d=maxshapelen=64
      - github.com/charmbracelet/...=-l -d=maxshapelen=64
      - github.com/golang-jwt/...=-l -d=maxshapelen=64
      - github.com/clipperhouse/...=-l -d=maxshapelen=64
      - github.com/lucasb-eyer/...=-l -d=maxshapelen=64
      - github.com/mdlayher/...=-l -d=maxshapelen=64
      - github.com/modern-go/...=-l -d=maxshapelen=64
      - github.com/pavlo-v-chernykh/...=-l -d=maxshapelen=64
      - github.com/xo/...=-l -d=maxshapelen=64
      - github.com/yosida95/...=-l -d=maxshapelen=64
      - github.com/kafka-oncall/kafka-oncall/bot/...=-l -d=maxshapelen=64
      - github.com/kafka-oncall/kafka-oncall/diagnose/rules/...=-l -d=maxshapelen=64
      - github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/prom/...=-l -d=maxshapelen=64
      - github.com/kafka-oncall/kafka-oncall/cmd/...=-l -d=maxshapelen=64
      - github.com/kafka-oncall/kafka-oncall/playbooks/...=-l -d=maxshapelen=64
      - github.com/kafka-oncall/kafka-oncall/internal/...=-l -d=maxshapelen=64
      - github.com/kafka-oncall/kafka-oncall/diagnose/facts/...=-l -d=maxshapelen=64
      - github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/connect/...=-l -d=maxshapelen=64
      - github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/keystore/...=-l -d=maxshapelen=64
      - github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/loki/...=-l -d=maxshapelen=64
      - google.golang.org/...=-l -d=maxshapelen=64
      - go.yaml.in/...=-l -d=maxshapelen=64
      - golang.org/x/text/...=-l -d=maxshapelen=64
      - golang.org/x/oauth2/...=-l -d=maxshapelen=64
      - golang.org/x/net/...=-l -d=maxshapelen=64
      - software.sslmate.com/...=-l -d=maxshapelen=64
      - crypto/x509/...=-l -d=maxshapelen=64
      - crypto/tls/...=-l -d=maxshapelen=64
      - database/sql/...=-l -d=maxshapelen=64
      - charm.land/...=-l -d=maxshapelen=64
      - net/http/...=-l -d=maxshapelen=64
      - text/template/...=-l -d=maxshapelen=64
      - html/...=-l -d=maxshapelen=64
      - encoding/xml/...=-l -d=maxshapelen=64
      - encoding/asn1/...=-l -d=maxshapelen=64
      - encoding/gob/...=-l -d=maxshapelen=64
      - go/...=-l -d=maxshapelen=64
      - archive/zip/...=-l -d=maxshapelen=64
      - text/tabwriter/...=-l -d=maxshapelen=64
      - internal/profile/...=-l -d=maxshapelen=64
      - runtime/pprof/...=-l -d=maxshapelen=64
      - mime/...=-l -d=maxshapelen=64
      - os/exec/...=-l -d=maxshapelen=64
      - vendor/golang.org/x/net/...=-l -d=maxshapelen=64
      - vendor/golang.org/x/text/...=-l -d=maxshapelen=64
    ldflags: ["-s -w -funcalign=4 -X main.version={{ .Version }}"]
    mod_timestamp: "{{ .CommitTimestamp }}"
    # One line: .ci/package builds the first only, as each of the others takes minutes.
    targets: [linux_amd64, linux_arm64, darwin_amd64, darwin_arm64, windows_amd64, windows_arm64]

archives:
  - name_template: "{{ .ProjectName }}_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
    wrap_in_directory: true
    format_overrides:
      - {goos: windows, formats: [zip]}
    # What the setup steps use stands beside the program.
    files: [LICENSE, README.md, CHANGELOG.md, docs/*.md, docs/*.yaml, deploy/**/*]

checksum:
  name_template: checksums.txt

sboms:
  - artifacts: archive

snapshot:
  version_template: "{{ .Version }}-next"

changelog:
  disable: true # CHANGELOG.md is written for people

release:
  github: {owner: kafka-oncall, name: kafka-oncall}

# The image has the same binaries. A publisher runs once a file: with this one file and no
# other it runs once.
publishers:
  - name: image
    ids: [none]
    extra_files: [{glob: LICENSE}]
    cmd: deploy/push ghcr.io/kafka-oncall {{ .Version }}
    env: ["HOME={{ .Env.HOME }}", "PATH={{ .Env.PATH }}"]
