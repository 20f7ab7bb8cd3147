# shellcheck shell=bash
# Provides a Node.js that is new enough and an npm, and installs the packages of package-lock.json.

NODE_MAJOR_MIN=26
# How long a command waits while another one installs the packages.
NPM_WAIT_SECONDS=900

# shellcheck source=commands/settings.sh
source "$ROOT/infra/commands/settings.sh"
# shellcheck source=npm-settings.sh
source "$ROOT/infra/npm-settings.sh"
# shellcheck source=owner.sh
source "$ROOT/infra/owner.sh"

# node_is_new_enough [WRAPPER]
node_is_new_enough() {
  local version major
  version=$("$@" node --version 2>/dev/null) || return 1
  IFS=. read -r major _ <<<"${version#v}"
  ((major >= NODE_MAJOR_MIN))
}

# Puts the pinned npm first on the PATH. The npm of a distribution runs only on its own Node.js.
use_pinned_npm() {
  local folder
  folder=$(as_owner "$ROOT/infra/fetch.sh" npm) || exit
  PATH=$folder:$PATH
  # Node.js alone does not trust the authorities that were added to the machine.
  [[ -z ${NODE_EXTRA_CA_CERTS:-}$(npm_setting cafile)$(npm_setting ca) ]] || return 0
  npm_config_cafile=$(as_owner "$ROOT/infra/fetch.sh" certificates) || exit
  export npm_config_cafile
}

use_pinned_node() {
  local folder atomic
  npm_export_settings
  folder=$(as_owner "$ROOT/infra/fetch.sh" node) || exit
  # A minimal system lacks this library of Node.js, and only root could install it.
  if ! "$folder/bin/node" --version >/dev/null 2>&1; then
    atomic=$(as_owner "$ROOT/infra/fetch.sh" package libatomic1) || exit
    export LD_LIBRARY_PATH=$atomic/usr/lib/$HOSTTYPE-linux-gnu${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}
  fi
  use_pinned_npm
  PATH=$folder/bin:$PATH
}

# Uses the machine's Node.js and npm, or else the pinned ones. Those are in the cache of the
# checkout's owner, so that they serve that user and root.
ensure_node() {
  npm_export_settings
  node_is_new_enough as_owner || use_pinned_node
  command -v npm >/dev/null || use_pinned_npm
}

# Exits with instructions if Node.js is missing or too old. An installed daemon must not depend on a
# cache.
require_node() {
  local found='no node is on the PATH'
  if command -v node >/dev/null; then
    node_is_new_enough && return
    found="$(command -v node) is $(node --version)"
  fi
  cat >&2 <<EOF
Shoal needs Node.js $NODE_MAJOR_MIN or newer; $found.
Get it from https://nodejs.org/en/download, or with your version manager
(nvm install $NODE_MAJOR_MIN). Under sudo, root's PATH may lack it:
  sudo env "PATH=\$PATH" COMMAND
EOF
  exit 1
}

# npm records the installed packages in node_modules/.package-lock.json. If that file is older than
# package-lock.json, the packages have to be installed again.
install_node_modules_if_stale() {
  local installed=$ROOT/node_modules/.package-lock.json
  [[ -e $installed && ! $installed -ot $ROOT/package-lock.json ]] && return
  printf 'installing the packages of package-lock.json\n'
  return_checkout
  (cd "$ROOT" && as_owner npm ci --include=dev --no-audit --no-fund --loglevel=error) || {
    printf 'npm ci failed in %s: see above; it needs the npm registry or a filled cache\n' \
      "$ROOT" >&2
    exit 1
  }
  # npm does not touch its record if nothing changed.
  touch "$installed"
}

# Commands take turns, because two runs of npm at once delete each other's files.
ensure_node_modules() {
  {
    if ! flock --nonblock 7; then
      printf 'waiting for another command that checks or installs node_modules\n' >&2
      flock --timeout "$NPM_WAIT_SECONDS" 7 || {
        printf 'node_modules is still locked after %s s: see fuser %s\n' \
          "$NPM_WAIT_SECONDS" "$ROOT/package.json" >&2
        exit 1
      }
    fi
    install_node_modules_if_stale 7<&-
  } 7<"$ROOT/package.json"
}
