# shellcheck shell=bash disable=SC2034
# Debian 12 has no Gitea, so the program is that of conda-forge.
TAG=gitea/gitea:1-rootless
PACKAGES=(git bash)
CONFIG='{
  "Entrypoint": ["docker-entrypoint.sh"], "Cmd": ["gitea", "web"], "User": "git",
  "Env": ["PATH='$PATH_IN_IMAGE'", "GITEA_WORK_DIR=/var/lib/gitea", "HOME=/var/lib/gitea"],
  "ExposedPorts": {"3000/tcp": {}}
}'

finish() {
  add_user git 1000 var/lib/gitea
  install "$("$ROOT/infra/tools.sh" git sh -c 'command -v gitea')" usr/local/bin/
}
