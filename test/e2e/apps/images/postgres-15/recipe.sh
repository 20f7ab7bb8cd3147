# shellcheck shell=bash disable=SC2034
# The image of the example `postgres-ha` of 0.5.0.
TAG=postgres-ha:15
PACKAGES=(postgresql-15 patroni python3-etcd etcd-server etcd-client bash)
CONFIG='{"User": "postgres", "Env": ["PATH=/usr/lib/postgresql/15/bin:'$PATH_IN_IMAGE'"]}'

finish() {
  add_user postgres 999 data
  mkdir -p usr/local
  git -c safe.directory="$ROOT" -C "$ROOT" archive d7334cbb:examples/postgres-ha/image bin |
    tar --extract --directory usr/local
  chroot . python3 -m compileall -q /usr/lib/python3{,.11}
  # The compiler for queries is a third of the image.
  rm -rf usr/lib/*/lib{LLVM,z3}* usr/lib/postgresql/15/lib/{bitcode,llvmjit*}
}
