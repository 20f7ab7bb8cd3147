# shellcheck shell=bash
# The commands of the lab of virtual machines. They replace those of commands.sh, except for stop,
# kill, start, capture, status and down, which both labs share.

# Sets MANAGERS, WORKERS, BARE, PACKAGE and SLOW_CLOCKS.
parse_up() {
  MANAGERS=1 WORKERS=1 BARE=0 PACKAGE='' SLOW_CLOCKS=1
  while (($# > 0)); do
    case $1 in
      --managers) MANAGERS=${2:-} ;;
      --workers) WORKERS=${2:-} ;;
      --package) PACKAGE=${2:-} ;;
      --slow-clocks) SLOW_CLOCKS=${2:-} ;;
      --bare)
        BARE=1
        shift
        continue ;;
      *) usage ;;
    esac
    (($# >= 2)) || usage
    shift 2
  done
  [[ $MANAGERS =~ ^[0-9]+$ && $WORKERS =~ ^[0-9]+$ && $SLOW_CLOCKS =~ ^[1-9]$ ]] || usage
  require_host_counts "$MANAGERS" "$WORKERS"
  [[ $PACKAGE =~ ^(none)?$ ]] || require_package "$PACKAGE"
  [[ ${SHOAL_VM_ACCEL:-} =~ ^(kvm|tcg)?$ ]] ||
    die "SHOAL_VM_ACCEL=$SHOAL_VM_ACCEL: must be kvm or tcg"
}

command_up() {
  local began=$SECONDS
  parse_up "$@"
  require_namespaces
  lock_lab --exclusive
  state_require_ours_or_empty
  image_ensure
  lab_exists && step "removing the lab that is in $LAB_STATE"
  remove_lab
  state_create
  ln -s "$(image_dir)" "$LAB_STATE/image"
  [[ -n $PACKAGE ]] || PACKAGE=$(package_build)
  guests_choose_accelerator
  say "$SLOW_CLOCKS $EPOCHSECONDS" >"$LAB_STATE/clock"
  step "booting the switch, $MANAGERS managers and $WORKERS workers in $LAB_STATE"
  cgroup_create_lab $((MANAGERS + WORKERS))
  hosts_create "$MANAGERS" "$WORKERS"
  switch_start
  guests_each set_up_guest
  [[ $BARE == 1 || $PACKAGE == none ]] || cluster_form
  step "ready after $((SECONDS - began)) s"
  status_table
  explain
}

set_up_guest() {
  guest_create "$1"
  guest_boot "$1"
  guest_write "$1" /etc/hosts <"$(host_dir "$1")/etc/hosts"
  [[ $PACKAGE != none ]] || return 0
  step "installing ${PACKAGE##*/} on $1"
  daemon_install "$1" "$PACKAGE"
}

command_image() {
  (($# == 0)) || usage
  image_ensure
  say "$(image_dir)"
}

command_exec() {
  local host=${1:-}
  [[ $# -ge 3 && $2 == -- ]] || usage
  shift 2
  require_host "$host"
  require_host_on "$host"
  [[ $host != switch ]] || host_enter switch "$@"
  guest_await "$host"
  guest_run "$host" "$@"
}

command_copy() {
  (($# == 2)) || usage
  require_one_host "$1"
  require_host_on "$1"
  [[ -f $2 ]] || die "$2 is not a file"
  guest_write "$1" "${2##*/}" <"$2"
}

command_install() {
  local package=${2:-}
  (($# == 1 || $# == 2)) || usage
  require_one_host "$1"
  require_host_on "$1"
  [[ -n $package ]] || package=$(package_build)
  require_package "$package"
  daemon_install "$1" "$package"
  say "$1: ${package##*/} installed"
}

command_power_off() {
  require_one_host "$@"
  ! host_is_on "$1" || guest_run "$1" timeout 60 sync </dev/null ||
    note "$1 could not sync its disk, and may lose writes"
  guest_cut_power "$1"
  say "$1: off"
}

command_power_cut() {
  require_one_host "$@"
  require_host_on "$1"
  guest_cut_power "$1"
  say "$1: off, unsynced writes are lost"
}

command_power_on() {
  require_one_host "$@"
  if host_is_on "$1"; then
    say "$1: is on already"
    return
  fi
  # Clean up first, because the guest may have turned itself off.
  guest_cut_power "$1"
  guest_boot "$1"
  say "$1: on"
}

command_reboot() {
  require_one_host "$@"
  require_host_on "$1"
  guest_reboot "$1"
  say "$1: rebooted"
}

# The guests stay connected to the switch itself, because ssh runs there.
command_partition() {
  require_hosts_to_cut "$@"
  partition "$@"
  in_switch nft flush set bridge faults cut_from_switch
  say "cut off from all others: $*"
}

command_heal() {
  (($# == 0)) || usage
  lock_lab --shared
  require_host switch
  in_switch nft flush set bridge faults cut
  say 'all hosts are connected'
}
