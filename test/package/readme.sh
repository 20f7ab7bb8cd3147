#!/usr/bin/env bash
# `npm run e2e:readme [-- --skip TEXT]`: follows README.md from top to bottom, as a user with sudo on
# machines with a bare Debian 12. SHOAL_BARE_RELEASE=trixie gives them Debian 13. --skip leaves out
# the commands that contain the text, such as test.sh. Needs root.
#
# Commands without a prompt run in a checkout on the machine `desk`. The machines `first` and `second`
# run systemd and reach only each other, except in commands of apt. So they get a loaded image in
# place of nginx.
# shellcheck source-path=SCRIPTDIR/../../infra
# shellcheck disable=SC2016 # commands for other shells
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin
ROOT=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../..")
source "$ROOT/infra/lab/common.sh"
source "$ROOT/infra/lab/cgroups.sh"
source "$ROOT/infra/packages.sh"
source "$ROOT/infra/npm-settings.sh"
source "$ROOT/test/package/bare-machines.sh"

LOGS=/tmp/shoal-e2e-logs/readme
declare -A ADDRESSES=([first]=192.0.2.10 [second]=192.0.2.11)
PASSED=0 FAILED=0

fail() {
  say "FAILED: $*"
  FAILED=$((FAILED + 1))
}

# Prints the lines of the code blocks that name no language, without their comments.
# test/e2e/manual/guides.test.ts runs the other blocks.
readme_commands() {
  sed -n '/^```./,/^```$/d; /^```/,/^```/ { /^```/d; s/ *#.*//; /./p }' "$ROOT/README.md"
}

# check NAME COMMAND [--online]: the output is also in WORK/output. Questions get the answer yes.
check() {
  local began=$SECONDS
  step "$1\$ $2"
  if bare_run "$@" <<<y 2>&1 | tee "$WORK/output" | sed --unbuffered 's/^/  | /'; then
    PASSED=$((PASSED + 1))
  else
    grep -E '^FAIL(ED:)? ' "$WORK/output" | sort --unique || true
    fail "$1\$ $2"
  fi
  say "  took $((SECONDS - began)) s"
}

start_desk() {
  bare_create "$1"
  bare_add_checkout "$1"
  bare_boot "$1" bare-host.sh
  check "$1" '! command -v node npm curl && ! ls /var/lib/apt/lists/*Release 2>/dev/null'
}

check_owner() {
  check "$1" '! find ~ ! -user ann | head | grep .'
}

# The package must also build for a user who cannot use sudo.
build_package_alone() {
  start_desk alone
  mv "$WORK/alone/etc/sudoers.d/ann" "$WORK/sudoers"
  check alone 'cd shoal && infra/package.sh'
  mv "$WORK/sudoers" "$WORK/alone/etc/sudoers.d/ann"
  # The tests of virtual machines refuse this name once they have all that they need.
  check alone 'cd shoal && rm -r node_modules'
  check alone 'cd shoal && ! sudo infra/node-release.sh bundled npm run e2e:vm -- none'
  grep --quiet '^no suite none' "$WORK/output" || fail 'npm run e2e:vm did not reach its tests'
  check_owner alone
  bare_remove alone
}

start_nodes() {
  local name
  "$ROOT/infra/images/whoami.sh" "$WORK/images" >/dev/null
  for name in first second; do
    bare_create "$name"
    cp "$WORK"/desk/home/ann/shoal/dist/shoal_*.deb "$WORK/images/whoami-1.tar" "$WORK/$name/home/ann"
    bare_give "$name"
    bare_boot "$name" systemd-host.sh
  done
  ip link add eth0 netns "${BARE_INITS[first]}" type veth peer eth0 netns "${BARE_INITS[second]}"
  for name in first second; do
    nsenter --target "${BARE_INITS[$name]}" --net \
      sh -ec "ip address add ${ADDRESSES[$name]}/24 dev eth0; ip link set eth0 up"
  done
}

# on_node NAME COMMAND
on_node() {
  [[ -n ${BARE_INITS[first]:-} ]] || start_nodes
  case $2 in
  *'apt install'*)
    check "$1" "$2" --online
    # A rented machine has WireGuard in its kernel, but this one may not.
    check "$1" 'sudo apt install wireguard-go' --online
    check "$1" 'sudo shoal image load --input whoami-1.tar && sudo shoal image tag whoami:1 nginx'
    ;;
  *'swarm init'*)
    check "$1" "$2"
    JOIN=$(grep --only-matching 'shoal swarm join .*' "$WORK/output")
    ;;
  *'swarm join'*) check "$1" "${2%%shoal swarm join*}$JOIN" ;;
  curl*)
    check "$1" "$2"
    grep --quiet '^version: 1$' "$WORK/output" || fail "$2 did not get the answer of the service"
    ;;
  *) check "$1" "$2" ;;
  esac
}

follow_readme() {
  local lines line
  mapfile -t lines < <(readme_commands)
  start_desk desk
  for line in "${lines[@]}"; do
    if [[ -n $SKIP && $line == *"$SKIP"* ]]; then
      say "skipped: $line"
    elif [[ $line =~ ^(first|second)\$\ +(.*) ]]; then
      on_node "${BASH_REMATCH[1]}" "${BASH_REMATCH[2]}"
    else
      check desk "cd shoal && $line"
      [[ $line != *demo.sh ]] || check desk 'cd shoal && sudo infra/lab/lab down'
      check_owner desk
    fi
  done
  check first 'test "$(sudo shoal node ls --format "{{.Status}}" | grep -c Ready)" = 2'
}

conclude() {
  local status=$? name
  ((status == 0 || FAILED > 0)) || fail 'the test has ended early, see above'
  if ((FAILED > 0)); then
    mkdir -p "$LOGS"
    cp --recursive "$WORK"/desk/tmp/shoal-e2e-logs/. "$LOGS" 2>/dev/null || true
    for name in first second; do
      [[ -z ${BARE_INITS[$name]:-} ]] || bare_run "$name" 'sudo journalctl' >"$LOGS/$name.log" || true
    done
    say "The logs are in $LOGS"
  fi
  for name in alone desk first second; do bare_remove "$name"; done
  rm -rf --one-file-system -- "$WORK"
  say "$PASSED passed, $FAILED failed"
}

[[ $# == 0 || ($# == 2 && $1 == --skip) ]] || die "usage: $0 [--skip TEXT]"
[[ $EUID -eq 0 ]] || die "namespaces and containers need root: sudo $0"
SKIP=${2:-}
ensure_packages
npm_export_settings
rm -rf -- "$LOGS"
# Not in /tmp, which may be in memory.
WORK=$(mktemp -d /var/tmp/shoal-readme-XXXXXX)
trap conclude EXIT
bare_ensure_base
build_package_alone
follow_readme
((FAILED == 0))
