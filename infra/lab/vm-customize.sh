#!/usr/bin/env bash
# vm-customize.sh before|after ROOT: sets up the guests' system in the folder ROOT, before and after
# mmdebstrap installs the packages. Called by vm-image.sh.
set -euo pipefail
root=$2

# write FILE LINE...
write() {
  mkdir -p "$root${1%/*}"
  printf '%s\n' "${@:2}" >"$root$1"
}

# Only the modules that find the disk, because an emulated guest unpacks slowly.
small_initramfs() {
  write /etc/initramfs-tools/conf.d/lab MODULES=list RESUME=none
  write /usr/share/initramfs-tools/modules.d/lab virtio_pci virtio_blk ext4
}

system() {
  write /etc/fstab '/dev/vda / ext4 errors=remount-ro 0 1'
  # Each guest gets its name and address from the kernel's command line.
  rm -f "$root/etc/hostname" "$root/etc/resolv.conf"
  # No name server listens there, so lookups of unknown names fail at once.
  write /etc/resolv.conf 'nameserver 127.0.0.1' 'options timeout:1 attempts:1'
  write /etc/ssh/sshd_config.d/lab.conf 'UsePAM no' 'PasswordAuthentication no' 'MaxSessions 100'
  # The guests cannot reach a mirror.
  : >"$root/etc/apt/sources.list"
  rm -f "$root/etc/apt/apt.conf.d/99mmdebstrap"
  # A fixed port, for rules of the firewall.
  write /etc/nfs.conf.d/lab.conf '[mountd]' port=20048
}

# Turns off what would only use processor time. Tests start NFS and Docker when they need them.
services() {
  chroot "$root" systemctl enable systemd-networkd.service systemd-network-generator.service
  chroot "$root" systemctl disable containerd.service nfs-server.service nfs-client.target \
    nfs-blkmap.service rpcbind.service rpcbind.socket e2scrub_reap.service docker.service docker.socket
  chroot "$root" systemctl mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer \
    e2scrub_all.timer fstrim.timer getty.target ldconfig.service
  mkdir -p "$root/etc/systemd/system-generators"
  ln -s /dev/null "$root/etc/systemd/system-generators/systemd-ssh-generator"
}

# cloud-init is off until a test removes the first file. It then reads only a seed on the guest's
# disk, asks no metadata service, and leaves the network to the lab.
cloud_init() {
  write /etc/cloud/cloud-init.disabled
  write /etc/cloud/cloud.cfg.d/99_lab.cfg 'datasource_list: [NoCloud]' 'network: {config: disabled}'
}

# Debian has a hundred AppArmor profiles for desktop programs, which an emulated guest would compile
# for a minute. Those of installed programs stay, because runc's affects containers.
fewer_profiles() {
  local profile name
  for profile in "$root"/etc/apparmor.d/*; do
    name=${profile##*[/.]}
    [[ -d $profile || -e $root/usr/bin/$name || -e $root/usr/sbin/$name ]] || rm "$profile"
  done
}

case $1 in
  before) small_initramfs ;;
  after)
    system
    services
    cloud_init
    fewer_profiles ;;
esac
