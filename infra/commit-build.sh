#!/usr/bin/env bash
# Prints the directory of a build of a commit of this repository, and makes that build once.
set -euo pipefail
cd "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/.."

CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/shoal/commits

build() {
  rm -rf -- "$directory"
  mkdir "$directory"
  git archive "$commit" | tar --extract --touch --directory "$directory"
  cd "$directory"
  npm ci --include=dev --no-audit --no-fund --prefer-offline
  npm run --silent build
  # The lab of that commit builds again unless this stamp is newer than the sources.
  touch dist/.built
}

if (($# != 1)); then
  printf 'usage: %s COMMIT\n' "${0##*/}" >&2
  exit 2
fi
commit=$(git rev-parse --verify --end-of-options "$1^{commit}")
directory=$CACHE/$commit
mkdir -p "$CACHE"
# The stamp is written last, so that an interrupted build is repeated. With the lock, a second
# command waits for the build of the first.
{
  flock 9
  if [[ ! -e $directory/dist/.built ]]; then
    printf 'building %s in %s\n' "$1" "$directory"
    build
  fi
} 9>"$directory.lock" >&2
printf '%s\n' "$directory"
