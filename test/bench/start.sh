#!/usr/bin/env bash
# `npm run bench`: runs main.ts, and with it every measured daemon, on the Node.js of the Debian
# package. With --path-node, they run on the Node.js of the PATH.
set -euo pipefail
cd "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/../.."
command=(node --conditions=source test/bench/main.ts "$@")
for argument in "$@"; do
  [[ $argument != --path-node ]] || exec "${command[@]}"
done
exec infra/node-release.sh bundled "${command[@]}"
