name: test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  unit:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
        with: {persist-credentials: false}
      - uses: actions/setup-go@v6
        with: {go-version-file: go.mod}
      - run: go test ./...

  full:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    # .ci/run installs Debian's packages as root, and bubblewrap needs namespaces.
    container:
      image: golang:1.26-bookworm
      options: --init --privileged --shm-size 1g
    steps:
      - uses: actions/checkout@v6
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: actions/setup-node@v6
        with: {node-version: 22}
      - uses: mamba-org/setup-micromamba@v3
        with: {init-shell: none}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - if: github.event_name == 'pull_request'
        run: .ci/run
      # A push to main, or a release's tag.
      - if: github.event_name != 'pull_request'
        run: .ci/full
