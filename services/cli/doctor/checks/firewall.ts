/** Checks whether the machine's firewalls let the swarm's packets pass, and no foreign ones. Pure. */
import { withPassage } from '#machine/network/firewall/docker-rules';
import { withExemptions } from '#machine/network/firewall/oracle-rules';
import {
  type DroppingChain,
  droppingChains,
  type FirewallTable,
} from '#machine/network/firewall/verdict';
import { forwardingTable, hostLink } from '#machine/network/names';
import type { IpFamily } from '#machine/network/types';
import { adviceOn, problemIn } from '../finding.ts';
import { forwardPackets, kept, managerOf } from '../firewall-commands.ts';
import { neededPorts } from '../ports.ts';
import type { EntranceFacts, Facts, Finding } from '../types.ts';
import { warningsOf } from '../warnings.ts';
import { checkOutput } from './output.ts';
import { checkPorts } from './ports.ts';

const topic = 'Firewall';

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

/**
 * The daemon opens Docker's and Oracle's chains when its networks start: in a swarm, or for the
 * first container. After that, a chain that still drops packets is one that it could not open.
 */
function expectedTables({ machine, info }: EntranceFacts): readonly FirewallTable[] {
  if (info?.Swarm.NodeID) return machine.firewallTables;
  const hasFailed = ({ name }: FirewallTable): boolean =>
    warningsOf(info).some(
      ({ code, subject }) => code === 'firewall-drops' && subject.startsWith(`${name} `),
    );
  return machine.firewallTables.map((table) =>
    withExemptions(hasFailed(table) ? table : withPassage(table)),
  );
}

export function checkFirewall(facts: EntranceFacts): Finding[] {
  const { firewallTables: tables, firewallProblems } = facts.machine;
  const expected = expectedTables(facts);
  return [
    ...firewallProblems.map((message): Finding => adviceOn(topic, message)),
    ...checkPorts(facts, neededPorts(facts.info, facts.machine)),
    ...droppingChains(expected, hostLink).map(forwarding(tables)),
    ...checkOutput(facts, expected),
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
