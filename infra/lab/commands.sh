# shellcheck shell=bash
# The commands of the lab, one function each.

# All processes of the lab start in its cgroup, so this also removes a lab whose `up` was killed
# half way. Namespaces end with their processes.
remove_lab() {
  local host
  for host in $(hosts_all); do disk_resume "$host"; done
  cgroup_remove "$LAB_CGROUP"
  state_remove
}

lab_exists() { state_is_ours || [[ -n $(cgroup_processes "$LAB_CGROUP") ]]; }

# Sets MANAGERS, WORKERS, BARE, ENGINES, DISKS and SYSTEM, and the options of provider.sh.
parse_up() {
  local disk
  MANAGERS=3 WORKERS=2 BARE=0 ENGINES=0 DISKS=() SYSTEM=${SHOAL_LAB_ROOT:-}
  PUBLIC=0 NAT=() APART=0 MTU='' DROP_FOREIGN=0 OUTSIDE=0 IPV6_ONLY=0
  while (($# > 0)); do
    case $1 in
      --managers) MANAGERS=${2:-} ;;
      --workers) WORKERS=${2:-} ;;
      --disk) DISKS+=("${2:-}") ;;
      --root) SYSTEM=${2:-} ;;
      --nat) PUBLIC=1 NAT+=("${2:-}") ;;
      --mtu) MTU=${2:-} ;;
      *)
        parse_up_switch "$1"
        shift
        continue ;;
    esac
    (($# >= 2)) || usage
    shift 2
  done
  [[ $MANAGERS =~ ^[0-9]+$ && $WORKERS =~ ^[0-9]+$ ]] || usage
  require_host_counts "$MANAGERS" "$WORKERS"
  require_system "$SYSTEM"
  for disk in "${DISKS[@]}"; do require_disk_request "$disk" "$MANAGERS" "$WORKERS"; done
  require_provider_request
}

# Parses an option of `up` that has no value.
parse_up_switch() {
  case $1 in
    --bare) BARE=1 ;;
    --docker) BARE=1 ENGINES=1 ;;
    --public) PUBLIC=1 ;;
    --ipv6-only) IPV6_ONLY=1 ;;
    --apart) APART=1 ;;
    --drop-foreign) DROP_FOREIGN=1 ;;
    --outside) OUTSIDE=1 ;;
    *) usage ;;
  esac
}

command_up() {
  local host began=$SECONDS
  parse_up "$@"
  ensure_packages
  ((${#NAT[@]} == 0)) || ensure_nat_packages
  ensure_node
  require_namespaces
  lock_lab --exclusive
  state_require_ours_or_empty
  daemon_build
  if [[ -n $SYSTEM ]]; then system_ensure "$SYSTEM"; elif ((ENGINES == 1)); then engine_fetch; fi
  lab_exists && step "removing the lab that is in $LAB_STATE"
  remove_lab
  step "booting the switch, $MANAGERS managers and $WORKERS workers in $LAB_STATE"
  state_create
  cgroup_create_lab $((MANAGERS + WORKERS))
  hosts_create "$MANAGERS" "$WORKERS"
  provider_create
  disks_create "${DISKS[@]}"
  switch_start
  provider_start
  for host in $(hosts_all); do
    [[ -z $SYSTEM ]] || system_enable "$host" "$SYSTEM"
    ((ENGINES == 0)) || engine_enable "$host"
    start_host "$host"
  done
  cluster_await_daemons
  for host in $(hosts_all); do engine_await "$host" "$SOCKET_SECONDS"; done
  ((BARE == 1)) || cluster_form
  step "ready after $((SECONDS - began)) s"
  status_table
  explain
}

start_host() {
  host_boot "$1"
  host_connect "$1"
  engine_start "$1"
  daemon_start "$1"
}

explain() {
  say ''
  say "docker -H unix://$(host_socket m1) node ls      any docker command, on any host"
  say "$(lab_command) exec m1 -- sh                      a shell on a host"
  say "$(lab_command) down                               remove everything"
}

command_exec() {
  local host=${1:-}
  [[ $# -ge 3 && $2 == -- ]] || usage
  shift 2
  require_host "$host"
  require_host_on "$host"
  host_enter "$host" "$@"
}

command_stop() {
  require_one_host "$@"
  daemon_stop "$1"
}

command_kill() {
  require_one_host "$@"
  daemon_kill "$1"
}

command_start() {
  require_one_host "$@"
  require_host_on "$1"
  if daemon_is_running "$1"; then
    say "$1: shoald is running already"
    return
  fi
  ensure_node
  daemon_start "$1"
  say "$1: shoald started"
}

command_power_off() {
  require_one_host "$@"
  engine_note_disabled "$1"
  host_power_off "$1"
  say "$1: off"
}

command_power_cut() {
  require_one_host "$@"
  disk_exists "$1" ||
    die "host $1 has no disk of its own that could lose writes: start the lab with --disk SIZE"
  require_host_on "$1"
  engine_note_disabled "$1"
  disk_cut_power "$1"
  say "$1: off, unsynced writes are lost"
}

command_power_on() {
  require_one_host "$@"
  if host_is_on "$1"; then
    say "$1: is on already"
    return
  fi
  ensure_node
  require_daemon_program
  # Clean up first, because the host may be off only because its init has died.
  host_power_off "$1"
  start_host "$1"
  say "$1: on"
}

command_hang_disk() {
  require_one_host "$@"
  disk_hang "$1"
  say "$1: writes to the disk hang"
}

command_resume_disk() {
  require_one_host "$@"
  require_disk "$1"
  disk_resume "$1"
  say "$1: the disk takes writes"
}

command_fail_disk() {
  require_one_host "$@"
  disk_fail "$1"
  say "$1: the disk is read-only"
}

command_freeze() {
  require_one_host "$@"
  require_host_on "$1"
  cgroup_signal_all "$LAB_CGROUP/$1" STOP
  say "$1: frozen"
}

command_thaw() {
  require_one_host "$@"
  require_host_on "$1"
  cgroup_signal_all "$LAB_CGROUP/$1" CONT
  say "$1: thawed"
}

require_one_host() {
  (($# == 1)) || usage
  [[ $1 != switch ]] || die 'the switch is not a host: it lives as long as the lab'
  [[ $1 != outside ]] || die "the host 'outside' has no shoald, and lives as long as the lab"
  lock_host "$1"
}

require_hosts_to_cut() {
  (($# >= 1)) || usage
  local host
  lock_lab --shared
  for host in "$@"; do
    [[ $host != switch ]] || die "the switch cannot be cut off from itself"
    require_host "$host"
  done
}

command_partition() {
  require_hosts_to_cut "$@"
  partition "$@"
  say "cut off from all others: $*"
}

command_heal() {
  (($# == 0)) || usage
  lock_lab --shared
  require_host switch
  heal
  say 'all hosts are connected'
}

command_close_port() {
  local set=closed
  [[ $# == 2 || ($# == 3 && $3 == --stateful) ]] || usage
  (($# == 2)) || set=stateful
  require_port "$2"
  require_one_host "$1"
  firewall_set "$1" "$2" "$set"
  say "$1: $2 is closed"
}

command_open_port() {
  (($# == 2)) || usage
  require_port "$2"
  require_one_host "$1"
  firewall_set "$1" "$2"
  say "$1: $2 is open"
}

command_capture() {
  [[ $# == 1 && $1 =~ ^(start|stop)$ ]] || usage
  lock_host switch
  if [[ $1 == start ]]; then
    ensure_capture_packages
    capture_start
    say 'the capture runs'
  else
    capture_stop
    say "$(capture_path pcap)"
  fi
}

command_status() {
  case ${1:-} in
    '') status_table ;;
    --json) status_json ;;
    *) usage ;;
  esac
}

command_down() {
  (($# == 0)) || usage
  lock_lab --exclusive
  if lab_exists; then
    remove_lab
    say "the lab in $LAB_STATE is gone"
  else
    cgroup_remove "$LAB_CGROUP"
    say "there is no lab in $LAB_STATE"
  fi
  rm -f "$(lab_lock_file)"
}
