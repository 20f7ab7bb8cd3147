# shellcheck shell=bash disable=SC2034
# The base of the examples' Dockerfiles. A lab has no npm registry, so `npm install` links the
# libraries of Debian.
TAG=node:26-slim
PACKAGES=(nodejs node-pg node-ws)
CONFIG='{"Cmd": ["node"], "Env": ["PATH='$PATH_IN_IMAGE'"]}'

finish() {
  add_user node 1000 home/node
  mkdir -p usr/local/{bin,lib/node_modules}
  find usr -type d -regex '.*/nodejs/\(pg\|ws\)' -exec ln -s /{} usr/local/lib/node_modules/ \;
  printf '#!/bin/sh\ncp -a /usr/local/lib/node_modules .\n' >usr/local/bin/npm
  chmod 755 usr/local/bin/npm
}
