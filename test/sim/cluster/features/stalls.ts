/**
 * Disks that hang. While that is the only fault, and a majority of the managers can write, the swarm
 * takes writes, and the node stays up and says what is wrong. Equally slow disks move no lead.
 */
import type { Random } from '#lib/random';
import { hasStalledDisk } from '#model/node/conditions';
import {
  Annotations,
  ConfigSpec,
  CreateConfigRequest,
  NodeStatusState,
  RemoveConfigRequest,
} from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import { nodeChangesSince } from '../support/members.ts';

const prefix = 'stall';
const writeMsMax = 15_000;
/** The next write of the disk watch, its patience, and the report. */
const reportMsMax = 58_000;
/** An earlier fault may still cause an election, or make a leader patient with its disk. */
const aftermathMs = 60_000;

function managersOf({ hosts }: SimCluster): SimHost[] {
  return hosts.filter(({ daemon }) => daemon?.manager !== undefined);
}

/** Returns whether the fault that begins now has been the only trouble, and the managers the same. */
function watchQuiet(cluster: SimCluster): () => boolean {
  const sinceMs = cluster.nowMs - aftermathMs;
  const roles = (): string =>
    JSON.stringify([
      cluster.view.node.all().map(({ role, spec }) => [role, spec?.desiredRole]),
      managersOf(cluster).map(({ daemon }) => {
        const { members = [], removed } = daemon?.manager?.raft.status() ?? {};
        return [members.map(({ learner }) => learner), removed];
      }),
    ]);
  const before = roles();
  return () =>
    cluster.faultsSince(sinceMs).length === 1 &&
    nodeChangesSince(cluster, sinceMs).length === 0 &&
    roles() === before;
}

/** Returns whether a write was acknowledged within `writeMsMax`. */
async function takesWrites(cluster: SimCluster, random: Random): Promise<boolean> {
  const endMs = cluster.nowMs + writeMsMax;
  while (cluster.nowMs < endMs) {
    const annotations = Annotations.create({ name: `${prefix}${random.integer(2 ** 32)}` });
    const spec = ConfigSpec.create({ annotations, data: Buffer.from('x') });
    const { error } = await cluster.control(random, `create ${annotations.name}`, (control) =>
      control.createConfig(CreateConfigRequest.create({ spec })),
    );
    if (error === undefined) break;
    await cluster.sleep(1_000);
  }
  return cluster.nowMs < endMs;
}

async function hang(cluster: SimCluster, random: Random, durationMs: number): Promise<void> {
  const { leader, hosts } = cluster;
  if (leader === undefined || hosts.some(({ disk }) => disk.thaw !== undefined)) return;
  const host = pick(random, [leader, pick(random, hosts)]);
  const voters = leader.daemon?.manager?.raft.status().members.filter((one) => !one.learner) ?? [];
  const isSpare = voters.length > 2 || host.daemon?.manager === undefined;
  const isQuiet = watchQuiet(cluster);
  const over = cluster.fault('hung disk', [host], durationMs, { isFixed: true });
  host.disk.thaw = over.then(() => {
    host.disk.thaw = undefined;
  });
  const hasWritten = await takesWrites(cluster, random);
  if (isSpare && isQuiet()) {
    if (!hasWritten) cluster.fail('the swarm takes writes while one disk hangs', host.name);
    if (host === leader) cluster.count('hung leaders replaced');
  }
  await over;
  if (!isQuiet()) return;
  if (!isSpare) await cluster.sleep(1_000);
  const { status, description } = cluster.view.node.get(host.nodeId) ?? {};
  if (isQuiet() && status?.state !== NodeStatusState.READY) {
    cluster.fail('a node whose disk hangs stays up', host.name);
  }
  if (!isSpare || durationMs < reportMsMax) return;
  cluster.count('hung disks that had to be reported');
  if (!hasStalledDisk(description?.conditions)) {
    cluster.fail('a node says that its disk hangs', host.name);
  }
}

async function slowAll(cluster: SimCluster, random: Random): Promise<void> {
  const managers = managersOf(cluster);
  if (managers.length < 3 || managers.some(({ disk }) => disk.slowMs > 0)) return;
  const [{ leader }, isQuiet] = [cluster, watchQuiet(cluster)];
  const slowMs = pick(random, [400, 3_000]);
  for (const { disk } of managers) disk.slowMs = slowMs;
  await cluster.fault('slow disk', managers, 20_000, { detail: ` (up to ${slowMs} ms a write)` });
  for (const { disk } of managers) disk.slowMs = 0;
  if (leader === undefined || !isQuiet()) return;
  cluster.count('equally slow disks as the only fault');
  if (cluster.leader !== leader) {
    cluster.fail('equally slow disks move no lead', `${leader.name} no longer leads`);
  }
}

function ownConfigIds({ view }: SimCluster): string[] {
  return view.config
    .all()
    .flatMap(({ id, spec }) => (spec?.annotations?.name.startsWith(prefix) ? id : []));
}

export const feature: Feature = {
  mustBeSeen: [
    'hung leaders replaced',
    'hung disks that had to be reported',
    'equally slow disks as the only fault',
  ],
  start: (cluster) => ({
    // Later faults seldom come alone, so some runs begin with one of these.
    setUp: async (random) => {
      if (managersOf(cluster).length < 3) return;
      const hangs = random.integer(2) === 0;
      if (hangs) await hang(cluster, random, reportMsMax);
      else if (random.integer(2) === 0) await slowAll(cluster, random);
    },
    faults: {
      'hung disk': {
        everyMs: 20_000,
        run: (random) => hang(cluster, random, pick(random, [writeMsMax, writeMsMax, reportMsMax])),
      },
      'slow disks everywhere': { everyMs: 90_000, run: (random) => slowAll(cluster, random) },
    },
    tearDown: async () => {
      for (const configId of ownConfigIds(cluster)) {
        await cluster.control(cluster.world.random, `remove config ${configId}`, (control) =>
          control.removeConfig(RemoveConfigRequest.create({ configId })),
        );
      }
    },
    leftover: () => ownConfigIds(cluster).map((id) => `the config ${id}`)[0],
  }),
};
