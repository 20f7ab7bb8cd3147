#!/usr/bin/env bash
# Runs a command with current Docker clients first on the PATH: docker, its Compose and buildx
# plugins, and Traefik. Distributions have older ones, so they come from conda-forge, once.
set -euo pipefail

BUILDX_RELEASE=0.34
PACKAGES=(docker-cli=29 docker-compose=5 "docker-buildx=$BUILDX_RELEASE" traefik=3)
DIRECTORY=${XDG_CACHE_HOME:-$HOME/.cache}/shoal/clients

# The buildx of conda-forge reports no version, and Compose refuses such a plugin.
write_buildx_wrapper() {
  cat >"$1" <<EOF
#!/bin/sh
if [ "\$1" = docker-cli-plugin-metadata ]; then
  "$DIRECTORY/bin/docker-buildx" "\$@" | sed 's/v0.0.0+unknown/v$BUILDX_RELEASE.0/'
else
  exec "$DIRECTORY/bin/docker-buildx" "\$@"
fi
EOF
  chmod 755 "$1"
}

install_clients() {
  command -v micromamba >/dev/null || {
    echo 'the current Docker clients come from conda-forge: install micromamba to fetch them' >&2
    exit 1
  }
  rm -rf -- "$DIRECTORY"
  micromamba create --quiet --yes --prefix "$DIRECTORY" --override-channels --channel conda-forge \
    "${PACKAGES[@]}" >&2
  mkdir -p "$DIRECTORY/config/cli-plugins"
  ln -s "$DIRECTORY/bin/docker-compose" "$DIRECTORY/config/cli-plugins/"
  write_buildx_wrapper "$DIRECTORY/config/cli-plugins/docker-buildx"
  # The mark is written last, so that an interrupted download is repeated.
  echo "${PACKAGES[*]}" >"$DIRECTORY/complete"
}

if (($# == 0)); then
  printf 'usage: %s COMMAND ...    for example: docker compose version\n' "${0##*/}" >&2
  exit 2
fi
[[ -e $DIRECTORY/complete && $(<"$DIRECTORY/complete") == "${PACKAGES[*]}" ]] || install_clients
DOCKER_CONFIG=$DIRECTORY/config PATH=$DIRECTORY/bin:$PATH exec "$@"
