/**
 * Reads and writes containerd's container records, and reads their tasks. Only this process writes
 * the records, so it caches what containerd answered last. A running task changes only through this
 * process or by its exit, so it is cached while its exit is awaited.
 */
import { type Clock, within } from '#lib/clock';
import { diskProblemOf } from '#lib/disk/problem';
import { isShoalError, ShoalError, unlessMissing } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import { type Container, createContainer } from '#proto/gen/containerd/containers';
import { type Process, Status } from '#proto/gen/containerd/task-types';
import { createFieldMask } from '#proto/gen/google';
import { type Connection, callOptions } from '../../containerd-client/connection.ts';
import { textOf } from '../../containerd-client/values.ts';
import type { OciSpec } from '../../oci/oci.ts';
import type { ExitStatus } from '../../runtime/types.ts';
import { type ContainerRecord, exitLabel, parseRecord } from './record.ts';

/**
 * Returns whether containerd lost the connection to the container's shim. containerd then kills the
 * rest of the container and deletes its task a little later.
 */
export function isDeadShimError(error: unknown): boolean {
  return isShoalError(error) && /ttrpc: closed/.test(error.message);
}

/** A disk that hangs must not hide the end of a container for longer. */
const exitWriteMsMax = 5_000;

export type ObservedTask = Pick<Process, 'status' | 'pid'>;

interface Entry {
  readonly record: ContainerRecord;
  spec(): OciSpec;
}

export interface ObservedContainer extends Entry {
  /** Undefined also before the start and after the recorded exit. */
  readonly task: ObservedTask | undefined;
}

/** `uncertain`: a write has failed, but may still take effect. Each read then asks containerd. */
type Cached = Entry | 'uncertain' | undefined;

function entryOf(container: Container | undefined): Entry | undefined {
  const record = container && parseRecord(container);
  const text = textOf(container?.spec);
  return record && { record, spec: () => JSON.parse(text) };
}

export class RecordStore {
  readonly #connection: Connection;
  readonly #cache = new Map<string, Cached>();
  /** Whether `#cache` has all containers. */
  #isLoaded = false;
  /** For each running `load`: the ids that were written meanwhile, of which its list is outdated. */
  readonly #loads = new Set<Set<string>>();
  /** Keeps the answers to the writes of a record in the order of the writes. */
  readonly #writes = new KeyedMutex();
  /** The containers whose exit is awaited or about to be recorded. A change replaces the entry. */
  readonly #tasks = new Map<string, { known?: ObservedTask }>();
  /** Exits that the disk has refused. Their tasks stay in containerd, where a restart finds them. */
  readonly #unsavedExits = new Map<string, ExitStatus>();
  readonly #exitWrites = new Map<string, Promise<unknown>>();
  /** Containers whose records cannot be read. Lists leave them out; other reads throw the error. */
  readonly #damaged = new Map<string, { error: ShoalError; container: Container | undefined }>();

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  get damaged(): readonly ShoalError[] {
    return [...this.#damaged.values()].map(({ error }) => error);
  }

  /** The ids of those that name the volume in what is left of them, or have no spec to tell by. */
  damagedUsers(volume: string): readonly string[] {
    const mayUse = (container: Container | undefined): boolean => {
      const spec = textOf(container?.spec);
      const text =
        spec +
        Object.values(container?.extensions ?? {})
          .map(textOf)
          .join();
      return !spec.endsWith('}') || text.includes(`/${volume}/`) || text.includes(`"${volume}"`);
    };
    return [...this.#damaged].filter(([, { container }]) => mayUse(container)).map(([id]) => id);
  }

  /** Fills the cache and returns all records. Call it after each new connection to containerd. */
  async load(): Promise<readonly ContainerRecord[]> {
    const written = new Set<string>();
    const listed = new Map<string, Entry | undefined>();
    this.#loads.add(written);
    try {
      // Use the stream, because many specs would exceed the size limit of one message.
      const stream = this.#connection.clients.containers.listStream({ filters: [] }, callOptions);
      for await (const { container } of stream) {
        const id = container?.id ?? '';
        try {
          listed.set(id, entryOf(container));
          this.#damaged.delete(id);
        } catch (error) {
          if (!isShoalError(error, 'data_loss')) throw error;
          this.#damaged.set(id, { error, container });
        }
      }
    } finally {
      this.#loads.delete(written);
    }
    for (const id of new Set([...this.#cache.keys(), ...listed.keys()])) {
      if (!written.has(id)) this.#set(id, listed.get(id));
    }
    this.#isLoaded = true;
    return this.all();
  }

  async all(): Promise<readonly ContainerRecord[]> {
    if (!this.#isLoaded) return this.load();
    const records = await Promise.all([...this.#cache.keys()].map((id) => this.find(id)));
    return records.filter((record) => record !== undefined);
  }

  /** Returns undefined if there is no such container or another client created it. */
  async find(id: string): Promise<ContainerRecord | undefined> {
    return (await this.#read(id))?.record;
  }

  /** Errors: not_found. */
  async get(id: string): Promise<ContainerRecord> {
    const record = await this.find(id);
    if (record === undefined) throw new ShoalError('not_found', `No such container: ${id}`);
    return record;
  }

  /** Like `find`, with the task and the spec. */
  async observe(id: string): Promise<ObservedContainer | undefined> {
    const entry = await this.#read(id);
    if (entry === undefined) return undefined;
    const { startedAt, exit } = entry.record;
    const hasTask = startedAt !== undefined && exit === undefined;
    return { ...entry, task: hasTask ? await this.#observeTask(id) : undefined };
  }

  /** Sorted by id. */
  async observeAll(): Promise<readonly ObservedContainer[]> {
    if (!this.#isLoaded) await this.load();
    const all = await Promise.all([...this.#cache.keys()].sort().map((id) => this.observe(id)));
    return all.filter((observed) => observed !== undefined);
  }

  /** Errors: already_exists. */
  create(container: Container): Promise<void> {
    const { containers } = this.#connection.clients;
    return this.#write(container.id, () => containers.create({ container }, callOptions));
  }

  /** Replaces the fields that `paths` names. */
  update(container: Container, paths: readonly string[]): Promise<void> {
    const { containers } = this.#connection.clients;
    const updateMask = createFieldMask({ paths });
    return this.#write(container.id, () =>
      containers.update({ container, updateMask }, callOptions),
    );
  }

  /** Sets one label and keeps the others. An empty value counts as absent. */
  async mark(id: string, label: string, value: string): Promise<void> {
    await this.update(createContainer({ id, labels: { [label]: value } }), [`labels.${label}`]);
    if (label === exitLabel) this.#unsavedExits.delete(id);
  }

  /** Records the exit, if need be only in memory: containers also end on a full or stalled disk. */
  async markExit(id: string, exit: ExitStatus, clock: Clock): Promise<void> {
    try {
      const saved = this.mark(id, exitLabel, JSON.stringify(exit)).then(() => true);
      const forget = (): boolean => this.#exitWrites.delete(id);
      this.#exitWrites.set(id, saved.then(forget, forget));
      if (await within(clock, exitWriteMsMax, saved)) return;
    } catch (error) {
      if (diskProblemOf(error) === undefined) throw error;
    }
    this.#unsavedExits.set(id, exit);
  }

  /** Whether the process is known to have ended, and its exit is about to be recorded. */
  hasEnded(id: string): boolean {
    return this.#tasks.get(id)?.known?.status === Status.STOPPED;
  }

  /** Waits for the outcome of a late write. */
  async hasUnsavedExit(id: string): Promise<boolean> {
    await this.#exitWrites.get(id);
    return this.#unsavedExits.has(id);
  }

  /** Does nothing if there is no such record. */
  delete(id: string): Promise<void> {
    return this.#write(id, async () => {
      await unlessMissing(this.#connection.clients.containers.delete({ id }, callOptions));
      this.#unsavedExits.delete(id);
      return { container: undefined };
    });
  }

  /** Call this when containerd reports a deletion, which may be that of another client. */
  invalidate(id: string): void {
    this.#damaged.delete(id);
    if (this.#cache.has(id)) this.#set(id, 'uncertain');
  }

  /** Settles like `exit`, the call that waits for the task. Until then, the task may be cached. */
  async untilExit<T>(id: string, exit: Promise<T>): Promise<T> {
    this.#tasks.set(id, {});
    try {
      const result = await exit;
      this.#tasks.set(id, { known: { status: Status.STOPPED, pid: 0 } });
      return result;
    } catch (error) {
      this.#tasks.delete(id);
      throw error;
    }
  }

  /** Settles like `start`, the call that starts the task. */
  async starting(id: string, start: Promise<{ pid: number }>): Promise<{ pid: number }> {
    const entry = this.#tasks.get(id);
    const { pid } = await start;
    if (entry !== undefined) entry.known ??= { status: Status.RUNNING, pid };
    return { pid };
  }

  /** Settles like `change`. Every call that changes a running task must pass through here. */
  async changing<T>(id: string, change: Promise<T>): Promise<T> {
    try {
      return await change;
    } finally {
      if (this.#tasks.has(id) && !this.hasEnded(id)) this.#tasks.set(id, {});
    }
  }

  /** Asks containerd. Returns undefined if the task was never created or is already deleted. */
  async task(id: string): Promise<Process | undefined> {
    const { tasks } = this.#connection.clients;
    const found = await unlessMissing(tasks.get({ containerId: id, execId: '' }, callOptions));
    return found?.process;
  }

  async tasks(): Promise<ReadonlyMap<string, Process>> {
    const response = await this.#connection.clients.tasks.list({ filter: '' }, callOptions);
    return new Map(response.tasks.map((task) => [task.containerId || task.id, task]));
  }

  async #observeTask(id: string): Promise<ObservedTask | undefined> {
    const entry = this.#tasks.get(id);
    if (entry?.known !== undefined) return entry.known;
    try {
      const task = await this.task(id);
      if (entry !== undefined && task?.status === Status.RUNNING) entry.known = task;
      return task;
    } catch (error) {
      if (isDeadShimError(error)) return undefined;
      throw error;
    }
  }

  async #read(id: string): Promise<Entry | undefined> {
    const damage = this.#damaged.get(id);
    if (damage !== undefined) throw damage.error;
    const entry = await this.#readStored(id);
    const exit = this.#unsavedExits.get(id);
    if (entry === undefined || exit === undefined) return entry;
    return { ...entry, record: { ...entry.record, exit } };
  }

  async #readStored(id: string): Promise<Entry | undefined> {
    // containerd may report a creation before it answers the call.
    const isCreating = !this.#cache.has(id) && this.#writes.has(id);
    if (isCreating) await this.#writes.run(id, async () => {});
    const cached = this.#cache.get(id);
    if (this.#isLoaded && cached !== 'uncertain') return cached;
    const found = await unlessMissing(this.#connection.clients.containers.get({ id }, callOptions));
    return entryOf(found?.container);
  }

  #write(id: string, call: () => Promise<{ container: Container | undefined }>): Promise<void> {
    return this.#writes.run(id, async () => {
      try {
        this.#set(id, entryOf((await call()).container));
      } catch (error) {
        this.#set(id, 'uncertain');
        throw error;
      } finally {
        // A write precedes each further run, so an ended task is never taken for the next one.
        if (this.hasEnded(id)) this.#tasks.delete(id);
      }
    });
  }

  #set(id: string, cached: Cached): void {
    if (cached === undefined) this.#cache.delete(id);
    else this.#cache.set(id, cached);
    for (const written of this.#loads) written.add(id);
  }
}
