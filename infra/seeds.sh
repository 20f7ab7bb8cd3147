#!/usr/bin/env bash
# infra/seeds.sh [YYYY-MM-DD]: runs the simulator and the property tests with the seeds of a day, by
# default today. No two days share a seed, and the same day and commit repeat a failure.
set -euo pipefail
cd "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/.."

SEEDS_PER_DAY=1000
# A seed of the whole cluster takes much longer.
CLUSTER_SEEDS=200

day=${1:-$(date --utc +%F)}
if (($# > 1)) || [[ ! $day =~ ^2[0-9]{3}-[0-9]{2}-[0-9]{2}$ ]] ||
  ! seconds=$(date --utc --date "$day" +%s); then
  printf 'usage: %s [YYYY-MM-DD]\n' "${0##*/}" >&2
  exit 2
fi
days=$((seconds / 86400))
first=$((days * SEEDS_PER_DAY))
failed=0

run() {
  printf '==> %s\n' "$*"
  "$@" || failed=1
}

run npm run --silent sim -- --profile raft --profile store --profile consensus \
  --seed "$first" --seeds "$SEEDS_PER_DAY" --jobs "$(nproc)"
run npm run --silent sim -- --profile cluster --seed "$first" --seeds "$CLUSTER_SEEDS" \
  --jobs "$(nproc)"
run npm run --silent sim -- --profile combinations --seed "$first" --jobs "$(nproc)"
run npm run --silent sim -- --profile losses --seed "$first" --jobs "$(nproc)"
run npm run --silent sim -- --profile old-disks --seed "$first" --jobs "$(nproc)"
run npm test --silent -- --all --seed "$first"
((failed == 0)) || printf 'FAILED: repeat it with infra/seeds.sh %s\n' "$day" >&2
exit "$failed"
