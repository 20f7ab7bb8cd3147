#!/usr/bin/env bash
# Runs a command with rclone and SeaweedFS first on the PATH. Tests use them as a volume plugin and
# as servers for backups. Distributions have no SeaweedFS and an old rclone, so both come from
# conda-forge, once.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
# shellcheck source=conda.sh
source "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/conda.sh"

PACKAGES=(rclone=1 seaweedfs=4)
DIRECTORY=${XDG_CACHE_HOME:-$HOME/.cache}/shoal/storage-tools

if (($# == 0)); then
  printf 'usage: %s COMMAND ...    for example: rclone version\n' "${0##*/}" >&2
  exit 2
fi
conda_ensure "$DIRECTORY" true "${PACKAGES[@]}"
PATH=$DIRECTORY/bin:$PATH exec "$@"
