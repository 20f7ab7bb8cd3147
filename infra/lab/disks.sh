# shellcheck shell=bash
# Gives a host a disk of its own: an ext4 file system in the file HOST/disk.img, mounted at
# HOST/data. Such a disk can fill up or hang, and it loses unsynced writes in a power cut.

# The kernel releases a disk in the background, after its last mount has ended.
DISK_RELEASE_SECONDS=60

disk_file() { printf '%s/disk.img' "$(host_dir "$1")"; }
disk_exists() { [[ -e $(disk_file "$1") ]]; }

# require_disk_request [HOST=]SIZE MANAGERS WORKERS
require_disk_request() {
  [[ $1 =~ ^(([mw])([1-9][0-9]*)=)?[1-9][0-9]*[MG]$ ]] ||
    die "--disk $1: give a size such as 256M or 2G, or w1=256M for one host"
  local role=${BASH_REMATCH[2]} index=${BASH_REMATCH[3]:-0} count=$2
  [[ $role != w ]] || count=$3
  ((index <= count)) || die "--disk $1: the lab will have no host named $role$index"
  command -v mkfs.ext4 >/dev/null || die "--disk needs mkfs.ext4: $(install_command e2fsprogs)"
}

# disks_create [HOST=]SIZE ...: a size for one host replaces the size for all.
disks_create() {
  local host request size
  for host in $(hosts_all); do
    size=''
    for request in "$@"; do
      [[ $request == "$host="* ]] && size=${request#*=}
      [[ $request == *=* || -n $size ]] || size=$request
    done
    [[ -z $size ]] || disk_create "$host" "$size"
  done
}

# No blocks are reserved for root, so that all programs see the same free space.
disk_create() {
  truncate --size "$2" "$(disk_file "$1")"
  mkfs.ext4 -q -b 4096 -i 8192 -m 0 -E lazy_itable_init=0 "$(disk_file "$1")" ||
    die "the disk of $1 could not be made with a size of $2"
  disk_mount "$1"
  rmdir "$(host_dir "$1")/data/lost+found"
}

disk_mount() {
  mount -o loop,errors=remount-ro "$(disk_file "$1")" "$(host_dir "$1")/data" ||
    die "the disk of $1 could not be mounted: --disk needs loop devices"
}

# Hosts that booted later have a copy of the mount. Removing the directory ends those copies.
disk_unmount() {
  local data
  data=$(host_dir "$1")/data
  umount --lazy "$data"
  rmdir "$data"
  mkdir "$data"
}

# fsfreeze acts on the file system that contains a path. Without the mount, that is the machine's.
disk_is_mounted() { disk_exists "$1" && mountpoint --quiet --nofollow "$(host_dir "$1")/data"; }

require_disk() {
  disk_is_mounted "$1" || die "host $1 has no disk of its own: start the lab with --disk SIZE"
}

disk_hang() {
  require_disk "$1"
  fsfreeze --freeze "$(host_dir "$1")/data" || die "the disk of $1 hangs already, or cannot hang"
}

# Does nothing unless the host has a disk that hangs. No signal ends a process that waits for one.
disk_resume() {
  ! disk_is_mounted "$1" || fsfreeze --unfreeze "$(host_dir "$1")/data" 2>/dev/null || true
}

disk_device() { findmnt --noheadings --output SOURCE --mountpoint "$(host_dir "$1")/data"; }

# Reports an error to ext4, which then refuses all writes, also to files that are open.
disk_fail() {
  local device
  require_disk "$1"
  device=$(disk_device "$1")
  echo 'lab fail-disk' >"/sys/fs/ext4/${device##*/}/trigger_fs_error"
}

# Makes ext4 drop all that it has not written: EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH.
disk_shut_down() {
  require_disk "$1"
  perl -e 'open(my $root, "<", shift) or die "$!\n"; my $flags = pack("L", 2);
    ioctl($root, 0x8004587d, $flags) or die "$!\n"' "$(host_dir "$1")/data" ||
    die "the disk of $1 could not be shut down"
}

disk_is_released() { [[ -z $(losetup --associated "$(disk_file "$1")") ]]; }

# Turns the host off and leaves on its disk only what the kernel had written. The processes are
# stopped first and killed last, because the end of a container syncs the disk.
disk_cut_power() {
  cgroup_signal_all "$LAB_CGROUP/$1" STOP
  disk_shut_down "$1"
  host_power_off "$1"
  disk_unmount "$1"
  wait_until "$DISK_RELEASE_SECONDS" disk_is_released "$1" ||
    die "a process outside of $1 still uses its disk after $DISK_RELEASE_SECONDS s"
  disk_mount "$1"
}
