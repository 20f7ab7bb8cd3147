/**
 * Reads and labels containerd's container records, and reads their tasks. A running container
 * changes only through this process or by its exit, so `observe` asks containerd about it once.
 */
import { isShoalError, ShoalError } from '#lib/errors';
import { createContainer } from '#proto/gen/containerd/containers';
import { type Process, Status } from '#proto/gen/containerd/task-types';
import { createFieldMask } from '#proto/gen/google';
import { type Connection, callDeadlineMs } from '../connection/connection.ts';
import { textOf } from '../connection/values.ts';
import type { OciSpec } from '../spec/oci.ts';
import { type ContainerRecord, imageLabel, parseRecord } from './record.ts';

const options = { deadlineMs: callDeadlineMs };

/** Returns the result of `action`, or undefined if it fails with `not_found`. */
export async function unlessMissing<T>(action: Promise<T>): Promise<T | undefined> {
  try {
    return await action;
  } catch (error) {
    if (isShoalError(error, 'not_found')) return undefined;
    throw error;
  }
}

/**
 * Returns whether containerd lost the connection to the container's shim. containerd then kills the
 * rest of the container and deletes its task a little later.
 */
export function isDeadShimError(error: unknown): boolean {
  return isShoalError(error) && /ttrpc: closed/.test(error.message);
}

export interface ObservedContainer {
  readonly record: ContainerRecord;
  readonly task: Process | undefined;
  spec(): OciSpec;
}

export class RecordStore {
  readonly #connection: Connection;
  /** The containers whose exit is awaited. A change replaces the entry. */
  readonly #awaited = new Map<string, { running?: ObservedContainer }>();

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  /** Returns undefined if there is no such container or another client created it. */
  async find(id: string): Promise<ContainerRecord | undefined> {
    const found = await unlessMissing(this.#connection.clients.containers.get({ id }, options));
    return found?.container === undefined ? undefined : parseRecord(found.container);
  }

  /** Like `find`, with the task and the spec. */
  async observe(id: string): Promise<ObservedContainer | undefined> {
    const entry = this.#awaited.get(id);
    if (entry?.running !== undefined) return entry.running;
    const [found, task] = await Promise.all([
      unlessMissing(this.#connection.clients.containers.get({ id }, options)),
      this.task(id),
    ]);
    const record = found?.container && parseRecord(found.container);
    if (record === undefined) return undefined;
    const text = textOf(found?.container?.spec);
    const observed = { record, task, spec: (): OciSpec => JSON.parse(text) };
    if (entry !== undefined && task?.status === Status.RUNNING) entry.running = observed;
    return observed;
  }

  /** Settles like `exit`, the call that waits for the task. Until then, `observe` may cache. */
  async untilExit<T>(id: string, exit: Promise<T>): Promise<T> {
    this.#awaited.set(id, {});
    try {
      return await exit;
    } finally {
      this.#awaited.delete(id);
    }
  }

  /** Settles like `change`. Every call that changes a running container must pass through here. */
  async changing<T>(id: string, change: Promise<T>): Promise<T> {
    try {
      return await change;
    } finally {
      if (this.#awaited.has(id)) this.#awaited.set(id, {});
    }
  }

  /** Errors: not_found. */
  async get(id: string): Promise<ContainerRecord> {
    const record = await this.find(id);
    if (record === undefined) throw new ShoalError('not_found', `No such container: ${id}`);
    return record;
  }

  /** The digest of the configuration of the container's image. Errors: not_found. */
  async imageIdOf(id: string): Promise<string> {
    const { container } = await this.#connection.clients.containers.get({ id }, options);
    return container?.labels[imageLabel] ?? '';
  }

  async list(): Promise<readonly ContainerRecord[]> {
    const records: ContainerRecord[] = [];
    // Use the stream, because many specs would exceed the size limit of one message.
    const stream = this.#connection.clients.containers.listStream({ filters: [] }, options);
    for await (const { container } of stream) {
      const record = container === undefined ? undefined : parseRecord(container);
      if (record !== undefined) records.push(record);
    }
    return records;
  }

  /** Sets one label and keeps the others. An empty value counts as absent. */
  async mark(id: string, label: string, value: string): Promise<void> {
    const update = this.#connection.clients.containers.update(
      {
        container: createContainer({ id, labels: { [label]: value } }),
        updateMask: createFieldMask({ paths: [`labels.${label}`] }),
      },
      options,
    );
    await this.changing(id, update);
  }

  /** Returns undefined if the task was never created or is already deleted. */
  async task(id: string): Promise<Process | undefined> {
    const { tasks } = this.#connection.clients;
    const found = await unlessMissing(tasks.get({ containerId: id, execId: '' }, options));
    return found?.process;
  }

  async tasks(): Promise<ReadonlyMap<string, Process>> {
    const response = await this.#connection.clients.tasks.list({ filter: '' }, options);
    return new Map(response.tasks.map((task) => [task.containerId || task.id, task]));
  }
}
