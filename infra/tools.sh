#!/usr/bin/env bash
# tools.sh SET COMMAND...: runs a command with a set of programs first on the PATH. Debian 12 lacks
# them or has older ones, so they come from conda-forge, once.
# shellcheck source-path=SCRIPTDIR
set -euo pipefail
# shellcheck source=conda.sh
source "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/conda.sh"

usage() {
  printf 'usage: %s actionlint|cosign|git|storage|terraform COMMAND ...\n' "${0##*/}" >&2
  exit 2
}

(($# >= 2)) || usage
case $1 in
  # actionlint checks .github/workflows, and uses shellcheck for their commands.
  actionlint) PACKAGES=(actionlint=1 shellcheck) ;;
  cosign) PACKAGES=(cosign=3) ;;
  # A Git server, and the programs that encrypt the secrets in a repository.
  git) PACKAGES=(gitea=1 go-sops=3 age=1) ;;
  # A volume plugin, and servers for backups.
  storage) PACKAGES=(rclone=1 seaweedfs=4) ;;
  # OpenTofu runs Terraform's providers.
  terraform) PACKAGES=(opentofu=1 terraform-provider-docker=4) ;;
  *) usage ;;
esac
DIRECTORY=${XDG_CACHE_HOME:-$HOME/.cache}/shoal/$1

conda_ensure "$DIRECTORY" true "${PACKAGES[@]}"
PATH=$DIRECTORY/bin:$PATH exec "${@:2}"
