# shellcheck shell=sh
# Starts a program of dist/ with the settings that it needs. The commands beside this file set
# `commands` to their folder and `program`, and source it.
root=${commands%/infra/commands}
program=$root/dist/services/$program/main.js
# shellcheck source=settings.sh
. "$commands/settings.sh"

[ -e "$program" ] || {
  echo "$program is missing. In a checkout, run 'npm run build'." \
    "An installation from git must run scripts: install again without --ignore-scripts." >&2
  exit 1
}

# The Debian package includes node. npm links a command beside node, which may not be on the PATH of
# systemd or cron.
if [ -z "${SHOAL_NODE:-}" ]; then
  SHOAL_NODE=$root/bin/node
  [ -x "$SHOAL_NODE" ] || SHOAL_NODE=${0%/*}/node
  [ -x "$SHOAL_NODE" ] || SHOAL_NODE=node
fi

export UV_THREADPOOL_SIZE="${UV_THREADPOOL_SIZE:-$NODE_THREADS}"
export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-$MALLOC_ARENAS}"
set -- "$program" "$@"
# Without the dashes, Node.js takes a command's --env-file for its own, and fails if it is missing.
case $program in */cli/main.js) set -- -- "$@" ;; esac
# Trust the certificates of this machine, because the list built into node lacks those added by
# update-ca-certificates.
: "${SSL_CERT_FILE:=/etc/ssl/certs/ca-certificates.crt}"
if [ -r "$SSL_CERT_FILE" ]; then
  export SSL_CERT_FILE
  set -- --use-openssl-ca "$@"
fi
# Only the daemon gets a flag for V8: with one, Node.js rejects the compiled code of its own modules.
case $program in */daemon/main.js) set -- "$NODE_MEMORY_FLAG" "$@" ;; esac
exec "$SHOAL_NODE" "$@"
