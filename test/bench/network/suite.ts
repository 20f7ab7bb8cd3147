/**
 * `npm run bench -- network`: measures the data path that the agent sets up against baselines.
 * Within a round, both are measured one after the other, in alternating order.
 */

import { isShoalError } from '#lib/errors';
import { runAny } from '#lib/process/testing/any-program';
import { type BenchOptions, isChosen } from '../../measure/options.ts';
import { renderReport } from '../../measure/report.ts';
import { sameRoundRatios } from '../../measure/same-round.ts';
import { SampleCollector } from '../../measure/sample-collector.ts';
import { Children } from '../processes/children.ts';
import { downAtExit } from '../shutdown.ts';
import { pause } from '../until.ts';
import { changeMeasurements } from './changes.ts';
import type { Measurement, Run, Values } from './measurement.ts';
import { metrics } from './metrics.ts';
import { nameMeasurements, startPeer } from './names.ts';
import { PathMeter } from './path-cpu.ts';
import { pathMeasurements, wireMeasurement } from './paths.ts';
import { TestBed } from './test-bed.ts';

/** Keep this and the warm-up as in older commits: `--against` runs them with their own values. */
const msDefault = 2_000;
const msQuick = 500;
const changesDefault = 15;
const changesQuick = 8;
/** Warm-up before a measurement, until the code is compiled. Its results are discarded. */
const warmUpMs = 500;
const warmUpChanges = 5;
/** Pause before each measurement, for remaining background work of the last one. */
const calmMs = 100;

type System = 'own' | 'peer';

function say(text: string): void {
  process.stdout.write(`${text}\n`);
}

/** Checks for an optional program. If it is missing, prints `loss`: what cannot be measured. */
async function hasProgram(program: string, packageName: string, loss: string): Promise<boolean> {
  try {
    if ((await runAny(program, ['--version'], '')).code === 0) return true;
  } catch (error) {
    if (!isShoalError(error, 'failed_precondition')) throw error;
  }
  say(`${program} is not installed (Debian: ${packageName}): ${loss}`);
  return false;
}

/** The results and failures of Shoal and the baselines. */
class Results {
  readonly own = new SampleCollector();
  readonly peer = new SampleCollector();
  readonly #say: (text: string) => void;

  constructor(sayIt: (text: string) => void) {
    this.#say = sayIt;
  }

  render(): string {
    return renderReport({
      metrics,
      own: { title: 'Shoal', samples: this.own.samples },
      peer: { title: 'baseline', samples: this.peer.samples },
    });
  }

  /** Runs one measurement. A failure is recorded and the suite continues. */
  async measure(measurement: Measurement, system: System, run: Run): Promise<Values> {
    const title = `${measurement.name}, ${system === 'own' ? 'Shoal' : 'baseline'}`;
    try {
      await pause(calmMs);
      const values = await measurement[system]?.(run);
      if (values === undefined) return {};
      this[system].add(values);
      const texts = Object.entries(values).map(([id, value]) => `${id} ${value.toPrecision(4)}`);
      this.#say(`${title}: ${texts.join(', ')}`);
      return values;
    } catch (error) {
      this[system].failed(title);
      this.#say(`${title}: FAILED: ${error instanceof Error ? error.message : String(error)}`);
      return {};
    }
  }

  async round(measurement: Measurement, run: Run, isReversed: boolean): Promise<void> {
    const values: Record<System, Values> = { own: {}, peer: {} };
    const systems: readonly System[] = isReversed ? ['peer', 'own'] : ['own', 'peer'];
    for (const system of systems) values[system] = await this.measure(measurement, system, run);
    this.own.add(sameRoundRatios(metrics, values.own, values.peer));
  }

  get failures(): readonly string[] {
    return [...this.own.failures, ...this.peer.failures];
  }
}

async function selectMeasurements(
  bed: TestBed,
  children: Children,
  { chosen, alone }: BenchOptions,
): Promise<readonly Measurement[]> {
  const hasWire = await hasProgram(
    'ethtool',
    'ethtool',
    'throughput with packets of MTU size is not measured',
  );
  const hasPeer =
    !alone &&
    (await hasProgram('dnsmasq', 'dnsmasq-base', 'the resolver is measured without a baseline'));
  const peerPid = hasPeer ? await startPeer(bed, children) : undefined;
  const wire = hasWire ? [wireMeasurement] : [];
  // Changes come first: removing an endpoint searches the whole conntrack table, which grows later.
  const all = [...changeMeasurements, ...wire, ...pathMeasurements, ...nameMeasurements(peerPid)];
  return all.filter(({ name }) => isChosen(chosen, name));
}

export async function runNetwork(options: BenchOptions): Promise<boolean> {
  const { quick, rounds } = options;
  if (process.getuid?.() !== 0) {
    say('the network suite creates network namespaces: run it as root');
    return false;
  }
  const results = new Results(say);
  const children = new Children();
  const bed = new TestBed(`sb${process.pid}`, children);
  const release = downAtExit([bed], () => say(results.render()));
  try {
    await bed.up();
    const meter = new PathMeter();
    const run: Run = {
      bed,
      meter,
      ms: quick ? msQuick : msDefault,
      changes: quick ? changesQuick : changesDefault,
    };
    for (const measurement of await selectMeasurements(bed, children, options)) {
      await bed.fill(measurement.filling);
      const warmUp = { ...run, ms: warmUpMs, changes: warmUpChanges };
      await new Results(() => undefined).round(measurement, warmUp, false);
      for (let at = 0; at < rounds; at++) await results.round(measurement, run, at % 2 === 1);
    }
    say(`\n${results.render()}`);
    for (const failure of results.failures) say(`failed: ${failure}`);
    return results.failures.length === 0;
  } finally {
    release();
    bed.downNow();
  }
}
