/**
 * SwarmKit's LogBroker, the only way to the logs of a Docker Engine: the Engine listens at the
 * leader for subscriptions, and opens a stream for each to publish its lines.
 */
import { BoundedQueue } from '#lib/bounded-queue';
import { sum } from '#lib/collections';
import { ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import type { CallContext, Handlers } from '#lib/rpc/types';
import { Wakeup } from '#lib/signal';
import type { RandomLoopDeps } from '#manager/state/loop/leader-loop';
import type { Commit } from '#manager/state/store/types';
import { isDown } from '#model/node/basics';
import {
  type LogBrokerService,
  LogSelector,
  type LogSubscriptionOptions,
  type Node,
  type PublishLogsMessage,
  PublishLogsResponse,
  SubscriptionMessage,
} from '#proto/gen/swarm';
import { downError, notPartOf } from '../listeners.ts';
import { nameOfNode } from '../node-name.ts';
import { noticesPerNodeMax, subscriptionsMax, subscriptionsPerNodeMax } from './limits.ts';
import { Subscription } from './subscription.ts';

export type LogBrokerDeps = Omit<RandomLoopDeps, 'log'>;

/** A node that listens. */
interface Engine {
  readonly nodeId: string;
  readonly name: string;
  readonly notices: BoundedQueue<SubscriptionMessage>;
  readonly wakeup: Wakeup;
  readonly subscriptions: Map<string, Subscription>;
  failure: ShoalError | undefined;
}

export interface OpenSubscription {
  readonly subscription: Subscription;
  /** The name of the node in errors. */
  readonly name: string;
  /** Call in any case: the Engine remembers even a finished subscription until it is closed. */
  close(): void;
}

export class LogBroker {
  readonly #deps: LogBrokerDeps;
  readonly #engines = new Map<string, Engine>();
  #stopped: ShoalError | undefined;
  #unwatch: () => void = () => undefined;

  constructor(deps: LogBrokerDeps) {
    this.#deps = deps;
  }

  readonly handlers: Handlers<typeof LogBrokerService> = {
    listenSubscriptions: (_request, context) => this.#listen(context),
    publishLogs: (messages, context) => this.#publish(messages, context),
  };

  /** The number of open subscriptions. */
  get size(): number {
    return sum([...this.#engines.values()].map(({ subscriptions }) => subscriptions.size));
  }

  /** Call once, on the leader. */
  start(): void {
    this.#unwatch = this.#deps.store.watch((commit) => this.#follow(commit));
  }

  stop(): void {
    this.#unwatch();
    this.#stopped = new ShoalError('unavailable', 'this manager no longer leads: find the leader');
    for (const engine of this.#engines.values()) this.#drop(engine, this.#stopped);
  }

  /** Throws the reason if the node cannot publish logs at the moment. */
  requireListening(nodeId: string): void {
    this.#engineOf(nodeId);
  }

  /** Asks a node for the log of one task. */
  subscribe(nodeId: string, taskId: string, options: LogSubscriptionOptions): OpenSubscription {
    const engine = this.#engineOf(nodeId);
    this.#refuseTooMany(engine);
    const id = newId(this.#deps.random);
    const subscription = new Subscription(taskId, this.#deps.clock);
    engine.subscriptions.set(id, subscription);
    const selector = LogSelector.create({ taskIds: [taskId] });
    this.#notify(engine, SubscriptionMessage.create({ id, selector, options }));
    const close = (): void => {
      subscription.end();
      if (engine.subscriptions.delete(id)) this.#notify(engine, closing(id));
    };
    return { subscription, name: engine.name, close };
  }

  #nodeOf(nodeId: string): Node {
    if (this.#stopped !== undefined) throw this.#stopped;
    const node = this.#deps.store.view.node.get(nodeId);
    if (node !== undefined) return node;
    throw notPartOf(nodeId);
  }

  #engineOf(nodeId: string): Engine {
    const node = this.#nodeOf(nodeId);
    if (isDown(node)) throw downError(node);
    const engine = this.#engines.get(nodeId);
    if (engine !== undefined) return engine;
    const message = `${nameOfNode(node)} sends no logs: check its connection to the managers`;
    throw new ShoalError('unavailable', message);
  }

  #refuseTooMany({ name, subscriptions }: Engine): void {
    const hasSpace = subscriptions.size < subscriptionsPerNodeMax;
    if (hasSpace && this.size < subscriptionsMax) return;
    const what = hasSpace
      ? `${subscriptionsMax} logs of Docker Engines`
      : `${subscriptionsPerNodeMax} logs of ${name}`;
    const message = `no more than ${what} can be read at a time: ask for fewer tasks`;
    throw new ShoalError('resource_exhausted', message);
  }

  #notify(engine: Engine, notice: SubscriptionMessage): void {
    engine.wakeup.signal();
    if (engine.notices.offer(notice)) return;
    const message = `${engine.name} has not read its last ${noticesPerNodeMax} requests for logs`;
    this.#drop(engine, new ShoalError('resource_exhausted', message));
  }

  #follow({ changes }: Commit): void {
    if (this.#engines.size === 0) return;
    for (const { table, kind, object } of changes) {
      if (table !== 'node') continue;
      const engine = this.#engines.get(object.id);
      if (engine === undefined) continue;
      if (kind === 'remove') {
        this.#drop(
          engine,
          new ShoalError('not_found', `${engine.name} was removed from the swarm`),
        );
      } else if (isDown(object)) {
        // A machine that lost its power closes no connections.
        for (const subscription of engine.subscriptions.values())
          subscription.end(downError(object));
      }
    }
  }

  /** Ends the node's stream and its subscriptions, which it would keep beyond its session. */
  #drop(engine: Engine, reason: ShoalError): void {
    if (engine.failure !== undefined) return;
    engine.failure = reason;
    this.#engines.delete(engine.nodeId);
    for (const [id, subscription] of engine.subscriptions) {
      subscription.end(reason);
      engine.notices.offer(closing(id));
    }
    engine.subscriptions.clear();
    engine.wakeup.signal();
  }

  async *#listen({ peer: { nodeId }, signal }: CallContext): AsyncGenerator<SubscriptionMessage> {
    const name = nameOfNode(this.#nodeOf(nodeId));
    const previous = this.#engines.get(nodeId);
    if (previous !== undefined) this.#drop(previous, lost(name));
    const engine: Engine = {
      nodeId,
      name,
      notices: new BoundedQueue(noticesPerNodeMax),
      wakeup: new Wakeup(),
      subscriptions: new Map(),
      failure: undefined,
    };
    this.#engines.set(nodeId, engine);
    try {
      while (!signal.aborted) {
        const notice = engine.notices.take();
        if (notice !== undefined) yield notice;
        else if (engine.failure !== undefined) throw engine.failure;
        else await engine.wakeup.wait(signal);
      }
    } finally {
      this.#drop(engine, lost(name));
    }
  }

  async #publish(
    stream: AsyncIterable<PublishLogsMessage>,
    { peer: { nodeId }, signal }: CallContext,
  ): Promise<PublishLogsResponse> {
    let claim: Claim | undefined;
    try {
      for await (const message of stream) {
        claim ??= this.#claim(nodeId, message.subscriptionId);
        const { subscription } = claim;
        refuseForeign(claim, message);
        await subscription.put(message.messages, signal);
        if (message.close || subscription.hasEnded) break;
      }
      claim?.subscription.end();
      return PublishLogsResponse.create();
    } catch (error) {
      claim?.subscription.end(lost(claim.name));
      throw error;
    }
  }

  /** The certificate says which node this is: it finds only its own subscriptions. */
  #claim(nodeId: string, id: string): Claim {
    const engine = this.#engines.get(nodeId);
    const subscription = engine?.subscriptions.get(id);
    if (engine === undefined || subscription === undefined) {
      throw new ShoalError('not_found', 'the subscription has ended, or is not for this node');
    }
    if (subscription.hasPublisher) {
      throw new ShoalError('already_exists', 'another stream publishes for the subscription');
    }
    subscription.hasPublisher = true;
    return { id, name: engine.name, subscription };
  }
}

/** The subscription for which a stream publishes. */
interface Claim {
  readonly id: string;
  readonly name: string;
  readonly subscription: Subscription;
}

function refuseForeign({ id, name, subscription }: Claim, message: PublishLogsMessage): void {
  const isOwn = message.messages.every(({ context }) => context?.taskId === subscription.taskId);
  if (isOwn && message.subscriptionId === id) return;
  const error = new ShoalError('permission_denied', `${name} sent logs that it was not asked for`);
  subscription.end(error);
  throw error;
}

function closing(id: string): SubscriptionMessage {
  return SubscriptionMessage.create({ id, close: true });
}

function lost(name: string): ShoalError {
  return new ShoalError('unavailable', `the connection with ${name} was lost`);
}
