/**
 * The clients that are attached to containers of `docker run`. A container is not removed while a
 * client still reads its output, and a client does not wait for a start that has failed.
 */

import { SetMap } from '#lib/collections';
import { closingOutput, type ProcessOutput, type ProcessStreams } from '../runtime/process.ts';
import type { AttachOptions, ContainerInfo, Runtime } from '../runtime/types.ts';

interface Client {
  readonly output: ProcessOutput;
  readonly isOver: Promise<void>;
  /** Whether its container has not started yet. */
  isWaiting: boolean;
}

export class AttachedClients {
  readonly #runtime: Pick<Runtime, 'containers'>;
  readonly #clients = new SetMap<string, Client>();

  constructor(runtime: Pick<Runtime, 'containers'>) {
    this.#runtime = runtime;
  }

  /** The client counts until it leaves the loop over the output, or closes it. */
  async attach(
    { id, state }: Pick<ContainerInfo, 'id' | 'state'>,
    options: AttachOptions,
  ): Promise<ProcessStreams> {
    const streams = await this.#runtime.containers.attach(id, options);
    const isWaiting = state !== 'running' && state !== 'paused';
    const over = Promise.withResolvers<void>();
    const client = { output: streams.output, isOver: over.promise, isWaiting };
    this.#clients.add(id, client);
    const close = (): void => {
      streams.output.close();
      this.#clients.delete(id, client);
      over.resolve();
    };
    return { ...streams, output: closingOutput(() => streams.output, close) };
  }

  /** Resolves when no client reads the container's output any more. */
  async drained(id: string): Promise<void> {
    await Promise.all([...this.#clients.get(id)].map(({ isOver }) => isOver));
  }

  /** The container runs. */
  running(id: string): void {
    for (const client of this.#clients.get(id)) client.isWaiting = false;
  }

  /** The container was not started or is being removed: the output of waiting clients ends. */
  notStarted(id: string): void {
    for (const { output, isWaiting } of this.#clients.get(id)) {
      if (isWaiting) output.close();
    }
  }
}
