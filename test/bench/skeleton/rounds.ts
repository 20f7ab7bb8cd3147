/** Runs measurements of whole clusters in rounds that alternate with a peer. */
import type { BenchOptions } from '../../measure/options.ts';
import { type Metric, renderReport } from '../../measure/report.ts';
import { SampleCollector } from '../../measure/sample-collector.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { shoalCluster, swarmCluster } from '../cluster/clusters.ts';
import { settle } from '../cluster/swarm-api.ts';
import { HttpClient } from '../http.ts';
import { downAtExit } from '../shutdown.ts';
import { pause } from '../until.ts';
import type { Measurement } from './measurement.ts';

export interface ClusterSuite {
  readonly measurements: readonly Measurement[];
  readonly metrics: readonly Metric[];
}

const roundsDefault = 3;
const rateMsDefault = 3_000;
const rateMsQuick = 1_000;
/** Pause after settling, for remaining background work of the cluster. */
const calmMs = 500;

interface System {
  readonly cluster: Cluster;
  readonly collector: SampleCollector;
}

function say(text: string): void {
  process.stdout.write(`${text}\n`);
}

async function measure(system: System, measurement: Measurement, rateMs: number): Promise<string> {
  const { cluster, collector } = system;
  const leader = await settle(cluster);
  await pause(calmMs);
  const client = new HttpClient(cluster.socket(leader));
  const values = await measurement.run({ cluster, leader, client, rateMs });
  collector.add(values);
  return Object.entries(values)
    .map(([id, value]) => `${id} ${value.toFixed(3)}`)
    .join(', ');
}

/** Runs one measurement. A failure is recorded, and the cluster is started again. */
async function attempt(system: System, measurement: Measurement, rateMs: number): Promise<void> {
  const title = `${system.cluster.title}, ${measurement.name}`;
  try {
    say(`${title}: ${await measure(system, measurement, rateMs)}`);
  } catch (error) {
    system.collector.failed(title);
    say(`${title}: FAILED: ${error instanceof Error ? error.message : String(error)}`);
    await system.cluster.up();
  }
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
  const { quick, rounds = quick ? 1 : roundsDefault, only, alone } = options;
  const peer = alone ? undefined : swarmCluster();
  if (peer === undefined && !alone) {
    say('dockerd is not installed: values of Docker Swarm in brackets are from another machine');
  }
  const clusters = peer === undefined ? [shoalCluster()] : [shoalCluster(), peer];
  const systems = clusters.map((cluster) => ({ cluster, collector: new SampleCollector() }));
  const release = downAtExit(clusters, () => say(report(systems, metrics)));
  try {
    for (const cluster of clusters) await cluster.up();
    for (const measurement of measurements) {
      if (!measurement.name.includes(only)) continue;
      for (let round = 0; round < rounds; round++) {
        const order = round % 2 === 0 ? systems : [...systems].reverse();
        for (const system of order)
          await attempt(system, measurement, quick ? rateMsQuick : rateMsDefault);
      }
    }
    say(`\n${report(systems, metrics)}`);
    const failures = systems.flatMap(({ collector }) => collector.failures);
    for (const failure of failures) say(`failed: ${failure}`);
    return failures.length === 0;
  } finally {
    release();
    for (const cluster of clusters) await cluster.down();
  }
}
