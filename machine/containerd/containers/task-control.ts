/** Acts on the task of a running container: terminal, input, freezer, list of processes. */
import { isShoalError, ShoalError } from '#lib/errors';
import type { TerminalSize } from '../../runtime/process.ts';
import { type Connection, callOptions } from '../connection.ts';
import type { RecordStore } from './record-store.ts';

export class TaskControl {
  readonly #connection: Connection;
  readonly #records: RecordStore;

  constructor(connection: Connection, records: RecordStore) {
    this.#connection = connection;
    this.#records = records;
  }

  async resize(id: string, { columns, rows }: TerminalSize): Promise<void> {
    const request = { containerId: id, execId: '', width: columns, height: rows };
    await this.#act(id, this.#connection.clients.tasks.resizePty(request, callOptions));
  }

  async pause(id: string): Promise<void> {
    const pausing = this.#connection.clients.tasks.pause({ containerId: id }, callOptions);
    await this.#act(id, this.#records.changing(id, pausing));
  }

  async resume(id: string): Promise<void> {
    await this.#act(id, this.#connection.clients.tasks.resume({ containerId: id }, callOptions));
  }

  async processIds(id: string): Promise<readonly number[]> {
    const listing = this.#connection.clients.tasks.listPids({ containerId: id }, callOptions);
    return (await this.#act(id, listing)).processes.map(({ pid }) => pid);
  }

  /** Does nothing if the container has ended. */
  async closeInput(id: string): Promise<void> {
    const request = { containerId: id, execId: '', stdin: true };
    try {
      await this.#connection.clients.tasks.closeIO(request, callOptions);
    } catch (error) {
      if (!isShoalError(error)) throw error;
    }
  }

  async #act<T>(id: string, call: Promise<T>): Promise<T> {
    try {
      return await call;
    } catch (error) {
      if (!isShoalError(error) || error.code === 'unavailable') throw error;
      const { request } = await this.#records.get(id);
      const reason = error.code === 'not_found' ? 'it is not running' : error.message;
      throw new ShoalError('failed_precondition', `container ${request.name}: ${reason}`, {
        cause: error,
      });
    }
  }
}
