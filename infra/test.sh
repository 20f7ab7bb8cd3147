#!/usr/bin/env bash
# infra/test.sh [--full] [PART...]: installs the required packages and runs the checks and tests.
# Works on a fresh clone and can be repeated. Only --full runs the slow unit tests, the long
# end-to-end tests and many seeds. No test gets a second try. The summary names what has failed and
# what was skipped. On a clean commit, --full resumes: it leaves out what has passed on that commit.
# Without a PART, it runs all of them:
#   checks          generated code, types, lint, format and style
#   unit            unit tests
#   simulator       consensus, the whole cluster, and combinations of settings
#   e2e             end-to-end tests with real containers; e2e:2/4 is the second of four shards
#   compatibility   Docker Swarm's transcripts, crun, cgroup v2, and other releases of Node.js
#   stories         the examples with real applications; needs --full
#   debian-testing  hosts with Debian testing; needs --full
#   readme          the README on a bare Debian; needs --full
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin
INFRA_DIR=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
ROOT=$(realpath "$INFRA_DIR/..")
# shellcheck source=lab/common.sh
source "$INFRA_DIR/lab/common.sh"
# shellcheck source=lab/system.sh
source "$INFRA_DIR/lab/system.sh"
# shellcheck source=lab/engine.sh
source "$INFRA_DIR/lab/engine.sh"
# shellcheck source=packages.sh
source "$INFRA_DIR/packages.sh"
# shellcheck source=node.sh
source "$INFRA_DIR/node.sh"
# shellcheck source=build.sh
source "$INFRA_DIR/build.sh"
# shellcheck source=test-record.sh
source "$INFRA_DIR/test-record.sh"
# shellcheck source=test-parts.sh
source "$INFRA_DIR/test-parts.sh"

USAGE="usage: $0 [--full] [PART...]
parts: checks, unit, simulator, e2e or one e2e:K/N, compatibility
after --full also: stories, debian-testing, readme"
IS_FULL='' SHARD=()
declare -A WANTED=()
KNOWN='checks|unit|simulator|e2e(:[0-9]+/[0-9]+)?|compatibility'
if [[ ${1:-} == --full ]]; then
  IS_FULL=true KNOWN+='|stories|debian-testing|readme'
  shift
fi
for part; do
  [[ $part =~ ^($KNOWN)$ && -z ${WANTED[${part%:*}]:-} ]] || die "$USAGE"
  WANTED[${part%:*}]=true
  [[ $part != e2e:* ]] || SHARD=(--shard "${part#*:}")
done

# wants PART: whether this run includes the part.
wants() { [[ $1 =~ ^($KNOWN)$ && (${#WANTED[@]} -eq 0 || -n ${WANTED[$1]:-}) ]]; }

# The seeds are fixed, so that a faster machine runs the same ones. With --cover, the cluster gets
# more, until each required situation has occurred.
if [[ -z $IS_FULL ]]; then
  E2E=(--short) RUNTIME=runtime/features TRANSCRIPTS=(services stacks updates)
  CONSENSUS=(--seeds 20) CLUSTER=(--seeds 10) COMBINATIONS=(--seeds 10)
else
  E2E=() RUNTIME=runtime TRANSCRIPTS=()
  CONSENSUS=(--seeds 100) CLUSTER=(--seeds 10 --cover) COMBINATIONS=()
fi
# A full run loses at most one of these shards when it is interrupted.
UNIT_SHARDS=4
# The oldest supported release of Node.js, and that of the Debian package.
NODE_RELEASES=("$NODE_MAJOR_MIN.0" bundled)

check_sources() {
  step 'generated code matches the .proto files'
  npm run --silent gen -- --check || return
  step 'types, lint, format, style'
  npm run --silent check
}

# The simulator uses no real time, so it runs at a low priority beside all other tests, and takes
# the processor time that they leave.
simulate() { nice -n 10 npm run --silent sim -- "$@"; }

fetch_node_releases() {
  local release
  for release in "${NODE_RELEASES[@]}"; do
    infra/node-release.sh "$release" node --version || return
  done
}

# Only Debian 13 has a crun that runs WebAssembly.
with_crun() {
  if system_ensure debian13; then
    test/e2e/support/with-crun.sh "$@"
  else
    say 'skipped: Debian 13 could not be built, so crun and WebAssembly are not tested'
  fi
}

checks_and_unit_tests() {
  local checks='generated code, types, lint, format and style' failed=0
  if wants checks; then start_part "$checks" check_sources; fi
  if wants unit; then unit_tests || failed=1; fi
  if wants checks; then follow_part "$checks" || failed=1; fi
  return "$failed"
}

# run_part TITLE COMMAND...
run_part() {
  start_part "$@"
  follow_part "$1"
}

unit_tests() {
  local number shard failed=0
  if [[ -z $IS_FULL ]]; then
    run_part 'unit tests' npm test --silent
    return
  fi
  for number in $(seq "$UNIT_SHARDS"); do
    shard=$number/$UNIT_SHARDS
    run_part "unit tests, shard $shard" npm test --silent -- --all --shard "$shard" || failed=1
  done
  return "$failed"
}

list_files() { npm run --silent e2e -- --list "$@"; }

# A full run makes a part of each file, so that it resumes there. It runs as many at a time as the
# runner would.
end_to_end_files() {
  local names
  if [[ -z $IS_FULL ]]; then
    run_part 'end-to-end tests' npm run --silent e2e -- --short "${SHARD[@]}"
    return
  fi
  names=$(list_files "${SHARD[@]}") || return
  run_files $(($(nproc) + 2)) 'end-to-end test' "$names" npm run --silent e2e --
}

# As in `npm run e2e:apps`, two run at a time.
stories() {
  local names
  names=$(list_files apps/stories/) || return
  run_files 2 story "${names//apps\/stories\//}" test/e2e/apps/start.sh
}

end_to_end_tests() {
  local fetch='download of other releases of Node.js' failed=0
  if wants compatibility; then start_part "$fetch" fetch_node_releases; fi
  if wants e2e; then end_to_end_files || failed=1; fi
  if wants compatibility; then
    finish_part "$fetch" || failed=1
    compatibility_tests || failed=1
  fi
  return "$failed"
}

compatibility_tests() {
  local v2='the runtime with cgroup v2 only' crun='crun and WebAssembly' failed=0 release trial
  local conformance='conformance with Docker Swarm'
  local e2e=(npm run --silent e2e --)
  start_part "$crun" with_crun "${e2e[@]}" "${E2E[@]}" apps/stories/wasm
  start_part "$conformance" npm run --silent conformance -- "${TRANSCRIPTS[@]}"
  start_part "$v2" test/e2e/support/on-cgroup2.sh "${e2e[@]}" "$RUNTIME"
  # One after the other, because the runs of a test file share the folder for its logs.
  for release in "${NODE_RELEASES[@]}"; do
    trial="a service with Node.js $release"
    run_part "$trial" infra/node-release.sh "$release" "${e2e[@]}" smoke || failed=1
  done
  follow_part "$v2" || failed=1
  follow_part "$crun" || failed=1
  follow_part "$conformance" || failed=1
  return "$failed"
}

# The handler of EXIT, so that the summary also follows a failure or Ctrl-C.
conclude() {
  local status=$?
  end_parts
  return_checkout
  if [[ -n $IS_FULL ]]; then
    explain_record "${#PARTS_RECORDED[@]}"
  else
    say 'Only --full runs the long and slow tests, more seeds, the stories, Debian testing and the README.'
  fi
  if ((status == 0 && IS_COMPLETE == 1)); then
    step "the tests passed in $SECONDS s"
  else
    ((IS_COMPLETE == 1)) || say 'The run has ended early, and has not started the other parts.'
    step "the tests FAILED after $SECONDS s"
  fi
}

run_parts() {
  local failed=0
  local consensus='simulator: raft, store and consensus under faults'
  local cluster='simulator: the whole cluster under faults'
  local copies='simulator: copies of stacks'
  local combinations='simulator: combinations of settings'
  local readme='the README on a bare Debian' testing='hosts with Debian testing'
  [[ -z $IS_FULL ]] || open_record
  if wants simulator; then
    start_part "$consensus" simulate --profile raft --profile store --profile consensus \
      "${CONSENSUS[@]}"
    start_part "$cluster" simulate --profile cluster "${CLUSTER[@]}" --no-shrink
    start_part "$copies" simulate --profile cluster --focus copies --seeds 5 --no-shrink
    start_part "$combinations" simulate --profile combinations "${COMBINATIONS[@]}"
  fi
  checks_and_unit_tests
  # Otherwise the test of the package builds again, which voids the code cache of all running labs.
  if wants e2e || wants compatibility || wants stories; then build_if_stale --all-architectures; fi
  end_to_end_tests || failed=1
  if wants simulator; then
    finish_part "$consensus" || failed=1
    finish_part "$cluster" || failed=1
    finish_part "$copies" || failed=1
    finish_part "$combinations" || failed=1
  fi
  if wants stories; then stories || failed=1; fi
  if wants debian-testing; then
    run_part "$testing" test/e2e/systems/debian-testing.sh || failed=1
  fi
  if wants readme; then run_part "$readme" test/package/readme.sh || failed=1; fi
  IS_COMPLETE=1
  return "$failed"
}

main() {
  [[ $EUID -eq 0 ]] || die "namespaces and containers need root: sudo $0"
  cd "$ROOT"
  ensure_packages
  ensure_test_packages
  ensure_build_packages
  ensure_node
  ensure_node_modules
  use_test_programs
  # For the takeover. The download may take longer than a test waits for its lab.
  if wants e2e; then engine_fetch; fi
  infra/clients.sh true || step 'tests with the current Docker clients will be skipped'
  infra/tools.sh storage true || step 'tests with rclone and SeaweedFS will be skipped'
  infra/tools.sh cosign true || step 'tests with cosign will be skipped'
  infra/tools.sh git true || step 'tests with Gitea, sops and age will be skipped'
  infra/tools.sh actionlint true || step 'the test of the workflows will be skipped'
  if [[ -n $IS_FULL ]] && wants e2e; then
    ensure_ansible_packages
    infra/tools.sh terraform true || step 'tests with OpenTofu will be skipped'
  fi
  # Two stories that start together must not both call apt.
  if wants stories; then ensure_story_packages; fi
  IS_COMPLETE=0
  trap conclude EXIT
  run_parts
}

# test/package/ci-parts.test.ts sources this file, to see which commands each part starts.
[[ ${BASH_SOURCE[0]} != "$0" ]] || main
