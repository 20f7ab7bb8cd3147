#!/usr/bin/env bash
# image.sh FILE [TAG VOLUME]: builds the image `files:1`, which serves all files of its container on
# port 80, or the same under another tag and with a VOLUME.
# Containers mount the node's busybox, so that the archives contain no program.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
# shellcheck source=../../../infra/images/archive.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../infra/images/archive.sh"

root=$(mktemp -d)
trap 'rm -rf -- "$root"' EXIT
chmod 755 "$root"
cat >"$root/serve" <<'SCRIPT'
echo "$VERSION" >/version
trap exit TERM
/busybox httpd -f -h / &
wait
SCRIPT
volumes=${3:+',"Volumes":{"'$3'":{}}'}
image_pack "$root" '{"Cmd":["/busybox","sh","/serve"]'"$volumes}" "${2:-files:1}" "$1"
