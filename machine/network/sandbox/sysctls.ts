/** The settings of a namespace that forwards the IPv4 packets of containers. */
export const routerSysctls = {
  'net.ipv4.ip_forward': '1',
  'net.ipv4.conf.all.rp_filter': '0',
  // Strict filtering on containers' links prevents spoofed sources. For IPv6, rules do this.
  'net.ipv4.conf.default.rp_filter': '1',
  'net.ipv4.conf.all.send_redirects': '0',
  'net.ipv4.conf.default.send_redirects': '0',
  // No limits for ICMP errors, which one container could use up for all. Refused clients would wait
  // for a timeout, and other nodes would take this one for dead: it answers probes with such errors.
  'net.ipv4.icmp_ratelimit': '0',
  'net.ipv4.icmp_ratemask': '0',
} as const;
