# shellcheck shell=bash
# The image that all guests start from: Debian with its stock kernel and all that Shoal's package
# depends on, but without Shoal. It is built on the machine, where that is fast, and cached.

GUEST_RELEASE=trixie
# The file is sparse. Shoal prunes images when the disk is 85% full.
GUEST_DISK_SIZE=8G
IMAGE_CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/shoal/vm

# Prints the packages of a guest. A takeover needs Docker.
image_packages() {
  printf '%s\n' linux-image-amd64 initramfs-tools e2fsprogs systemd-sysv udev dbus kmod apparmor \
    ufw openssh-server sudo curl nfs-kernel-server netbase docker.io docker-cli cloud-init
  packages_of_control
}

# The name is a hash of the inputs, so that a changed recipe leads to a new image.
image_dir() {
  local sum
  sum=$({ image_packages && cat "$LAB_DIR"/vm-{image,customize}.sh; } | sha256sum)
  printf '%s/%s-%s' "$IMAGE_CACHE" "$GUEST_RELEASE" "${sum:0:12}"
}

# image_build DIR: writes disk.raw, vmlinuz, initrd.img and root's ssh key.
image_build() {
  local dir=$1 mirror=${SHOAL_VM_MIRROR:-$(debian_mirror)}
  mkdir -m 700 "$dir"
  ssh-keygen -q -t ed25519 -N '' -C shoal-lab -f "$dir/key"
  apt_settings >"$dir/apt.conf"
  # In its own mount namespace, so that a killed build leaves no mounts in the cache.
  # shellcheck disable=SC2016 # expanded by mmdebstrap's shell
  unshare --mount --propagation private mmdebstrap --variant=minbase --architectures=amd64 \
    --include="$(image_packages | paste -s -d ,)" --aptopt="$dir/apt.conf" \
    --essential-hook="$(printf %q "$LAB_DIR/vm-customize.sh")"' before "$1"' \
    --customize-hook="$(printf %q "$LAB_DIR/vm-customize.sh")"' after "$1"' \
    "$GUEST_RELEASE" "$dir/root" ${mirror:+"$mirror"} >"$dir/build.log" 2>&1 ||
    die "the image could not be built; the end of $dir/build.log:"$'\n'"$(tail "$dir/build.log")"
  install -D -m 600 "$dir/key.pub" "$dir/root/root/.ssh/authorized_keys"
  mv "$dir"/root/boot/vmlinuz-* "$dir/vmlinuz"
  mv "$dir"/root/boot/initrd.img-* "$dir/initrd.img"
  mkfs.ext4 -q -E lazy_itable_init=0 -d "$dir/root" "$dir/disk.raw" "$GUEST_DISK_SIZE" >/dev/null
  rm -rf --one-file-system -- "$dir/root"
}

# Builds the image unless it is in the cache.
image_ensure() (
  local dir
  dir=$(image_dir)
  [[ $(uname -m) == x86_64 ]] || die "the guests are x86-64 machines, and this one is $(uname -m)"
  ensure_vm_packages
  lock_take "$IMAGE_CACHE/lock" --exclusive "the image in $IMAGE_CACHE"
  [[ ! -e $dir ]] || exit 0
  step "building the image of the guests in $dir"
  rm -rf --one-file-system -- "$dir.new"
  image_build "$dir.new"
  mv "$dir.new" "$dir"
)
