#!/usr/bin/env bash
# push.sh ARCHIVE REPOSITORY VERSION: uploads a version of an image with one layer to the registry of
# the lab. registry.ts explains the versions.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
ROOT=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../../..")
# shellcheck source=../../../infra/images/archive.sh
source "$ROOT/infra/images/archive.sh"
work=$(mktemp -d)
trap 'rm -rf -- "$work"' EXIT
mkdir "$work/image" "$work/change"
cp "$ROOT/LICENSE" "$work/change/$3"
tar --extract --file "$1" --directory "$work/image"
cd "$work/image"
layer=$(dirname -- */layer.tar)
config=$(grep --files-with-matches diff_ids -- *.json)

case $3 in
  next)
    tar --create --file next.tar --directory ../change "$3"
    sed -i "s|$layer\"|&,\"sha256:$(sha256_of next.tar)\"|; s|\"history\":\[|&{},|" "$config"
    sed -i 's|layer.tar"|&,"next.tar"|' manifest.json ;;
  rebuilt)
    tar --append --file "$layer/layer.tar" --directory ../change "$3"
    sed -i "s|$layer|$(sha256_of "$layer/layer.tar")|" "$config" ;;
esac
tar --create --file ../image.tar .
"$ROOT/infra/registry.sh" push ../image.tar "$2:$3"
