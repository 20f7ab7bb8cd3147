#!/usr/bin/env bash
# with-debian-crun.sh [FILE...]: runs the runtime's tests with Debian 13's crun, on a host of a new
# lab. Needs root. The usual runner must not run there: it would take all other labs for dead.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
(($# > 0)) || set -- test/e2e/runtime/*.test.ts
export SHOAL_LAB=${TMPDIR:-/tmp}/shoal-lab-crun SHOALD=
lab() { test/e2e/support/with-crun.sh infra/lab/lab "$@"; }
trap 'lab down' EXIT
lab up --managers 1 --workers 0 --bare
# The host's system has no registry server.
lab exec m1 -- tee /usr/bin/docker-registry <"$(command -v docker-registry)" >/dev/null
lab exec m1 -- chmod +x /usr/bin/docker-registry
lab exec m1 -- node --conditions=source --import tsx --test --test-reporter=spec "$@"
