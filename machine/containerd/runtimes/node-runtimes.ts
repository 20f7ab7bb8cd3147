/**
 * The OCI runtimes of this node: runc, an installed crun, and those of its settings. Each but runc
 * is tried when its program appears or changes, and again after a failure; under AppArmor, runc is
 * tried for its signals. Unless the settings name the default, it is crun while that works, and
 * otherwise runc.
 */

import { createReadStream, existsSync, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { isDeepStrictEqual } from 'node:util';
import type { Clock } from '#lib/clock';
import { explain, ShoalError } from '#lib/errors';
import { findPackageManager } from '#lib/process/install';
import { isAtLeast, ProgramFinder } from '#lib/program-finder';
import { nodeCondition } from '#model/node/conditions';
import {
  chooseRuntime,
  fastRuntime,
  forUserNamespace,
  isNativeRuntime,
  plainRuntime,
} from '#model/service/runtimes';
import { hostAdvice } from '#model/userns/obstacles';
import type { NodeCondition } from '#proto/gen/swarm';
import type { NodeConditions } from '../../conditions/node-conditions.ts';
import { isOwnProfile } from '../../oci/seccomp.ts';
import type {
  ConfiguredRuntime,
  OciRuntime,
  OciRuntimes,
  RuntimeSettings,
} from '../../runtime/oci-runtimes.ts';
import type { ContainerRequest } from '../../runtime/types.ts';
import { appArmorProfileName } from '../apparmor-profile.ts';
import { failedTrial, type TrialResult } from './trial.ts';

/** A failure may be passing, such as a lack of memory. The pause doubles up to the maximum. */
const retryMsMin = 15_000;
const retryMsMax = 3_600_000;
/**
 * Older versions differ from runc: they set no HOME for a user that the image lacks, give a command
 * of `exec` no process group of its own, or hang on its terminal.
 */
const crunVersionMin = '1.21';
/** Some older versions give the node's /dev/null to the root of a user namespace. */
const crunUsernsVersionMin = '1.28';

export interface NodeRuntimesDeps {
  readonly clock: Clock;
  readonly conditions?: Pick<NodeConditions, 'set' | 'expect'> | undefined;
  readonly searchPath: string;
  readonly cgroupVersion: 1 | 2;
  readonly hasAppArmor: boolean;
  /** Returns the program that containerd runs, which adds the arguments. */
  binaryOf(path: string, args: readonly string[]): Promise<string>;
  tryRuntime(name: string, binary: string): Promise<TrialResult>;
  /** Loads Shoal's AppArmor profile again, unless the loaded one belongs to others. */
  reloadProfile(): Promise<unknown>;
  /** Returns why the node cannot give containers user namespaces, or an empty string. */
  probeUserns(): Promise<string>;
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

type Examined = Omit<OciRuntime, 'isDefault' | 'usernsProblem'>;

const plain: Examined = {
  name: plainRuntime,
  path: plainRuntime,
  binary: '',
  problem: '',
  runsWasm: false,
};

/** Changes when a library such as WasmEdge is installed or removed. */
function librariesStamp(): number {
  return statSync('/etc/ld.so.cache', { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

/**
 * Whether crun could treat the container differently from runc. Only runc answers ENOSYS to calls
 * that a user's profile does not know, vendors write their hooks for it, and crun acts on annotations.
 * Without new privileges, crun stacks the container's AppArmor profile on its own.
 */
function isSafeOnlyWithRunc(request: ContainerRequest, hasAppArmor: boolean): boolean {
  const { seccompProfile, gpus = [], cdiDevices = [], annotations = {} } = request;
  const extras = gpus.length + cdiDevices.length + Object.keys(annotations).length;
  return isOwnProfile(seccompProfile) || extras > 0 || (hasAppArmor && request.noNewPrivileges);
}

function brokenDefault({ name, problem }: OciRuntime): NodeCondition {
  return nodeCondition({
    type: 'runtime',
    summary: 'default runtime does not work',
    message:
      `The default runtime ${name} does not work (${problem}): ` +
      'repair it, or change "default-runtime" in daemon.json',
    refusesTasks: true,
  });
}

/** Many programs send no signals, so the node still takes tasks. */
function deniedSignals(name: string): NodeCondition {
  return nodeCondition({
    type: 'runtime',
    summary: 'AppArmor denies signals in containers',
    message:
      `AppArmor keeps the processes in a container of ${name} from signalling each other, so ` +
      `programs such as PostgreSQL hang. The loaded profile ${appArmorProfileName} must allow ` +
      `signal and ptrace for the peer ${appArmorProfileName}//&unconfined: upgrade a running ` +
      'Docker Engine to 29.10.1 or newer, or correct your own profile in /etc/apparmor.d',
  });
}

export class NodeRuntimes implements OciRuntimes {
  /** The default in the settings; empty if the node chooses. */
  readonly #wantedName: string;
  readonly #deps: NodeRuntimesDeps;
  readonly #candidates: readonly Candidate[];
  /** runc, if the node has AppArmor. */
  readonly #plainCandidates: readonly Candidate[];
  readonly #folders: readonly string[];
  /** By what containerd runs. */
  readonly #scriptFinders = new Map<string, ProgramFinder<boolean>>();
  #known: readonly OciRuntime[];
  #fallbackReason = '';
  #hasLooked = false;
  #userns = { problem: 'the node has not tried them yet', pauseMs: 0, retryAtMs: -Infinity };
  #looking: Promise<void> | undefined;

  constructor({ configured, defaultName }: RuntimeSettings, deps: NodeRuntimesDeps) {
    this.#wantedName = defaultName;
    this.#deps = deps;
    const hasCrun = configured.some(({ name }) => name === 'crun');
    const found: ConfiguredRuntime[] = hasCrun ? [] : [{ name: 'crun', path: 'crun', args: [] }];
    const folders = deps.searchPath.split(delimiter).filter((folder) => folder.startsWith('/'));
    this.#folders = folders;
    let version = 0;
    const candidateOf = (one: ConfiguredRuntime): Candidate => {
      const paths = one.path.includes('/') ? [one.path] : folders.map((at) => join(at, one.path));
      const finder = new ProgramFinder(paths, async (path) => ({ path, version: ++version }));
      return { ...one, finder, isWanted: configured.includes(one) || one.name === defaultName };
    };
    this.#candidates = [...found, ...configured].map(candidateOf);
    const runc = { name: plainRuntime, path: plainRuntime, args: [] };
    this.#plainCandidates = deps.hasAppArmor ? [candidateOf(runc)] : [];
    this.#known = this.#described([plain], defaultName || plainRuntime);
    deps.conditions?.expect('runtime', 'runtime');
  }

  get known(): readonly OciRuntime[] {
    return this.#known;
  }

  get defaultName(): string {
    return this.#wantedName || (this.#known.find(({ isDefault }) => isDefault) ?? plain).name;
  }

  get fallbackReason(): string {
    return this.#fallbackReason;
  }

  isMissing(name: string): boolean {
    const isSought = this.#hasLooked && this.#candidates.some((one) => one.name === name);
    return isSought && !this.#known.some((one) => one.name === name && one.binary !== '');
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

  /** Errors: failed_precondition. */
  async choose(request: ContainerRequest, isModule: boolean): Promise<OciRuntime> {
    if (request.firstId === undefined) return this.#choose(request, isModule);
    // An older crun may have replaced the one that was tried.
    const mayBeCrun = this.#unlessCrunIs(crunUsernsVersionMin) === '';
    if (this.#userns.problem !== '' || mayBeCrun) await this.look();
    const usual = await this.#choose(request, isModule);
    const chosen = forUserNamespace(this.#known, usual, isModule || Boolean(request.runtime));
    if (typeof chosen !== 'string') return chosen;
    const message = `container ${request.name} needs its own user namespace, but on this node ${chosen}`;
    throw new ShoalError('failed_precondition', `${message}; or ${hostAdvice}`);
  }

  async #choose(request: ContainerRequest, isModule: boolean): Promise<OciRuntime> {
    let { runtime: name = '' } = request;
    if (name === '' && this.#wantedName === '') {
      if (!isModule && isSafeOnlyWithRunc(request, this.#deps.hasAppArmor)) name = plainRuntime;
      else await this.#confirmDefault();
    }
    const known = chooseRuntime(this.#known, name, isModule);
    if (typeof known !== 'string') return known;
    await this.look();
    const chosen = chooseRuntime(this.#known, name, isModule, findPackageManager());
    if (typeof chosen !== 'string') return chosen;
    const what = isModule ? 'WebAssembly' : `the runtime ${name || this.defaultName}`;
    const message = `container ${request.name} needs ${what}, which is not available on this node`;
    throw new ShoalError('failed_precondition', `${message}: ${chosen}`);
  }

  /** Whether containerd runs a script for this runtime. True if its program is not found. */
  async isScript(name: string): Promise<boolean> {
    const binary = this.#known.find((one) => one.name === name)?.binary;
    if (binary === undefined) return true;
    const finder = this.#scriptFinders.getOrInsertComputed(binary, () => {
      const paths = binary === '' ? this.#folders.map((at) => join(at, name)) : [binary];
      return new ProgramFinder(
        paths,
        async (path) => (await text(createReadStream(path, { end: 1 }))) === '#!',
      );
    });
    return (await finder.find()) ?? true;
  }

  /** Waits for the first trial, and notices at once if crun was removed. */
  async #confirmDefault(): Promise<void> {
    const crun = this.#known.find(({ name, isDefault }) => isDefault && name === fastRuntime);
    if (!this.#hasLooked || (crun !== undefined && !existsSync(crun.path))) await this.look();
  }

  /** Empty if crun can be the default. */
  #objectionTo(crun: Examined | undefined): string {
    // crun refuses the usual mix of both versions, and has deprecated the first.
    if (this.#deps.cgroupVersion === 1) return 'this node has cgroup v1';
    if (crun === undefined) return 'crun is not installed';
    if (crun.problem !== '') return `crun does not work (${crun.problem})`;
    if (this.#deniesSignals(fastRuntime)) return "AppArmor denies signals in crun's containers";
    return this.#unlessCrunIs(crunVersionMin);
  }

  #deniesSignals(name: string): boolean {
    const candidates = [...this.#candidates, ...this.#plainCandidates];
    return candidates.some((one) => one.name === name && one.trial?.deniesSignals === true);
  }

  #unlessCrunIs(versionMin: string): string {
    const version =
      this.#candidates.find(({ name }) => name === fastRuntime)?.trial?.version ?? '0';
    return isAtLeast(version, versionMin) ? '' : `crun is older than ${versionMin}`;
  }

  /** Another runtime is not tried with a user namespace, because it may be an old crun. */
  #described(runtimes: readonly Examined[], defaultName: string): readonly OciRuntime[] {
    return runtimes.map((one) => {
      const ofCrun = one.name === fastRuntime ? this.#unlessCrunIs(crunUsernsVersionMin) : '';
      const own = isNativeRuntime(one.name)
        ? ofCrun
        : `${one.name} is not known to be safe with one`;
      const usernsProblem = this.#userns.problem || (own && `${own}: use runc`);
      return { ...one, isDefault: one.name === defaultName, usernsProblem };
    });
  }

  async #probeUserns(): Promise<void> {
    const { clock, probeUserns } = this.#deps;
    if (this.#userns.problem === '' || clock.monotonic() < this.#userns.retryAtMs) return;
    const problem = await probeUserns().catch(explain);
    const pauseMs = Math.min(2 * this.#userns.pauseMs || retryMsMin, retryMsMax);
    this.#userns = { problem, pauseMs, retryAtMs: clock.monotonic() + pauseMs };
  }

  async #look(): Promise<void> {
    const probing = this.#probeUserns();
    const signalling = Promise.all(this.#plainCandidates.map((one) => this.#examine(one)));
    const examined = await Promise.all(this.#candidates.map((one) => this.#examine(one)));
    await Promise.all([probing, signalling]);
    const all = [plain, ...examined.filter((one) => one !== undefined)];
    const objection = this.#objectionTo(all.find(({ name }) => name === fastRuntime));
    const known = this.#described(
      all,
      this.#wantedName || (objection ? plainRuntime : fastRuntime),
    );
    this.#fallbackReason = this.#wantedName === '' ? objection : '';
    this.#hasLooked = true;
    if (!isDeepStrictEqual(known, this.#known)) this.#known = known;
    this.#deps.conditions?.set('runtime', this.#condition());
  }

  #condition(): NodeCondition | undefined {
    // No other runtime replaces the default of the settings, because that may be a sandbox.
    const broken = this.#known.find(({ isDefault, problem }) => isDefault && problem !== '');
    if (broken !== undefined) return brokenDefault(broken);
    // Some containers get runc whatever the default is.
    const denied = [this.defaultName, plainRuntime].find((name) => this.#deniesSignals(name));
    return denied === undefined ? undefined : deniedSignals(denied);
  }

  async #examine(candidate: Candidate): Promise<Examined | undefined> {
    const { name, path, finder, isWanted, shim } = candidate;
    const base = { name, path, binary: '', runsWasm: false };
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
    // The Docker Engine whose profile was kept may have stopped since.
    if (last?.deniesSignals === true) await this.#deps.reloadProfile();
    const result = await tryRuntime(name, binary).catch(failedTrial);
    const pauseMs = last === undefined ? retryMsMin : Math.min(2 * last.pauseMs, retryMsMax);
    return { ...result, stamp, binary, pauseMs, retryAtMs: clock.monotonic() + pauseMs };
  }
}
