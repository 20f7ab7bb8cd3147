/** Checks whether the machine's firewalls let the swarm's packets pass, and no foreign ones. Pure. */
import { withPassage } from '#machine/network/firewall/docker-rules';
import { closedPorts, type NodePort } from '#machine/network/firewall/ports';
import {
  type Direction,
  type DroppingChain,
  droppingChains,
  type FirewallTable,
} from '#machine/network/firewall/verdict';
import { forwardingTable, hostLink } from '#machine/network/names';
import type { IpFamily } from '#machine/network/types';
import { adviceOn, problemIn } from '../finding.ts';
import { type NeededPort, neededPorts, swarmLink } from '../ports.ts';
import type { EntranceFacts, Facts, Finding } from '../types.ts';
import { warningsOf } from '../warnings.ts';

const topic = 'Firewall';

/** The program that manages the rules; its own commands survive a reload. */
type Manager = 'ufw' | 'firewalld' | 'iptables' | 'nft';

function managerOf(chain: string, tables: readonly FirewallTable[]): Manager {
  const [family = '', name = '', hook = ''] = chain.split(' ');
  if (name === 'firewalld') return 'firewalld';
  const table = tables.find((each) => chain.startsWith(`${each.name} `));
  if ([...(table?.chains.keys() ?? [])].some((each) => /^ufw6?-/.test(each))) return 'ufw';
  const isCompatible = name === 'filter' && (hook === 'INPUT' || hook === 'FORWARD');
  return family.includes('tables') || isCompatible ? 'iptables' : 'nft';
}

/** `ip6 filter INPUT` → `ip6tables`; legacy chains begin with their program. */
function iptablesOf(chain: string): string {
  const [family = ''] = chain.split(' ');
  if (family.includes('tables')) return family;
  return family === 'ip6' ? 'ip6tables' : 'iptables';
}

function openPort(manager: Manager, chain: string, { protocol, port }: NodePort): string {
  switch (manager) {
    case 'ufw':
      return `ufw allow ${port}/${protocol}`;
    case 'firewalld':
      return `firewall-cmd --permanent --add-port=${port}/${protocol} && firewall-cmd --reload`;
    case 'iptables':
      return `${iptablesOf(chain)} -I INPUT -p ${protocol} --dport ${port} -j ACCEPT`;
    case 'nft':
      return `nft insert rule ${chain} ${protocol} dport ${port} accept`;
  }
}

function forwardPackets(manager: Manager, chain: string, directions: readonly Direction[]): string {
  const isFrom = (direction: Direction): boolean => direction === 'from';
  const all = (command: (direction: Direction) => string): string =>
    directions.map(command).join(' && ');
  switch (manager) {
    case 'ufw':
      return all((each) => `ufw route allow ${isFrom(each) ? 'in' : 'out'} on ${hostLink}`);
    case 'firewalld':
      return (
        `firewall-cmd --permanent --zone=trusted --add-interface=${hostLink} && ` +
        'firewall-cmd --reload'
      );
    case 'iptables':
      return all(
        (each) =>
          `${iptablesOf(chain)} -I FORWARD ${isFrom(each) ? '-i' : '-o'} ${hostLink} -j ACCEPT`,
      );
    case 'nft':
      return all(
        (each) =>
          `nft insert rule ${chain} ${isFrom(each) ? 'iifname' : 'oifname'} ${hostLink} accept`,
      );
  }
}

/** Rules that a command adds to the kernel are gone after the next boot or reload. */
function kept(manager: Manager): string {
  if (manager === 'nft') return '; keep the rule in /etc/nftables.conf, too';
  return manager === 'iptables' ? '; keep the rule where this machine saves its rules, too' : '';
}

function forwarding(tables: readonly FirewallTable[]) {
  return ({ name, directions }: DroppingChain): Finding => {
    const manager = managerOf(name, tables);
    const message =
      `the chain ${name} drops packets ${directions.join(' and ')} containers (interface ` +
      `${hostLink}): they do not reach the outside, or published ports do not answer` +
      kept(manager);
    return problemIn(topic, message, forwardPackets(manager, name, directions));
  };
}

/** One finding for each of the ports that a firewall closes. */
export function checkPorts(
  { machine, info }: EntranceFacts,
  ports: readonly NeededPort[],
): Finding[] {
  const { firewallTables: tables, links } = machine;
  const family = info?.Swarm.NodeAddr.includes(':') === true ? 6 : 4;
  const arrival = { family, link: swarmLink(links, info)?.name } as const;
  return ports.flatMap((needed) =>
    closedPorts(tables, [needed], needed.arrival ?? arrival).map(({ chain }): Finding => {
      const manager = managerOf(chain, tables);
      return {
        topic,
        level: needed.isRequired ? 'problem' : 'advice',
        message:
          `port ${needed.port}/${needed.protocol} is closed by the chain ${chain}: ${needed.use}` +
          kept(manager),
        fix: openPort(manager, chain, needed),
      };
    }),
  );
}

function openVrrp(manager: Manager, chain: string, family: 4 | 6): string {
  switch (manager) {
    case 'ufw': {
      // The command of older versions does not know the protocol.
      const six = family === 6 ? '6' : '';
      const rule = `-A ufw${six}-before-input -p 112 -j ACCEPT`;
      return `sed -i '/^# End required lines/a ${rule}' /etc/ufw/before${six}.rules && ufw reload`;
    }
    case 'firewalld':
      return 'firewall-cmd --permanent --add-protocol=vrrp && firewall-cmd --reload';
    case 'iptables':
      return `${iptablesOf(chain)} -I INPUT -p 112 -j ACCEPT`;
    case 'nft':
      return `nft insert rule ${chain} meta l4proto 112 accept`;
  }
}

export function checkVrrp({ machine }: Pick<Facts, 'machine'>): Finding[] {
  const { firewallTables: tables, edge, links } = machine;
  const link = links.length === 1 ? links[0]?.name : undefined;
  return (edge.vrrpFamilies ?? []).flatMap((family) =>
    closedPorts(tables, [{ protocol: 'vrrp', port: 0 }], { family, link }).map(
      ({ chain }): Finding => {
        const manager = managerOf(chain, tables);
        const message =
          `the chain ${chain} drops VRRP (IP protocol 112): this node takes the floating address ` +
          `while another one holds it${kept(manager)}`;
        return problemIn(topic, message, openVrrp(manager, chain, family));
      },
    ),
  );
}

/**
 * The daemon opens Docker's chain FORWARD when its networks start: in a swarm, or for the first
 * container. After that, a chain that still drops packets is one that it could not open.
 */
function expectedTables({ machine, info }: EntranceFacts): readonly FirewallTable[] {
  if (info?.Swarm.NodeID) return machine.firewallTables;
  const hasFailed = ({ name }: FirewallTable): boolean =>
    warningsOf(info).some(
      ({ code, subject }) => code === 'firewall-drops' && subject.startsWith(`${name} `),
    );
  return machine.firewallTables.map((table) => (hasFailed(table) ? table : withPassage(table)));
}

export function checkFirewall(facts: EntranceFacts): Finding[] {
  const { firewallTables: tables, firewallProblems } = facts.machine;
  return [
    ...firewallProblems.map((message): Finding => adviceOn(topic, message)),
    ...checkPorts(facts, neededPorts(facts.info)),
    ...droppingChains(expectedTables(facts), hostLink).map(forwarding(tables)),
  ];
}

function seesFamily({ name }: FirewallTable, family: IpFamily): boolean {
  const [own = ''] = name.split(' ');
  return own === 'inet' || own.startsWith('ip6') === (family === 'ip6');
}

/** Shoal drops such packets only if it has turned forwarding on itself. */
export function checkRouting({ machine }: Pick<Facts, 'machine'>): Finding[] {
  return machine.forwarded.flatMap((family): Finding[] => {
    const tables = machine.firewallTables.filter((table) => seesFamily(table, family));
    const links = machine.links
      .filter(({ addresses }) => addresses.some((one) => one.includes(':') === (family === 'ip6')))
      .map(({ name }) => name);
    const isGuarded = tables.some(
      ({ name, forwarding: hooks }) => name.endsWith(` ${forwardingTable}`) && hooks.size > 0,
    );
    const isFiltered = links.some((link) => droppingChains(tables, link).length > 0);
    if (links.length < 2 || isGuarded || isFiltered || machine.firewallProblems.length > 0)
      return [];
    const message =
      `this machine routes ${family === 'ip' ? 'IPv4' : 'IPv6'} packets between ${links.join(', ')}, ` +
      'so a neighbour on one of these networks reaches the others. If it is no router, drop such ' +
      'packets in its firewall; or leave forwarding off at boot, remove ip-forward-no-drop, and reboot';
    return [adviceOn(topic, message)];
  });
}
