#!/usr/bin/env bash
# Prints the path of something that the machine may lack, and fetches it into the cache once. Needs
# neither root, Node.js nor curl.
#   fetch.sh node [amd64|arm64]      a folder with bin/node and LICENSE of the pinned Node.js
#   fetch.sh npm                     a folder with the commands of the pinned npm
#   fetch.sh certificates            a file with the authorities that this machine trusts
#   fetch.sh package NAME [RELEASE]  the unpacked package of this system, or of a release of Debian
#   fetch.sh busybox                 a busybox that needs no libraries
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
shopt -s inherit_errexit
INFRA_DIR=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
ROOT=$(realpath "$INFRA_DIR/..")
source "$INFRA_DIR/bundled-node.sh"
source "$INFRA_DIR/npm-settings.sh"
source "$INFRA_DIR/packages.sh"

CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/shoal
SYSTEM_CERTIFICATES=/etc/ssl/certs/ca-certificates.crt
# apt's downloader, which every Debian and Ubuntu has.
APT_HELPER=/usr/lib/apt/apt-helper

fail() {
  printf 'fetch.sh: %s\n' "$*" >&2
  exit 1
}

# cached NAME COMMAND...: prints the path of a folder in the cache. If it is missing, the command
# fills it as its working directory. The folder gets its name last, so that an interrupted download
# is repeated. With the lock, a second caller waits for the first.
cached() {
  local folder=$CACHE/$1
  [[ -d $folder ]] || (
    mkdir -p "${folder%/*}"
    exec 9>"$folder.lock"
    flock 9
    [[ ! -d $folder ]] || exit 0
    printf '==> fetching %s\n' "$folder"
    rm -rf -- "$folder.new"
    mkdir "$folder.new"
    cd "$folder.new"
    "${@:2}"
    mv "$folder.new" "$folder"
  ) >&2
  printf '%s\n' "$folder"
}

# unpack_package NAME [RELEASE]: uses package lists of its own, because the machine may have none.
unpack_package() {
  local mirror apt=(apt-get -qq -o "Dir::State::lists=$PWD/apt/lists" -o "Dir::Cache=$PWD/apt"
    -o "APT::Sandbox::User=$(id -un)" -o Acquire::Languages=none)
  mkdir -p apt/lists/partial
  if [[ -n ${2:-} ]]; then
    mirror=$(debian_mirror)
    printf 'deb [signed-by=%s] %s %s main\n' "$DEBIAN_KEYRING" \
      "${mirror:-http://deb.debian.org/debian}" "$2" >apt/sources.list
    apt+=(-o "Dir::Etc::SourceList=$PWD/apt/sources.list" -o Dir::Etc::SourceParts=/dev/null)
  fi
  # A source that fails does no harm if another one has the package.
  "${apt[@]}" update || true
  "${apt[@]}" download "$1" || fail "apt could not fetch the package $1: see above"
  dpkg-deb --extract "$1"_*.deb .
  rm -r apt "$1"_*.deb
}

# What update-ca-certificates would write if it were installed.
collect_certificates() {
  unpack_package ca-certificates
  find usr/share/ca-certificates /usr/local/share -path '*/ca-certificates/*.crt' \
    -exec awk 1 {} + >all.crt
}

print_certificates() {
  local file=${SSL_CERT_FILE:-$SYSTEM_CERTIFICATES}
  [[ -s $file ]] || file=$(cached certificates collect_certificates)/all.crt
  printf '%s\n' "$file"
}

# download_with_apt URL FILE: with npm's proxy and authorities, and otherwise with apt's proxy.
download_with_apt() {
  local proxy authorities direct options=()
  [[ -x $APT_HELPER ]] || fail "$1 cannot be fetched without npm or apt: install Node.js and npm"
  proxy=$(npm_setting https-proxy)
  proxy=${proxy:-$(npm_setting proxy)}
  [[ -z $proxy || $proxy == false ]] || options+=(-o "Acquire::${1%%:*}::Proxy=$proxy")
  direct=$(npm_setting noproxy)
  if [[ $1 == https:* ]]; then
    authorities=$(npm_setting cafile)
    authorities=${authorities:-$(print_certificates)}
    cat "$authorities" "${NODE_EXTRA_CA_CERTS:-/dev/null}" >authorities.crt
    printf '\n%b\n' "$(npm_setting ca)" >>authorities.crt
    options+=(-o "Acquire::https::CaInfo=$PWD/authorities.crt")
    [[ $(npm_setting strict-ssl) != false ]] || options+=(-o Acquire::https::Verify-Peer=false)
  fi
  no_proxy=${direct:-${no_proxy:-${NO_PROXY:-}}} "$APT_HELPER" -qq "${options[@]}" \
    -o "APT::Sandbox::User=$(id -un)" download-file "$1" "$PWD/$2"
}

# download NAME VERSION: writes NAME-VERSION.tgz from the npm registry. Any npm will do, also one
# that is too old for Shoal, and only npm can log in with a token.
download() {
  local registry
  if npm --version >/dev/null 2>&1; then
    npm pack --loglevel=error --no-dry-run "$1@$2" >/dev/null || fail "npm could not fetch $1@$2"
    return
  fi
  registry=$(npm_setting registry)
  registry=${registry:-https://registry.npmjs.org}
  download_with_apt "${registry%/}/$1/-/$1-$2.tgz" "$1-$2.tgz" ||
    fail "$1@$2 could not be fetched: see above. Check registry, proxy and cafile in ~/.npmrc." \
      "If the registry needs a token, run 'apt-get install npm' first"
  rm -f authorities.crt
}

# verify FILE WHAT VARIABLE
verify() {
  sha256sum --check --status <<<"${!3}  $1" ||
    fail "$2 from the npm registry does not have the checksum $3 of infra/bundled-node.sh"
}

unpack_node() {
  local name=node-linux-${1/amd64/x64}
  download "$name" "$BUNDLED_NODE"
  tar --extract --gzip --no-same-owner --file "$name-$BUNDLED_NODE.tgz" --strip-components 1 \
    package/bin/node package/LICENSE
  rm "$name-$BUNDLED_NODE.tgz"
  verify bin/node "the program of $name@$BUNDLED_NODE" "BUNDLED_NODE_SHA256_$1"
}

print_node() {
  local arch=${1:-$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')}
  [[ $arch =~ ^(amd64|arm64)$ ]] || fail "no Node.js is pinned for $arch: install one yourself"
  cached "node-$BUNDLED_NODE-$arch" unpack_node "$arch"
}

unpack_npm() {
  download npm "$PINNED_NPM"
  verify "npm-$PINNED_NPM.tgz" "npm@$PINNED_NPM" PINNED_NPM_SHA256
  tar --extract --gzip --no-same-owner --file "npm-$PINNED_NPM.tgz"
  rm "npm-$PINNED_NPM.tgz"
  chmod 755 package/bin/np[mx]-cli.js
  ln -s package/bin/npm-cli.js npm
  ln -s package/bin/npx-cli.js npx
}

print_npm() { cached "npm-$PINNED_NPM" unpack_npm; }
print_package() { cached "packages/${1:?name a package}${2:+-$2}" unpack_package "$@"; }

# Installing busybox-static would remove the package busybox, which the machine's initramfs uses.
print_busybox() {
  local program folder
  # ldd fails for a static program.
  if ! program=$(command -v busybox) || ldd "$program" >/dev/null 2>&1; then
    folder=$(print_package busybox-static)
    program=$(find "$folder" -type f -path '*/bin/busybox')
  fi
  printf '%s\n' "$program"
}

[[ ${1:-} =~ ^(node|npm|certificates|package|busybox)$ ]] ||
  fail 'name one of: node [ARCH], npm, certificates, package NAME [RELEASE], busybox'
npm_export_settings
"print_$1" "${@:2}"
