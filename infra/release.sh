#!/usr/bin/env bash
# Makes all files of a release from the commit that is checked out. See docs/internals/releasing.md.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
INFRA_DIR=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
ROOT=$(realpath "$INFRA_DIR/..")
# shellcheck source=release/common.sh
source "$INFRA_DIR/release/common.sh"
# shellcheck source=node.sh
source "$INFRA_DIR/node.sh"

usage() {
  cat <<EOF
Usage: ${0##*/} [--key KEY] [--url URL] [--source-url URL] [--repository URL] DIR

Writes a release into DIR, which must be empty or missing: Debian packages for amd64 and arm64,
the npm package, a bill of materials, NOTES.md and SHA256SUMS. The checkout must be clean.

Options:
  --key KEY          Sign SHA256SUMS, and make a signed apt repository in DIR/apt
  --url URL          Where DIR/apt will be served; writes DIR/apt/shoal.sources
  --source-url URL   Where the files of this commit can be read, for the links in NOTES.md.
                     Without it, the notes name the files
  --repository URL   The git repository that the npm package names. npm accepts the package from
                     a workflow only if this is the workflow's repository

$KEY_HELP
EOF
}

check_checkout() {
  local changes tag=v$VERSION tags
  changes=$(git -C "$ROOT" status --porcelain --untracked-files=normal) ||
    die "$ROOT is not a git checkout"
  [[ -z $changes ]] || die "the checkout is not clean: commit or remove these changes"$'\n'"$changes"
  tags=$(git -C "$ROOT" tag --points-at HEAD --list 'v[0-9]*')
  if [[ $tags == "$tag" ]]; then
    ! grep --quiet --fixed-strings "## $VERSION (unreleased)" "$ROOT/CHANGELOG.md" ||
      die "the commit has the tag $tag, but CHANGELOG.md calls $VERSION unreleased"
  elif [[ -n $tags ]]; then
    die "the commit has the tag ${tags//$'\n'/ and }, but package.json has the version $VERSION"
  elif [[ -n $(git -C "$ROOT" tag --list "$tag") ]]; then
    die "$tag is another commit, and apt would take this one for older: raise the version in" \
      'package.json'
  fi
}

# build SOURCE_URL REPOSITORY: builds in a new clone, so that neither ignored files nor the modes of
# files nor the state of node_modules reach the release. No install script of a dependency runs.
build() (
  local arch package
  unset SHOAL_KEY_PASSPHRASE GNUPGHOME
  git clone --quiet --no-checkout --config core.autocrlf=false "$ROOT" "$WORK/shoal"
  cd "$WORK/shoal"
  git checkout --quiet --detach "$(git -C "$ROOT" rev-parse HEAD)"
  step 'installing the packages of package-lock.json'
  npm ci --include=dev --ignore-scripts --prefer-offline --no-audit --no-fund --loglevel=error >&2
  node infra/release/main.ts notes "$VERSION" "$1" >"$OUT/NOTES.md"
  step 'bundling'
  npm run --silent build -- --all-architectures
  touch dist/.built
  for arch in amd64 arm64; do
    step "packing for $arch"
    package=$(infra/package.sh --arch "$arch" --output "$OUT")
  done
  node infra/release/main.ts materials "$(dpkg-deb --field "$package" Version)" \
    >"$OUT/shoal-$VERSION.cdx.json"
  step 'packing for npm'
  # `private` keeps a checkout from being published. The others are of use only in a checkout.
  npm pkg delete private scripts devDependencies imports
  [[ -z $2 ]] || npm pkg set repository.type=git "repository.url=git+${2%.git}.git"
  npm pack --loglevel=error --pack-destination "$OUT" >/dev/null
)

main() {
  local key='' url='' source_url='' repository='' dir=''
  while (($# > 0)); do
    case $1 in
    -h | --help)
      usage
      return
      ;;
    --key | --url | --source-url | --repository)
      [[ -n ${2:-} ]] || die "$1 needs a value: see ${0##*/} --help"
      ;;&
    --key) key=$2 && shift ;;
    --url) url=$2 && shift ;;
    --source-url) source_url=$2 && shift ;;
    --repository) repository=$2 && shift ;;
    *)
      [[ $1 != -* && -z $dir ]] || die "unknown argument '$1': see ${0##*/} --help"
      dir=$1
      ;;
    esac
    shift
  done
  [[ -n $dir ]] || die "DIR is required: see ${0##*/} --help"
  [[ ! -e $dir || (-d $dir && -z $(ls -A -- "$dir")) ]] ||
    die "$dir is not an empty directory: name a new one"
  [[ -z $url || -n $key ]] || die '--url is the address of the apt repository, which needs --key'
  check_url --url "$url"
  check_url --source-url "$source_url"
  check_url --repository "$repository"
  require git:git dpkg-deb:dpkg
  ensure_node
  VERSION=$(node -p 'require(process.argv[1]).version' "$ROOT/package.json")
  check_checkout
  if [[ -n $key ]]; then
    require apt-ftparchive:apt-utils
    open_key "$key"
  fi
  mkdir -p -- "$dir"
  OUT=$WORK/out
  mkdir "$OUT"
  build "$source_url" "$repository"
  (cd "$OUT" && sha256sum -- *) >"$WORK/SHA256SUMS"
  mv "$WORK/SHA256SUMS" "$OUT"
  if [[ -n $key ]]; then
    step "signing with $FINGERPRINT"
    sign --detach-sign <"$OUT/SHA256SUMS" >"$OUT/SHA256SUMS.asc"
    "$INFRA_DIR/release/apt-repository.sh" --key "$FINGERPRINT" ${url:+--url "$url"} \
      "$OUT/apt" "$OUT"/*.deb
  fi
  mv -- "$OUT"/* "$dir"
  cat -- "$dir/SHA256SUMS"
}

main "$@"
