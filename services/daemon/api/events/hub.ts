/**
 * Collects the events of this node's containers, images, volumes and networks, and keeps the newest
 * for clients that ask with `since`. The cluster's events are in `manager/state/events`.
 */

import { BoundedQueue } from '#lib/bounded-queue';
import type { Clock } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { Wakeup } from '#lib/signal';
import type { ConditionChange } from '#machine/conditions/node-conditions';
import type { ContainerEvent, ContainerInfo, RuntimeEvent } from '#machine/runtime/types';
import type { Backend } from '../backend.ts';
import { shortImageName } from '../convert/image.ts';
import { eventContainersMax, eventQueueItemsMax, replayEventsMax } from '../limits.ts';
import { AuditQueue, type AuditRecord } from './audit-queue.ts';
import { containerEvent, eventsOfContainer } from './container-events.ts';
import { type ApiEvent, type EventDetails, stamp } from './event.ts';
import { imageEvent, networkEvent, networksOfContainer, volumeEvent } from './object-events.ts';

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
  /** Details of containers, kept for their later events. */
  readonly #containers = new Map<string, ContainerInfo>();
  #lastEmit: Promise<void> = Promise.resolve();
  /** How many events wait in `#lastEmit` for the details of a container. */
  #waiting = 0;
  #recent: ApiEvent[] = [];
  #unwatch: readonly ((() => void) | undefined)[] = [];

  constructor(deps: EventHubDeps) {
    this.#deps = deps;
    this.#audit = new AuditQueue({ ...deps, swarm: deps.backend.swarm });
  }

  start(): void {
    const { conditions, runtime, bridges, containers, localVolumes } = this.#deps.backend;
    for (const condition of conditions?.all ?? [])
      this.#onCondition({ condition, hasEnded: false });
    for (const event of runtime.takeEarlyEvents?.() ?? []) this.#onRuntime(event);
    this.#unwatch = [
      conditions?.watch((change) => this.#onCondition(change)),
      runtime.watch((event) => this.#onRuntime(event)),
      bridges.onEvent(({ action, network, containerId }) =>
        this.emit(networkEvent(action, { ...network, driver: 'bridge' }, containerId)),
      ),
      containers.standalone.onRemoved((info) =>
        this.#onContainer({ kind: 'remove', id: info.id, info }),
      ),
      localVolumes.watch((change) => {
        if (change !== undefined) this.emit(volumeEvent(change.action, change.name));
      }),
      this.#deps.backend.pluginVolumes?.watch((change) => {
        if (change === undefined) return;
        this.emit(volumeEvent(change.action, change.name, { driver: change.driver }));
      }),
    ];
  }

  stop(): void {
    for (const unwatch of this.#unwatch) unwatch?.();
    this.#audit.stop();
  }

  /** Number of subscribed clients. */
  get listeners(): number {
    return this.#listeners.size;
  }

  /** Clients get the events in the order in which they happened, whatever their source. */
  emit(details: EventDetails): void {
    if (this.#waiting === 0) this.#publish(details);
    else this.#emitInOrder(async () => [details]);
  }

  /** `info` is the container as it is now. Later events show the same name. */
  emitContainer(action: string, info: ContainerInfo, more?: EventDetails['attributes']): void {
    if (action === 'rename' && this.#containers.has(info.id)) this.#remember(info);
    this.emit(containerEvent(action, info.id, info, more));
  }

  #publish(details: EventDetails): void {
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
    if (event.kind === 'pull') {
      const { name, labels } = event.image;
      this.emit(imageEvent('pull', shortImageName(name), name, labels));
      return;
    }
    // A standalone container is gone only with its record, which holds its name.
    if (event.kind === 'remove' && this.#deps.backend.containers.standalone.find(event.id)) return;
    this.#onContainer(event);
  }

  #onContainer(event: ContainerEvent): void {
    const changesNetworks = event.kind === 'start' || event.kind === 'exit';
    // Read at once: the agent releases the networks right after the exit.
    const networks = changesNetworks ? networksOfContainer(this.#deps.backend, event.id) : [];
    this.#emitInOrder(async () =>
      eventsOfContainer(event, { info: await this.#infoFor(event), networks }),
    );
  }

  #emitInOrder(read: () => Promise<readonly EventDetails[]>): void {
    this.#waiting++;
    this.#lastEmit = this.#lastEmit.then(async () => {
      for (const details of await read()) this.#publish(details);
      this.#waiting--;
    });
  }

  /**
   * A container may be removed before the event of its exit is handled, so its details are kept.
   * Each start renews them, because they include its time.
   */
  async #infoFor(event: ContainerEvent): Promise<ContainerInfo | undefined> {
    if (event.kind === 'remove') {
      this.#containers.delete(event.id);
      return event.info;
    }
    const known = this.#containers.get(event.id);
    if (known !== undefined && event.kind !== 'start') return known;
    try {
      const info = await this.#deps.backend.containers.inspect(event.id);
      if (info !== undefined) this.#remember(info);
      return info ?? known;
    } catch (error) {
      const fields = { container: event.id, error: explain(error) };
      this.#deps.log.warn('cannot read the details of a container for its event', fields);
      return known;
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
