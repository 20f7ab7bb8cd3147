# shellcheck shell=bash
# The packages of Debian and Ubuntu that Shoal needs, as "COMMAND:PACKAGE". A package is installed
# only if its command is missing, so a containerd from another source is kept.

# shellcheck source=apt.sh
source "$(dirname "${BASH_SOURCE[0]}")/apt.sh"
# shellcheck source=install-advice.sh
source "$(dirname "${BASH_SOURCE[0]}")/install-advice.sh"

DEBIAN_KEYRING=/usr/share/keyrings/debian-archive-keyring.gpg

# Without these, a node runs no containers.
packages_required() {
  printf '%s\n' containerd:containerd runc:runc ip:iproute2 nft:nftables \
    nsenter:util-linux mount:mount ps:procps
}

# Each serves one feature, which is named between the command and the package.
packages_optional() {
  printf '%s\n' 'wg:encrypted networks:wireguard-tools' 'haproxy:routes:haproxy' \
    'keepalived:a floating address:keepalived' 'restic:backups:restic' \
    'rsync:moves and backups of volumes:rsync' 'crun:faster starts of containers:crun'
}

# What a node uses; infra/debian/control names the same packages.
packages_node() {
  packages_required
  packages_optional
}

# What the lab, the demo and the tests use.
packages_needed() {
  packages_node
  printf '%s\n' busybox:busybox-static docker-registry:docker-registry curl:curl \
    perl:perl-base wireguard-go:wireguard-go update-ca-certificates:ca-certificates
  # For the pinned Node.js.
  [[ $(PATH=$PATH:/usr/sbin:/sbin ldconfig -p) == *libatomic.so.1* ]] || echo libatomic:libatomic1
}

# Only for builds: buildx starts its container with --init. A node works without them.
packages_build() {
  printf '%s\n' buildah:buildah tini-static:tini
}

# buildah 1.35 and newer does not start without netavark, and its package does not always bring it.
packages_buildah() {
  local version
  read -r _ _ version _ < <(buildah --version)
  printf '%s\n' "$version" 1.35 | sort --version-sort --check=quiet ||
    printf '%s\n' /usr/lib/podman/netavark:netavark
}

# Only for the end-to-end tests.
packages_test() {
  printf '%s\n' chromium:chromium docker-compose:docker-compose nats-server:nats-server \
    mkfs.ext4:e2fsprogs ssh-add:openssh-client conntrack:conntrack pebble:pebble \
    sqlite3:sqlite3 fusermount3:fuse3 setfattr:attr setfacl:acl mmdebstrap:mmdebstrap \
    faketime:faketime zstd:zstd unpigz:pigz igzip:isal apt-ftparchive:apt-utils gpg:gnupg gpgv:gpgv \
    git:git xz:xz-utils openssl:openssl "$DEBIAN_KEYRING:debian-archive-keyring"
  # The newest Node.js needs this library.
  printf '%s\n' "/usr/lib/$(uname -m)-linux-gnu/libatomic.so.1:libatomic1"
  packages_capture
  packages_nat
}

# Only for `lab capture`.
packages_capture() { printf '%s\n' tcpdump:tcpdump; }

# Only for `lab up --nat`.
packages_nat() { printf '%s\n' ethtool:ethtool; }

# Only for the long test of Ansible, which takes 300 MB. Its modules use Debian's own Python.
packages_ansible() {
  local modules=/usr/lib/python3/dist-packages
  printf '%s\n' "$modules/ansible_collections/community/docker:ansible" \
    "$modules/docker:python3-docker" "$modules/jsondiff:python3-jsondiff"
}

# Only for the story of a remote client.
packages_stories() {
  printf '%s\n' bsdtar:libarchive-tools sshd:openssh-server
}

# Only for a lab with Docker Engines: what the unpacked dockerd needs.
packages_engine() {
  printf '%s\n' iptables:iptables dmsetup:dmsetup tini-static:tini
}

# Only for benchmarks: the programs to compare with, and ethtool to switch off network offloads.
packages_bench() {
  printf '%s\n' dockerd:docker.io dnsmasq:dnsmasq-base ethtool:ethtool \
    etcd:etcd-server h2load:nghttp2-client sshd:openssh-server nginx:nginx gunicorn:gunicorn
}

# Only to build a Debian system in a folder.
packages_system() {
  printf '%s\n' mmdebstrap:mmdebstrap "$DEBIAN_KEYRING:debian-archive-keyring"
}

# Only for the lab of virtual machines.
packages_vm() {
  printf '%s\n' qemu-system-x86_64:qemu-system-x86 qemu-img:qemu-utils mmdebstrap:mmdebstrap \
    mkfs.ext4:e2fsprogs ssh:openssh-client ip:iproute2 nft:nftables curl:curl \
    busybox:busybox-static apt-ftparchive:apt-utils gpg:gnupg gpgv:gpgv git:git ps:procps \
    update-ca-certificates:ca-certificates "$DEBIAN_KEYRING:debian-archive-keyring" faketime:faketime
}

# Of each dependency of the Debian package, the first alternative without its version.
packages_of_control() {
  sed -n -E 's/^(Depends|Recommends): (@NODE@)?//p' "$ROOT/infra/debian/control" | tr , '\n' |
    awk '{ print $1 }'
}

# Reads entries from stdin and prints those whose command or file is missing. Also searches the
# sbin folders, which may not be on the PATH of a login shell.
packages_missing() {
  local entry
  while read -r entry; do
    [[ $entry == /* && -e ${entry%%:*} ]] ||
      PATH=$PATH:/usr/sbin:/sbin command -v "${entry%%:*}" >/dev/null || printf '%s\n' "$entry"
  done
}

ensure_packages() { packages_needed | install_missing; }
ensure_build_packages() { packages_build | install_missing && packages_buildah | install_missing; }
ensure_test_packages() { packages_test | install_missing; }
ensure_capture_packages() { packages_capture | install_missing; }
ensure_nat_packages() { packages_nat | install_missing; }
ensure_ansible_packages() { packages_ansible | install_missing; }
ensure_story_packages() { packages_stories | install_missing; }
ensure_engine_packages() { packages_engine | install_missing; }
ensure_bench_packages() { packages_bench | install_missing; }
ensure_system_packages() { packages_system | install_missing; }
ensure_vm_packages() { packages_vm | install_missing; }

# Only apt installs by itself. Other distributions do not all have the optional programs.
ensure_node_packages() {
  local program feature package
  if command -v apt-get >/dev/null; then
    packages_node | install_missing
    return
  fi
  packages_optional | packages_missing | while IFS=: read -r program feature package; do
    printf 'optional: %s, for %s: %s\n' "$program" "$feature" "$(install_command "$package")"
  done
  packages_required | install_missing
}

install_missing() {
  local missing
  if [[ $EUID -eq 0 ]] && command -v apt-get >/dev/null && apt_was_interrupted; then
    without_service_starts apt_resume || return
  fi
  mapfile -t missing < <(packages_missing)
  ((${#missing[@]} == 0)) && return
  command -v apt-get >/dev/null || {
    printf 'missing: %s; first: %s\n' "${missing[*]%%:*}" "$(install_command "${missing[@]##*:}")" >&2
    return 1
  }
  [[ $EUID -eq 0 ]] || {
    printf 'missing: %s; installing them needs root\n' "${missing[*]%%:*}" >&2
    return 1
  }
  printf 'missing: %s\n' "${missing[*]%%:*}"
  without_service_starts apt_install "${missing[@]##*:}"
}

# Prints the Debian mirror that this machine's apt uses. Without package lists, apt does not know the
# origin of a source, so this takes the first one of the machine's release.
# shellcheck disable=SC2016 # a placeholder of apt
debian_mirror() {
  local list=(apt-get indextargets --format '$(REPO_URI)') ID='' VERSION_CODENAME=''
  eval "$(grep -E '^(ID|VERSION_CODENAME)=' /etc/os-release)"
  {
    "${list[@]}" 'Origin: Debian' 'Label: Debian'
    [[ $ID != debian ]] ||
      "${list[@]}" --no-release-info "Release: $VERSION_CODENAME" 'Component: main'
  } | sed -n 1p
}

# The settings with which this machine's apt reaches its mirror, such as a proxy.
apt_settings() { apt-config dump | sed -n -E '/^Acquire::(https?::|Check-)/p'; }

# Puts a docker client on the PATH if the machine has none, and a static busybox first. The client
# is that of Debian 13, because Debian 12 has only an old one, in one package with the engine.
use_test_programs() {
  local path
  if ! command -v docker >/dev/null; then
    path=$("$ROOT/infra/fetch.sh" package docker-cli trixie) || exit
    PATH=$PATH:$path/usr/bin
  fi
  path=$("$ROOT/infra/fetch.sh" busybox) || exit
  [[ $path -ef $(command -v busybox) ]] || PATH=${path%/*}:$PATH
}

# The stock client is optional, because `shoal` has the same commands.
mention_docker_client() {
  command -v docker >/dev/null && return
  printf '%s\n' "The docker command is not installed. 'shoal' takes the same commands; the stock" \
    "client is docker-ce-cli from https://docs.docker.com/engine/install/. Shoal needs no engine."
}
