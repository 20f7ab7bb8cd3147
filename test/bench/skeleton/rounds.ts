/** Runs measurements of whole clusters in rounds that alternate with a peer. */
import { type BenchOptions, isChosen } from '../../measure/options.ts';
import { type Metric, renderReport } from '../../measure/report.ts';
import { rotated } from '../../measure/rotation.ts';
import { SampleCollector } from '../../measure/sample-collector.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { shoalCluster, swarmCluster } from '../cluster/clusters.ts';
import { settle } from '../cluster/swarm-api.ts';
import { HttpClient } from '../http.ts';
import { downAtExit } from '../shutdown.ts';
import { pause } from '../until.ts';
import { idleCalmMs } from './idle.ts';
import type { Measurement, Setting } from './measurement.ts';

export interface ClusterSuite {
  readonly measurements: readonly Measurement[];
  readonly metrics: readonly Metric[];
}

const roundsDefault = 3;
/** More than any measurement has requests in flight on the leader's client. */
const connections = 32;
/** A lab is calm if it uses less than this share of a core during one window. */
const calmShare = 0.2;
const calmWindowMs = 300;
const calmWindowsMax = 20;

interface System {
  readonly cluster: Cluster;
  readonly collector: SampleCollector;
  readonly isPeer: boolean;
}

function say(text: string): void {
  process.stdout.write(`${text}\n`);
}

/** Waits until no lab works on the remains of a measurement, which would slow the next one down. */
async function awaitCalm(systems: readonly System[]): Promise<void> {
  const usedMs = (): Promise<number[]> => Promise.all(systems.map((s) => s.cluster.cpuMs()));
  for (let window = 0; window < calmWindowsMax; window++) {
    const before = await usedMs();
    await pause(calmWindowMs);
    const after = await usedMs();
    if (after.every((ms, at) => ms - (before[at] ?? 0) < calmShare * calmWindowMs)) return;
  }
  say('a lab is still busy and may slow the next measurement down');
}

/** Runs a part of a measurement. A failure is recorded, and the cluster is started again. */
async function attempt(
  { cluster, collector }: System,
  { name }: Measurement,
  part: () => Promise<unknown>,
): Promise<boolean> {
  try {
    await part();
    return true;
  } catch (error) {
    const title = `${cluster.title}, ${name}`;
    collector.failed(title);
    say(`${title}: FAILED: ${error instanceof Error ? error.message : String(error)}`);
    await cluster.up();
    return false;
  }
}

async function settingOf({ cluster }: System, quick: boolean): Promise<Setting> {
  const leader = await settle(cluster);
  return { cluster, leader, client: new HttpClient(cluster.socket(leader), connections), quick };
}

async function record(system: System, measurement: Measurement, setting: Setting): Promise<void> {
  const values = await measurement.run(setting);
  system.collector.add(values);
  const texts = Object.entries(values).map(([id, value]) => `${id} ${value.toFixed(3)}`);
  say(`${system.cluster.title}, ${measurement.name}: ${texts.join(', ')}`);
}

interface Run {
  readonly systems: readonly System[];
  readonly rounds: number;
  readonly quick: boolean;
}

/** Measures one cluster at a time, while the others are empty and idle. */
async function takeTurns({ systems, rounds, quick }: Run, measurement: Measurement): Promise<void> {
  for (let round = 0; round < rounds; round++) {
    for (const system of rotated(systems, round)) {
      if (round > 0 && system.isPeer && measurement.peerOnce) continue;
      await attempt(system, measurement, async () => {
        const setting = await settingOf(system, quick);
        await awaitCalm(systems);
        await record(system, measurement, setting).finally(() => setting.client.close());
        await settle(system.cluster);
      });
    }
  }
}

/** Watches all clusters in the same windows. */
async function watch({ systems, rounds, quick }: Run, measurement: Measurement): Promise<void> {
  const prepared = new Map<System, Setting>();
  for (const system of systems) {
    await attempt(system, measurement, async () => {
      const setting = await settingOf(system, quick);
      await measurement.prepare?.(setting).finally(() => setting.client.close());
      prepared.set(system, setting);
    });
  }
  await pause(idleCalmMs);
  for (let round = 0; round < rounds; round++) {
    const windows = [...prepared].map(async ([system, setting]) => {
      const run = (): Promise<void> => record(system, measurement, setting);
      if (!(await attempt(system, measurement, run))) prepared.delete(system);
    });
    await Promise.all(windows);
  }
  await Promise.all(systems.map((each) => attempt(each, measurement, () => settle(each.cluster))));
}

function report([own, peer]: readonly System[], metrics: readonly Metric[]): string {
  if (own === undefined) return '';
  const result = ({ cluster, collector }: System) => ({
    title: cluster.title,
    samples: collector.samples,
  });
  return renderReport({
    metrics,
    own: result(own),
    ...(peer === undefined ? {} : { peer: result(peer) }),
  });
}

/**
 * Measures Shoal and, if dockerd is installed, Docker Swarm in a second lab. Rounds alternate
 * between the two, so that other load on the machine affects both. Returns whether everything could
 * be measured.
 */
export async function runRounds(
  { measurements, metrics }: ClusterSuite,
  options: BenchOptions,
): Promise<boolean> {
  const { quick, rounds = quick ? 1 : roundsDefault, chosen, alone } = options;
  const peer = alone ? undefined : swarmCluster();
  if (peer === undefined && !alone) {
    say('dockerd is not installed: values of Docker Swarm in brackets are from another machine');
  }
  const clusters = peer === undefined ? [shoalCluster()] : [shoalCluster(), peer];
  const systems = clusters.map((cluster) => ({
    cluster,
    collector: new SampleCollector(),
    isPeer: cluster === peer,
  }));
  const release = downAtExit(clusters, () => say(report(systems, metrics)));
  try {
    for (const cluster of clusters) await cluster.up();
    for (const measurement of measurements.filter(({ name }) => isChosen(chosen, name))) {
      const measure = measurement.prepare === undefined ? takeTurns : watch;
      await measure({ systems, rounds, quick }, measurement);
    }
    say(`\n${report(systems, metrics)}`);
    const failures = systems.flatMap(({ collector }) => collector.failures);
    for (const failure of failures) say(`failed: ${failure}`);
    return failures.length === 0;
  } finally {
    for (const cluster of clusters) await cluster.down();
    release();
  }
}
