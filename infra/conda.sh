# shellcheck shell=bash
# Installs programs for tests from conda-forge.

# conda_ensure DIRECTORY FINISH PACKAGE...: installs the packages unless the directory has exactly
# these, and then runs the command FINISH.
conda_ensure() {
  local directory=$1 finish=$2 packages=("${@:3}")
  [[ -e $directory/complete && $(<"$directory/complete") == "${packages[*]}" ]] && return
  command -v micromamba >/dev/null || {
    echo "install micromamba to fetch these packages from conda-forge: ${packages[*]}" >&2
    exit 1
  }
  rm -rf -- "$directory"
  micromamba create --quiet --yes --prefix "$directory" --override-channels --channel conda-forge \
    "${packages[@]}" >&2
  "$finish"
  # The mark is written last, so that an interrupted download is repeated.
  echo "${packages[*]}" >"$directory/complete"
}
