#!/usr/bin/env bash
# bare-host.sh ROOT: runs the Debian system in the folder ROOT as a host that can run labs. It has its
# own processes, mounts and cgroups, so its labs do not meet those of the machine. It shares the
# machine's network, to reach apt and npm, and therefore has no systemd. Runs until it is killed.
# shellcheck source-path=SCRIPTDIR/../../infra
set -euo pipefail
ROOT=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../..")
source "$ROOT/infra/lab/cgroups.sh"
source "$ROOT/infra/lab/common.sh"

CGROUP=/shoal-bare-$$
# As much processor time as the hosts of one lab.
CGROUP_WEIGHT_FACTOR=5

# Inside the new namespaces.
boot() {
  local root=$1 path kind options
  mount --bind "$root" "$root"
  mount -t proc proc "$root/proc"
  mount -t sysfs sysfs "$root/sys"
  mount --rbind /dev "$root/dev"
  mount -t tmpfs tmpfs "$root/dev/shm"
  mount -t tmpfs -o mode=755 tmpfs "$root/run"
  mkdir -m 1777 "$root/run/lock"
  [[ -e /sys/fs/cgroup/cgroup.controllers ]] || mount -t tmpfs tmpfs "$root/sys/fs/cgroup"
  while read -r path kind options; do
    mkdir -p "$root$path"
    [[ $kind == cgroup ]] || options=rw
    mount -t "$kind" -o "$options" cgroup "$root$path"
  done < <(cgroup_hierarchies)
  cd "$root"
  pivot_root . mnt
  hash -r
  umount --lazy /mnt
  # With v2, a cgroup that has processes cannot hand down its controllers.
  if [[ -e /sys/fs/cgroup/cgroup.controllers ]]; then
    mkdir /sys/fs/cgroup/init
    echo "$BASHPID" >/sys/fs/cgroup/init/cgroup.procs
  fi
  mount --make-rshared /
  hostname "$(</etc/hostname)"
  : >/run/booted
  while :; do
    sleep infinity &
    wait || true
  done
}

# Moves this process into a new cgroup of each hierarchy.
join_cgroups() {
  local path file
  while read -r path _; do
    [[ $path != /sys/fs/cgroup ]] || cgroup_delegate "$path"
    mkdir "$path$CGROUP"
    for file in cpuset.cpus cpuset.mems; do
      [[ ! -e $path/$file ]] || cat "$path/$file" >"$path$CGROUP/$file"
    done
    cgroup_weigh "$path$CGROUP" "$CGROUP_WEIGHT_FACTOR"
    echo "$BASHPID" >"$path$CGROUP/cgroup.procs"
  done < <(cgroup_hierarchies)
}

main() {
  local root host init
  root=$(realpath "$1")
  trap 'cgroup_remove "$CGROUP"' EXIT
  # The process that waits for the host stays outside of its cgroups.
  unshare --pid --mount --uts --ipc --fork --kill-child "$0" --join "$root" "$CGROUP" &
  host=$!
  until init=$(<"/proc/$host/task/$host/children") && [[ -e /proc/${init% }/root/run/booted ]]; do
    sleep 0.1
  done
  echo "a shell on the host: nsenter --target ${init% } --all --root --wd bash -l"
  wait "$host"
}

case ${1:?usage: bare-host.sh ROOT} in
--join)
  CGROUP=$3
  join_cgroups
  exec unshare --cgroup "$0" --boot "$2"
  ;;
--boot) boot "$2" ;;
*) main "$1" ;;
esac
