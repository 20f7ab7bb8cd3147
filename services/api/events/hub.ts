/**
 * Collects the events of this node: those of its containers and images and, while the node is a
 * manager, those of the cluster. Keeps the newest events for clients that ask with `since`.
 */
import type { ContainerInfo, RuntimeEvent } from '#agent/containerd/types';
import { BoundedQueue } from '#lib/bounded-queue';
import type { Clock, Timer } from '#lib/clock';
import { explain, isShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { Wakeup } from '#lib/signal';
import type { Commit } from '#manager/store/types';
import type { Backend } from '../backend.ts';
import {
  eventContainersMax,
  eventQueueItemsMax,
  replayEventsMax,
  roleCheckPeriodMs,
} from '../limits.ts';
import {
  type ContainerEvent,
  containerAttributes,
  containerEventDetails,
} from './container-events.ts';
import { type ApiEvent, type EventDetails, stamp } from './event.ts';
import { eventDetailsOf } from './swarm-events.ts';

export interface EventHubDeps {
  readonly backend: Backend;
  readonly clock: Clock;
  readonly log: Logger;
}

interface Subscriber {
  readonly queue: BoundedQueue<ApiEvent>;
  readonly wakeup: Wakeup;
  overflowed: boolean;
}

export class EventHub {
  readonly #deps: EventHubDeps;
  readonly #subscribers = new Set<Subscriber>();
  /** Details of containers that have not exited, kept for their later events. */
  readonly #containers = new Map<string, ContainerInfo>();
  #lastEmit: Promise<void> = Promise.resolve();
  #recent: ApiEvent[] = [];
  #unwatchRuntime: (() => void) | undefined;
  #unwatchBridges: (() => void) | undefined;
  #unwatchRemovals: (() => void) | undefined;
  #unwatchSwarm: (() => void) | undefined;
  #timer: Timer | undefined;

  constructor(deps: EventHubDeps) {
    this.#deps = deps;
  }

  start(): void {
    this.#unwatchRuntime = this.#deps.backend.runtime.watch((event) => this.#onRuntime(event));
    this.#unwatchBridges = this.#deps.backend.bridges.onEvent(
      ({ action, network, containerId }) => {
        const container = containerId === undefined ? {} : { container: containerId };
        const attributes = { ...container, name: network.name, type: 'bridge' };
        this.#emitInOrder(async () => {
          return { type: 'network', action, id: network.id, attributes, scope: 'local' };
        });
      },
    );
    this.#unwatchRemovals = this.#deps.backend.standalone.onRemoved((info) => {
      const attributes = containerAttributes(info);
      this.#emitInOrder(async () => {
        return { type: 'container', action: 'destroy', id: info.id, attributes, scope: 'local' };
      });
    });
    this.#followRole();
  }

  stop(): void {
    this.#unwatchBridges?.();
    this.#unwatchRemovals?.();
    this.#timer?.cancel();
    this.#unwatchRuntime?.();
    this.#unwatchSwarm?.();
    this.#unwatchSwarm = undefined;
  }

  /** Number of subscribed clients. */
  get listeners(): number {
    return this.#subscribers.size;
  }

  emit(details: EventDetails): void {
    const event = stamp(details, this.#deps.clock.now());
    this.#recent.push(event);
    if (this.#recent.length > replayEventsMax) this.#recent.shift();
    for (const subscriber of this.#subscribers) {
      if (!subscriber.queue.offer(event)) subscriber.overflowed = true;
      subscriber.wakeup.signal();
    }
  }

  /** The kept events since `sinceMs`, oldest first. */
  recent(sinceMs: number): readonly ApiEvent[] {
    const sinceNano = sinceMs * 1_000_000;
    return this.#recent.filter((event) => event.timeNano >= sinceNano);
  }

  /**
   * Yields new events until the signal aborts. Ends early if the client reads too slowly. The call
   * itself subscribes, so events are not lost before the first item is read.
   */
  subscribe(signal: AbortSignal): AsyncIterable<ApiEvent> {
    const subscriber: Subscriber = {
      queue: new BoundedQueue(eventQueueItemsMax),
      wakeup: new Wakeup(),
      overflowed: false,
    };
    this.#subscribers.add(subscriber);
    const forget = (): void => {
      this.#subscribers.delete(subscriber);
    };
    signal.addEventListener('abort', forget, { once: true });
    if (signal.aborted) forget();
    return this.#drain(subscriber, signal);
  }

  async *#drain(subscriber: Subscriber, signal: AbortSignal): AsyncGenerator<ApiEvent> {
    try {
      while (!signal.aborted && !subscriber.overflowed) {
        const event = subscriber.queue.take();
        if (event === undefined) await subscriber.wakeup.wait(signal);
        else yield event;
      }
      if (subscriber.overflowed) {
        this.#deps.log.warn('event client dropped: it reads too slowly', {
          queueItemsMax: eventQueueItemsMax,
        });
      }
    } finally {
      this.#subscribers.delete(subscriber);
    }
  }

  /**
   * The node may become or cease to be a manager at any time, even both between two checks. The
   * watched store may then belong to a manager that is gone, so every check subscribes again.
   */
  #followRole(): void {
    this.#unwatchSwarm?.();
    this.#unwatchSwarm = undefined;
    this.#watchSwarm();
    this.#timer = this.#deps.clock.schedule(roleCheckPeriodMs, () => this.#followRole());
  }

  #watchSwarm(): void {
    const { swarm } = this.#deps.backend;
    // On a worker `watch` throws, and an error every second is costly for an idle node.
    if (!swarm.membership().controlAvailable) return;
    try {
      this.#unwatchSwarm = swarm.watch((commit) => this.#onCommit(commit));
    } catch (error) {
      // The manager is still starting; the next check tries again.
      if (!isShoalError(error, 'unavailable')) throw error;
    }
  }

  #onCommit(commit: Commit): void {
    for (const change of commit.changes) {
      const details = eventDetailsOf(change);
      if (details !== undefined) this.emit(details);
    }
  }

  #onRuntime(event: RuntimeEvent): void {
    if (event.kind === 'reconnected') return;
    this.#emitInOrder(async () => containerEventDetails(event, await this.#infoFor(event)));
  }

  /** Emits events one after the other: a start must not overtake the creation before it. */
  #emitInOrder(details: () => Promise<EventDetails>): void {
    this.#lastEmit = this.#lastEmit.then(async () => this.emit(await details()));
  }

  /**
   * A container may be removed before the event of its exit is handled, so its details are kept.
   */
  async #infoFor(event: ContainerEvent): Promise<ContainerInfo | undefined> {
    const known = this.#containers.get(event.id);
    if (event.kind === 'exit') this.#containers.delete(event.id);
    if (known !== undefined) return known;
    try {
      const { containers } = this.#deps.backend.runtime;
      const info = await containers.inspect(event.id);
      if (info !== undefined && event.kind !== 'exit') this.#remember(info);
      return info;
    } catch (error) {
      const fields = { container: event.id, error: explain(error) };
      this.#deps.log.warn('cannot read the details of a container for its event', fields);
      return undefined;
    }
  }

  #remember(info: ContainerInfo): void {
    this.#containers.set(info.id, info);
    for (const oldest of this.#containers.keys()) {
      if (this.#containers.size <= eventContainersMax) break;
      this.#containers.delete(oldest);
    }
  }
}
