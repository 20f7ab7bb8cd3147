# shellcheck shell=bash
# A host is a process tree with its own network, mount, PID, UTS and IPC namespaces. When its init
# (host-init.sh) ends, the kernel kills everything else in the host.

# A boot takes tens of milliseconds, but much longer on an overloaded machine.
BOOT_SECONDS=20

host_is_on() { process_alive "$(host_dir "$1")/init.proc"; }
host_init_pid() { process_pid "$(host_dir "$1")/init.proc"; }
host_has_booted() { [[ -e $(host_dir "$1")/booted ]]; }
host_has_booted_or_failed() { host_has_booted "$1" || ! kill -0 "$2" 2>/dev/null; }

require_host_on() {
  host_is_on "$1" || die "host $1 is off: boot it with '$(lab_command) power-on $1'"
}

# Prints the PATH of a host. On one with its own system, no program of the machine hides the system's.
host_path() {
  [[ ! -e $(host_dir "$1")/system ]] || printf '/usr/local/bin:/usr/sbin:/usr/bin:'
  printf '%s' "$PATH"
}

# host_create NAME ADDRESS: creates the host's disk.
host_create() {
  local dir
  dir=$(host_dir "$1")
  mkdir -p "$dir/data" "$dir/etc"
  printf '%s\n' "$1" >"$dir/etc/hostname"
  # No name server listens there, so lookups of unknown names fail at once instead of after a
  # timeout.
  printf 'nameserver 127.0.0.1\noptions timeout:1 attempts:1\n' >"$dir/etc/resolv.conf"
  printf '%s\n' "$2" >"$dir/address"
}

# hosts_create MANAGERS WORKERS: creates the disks of all hosts and of the switch.
hosts_create() {
  local index
  host_create switch "$SWITCH_ADDRESS"
  for ((index = 1; index <= $1; index++)); do
    host_create "m$index" "$SUBNET.$((10 + index))"
  done
  for ((index = 1; index <= $2; index++)); do
    host_create "w$index" "$SUBNET.$((20 + index))"
  done
  hosts_write_names
}

# Writes /etc/hosts of all hosts, so that they can reach each other by name.
hosts_write_names() {
  local host names switch=$SWITCH_ADDRESS
  [[ $(host_address m1) != *:* ]] || switch=$(address6_of "$switch")
  names=$(printf '127.0.0.1 localhost\n::1 localhost ip6-localhost\n%s switch registry\n' "$switch")
  for host in $(hosts_all); do
    names+=$'\n'"$(host_address "$host") $host"
  done
  for host in switch outside $(hosts_all); do
    ! host_exists "$host" || printf '%s\n' "$names" >"$(host_dir "$host")/etc/hosts"
  done
}

# host_boot NAME: starts init in new namespaces. The disk keeps its content from earlier boots.
host_boot() {
  local dir
  dir=$(host_dir "$1")
  rm -f "$dir/booted" "$dir/init.proc" "$dir/shoald.proc" "$dir/sockets.proc"
  cgroup_create_host "$1"
  (
    cgroup_join_host "$1"
    cd /
    close_inherited_files
    exec setsid unshare --fork --net --mount --pid --uts --ipc --propagation private \
      "$LAB_DIR/host-init.sh" "$dir" "$1"
  ) </dev/null >>"$dir/boot.log" 2>&1 &
  disown
  wait_until "$BOOT_SECONDS" host_has_booted_or_failed "$1" "$!" || true
  host_has_booted "$1" ||
    die "host $1 did not boot: $(tail -n 5 "$dir/boot.log")"
}

# Killing init ends all processes of the host, and with them its mounts and its network namespace.
# Only the cgroup has to be removed; host_connect removes the old network link. The link goes down
# first, because a machine without power does not close its connections.
host_power_off() {
  (in_switch ip link set "p-$1" down) 2>/dev/null || true
  process_signal "$(host_dir "$1")/init.proc" KILL || true
  disk_resume "$1"
  cgroup_remove "$LAB_CGROUP/$1"
  rm -f "$(host_dir "$1")"/{booted,init.proc,shoald.proc,sockets.proc}
}

# How long a new process may take to write its record.
LAUNCH_SECONDS=10

# host_launch NAME RECORD LOG COMMAND...: starts a background command as a child of the host's init
# and writes its PID and start time to RECORD.
host_launch() {
  local host=$1 record=$2 log=$3 init
  shift 3
  init=$(host_init_pid "$host") || die "host $host is off"
  rm -f "$record"
  (
    cgroup_join_host "$host"
    close_inherited_files
    exec nsenter --target "$init" --pid "$LAB_DIR/launch.sh" "$record" "$log" "$init" "$@"
  )
  wait_until "$LAUNCH_SECONDS" test -s "$record" ||
    die "on $host, this could not be started: $*"$'\n'"$(tail -n 5 "$log")"
}

# host_enter NAME COMMAND...: replaces this process by a command on the host, in the caller's
# directory if the host has it.
host_enter() {
  local host=$1 pid
  shift
  pid=$(host_init_pid "$host") || die "host $host went off"
  cgroup_join_host "$host"
  # shellcheck disable=SC2016 # expanded by the inner shell, inside the host
  exec nsenter --target "$pid" --net --mount --pid --uts --ipc \
    env DOCKER_HOST="unix://$(host_socket "$host")" HOSTNAME="$host" PATH="$(host_path "$host")" \
    bash -c 'cd -- "$1" 2>/dev/null || cd /; shift; exec "$@"' bash "$PWD" "$@"
}
