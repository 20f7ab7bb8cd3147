#!/usr/bin/env bash
# Checks the Node.js of infra/bundled-node.sh against what the Node.js project publishes. The npm
# package that it comes from is a third party's copy.
#   check-node.sh signed   fails unless the pinned programs are those of the signed release
#   check-node.sh newest   names newer releases of its line, and fails if one is a security release
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
HERE=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
source "$HERE/common.sh"
source "$HERE/../bundled-node.sh"

RELEASES=${SHOAL_NODE_RELEASES:-https://nodejs.org/dist}
KEYRING=${SHOAL_NODE_KEYRING:-https://github.com/nodejs/release-keys/raw/HEAD/gpg/pubring.kbx}

download() {
  curl --fail --silent --show-error --location --remote-name "$1" || die "$1 could not be fetched"
}

check_signed() {
  local release=$RELEASES/v$BUNDLED_NODE arch name sum pinned wrong=''
  require gpgv:gpgv
  download "$KEYRING"
  download "$release/SHASUMS256.txt"
  download "$release/SHASUMS256.txt.sig"
  gpgv --keyring "./${KEYRING##*/}" SHASUMS256.txt.sig SHASUMS256.txt ||
    die "no key of the Node.js project has signed $release/SHASUMS256.txt"
  for arch in amd64 arm64; do
    name=node-v$BUNDLED_NODE-linux-${arch/amd64/x64} pinned=BUNDLED_NODE_SHA256_$arch
    download "$release/$name.tar.gz"
    sha256sum "$name.tar.gz" | grep --quiet --line-regexp --fixed-strings --file - SHASUMS256.txt ||
      die "$release/$name.tar.gz does not have the signed checksum"
    sum=$(tar --extract --gzip --to-stdout --file "$name.tar.gz" "$name/bin/node" | sha256sum)
    [[ ${sum%% *} == "${!pinned}" ]] || wrong+=$'\n'"$pinned=${sum%% *}"
  done
  [[ -z $wrong ]] || die "infra/bundled-node.sh differs from the signed release, which has:$wrong"
  echo "the pinned Node.js $BUNDLED_NODE is that of the signed release"
}

# index.json lists the newest release first.
check_newest() {
  require node:nodejs
  download "$RELEASES/index.json"
  # shellcheck disable=SC2016 # JavaScript
  node --eval '
    const pinned = `v${process.argv[1]}`;
    const line = require("./index.json").filter((r) => r.version.split(".")[0] === pinned.split(".")[0]);
    const index = line.findIndex((r) => r.version === pinned);
    if (index < 0) process.exit(1);
    for (const r of line.slice(0, index)) console.log(r.version + (r.security ? " security" : ""));
  ' "$BUNDLED_NODE" >newer || die "$RELEASES/index.json does not list Node.js $BUNDLED_NODE"
  ! grep --quiet security newer || die "Node.js $BUNDLED_NODE lacks security fixes: pin the first" \
    "of these in infra/bundled-node.sh"$'\n'"$(<newer)"
  [[ ! -s newer ]] || echo "${GITHUB_ACTIONS:+::notice::}there is a newer Node.js: $(head -n 1 newer)"
  echo "Node.js $BUNDLED_NODE has all security fixes of its line"
}

[[ $# == 1 && $1 =~ ^(signed|newest)$ ]] || die "usage: ${0##*/} signed|newest"
require curl:curl
cd "$WORK"
"check_$1"
