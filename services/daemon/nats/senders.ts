/** Everything that one member of a swarm sends to NATS. */
import type { AssignedTask } from '#agent/worker/worker';
import { newId } from '#lib/ids';
import type { Random } from '#lib/random';
import type { EventLog } from '#manager/state/events/event-log';
import type { ApiEvent } from '#services/daemon/api/events/event';
import { type StreamKind, streamKinds } from './broker.ts';
import { encodeEvent } from './event-message.ts';
import { EventSender } from './event-sender.ts';
import type { Member } from './link.ts';
import { LogSenders, type LogSendersDeps } from './logs/log-senders.ts';
import { ageMsMaxOf, type NatsOptions } from './options.ts';
import { Outbox } from './outbox.ts';
import { Sampler, type SamplerDeps } from './sampler.ts';

export interface NodeState extends Member {
  /** The events of the cluster while this node leads; else undefined. */
  readonly leaderEvents: EventLog | undefined;
  readonly tasks: readonly AssignedTask[];
}

export interface SendersOptions {
  readonly settings: NatsOptions;
  readonly hostname: string;
}

export interface SendersDeps extends LogSendersDeps, Omit<SamplerDeps, 'send'> {
  readonly random: Random;
}

export class Senders {
  readonly #options: SendersOptions;
  readonly #deps: SendersDeps;
  readonly #kinds: ReadonlySet<StreamKind>;
  readonly #logs: LogSenders;
  readonly #samples: Outbox;
  readonly #sampler: Sampler;
  readonly #localEvents: Outbox;
  #leaderEvents: EventLog | undefined;
  #leading = new AbortController();

  constructor(options: SendersOptions, deps: SendersDeps) {
    const { settings, hostname } = options;
    this.#options = options;
    this.#deps = deps;
    this.#kinds = new Set(streamKinds.filter((kind) => !settings.excluded.includes(kind)));
    this.#logs = new LogSenders({ hostname, ageMsMax: ageMsMaxOf(settings, 'logs') }, deps);
    this.#localEvents = new Outbox('local', deps.link);
    this.#samples = new Outbox('stats', deps.link);
    this.#sampler = new Sampler(
      { hostname, intervalMs: settings.statsIntervalMs },
      { ...deps, send: (message) => this.#samples.add(message) },
    );
  }

  start(): void {
    if (this.#kinds.has('stats')) this.#samples.start();
    if (this.#kinds.has('local')) this.#localEvents.start();
  }

  /** The other senders end with the link. */
  stop(): void {
    this.#sampler.reconcile([]);
    this.#leading.abort();
  }

  /** Resolves when NATS has the messages that a restart would lose. */
  async whenFlushed(haveTasksEnded: boolean): Promise<void> {
    if (haveTasksEnded) await this.#logs.finish();
    await this.#samples.whenEmpty();
    await this.#localEvents.whenEmpty();
  }

  reconcile({ tasks, leaderEvents }: NodeState): void {
    if (this.#kinds.has('logs')) this.#logs.reconcile(tasks);
    if (this.#kinds.has('stats')) this.#sampler.reconcile(tasks);
    if (leaderEvents === this.#leaderEvents) return;
    this.#leaderEvents = leaderEvents;
    this.#leading.abort();
    this.#leading = new AbortController();
    if (leaderEvents !== undefined) this.#lead(leaderEvents, this.#leading.signal);
  }

  addLocalEvent(event: ApiEvent, nodeId: string): void {
    if (!this.#kinds.has('local')) return;
    const node = { 'node.id': nodeId, 'node.name': this.#options.hostname };
    const Actor = { ...event.Actor, Attributes: { ...event.Actor.Attributes, ...node } };
    this.#localEvents.add(encodeEvent({ ...event, Actor }, newId(this.#deps.random), nodeId));
  }

  #lead(events: EventLog, signal: AbortSignal): void {
    const { link, clock } = this.#deps;
    for (const kind of this.#kinds) {
      // Only the leader changes limits, so that nodes with different options do not take turns.
      void link.persist(kind, signal, ({ broker }) => broker.prepare(kind, true));
      if (kind !== 'events' && kind !== 'audit') continue;
      const loss = `events for stream "${kind}" left the managers' backlog before NATS had them`;
      const sender = new EventSender(
        { kind, ageMsMax: ageMsMaxOf(this.#options.settings, kind) },
        { clock, events, onGap: () => link.reportLoss(loss) },
      );
      void link.persist(kind, signal, (attempt) => sender.send(attempt));
    }
  }
}
