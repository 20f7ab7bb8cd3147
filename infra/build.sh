# shellcheck shell=bash
# Builds dist/, but only if a source file is newer than the last build. An npm package has a
# finished dist/ and no sources. Needs lab/common.sh and node.sh.

BUILD_STAMP=$ROOT/dist/.built
BUILD_LOCK=$ROOT/dist/.lock

build_is_stale() {
  [[ -e $BUILD_STAMP ]] || return 0
  [[ -n $(cd "$ROOT" && find lib proto model manager machine agent services infra/*.ts \
    package.json package-lock.json tsconfig.json -newer "$BUILD_STAMP" -type f -print -quit) ]]
}

# build_if_stale [FLAG...]: the flags are those of infra/bundle.ts.
# The lock keeps two commands from building into the same dist/.
build_if_stale() {
  [[ -e $ROOT/services ]] || return 0
  ensure_node_modules
  return_checkout
  as_owner mkdir -p "$ROOT/dist"
  as_owner touch "$BUILD_LOCK"
  (
    lock_take "$BUILD_LOCK" --exclusive "the build of $ROOT"
    build_is_stale || exit 0
    step 'building dist/'
    # Create the stamp before the build, so that files saved during the build count as newer.
    as_owner touch "$BUILD_STAMP.new"
    (cd "$ROOT" && as_owner npm run --silent build -- "$@") ||
      die "'npm run build' failed in $ROOT, see above"
    mv "$BUILD_STAMP.new" "$BUILD_STAMP"
  )
}
