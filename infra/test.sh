#!/usr/bin/env bash
# Installs the required packages and runs all checks and tests: types, lint, style, unit tests,
# simulator, and end-to-end tests with real containers. Works on a fresh clone and can be repeated.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin
INFRA_DIR=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
ROOT=$(realpath "$INFRA_DIR/..")
# shellcheck source=lab/common.sh
source "$INFRA_DIR/lab/common.sh"
# shellcheck source=packages.sh
source "$INFRA_DIR/packages.sh"
# shellcheck source=node.sh
source "$INFRA_DIR/node.sh"
# shellcheck source=build.sh
source "$INFRA_DIR/build.sh"

# The seeds are fixed, so that a faster machine runs the same ones. The cluster gets more, until each
# required situation has occurred; that takes about two minutes of CPU time.
CONSENSUS_SEEDS=100
CLUSTER_SEEDS=10
# The oldest and the newest supported release of Node.js.
NODE_RELEASES=("$NODE_MAJOR_MIN.$NODE_MINOR_MIN" 26)

check_sources() {
  step 'generated code matches the .proto files'
  npm run --silent gen -- --check || return
  step 'types, lint, format, style'
  npm run --silent check
}

simulate() {
  npm run --silent sim -- --profile raft --profile store --profile core --seeds "$CONSENSUS_SEEDS" &&
    npm run --silent sim -- --profile cluster --seeds "$CLUSTER_SEEDS" --cover --no-shrink
}

# Checks and unit tests mostly use one CPU, so the simulator runs in parallel. Its output is printed
# at the end.
checks_and_simulator() {
  local output simulator failed=0
  output=$(mktemp)
  simulate >"$output" 2>&1 &
  simulator=$!
  check_sources || failed=1
  step 'unit tests'
  npm test --silent -- --retry || failed=1
  step 'slow unit tests'
  npm run --silent test:slow -- --retry || failed=1
  step 'simulator: raft, store, core and the whole cluster under faults'
  wait "$simulator" || failed=1
  cat "$output"
  rm -f "$output"
  return "$failed"
}

main() {
  [[ $EUID -eq 0 ]] || die "namespaces and containers need root: sudo env \"PATH=\$PATH\" $0"
  local began=$SECONDS release
  cd "$ROOT"
  require_node
  ensure_packages
  ensure_test_packages
  ensure_build_packages
  ensure_node_modules
  infra/clients.sh true || step 'tests with the current Docker clients will be skipped'
  checks_and_simulator
  step "checks, unit tests and simulator passed after $((SECONDS - began)) s"
  build_if_stale
  step 'end-to-end tests: real containers on hosts of one kernel'
  npm run --silent e2e
  step 'end-to-end tests of the runtime with cgroup v2 only'
  test/e2e/support/on-cgroup2.sh npm run --silent e2e -- runtime
  for release in "${NODE_RELEASES[@]}"; do
    step "service, exec, logs and port with Node.js $release"
    infra/node-release.sh "$release" npm run --silent e2e -- smoke
  done
  step "all tests passed in $((SECONDS - began)) s"
}

main "$@"
