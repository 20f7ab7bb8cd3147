# shellcheck shell=bash
# Common functions of the lab scripts: messages, waiting with a deadline, and locks that keep two
# commands from changing the same lab at once.

say() { printf '%s\n' "$*"; }
step() { printf '==> %s\n' "$*"; }
note() { printf 'lab: %s\n' "$*" >&2; }

# Exits with an error. The message names the object, the reason and what to do.
die() {
  printf 'lab: %s\n' "$*" >&2
  exit 1
}

# The script that messages tell the user to run.
lab_command() { printf '%s' "${LAB_COMMAND:-$LAB_DIR/lab}"; }

require_root() {
  [[ $EUID -eq 0 ]] && return
  die "the lab makes namespaces, cgroups and mounts, so it needs root: sudo $(lab_command) ..."
}

# Root inside a container may not be allowed to create namespaces and mounts.
require_namespaces() {
  unshare --mount --net --pid --fork --propagation private mount -t tmpfs none /mnt 2>/dev/null ||
    die 'root may not make namespaces and mounts here: if this is a container, run it privileged'
}

# wait_until SECONDS COMMAND...: repeats the command until it succeeds; fails at the deadline. The
# pauses grow from 20 to 200 ms, to leave the CPU to the awaited process.
wait_until() {
  local began=${EPOCHREALTIME/./} limit=$(($1 * 1000000)) waited pause
  shift
  until "$@"; do
    waited=$((${EPOCHREALTIME/./} - began))
    ((waited < limit)) || return 1
    pause=$((waited / 10 < 20000 ? 20000 : waited / 10 > 200000 ? 200000 : waited / 10))
    sleep_microseconds "$pause"
  done
}

# Sleeps without starting a process: a read from a pipe without data returns after its timeout.
sleep_microseconds() {
  local seconds
  [[ -n ${SILENT_PIPE:-} ]] || exec {SILENT_PIPE}<> <(:)
  printf -v seconds '%d.%06d' $(($1 / 1000000)) $(($1 % 1000000))
  read -r -t "$seconds" -u "$SILENT_PIPE" || true
}

# Closes all file descriptors except the first three, so that a long-running process does not keep
# the lab's lock or the caller's pipes open. Only for a subshell right before `exec`.
close_inherited_files() {
  local file number
  for file in /proc/self/fd/*; do
    number=${file##*/}
    ((number > 2)) && eval "exec $number>&-"
  done
}

# Another command may hold the lock for as long as a whole `up` takes.
LOCK_WAIT_SECONDS=300

# lock_take FILE MODE WHAT: MODE is --exclusive or --shared. The kernel releases the lock when this
# process ends, even if it is killed.
lock_take() {
  local descriptor
  mkdir -p "${1%/*}"
  exec {descriptor}>>"$1"
  flock "$2" --nonblock "$descriptor" || {
    note "waiting for another lab command that holds $3"
    flock "$2" --timeout "$LOCK_WAIT_SECONDS" "$descriptor" ||
      die "$3 is still held by another lab command after $LOCK_WAIT_SECONDS s: see fuser $1"
  }
  # The previous holder may have removed the file. Then try again with the new file.
  [[ $1 -ef /proc/self/fd/$descriptor ]] || lock_take "$@"
}

# Outside the state folder, because `down` removes that folder while it holds the lock.
lab_lock_file() { printf '/run/lock/shoal-lab-%s.lock' "$LAB_ID"; }
lock_lab() { lock_take "$(lab_lock_file)" "$1" "the lab in $LAB_STATE"; }

# Locks one host. Commands for different hosts may run in parallel; `up` and `down` wait for all of
# them.
lock_host() {
  lock_lab --shared
  require_host "$1"
  lock_take "$(host_dir "$1")/lock" --exclusive "host $1"
}
