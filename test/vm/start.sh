#!/usr/bin/env bash
# `npm run e2e:vm [-- SUITE]`: installs what is missing, and runs main.ts.
# shellcheck source-path=SCRIPTDIR/../../infra
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin
ROOT=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../..")
cd "$ROOT"
source "$ROOT/infra/packages.sh"
source "$ROOT/infra/node.sh"

ensure_vm_packages
ensure_node
ensure_node_modules
use_test_programs
trap return_checkout EXIT
node --conditions=source --test-reporter=spec test/vm/main.ts "$@"
