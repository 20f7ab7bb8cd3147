#!/usr/bin/env bash
# Runs a command with cosign first on the PATH. The tests of signed images use it. Debian 12 has no
# cosign, so it comes from conda-forge, once.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
# shellcheck source=conda.sh
source "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/conda.sh"

DIRECTORY=${XDG_CACHE_HOME:-$HOME/.cache}/shoal/cosign

if (($# == 0)); then
  printf 'usage: %s COMMAND ...    for example: cosign version\n' "${0##*/}" >&2
  exit 2
fi
conda_ensure "$DIRECTORY" true cosign=3
PATH=$DIRECTORY/bin:$PATH exec "$@"
