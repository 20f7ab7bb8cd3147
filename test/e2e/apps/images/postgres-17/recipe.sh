# shellcheck shell=bash disable=SC2034
# The image of the part, built from its own Dockerfile. The layers stay in the cache, so a change
# of a script does not install the packages again.
PART=$ROOT/parts/postgres-17
TAG=shoal-postgres:17
INPUTS+=("$PART/image" "$HERE/debian")

build() {
  local base buildah=(buildah --root "$CACHE/layers" --runroot "$CACHE/layers.run")
  ensure_build_packages
  base=$("$HERE/build.sh" debian)
  "${buildah[@]}" pull --quiet "docker-archive:$base"
  "${buildah[@]}" build --layers --pull-never --isolation chroot --format docker \
    --tag "docker.io/library/$TAG" "$PART/image"
  rm -f "$1.new"
  "${buildah[@]}" push --quiet "docker.io/library/$TAG" "docker-archive:$1.new:$TAG"
  mv "$1.new" "$1"
}
