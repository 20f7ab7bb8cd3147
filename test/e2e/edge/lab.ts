/** The lab that the parts of the edge's suite share, and ways to look at its routes. */
import assert from 'node:assert/strict';
import { waitFor } from '../support/wait.ts';
import { type Ask, type Echo, echo } from './client.ts';
import { EdgeLab } from './edge-lab.ts';

export const lab = new EdgeLab(3, 1);
export const deadlineMs = 60_000;

let swarmRoot: string | undefined;

/** A request by HTTPS that trusts the swarm's own authority. */
export async function at(node: string, host: string, path = '/'): Promise<Ask> {
  swarmRoot ??= await lab.mustShoal('m1', 'route ca');
  return { gate: lab.gate(node, 443), host, path, ca: swarmRoot };
}

/** One client for each node, which sends slow POST requests. */
export function postingClients(host: string): Promise<Ask[]> {
  return Promise.all(
    lab.hosts.map(async (node) => ({ ...(await at(node, host, '/?ms=100')), body: 'order' })),
  );
}

export function served(node: string, host: string, path = '/'): Promise<Echo> {
  return waitFor(`${host}${path} on ${node}`, deadlineMs, async () =>
    echo(await at(node, host, path)),
  );
}

export async function servedEverywhere(host: string, path = '/'): Promise<void> {
  for (const node of lab.hosts) await served(node, host, path);
}

/** Waits until the output of a command of `shoal` matches. */
export function shown(line: string, pattern: RegExp, node = 'm1'): Promise<string> {
  return waitFor(`${pattern} from shoal ${line}`, deadlineMs, async () => {
    const { stdout, stderr } = await lab.shoal(node, ...line.split(' '));
    assert.match(stdout + stderr, pattern);
    return stdout;
  });
}

/** Kills the leader's daemon, runs `meanwhile` with another manager, and starts the daemon again. */
export async function withoutLeader(meanwhile: (other: string) => Promise<void>): Promise<void> {
  const leader = await lab.leader('m1');
  await lab.lab('kill', leader);
  try {
    const other = leader === 'm1' ? 'm2' : 'm1';
    await waitFor('a new leader', deadlineMs, async () => (await lab.leader(other)) !== leader);
    await meanwhile(other);
  } finally {
    await lab.lab('start', leader);
    await allReady();
  }
}

export async function allReady(): Promise<void> {
  await waitFor('all nodes are ready', deadlineMs, async () =>
    (await lab.nodes('m1')).every(({ Status }) => Status.State === 'ready'),
  );
}
