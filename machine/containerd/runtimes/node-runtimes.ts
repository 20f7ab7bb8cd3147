/**
 * The OCI runtimes of this node: runc, an installed crun, and those of its settings. Each but runc
 * is tried when its program appears or changes, and again after a failure.
 */

import { statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { findPackageManager } from '#lib/process/install';
import { ProgramFinder } from '#lib/program-finder';
import { nodeCondition } from '#model/node/conditions';
import { chooseRuntime, plainRuntime } from '#model/service/runtimes';
import type { NodeConditions } from '../../conditions/node-conditions.ts';
import type {
  ConfiguredRuntime,
  OciRuntime,
  OciRuntimes,
  RuntimeSettings,
} from '../../runtime/oci-runtimes.ts';
import { failedTrial, type TrialResult } from './trial.ts';

/** A failure may be passing, such as a lack of memory. The pause doubles up to the maximum. */
const retryMsMin = 15_000;
const retryMsMax = 3_600_000;

export interface NodeRuntimesDeps {
  readonly clock: Clock;
  readonly conditions?: Pick<NodeConditions, 'set' | 'expect'> | undefined;
  readonly searchPath: string;
  /** Returns the program that containerd runs, which adds the arguments. */
  binaryOf(path: string, args: readonly string[]): Promise<string>;
  tryRuntime(name: string, binary: string): Promise<TrialResult>;
}

interface Trial extends TrialResult {
  readonly stamp: string;
  readonly binary: string;
  readonly pauseMs: number;
  readonly retryAtMs: number;
}

interface Candidate extends ConfiguredRuntime {
  readonly finder: ProgramFinder<{ path: string; version: number }>;
  /** Whether the settings name it. */
  readonly isWanted: boolean;
  trial?: Trial;
}

/** Changes when a library such as WasmEdge is installed or removed. */
function librariesStamp(): number {
  return statSync('/etc/ld.so.cache', { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

export class NodeRuntimes implements OciRuntimes {
  readonly defaultName: string;
  readonly #deps: NodeRuntimesDeps;
  readonly #candidates: readonly Candidate[];
  readonly #plain: OciRuntime;
  #known: readonly OciRuntime[];
  #looking: Promise<void> | undefined;

  constructor({ configured, defaultName }: RuntimeSettings, deps: NodeRuntimesDeps) {
    this.defaultName = defaultName;
    this.#deps = deps;
    const hasCrun = configured.some(({ name }) => name === 'crun');
    const found: ConfiguredRuntime[] = hasCrun ? [] : [{ name: 'crun', path: 'crun', args: [] }];
    const folders = deps.searchPath.split(delimiter).filter((folder) => folder.startsWith('/'));
    let version = 0;
    this.#candidates = [...found, ...configured].map((one) => {
      const paths = one.path.includes('/') ? [one.path] : folders.map((at) => join(at, one.path));
      const finder = new ProgramFinder(paths, async (path) => ({ path, version: ++version }));
      return { ...one, finder, isWanted: configured.includes(one) || one.name === defaultName };
    });
    const isDefault = defaultName === plainRuntime;
    const [name, path] = [plainRuntime, plainRuntime];
    this.#plain = { name, path, binary: '', isDefault, problem: '', runsWasm: false };
    this.#known = [this.#plain];
    deps.conditions?.expect('runtime', 'runtime');
  }

  get known(): readonly OciRuntime[] {
    return this.#known;
  }

  look(): Promise<void> {
    this.#looking ??= this.#look().finally(() => {
      this.#looking = undefined;
    });
    return this.#looking;
  }

  /** Resolves when no trial is under way. */
  async settled(): Promise<void> {
    await this.#looking;
  }

  /** `name` is empty for the default. Errors: failed_precondition. */
  async choose(container: string, name: string, isModule: boolean): Promise<OciRuntime> {
    const known = chooseRuntime(this.#known, name, isModule);
    if (typeof known !== 'string') return known;
    await this.look();
    const chosen = chooseRuntime(this.#known, name, isModule, findPackageManager());
    if (typeof chosen !== 'string') return chosen;
    const what = isModule ? 'WebAssembly' : `the runtime ${name || this.defaultName}`;
    const message = `container ${container} needs ${what}, which is not available on this node`;
    throw new ShoalError('failed_precondition', `${message}: ${chosen}`);
  }

  async #look(): Promise<void> {
    const others = await Promise.all(this.#candidates.map((one) => this.#examine(one)));
    const known = [this.#plain, ...others.filter((one) => one !== undefined)];
    if (!isDeepStrictEqual(known, this.#known)) this.#known = known;
    // No other runtime steps in, because the default may be a sandbox.
    const broken = known.find(({ isDefault, problem }) => isDefault && problem !== '');
    const condition = nodeCondition({
      type: 'runtime',
      summary: 'default runtime does not work',
      message:
        `The default runtime ${broken?.name} does not work (${broken?.problem}): ` +
        'repair it, or change "default-runtime" in daemon.json',
      refusesTasks: true,
    });
    this.#deps.conditions?.set(condition.type, broken && condition);
  }

  async #examine(candidate: Candidate): Promise<OciRuntime | undefined> {
    const { name, path, finder, isWanted, shim } = candidate;
    const base = { name, path, binary: '', isDefault: name === this.defaultName, runsWasm: false };
    if (shim !== undefined) return { ...base, problem: `the shim ${shim} is not supported` };
    try {
      const program = await finder.find();
      if (!program) return isWanted ? { ...base, problem: `${path} is not installed` } : undefined;
      const stamp = `${program.version} ${librariesStamp()}`;
      const last = candidate.trial?.stamp === stamp ? candidate.trial : undefined;
      const holds = last && (!last.hasFailed || this.#deps.clock.monotonic() < last.retryAtMs);
      candidate.trial = holds ? last : await this.#try(candidate, program.path, stamp, last);
      const { binary, problem, runsWasm } = candidate.trial;
      return { ...base, path: program.path, binary, problem, runsWasm };
    } catch (error) {
      return { ...base, problem: failedTrial(error).problem };
    }
  }

  async #try({ name, args }: Candidate, path: string, stamp: string, last?: Trial): Promise<Trial> {
    const { clock, binaryOf, tryRuntime } = this.#deps;
    const binary = await binaryOf(path, args);
    const result = await tryRuntime(name, binary).catch(failedTrial);
    const pauseMs = last === undefined ? retryMsMin : Math.min(2 * last.pauseMs, retryMsMax);
    return { ...result, stamp, binary, pauseMs, retryAtMs: clock.monotonic() + pauseMs };
  }
}
