#!/usr/bin/env bash
# shifted-daemon.sh FILE FLAG...: runs a host's shoald with a clock that a test can move while it
# runs. FILE has the offset in the words of libfaketime, such as +2h.
set -euo pipefail

# libfaketime names its shared memory by pid, and hosts have the same pids.
mount -t tmpfs tmpfs /dev/shm
library=$(faketime -m -f +0 printenv LD_PRELOAD)
# Only the daemon loads the library: containerd and runc must not inherit it.
LD_PRELOAD=$library FAKETIME_TIMESTAMP_FILE=$1 FAKETIME_CACHE_DURATION=1 \
  FAKETIME_DONT_FAKE_MONOTONIC=1 \
  exec node --import 'data:text/javascript,delete process.env.LD_PRELOAD' \
  dist/services/daemon/main.js "${@:2}"
