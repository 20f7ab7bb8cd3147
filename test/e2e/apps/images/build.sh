#!/usr/bin/env bash
# build.sh NAME: prints the path of an image archive, and builds it first unless it is cached.
#
# Each image stands in for a public one. It has that image's name, users, paths, variables and stop
# signal, and the program of Debian 12. NAME/recipe.sh sets TAG, PACKAGES and CONFIG, and defines
# `finish`, which runs in the image's root. Packages are only unpacked, which takes a fraction of the
# time of an installation, so `finish` also does what their scripts would do.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
HERE=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
ROOT=$(realpath "$HERE/../../../..")
RECIPE=$HERE/${1:?usage: build.sh NAME}
CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/shoal/app-images
PATH_IN_IMAGE=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
# The files and folders whose change causes a new build. A recipe can add some.
INPUTS=("$HERE/build.sh" "$ROOT/infra/images/archive.sh" "$RECIPE")
# shellcheck source=../../../../infra/packages.sh
source "$ROOT/infra/packages.sh"
# shellcheck source=../../../../infra/images/archive.sh
source "$ROOT/infra/images/archive.sh"
IMAGE_OWNERS=()

# add_user NAME ID [DIRECTORY...]: adds a user with its group, and directories that it owns.
add_user() {
  printf '%s:x:%s:%s::/%s:/bin/sh\n' "$1" "$2" "$2" "${3:-}" >>etc/passwd
  printf '%s:x:%s:\n' "$1" "$2" >>etc/group
  (($# == 2)) || install -d -o "$2" -g "$2" "${@:3}"
}

# Unpacks the packages into the folder `root`. busybox supplies the commands that they lack.
unpack() {
  local mirror
  mirror=$(debian_mirror)
  apt_settings >apt.conf
  mmdebstrap --quiet --variant=extract --include="${PACKAGES[*]}" --aptopt="$PWD/apt.conf" \
    bookworm root ${mirror:+"$mirror"}
  rm -rf root/{dev,etc/apt,var/cache,var/lib/apt,var/run} root/etc/{hostname,resolv.conf} \
    root/usr/share/{doc,i18n,locale,man,perl} root/usr/lib/*/{gconv,perl,libperl*}
  busybox_rootfs base
  tar --create --directory base . | tar --extract --skip-old-files --directory root
  chmod 1777 root/tmp
  ln -s /run root/var/run
}

# build FILE
build() (
  local work=$CACHE/${RECIPE##*/}.work
  rm -rf --one-file-system -- "$work"
  umask 022
  mkdir "$work"
  cd "$work"
  unpack
  cd root
  [[ ! -e $RECIPE/entrypoint.sh ]] ||
    install -D "$RECIPE/entrypoint.sh" usr/local/bin/docker-entrypoint.sh
  finish
  image_pack "$work/root" "$CONFIG" "$TAG" "$work/image.tar"
  mv "$work/image.tar" "$1"
  rm -rf --one-file-system -- "$work"
)

# A recipe can replace the functions above.
# shellcheck source=postgres/recipe.sh
source "$RECIPE/recipe.sh"

sum=$(find "${INPUTS[@]}" -type f -print0 | LC_ALL=C sort -z | xargs -0 cat | sha256sum)
archive=$CACHE/$1-${sum:0:12}.tar
mkdir -p "$CACHE"
# Test files run in parallel, and share images.
exec {lock}>"$CACHE/$1.lock"
flock "$lock"
[[ -e $archive ]] || build "$archive" >&2
printf '%s\n' "$archive"
