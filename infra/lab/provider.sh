# shellcheck shell=bash
# Imitates the network of a provider of rented machines: public addresses, one-to-one NAT, a smaller
# MTU, a filter of source addresses, and a firewall outside the hosts. The switch is the router.

# Ranges for documentation (RFC 5737). A public address ends like the host's private one.
PUBLIC_SUBNET=203.0.113
OUTSIDE_SUBNET=198.51.100
OUTSIDE_NUMBER=240
# The same for IPv6 (RFC 3849).
PUBLIC_SUBNET6=2001:db8:
# IPv6 needs 1,280 bytes; clouds offer up to 9,001.
MTU_MIN=1280
MTU_MAX=9001
# A stateful firewall forgets an idle flow after this time, as Linux does for UDP without a reply.
FLOW_SECONDS=30

# Checks the options of `parse_up` that concern the network.
require_provider_request() {
  local host
  for host in "${NAT[@]}"; do
    [[ $host == all ]] || is_planned_host "$host" ||
      die "--nat $host: must be 'all', or one of the $MANAGERS managers and $WORKERS workers, such as m1"
  done
  ((APART == 0 || ${#NAT[@]} > 0)) || die '--apart separates hosts behind NAT: add --nat all'
  ((IPV6_ONLY == 0 || ${#NAT[@]} + DROP_FOREIGN == 0)) ||
    die '--nat and --drop-foreign work on IPv4 addresses: leave them out, or --ipv6-only'
  [[ -z $MTU ]] || { [[ $MTU =~ ^[1-9][0-9]{3}$ ]] && ((MTU >= MTU_MIN && MTU <= MTU_MAX)); } ||
    die "--mtu $MTU: between $MTU_MIN and $MTU_MAX"
}

is_planned_host() {
  [[ $1 =~ ^([mw])([1-9][0-9]{0,2})$ ]] || return 1
  local count=$WORKERS
  [[ ${BASH_REMATCH[1]} == w ]] || count=$MANAGERS
  ((BASH_REMATCH[2] <= count))
}

# Gives the hosts that `hosts_create` has made their public addresses, and creates the host `outside`.
provider_create() {
  local host address subnet=$SUBNET
  [[ -z $MTU ]] || say "$MTU" >"$LAB_STATE/mtu"
  ((${#NAT[@]} == 0)) || : >"$LAB_STATE/nat"
  if ((PUBLIC == 1)); then
    subnet=$OUTSIDE_SUBNET
    for host in $(hosts_all); do
      address=$(host_address "$host")
      [[ ! " ${NAT[*]} " =~ \ (all|$host)\  ]] || say "$address" >"$(host_dir "$host")/private"
      say "$PUBLIC_SUBNET.${address##*.}" >"$(host_dir "$host")/address"
    done
  fi
  ((OUTSIDE == 0)) || host_create outside "$subnet.$OUTSIDE_NUMBER"
  ((IPV6_ONLY == 0)) || provider_remove_ipv4
  hosts_write_names
}

provider_remove_ipv4() {
  local host address subnet=$SUBNET6
  ((PUBLIC == 0)) || subnet=$PUBLIC_SUBNET6
  for host in $(hosts_all) outside; do
    host_exists "$host" || continue
    address=$(host_address "$host")
    say "$subnet:${address##*.}" >"$(host_dir "$host")/address"
  done
}

host_is_rented() { [[ $(host_address "$1") != "$SUBNET".* ]]; }

# Sets the switch up for the options of `up`, and boots the host `outside`.
provider_start() {
  if ((IPV6_ONLY == 1)); then
    in_switch ip address add "$PUBLIC_SUBNET6:254/64" dev br0 nodad
  elif ((PUBLIC == 1)); then
    provider_route
  fi
  ((${#NAT[@]} == 0)) || provider_translate
  ((APART == 0)) || in_switch nft -f - <<'END'
table bridge apart {
  chain between { type filter hook forward priority 0; policy drop; }
}
END
  ((DROP_FOREIGN == 0)) || provider_drop_foreign
  ((OUTSIDE == 0)) || { host_boot outside && host_connect outside; }
}

# Packets leave by the link on which they came, which must cause no redirects. The neighbours are
# permanent, so that a host without power is silent instead of unreachable.
provider_route() {
  local host address
  {
    say "address add $PUBLIC_SUBNET.254/24 dev br0"
    say "route add $OUTSIDE_SUBNET.0/24 dev br0"
    for host in $(hosts_all); do
      address=$(host_link_address "$host")
      say "neighbour add $address lladdr $(hardware_address "$address") dev br0 nud permanent"
    done
  } | in_switch ip -batch -
  # shellcheck disable=SC2016 # expanded in the switch
  in_switch bash -c 'for file in /proc/sys/net/ipv4/conf/{all,br0}/{send_redirects,rp_filter}; do
    echo 0 >"$file"; done'
}

# The router carries nothing to a private address, and nothing from a host to its own public one.
provider_translate() {
  local host private public inward=() outward=() own=()
  for host in $(hosts_all); do
    private=$(host_link_address "$host") public=$(host_address "$host")
    [[ $private != "$public" ]] || continue
    inward+=("$public : $private") outward+=("$private : $public") own+=("$private . $public")
  done
  in_switch nft -f - <<END
table ip translation {
  map inward { type ipv4_addr : ipv4_addr; elements = { $(join_with_commas "${inward[@]}") }; }
  map outward { type ipv4_addr : ipv4_addr; elements = { $(join_with_commas "${outward[@]}") }; }
  chain refusing {
    type filter hook prerouting priority dstnat - 1;
    ip daddr $SUBNET.0/24 ip daddr != $SWITCH_ADDRESS drop
    ip saddr . ip daddr { $(join_with_commas "${own[@]}") } drop
    ct state invalid drop
  }
  chain arriving { type nat hook prerouting priority dstnat; dnat to ip daddr map @inward; }
  chain own { type nat hook output priority -100; dnat to ip daddr map @inward; }
  chain leaving { type nat hook postrouting priority srcnat; snat to ip saddr map @outward; }
}
END
  # A provider's NAT does not check sequence numbers.
  in_switch bash -c 'echo 1 >/proc/sys/net/netfilter/nf_conntrack_tcp_be_liberal'
}

# provider_connect PID: makes the host finish its checksums if the switch translates addresses. A
# provider's NAT gets complete packets from a wire, but a veth pair passes them on unfinished. If the
# checksum inside a VXLAN packet is unfinished, Linux's NAT takes the outer one for unfinished, too,
# and corrects it in the wrong direction. The receiver then drops the packet.
provider_connect() {
  [[ ! -e $LAB_STATE/nat ]] || nsenter --target "$1" --net ethtool --offload eth0 tx off >/dev/null
}

# The host `outside` is at a provider without this filter.
provider_drop_foreign() {
  local host own=()
  for host in $(hosts_all); do own+=("\"p-$host\" . $(host_link_address "$host")"); done
  in_switch nft -f - <<END
table bridge sources {
  set own { type ifname . ipv4_addr; elements = { $(join_with_commas "${own[@]}") }; }
  chain checking {
    type filter hook prerouting priority 0;
    iifname != "p-outside" iifname . ip saddr != @own counter drop
  }
}
END
}

# Creates the firewall when the first port is closed, so that other labs do not pay for it. It works
# on the hosts' ports of the switch, where packets have the addresses that the hosts see.
firewall_ensure() {
  local port='ifname . inet_proto . inet_service'
  in_switch nft list table bridge firewall &>/dev/null || in_switch nft -f - <<END
table bridge firewall {
  set closed { type $port; }
  set stateful { type $port; }
  set flows {
    type $port . ipv4_addr . inet_service; flags dynamic, timeout; timeout ${FLOW_SECONDS}s;
  }
  chain from_host {
    type filter hook prerouting priority 0;
    iifname . meta l4proto . th sport @stateful \
      update @flows { iifname . meta l4proto . th sport . ip daddr . th dport }
  }
  chain to_host {
    type filter hook postrouting priority 0;
    oifname . meta l4proto . th dport @closed drop
    oifname . meta l4proto . th dport . ip saddr . th sport @flows accept
    oifname . meta l4proto . th dport @stateful drop
  }
}
END
}

# firewall_set HOST PORT/PROTOCOL [SET]: moves the port into `closed` or `stateful`, or opens it.
firewall_set() {
  local set element="{ \"p-$1\" . ${2#*/} . ${2%/*} }"
  firewall_ensure
  {
    # To delete a missing element would be an error.
    for set in closed stateful; do
      say "add element bridge firewall $set $element"
      say "delete element bridge firewall $set $element"
    done
    [[ -z ${3:-} ]] || say "add element bridge firewall $3 $element"
  } | in_switch nft -f -
}

require_port() {
  [[ $1 =~ ^([1-9][0-9]{0,4})/(udp|tcp)$ ]] && ((BASH_REMATCH[1] <= 65535)) && return
  die "'$1' is not a port: write it as 51821/udp or 2377/tcp"
}
