#!/usr/bin/env bash
# daemon.sh OFFSET MAIN --data-root DIR FLAG...: runs a host's shoald as the archives need it.
# Stored files name absolute paths, so data, backups and cgroups get the same paths in every lab.
# OFFSET, in seconds with a sign, moves the daemon's clock.
set -euo pipefail
offset=$1 main=$2 data=$4

if [[ ! -e /run/data ]]; then
  mkdir -p /run/data /run/backups "$data/../../backups" "$data/../folders"
  mount --bind "$data" /run/data
  mount --bind "$data/../../backups" /run/backups
  # Folders of the node with data, which would not count as such below /run.
  mount --bind "$data/../folders" /var/local
  # libfaketime names its shared memory by pid, and hosts have the same pids.
  mount -t tmpfs tmpfs /dev/shm
  # A copy in /run could not be executed.
  : >/run/busybox
  mount --bind --read-only "$("$(dirname "$0")/../../../infra/fetch.sh" busybox)" /run/busybox
fi
# As under sudo. The stored containers were created with a higher limit.
ulimit -c 0
# The program faketime would stay as the parent, and take the lab's signals.
library=$(faketime -m -f +0 printenv LD_PRELOAD)
# Only the daemon loads the library: containerd and runc must not inherit it.
LD_PRELOAD=$library FAKETIME=$offset FAKETIME_DONT_FAKE_MONOTONIC=1 \
  exec node --import 'data:text/javascript,delete process.env.LD_PRELOAD' \
  "$main" --data-root /run/data "${@:5}" --cgroup-parent "/shoal-upgrade/$HOSTNAME"
