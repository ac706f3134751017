name: lab

on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      tests: ${{ steps.list.outputs.tests }}
    steps:
      - uses: actions/checkout@v6
        with: {persist-credentials: false}
      - id: list
        run: echo "tests=$(.ci/lab list | jq -Rnc '[inputs]')" >>"$GITHUB_OUTPUT"

  # Each has a machine to itself: a starved broker spoils the result.
  test:
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 140
    strategy:
      fail-fast: false
      matrix:
        name: ${{ fromJSON(needs.list.outputs.tests) }}
    container:
      image: golang:1.26-bookworm
      options: --init --privileged --shm-size 1g
    steps:
      - uses: actions/checkout@v6
        with: {persist-credentials: false}
      - uses: actions/setup-node@v6
        with: {node-version: 22}
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/lab install
      - run: .ci/lab "$NAME"
        env:
          NAME: ${{ matrix.name }}

  # .ci/full leaves the simulator out of its race detection.
  race:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with: {persist-credentials: false}
      - uses: actions/setup-go@v6
        with: {go-version-file: go.mod}
      - run: go test -tags long -race -short -timeout 50m -run TestSimulator ./cmd/kafka-oncall/service

  # Weekly, because an advisory comes without any change of ours.
  vulnerabilities:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
        with: {persist-credentials: false}
      - uses: actions/setup-go@v6
        # The same Go as a release gets.
        with: {go-version: "1.26", check-latest: true}
      - run: go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 ./...
