# shellcheck shell=bash
# Starts and stops the shoald of a host. Containers and containerd are children of the host's init,
# so they are not affected.
#
# SHOALD replaces the command: words without quotes, to which the lab appends its flags; empty for
# hosts without a daemon. SHOALD_ARGS adds flags. SHOAL_DIST=0 runs the sources.

# shoald finishes running requests before it exits.
STOP_SECONDS=30
KILL_SECONDS=10
LOG_LINES_SHOWN=15

daemon_wanted() { [[ -z ${SHOALD+set} || -n $SHOALD ]]; }
daemon_is_running() { process_alive "$(host_dir "$1")/shoald.proc"; }
daemon_is_gone() { ! daemon_is_running "$1"; }
daemon_log_tail() { tail -n "$LOG_LINES_SHOWN" "$(host_dir "$1")/shoald.log" 2>/dev/null || true; }

# The lab runs dist/ by default, because compiling the sources makes every start slow.
daemon_runs_dist() { [[ ${SHOAL_DIST:-1} != 0 ]]; }

daemon_build() {
  [[ -z ${SHOALD+set} ]] && daemon_runs_dist || return 0
  build_if_stale
}

# Sets DAEMON_PROGRAM.
daemon_choose_program() {
  if [[ -n ${SHOALD:-} ]]; then
    read -ra DAEMON_PROGRAM <<<"$SHOALD"
  elif daemon_runs_dist; then
    [[ -e $ROOT/dist/services/daemon/main.js ]] ||
      die "dist/services/daemon/main.js is missing: run 'npm run build', or set SHOAL_DIST=0"
    DAEMON_PROGRAM=(node "$NODE_MEMORY_FLAG" "$ROOT/dist/services/daemon/main.js")
  else
    DAEMON_PROGRAM=(node "$NODE_MEMORY_FLAG" --conditions=source "$ROOT/services/daemon/main.ts")
  fi
}

# Exits if there is no daemon to start. Call it before changing anything.
require_daemon_program() { ! daemon_wanted || daemon_choose_program; }

# Sets DAEMON_FLAGS for host $1.
daemon_choose_flags() {
  local dir
  dir=$(host_dir "$1")
  DAEMON_FLAGS=(
    --data-root "$dir/data" --exec-root /run/shoal --pidfile "$dir/shoald.pid"
    -H "unix://$(host_socket "$1")" --cgroup-parent "$LAB_CGROUP/$1/shoal" --log-level info)
  # A rented machine has only what its user passes to `swarm init` or `swarm join`.
  host_is_rented "$1" || DAEMON_FLAGS+=(--swarm-default-advertise-addr "$(host_address "$1")")
  [[ ! -e $dir/etc/shoal.json ]] || DAEMON_FLAGS+=(--config-file "$dir/etc/shoal.json")
  [[ -z ${SHOAL_LAB_RUNTIME:-} ]] || DAEMON_FLAGS+=(--default-runtime "$SHOAL_LAB_RUNTIME")
  local -a extra
  read -ra extra <<<"${SHOALD_ARGS:-}"
  DAEMON_FLAGS+=("${extra[@]}")
}

# Sets DAEMON_ENVIRONMENT for host $1. The caller's environment is not passed on, because it may name,
# for example, a proxy that the lab cannot reach.
daemon_choose_environment() {
  DAEMON_ENVIRONMENT=("PATH=$(host_path "$1")" "HOME=$HOME" LANG=C.UTF-8
    "UV_THREADPOOL_SIZE=$NODE_THREADS" "MALLOC_ARENA_MAX=$MALLOC_ARENAS")
  local name
  for name in NODE_OPTIONS ${!SHOAL_@}; do
    [[ -z ${!name:-} ]] || DAEMON_ENVIRONMENT+=("$name=${!name}")
  done
}

# In the host's own /run, which is empty after a power cut.
HELD_SOCKETS=/run/lab-sockets
HOLDER_SECONDS=10

sockets_are_held() {
  process_alive "$(host_dir "$1")/sockets.proc" &&
    [[ -s /proc/$(host_init_pid "$1")/root$HELD_SOCKETS ]]
}

# sockets_hold HOST: opens the API sockets for programs and containers on the host. They stay open
# while the daemon restarts. The daemon itself opens only HOST/docker.sock.
sockets_hold() {
  local dir paths=(/run/docker.sock /run/shoal/docker.sock)
  dir=$(host_dir "$1")
  sockets_are_held "$1" && return
  [[ ! -e $dir/engine.enabled ]] || paths=(/run/shoal/docker.sock)
  mkdir -p "/proc/$(host_init_pid "$1")/root/run/shoal"
  host_launch "$1" "$dir/sockets.proc" "$dir/boot.log" "$LAB_DIR/sockets.pl" hold \
    "$HELD_SOCKETS" "${paths[@]}"
  wait_until "$HOLDER_SECONDS" sockets_are_held "$1" ||
    die "the sockets of $1 could not be made: $(tail -n 5 "$dir/boot.log")"
}

# daemon_start HOST: returns when the process runs; its socket may not answer yet.
daemon_start() {
  local dir
  daemon_wanted || return 0
  dir=$(host_dir "$1")
  daemon_choose_program
  daemon_choose_flags "$1"
  daemon_choose_environment "$1"
  # Tests must not depend on how full the machine's own disk is.
  [[ -e $dir/disk.img ]] || DAEMON_ENVIRONMENT+=(SHOAL_DISK_FILLING=ignore)
  sockets_hold "$1"
  [[ ${SHOALD:-} != *dockerd* ]] || engine_hide_directory "$1"
  host_launch "$1" "$dir/shoald.proc" "$dir/shoald.log" env -i -C "$ROOT" \
    "${DAEMON_ENVIRONMENT[@]}" "$LAB_DIR/sockets.pl" pass "$HELD_SOCKETS" \
    "${DAEMON_PROGRAM[@]}" "${DAEMON_FLAGS[@]}"
}

# daemon_end HOST SIGNAL SECONDS: sends the signal, waits for the exit and prints how long it took.
daemon_end() {
  local began=${EPOCHREALTIME/./}
  process_signal "$(host_dir "$1")/shoald.proc" "$2" || {
    say "$1: shoald is not running"
    return
  }
  wait_until "$3" daemon_is_gone "$1" ||
    die "shoald on $1 is still running $3 s after SIG$2:" "$(daemon_log_tail "$1")"
  say "$1: shoald ended $(((${EPOCHREALTIME/./} - began) / 1000)) ms after SIG$2"
}

daemon_stop() { daemon_end "$1" TERM "$STOP_SECONDS"; }
daemon_kill() { daemon_end "$1" KILL "$KILL_SECONDS"; }

socket_answers() {
  [[ -S $1 && $(curl --silent --max-time 2 --unix-socket "$1" http://localhost/_ping 2>/dev/null) == OK ]]
}

daemon_answers() { socket_answers "$(host_socket "$1")"; }

daemon_answers_or_has_ended() { daemon_is_gone "$1" || daemon_answers "$1"; }

# daemon_await HOST SECONDS: waits until `_ping` is answered. Fails at once if the daemon has
# exited.
daemon_await() {
  wait_until "$2" daemon_answers_or_has_ended "$1" && daemon_answers "$1" && return
  local why='has ended'
  ! daemon_is_running "$1" || why="does not answer on $(host_socket "$1") after $2 s"
  die "shoald on $1 $why; the end of its log:"$'\n'"$(daemon_log_tail "$1")"
}
