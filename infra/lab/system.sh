# shellcheck shell=bash
# Lets the hosts run the programs of Debian 13 instead of the machine's. The system is built once and
# cached. host-init.sh mounts it over /usr, /etc and dpkg's records; all other paths stay the
# machine's, so tests find their files.

SYSTEM_RELEASE=trixie
SYSTEM_CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/shoal/systems

# What a node uses, Docker for takeovers, the libraries of Node.js, and what tests run on hosts.
system_packages() {
  packages_of_control
  printf '%s\n' docker.io docker-cli libstdc++6 libatomic1 netbase curl busybox-static wireguard-go \
    conntrack sqlite3 fuse3 attr acl openssh-client openssh-server faketime crun libwasmedge0 wabt
}

system_dir() {
  local sum
  sum=$(system_packages | sha256sum)
  printf '%s/%s-%s' "$SYSTEM_CACHE" "$SYSTEM_RELEASE" "${sum:0:12}"
}

# require_system NAME: empty for the machine's own.
require_system() {
  local path
  [[ -n $1 ]] || return 0
  [[ $1 == debian13 ]] || die "the lab has no root named '$1': the only one is debian13"
  [[ -L /bin && -L /lib ]] || die 'the root debian13 needs a machine whose /bin and /lib link to /usr'
  for path in "$ROOT" "$LAB_STATE"; do
    [[ ! $path =~ ^/(usr|etc)/ ]] ||
      die "the root debian13 would hide $path: use a folder outside of /usr and /etc"
  done
}

# system_build DIR
system_build() {
  local dir=$1 mirror
  mirror=$(debian_mirror)
  mkdir -m 700 "$dir"
  apt_settings >"$dir/apt.conf"
  # In its own mount namespace, so that a killed build leaves no mounts in the cache.
  unshare --mount --propagation private mmdebstrap --variant=minbase \
    --include="$(system_packages | paste -s -d ,)" --aptopt="$dir/apt.conf" \
    "$SYSTEM_RELEASE" "$dir/root" ${mirror:+"$mirror"} >"$dir/build.log" 2>&1 ||
    die "Debian 13 could not be built; the end of $dir/build.log:"$'\n'"$(tail "$dir/build.log")"
  # The hosts mount their own files over these.
  rm -f "$dir"/root/etc/{hostname,hosts,resolv.conf}
  touch "$dir"/root/etc/{hostname,hosts,resolv.conf}
}

# Builds the system unless it is in the cache.
system_ensure() (
  local dir
  dir=$(system_dir)
  lock_take "$SYSTEM_CACHE/lock" --exclusive "the system in $SYSTEM_CACHE"
  [[ ! -e $dir ]] || exit 0
  ensure_system_packages
  step "building Debian 13 in $dir"
  rm -rf --one-file-system -- "$dir.new"
  system_build "$dir.new"
  mv "$dir.new" "$dir"
)

# system_enable HOST: the host boots with the system, and keeps its changes in HOST/system.
system_enable() {
  local dir
  dir=$(host_dir "$1")/system
  mkdir "$dir"
  ln -s "$(system_dir)/root" "$dir/root"
  ln -s "$(realpath "$(command -v node)")" "$dir/node"
}

system_is_enabled() { [[ -e $(host_dir "$1")/system ]]; }
