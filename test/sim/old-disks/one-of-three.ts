/** Stories in which one manager of three does not follow the log. */
import { must } from '#lib/assert';
import { isShoalError } from '#lib/errors';
import { LossEffectOutcome, NodeRole } from '#proto/gen/swarm';
import type { SimCluster } from '../cluster/cluster.ts';
import { paths } from '../cluster/daemon.ts';
import { formSwarm } from '../cluster/form.ts';
import type { SimHost } from '../cluster/host.ts';
import { createSecret, createService, minuteMs, until } from '../losses/steps.ts';
import { pick } from '../world/world.ts';
import {
  askLeader,
  awaitLeader,
  containersOf,
  copyDisks,
  forceNewCluster,
  problemsOf,
  removeLabel,
  settleMs,
  startAll,
  stateOf,
  stopAll,
  updateNode,
} from './steps.ts';

interface Managers {
  readonly leader: SimHost;
  readonly second: SimHost;
  readonly third: SimHost;
}

async function setUp(cluster: SimCluster): Promise<Managers> {
  cluster.publish('app');
  await formSwarm(cluster, 3);
  await createService(cluster, 'web', { replicas: 'global' });
  await cluster.sleep(10_000);
  const leader = await awaitLeader(cluster);
  const [second, third] = cluster.hosts.slice(0, 3).filter((host) => host !== leader);
  return { leader, second: must(second, 'it follows'), third: must(third, 'it follows') };
}

/** No promise about the loss of `other` may count a manager that stores nothing. */
async function requireNoVote(cluster: SimCluster, other: SimHost): Promise<void> {
  const { world } = cluster;
  const status = await askLeader(cluster, 'status', (it) => it.getStatus({ onlyProblems: false }));
  world.must(status.reachableManagers === 2, 'status counts a manager that does not follow');
  const { forecasts } = await askLeader(cluster, `status --without ${other.name}`, (it) =>
    it.getForecast({ node: other.name }),
  );
  const effect = forecasts[0]?.effects.find(({ objectType }) => objectType === 'managers');
  world.must(effect?.outcome === LossEffectOutcome.STOPS, `a forecast says: ${effect?.detail}`);
  const refusal = await updateNode(cluster, other.name, () => ({
    desiredRole: NodeRole.WORKER,
  })).catch((error: unknown) => error);
  world.must(isShoalError(refusal, 'failed_precondition'), 'a demotion takes the quorum');
}

export async function tellLag(cluster: SimCluster): Promise<void> {
  const { second, third } = await setUp(cluster);
  const thaw = Promise.withResolvers<void>();
  second.disk.thaw = thaw.promise;
  await createSecret(cluster, 'missed', 'text');
  const listed = (): string => problemsOf(cluster, 'manager-behind')[0]?.objectName ?? '';
  await cluster.fault('hung disk', [second], settleMs);
  cluster.world.must(listed() === '', 'a manager is listed before it has been behind for a minute');
  await until(cluster, 'a manager that stays behind is listed', settleMs, () => {
    return listed() === second.name;
  });
  await requireNoVote(cluster, third);
  second.disk.thaw = undefined;
  thaw.resolve();
  await until(cluster, 'the problem ends with the lag', settleMs, () => listed() === '');
}

async function writeSecrets(cluster: SimCluster, prefix: string, count: number): Promise<void> {
  await awaitLeader(cluster);
  await cluster.sleep(3_000);
  for (let at = 0; at < count; at++) await createSecret(cluster, `${prefix}${at}`, 'text');
}

function hasSecret({ daemon }: SimHost, name: string): boolean {
  return daemon?.manager?.store.view.secret.where('name', name).length === 1;
}

function filesOfLog({ disk: { memory } }: SimHost): string {
  const files = memory.paths().filter((path) => path.startsWith(`${paths.raft}/`));
  return files
    .map((path) => `${path} ${Buffer.from(memory.contentOf(path)).toString('base64')}`)
    .join();
}

async function requireStopped(cluster: SimCluster, host: SimHost): Promise<void> {
  const advice = /node demote .* node promote .*--force-new-cluster/;
  await cluster.sleep(settleMs);
  const { error } = await host.call((swarm) => swarm.membership());
  cluster.world.must(advice.test(error), `info says what to do about a diverged log: ${error}`);
  const causes = problemsOf(cluster, 'manager-stopped').map(({ cause }) => cause);
  cluster.world.must(advice.test(causes.join()), `a problem says what to do: ${causes}`);
}

const ways = ['demote and promote at once', 'force', 'demote'] as const;

/** Follows the advice. Returns the secret of the state that must then count. */
async function repair(
  cluster: SimCluster,
  { leader, second, third }: Managers,
  round: number,
): Promise<string> {
  const way = ways[round % ways.length];
  cluster.count(`repair: ${way}`);
  if (way === 'force') {
    await stopAll([second, third]);
    await forceNewCluster(cluster, leader);
    startAll([second, third]);
    return 'acknowledged0';
  }
  await updateNode(cluster, leader.name, () => ({ desiredRole: NodeRole.WORKER }));
  await cluster.sleep(way === 'demote' ? 20_000 : 200);
  await updateNode(cluster, leader.name, () => ({ desiredRole: NodeRole.MANAGER }));
  for (const { name } of cluster.hosts) await removeLabel(cluster, name, 'shoal.later-state');
  return 'later0';
}

/** The second manager goes back while the third is behind, and the former leader returns. */
export async function tellDivergence(cluster: SimCluster, round: number): Promise<void> {
  const { world, hosts } = cluster;
  for (const host of hosts) host.raftLimits = { snapshotEntries: 30, keepEntries: 2 };
  const managers = await setUp(cluster);
  const { leader, second, third } = managers;
  const [image] = await copyDisks([second]);
  await cluster.sleep(5_000);
  await stopAll([third]);
  await writeSecrets(cluster, 'acknowledged', 3);
  const containers = containersOf(cluster, 'web');
  leader.kill();
  await stopAll([second]);
  image?.putBack();
  await cluster.fault('old disk', [second]);
  startAll([second, third]);
  await writeSecrets(cluster, 'later', pick(world.random, [1, 70]));
  leader.start();
  await requireStopped(cluster, leader);
  world.must(hasSecret(leader, 'acknowledged0'), 'a diverged manager keeps its state');
  if (world.random.integer(2) === 0) {
    await stopAll([leader]);
    const files = filesOfLog(leader);
    leader.start();
    await requireStopped(cluster, leader);
    world.must(filesOfLog(leader) === files, 'a diverged log outlasts a restart');
  }
  await requireNoVote(cluster, cluster.leader === second ? third : second);
  const kept = await repair(cluster, managers, round);
  await until(cluster, 'the advice brings all managers together', 3 * minuteMs, () => {
    const isWhole = [leader, second, third].every((host) => hasSecret(host, kept));
    return isWhole && stateOf(cluster) !== undefined && problemsOf(cluster).length === 0;
  });
  world.must(containersOf(cluster, 'web') === containers, 'containers outlast a diverged log');
}
