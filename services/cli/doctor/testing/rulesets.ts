/** Rules as `nft -s -t list ruleset` prints them, shortened. All firewalls drop forwarded packets. */

/** ufw 0.36 with `ufw allow 22/tcp` and `ufw allow 2377/tcp`. */
export const ufwRules = `table ip filter {
\tchain ufw-before-logging-input {
\t}
\tchain ufw-before-logging-forward {
\t}
\tchain ufw-before-input {
\t\tiifname "lo" counter accept
\t\tct state related,established counter accept
\t\tct state invalid counter jump ufw-logging-deny
\t\tct state invalid counter drop
\t\tmeta l4proto icmp icmp type destination-unreachable counter accept
\t\tmeta l4proto icmp icmp type time-exceeded counter accept
\t\tmeta l4proto icmp icmp type parameter-problem counter accept
\t\tmeta l4proto icmp icmp type echo-request counter accept
\t\tudp sport 67 udp dport 68 counter accept
\t\tcounter jump ufw-not-local
\t\tip daddr 224.0.0.251 udp dport 5353 counter accept
\t\tip daddr 239.255.255.250 udp dport 1900 counter accept
\t\tcounter jump ufw-user-input
\t}
\tchain ufw-before-forward {
\t\tct state related,established counter accept
\t\tmeta l4proto icmp icmp type destination-unreachable counter accept
\t\tmeta l4proto icmp icmp type time-exceeded counter accept
\t\tmeta l4proto icmp icmp type parameter-problem counter accept
\t\tmeta l4proto icmp icmp type echo-request counter accept
\t\tcounter jump ufw-user-forward
\t}
\tchain ufw-after-input {
\t\tudp dport 137 counter jump ufw-skip-to-policy-input
\t\tudp dport 138 counter jump ufw-skip-to-policy-input
\t\ttcp dport 139 counter jump ufw-skip-to-policy-input
\t\ttcp dport 445 counter jump ufw-skip-to-policy-input
\t\tudp dport 67 counter jump ufw-skip-to-policy-input
\t\tudp dport 68 counter jump ufw-skip-to-policy-input
\t\tfib daddr type broadcast counter jump ufw-skip-to-policy-input
\t}
\tchain ufw-after-forward {
\t}
\tchain ufw-after-logging-input {
\t}
\tchain ufw-after-logging-forward {
\t}
\tchain ufw-reject-input {
\t}
\tchain ufw-reject-forward {
\t}
\tchain INPUT {
\t\ttype filter hook input priority filter; policy drop;
\t\tcounter jump ufw-before-logging-input
\t\tcounter jump ufw-before-input
\t\tcounter jump ufw-after-input
\t\tcounter jump ufw-after-logging-input
\t\tcounter jump ufw-reject-input
\t}
\tchain FORWARD {
\t\ttype filter hook forward priority filter; policy drop;
\t\tcounter jump ufw-before-logging-forward
\t\tcounter jump ufw-before-forward
\t\tcounter jump ufw-after-forward
\t\tcounter jump ufw-after-logging-forward
\t\tcounter jump ufw-reject-forward
\t}
\tchain ufw-logging-deny {
\t}
\tchain ufw-skip-to-policy-input {
\t\tcounter drop
\t}
\tchain ufw-skip-to-policy-forward {
\t\tcounter drop
\t}
\tchain ufw-not-local {
\t\tfib daddr type local counter return
\t\tfib daddr type multicast counter return
\t\tfib daddr type broadcast counter return
\t\tlimit rate 3/minute burst 10 packets counter jump ufw-logging-deny
\t\tcounter drop
\t}
\tchain ufw-user-input {
\t\ttcp dport 22 counter accept
\t\ttcp dport 2377 counter accept
\t}
\tchain ufw-user-forward {
\t}
\tchain ufw-user-logging-input {
\t}
\tchain ufw-user-logging-forward {
\t}
}
`;

/** firewalld with the ports 22/tcp and 2377/tcp in the zone public. */
export const firewalldRules = `table inet firewalld {
\tchain filter_INPUT {
\t\ttype filter hook input priority filter + 10; policy accept;
\t\tct state { established, related } accept
\t\tct status dnat accept
\t\tiifname "lo" accept
\t\tct state invalid drop
\t\tjump filter_INPUT_ZONES
\t\treject with icmpx admin-prohibited
\t}
\tchain filter_FORWARD {
\t\ttype filter hook forward priority filter + 10; policy accept;
\t\tct state { established, related } accept
\t\tct status dnat accept
\t\tiifname "lo" accept
\t\tct state invalid drop
\t\tjump filter_FORWARD_ZONES
\t\treject with icmpx admin-prohibited
\t}
\tchain filter_INPUT_ZONES {
\t\tiifname "eth0" goto filter_IN_public
\t\tgoto filter_IN_public
\t}
\tchain filter_FORWARD_ZONES {
\t\tiifname "eth0" goto filter_FWD_public
\t\tgoto filter_FWD_public
\t}
\tchain filter_IN_public {
\t\tjump filter_IN_public_deny
\t\tjump filter_IN_public_allow
\t\tmeta l4proto { icmp, ipv6-icmp } accept
\t\treject with icmpx admin-prohibited
\t}
\tchain filter_IN_public_deny {
\t}
\tchain filter_IN_public_allow {
\t\ttcp dport 22 accept
\t\tip6 daddr fe80::/64 udp dport 546 accept
\t\ttcp dport 2377 accept
\t}
\tchain filter_FWD_public {
\t\tjump filter_FWD_public_allow
\t\treject with icmpx admin-prohibited
\t}
\tchain filter_FWD_public_allow {
\t\toifname "eth0" accept
\t}
}
`;

/** Written by hand, with verdict maps. Opens 2377/tcp and 51821/udp. */
export const plainRules = `table inet filter {
\tset blocked {
\t\ttype ipv4_addr
\t\tflags interval
\t}
\tchain inbound {
\t\ticmp type echo-request limit rate 5/second accept
\t\ttcp dport vmap { 22 : accept, 25 : drop }
\t\tip saddr 10.0.0.0/8 tcp dport 9100 accept
\t\tmeta l4proto . th dport { tcp . 2377, udp . 51821 } accept
\t}
\tchain input {
\t\ttype filter hook input priority filter; policy drop;
\t\tct state vmap { invalid : drop, established : accept, related : accept }
\t\tiifname vmap { "lo" : accept, "eth0" : jump inbound }
\t\tip saddr @blocked drop
\t\tlog prefix "in: " flags all
\t}
\tchain forward {
\t\ttype filter hook forward priority filter; policy drop;
\t\tct state vmap { established : accept, related : accept }
\t\tiif "lo" accept
\t}
}
`;

/** Made with iptables-nft, which opens 2377/tcp and 4789/udp. */
export const iptablesRules = `\
# Warning: table ip filter is managed by iptables-nft, do not touch!
table ip filter {
\tchain INPUT {
\t\ttype filter hook input priority filter; policy drop;
\t\tiifname "lo" counter accept
\t\tct state related,established counter accept
\t\tmeta l4proto tcp tcp dport { 80, 443, 2000-3000 } counter accept
\t\tudp dport 4789  counter accept
\t\tmeta l4proto icmp icmp type echo-request counter accept
\t\tlimit rate 3/minute burst 10 packets counter log prefix "[BLOCK] "
\t}
\tchain FORWARD {
\t\ttype filter hook forward priority filter; policy drop;
\t}
}
`;

/** The rules of Oracle Cloud's Ubuntu images, with two of its exceptions. */
export const oracleRules = `table ip filter {
	chain INPUT {
		type filter hook input priority filter; policy accept;
		ct state related,established counter accept
		meta l4proto icmp counter accept
		iifname "lo" counter accept
		udp sport 123 counter accept
		meta l4proto tcp ct state new tcp dport 22 counter accept
		counter reject with icmp host-prohibited
	}

	chain OUTPUT {
		type filter hook output priority filter; policy accept;
		ip daddr 169.254.0.0/16 counter jump InstanceServices
	}

	chain InstanceServices {
		meta l4proto tcp ip daddr 169.254.2.0/24 skuid 0 tcp dport 3260  counter accept
		ip daddr 169.254.169.254 udp dport 53  counter accept
		meta l4proto tcp ip daddr 169.254.0.0/16   counter reject with tcp reset
		meta l4proto udp ip daddr 169.254.0.0/16   counter reject
	}
}
`;
