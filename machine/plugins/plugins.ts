/**
 * The volume plugins that this node has installed. The record of a plugin is the truth: its files
 * are complete before it names them, and its process follows it. Changes of one plugin take turns.
 */
import type { Disk } from '#lib/disk/disk';
import { RecordFiles, type RecordFormat } from '#lib/disk/record-files';
import { explain, isShoalError, messageOf, ShoalError, unlessCode } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import { printable } from '#lib/text/printable';
import { imageReferenceText, parseImageReference } from '#model/base/image-reference';
import type { Permission } from '#model/settings/table';
import { type LogLine, type LogQuery, wholeLog } from '../runtime/log-query.ts';
import type { ManagedDriver, PluginSource, PluginUsage } from '../volumes/plugins/source.ts';
import { driverOf } from './driver.ts';
import { findPlugin, nameOfRemote, pluginName } from './names.ts';
import {
  type Grant,
  type Privilege,
  permissionsOf,
  privilegesOf,
  requireGranted,
} from './privileges.ts';
import { carryOver, withAssignments } from './settings.ts';
import {
  bringUp,
  listenMsDefault,
  Supervisor,
  type SupervisorDeps,
  stopGraceMs,
} from './supervisor.ts';
import type { PluginFiles, PluginRecord, Transfer, Tree } from './types.ts';

/** Each one is a process, and each `docker volume ls` asks all of them. */
export const pluginsMax = 100;
/** How much of its output the error of a failed start quotes. */
const quotedLinesMax = 5;
const namedVolumesMax = 5;

const format: RecordFormat<PluginRecord> = {
  kind: 'plugin',
  version: 1,
  isComplete: ({ name, tree, config, overrides }) =>
    [name, tree, config?.Interface, config?.Linux, overrides].every((part) => part !== undefined),
};

export interface PluginsDeps extends SupervisorDeps {
  readonly disk: Disk;
  readonly files: PluginFiles;
  readonly usageOf: PluginUsage['usageOf'];
}

/** Throws if the swarm's policy forbids what the plugin needs. */
export type PolicyCheck = (name: string, needed: readonly Permission[]) => void;

export interface PullRequest extends Transfer {
  readonly remote: string;
  readonly granted: readonly Grant[];
  readonly checkPolicy: PolicyCheck;
}

export interface EnableRequest {
  /** How long to wait for the socket. */
  readonly timeoutMs: number;
  readonly checkPolicy: PolicyCheck;
}

/** Docker answers these with 409. */
function conflict(message: string): ShoalError {
  return new ShoalError('failed_precondition', message, { details: { isConflict: 'true' } });
}

function requireDisabled({ name, isEnabled }: PluginRecord, action: string): void {
  if (isEnabled) throw conflict(`plugin ${name} is enabled: disable it before you ${action} it`);
}

function requireUnused(name: string, volumes: readonly string[], advice: string): void {
  if (volumes.length === 0) return;
  const more = volumes.length - namedVolumesMax;
  const list = `${volumes.slice(0, namedVolumesMax).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
  throw conflict(`plugin ${name} is in use by the volumes ${list}: ${advice}, or use --force`);
}

export class Plugins implements PluginSource {
  readonly #deps: PluginsDeps;
  readonly #records: RecordFiles<PluginRecord>;
  readonly #supervisors = new Map<string, Supervisor>();
  readonly #listeners = new Set<() => void>();
  /** By name. */
  readonly #turns = new KeyedMutex();
  readonly #closing = new AbortController();

  private constructor(deps: PluginsDeps, records: RecordFiles<PluginRecord>) {
    this.#deps = deps;
    this.#records = records;
  }

  /** Starts or adopts the enabled plugins in the background, so that none holds up the daemon. */
  static async open(
    { directory }: { readonly directory: string },
    deps: PluginsDeps,
  ): Promise<Plugins> {
    const records = await RecordFiles.open(directory, format, deps);
    const plugins = new Plugins(deps, records);
    const { files } = deps;
    for (const id of await files.ids()) {
      if (records.get(id) !== undefined || records.damaged.has(id)) continue;
      // A crash has interrupted an installation or a removal.
      void plugins.#turns.run(id, () => plugins.#tidy(id, plugins.#erase(id)));
    }
    for (const record of records.all()) {
      plugins.#supervise(record, false);
      void plugins.#turns.run(record.name, () => plugins.#tidy(record.id, files.keepOnly(record)));
    }
    return plugins;
  }

  drivers(): readonly ManagedDriver[] {
    return this.list().map((record) => {
      const isListening = this.#supervisors.get(record.id)?.isListening === true;
      return driverOf(record, isListening, this.#deps.runner);
    });
  }

  watch(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  list(): readonly PluginRecord[] {
    return this.#records.all().toSorted((a, b) => (a.name < b.name ? -1 : 1));
  }

  /** Takes a name, an id or its start. Errors: not_found, invalid_argument. */
  get(text: string): PluginRecord {
    return findPlugin(this.#records.all(), text);
  }

  /** Why an enabled plugin does not run; empty if it does. */
  problemOf({ id, isEnabled }: PluginRecord): string {
    const supervisor = this.#supervisors.get(id);
    if (!isEnabled || supervisor?.isListening === true) return '';
    return supervisor?.problem || 'it does not listen yet';
  }

  /** Sentences for `docker info`. */
  get warnings(): readonly string[] {
    const damaged = [...this.#records.damaged.values()].map(
      ({ path, reason }) =>
        `the record of a plugin is damaged (${reason}): repair or remove ${path}`,
    );
    const down = this.list().flatMap(({ id, name }) => {
      const problem = this.#supervisors.get(id)?.problem ?? '';
      return problem === '' ? [] : `plugin ${name} is down: see "shoal plugin logs ${name}"`;
    });
    return [...damaged, ...down].map((text) => `WARNING: ${text}`);
  }

  async privileges(remote: string, transfer: Transfer): Promise<readonly Privilege[]> {
    return privilegesOf((await this.#deps.files.resolve(remote, transfer)).config);
  }

  /** Installs a plugin, disabled. `alias` may be empty. */
  async install(alias: string, request: PullRequest): Promise<PluginRecord> {
    const name = alias === '' ? nameOfRemote(request.remote) : pluginName(alias);
    return this.#add(name, this.#newId(), async (tree) => {
      const { config, manifest, fetch } = await this.#deps.files.resolve(request.remote, request);
      requireGranted(`plugin ${request.remote}`, config, request.granted);
      request.checkPolicy(name, permissionsOf(config, []));
      await fetch(tree);
      const reference = imageReferenceText(parseImageReference(request.remote));
      return { config, manifest, reference, overrides: [] };
    });
  }

  /** Makes a disabled plugin of an archive with `config.json` and `rootfs/`. */
  async create(
    text: string,
    archive: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<PluginRecord> {
    const name = pluginName(text);
    return this.#add(name, this.#newId(), async (tree) => {
      const content = await this.#deps.files.create(tree, name, archive, signal);
      return { ...content, reference: name, overrides: [] };
    });
  }

  /**
   * Copies a plugin of a Docker Engine with its settings, and enables it if it is enabled there. It
   * runs on this node already, so the policy does not apply. A plugin of the same name is kept.
   */
  async adopt(
    { dockerRoot, id }: { readonly dockerRoot: string; readonly id: string },
    signal: AbortSignal,
  ): Promise<{ readonly record: PluginRecord; readonly hasFiles: boolean }> {
    const { files } = this.#deps;
    const { copy, isEnabled, ...found } = await files.readDocker(dockerRoot, id, signal);
    const { name } = found;
    const adding = this.#add(name, id, (tree) => copy(tree).then(() => found));
    await unlessCode(adding, 'already_exists');
    const record = await this.#inTurn(name, async (before) => {
      if (isEnabled && !before.isEnabled) await this.#enable(before, listenMsDefault);
      return this.get(before.id);
    });
    return { record, hasFiles: await files.hasOwnFiles(record.id) };
  }

  /**
   * Replaces the files and the config of a disabled plugin. Its id, name and propagated mount stay,
   * and so do the settings, except those in `dropped`, which the new version does not have.
   */
  upgrade(
    text: string,
    request: PullRequest,
  ): Promise<{ readonly record: PluginRecord; readonly dropped: readonly string[] }> {
    const { files } = this.#deps;
    return this.#inTurn(text, async (before) => {
      requireDisabled(before, 'upgrade');
      const { config, manifest, fetch } = await files.resolve(request.remote, request);
      const { kept, dropped } = carryOver(before.overrides, config);
      requireGranted(`plugin ${request.remote}`, config, request.granted);
      request.checkPolicy(before.name, permissionsOf(config, kept));
      const reference = imageReferenceText(parseImageReference(request.remote));
      const tree = this.#newTree(before.id);
      const record = { ...before, ...tree, config, manifest, reference, overrides: kept };
      await this.#stop(before);
      try {
        await fetch(tree);
      } catch (error) {
        await this.#tidy(before.id, files.keepOnly(before));
        throw error;
      }
      // After a failed write either record may be on the disk, so both versions stay.
      await this.#save(record);
      await this.#tidy(record.id, files.keepOnly(record));
      return { record, dropped };
    });
  }

  set(text: string, assignments: readonly string[]): Promise<PluginRecord> {
    return this.#inTurn(text, async (record) => {
      requireDisabled(record, 'set');
      const overrides = withAssignments(record.config, record.overrides, assignments);
      return this.#save({ ...record, overrides });
    });
  }

  /** Resolves once the plugin listens. If it does not, it stays disabled. */
  enable(text: string, { timeoutMs, checkPolicy }: EnableRequest): Promise<PluginRecord> {
    return this.#inTurn(text, async (record) => {
      if (record.isEnabled) throw conflict(`plugin ${record.name} is already enabled`);
      checkPolicy(record.name, permissionsOf(record.config, record.overrides));
      return this.#enable(record, timeoutMs);
    });
  }

  /** Refuses while a volume is mounted, unless `force`. */
  disable(text: string, force: boolean): Promise<PluginRecord> {
    return this.#inTurn(text, async (record) => {
      const { name } = record;
      if (!record.isEnabled) throw conflict(`plugin ${name} is already disabled`);
      if (!force) requireUnused(name, this.#deps.usageOf(name).mounted, 'stop their containers');
      return this.#disable(record);
    });
  }

  /** Refuses while the plugin is enabled or has volumes, unless `force`. */
  remove(text: string, force: boolean): Promise<PluginRecord> {
    return this.#inTurn(text, async (record) => {
      const { id, name } = record;
      if (!force) {
        requireUnused(name, this.#deps.usageOf(name).volumes, 'remove them');
        requireDisabled(record, 'remove');
      }
      await (record.isEnabled ? this.#disable(record) : this.#stop(record));
      await this.#records.remove(id);
      this.#changed();
      await this.#erase(id);
      return record;
    });
  }

  push(text: string, transfer: Transfer): ReturnType<PluginFiles['push']> {
    // Without a turn: a slow registry must not keep the user from disabling the plugin.
    return this.#deps.files.push(this.get(text), transfer);
  }

  logs(text: string, query: LogQuery, signal: AbortSignal): AsyncIterable<readonly LogLine[]> {
    return this.#deps.runner.logs(this.get(text).id, query, signal);
  }

  /** Stops supervising. The plugins keep running. */
  async close(): Promise<void> {
    this.#closing.abort(new ShoalError('unavailable', 'the daemon is stopping'));
    await this.#turns.settled();
    await Promise.all([...this.#supervisors.values()].map((supervisor) => supervisor.close()));
  }

  /**
   * Ends all plugins after `close`, when the machine shuts down. Call it after the containers have
   * stopped, so that a plugin can still store what they wrote last.
   */
  async endProcesses(): Promise<void> {
    const { runner } = this.#deps;
    const enabled = this.list().filter(({ isEnabled }) => isEnabled);
    await Promise.all(enabled.map(({ id }) => this.#tidy(id, runner.stop(id, stopGraceMs))));
  }

  async #inTurn<T>(text: string, work: (record: PluginRecord) => Promise<T>): Promise<T> {
    const { name } = this.get(text);
    return this.#turns.run(name, () => {
      this.#closing.signal.throwIfAborted();
      return work(this.get(name));
    });
  }

  #add(
    name: string,
    id: string,
    fill: (tree: Tree) => Promise<Omit<PluginRecord, keyof Tree | 'name' | 'isEnabled'>>,
  ): Promise<PluginRecord> {
    const add = async (): Promise<PluginRecord> => {
      this.#requireRoom(name, id);
      const tree = this.#newTree(id);
      const content = await fill(tree).catch(async (error: unknown) => {
        await this.#tidy(id, this.#deps.files.remove(id));
        throw error;
      });
      return this.#save({ ...content, ...tree, name, isEnabled: false });
    };
    // The leftovers of an interrupted adoption have the same id, and must go first.
    return this.#turns.run(name, () => this.#turns.run(id, add));
  }

  #requireRoom(name: string, id: string): void {
    this.#closing.signal.throwIfAborted();
    const all = this.#records.all();
    if (all.some((record) => record.name === name)) {
      const advice = 'upgrade or remove it, or choose another name with --alias';
      throw new ShoalError('already_exists', `plugin ${name} already exists: ${advice}`);
    }
    if (this.#records.get(id) !== undefined || this.#records.damaged.has(id)) {
      throw conflict(`plugin ${name} cannot be installed: another plugin has the id ${id}`);
    }
    if (all.length < pluginsMax) return;
    const message = `plugin ${name} cannot be installed: this node has ${pluginsMax} plugins`;
    throw new ShoalError('resource_exhausted', `${message}: remove one`);
  }

  async #enable(record: PluginRecord, timeoutMs: number): Promise<PluginRecord> {
    const { clock } = this.#deps;
    // A process that is left from an interrupted `enable` may have older settings.
    await this.#stop(record);
    const startMs = clock.now();
    const late = new AbortController();
    const { Socket } = record.config.Interface;
    const slow = `it did not listen on ${Socket} within ${timeoutMs / 1_000} s`;
    const timer = clock.schedule(timeoutMs, () =>
      late.abort(new ShoalError('deadline_exceeded', slow)),
    );
    const enabled = { ...record, isEnabled: true };
    try {
      await bringUp(record, this.#deps, AbortSignal.any([late.signal, this.#closing.signal]));
      await this.#records.add(enabled);
    } catch (cause) {
      await this.#tidy(record.id, this.#stop(record));
      const output = await this.#lastOutput(record.id, startMs);
      const message = `plugin ${record.name} cannot be enabled: ${messageOf(cause)}${output}`;
      throw new ShoalError(isShoalError(cause) ? cause.code : 'internal', message);
    } finally {
      timer.cancel();
    }
    this.#supervise(enabled, true);
    this.#changed();
    return enabled;
  }

  async #lastOutput(id: string, sinceMs: number): Promise<string> {
    const query = { ...wholeLog, tail: quotedLinesMax, sinceMs };
    const lines: string[] = [];
    try {
      for await (const batch of this.#deps.runner.logs(id, query, this.#closing.signal)) {
        lines.push(...batch.map(({ data }) => printable(Buffer.from(data).toString().trim(), 300)));
      }
    } catch (error) {
      this.#deps.log.debug('the log of a plugin was not read', { id, reason: explain(error) });
    }
    const text = lines.filter((line) => line !== '').join(' | ');
    return text && `; its last output: ${text}`;
  }

  /** The record comes first, so that no volume is mounted while the process ends. */
  async #disable(record: PluginRecord): Promise<PluginRecord> {
    const disabled = await this.#save({ ...record, isEnabled: false });
    await this.#stop(disabled);
    return disabled;
  }

  /** Ends the process of a disabled plugin. If that fails, a supervisor keeps trying. */
  async #stop(record: PluginRecord): Promise<void> {
    await this.#supervisors.get(record.id)?.close();
    this.#supervisors.delete(record.id);
    try {
      await this.#deps.runner.stop(record.id, stopGraceMs);
    } catch (error) {
      this.#supervise(record, false);
      throw error;
    }
  }

  async #erase(id: string): Promise<void> {
    await this.#deps.runner.stop(id, 0);
    await this.#deps.runner.removeLog(id);
    await this.#deps.files.remove(id);
  }

  /** Only logs a failure. The next start of the daemon tries again. */
  async #tidy(id: string, work: Promise<void>): Promise<void> {
    await work.catch((error: unknown) => {
      this.#deps.log.warn('a plugin was not cleaned up', { id, reason: explain(error) });
    });
  }

  async #save(record: PluginRecord): Promise<PluginRecord> {
    await this.#records.add(record);
    this.#changed();
    return record;
  }

  #supervise(record: PluginRecord, isListening: boolean): void {
    const deps = { ...this.#deps, onChange: () => this.#changed() };
    this.#supervisors.set(record.id, new Supervisor({ record, isListening }, deps));
  }

  #changed(): void {
    for (const listener of [...this.#listeners]) listener();
  }

  #newId(): string {
    return Buffer.from(this.#deps.random.bytes(32)).toString('hex');
  }

  #newTree(id: string): Tree {
    return { id, tree: `rootfs-${Buffer.from(this.#deps.random.bytes(8)).toString('hex')}` };
  }
}
