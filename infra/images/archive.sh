# shellcheck shell=bash
# Builds container images without an image builder or a network: one layer from a folder, in the
# format of `docker save`. The same input gives the same bytes and therefore the same image ID.

# The time stamp of everything in an image, by default 2026-01-01. SOURCE_DATE_EPOCH is the
# convention of reproducible builds.
IMAGE_EPOCH=${SOURCE_DATE_EPOCH:-1767225600}
# All files of an image belong to root. A caller that empties this list keeps their owners.
IMAGE_OWNERS=(--owner=0 --group=0)
IMAGE_FETCH=$(dirname "$(realpath "${BASH_SOURCE[0]}")")/../fetch.sh

image_architecture() {
  case $(uname -m) in
    x86_64) printf amd64 ;;
    aarch64) printf arm64 ;;
    armv7l) printf arm ;;
    *) uname -m ;;
  esac
}

# image_tar FOLDER FILE [OPTION...]: packs a folder reproducibly: sorted, with fixed times.
image_tar() {
  tar --create --file "$2" --directory "$1" --sort=name --format=ustar --mtime="@$IMAGE_EPOCH" \
    "${IMAGE_OWNERS[@]}" --numeric-owner "${@:3}" .
}

sha256_of() {
  local sum
  sum=$(sha256sum "$1")
  printf '%s' "${sum%% *}"
}

# image_pack ROOTFS CONFIG TAG FILE: CONFIG is the JSON object of run-time settings (Cmd, Env, ...).
image_pack() {
  local rootfs=$1 config=$2 tag=$3 file=$4 work layer id created
  work=$(mktemp -d)
  image_tar "$rootfs" "$work/layer.tar"
  layer=$(sha256_of "$work/layer.tar")
  created=$(date --utc --date="@$IMAGE_EPOCH" +%Y-%m-%dT%H:%M:%SZ)
  mkdir -p "$work/image/$layer"
  mv "$work/layer.tar" "$work/image/$layer/layer.tar"
  printf '{"architecture":"%s","config":%s,"created":"%s","history":[{"created":"%s",' \
    "$(image_architecture)" "$config" "$created" "$created" >"$work/config"
  printf '"created_by":"infra/images"}],"os":"linux","rootfs":{"diff_ids":["sha256:%s"],' \
    "$layer" >>"$work/config"
  printf '"type":"layers"}}' >>"$work/config"
  id=$(sha256_of "$work/config")
  mv "$work/config" "$work/image/$id.json"
  printf '[{"Config":"%s.json","RepoTags":["%s"],"Layers":["%s/layer.tar"]}]' \
    "$id" "$tag" "$layer" >"$work/image/manifest.json"
  printf '{"%s":{"%s":"%s"}}' "${tag%:*}" "${tag##*:}" "$layer" >"$work/image/repositories"
  image_tar "$work/image" "$file" --mode=u=rwX,go=rX
  rm -rf -- "$work"
  printf '%s  %s  sha256:%s\n' "$file" "$tag" "$id"
}

# busybox_rootfs FOLDER: creates a small root file system with busybox and links for all its
# commands.
busybox_rootfs() {
  local program name
  program=$("$IMAGE_FETCH" busybox) || return
  mkdir -p "$1"/{bin,dev,etc,home,proc,root,run,sys,tmp,var/tmp}
  cp --dereference "$program" "$1/bin/busybox"
  for name in $("$program" --list); do
    [[ $name == busybox ]] || ln -s busybox "$1/bin/$name"
  done
  printf 'root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/:/bin/false\n' \
    >"$1/etc/passwd"
  printf 'root:x:0:\nnogroup:x:65534:\n' >"$1/etc/group"
  # Set all modes, because they would otherwise depend on the umask.
  find "$1" -type d -exec chmod 755 {} +
  chmod 755 "$1/bin/busybox"
  chmod 644 "$1/etc/passwd" "$1/etc/group"
  chmod 700 "$1/root"
  chmod 1777 "$1/tmp" "$1/var/tmp"
}
