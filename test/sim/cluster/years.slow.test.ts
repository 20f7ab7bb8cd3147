/**
 * A whole swarm on simulated hosts, whose wall clocks pass years in steps of a week. The short form,
 * with one node, is `services/daemon/node/identity/years.test.ts`.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { judgeCertificate, judgeRoots } from '#manager/health/problems/certificates';
import { nodeCertificateExpiryMs } from '#manager/nodes/ca/cluster-signer';
import { problemRecords } from '#model/problems/open';
import { NodeStatusState } from '#proto/gen/swarm';
import { epochMs } from '../world/process.ts';
import type { SimCluster } from './cluster.ts';
import { initSwarm, joinOthers } from './form.ts';
import type { SimHost } from './host.ts';
import { simulate, until } from './story.ts';
import { deploy, runningContainers, specOf } from './support/services.ts';

const dayMs = 86_400_000;
const weeks = Math.ceil((5 * 365) / 7);
const managers = 3;
/** Longer than a symptom of a certificate needs to become a problem. */
const watchMs = 20_000;
const weekMsMax = 120_000;

// The stack of an error keeps its daemon in memory, and this run starts a thousand of them.
Error.stackTraceLimit = 0;

function skipDays({ hosts }: SimCluster, days: number): void {
  for (const { clockError } of hosts) clockError.offsetMs += days * dayMs;
}

async function restart(cluster: SimCluster, host: SimHost, daysOff = 0): Promise<void> {
  const { nodeId } = host;
  await host.stop(watchMs);
  skipDays(cluster, daysOff);
  host.start();
  await until(cluster, () => host.daemon?.swarm?.membership().state === 'active');
  await until(cluster, () => cluster.leader !== undefined);
  assert.equal(host.nodeId, nodeId);
}

/** Unlike the leader's list, this also has the symptoms that a restart ends within seconds. */
function symptomsOf({ view, hosts, nowMs: elapsedMs }: SimCluster): string[] {
  const nowMs = epochMs + elapsedMs + (hosts[0]?.clockError.offsetMs ?? 0);
  const expiryMs = nodeCertificateExpiryMs(view.cluster.all()[0]);
  const ofNodes = view.node.all().flatMap((node) => judgeCertificate(node, expiryMs, nowMs));
  return [...ofNodes, ...judgeRoots(view, nowMs)].map(({ id }) => id);
}

async function story(cluster: SimCluster): Promise<void> {
  const { hosts } = cluster;
  const first = must(hosts[0], 'a swarm has a node');
  // Otherwise each restart would replay the log of all the years before.
  for (const host of hosts) host.raftLimits = { snapshotEntries: 60, keepEntries: 5 };
  await initSwarm(cluster);
  const listed = new Set<string>();
  cluster.on('commit', (_, view) => {
    for (const { kind, cause } of problemRecords.all(view)) listed.add(`${kind}: ${cause}`);
  });
  // The only manager is off while its root becomes three years old.
  await restart(cluster, first, 3 * 365);
  await until(cluster, () => symptomsOf(cluster).length === 0);
  await joinOthers(cluster, managers);
  cluster.publish('web');
  await deploy(cluster, first.random, specOf('web', { image: 'web:1' }));
  await until(cluster, () => runningContainers(cluster, 'web').length > 0);
  const containers = () => runningContainers(cluster, 'web').map(({ container }) => container.id);
  const before = containers();
  await cluster.sleep(watchMs);

  for (let week = 0; week < weeks; week++) {
    skipDays(cluster, 7);
    assert.deepEqual(symptomsOf(cluster), [], `week ${week}`);
    for (const host of hosts) await restart(cluster, host);
    await cluster.sleep(watchMs);
    const { view, leader } = cluster;
    const members = leader?.daemon?.manager?.raft.status().members ?? [];
    const seen = {
      problems: [...listed],
      warnings: hosts.flatMap(({ daemon }) => daemon?.swarm?.membership().warnings ?? []),
      ready: view.node.all().filter(({ status }) => status?.state === NodeStatusState.READY).length,
      voters: members.filter(({ reachable, learner }) => reachable && !learner).length,
      containers: containers(),
    };
    const sound = { problems: [], warnings: [], ready: hosts.length, voters: managers };
    assert.deepEqual({ week, ...seen }, { week, ...sound, containers: before });
  }
}

test('years: four nodes restart weekly for five years, under a root of three → no problem, no lost node', () =>
  simulate(4, story, { limitMs: (weeks + 5) * weekMsMax }));
