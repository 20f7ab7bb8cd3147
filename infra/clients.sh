#!/usr/bin/env bash
# Runs a command with current Docker clients first on the PATH: docker, its Compose and buildx
# plugins, Traefik and oauth2-proxy. Distributions have older ones or none, so they come from
# conda-forge, once.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
# shellcheck source=conda.sh
source "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/conda.sh"

BUILDX_RELEASE=0.34
PACKAGES=(docker-cli=29 docker-compose=5 "docker-buildx=$BUILDX_RELEASE" traefik=3 oauth2-proxy=7)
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

link_plugins() {
  mkdir -p "$DIRECTORY/config/cli-plugins"
  ln -s "$DIRECTORY/bin/docker-compose" "$DIRECTORY/config/cli-plugins/"
  write_buildx_wrapper "$DIRECTORY/config/cli-plugins/docker-buildx"
}

if (($# == 0)); then
  printf 'usage: %s COMMAND ...    for example: docker compose version\n' "${0##*/}" >&2
  exit 2
fi
conda_ensure "$DIRECTORY" link_plugins "${PACKAGES[@]}"
DOCKER_CONFIG=$DIRECTORY/config PATH=$DIRECTORY/bin:$PATH exec "$@"
