# shellcheck shell=bash
# The network between the hosts: a bridge in its own namespace (the switch, which boots like a
# host), a veth pair per host, and a set of port pairs that the bridge must not connect.

SUBNET=10.77.0
SWITCH_ADDRESS=$SUBNET.254
# The IPv6 address of a host ends like its IPv4 address: fd77::11 is 10.77.0.11.
SUBNET6=fd77:
# The addresses of managers start at .11 and those of workers at .21; .254 is the switch.
MANAGERS_MAX=10
WORKERS_MAX=200

require_host_counts() {
  (($1 >= 1 && $1 <= MANAGERS_MAX)) ||
    die "--managers $1: between 1 and $MANAGERS_MAX, as their addresses are $SUBNET.11 to .20"
  (($2 <= WORKERS_MAX)) || die "--workers $2: at most $WORKERS_MAX"
}

in_switch() {
  local pid
  pid=$(host_init_pid switch) || die "the lab's switch is not running: start again with 'up'"
  nsenter --target "$pid" --net "$@"
}

# The bridge needs a fixed hardware address, or it would change whenever hosts come and go.
# Addresses outside the lab are unreachable, so that connections fail at once. br_netfilter is off,
# because it is slow and may drop packets.
switch_start() {
  host_boot switch
  in_switch ip -batch - <<EOF
link set lo up
link add br0 address $(hardware_address "$SWITCH_ADDRESS") type bridge mcast_snooping 0
address add $SWITCH_ADDRESS/24 dev br0
link set br0 up
address add $(address6_of "$SWITCH_ADDRESS")/64 dev br0 nodad
route add unreachable default
EOF
  # shellcheck disable=SC2016 # expanded in the switch
  in_switch bash -c 'echo 1 >/proc/sys/net/ipv4/ip_forward
    for file in /proc/sys/net/bridge/bridge-nf-call-*; do [[ ! -e $file ]] || echo 0 >"$file"; done'
  in_switch nft -f - <<'EOF'
table bridge faults {
  set cut { type ifname . ifname; }
  set cut_from_switch { type ifname; }
  chain between { type filter hook forward priority 0; iifname . oifname @cut drop; }
  chain inwards { type filter hook input priority 0; iifname @cut_from_switch drop; }
  chain outwards { type filter hook output priority 0; oifname @cut_from_switch drop; }
}
EOF
}

# host_connect NAME: connects the host to the switch. The hardware address follows from the IP
# address, so that neighbours do not have to learn a new one after a reboot. Removes the link of the
# last boot, which the kernel may not have deleted yet.
host_connect() {
  local host=$1 pid address mtu=1500
  address=$(host_link_address "$host")
  [[ ! -e $LAB_STATE/mtu ]] || mtu=$(<"$LAB_STATE/mtu")
  pid=$(host_init_pid "$host") || die "host $host ended while it booted"
  in_switch ip link delete "p-$host" 2>/dev/null || true
  in_switch ip -batch - <<EOF
link add p-$host mtu $mtu type veth peer name eth0 mtu $mtu address $(hardware_address "$address") netns $pid
link set p-$host master br0 up
EOF
  nsenter --target "$pid" --net ip -batch - <<EOF
link set lo up
link set eth0 up
$(link_settings "$address")
EOF
  provider_connect "$pid"
}

# link_settings ADDRESS: a public address has no subnet, so its gateway must be declared on-link.
link_settings() {
  if [[ $1 == "$SUBNET".* ]]; then
    say "address add $1/24 dev eth0"
    say "address add $(address6_of "$1")/64 dev eth0 nodad"
    say "route add default via $SWITCH_ADDRESS"
  elif [[ $1 == *:* ]]; then
    say "address add $1/64 dev eth0 nodad"
    say "route add ::/0 via ${1%:*}:254"
  else
    say "address add $1/32 dev eth0"
    say "route add default via $SWITCH_ADDRESS dev eth0 onlink"
  fi
}

address6_of() {
  printf '%s:%s' "$SUBNET6" "${1##*.}"
}

# with_port ADDRESS PORT
with_port() { if [[ $1 == *:* ]]; then printf '[%s]:%s' "$@"; else printf '%s:%s' "$@"; fi; }

# The leading 02 marks a locally administered address.
hardware_address() {
  local -a part
  local address=$1
  [[ $address != *:* ]] || address=$SUBNET.${address##*:}
  IFS=. read -ra part <<<"$address"
  printf '02:4c:%02x:%02x:%02x:%02x' "${part[@]}"
}

# partition HOST...: cuts these hosts off from all others; they can still reach each other. Earlier
# partitions stay. The pairs contain names of ports, so they also survive a reboot of a host.
partition() {
  local inside other pairs=() lonely=()
  for inside in "$@"; do
    lonely+=("\"p-$inside\"")
    for other in $(hosts_all) outside; do
      [[ " $* " == *" $other "* ]] && continue
      pairs+=("\"p-$inside\" . \"p-$other\"" "\"p-$other\" . \"p-$inside\"")
    done
  done
  {
    printf 'add element bridge faults cut_from_switch { %s }\n' "$(join_with_commas "${lonely[@]}")"
    ((${#pairs[@]} == 0)) ||
      printf 'add element bridge faults cut { %s }\n' "$(join_with_commas "${pairs[@]}")"
  } | in_switch nft -f -
}

join_with_commas() {
  local IFS=,
  printf '%s' "$*"
}

# Removes all partitions. Flushes the neighbour tables, or the kernel would treat hosts as
# unreachable for up to three more seconds.
heal() {
  local host pid
  in_switch nft -f - <<'EOF'
flush set bridge faults cut
flush set bridge faults cut_from_switch
EOF
  in_switch ip neighbour flush dev br0
  for host in $(hosts_all); do
    pid=$(host_init_pid "$host") || continue
    nsenter --target "$pid" --net ip neighbour flush dev eth0
  done
}
