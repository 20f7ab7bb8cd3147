#!/usr/bin/env bash
# Runs containers under the AppArmor of this machine. It needs root, and no Docker Engine may run,
# because the tests replace the loaded profile docker-default.
# shellcheck source-path=SCRIPTDIR/../../../infra
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin
ROOT=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../../..")
cd "$ROOT"
source "$ROOT/infra/packages.sh"
source "$ROOT/infra/node.sh"

ensure_packages
ensure_node
ensure_node_modules
use_test_programs
trap return_checkout EXIT
npm run --silent e2e -- --jobs 1 systems/apparmor runtime/features
