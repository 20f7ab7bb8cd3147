#!/bin/sh
# Builds dist/ when npm packs this folder: for `npm pack`, and when a user installs from git. npm
# also runs this script after `npm ci` in a checkout, which must stay fast. Only when it packs does
# npm set npm_package_resolved.
set -e
# Tests write their bundles there. If a test that runs as root made it, the others could not.
[ ! -d node_modules ] || mkdir -p node_modules/.cache
[ -n "${npm_package_resolved:-}" ] || exit 0

# `npm install --global` from git starts a second npm to install the development packages. Up to
# version 11 that npm inherits --global (npm issue 8440): it installs no packages, and replaces the
# folder into which the first npm will unpack the package by a link to this temporary folder. Undo
# that, and install the packages when the first npm runs this script.
if [ -n "${_PACOTE_NO_PREPARE_:-}" ]; then
  target=$(npm root --global)/shoal
  [ ! -L "$target" ] || { rm "$target" && mkdir "$target"; }
  exit 0
fi
[ -e node_modules/esbuild ] || (
  unset npm_config_global npm_config_location npm_config_prefix npm_config_local_prefix
  npm ci --include=dev --ignore-scripts --no-audit --no-fund
)
node infra/bundle.ts --all-architectures
