# shellcheck shell=bash
# Installs Shoal on a guest and controls shoald through systemd. The functions that daemon.sh also
# has are those that cluster.sh, status.sh and commands.sh call.

# The deadlines of cluster.sh, for emulated guests.
# shellcheck disable=SC2034
SOCKET_SECONDS=600 REQUEST_SECONDS=300 READY_SECONDS=300
# With its sockets listening, a client would start a stopped daemon again.
DAEMON_UNITS=(shoald-docker.socket shoald.socket shoald.service)

# Builds the package of this checkout and prints its path.
package_build() { "$ROOT/infra/package.sh" --output "$LAB_STATE/packages"; }

require_package() {
  [[ -f $1 && $(dpkg-deb --field "$1" Package 2>/dev/null) == shoal ]] ||
    die "$1 is not a package of Shoal: infra/package.sh builds one"
}

# daemon_install HOST FILE: also replaces the same or a newer version.
daemon_install() {
  local log
  log=$(host_dir "$1")/install.log
  guest_write "$1" /tmp/shoal.deb <"$2"
  guest_run "$1" env DEBIAN_FRONTEND=noninteractive apt-get install --yes --reinstall \
    --allow-downgrades /tmp/shoal.deb </dev/null >>"$log" 2>&1 ||
    die "$2 could not be installed on $1:"$'\n'"$(tail "$log")"
  daemon_await "$1" "$SOCKET_SECONDS"
}

daemon_is_running() { guest_run "$1" systemctl --quiet is-active shoald.service </dev/null; }
daemon_log_tail() { guest_run "$1" journalctl --unit shoald --lines 15 --output cat </dev/null; }
daemon_start() { guest_run "$1" systemctl start "${DAEMON_UNITS[@]}" </dev/null; }

daemon_stop() {
  guest_run "$1" systemctl stop "${DAEMON_UNITS[@]}" </dev/null
  say "$1: shoald stopped"
}

daemon_kill() {
  guest_run "$1" systemctl kill --kill-whom=main --signal=KILL shoald.service </dev/null
  say "$1: shoald killed; systemd starts it again"
}

# daemon_await HOST SECONDS: the request waits in systemd's socket until the daemon answers it.
daemon_await() {
  [[ $(curl --silent --max-time "$2" --unix-socket "$(host_socket "$1")" \
    http://localhost/_ping) == OK ]] ||
    die "shoald on $1 does not answer; the end of its log:"$'\n'"$(daemon_log_tail "$1")"
}
