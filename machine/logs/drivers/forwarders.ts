/** Sends the logs of all containers with a log driver that needs a server. */
import { access } from 'node:fs/promises';
import { within } from '#lib/clock';
import { explain, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { isRemoteLogDriver, type LogSettings, localLogSocket } from '#model/logging/log-driver';
import type { LogOrigin } from '#model/logging/log-origin';
import type { LogCollector } from '../log-collector.ts';
import { createSink, type SinkDeps } from './create-sink.ts';
import { Forwarder } from './forwarder.ts';
import { Pace } from './pace.ts';

/** How long the removal of a container waits for its last lines. Docker waits for 10 s. */
const drainMsMax = 5_000;

export interface ForwardersDeps extends SinkDeps {
  readonly logger: Logger;
  readonly logs: Pick<LogCollector, 'folder' | 'changes'>;
  originOf(id: string): Promise<LogOrigin | undefined>;
}

interface Running {
  readonly forwarder: Forwarder;
  readonly stopping: AbortController;
  readonly ended: Promise<void>;
}

export class LogForwarders {
  readonly #deps: ForwardersDeps;
  readonly #pace: Pace;
  readonly #running = new Map<string, Running>();

  constructor(deps: ForwardersDeps) {
    this.#deps = deps;
    this.#pace = new Pace(deps.clock);
  }

  /**
   * Throws `failed_precondition` if the node does not have the socket that the driver needs, as when
   * it has no journal. Servers on a network are never asked.
   */
  async requireSocket(settings: LogSettings | undefined): Promise<void> {
    const path = settings && localLogSocket(settings, this.#deps.journalSocket);
    if (path === undefined) return;
    try {
      await access(path);
    } catch {
      const problem = `failed to initialize logging driver ${settings?.driver}: no socket ${path}`;
      const advice = 'start the log service of this node, or choose another driver';
      throw new ShoalError('failed_precondition', `${problem}: ${advice}`);
    }
  }

  /**
   * Starts sending the container's log from where it stopped. Does nothing if that has begun or the
   * driver keeps logs on this node. Never waits for the server.
   */
  async follow(id: string, settings: LogSettings | undefined): Promise<void> {
    if (settings === undefined || !isRemoteLogDriver(settings.driver)) return;
    const known = this.#running.get(id);
    if (known !== undefined && !known.forwarder.hasEnded) return;
    await known?.ended;
    const found = await this.#deps.originOf(id);
    if (found === undefined || this.#running.has(id)) return;
    const { logs, clock, random } = this.#deps;
    const { driver } = settings;
    const logger = this.#deps.logger.child({ container: found.name, driver });
    try {
      const { sink, retry } = createSink(driver, settings.options ?? {}, found, this.#deps);
      const forwarder = new Forwarder(
        { folder: logs.folder(id), retry },
        { clock, random, logger, sink, pace: this.#pace, changes: () => logs.changes(id) },
      );
      this.#start(id, forwarder, logger);
    } catch (error) {
      // The options were checked before: the container keeps its log on this node.
      logger.error('cannot send the log of a container', { reason: explain(error) });
    }
  }

  #start(id: string, forwarder: Forwarder, logger: Logger): void {
    const stopping = new AbortController();
    const running = forwarder.run(stopping.signal).catch((error: unknown) => {
      logger.error('the log of a container is not sent any more', { reason: explain(error) });
    });
    const ended = running.then(() => {
      if (this.#running.get(id)?.forwarder === forwarder) this.#running.delete(id);
    });
    this.#running.set(id, { forwarder, stopping, ended });
  }

  /** Call this before a complete log is removed: the server gets its last lines. */
  async finish(id: string): Promise<void> {
    const running = this.#running.get(id);
    if (running === undefined) return;
    if (!running.forwarder.isFailing) await within(this.#deps.clock, drainMsMax, running.ended);
    running.stopping.abort();
    await running.ended;
  }

  /** Stops sending. It continues with the next `follow`. */
  async close(): Promise<void> {
    const all = [...this.#running.values()];
    for (const { stopping } of all) stopping.abort();
    await Promise.all(all.map(({ ended }) => ended));
  }
}
