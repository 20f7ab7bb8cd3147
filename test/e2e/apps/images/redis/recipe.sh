# shellcheck shell=bash disable=SC2034
TAG=redis:7.2
PACKAGES=(redis-server bash dash coreutils grep libc-bin)
CONFIG='{
  "Cmd": ["redis-server"], "Env": ["PATH='$PATH_IN_IMAGE'"], "WorkingDir": "/data",
  "ExposedPorts": {"6379/tcp": {}}, "Volumes": {"/data": {}}
}'

finish() {
  add_user redis 999 data
}
