/** How a container of Shoal differs from one of Docker 20.10, by the rows of the compatibility page. */

interface Difference {
  /** Each matches some line that only Docker (`-`) or only Shoal (`+`) has. */
  readonly lines: readonly RegExp[];
  /** A line of Docker's, if the difference shows only on some machines. */
  readonly needs?: RegExp;
}

export const knownDifferences: Readonly<Record<string, Difference>> = {
  'interfaces on a bridge network': {
    lines: [
      /^\+ bridge (interface gateway:|address gateway |name eth1: gateway|sysctl \S+\/gateway\/)/,
      /^(- bridge interface order: lo bridge|\+ bridge interface order: lo bridge gateway)$/,
      /^\+ bridge route inet: (224\.0\.0\.0\/4|255\.255\.255\.255) dev bridge/,
    ],
  },
  'interfaces of a task': {
    lines: [
      /^(- task interface order: |\+ task interface order: lo overlay overlay gateway$)/,
      /^. task address gateway inet: GATEWAY\/(16|2\d) with broadcast$/,
    ],
  },
  routes: {
    lines: [
      /^- \w+ route inet: (default via|GATEWAY\/|OVERLAY\/)/,
      /^\+ \w+ route inet: (default via )?169\.254\.1\.1 dev gateway/,
      /^\+ task route inet: OVERLAY\/24 via 169\.254\.1\.1 dev overlay/,
    ],
  },
  'MTU of the default route': {
    lines: [
      /^. \w+ (interface gateway: <BROADCAST,MULTICAST,UP,LOWER_UP> |sysctl \S+gateway\/)mtu/,
    ],
  },
  IPv6: {
    lines: [/^\+ \w+ (address \w+|route) inet6: /, /^. \w+ sysctl \S+\/disable_ipv6: /],
    needs: /sysctl net\/ipv6\//,
  },
  '`/etc/hosts`': {
    lines: [/^- task content \/etc\/hosts: OVERLAY inside$/],
  },
  '`/etc/resolv.conf`': {
    lines: [
      /^. plain content \/etc\/resolv.conf: nameserver /,
      /^. \w+ content \/etc\/resolv.conf: options /,
    ],
  },
  'sysctl `route_localnet`': {
    lines: [/^. \w+ sysctl \S+\/gateway\/route_localnet: /],
    needs: /gateway\/route_localnet: 0/,
  },
  'sysctl `arp_notify`': {
    lines: [/^. bridge sysctl \S+\/bridge\/arp_notify: /],
    needs: /bridge\/arp_notify: 0/,
  },
  '`/proc/interrupts`': {
    lines: [/^. \w+ (file|mount) \/proc\/interrupts: /],
    needs: /\/proc\/interrupts: regular/,
  },
  'limit of open files': {
    lines: [/^- \w+ limit open files: /, /^\+ \w+ limit open files: 1024 /],
    needs: /limit open files: (?!1024 )/,
  },
  'limit of core files': {
    lines: [/^. \w+ limit core file size: /],
    needs: /limit core file size: (\w+) (?!\1 )/,
  },
};
