# shellcheck shell=bash disable=SC2034
# The result of the example's Dockerfile, which needs a registry.
TAG=postgres-ha:15
PACKAGES=(postgresql-15 patroni python3-etcd etcd-server etcd-client bash)
CONFIG='{"User": "postgres", "Env": ["PATH=/usr/lib/postgresql/15/bin:'$PATH_IN_IMAGE'"]}'
INPUTS+=("$ROOT/examples/postgres-ha/image")

finish() {
  add_user postgres 999 data
  install -D -t usr/local/bin "$ROOT"/examples/postgres-ha/image/bin/*
  chroot . python3 -m compileall -q /usr/lib/python3{,.11}
  # The compiler for queries is a third of the image.
  rm -rf usr/lib/*/lib{LLVM,z3}* usr/lib/postgresql/15/lib/{bitcode,llvmjit*}
}
