#!/usr/bin/env bash
# `npm run e2e:apps [-- STORY...]`: installs what is missing, builds the images, and runs the stories
# of the examples, with cgroup v2.
# With --soak, it runs the soak test instead.
# shellcheck source-path=SCRIPTDIR/../../../infra
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin
ROOT=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../../..")
cd "$ROOT"
source "$ROOT/infra/packages.sh"
source "$ROOT/infra/node.sh"

ensure_packages
ensure_test_packages
ensure_build_packages
ensure_story_packages
ensure_node
ensure_node_modules
use_test_programs
trap return_checkout EXIT
for recipe in test/e2e/apps/images/*/; do
  test/e2e/apps/images/build.sh "$(basename "$recipe")"
done
stories=("${@:-}")
run=(test/e2e/support/on-cgroup2.sh npm run --silent e2e -- --jobs 2 "${stories[@]/#/apps/stories/}")
[[ ${1:-} != --soak ]] || run=(node --conditions=source test/soak/main.ts "${@:2}")
"${run[@]}"
