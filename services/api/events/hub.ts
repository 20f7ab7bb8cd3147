/**
 * Collects the events of this node's containers, images, volumes and networks, and keeps the newest
 * for clients that ask with `since`. The cluster's events are in `manager/events`.
 */
import type { ConditionChange } from '#agent/conditions/node-conditions';
import type { ContainerInfo, RuntimeEvent } from '#agent/containerd/types';
import { BoundedQueue } from '#lib/bounded-queue';
import type { Clock } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { Wakeup } from '#lib/signal';
import type { Backend } from '../backend.ts';
import { eventContainersMax, eventQueueItemsMax, replayEventsMax } from '../limits.ts';
import { AuditQueue, type AuditRecord } from './audit-queue.ts';
import {
  type ContainerEvent,
  containerAttributes,
  containerEventDetails,
} from './container-events.ts';
import { type ApiEvent, type EventDetails, stamp } from './event.ts';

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
  readonly #listeners = new Set<(event: ApiEvent) => void>();
  readonly #audit: AuditQueue;
  /** Details of containers that have not exited, kept for their later events. */
  readonly #containers = new Map<string, ContainerInfo>();
  #lastEmit: Promise<void> = Promise.resolve();
  #recent: ApiEvent[] = [];
  #unwatchRuntime: (() => void) | undefined;
  #unwatchBridges: (() => void) | undefined;
  #unwatchRemovals: (() => void) | undefined;
  #unwatchConditions: (() => void) | undefined;

  constructor(deps: EventHubDeps) {
    this.#deps = deps;
    this.#audit = new AuditQueue({ ...deps, swarm: deps.backend.swarm });
  }

  start(): void {
    const { conditions } = this.#deps.backend;
    for (const condition of conditions?.all ?? [])
      this.#onCondition({ condition, hasEnded: false });
    this.#unwatchConditions = conditions?.watch((change) => this.#onCondition(change));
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
  }

  stop(): void {
    this.#unwatchConditions?.();
    this.#unwatchBridges?.();
    this.#unwatchRemovals?.();
    this.#audit.stop();
    this.#unwatchRuntime?.();
  }

  /** Number of subscribed clients. */
  get listeners(): number {
    return this.#listeners.size;
  }

  emit(details: EventDetails): void {
    const event = stamp(details, this.#deps.clock.now());
    this.#deps.backend.archive?.addLocalEvent(event);
    this.#recent.push(event);
    if (this.#recent.length > replayEventsMax) this.#recent.shift();
    for (const listener of this.#listeners) listener(event);
  }

  /** Adds something that is not a commit to the cluster's audit log, in the background. */
  audit(record: AuditRecord): void {
    this.#audit.add(record);
  }

  /** Calls `listener` with each new event until the signal aborts. */
  listen(listener: (event: ApiEvent) => void, signal: AbortSignal): void {
    if (signal.aborted) return;
    this.#listeners.add(listener);
    signal.addEventListener('abort', () => this.#listeners.delete(listener), { once: true });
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
    const listener = (event: ApiEvent): void => {
      if (!subscriber.queue.offer(event)) subscriber.overflowed = true;
      subscriber.wakeup.signal();
    };
    this.listen(listener, signal);
    return this.#drain(subscriber, signal, () => this.#listeners.delete(listener));
  }

  async *#drain(
    subscriber: Subscriber,
    signal: AbortSignal,
    forget: () => void,
  ): AsyncGenerator<ApiEvent> {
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
      forget();
    }
  }

  #onCondition({ condition: { type, summary }, hasEnded }: ConditionChange): void {
    const { daemonId: id, hostname: name } = this.#deps.backend.machine();
    const action = hasEnded ? 'condition-end' : 'condition-start';
    const attributes = { name, condition: type, summary };
    this.emit({ type: 'daemon', action, id, attributes, scope: 'local' });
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
