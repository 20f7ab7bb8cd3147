# shellcheck shell=bash disable=SC2034
# The result of the example's Dockerfile, which needs a registry and npm.
TAG=shop:latest
PACKAGES=(nodejs node-pg node-ws)
CONFIG='{
  "Cmd": ["node", "server.js"], "User": "node", "WorkingDir": "/app",
  "Env": ["PATH='$PATH_IN_IMAGE'"]
}'
INPUTS+=("$ROOT/examples/shop/app")

finish() {
  add_user node 1000 home/node
  install -D -m 644 -t app "$ROOT"/examples/shop/app/*.{js,json}
  mkdir app/node_modules
  find usr -type d -regex '.*/nodejs/\(pg\|ws\)' -exec ln -s /{} app/node_modules/ \;
}
