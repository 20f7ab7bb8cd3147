/**
 * Gets the exit codes of containers that end while containerd is not running. Since 1.7, containerd
 * deletes the tasks of such containers when it starts, together with their exit codes. Until then
 * the shims have the codes, so we ask the shims before containerd is back.
 */
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { WaitRequest, WaitResponse } from '#proto/gen/containerd/shim';
import type { Timestamp } from '#proto/gen/google';
import type { Shim } from './find-shims.ts';
import { callTtrpc } from './ttrpc.ts';

export interface TaskEnd {
  readonly code: number;
  readonly exitedAt: Timestamp | undefined;
}

interface PendingExit {
  readonly connection: AbortController;
  /** Undefined if the connection ended before the shim answered. */
  readonly end: Promise<TaskEnd | undefined>;
}

export interface ShimExitsDeps {
  readonly logger: Logger;
  findShims(): Promise<readonly Shim[]>;
}

export class ShimExits {
  readonly #deps: ShimExitsDeps;
  readonly #pending = new Map<string, PendingExit>();
  #sending: Promise<void> | undefined;

  constructor(deps: ShimExitsDeps) {
    this.#deps = deps;
  }

  /**
   * Asks every shim to report the exit of its container. Resolves once all requests are sent.
   * Concurrent calls share the requests. Never rejects.
   */
  ask(): Promise<void> {
    this.#sending ??= this.#askAll().finally(() => {
      this.#sending = undefined;
    });
    return this.#sending;
  }

  /** Cancels all requests. Call this when containerd is back and follows the running containers. */
  release(): void {
    for (const { connection } of this.#pending.values()) connection.abort();
  }

  /**
   * Returns the exit of a container that containerd no longer knows; undefined if its shim did not
   * report it.
   */
  async take(id: string): Promise<TaskEnd | undefined> {
    const end = await this.#pending.get(id)?.end;
    this.forget(id);
    return end;
  }

  /** Call this when the exit is recorded or the container is about to start again. */
  forget(id: string): void {
    this.#pending.get(id)?.connection.abort();
    this.#pending.delete(id);
  }

  async #askAll(): Promise<void> {
    try {
      const shims = await this.#deps.findShims();
      await Promise.all(shims.map((shim) => this.#askOne(shim)));
    } catch (error) {
      this.#deps.logger.warn('cannot find the container shims', { reason: explain(error) });
    }
  }

  async #askOne({ id, socketPath, version }: Shim): Promise<void> {
    if (this.#pending.has(id)) return;
    const connection = new AbortController();
    const sent = Promise.withResolvers<void>();
    const call = {
      service: `containerd.task.v${version}.Task`,
      method: 'Wait',
      payload: WaitRequest.encode(WaitRequest.create({ id })),
    };
    const end = callTtrpc(socketPath, call, connection.signal, sent.resolve).then(
      (payload): TaskEnd => {
        const { exitStatus, exitedAt } = WaitResponse.decode(payload);
        return { code: exitStatus, exitedAt };
      },
    );
    const known = end.catch((error: unknown) => {
      const reason = explain(error);
      this.#deps.logger.debug('a shim did not report the exit of its container', { id, reason });
      // Allow another request.
      if (this.#pending.get(id) === pending) this.#pending.delete(id);
      return undefined;
    });
    const pending = { connection, end: known };
    this.#pending.set(id, pending);
    await Promise.race([sent.promise, known]);
  }
}
