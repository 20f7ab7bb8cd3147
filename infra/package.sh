#!/usr/bin/env bash
# Builds a Debian package of this checkout. The same commit always gives the same bytes.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
PATH=$PATH:/usr/sbin:/sbin
# The order of file names depends on the locale.
export LC_ALL=C
INFRA_DIR=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
ROOT=$(realpath "$INFRA_DIR/..")
# shellcheck source=lab/common.sh
source "$INFRA_DIR/lab/common.sh"
# shellcheck source=node.sh
source "$INFRA_DIR/node.sh"
# shellcheck source=build.sh
source "$INFRA_DIR/build.sh"
# shellcheck source=bundled-node.sh
source "$INFRA_DIR/bundled-node.sh"
# shellcheck source=install-advice.sh
source "$INFRA_DIR/install-advice.sh"

usage() {
  cat <<EOF
Usage: ${0##*/} [OPTIONS]

Builds shoal_VERSION_ARCH.deb for Debian 12 and Ubuntu 22.04 or newer. Prints its path.

Options:
  --node bundled|system   Include Node.js $BUNDLED_NODE, or depend on the nodejs package of the
                          distribution, which must be $NODE_MAJOR_MIN or newer (default "bundled")
  --arch amd64|arm64      Architecture of the bundled Node.js (default: that of this machine)
  --output DIR            Where to put the package (default "dist")
EOF
}

# Sets COMMIT, which is empty in a source archive, and COMMIT_TIME. All files of such an archive have
# the time of their commit.
find_commit() {
  COMMIT='' COMMIT_TIME=$(stat --format %Y "$ROOT/package.json")
  [[ -e $ROOT/.git ]] || return 0
  command -v git >/dev/null || die "git is missing, and $ROOT is a clone: $(install_command git)"
  COMMIT=$(git -C "$ROOT" rev-parse HEAD)
  COMMIT_TIME=$(git -C "$ROOT" log -1 --format=%ct)
}

# package.json names the next release. Packages of earlier commits are older, in the order of time.
package_version() {
  local version
  version=$(node -p 'require(process.argv[1]).version' "$ROOT/package.json")
  printf '%s' "$version"
  if [[ -n $COMMIT ]]; then
    [[ -z $(git -C "$ROOT" tag --points-at HEAD --list "v$version") ]] || return 0
  else
    ! grep --quiet --line-regexp --fixed-strings "## $version" "$ROOT/CHANGELOG.md" || return 0
  fi
  date --utc --date="@$COMMIT_TIME" "+~%Y%m%d.%H%M%S${COMMIT:+.${COMMIT:0:8}}"
}

# Puts the program and its license into DIR.
fetch_node() {
  local folder sum=BUNDLED_NODE_SHA256_$1
  folder=$(as_owner "$INFRA_DIR/fetch.sh" node "$1") ||
    die "Node.js could not be fetched; '--node system' builds a package without it"
  cp --recursive "$folder" "$2"
  sha256sum --check --status <<<"${!sum}  $2/bin/node" ||
    die "bin/node does not have the checksum $sum of infra/bundled-node.sh: remove $folder"
}

# A build for this machine has only its own native binary. The package has all of them.
add_native_binaries() {
  [[ $ROOT/dist/native/koffi-x64.node -nt $ROOT/package-lock.json &&
    $ROOT/dist/native/koffi-arm64.node -nt $ROOT/package-lock.json ]] ||
    (cd "$ROOT" && as_owner npm run --silent build -- --all-architectures)
}

# fill_lib DIR: the programs, with the same layout as the npm package.
fill_lib() {
  local file
  for file in "$ROOT"/dist/services/*/*.js; do
    install -D -m 644 "$file" "$1${file#"$ROOT"}"
  done
  install -D -m 644 -t "$1/dist/native" "$ROOT"/dist/native/koffi-*.node
  install -D -m 644 -t "$1/dist/dashboard" "$ROOT"/dist/dashboard/*
  cp -R "$ROOT/parts" "$1/parts"
  chmod -R u=rwX,go=rX "$1/parts"
  install -D -m 644 -t "$1/infra/commands" "$ROOT"/infra/commands/*.sh
  install -m 755 -t "$1/infra/commands" "$ROOT"/infra/commands/{shoal,shoald}
  printf '{ "name": "shoal", "version": "%s", "type": "module" }\n' \
    "$(node -p 'require(process.argv[1]).version' "$ROOT/package.json")" >"$1/package.json"
}

# fill_doc DIR VERSION NODE_LICENSE
fill_doc() {
  local date
  mkdir -p "$1"
  install -m 644 "$INFRA_DIR/debian/copyright" "$1/copyright"
  {
    cat "$ROOT/dist/licenses.txt"
    [[ ! -e $3 ]] || printf '\n%s\n\nNode.js %s\n\n%s\n' "$(printf -- '-%.0s' {1..80})" \
      "$BUNDLED_NODE" "$(<"$3")"
  } | gzip --best --no-name >"$1/licenses.txt.gz"
  gzip --best --no-name <"$ROOT/CHANGELOG.md" >"$1/CHANGELOG.md.gz"
  date=$(date --utc --rfc-email --date="@$COMMIT_TIME")
  printf 'shoal (%s) unstable; urgency=medium\n\n  * See CHANGELOG.md.gz.\n\n -- %s  %s\n' \
    "$2" "$(sed -n 's/^Maintainer: //p' "$INFRA_DIR/debian/control")" "$date" |
    gzip --best --no-name >"$1/changelog.gz"
}

# fill_share DIR: man pages and completion, written from the definitions of the commands.
fill_share() {
  node "$ROOT/dist/services/daemon/main.js" --help | (cd "$ROOT" &&
    node --conditions=source services/cli/reference/main.ts "$1")
  find "$1/man" -type f -exec gzip --best --no-name {} +
}

# fill_system DIR: what belongs to the system rather than to the programs.
fill_system() {
  local unit
  mkdir -p "$1/usr/bin" "$1/usr/lib/systemd/system"
  ln -s ../lib/shoal/infra/commands/shoal ../lib/shoal/infra/commands/shoald "$1/usr/bin"
  for unit in "$ROOT"/infra/systemd/*; do
    sed 's|/usr/local/bin/|/usr/bin/|; /^# .*infra\/install.sh/d' "$unit" \
      >"$1/usr/lib/systemd/system/${unit##*/}"
  done
  install -D -m 644 "$INFRA_DIR/debian/shoald.default" "$1/etc/default/shoald"
  install -D -m 644 "$INFRA_DIR/needrestart.conf" "$1/etc/needrestart/conf.d/shoal.conf"
  install -D -m 644 "$INFRA_DIR/debian/lintian-overrides" "$1/usr/share/lintian/overrides/shoal"
}

# fill_control DIR VERSION ARCH DEPENDS: metadata and the scripts that dpkg runs.
fill_control() {
  local script size
  # As dpkg-gencontrol counts. The sizes that du gives to directories depend on the file system.
  size=$(find "$1" -printf '%y %s\n' |
    awk '{ sum += $1 == "f" ? int(($2 + 1023) / 1024) : 1 } END { print sum }')
  mkdir -p "$1/DEBIAN"
  sed "s|@VERSION@|$2|; s|@ARCHITECTURE@|$3|; s|@NODE@|$4|; s|@INSTALLED_SIZE@|$size|" \
    "$INFRA_DIR/debian/control" >"$1/DEBIAN/control"
  (cd "$1" && find etc -type f -printf '/%p\n' | sort) >"$1/DEBIAN/conffiles"
  for script in preinst postinst prerm postrm; do
    install -m 755 "$INFRA_DIR/debian/$script" "$1/DEBIAN/$script"
  done
  (cd "$1" && find usr -type f -print0 | sort --zero-terminated | xargs -0 md5sum) \
    >"$1/DEBIAN/md5sums"
}

build_package() {
  local node=$1 arch=$2 output=$3 version depends='' tree package
  version=$(package_version)
  tree=$WORK/tree
  mkdir -p "$tree/usr/lib/shoal"
  if [[ $node == bundled ]]; then
    fetch_node "$arch" "$WORK/node"
    install -D -m 755 "$WORK/node/bin/node" "$tree/usr/lib/shoal/bin/node"
    depends='libc6 (>= 2.28), libstdc++6, libatomic1, '
  else
    arch=all
    depends="nodejs (>= $NODE_MAJOR_MIN), "
  fi
  fill_lib "$tree/usr/lib/shoal"
  fill_doc "$tree/usr/share/doc/shoal" "$version" "$WORK/node/LICENSE"
  fill_share "$tree/usr/share"
  fill_system "$tree"
  fill_control "$tree" "$version" "$arch" "$depends"
  chmod -R u=rwX,go=rX "$tree"
  package=$output/shoal_${version}_$arch.deb
  export SOURCE_DATE_EPOCH=$COMMIT_TIME
  find "$tree" -exec touch --no-dereference --date="@$SOURCE_DATE_EPOCH" {} +
  mkdir -p "$output"
  # Higher levels take minutes for Node.js, and save 15 %.
  dpkg-deb --root-owner-group -Zxz -z1 --build "$tree" "$package" >/dev/null
  printf '%s\n' "$package"
}

main() {
  local node=bundled arch='' output=$ROOT/dist
  while (($# > 0)); do
    case $1 in
    -h | --help)
      usage
      return
      ;;
    --node | --arch | --output) (($# > 1)) || die "$1 needs a value: see ${0##*/} --help" ;;&
    --node) node=$2 ;;
    --arch) arch=$2 ;;
    --output) output=$2 ;;
    *) die "unknown argument '$1': see ${0##*/} --help" ;;
    esac
    shift 2
  done
  [[ $node =~ ^(bundled|system)$ ]] || die "--node $node: must be bundled or system"
  command -v dpkg-deb >/dev/null || die 'dpkg-deb is missing: packages are built on Debian or Ubuntu'
  arch=${arch:-$(dpkg --print-architecture)}
  [[ $arch =~ ^(amd64|arm64)$ ]] || die "--arch $arch: must be amd64 or arm64"
  ensure_node
  find_commit
  build_if_stale >&2
  add_native_binaries >&2
  WORK=$(mktemp -d)
  trap 'rm -rf -- "$WORK"; return_checkout' EXIT
  build_package "$node" "$arch" "$output"
}

main "$@"
