/**
 * Runs measurements of whole clusters in rounds that alternate between the systems, so that other
 * load on the machine affects all. A failure costs one value, and never the report.
 */
import { type BenchOptions, isChosen } from '../../measure/options.ts';
import { rotated } from '../../measure/rotation.ts';
import { messageOf, say } from '../output.ts';
import { downAtExit } from '../shutdown.ts';
import { pause } from '../until.ts';
import { idleCalmMs } from './idle.ts';
import { type Measurement, secondsSince, type Values } from './measurement.ts';
import { awaitCalm, Disturbance } from './neighbours.ts';
import { type System, systemsFor } from './systems.ts';
import { type Rows, renderTables } from './tables.ts';

export interface ClusterSuite extends Rows {
  readonly measurements: readonly Measurement[];
  /** Variables for the labs of Shoal and Docker Swarm. */
  readonly labSettings?: NodeJS.ProcessEnv;
  /** Printed below the tables. */
  readonly footnote?: string;
}

/** A daemon of a new build saves its compile cache 20 s after its start. */
const youngMs = 25_000;

class Rounds {
  readonly disturbance = new Disturbance();
  /** What each swarm runs on, by its title. */
  readonly programs = new Map<string, string>();
  readonly #options: BenchOptions;
  /** The systems whose cluster is up. */
  readonly #running = new Set<System>();
  readonly #began = performance.now();
  /** When the daemons of this build have finished the work that follows their start. */
  #matureAtMs = 0;

  constructor(options: BenchOptions) {
    this.#options = options;
  }

  /** A system whose cluster does not start is left out from then on. */
  async start(system: System): Promise<void> {
    try {
      await system.hosts.up();
      if (system.programs) this.programs.set(system.hosts.title, await system.programs());
      this.#running.add(system);
      if (system.role === 'own' && !this.#options.quick) {
        this.#matureAtMs = performance.now() + youngMs;
      }
      this.#say(system, 'start', 'ready');
    } catch (error) {
      this.#fail(system, 'start', error);
      this.#running.delete(system);
      system.hosts.downNow();
    }
  }

  /** Measures one cluster at a time, while the others are empty and idle. */
  async takeTurns(measurement: Measurement): Promise<void> {
    const { rounds, quick } = this.#options;
    for (let round = 0; round < rounds; round++) {
      for (const system of rotated(this.#takingPart(measurement, round), round)) {
        await this.#attempt(system, measurement, async () => {
          const run = await system.prepare(measurement, quick);
          const labs = [...this.#running].map(({ hosts }) => hosts);
          await this.#awaitMature(0);
          await awaitCalm(labs);
          await this.disturbance.during(
            labs.filter((lab) => lab !== system.hosts),
            async () => this.#record(system, measurement, await run()),
          );
          await system.settle();
        });
      }
    }
  }

  /** Watches all clusters in the same windows. */
  async watch(measurement: Measurement): Promise<void> {
    const { rounds, quick } = this.#options;
    const prepared = new Map<System, () => Promise<Values>>();
    for (const system of this.#takingPart(measurement, 0)) {
      await this.#attempt(system, measurement, async () => {
        prepared.set(system, await system.prepare(measurement, quick));
      });
    }
    await this.#awaitMature(idleCalmMs);
    for (let round = 0; round < rounds; round++) {
      const windows = [...prepared].map(async ([system, run]) => {
        const record = async (): Promise<void> => this.#record(system, measurement, await run());
        if (!(await this.#attempt(system, measurement, record))) prepared.delete(system);
      });
      await Promise.all(windows);
    }
    await Promise.all(
      [...prepared.keys()].map((each) => this.#attempt(each, measurement, () => each.settle())),
    );
  }

  #awaitMature(leastMs: number): Promise<void> {
    return pause(Math.max(leastMs, this.#matureAtMs - performance.now()));
  }

  #takingPart(measurement: Measurement, round: number): readonly System[] {
    return [...this.#running].filter((system) => system.takesPart(measurement, round));
  }

  /** Runs a part of a measurement. A failure is recorded, and the cluster is started again. */
  async #attempt(
    system: System,
    { name }: Measurement,
    part: () => Promise<unknown>,
  ): Promise<boolean> {
    try {
      await part();
      return true;
    } catch (error) {
      this.#fail(system, name, error);
      await this.start(system);
      return false;
    }
  }

  #record(system: System, { name }: Measurement, values: Values): void {
    system.collector.add(values);
    const texts = Object.entries(values).map(([id, value]) => `${id} ${value.toFixed(3)}`);
    this.#say(system, name, texts.join(', '));
  }

  #fail(system: System, what: string, error: unknown): void {
    system.collector.failed(`${system.hosts.title}, ${what}`);
    this.#say(system, what, `FAILED: ${messageOf(error)}`);
  }

  #say({ hosts }: System, what: string, text: string): void {
    say(`[${secondsSince(this.#began).toFixed(0)} s] ${hosts.title}, ${what}: ${text}`);
  }
}

/** Returns whether everything could be measured. */
export async function runRounds(suite: ClusterSuite, options: BenchOptions): Promise<boolean> {
  const measurements = suite.measurements.filter(({ name }) => isChosen(options.chosen, name));
  if (measurements.length === 0) {
    const names = suite.measurements.map(({ name }) => `'${name}'`).join(', ');
    say(`--only matches none of these measurements: ${names}`);
    return false;
  }
  const systems = await systemsFor(measurements, options, suite.labSettings);
  const labs = systems.map(({ hosts }) => hosts);
  const rounds = new Rounds(options);
  const failures = (): readonly string[] => systems.flatMap(({ collector }) => collector.failures);
  const report = (): void => {
    say(`\n${renderTables(suite, systems)}\n${rounds.disturbance.text}`.trimEnd());
    for (const [title, programs] of rounds.programs) say(`${title}: ${programs}`);
    if (suite.footnote !== undefined) say(suite.footnote);
    for (const failure of failures()) say(`failed: ${failure}`);
  };
  const release = downAtExit(labs, report);
  try {
    for (const system of systems) await rounds.start(system);
    for (const each of measurements) {
      await (each.prepare === undefined ? rounds.takeTurns(each) : rounds.watch(each));
    }
    return failures().length === 0;
  } finally {
    report();
    for (const lab of labs) lab.downNow();
    release();
  }
}
