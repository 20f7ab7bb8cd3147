/** Stories in which all managers go back to old disks, so that only the nodes know better. */

import { must } from '#lib/assert';
import { hasSeenLaterState } from '#model/node/later-state';
import { Placement, UpdateServiceRequest } from '#proto/gen/swarm';
import type { SimCluster } from '../cluster/cluster.ts';
import { paths } from '../cluster/daemon.ts';
import { formSwarm } from '../cluster/form.ts';
import type { SimHost } from '../cluster/host.ts';
import { findService, runningContainers, specOf } from '../cluster/support/services.ts';
import { createSecret, createService, minuteMs, until, volume } from '../losses/steps.ts';
import { type DiskImage, imageOf } from '../world/disk-image.ts';
import { pick } from '../world/world.ts';
import {
  askLeader,
  awaitLeader,
  containersOf,
  copyDisks,
  forceNewCluster,
  nodeNamed,
  problemsOf,
  removeLabel,
  settleMs,
  startAll,
  stopAll,
} from './steps.ts';

interface Scene {
  readonly managers: readonly SimHost[];
  /** The volume of `db` moves between these two. */
  readonly from: SimHost;
  readonly to: SimHost;
  /** The disks with the changes. */
  readonly newer: readonly DiskImage[];
}

function placed(constraint: string) {
  return { placement: Placement.create({ constraints: [constraint] }) };
}

function runsOn(cluster: SimCluster, name: string): string {
  return runningContainers(cluster, name)
    .map(({ host }) => host.name)
    .join();
}

/** After the copy, a volume moves, a service with data is updated, and another is created. */
async function loseChanges(cluster: SimCluster): Promise<Scene> {
  const managers = cluster.hosts.slice(0, -2);
  const workers = cluster.hosts.slice(-2);
  cluster.publish('app');
  await formSwarm(cluster, managers.length);
  const task = placed('node.role==worker');
  await createService(cluster, 'db', { task, container: { mounts: [volume('db')] } });
  const queue = { task, container: { mounts: [volume('queue')] } };
  await createService(cluster, 'queue', queue);
  await cluster.sleep(10_000);
  const from = must(runningContainers(cluster, 'db')[0]?.host, 'the database runs');
  const to = must(
    workers.find((host) => host !== from),
    'there are two workers',
  );
  const images = await copyDisks(managers);
  await cluster.sleep(15_000);
  await askLeader(cluster, 'move db', (it) =>
    it.moveVolume({ name: 'db', fromNode: from.name, toNode: to.name }),
  );
  await askLeader(cluster, 'update queue', (it) => {
    const { id, meta } = must(findService(cluster, 'queue'), 'the queue exists');
    const spec = specOf('queue', { ...queue, image: 'app:2' });
    const request = { serviceId: id, serviceVersion: meta?.version, spec };
    return it.updateService(UpdateServiceRequest.create(request));
  });
  await createService(cluster, 'newer', { replicas: 'global', task });
  await until(cluster, 'the volume moves', minuteMs, () => runsOn(cluster, 'db') === to.name);
  await cluster.sleep(20_000);
  await stopAll(managers);
  const newer = managers.map(({ disk }) => imageOf(disk.memory, paths.swarm));
  for (const image of images) image.putBack();
  await cluster.fault('old disk', managers);
  return { managers, from, to, newer };
}

function unknownContainers(cluster: SimCluster): string {
  return ['db', 'queue', 'newer'].map((name) => containersOf(cluster, name)).join(' ');
}

/** The state passes the version, and perhaps the term, that the node has seen. */
async function returnLate(cluster: SimCluster, { managers, to }: Scene): Promise<void> {
  cluster.count('a node returns late');
  await stopAll([to]);
  startAll(managers);
  await awaitLeader(cluster);
  await cluster.sleep(5_000);
  for (let at = 0; at < 150; at++) await createSecret(cluster, `filler${at}`, 'text');
  await stopAll(managers);
  startAll([...managers, to]);
}

async function requireAdvice(cluster: SimCluster, { from, to }: Scene): Promise<void> {
  const problem = problemsOf(cluster).find(({ objectName }) => objectName === 'db');
  const text = `${problem?.cause}; ${problem?.remedy}: ${problem?.command}`;
  const isRight = text.includes(`shoal volume use db --node ${to.name} --from`);
  cluster.world.must(isRight && !/restore|empty/.test(text), `the advice keeps the data: ${text}`);
  await askLeader(cluster, 'volume use', (it) =>
    it.useVolume({ name: 'db', node: to.name, fromNode: from.name }),
  );
}

export async function tellReturn(cluster: SimCluster): Promise<void> {
  const { world } = cluster;
  const scene = await loseChanges(cluster);
  const { from, to } = scene;
  const containers = unknownContainers(cluster);
  cluster.on('container', (_host, { kind }) => {
    const counts = ['db', 'queue'].map((name) => runningContainers(cluster, name).length);
    world.must(kind !== 'start' || Math.max(...counts) <= 1, 'two containers share a volume');
  });
  if (world.random.integer(2) === 0) await returnLate(cluster, scene);
  else startAll(scene.managers);
  await cluster.sleep(settleMs);
  const [problem] = problemsOf(cluster, 'state-went-back');
  const isHeld = [from, to].every(({ name }) => hasSeenLaterState(nodeNamed(cluster, name)));
  world.must(isHeld && problem !== undefined, 'the nodes that have seen more are listed');
  await requireAdvice(cluster, scene);
  const restarted = pick(world.random, cluster.hosts);
  restarted.kill();
  restarted.start();
  await cluster.sleep(2 * minuteMs);
  world.must(unknownContainers(cluster) === containers, 'unknown containers await the decision');
  const label = /^shoal node update --label-rm (\S+) n\d$/.exec(problem?.command ?? '')?.[1] ?? '';
  for (const { name } of cluster.hosts) await removeLabel(cluster, name, label);
  await until(cluster, 'the decision ends all problems', 3 * minuteMs, () => {
    const isSound = problemsOf(cluster).length === 0 && containersOf(cluster, 'newer') === '';
    return isSound && runsOn(cluster, 'db') === to.name && runsOn(cluster, 'queue') !== '';
  });
  await stopAll(cluster.hosts);
  startAll(cluster.hosts);
  await cluster.sleep(settleMs);
  world.must(problemsOf(cluster).length === 0, 'a decision outlasts a restart');
}

/** An admin chooses the old state before any node has seen it. */
export async function tellChoice(cluster: SimCluster): Promise<void> {
  const { managers, from, to } = await loseChanges(cluster);
  const chosen = must(managers[0], 'there is a manager');
  await stopAll([from, to]);
  chosen.start();
  await cluster.sleep(5_000);
  await forceNewCluster(cluster, chosen);
  startAll([from, to]);
  await cluster.sleep(settleMs);
  const isHeld = [from, to].some(({ name }) => hasSeenLaterState(nodeNamed(cluster, name)));
  const isGone = containersOf(cluster, 'newer') === '';
  cluster.world.must(!isHeld && isGone, '--force-new-cluster needs no second decision');
}

/** The admin sees the problem, and still has the right disks. */
export async function tellCorrection(cluster: SimCluster): Promise<void> {
  const { managers, newer } = await loseChanges(cluster);
  const containers = unknownContainers(cluster);
  startAll(managers);
  await cluster.sleep(settleMs);
  await stopAll(managers);
  for (const image of newer) image.putBack();
  startAll(managers);
  await cluster.sleep(settleMs);
  for (const { name } of cluster.hosts) await removeLabel(cluster, name, 'shoal.later-state');
  await cluster.sleep(settleMs);
  const causes = problemsOf(cluster).map(({ cause }) => cause);
  const isUndone = causes.length === 0 && unknownContainers(cluster) === containers;
  cluster.world.must(isUndone, `the newer disk finds its containers again: ${causes}`);
}
