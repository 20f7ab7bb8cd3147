#!/usr/bin/env bash
# with-crun.sh CMD...: runs CMD so that its labs have Debian 13, whose nodes choose crun.
# They see only cgroup v2, because a node with cgroup v1 keeps runc.
set -euo pipefail
export SHOAL_LAB_ROOT=debian13
exec "$(dirname "${BASH_SOURCE[0]}")/on-cgroup2.sh" "$@"
