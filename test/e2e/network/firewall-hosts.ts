/** Runs the commands of firewalls on lab hosts, and shows what a machine outside the swarm reaches. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { FindingJson } from '#services/cli/doctor/types';
import type { Lab } from '../support/lab.ts';
import { type } from '../support/manual.ts';
import { waitFor } from '../support/wait.ts';

export const rootScript = join(import.meta.dirname, 'firewall-root.sh');
export const deadlineMs = 90_000;
export const swarmPorts = ['tcp/2377', 'tcp/7946', 'udp/4789', 'udp/4790', 'udp/51821'];
export const publicPorts = ['tcp/22', 'tcp/443', 'tcp/80'];
export const site = 'firewall.localhost';
/** In the host's memory. */
const folder = '/run/firewall';
export const firewallRoot = `${folder}/root`;

/** Lab hosts share the machine's files, so the commands get a copy of the system at `base`. */
export async function mountFirewallRoot(lab: Lab, host: string, base: string): Promise<void> {
  await lab.mustExec(host, rootScript, 'mount', base, folder);
}

export function paste(lab: Lab, host: string, script: string): Promise<string> {
  return lab.mustExec(host, 'chroot', firewallRoot, 'sh', '-ec', script);
}

export async function firewallFindings(lab: Lab, host: string): Promise<FindingJson[]> {
  const { stdout } = await type(lab, host, 'shoal doctor --json');
  const { findings }: { readonly findings: readonly FindingJson[] } = JSON.parse(stdout);
  return findings.filter(({ topic }) => topic === 'Firewall' || topic === 'Routes');
}

export async function followDoctor(lab: Lab, host: string): Promise<void> {
  for (const { fix = 'false' } of await firewallFindings(lab, host)) await paste(lab, host, fix);
  assert.deepEqual(await firewallFindings(lab, host), []);
}

/** Records the switch's packets before and behind all firewalls. */
const watchingTable = `table inet watch {
  ${Object.entries({ before: -500, behind: 500 })
    .map(
      ([name, priority]) => `set ${name} { type inet_proto . inet_service; flags dynamic; }
  chain ${name} {
    type filter hook input priority ${priority};
    ip saddr 10.77.0.254 add @${name} { meta l4proto . th dport }
    ip6 saddr fd77::254 add @${name} { meta l4proto . th dport }
  }`,
    )
    .join('\n')}
}`;

/**
 * The ports at which the switch's packets pass the host's firewall. Answers would not show that:
 * the UDP ports never answer strangers, and 7946 listens only during a move.
 */
export async function reachedPorts(lab: Lab, host: string, address: string): Promise<string[]> {
  const ports = [...publicPorts, ...swarmPorts];
  const seen = async (set: string): Promise<string[]> => {
    const text = await lab.mustExec(host, 'nft', `list set inet watch ${set}`);
    return ports.filter((port) => new RegExp(`${port.replace('/', ' . ')}\\b`).test(text));
  };
  const knocks = ports.map(
    (port) => `timeout 0.3 bash -c 'echo >/dev/${port.replace('/', `/${address}/`)}' &`,
  );
  await lab.mustExec(host, 'nft', watchingTable);
  try {
    await waitFor(`a packet for each port of ${address}`, deadlineMs, async () => {
      await lab.mustExec('switch', 'sh', '-c', `${knocks.join(' ')} wait`);
      return (await seen('before')).length === ports.length;
    });
    return await seen('behind');
  } finally {
    await lab.mustExec(host, 'nft', 'delete table inet watch');
  }
}

/** The host's IPv4 and IPv6 address. */
export function bothFamilies(address: string): [string, string] {
  return [address, address.replace('10.77.0.', 'fd77::')];
}

/** Asks from the switch until `count` different tasks have answered. */
export async function awaitTasks(
  lab: Lab,
  address: string,
  url: string,
  count: number,
): Promise<void> {
  const target = address.includes(':') ? `[${address}]` : address;
  const curl = ['curl', '-fsSkLm', '5', '--noproxy', '*', '--connect-to', `::${target}:`, url];
  const names = new Set<string>();
  await waitFor(`${count} tasks answer ${url} at ${address}`, deadlineMs, async () => {
    const answer = await lab.mustExec('switch', ...curl);
    return names.add(/hostname: .*/.exec(answer)?.[0] ?? assert.fail(answer)).size === count;
  });
}
