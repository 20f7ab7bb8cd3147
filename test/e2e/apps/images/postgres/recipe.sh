# shellcheck shell=bash disable=SC2034
TAG=postgres:19
PACKAGES=(postgresql-15 gosu bash)
CONFIG='{
  "Entrypoint": ["docker-entrypoint.sh"], "Cmd": ["postgres"], "StopSignal": "SIGINT",
  "Env": ["PATH=/usr/lib/postgresql/15/bin:'$PATH_IN_IMAGE'",
    "PGDATA=/var/lib/postgresql/19/docker"],
  "ExposedPorts": {"5432/tcp": {}}, "Volumes": {"/var/lib/postgresql": {}}
}'

finish() {
  add_user postgres 999 var/lib/postgresql run/postgresql
  chmod 1777 var/lib/postgresql
  # The compiler for queries is more than half of the image.
  rm -rf usr/lib/*/lib{LLVM,z3}* usr/lib/postgresql/15/lib/{bitcode,llvmjit*}
  printf "listen_addresses = '*'\njit = off\n" >>usr/share/postgresql/15/postgresql.conf.sample
}
