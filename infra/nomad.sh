#!/usr/bin/env bash
# Prints the path of Nomad, a peer of the benchmarks. Debian has no package of it, so unless it is
# on the PATH, it comes from conda-forge, once.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
# shellcheck source=conda.sh
source "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/conda.sh"

DIRECTORY=${XDG_CACHE_HOME:-$HOME/.cache}/shoal/nomad

command -v nomad && exit
conda_ensure "$DIRECTORY" true nomad=1.11
printf '%s\n' "$DIRECTORY/bin/nomad"
