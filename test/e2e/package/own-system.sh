#!/usr/bin/env bash
# Lets a package be installed on a lab host as on a machine of its own. Runs on the host; all mounts
# end with it, and the machine's files never change.
#   own-system.sh mount DATA    writable copies of the system folders, DATA as /var/lib/shoal, no
#                               checkout
#   own-system.sh purge         purges the package shoal, and ends only processes of this host
set -euo pipefail
ROOT=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../../..")
# Memory of the host.
LAYERS=/run/own-system

mount_copy() {
  local upper=$LAYERS$1/upper work=$LAYERS$1/work
  mkdir -p "$upper" "$work"
  # The lab has mounted these files over those of the machine.
  [[ $1 != /etc ]] || cp --dereference /etc/{hostname,hosts,resolv.conf} "$upper"
  mount -t overlay overlay "$1" -o "lowerdir=$1,upperdir=$upper,workdir=$work"
}

# Only the scripts of the lab, which start the daemon, and this one stay.
hide_checkout() {
  local folder folders='infra/lab test/e2e/package'
  for folder in $folders; do
    mkdir -p "$LAYERS/$folder"
    mount --bind "$ROOT/$folder" "$LAYERS/$folder"
  done
  mount -t tmpfs -o mode=755 tmpfs "$ROOT"
  for folder in $folders; do
    mkdir -p "$ROOT/$folder"
    mount --bind "$LAYERS/$folder" "$ROOT/$folder"
  done
}

mount_all() {
  local folder
  for folder in /usr /etc /var/lib /var/cache /var/log; do mount_copy "$folder"; done
  mkdir -p /var/lib/shoal
  mount --bind "$1" /var/lib/shoal
  hide_checkout
}

# Purging kills what is in the cgroup /shoal, which on this machine may belong to another
# installation. So collect the processes of this host in a cgroup, and show it at that path.
purge() {
  local host hierarchy=/sys/fs/cgroup process
  host=$(sed -n 's|^[^:]*:[^:]*:\(/shoal-lab.*\)/system$|\1|p' /proc/1/cgroup | head -n 1)
  [[ -n $host ]]
  [[ ! -d $hierarchy/pids ]] || hierarchy+=/pids
  mkdir "$hierarchy$host/purged" "$LAYERS/cgroup"
  for process in /proc/[0-9]*; do
    process=${process#/proc/}
    ((process == 1 || process == $$)) ||
      { echo "$process" >"$hierarchy$host/purged/cgroup.procs"; } 2>/dev/null || true
  done
  mount --bind "$hierarchy$host/purged" "$LAYERS/cgroup"
  mount -t tmpfs tmpfs /sys/fs/cgroup
  mkdir /sys/fs/cgroup/shoal
  mount --bind "$LAYERS/cgroup" /sys/fs/cgroup/shoal
  dpkg --no-triggers --purge shoal
  umount /sys/fs/cgroup/shoal /sys/fs/cgroup
}

case $1 in
mount) mount_all "$2" ;;
purge) purge ;;
esac
