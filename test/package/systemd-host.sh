#!/usr/bin/env bash
# systemd-host.sh ROOT: boots systemd as the first process of a host in namespaces, to try packages
# and units on it. ROOT is a folder with a Debian system, for example from
#   debootstrap --variant=minbase --include=systemd-sysv,dbus,containerd,runc,nftables,iproute2,\
#     procps,ca-certificates bookworm ROOT
# Runs until the host is shut down or this script is killed. The host has cgroup v2 and no network
# but loopback. Nothing outside of ROOT changes.
set -euo pipefail

# Inside the new namespaces: mounts what systemd expects of a container, and becomes systemd.
boot() {
  local root=$1 device
  mount --bind "$root" "$root"
  mount -t proc proc "$root/proc"
  # Settings of the kernel belong to the machine, except those of the network.
  mount --bind "$root/proc/sys" "$root/proc/sys"
  mount -o remount,bind,ro "$root/proc/sys"
  mount --bind /proc/sys/net "$root/proc/sys/net"
  mount -t sysfs sysfs "$root/sys"
  mount -t cgroup2 none "$root/sys/fs/cgroup"
  mount -o remount,bind,ro "$root/sys"
  mount -t tmpfs -o mode=755 tmpfs "$root/run"
  mount -t tmpfs -o mode=755 tmpfs "$root/dev"
  mkdir "$root/dev/net" "$root/dev/pts" "$root/dev/shm"
  mount -t devpts -o newinstance,ptmxmode=0666,mode=620 devpts "$root/dev/pts"
  for device in null zero full random urandom tty net/tun; do
    : >"$root/dev/$device"
    mount --bind "/dev/$device" "$root/dev/$device"
  done
  ln -s pts/ptmx "$root/dev/ptmx"
  ln -s /proc/self/fd "$root/dev/fd"
  mkdir -p "$root/mnt"
  cd "$root"
  pivot_root . mnt
  umount --lazy /mnt
  exec env -i container=lab PATH=/usr/sbin:/usr/bin:/sbin:/bin \
    setpriv --bounding-set -sys_time,-sys_module,-syslog \
    /lib/systemd/systemd systemd.unified_cgroup_hierarchy=1
}

clean_up() {
  [[ ! -d /proc/$HOST ]] || kill -KILL "$HOST"
  wait "$HOST" || true
  # The processes of the host end a moment later.
  for _ in {1..200}; do
    ! find "$CGROUP" -depth -type d -exec rmdir {} + 2>/dev/null || return 0
    sleep 0.1
  done
  echo "the cgroup $CGROUP still has processes" >&2
}

main() {
  local root init
  root=$(realpath "$1")
  CGROUP=$(findmnt --noheadings --output TARGET --types cgroup2 | head -n 1)/systemd-host-$$
  mkdir "$CGROUP"
  (
    echo "$BASHPID" >"$CGROUP/cgroup.procs"
    exec unshare --cgroup --net --pid --mount --uts --ipc --fork --kill-child --mount-proc \
      "$0" --boot "$root"
  ) &
  HOST=$!
  trap clean_up EXIT
  until init=$(<"/proc/$HOST/task/$HOST/children") && [[ -n $init ]]; do sleep 0.1; done
  echo "a shell on the host: nsenter --target ${init% } --all --root --wd env -i TERM=$TERM bash -l"
  wait "$HOST"
}

if [[ ${1:-} == --boot ]]; then boot "$2"; else main "${1:?usage: systemd-host.sh ROOT}"; fi
