/**
 * `npm run bench -- raft`: measures a group of three Shoal members and, if it is installed, a group
 * of three etcd members. Rounds alternate between the two, so that other load on the machine
 * affects both.
 */

import { type BenchOptions, isChosen } from '../../measure/options.ts';
import { renderReport } from '../../measure/report.ts';
import { sameRoundRatios } from '../../measure/same-round.ts';
import { SampleCollector } from '../../measure/sample-collector.ts';
import { Children } from '../processes/children.ts';
import { downAtExit } from '../shutdown.ts';
import { pause } from '../until.ts';
import { EtcdGroup, hasEtcd } from './etcd-group.ts';
import { failover, handover } from './leader-change.ts';
import type { Measurement, Values } from './measurement.ts';
import { metrics } from './metrics.ts';
import { OwnGroup } from './own-group.ts';
import { memory, snapshot } from './snapshot.ts';
import { coreOnly, warmUp, writeMeasurements } from './writes.ts';

/** Memory of a new group is measured first; measurements with after-effects come last. */
const newGroup = memory('memory idle', 'memoryIdle');
const measurements: readonly Measurement[] = [
  ...writeMeasurements,
  memory('memory loaded', 'memoryLoaded'),
  coreOnly,
  failover,
  handover,
  snapshot,
];

const rateMsDefault = 2_000;
const rateMsQuick = 500;
/** Pause before each measurement, for remaining background work of the last one. */
const calmMs = 300;

/** One of the two compared groups with its results. */
interface System {
  readonly title: string;
  readonly collector: SampleCollector;
  up(): Promise<void>;
  down(): Promise<void>;
  /** Creates load until the code is compiled. */
  warmUp(): Promise<void>;
  /** Resolves to undefined if this group has nothing comparable. */
  run(measurement: Measurement, ms: number): Promise<Values | undefined>;
}

function say(text: string): void {
  process.stdout.write(`${text}\n`);
}

function shoalSystem(children: Children): System {
  const group = new OwnGroup(children);
  return {
    title: group.title,
    collector: new SampleCollector(),
    up: () => group.up(),
    down: () => group.down(),
    warmUp: () => warmUp(group),
    run: (measurement, ms) => measurement.own(group, ms),
  };
}

function etcdSystem(children: Children): System {
  const group = new EtcdGroup(children);
  return {
    title: group.title,
    collector: new SampleCollector(),
    up: () => group.up(),
    down: () => group.down(),
    // etcd is compiled ahead of time.
    warmUp: async () => undefined,
    run: async (measurement, ms) => await measurement.peer?.(group, ms),
  };
}

/** Runs one measurement. A failure is recorded, and the group is started again. */
async function attempt(system: System, measurement: Measurement, ms: number): Promise<Values> {
  const title = `${system.title}, ${measurement.name}`;
  try {
    await pause(calmMs);
    const values = await system.run(measurement, ms);
    if (values === undefined) return {};
    system.collector.add(values);
    const texts = Object.entries(values).map(([id, value]) => `${id} ${value.toPrecision(4)}`);
    say(`${title}: ${texts.join(', ')}`);
    return values;
  } catch (error) {
    system.collector.failed(title);
    say(`${title}: FAILED: ${error instanceof Error ? error.message : String(error)}`);
    await system.up();
    await system.warmUp();
    return {};
  }
}

async function round(
  systems: readonly System[],
  measurement: Measurement,
  ms: number,
  isReversed: boolean,
): Promise<void> {
  const results = new Map<System, Values>();
  for (const system of isReversed ? [...systems].reverse() : systems) {
    results.set(system, await attempt(system, measurement, ms));
  }
  const [own, peer] = systems;
  if (own === undefined || peer === undefined) return;
  own.collector.add(sameRoundRatios(metrics, results.get(own) ?? {}, results.get(peer) ?? {}));
}

function report([own, peer]: readonly System[]): string {
  if (own === undefined) return '';
  const result = ({ title, collector }: System) => ({ title, samples: collector.samples });
  return renderReport({
    metrics,
    own: result(own),
    ...(peer === undefined ? {} : { peer: result(peer) }),
  });
}

export async function runRaft(options: BenchOptions): Promise<boolean> {
  const { quick, rounds, chosen, alone } = options;
  const rateMs = quick ? rateMsQuick : rateMsDefault;
  const hasPeer = !alone && hasEtcd();
  if (!hasPeer && !alone) {
    say('etcd or h2load is not installed: values of etcd in brackets are from another machine');
  }
  const children = new Children();
  const systems = [shoalSystem(children), ...(hasPeer ? [etcdSystem(children)] : [])];
  const release = downAtExit([children], () => say(report(systems)));
  try {
    for (const system of systems) await system.up();
    if (isChosen(chosen, newGroup.name)) await round(systems, newGroup, rateMs, false);
    for (const system of systems) await system.warmUp();
    for (const measurement of measurements) {
      if (!isChosen(chosen, measurement.name)) continue;
      for (let at = 0; at < rounds; at++) {
        await round(systems, measurement, rateMs, at % 2 === 1);
      }
    }
    say(`\n${report(systems)}`);
    const failures = systems.flatMap(({ collector }) => collector.failures);
    for (const failure of failures) say(`failed: ${failure}`);
    return failures.length === 0;
  } finally {
    release();
    for (const system of systems) await system.down();
    children.downNow();
  }
}
