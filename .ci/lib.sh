# shellcheck shell=bash
# Sourced by the scripts here, from the repository's root. It gives them a scratch folder in $out.

out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT

fail() {
  echo "$1" >&2
  exit 1
}

# run_stages ALL [NAME…]: calls stage_NAME for each name, or else for each word of ALL. The first failure ends the script.
run_stages() {
  local all=$1 names name began
  shift
  read -ra names <<<"${*:-$all}"
  for name in "${names[@]}"; do
    [[ " $all " == *" $name "* ]] || fail "$0 has no stage $name; choose from: $all"
  done

  export CI=true NO_COLOR=1 KAFKA_LAB_CACHE=${KAFKA_LAB_CACHE:-$PWD/.klab}
  # The release's flags, so that it shares what is compiled with the tests, the linters, and clones in other folders.
  export CGO_ENABLED=0 GOFLAGS=-trimpath

  for name in "${names[@]}"; do
    printf '\n== %s\n' "$name"
    began=$SECONDS
    "stage_$name"
    echo "== $name passed in $((SECONDS - began)) s"
  done
  printf '\n%s: all green in %s s (%s)\n' "$0" "$SECONDS" "${names[*]}"
}

# run_tests ARGUMENT…: go test with a summary. A skipped test is a failure. The stage lint runs go vet.
run_tests() {
  local events=$out/tests.json skipped excused=0
  CGO_ENABLED=0 go -C tools/gotestsum build -o "$out/gotestsum" gotest.tools/gotestsum

  echo "go test $*"
  # Only the compiler and the linker get this GOGC, because tests set their own.
  "$out/gotestsum" --format standard-quiet --jsonfile "$events" -- -count=1 -vet=off -toolexec 'env GOGC=400' "$@"

  skipped=$(grep -c '"Action":"skip".*"Test":' "$events" || true)
  if [[ " $* " == *" -race "* ]]; then
    # The sample package ends its reasons so. The stage long has run these tests.
    excused=$(grep -cF '; run it without -short\n"' "$events" || true)
  fi
  ((skipped == excused)) || fail "FAIL: a skipped test is a failure here"
}

# run_e2e PATTERN [FLAG…]
run_e2e() { run_tests -tags e2e -timeout 25m -run "$@" ./test/e2e; }

# in_memory COMMAND…: runs it with its temporary files in memory, if there is room. Each commit of SQLite syncs the disk.
in_memory() {
  if [ -w /dev/shm ] && (($(df --output=avail /dev/shm | tail -1) > 4000000)) && [[ $(findmnt -no OPTIONS /dev/shm) != *noexec* ]]; then
    TMPDIR=/dev/shm "$@"
  else
    "$@"
  fi
}

have() { command -v "$1" >/dev/null 2>&1; }

# install_packages adds what the scripts here and their tests call, beyond Debian's base system, Go and micromamba.
install_packages() {
  local packages=() log
  have prometheus && have promtool      || packages+=(prometheus)
  have prometheus-alertmanager          || packages+=(prometheus-alertmanager)
  have initdb || compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || packages+=(postgresql)
  have java && have javac               || packages+=(openjdk-17-jdk-headless)
  have mvn                              || packages+=(maven)
  have node                             || packages+=(nodejs)
  have npm                              || packages+=(npm)
  have chromium                         || packages+=(chromium)
  have bwrap                            || packages+=(bubblewrap)
  have busybox                          || packages+=(busybox-static)
  have systemd-analyze                  || packages+=(systemd)
  have strace                           || packages+=(strace)
  have git                              || packages+=(git)
  have make                             || packages+=(make)
  have gcc                              || packages+=(gcc libc6-dev) # for the race detector
  python3 -m pip --version &>/dev/null  || packages+=(python3 python3-pip)
  if ((${#packages[@]})); then
    apt-get update -qq
    log=$(DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${packages[@]}" 2>&1) || { tail -20 <<<"$log"; exit 1; }
  fi
}
