#!/usr/bin/env bash
# The first process of a lab host: mounts the host's own files over those of the machine, then only
# reaps orphans. Called by hosts.sh inside new namespaces: host-init.sh DIR NAME.
set -euo pipefail
LAB_DIR=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
# shellcheck source-path=SCRIPTDIR source=process.sh
source "$LAB_DIR/process.sh"

own_etc_file() {
  local target
  target=$(readlink -m "/etc/$2")
  # With systemd-resolved, /etc/resolv.conf is a link into /run, which is empty now.
  [[ $target != /run/* ]] || { mkdir -p "${target%/*}" && : >"$target"; }
  # Do not create missing files, because that would change the /etc of the machine.
  [[ ! -e $target ]] || mount --bind "$1/etc/$2" "$target"
}

# Mounts a new sysfs, because the machine's shows the network devices of the machine, not of the
# host. Keeps the cgroup mounts below it, which runc needs.
own_sys() {
  mkdir /run/cgroup
  mount --rbind /sys/fs/cgroup /run/cgroup
  umount --recursive --lazy /sys
  mount -t sysfs sysfs /sys
  mount --rbind /run/cgroup /sys/fs/cgroup
  umount --recursive --lazy /run/cgroup
  rmdir /run/cgroup
}

# own_system DIR: mounts the system that system.sh has prepared. Of the machine's programs, only
# Node.js stays.
own_system() {
  local folder node
  node=$(readlink "$1/node")
  mkdir /run/usr
  mount --rbind /usr /run/usr
  for folder in /var/lib/dpkg /etc /usr; do
    install -d "$1$folder"/{upper,work}
    [[ ! -d $folder ]] || mount -t overlay overlay "$folder" \
      -o "lowerdir=$1/root$folder,upperdir=$1$folder/upper,workdir=$1$folder/work"
  done
  if [[ $node == /usr/* ]]; then
    install -D /dev/null "$node"
    mount --bind "/run$node" "$node"
  fi
  [[ $node == /usr/local/bin/node ]] || ln -sf "$node" /usr/local/bin/node
  umount --recursive --lazy /run/usr
  rmdir /run/usr
}

own_files() {
  umount --recursive --lazy /proc
  mount -t proc proc /proc
  mount -t tmpfs -o mode=755 tmpfs /run
  mkdir /run/lock
  # Some runtimes give /dev/null to the root of a user namespace, and the machine's must stay as it is.
  mknod --mode=666 /run/null c 1 3
  mount --bind /run/null /dev/null
  own_sys
  [[ ! -e $1/system ]] || own_system "$1/system"
  own_etc_file "$1" hostname
  own_etc_file "$1" hosts
  own_etc_file "$1" resolv.conf
  # As under systemd. This comes after the mount of /dev/null, which would inherit the flags.
  mount -o remount,bind,nosuid,nodev,noexec /run
  # systemd does the same on a real machine. Volumes with shared propagation need it.
  mount --make-rshared /
}

reap_forever() {
  while :; do
    sleep infinity &
    wait || true
  done
}

record_self "$1/init.proc"
hostname "$2"
own_files "$1"
# A new network namespace inherits this from the machine.
echo 0 >/proc/sys/net/ipv4/ip_forward
: >"$1/booted"
reap_forever
