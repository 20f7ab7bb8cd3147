# shellcheck shell=bash disable=SC2034
# A base for Dockerfiles that install packages. Its apt uses this machine's mirror.
TAG=debian:13-slim
CONFIG='{"Cmd": ["bash"], "Env": ["PATH='$PATH_IN_IMAGE'"]}'

unpack() {
  local mirror
  mirror=$(debian_mirror)
  apt_settings >apt.conf
  printf '%s\n' force-unsafe-io path-exclude=/usr/share/{doc,info,'locale/*','man/*'}/'*' >dpkg.conf
  # In its own mount namespace, so that a killed build leaves no mounts in the cache.
  unshare --mount --propagation private mmdebstrap --quiet --variant=minbase \
    --aptopt="$PWD/apt.conf" --dpkgopt="$PWD/dpkg.conf" trixie root ${mirror:+"$mirror"}
}

finish() {
  rm -rf dev/*
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin usr/sbin/policy-rc.d
}
