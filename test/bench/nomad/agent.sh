#!/usr/bin/env bash
# agent.sh NOMAD FLAGS...: the daemon of a lab host that runs Nomad. The flags are the lab's for
# shoald. As in a swarm, the managers are servers, and every host can run tasks.
set -euo pipefail
nomad=$1
here=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
while (($# > 1)); do
  case $1 in
    --data-root) data=$2 ;;
    --swarm-default-advertise-addr) address=$2 ;;
  esac
  shift
done
flags=(-config "$here/agent.hcl" -data-dir "$data" -bind "$address")
if [[ $(hostname) == m* ]]; then
  flags+=(-server -bootstrap-expect 3)
fi

# A client that sees the machine's cgroups makes its own beside the lab's, and leaves them behind.
# shellcheck disable=SC2016 # expanded by the inner shell
exec unshare --mount --propagation private \
  sh -c 'umount --recursive --lazy /sys/fs/cgroup && exec "$@"' sh "$nomad" agent "${flags[@]}"
