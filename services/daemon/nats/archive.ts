/**
 * The archive of `--nats-url`. While this node is in a swarm, it sends events, task logs and stats
 * to NATS JetStream and reads them for the API. Nothing else in the daemon waits for it.
 */

import { type Timer, within } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import type { Runtime } from '#machine/runtime/types';
import type { Archive, ArchiveStatus } from '#services/daemon/api/archive/types';
import type { ApiEvent } from '#services/daemon/api/events/event';
import type { Broker } from './broker.ts';
import { readEvents } from './event-message.ts';
import { flushMsMax, reconcilePeriodMs } from './limits.ts';
import { Link, type Member } from './link.ts';
import { readArchivedLog, readLoggedTasks } from './logs/read-log.ts';
import { taskSubject } from './messages.ts';
import { readStats } from './read-stats.ts';
import { type NodeState, Senders, type SendersDeps, type SendersOptions } from './senders.ts';

export interface ArchiveDeps extends Omit<SendersDeps, 'link'> {
  readonly runtime: Pick<Runtime, 'watch'>;
  /** Undefined outside a swarm. */
  node(): NodeState | undefined;
  connect(member: Member): Promise<Broker>;
}

interface Membership extends Member {
  readonly link: Link;
  readonly senders: Senders;
}

export class NatsArchive implements Archive {
  readonly #options: SendersOptions;
  readonly #deps: ArchiveDeps;
  #membership: Membership | undefined;
  #timer: Timer | undefined;
  #unwatch: (() => void) | undefined;

  constructor(options: SendersOptions, deps: ArchiveDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  start(): void {
    // A task may start, end and be removed between two rounds.
    this.#unwatch = this.#deps.runtime.watch(() => this.#reconcile());
    this.#reconcile();
  }

  /** Call before the swarm's parts stop. The logs of the known tasks are still sent. */
  detach(): void {
    this.#unwatch?.();
    this.#unwatch = undefined;
    this.#timer?.cancel();
    this.#membership?.senders.stop();
  }

  /** With `haveTasksEnded`, the machine shuts down and may never return: sends their last lines. */
  async stop(haveTasksEnded = false): Promise<void> {
    this.detach();
    if (this.#membership?.link.isConnected === true) {
      await within(
        this.#deps.clock,
        flushMsMax,
        this.#membership.senders.whenFlushed(haveTasksEnded),
      );
    }
    this.#leave();
  }

  addLocalEvent(event: ApiEvent): void {
    if (this.#membership === undefined && this.#unwatch !== undefined) this.#reconcile();
    this.#membership?.senders.addLocalEvent(event, this.#membership.nodeId);
  }

  status(): ArchiveStatus {
    const Servers = this.#options.settings.servers.map(({ url }) => url);
    const link = this.#membership?.link;
    if (link === undefined) return { State: 'inactive', Servers, Problems: [] };
    const State = link.isConnected ? 'connected' : 'disconnected';
    return { State, Servers, Problems: link.problems() };
  }

  readonly loggedTasks: Archive['loggedTasks'] = (...query) =>
    readLoggedTasks(this.#broker(), ...query);

  readonly log: Archive['log'] = (...query) => readArchivedLog(this.#broker(), ...query);

  readonly eraseLogs: Archive['eraseLogs'] = (selector) =>
    this.#broker().purge('logs', taskSubject(selector));

  readonly stats: Archive['stats'] = (...query) => readStats(this.#broker(), ...query);

  readonly events: Archive['events'] = (...query) => readEvents(this.#broker(), ...query);

  #broker(): Broker {
    if (this.#membership !== undefined) return this.#membership.link.broker();
    throw new ShoalError('unavailable', 'this node has not connected to NATS yet');
  }

  #reconcile(): void {
    this.#timer?.cancel();
    this.#timer = this.#deps.clock.schedule(reconcilePeriodMs, () => this.#reconcile());
    const node = this.#deps.node();
    // A node gets a new id with each swarm that it joins.
    if (node?.nodeId !== this.#membership?.nodeId) this.#leave();
    if (node === undefined) return;
    this.#membership ??= this.#join(node);
    this.#membership.senders.reconcile(node);
  }

  #join({ clusterId, nodeId }: Member): Membership {
    const member = { clusterId, nodeId };
    const link = new Link({ ...this.#deps, connect: () => this.#deps.connect(member) });
    const senders = new Senders(this.#options, { ...this.#deps, link });
    link.start();
    senders.start();
    return { ...member, link, senders };
  }

  #leave(): void {
    this.#membership?.senders.stop();
    this.#membership?.link.stop();
    this.#membership = undefined;
  }
}
