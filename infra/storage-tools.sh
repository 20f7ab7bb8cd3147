#!/usr/bin/env bash
# Runs a command with rclone and SeaweedFS first on the PATH. Tests use them as a volume plugin and
# as servers for backups. Distributions have no SeaweedFS and an old rclone, so both come from
# conda-forge, once.
set -euo pipefail

PACKAGES=(rclone=1 seaweedfs=4)
DIRECTORY=${XDG_CACHE_HOME:-$HOME/.cache}/shoal/storage-tools

install_tools() {
  command -v micromamba >/dev/null || {
    echo 'rclone and SeaweedFS come from conda-forge: install micromamba to fetch them' >&2
    exit 1
  }
  rm -rf -- "$DIRECTORY"
  micromamba create --quiet --yes --prefix "$DIRECTORY" --override-channels --channel conda-forge \
    "${PACKAGES[@]}" >&2
  # The mark is written last, so that an interrupted download is repeated.
  echo "${PACKAGES[*]}" >"$DIRECTORY/complete"
}

if (($# == 0)); then
  printf 'usage: %s COMMAND ...    for example: rclone version\n' "${0##*/}" >&2
  exit 2
fi
[[ -e $DIRECTORY/complete && $(<"$DIRECTORY/complete") == "${PACKAGES[*]}" ]] || install_tools
PATH=$DIRECTORY/bin:$PATH exec "$@"
