#!/usr/bin/env bash
# infra/test.sh [--full]: installs the required packages and runs the checks and tests: types, lint,
# style, unit tests, simulator, and end-to-end tests with real containers. Works on a fresh clone and
# can be repeated. Only --full runs the slow unit tests, the long end-to-end tests and many seeds.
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

# The seeds are fixed, so that a faster machine runs the same ones. With --cover, the cluster gets
# more, until each required situation has occurred.
case $* in
  '') UNIT=() E2E=(--short) CONSENSUS=(--seeds 20) CLUSTER=(--seeds 10) ;;
  --full) UNIT=(--all) E2E=() CONSENSUS=(--seeds 100) CLUSTER=(--seeds 10 --cover) ;;
  *) die "usage: $0 [--full]" ;;
esac
IS_FULL=${1:+true}
# The oldest and the newest supported release of Node.js.
NODE_RELEASES=("$NODE_MAJOR_MIN.$NODE_MINOR_MIN" 26)

check_sources() {
  step 'generated code matches the .proto files'
  npm run --silent gen -- --check || return
  step 'types, lint, format, style'
  npm run --silent check
}

# The process and the output file of each background job, by its title.
declare -A JOB_PIDS=() JOB_OUTPUTS=()

# start_job TITLE COMMAND...: runs the command in the background, in its own process group.
start_job() {
  JOB_OUTPUTS[$1]=$(mktemp)
  set -m
  "${@:2}" </dev/null >"${JOB_OUTPUTS[$1]}" 2>&1 &
  set +m
  JOB_PIDS[$1]=$!
}

# finish_job TITLE: waits for the job, prints its output, and fails if the job has failed.
finish_job() {
  local status=0
  wait "${JOB_PIDS[$1]}" || status=$?
  unset 'JOB_PIDS[$1]'
  step "$1"
  cat "${JOB_OUTPUTS[$1]}"
  ((status == 0)) || step "FAILED: $1"
  return "$status"
}

stop_jobs() {
  local pid
  for pid in "${JOB_PIDS[@]}"; do kill -- "-$pid" 2>/dev/null || true; done
  rm -f "${JOB_OUTPUTS[@]}"
}

# The simulator uses no real time, so it runs at a low priority beside all other tests, and takes
# the processor time that they leave. Each release of Node.js gives the same runs, and the newest is
# the fastest.
simulate() {
  local -a newest=(infra/node-release.sh "${NODE_RELEASES[-1]}")
  "${newest[@]}" true || newest=()
  nice -n 10 "${newest[@]}" npm run --silent sim -- "$@"
}

fetch_node_releases() {
  local release
  for release in "${NODE_RELEASES[@]}"; do
    infra/node-release.sh "$release" node --version || return
  done
}

# One after the other, because the runs of a test file share the folder for its logs.
try_node_releases() {
  local release
  for release in "${NODE_RELEASES[@]}"; do
    step "Node.js $release"
    infra/node-release.sh "$release" npm run --silent e2e -- smoke || return
  done
}

checks_and_unit_tests() {
  local checks='checks of the sources' failed=0
  start_job "$checks" check_sources
  step 'unit tests'
  npm test --silent -- "${UNIT[@]}" || failed=1
  finish_job "$checks" || failed=1
  return "$failed"
}

end_to_end_tests() {
  local fetch='other releases of Node.js' failed=0
  local trial='service, exec, logs and port with other releases of Node.js'
  local runtime=runtime/features
  [[ -z $IS_FULL ]] || runtime=runtime
  start_job "$fetch" fetch_node_releases
  step 'end-to-end tests: real containers on hosts of one kernel'
  npm run --silent e2e -- "${E2E[@]}" || failed=1
  finish_job "$fetch" || failed=1
  start_job "$trial" try_node_releases
  step 'end-to-end tests of the runtime with cgroup v2 only'
  test/e2e/support/on-cgroup2.sh npm run --silent e2e -- "$runtime" || failed=1
  finish_job "$trial" || failed=1
  return "$failed"
}

main() {
  [[ $EUID -eq 0 ]] || die "namespaces and containers need root: sudo env \"PATH=\$PATH\" $0"
  local began=$SECONDS failed=0
  local consensus='simulator: raft, store and consensus under faults'
  local cluster='simulator: the whole cluster under faults'
  cd "$ROOT"
  require_node
  ensure_packages
  ensure_test_packages
  ensure_build_packages
  ensure_node_modules
  infra/clients.sh true || step 'tests with the current Docker clients will be skipped'
  infra/storage-tools.sh true || step 'tests with rclone and SeaweedFS will be skipped'
  infra/cosign.sh true || step 'tests with cosign will be skipped'
  trap stop_jobs EXIT
  start_job "$consensus" simulate --profile raft --profile store --profile consensus \
    "${CONSENSUS[@]}"
  start_job "$cluster" simulate --profile cluster "${CLUSTER[@]}" --no-shrink
  checks_and_unit_tests
  step "checks and unit tests passed after $((SECONDS - began)) s"
  build_if_stale
  end_to_end_tests || failed=1
  step "end-to-end tests ended after $((SECONDS - began)) s"
  finish_job "$consensus" || failed=1
  finish_job "$cluster" || failed=1
  ((failed == 0)) || die 'tests have failed, see above'
  [[ -n $IS_FULL ]] || step 'left for --full: slow unit tests, long end-to-end tests, more seeds'
  step "the tests passed in $((SECONDS - began)) s"
}

main "$@"
