#!/usr/bin/env bash
# Publishes a directory that infra/release.sh has made. The release workflow calls each step.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
HERE=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
# shellcheck source=common.sh
source "$HERE/common.sh"

usage() {
  cat <<EOF
Usage: ${0##*/} sign|apt|github|npm DIR

A step is skipped with a notice if a variable that it needs is empty.

  sign     Signs SHA256SUMS. Needs SIGNING_KEY, the text of an exported secret key, and
           SHOAL_KEY_PASSPHRASE if the key has one
  apt      Adds the packages to the apt repository at APT_DESTINATION, a path for rclone. Needs the
           key, too. APT_RCLONE_CONFIG is the text of rclone.conf, and APT_URL the public address
  github   Creates the release GITHUB_REF_NAME with the notes and files. Needs GH_TOKEN
  npm      Publishes the npm package as a trusted publisher. Needs NPM_PUBLISH, with any value
EOF
}

# needs VARIABLE...
needs() {
  local name
  for name; do
    [[ -z ${!name:-} ]] || continue
    printf '%sskipped the step %s, because %s is not set\n' "${GITHUB_ACTIONS:+::notice::}" \
      "$STEP" "$name"
    exit 0
  done
}

publish_sign() {
  needs SIGNING_KEY
  open_key <(printf '%s\n' "$SIGNING_KEY")
  sign --detach-sign <"$DIR/SHA256SUMS" >"$DIR/SHA256SUMS.asc"
}

# Starts from the published packages, so that earlier versions stay. Uploads the index last.
publish_apt() {
  local copy=$WORK/apt status=0
  needs APT_DESTINATION SIGNING_KEY
  require rclone:rclone
  if [[ -n ${APT_RCLONE_CONFIG:-} ]]; then
    export RCLONE_CONFIG=$WORK/rclone.conf
    printf '%s\n' "$APT_RCLONE_CONFIG" >"$RCLONE_CONFIG"
  fi
  rclone copy --retries 1 "${APT_DESTINATION%/}/pool" "$copy/pool" || status=$?
  case $status in
  0) ;;
  3) step "$APT_DESTINATION has no repository yet: creating it" ;;
  *) die "the published packages could not be read from $APT_DESTINATION, see above" ;;
  esac
  "$HERE/apt-repository.sh" --key <(printf '%s\n' "$SIGNING_KEY") ${APT_URL:+--url "$APT_URL"} \
    "$copy" "$DIR"/*.deb
  rclone copy --checksum --include '*.deb' "$copy" "$APT_DESTINATION"
  rclone copy --ignore-times --exclude '*.deb' --exclude InRelease "$copy" "$APT_DESTINATION"
  rclone copy --ignore-times --include InRelease "$copy" "$APT_DESTINATION"
}

publish_github() {
  needs GH_TOKEN GITHUB_REF_NAME
  require gh:gh
  if [[ $(gh release view "$GITHUB_REF_NAME" --json isDraft --jq .isDraft 2>/dev/null) == false ]]; then
    step "the release $GITHUB_REF_NAME exists already"
    return
  fi
  {
    cat "$DIR/NOTES.md"
    [[ -z ${APT_URL:-} ]] || printf '\nThe apt repository is at <%s>.\n' "$APT_URL"
  } | gh release create "$GITHUB_REF_NAME" --verify-tag --title "Shoal ${GITHUB_REF_NAME#v}" \
    --notes-file - "$DIR"/{shoal*,NOTES.md,SHA256SUMS*}
}

# npm exchanges the identity that GitHub gives to the job for a short-lived token. The runner's own npm
# may be too old for that.
publish_npm() {
  needs NPM_PUBLISH
  [[ -n ${ACTIONS_ID_TOKEN_REQUEST_URL:-} ]] ||
    die "npm trusts only a job of GitHub with the permission 'id-token: write'; by hand, run" \
      "'npm login' and 'npm publish $DIR/shoal-VERSION.tgz'"
  cd "$WORK"
  "$HERE/../node-release.sh" bundled npm publish "$DIR"/shoal-*.tgz
}

if [[ ${1:-} == -h || ${1:-} == --help ]]; then
  usage
  exit
fi
[[ $# == 2 && $1 =~ ^(sign|apt|github|npm)$ ]] || die "name a step and DIR: see ${0##*/} --help"
STEP=$1
DIR=$(realpath -- "$2")
(cd "$DIR" && sha256sum --check --quiet SHA256SUMS) ||
  die "$2 is not a release as infra/release.sh has made it"
"publish_$STEP"
