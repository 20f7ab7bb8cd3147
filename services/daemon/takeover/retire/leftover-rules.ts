/** Chooses what a stopped Docker Engine has left among the links and in iptables. Pure. */
import { optionOf, passageChain, userChain } from '#machine/network/firewall/docker-rules';
import type { IptablesRule, IptablesTable } from '#machine/network/firewall/iptables';
import { hostLink } from '#machine/network/names';

export interface HostLink {
  readonly name: string;
  /** Empty for a physical interface. */
  readonly kind: string;
  readonly master: string | undefined;
}

/** The names that an Engine chooses. Shoal's links named `br-…` are not bridges. */
const bridgeName = /^(?:docker0|docker_gwbridge|br-[\da-f]{12})$/;
/** An Engine that is killed can leave these outside of its namespaces. */
const otherNames: Readonly<Record<string, RegExp>> = {
  vxlan: /^vx-[\da-f]{6}-\w{5}$/,
  dummy: /^d[mi]-\w{12}$/,
};
/** The chains of Engines 20.10 to 29, without the one for the operator's rules. */
const dockerChain =
  /^DOCKER(?:-(?:FORWARD|BRIDGE|CT|INTERNAL|INGRESS|ISOLATION(?:-STAGE-[12])?))?$/;
/** An Engine marks the packets of its encrypted networks for IPsec. */
const encryptionMark = '0xd0c4e3/0xffffffff';

/** A bridge with a port other than a container's may carry the machine's own traffic, and stays. */
export function leftoverLinks(links: readonly HostLink[]): string[] {
  const isLeftover = ({ name, kind }: HostLink): boolean =>
    kind === 'bridge'
      ? bridgeName.test(name) && links.every((port) => port.master !== name || port.kind === 'veth')
      : otherNames[kind]?.test(name) === true;
  return links.filter(isLeftover).map(({ name }) => name);
}

/** How a rule recognizes the VXLAN id of a packet; undefined if it does not. */
function tunnelMatch(rule: IptablesRule): string | undefined {
  return optionOf(rule, '--u32') ?? optionOf(rule, '--bytecode');
}

/** The matches of Docker's encrypted networks, from the table mangle. */
export function encryptedTunnels({ rules }: IptablesTable): string[] {
  const marking = rules.filter((rule) => optionOf(rule, '--set-xmark') === encryptionMark);
  return marking.flatMap((rule) => tunnelMatch(rule) ?? []);
}

export interface Leftovers {
  /** The names of the links that exist. */
  readonly links: ReadonlySet<string>;
  readonly encryptedTunnels: readonly string[];
}

/**
 * Returns the changes of a table for iptables-restore. Policies stay, and so do DOCKER-USER, the
 * jump to it, and each rule that drops packets of a link that exists.
 */
export function planRemoval(name: string, table: IptablesTable, leftovers: Leftovers): string[] {
  const chains = table.chains.filter((chain) => dockerChain.test(chain));
  const isGone = (link = ''): boolean => bridgeName.test(link) && !leftovers.links.has(link);
  const isLeftover = (rule: IptablesRule): boolean => {
    const { chain, target, words } = rule;
    if (chains.includes(chain)) return false;
    if (chains.includes(target)) return true;
    if (leftovers.encryptedTunnels.includes(tunnelMatch(rule) ?? '')) return true;
    if (chain === 'FORWARD') return isGone(optionOf(rule, '-i')) || isGone(optionOf(rule, '-o'));
    // These name the bridge also with a negation, together with its addresses.
    if (name === 'nat' && chain === 'POSTROUTING') {
      const isOwn = optionOf(rule, '-s') !== undefined || optionOf(rule, '-o') !== undefined;
      return isOwn && words.some(isGone);
    }
    return name === 'raw' && optionOf(rule, '-d') !== undefined && words.some(isGone);
  };
  return [
    ...table.rules.filter(isLeftover).map(({ chain, text }) => `-D ${chain} ${text}`),
    ...chains.map((chain) => `-F ${chain}`),
    ...chains.map((chain) => `-X ${chain}`),
  ];
}

/** Docker itself ends the chain with a rule that returns. */
export function userRules({ rules }: IptablesTable): IptablesRule[] {
  return rules.filter(({ chain, text }) => chain === userChain && text !== '-j RETURN');
}

/** What changes for the operator's own rules at the next boot, when no Engine sets up its chains. */
export function firewallNotes({ chains, rules }: IptablesTable): string[] {
  if (!chains.includes(userChain)) return [];
  const hasUserRules = userRules({ chains, rules }).length > 0;
  const hasFirewall = rules.some(
    ({ chain, target }) => chain === 'FORWARD' && target !== userChain && target !== passageChain,
  );
  const userNote =
    `Your rules in the chain ${userChain} protect published ports only until the next reboot. ` +
    'Move them to the chain FORWARD.';
  const firewallNote =
    `The chain FORWARD has rules of another firewall. Before the next reboot, make it accept the ` +
    `interface ${hostLink} (for ufw: ufw route allow in on ${hostLink}; ufw route allow out on ` +
    `${hostLink}), or published ports may stop answering then.`;
  return [...(hasUserRules ? [userNote] : []), ...(hasFirewall ? [firewallNote] : [])];
}
