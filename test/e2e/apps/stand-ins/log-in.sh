#!/usr/bin/env bash
# log-in.sh COMMAND: the session of the stand-in for ssh, in a lab host and a mount namespace of its
# own. A host shares the machine's files, so this first covers each program that could change them
# or reboot the machine. If that fails, the command does not run.
set -euo pipefail
programs=$(dirname "$(realpath "$0")")/host
PATH=$PATH:/usr/local/bin:/usr/sbin:/sbin
[[ $(hostname) == "${HOST_DIR##*/}" && $(</proc/1/comm) != systemd ]]

for name in apt-get systemctl npm shoal-setup; do
  cover=$programs/$name
  [[ -e $cover ]] || cover=/bin/false
  for program in $(type -ap "$name"); do mount --bind "$cover" "$program"; done
done
# All hosts have the boot id of the machine's kernel, but each boot has an empty /run.
[[ -e /run/boot-id ]] || cat /proc/sys/kernel/random/uuid >/run/boot-id
mount --bind /run/boot-id /proc/sys/kernel/random/boot_id
PATH=$programs:$PATH exec sh -c "$1"
