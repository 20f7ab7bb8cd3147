/** Writes the commands that change a firewall, for the program that manages it. Pure. */
import type { NodePort } from '#machine/network/firewall/ports';
import type { Direction, FirewallTable } from '#machine/network/firewall/verdict';
import { hostLink } from '#machine/network/names';

/** The program that manages the rules; its own commands survive a reload. */
type Manager = 'ufw' | 'firewalld' | 'iptables' | 'nft';

export function managerOf(chain: string, tables: readonly FirewallTable[]): Manager {
  const [family = '', name = '', hook = ''] = chain.split(' ');
  if (name === 'firewalld') return 'firewalld';
  const table = tables.find((each) => chain.startsWith(`${each.name} `));
  if ([...(table?.chains.keys() ?? [])].some((each) => /^ufw6?-/.test(each))) return 'ufw';
  const isCompatible = name === 'filter' && ['INPUT', 'FORWARD', 'OUTPUT'].includes(hook);
  return family.includes('tables') || isCompatible ? 'iptables' : 'nft';
}

/** `ip6 filter INPUT` → `ip6tables`; legacy chains begin with their program. */
function iptablesOf(chain: string): string {
  const [family = ''] = chain.split(' ');
  if (family.includes('tables')) return family;
  return family === 'ip6' ? 'ip6tables' : 'iptables';
}

/** Stands for an address that is not known. */
export const anyNode = 'NODE_ADDRESS';

/** Whom a rule admits. */
export type Source =
  | { readonly kind: 'everybody' }
  | { readonly kind: 'link'; readonly name: string }
  | { readonly kind: 'address'; readonly address: string; readonly family: 4 | 6 };

/** Whether the chain's program takes the address of the source. ufw and firewalld take both families. */
export function canAdmit(manager: Manager, chain: string, source: Source): boolean {
  const [table = ''] = chain.split(' ');
  if (manager === 'ufw' || table === 'inet' || source.kind !== 'address') return true;
  return source.family === (table.startsWith('ip6') ? 6 : 4);
}

function ufwRule({ protocol, port }: NodePort, source: Source): string {
  if (source.kind === 'everybody') return `ufw allow ${port}/${protocol}`;
  const target = `to any port ${port} proto ${protocol}`;
  if (source.kind === 'link') return `ufw allow in on ${source.name} ${target}`;
  if (protocol !== 'vrrp') return `ufw allow from ${source.address} ${target}`;
  // An older ufw does not know the protocol. A wrong address in the file would
  // keep ufw from starting, so a dry run checks it first.
  const six = source.family === 6 ? '6' : '';
  const rule = `-A ufw${six}-before-input -s ${source.address} -p 112 -j ACCEPT`;
  const edit = `sed -i '/^# End required lines/a ${rule}' /etc/ufw/before${six}.rules`;
  if (source.address !== anyNode) return edit;
  return `ufw --dry-run allow from ${anyNode} >/dev/null && ${edit}`;
}

function firewalldOption({ protocol, port }: NodePort, source: Source): string {
  if (source.kind === 'everybody') return `--add-port=${port}/${protocol}`;
  if (source.kind === 'link') return `--zone=trusted --add-interface=${source.name}`;
  const sender = `family=ipv${source.family} source address=${source.address}`;
  const target =
    protocol === 'vrrp' ? 'protocol value=vrrp' : `port port=${port} protocol=${protocol}`;
  return `--add-rich-rule='rule ${sender} ${target} accept'`;
}

function iptablesRule({ protocol, port }: NodePort, source: Source): string {
  const rule = `-p ${protocol === 'vrrp' ? '112' : `${protocol} --dport ${port}`} -j ACCEPT`;
  if (source.kind === 'everybody') return rule;
  return source.kind === 'link' ? `-i ${source.name} ${rule}` : `-s ${source.address} ${rule}`;
}

function nftRule({ protocol, port }: NodePort, source: Source): string {
  const rule = protocol === 'vrrp' ? 'meta l4proto 112 accept' : `${protocol} dport ${port} accept`;
  if (source.kind === 'everybody') return rule;
  if (source.kind === 'link') return `iifname ${source.name} ${rule}`;
  return `${source.family === 6 ? 'ip6' : 'ip'} saddr ${source.address} ${rule}`;
}

export function admit(
  manager: Manager,
  chain: string,
  port: NodePort,
  sources: readonly Source[],
): string {
  const all = (command: (source: Source) => string): string => sources.map(command).join(' && ');
  switch (manager) {
    case 'ufw': {
      const commands = all((source) => ufwRule(port, source));
      return port.protocol === 'vrrp' ? `${commands} && ufw reload` : commands;
    }
    case 'firewalld': {
      const options = sources.map((source) => firewalldOption(port, source));
      return `firewall-cmd --permanent ${options.join(' ')} && firewall-cmd --reload`;
    }
    case 'iptables':
      return all((source) => `${iptablesOf(chain)} -I INPUT ${iptablesRule(port, source)}`);
    case 'nft':
      return all((source) => `nft insert rule ${chain} ${nftRule(port, source)}`);
  }
}

/** Deletes the rule that admits everybody. Undefined for nft, which needs the rule's handle. */
export function deleteOpenRule(
  manager: Manager,
  chain: string,
  open: NodePort,
): string | undefined {
  const port = `${open.port}/${open.protocol}`;
  switch (manager) {
    case 'ufw':
      return `ufw delete allow ${port}`;
    case 'firewalld':
      return `firewall-cmd --permanent --remove-port=${port} && firewall-cmd --reload`;
    case 'iptables':
      return `${iptablesOf(chain)} -D INPUT ${iptablesRule(open, { kind: 'everybody' })}`;
    case 'nft':
      return undefined;
  }
}

export function forwardPackets(
  manager: Manager,
  chain: string,
  directions: readonly Direction[],
): string {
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

/** Which of the node's own packets a rule allows. The address is IPv4. */
export type Outgoing =
  { readonly port: NodePort } | { readonly link: string } | { readonly address: string };

function outgoingRules(packets: Outgoing): Record<Exclude<Manager, 'firewalld'>, string> {
  if ('link' in packets) {
    const { link } = packets;
    return { ufw: `on ${link}`, iptables: `-o ${link} -j ACCEPT`, nft: `oifname ${link} accept` };
  }
  if ('address' in packets) {
    const to = packets.address;
    return { ufw: `to ${to}`, iptables: `-d ${to} -j ACCEPT`, nft: `ip daddr ${to} accept` };
  }
  const { port } = packets;
  const anywhere = { kind: 'everybody' } as const;
  const [iptables, nft] = [iptablesRule(port, anywhere), nftRule(port, anywhere)];
  return { ufw: `${port.port}/${port.protocol}`, iptables, nft };
}

/** Undefined for firewalld, which needs the name of one of the operator's policies. */
export function allowOut(manager: Manager, chain: string, packets: Outgoing): string | undefined {
  if (manager === 'firewalld') return undefined;
  const start = {
    ufw: 'ufw allow out',
    iptables: `${iptablesOf(chain)} -I OUTPUT`,
    nft: `nft insert rule ${chain}`,
  };
  return `${start[manager]} ${outgoingRules(packets)[manager]}`;
}

/** Rules that a command adds to the kernel are gone after the next boot or reload. */
export function kept(manager: Manager): string {
  const isLost = manager === 'nft' || manager === 'iptables';
  return isLost ? '; keep the rule where this machine saves its rules, too' : '';
}
