#!/usr/bin/env bash
# Runs the tests that depend most on a host's programs with Debian testing and cgroup v2. Needs root.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
export SHOAL_LAB_ROOT=debian-testing
failed=0
run() { test/e2e/support/on-cgroup2.sh "$@" || failed=1; }

# Pulls and shared shims depend on details of containerd, which a new version may change. This comes
# first because it builds the system, which may take longer than a test waits for its lab.
run test/e2e/support/in-host.sh test/e2e/runtime/*.test.ts
# How HAProxy notices that a client has left differs between its versions.
run test/e2e/support/in-host.sh test/e2e/agent/edge-holds.test.ts
run npm run --silent e2e -- takeover systems/debian-testing
run npm run --silent e2e -- --short volumes/suite clients
exit "$failed"
