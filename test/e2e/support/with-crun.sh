#!/usr/bin/env bash
# with-crun.sh CMD...: runs CMD so that its labs have Debian 13, and crun as their default runtime.
# They see only cgroup v2, because crun refuses controllers in both versions.
set -euo pipefail
export SHOAL_LAB_RUNTIME=crun SHOAL_LAB_ROOT=debian13
exec "$(dirname "${BASH_SOURCE[0]}")/on-cgroup2.sh" "$@"
