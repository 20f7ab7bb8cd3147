#!/usr/bin/env bash
# Runs a command with another release of Node.js first on the PATH, and fetches that release once.
# It comes from conda-forge if micromamba is installed, and otherwise from the npm package
# node-linux-ARCH. The release `bundled` is the program in the Debian package. The machine needs
# no Node.js of its own.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
ROOT=$(realpath "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/..")
# shellcheck source=node.sh
source "$ROOT/infra/node.sh"

CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/shoal

fetch_from_conda() {
  command -v micromamba >/dev/null &&
    micromamba create --quiet --yes --prefix "$2" --override-channels --channel conda-forge "nodejs=$1"
}

fetch_from_npm() {
  local name
  name=node-linux-$(node --print process.arch)
  npm install --silent --no-audit --no-fund --ignore-scripts --prefix "$2" "$name@$1" &&
    mkdir -p "$2/bin" &&
    ln -sf "../node_modules/$name/bin/node" "$2/bin/node"
}

if (($# < 2)) || [[ ! $1 =~ ^(bundled|[0-9]+(\.[0-9]+){0,2})$ ]]; then
  printf 'usage: %s RELEASE|bundled COMMAND ...    for example: 26.0 npm test\n' "${0##*/}" >&2
  exit 2
fi
release=$1
shift
if [[ $release == bundled ]]; then
  use_pinned_node
  exec "$@"
fi
ensure_node
use_pinned_npm
directory=$CACHE/node-$release
sources=(conda npm)
# The mark is written last, so that an interrupted download is repeated. With the lock, a second
# command waits for the download of the first.
if [[ ! -e $directory/complete ]]; then
  mkdir -p "$CACHE"
  {
    flock 9
    for from in "${sources[@]}"; do
      [[ ! -e $directory/complete ]] || break
      rm -rf -- "$directory"
      if "fetch_from_$from" "$release" "$directory" >&2; then touch "$directory/complete"; fi
    done
  } 9>"$directory.lock"
fi
[[ -e $directory/complete ]] || {
  printf 'Node.js %s could not be fetched (tried: %s): see above\n' "$release" "${sources[*]}" >&2
  exit 1
}
PATH=$directory/bin:$PATH exec "$@"
