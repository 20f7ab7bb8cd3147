#!/usr/bin/env bash
# in-host.sh FILE...: runs test files that need no lab on a host of a new lab, so that they use the
# programs of SHOAL_LAB_ROOT. Needs root. The usual runner must not run there: it would take all
# other labs for dead.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
export SHOAL_LAB=${TMPDIR:-/tmp}/shoal-lab-in-$SHOAL_LAB_ROOT SHOALD=
trap 'infra/lab/lab down' EXIT
infra/lab/lab up --managers 1 --workers 0 --bare
failed=0
for file; do
  printf '==> %s\n' "$file"
  infra/lab/lab exec m1 -- node --conditions=source \
    --test-reporter=./test/support/summary-reporter.ts "$file" || failed=1
done
exit "$failed"
