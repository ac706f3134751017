# What a release is made of. `make release` builds it and publishes nothing.
version: 2
project_name: kafka-oncall

builds:
  - main: ./cmd/kafka-oncall
    env: [CGO_ENABLED=0]
    flags: [-trimpath]
    ldflags: ["-s -w -X main.version={{ .Version }}"]
    mod_timestamp: "{{ .CommitTimestamp }}"
    # One line: .ci/package builds the first only, as each of the others takes minutes.
    targets: [linux_amd64, linux_arm64, darwin_amd64, darwin_arm64, windows_amd64, windows_arm64]

archives:
  - name_template: "{{ .ProjectName }}_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
    wrap_in_directory: true
    format_overrides:
      - {goos: windows, formats: [zip]}
    # What the setup steps use stands beside the program.
    files: [LICENSE, README.md, CHANGELOG.md, docs/*.md, docs/*/*.md, docs/*.yaml, deploy/**/*]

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
