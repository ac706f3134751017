# shellcheck shell=bash
# Sourced by the scripts here, from the repository's root, with a scratch folder in $out.

# run_tests NAME go-test-arguments…: runs, prints failures, counts, and fails on
# a failed or skipped test, except what -short leaves out. The linters run go vet's analyzers.
run_tests() {
  local name=$1 rc=0; shift
  go test -json -vet=off "$@" >"$out/$name.json" 2>"$out/$name.err" || rc=$?
  local passed failed skipped
  passed=$(grep '"Action":"pass"' "$out/$name.json" | grep -c '"Test":' || true)
  failed=$(grep '"Action":"fail"' "$out/$name.json" | grep -c '"Test":' || true)
  skipped=$(grep '"Action":"skip"' "$out/$name.json" | grep -c '"Test":' || true)
  if [[ " $* " == *" -short "* ]]; then
    # The sample package ends its reasons so. The run without -short has these tests.
    skipped=$((skipped - $(grep -cF '; run it without -short\n"' "$out/$name.json" || true)))
  fi
  if ((rc != 0 || skipped != 0)); then
    cat "$out/$name.err"
    # The output of what failed or was skipped, readable.
    python3 .ci/failures.py "$out/$name.json" || true
  fi
  printf '%s passed, %s failed, %s skipped\n' "$passed" "$failed" "$skipped"
  if ((skipped != 0)); then echo "a skipped test is a failure here"; exit 1; fi
  if ((rc != 0)); then exit "$rc"; fi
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
  have xz                               || packages+=(xz-utils)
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
