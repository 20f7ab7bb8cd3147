# shellcheck shell=bash
# Lets the hosts run the programs of another release of Debian instead of the machine's. A system is
# built once and cached. host-init.sh mounts it over /usr, /etc and dpkg's records; all other paths
# stay the machine's, so tests find their files.

# Debian's release, by the name of the system.
declare -A SYSTEM_RELEASES=([debian13]=trixie [debian-testing]=testing)
SYSTEM_CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/shoal/systems

# system_packages NAME: what a node uses, Docker for takeovers, the libraries of Node.js, and what
# tests run on hosts.
system_packages() {
  packages_of_control
  printf '%s\n' docker.io docker-cli libstdc++6 libatomic1 netbase curl busybox-static wireguard-go \
    conntrack sqlite3 fuse3 attr acl openssh-client openssh-server faketime docker-registry
  case $1 in
    debian13) printf '%s\n' libwasmedge0 wabt ;;
    debian-testing) printf '%s\n' docker-buildx iptables rust-coreutils sudo-rs ;;
  esac
}

# system_dir NAME
system_dir() {
  local sum
  sum=$(system_packages "$1" | sha256sum)
  printf '%s/%s-%s' "$SYSTEM_CACHE" "$1" "${sum:0:12}"
}

# require_system NAME: empty for the machine's own.
require_system() {
  local path
  [[ -n $1 ]] || return 0
  [[ -n ${SYSTEM_RELEASES[$1]:-} ]] ||
    die "the lab has no root named '$1'; there are: ${!SYSTEM_RELEASES[*]}"
  [[ -L /bin && -L /lib ]] || die "the root $1 needs a machine whose /bin and /lib link to /usr"
  for path in "$ROOT" "$LAB_STATE"; do
    [[ ! $path =~ ^/(usr|etc)/ ]] ||
      die "the root $1 would hide $path: use a folder outside of /usr and /etc"
  done
}

# system_use_rust_coreutils ROOT: replaces GNU's programs as Ubuntu 26.04 does, which keeps three.
system_use_rust_coreutils() {
  local path rust
  while read -r path; do
    rust=/usr/lib/cargo/bin/coreutils/${path##*/}
    case $path in
      */cp | */mv | */rm) ;;
      *) [[ ! -e $1$rust ]] || ln -sf "$rust" "$1$path" ;;
    esac
  done < <(grep -E '^/usr/s?bin/' "$1/var/lib/dpkg/info/coreutils.list")
}

# system_build NAME DIR
system_build() {
  local name=$1 dir=$2 mirror
  mirror=$(debian_mirror)
  mkdir -m 700 "$dir"
  apt_settings >"$dir/apt.conf"
  # In its own mount namespace, so that a killed build leaves no mounts in the cache.
  unshare --mount --propagation private mmdebstrap --variant=minbase \
    --include="$(system_packages "$name" | paste -s -d ,)" --aptopt="$dir/apt.conf" \
    "${SYSTEM_RELEASES[$name]}" "$dir/root" ${mirror:+"$mirror"} >"$dir/build.log" 2>&1 ||
    die "$name could not be built; the end of $dir/build.log:"$'\n'"$(tail "$dir/build.log")"
  [[ $name != debian-testing ]] || system_use_rust_coreutils "$dir/root"
  # The hosts mount their own files over these.
  rm -f "$dir"/root/etc/{hostname,hosts,resolv.conf}
  touch "$dir"/root/etc/{hostname,hosts,resolv.conf}
}

# system_ensure NAME: builds the system unless it is in the cache.
system_ensure() (
  local dir
  dir=$(system_dir "$1")
  lock_take "$SYSTEM_CACHE/$1.lock" --exclusive "the system $1 in $SYSTEM_CACHE"
  [[ ! -e $dir ]] || exit 0
  ensure_system_packages
  step "building $1 in $dir"
  rm -rf --one-file-system -- "$dir.new"
  system_build "$1" "$dir.new"
  mv "$dir.new" "$dir"
)

# system_enable HOST NAME: the host boots with the system, and keeps its changes in HOST/system.
system_enable() {
  local dir
  dir=$(host_dir "$1")/system
  mkdir "$dir"
  printf '%s\n' "$2" >"$dir/name"
  ln -s "$(system_dir "$2")/root" "$dir/root"
  ln -s "$(realpath "$(command -v node)")" "$dir/node"
}

system_is_enabled() { [[ -e $(host_dir "$1")/system ]]; }

# system_of HOST: prints the name of its system, or nothing for the machine's own.
system_of() { ! system_is_enabled "$1" || cat "$(host_dir "$1")/system/name"; }
