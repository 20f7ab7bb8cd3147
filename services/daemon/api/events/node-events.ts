/**
 * The manager's side of `/events?nodes=`: follows the local events of nodes through the relay, and
 * continues where a lost call ended. These events are too many for the Raft log.
 */
import { setMaxListeners } from 'node:events';
import { type Clock, type Timer, within } from '#lib/clock';
import { explain, ShoalError } from '#lib/errors';
import type { Client } from '#lib/rpc/types';
import type { AgentService, NodeEvent, NodeEventPlace } from '#proto/gen/shoal';
import { type Node, NodeStatusState } from '#proto/gen/swarm';
import { replayEventsMax } from '../limits.ts';
import { type ApiEvent, stamp } from './event.ts';
import type { EventStream } from './event-stream.ts';

/** Each node takes one of the manager's 1,024 relayed calls, which logs and terminals need too. */
export const followedNodesMax = 100;
/** How often new nodes are added and lost ones called again. */
export const nodeCheckPeriodMs = 2_000;
/** The relay gives up on a node within ten seconds. */
const catchUpWaitMs = 12_000;
/** Without past events to sort, a silent node must not hold up the others. */
const connectWaitMs = 1_000;
/** A node cannot speak for the cluster's objects. */
const localTypes: ReadonlySet<string> = new Set(['container', 'image', 'volume', 'network']);

export interface NodeEventsOptions {
  /** Undefined for new events only. */
  readonly sinceMs: number | undefined;
  readonly signal: AbortSignal;
}

export interface NodeEventsDeps {
  readonly clock: Clock;
  /** The chosen nodes as they are now. */
  readonly nodes: () => readonly Node[];
  readonly agentOf: (nodeId: string) => Pick<Client<typeof AgentService>, 'watchEvents'>;
  readonly stream: Pick<EventStream, 'offer' | 'replay' | 'announce'>;
}

interface Followed {
  after: NodeEventPlace | undefined;
  isCalled: boolean;
  isLost: boolean;
}

function localEvent(node: Node, event: NodeEvent): ApiEvent {
  const attributes = {
    ...event.attributes,
    'node.id': node.id,
    'node.name': node.description?.hostname ?? '',
  };
  return stamp({ ...event, attributes, scope: 'local' }, event.timeMs);
}

export class NodeEvents {
  readonly #options: NodeEventsOptions;
  readonly #deps: NodeEventsDeps;
  readonly #followed = new Map<string, Followed>();
  readonly #startMs: number;
  #timer: Timer | undefined;

  constructor(options: NodeEventsOptions, deps: NodeEventsDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#startMs = Math.floor(deps.clock.now());
  }

  /** Resolves when each node has sent its past events or has failed. Runs until the signal aborts. */
  async start(): Promise<void> {
    const { signal, sinceMs } = this.#options;
    const { length } = this.#deps.nodes();
    if (length > followedNodesMax) {
      const message = `cannot follow the events of ${length} nodes: the limit is ${followedNodesMax}; name some nodes, or read all events from NATS`;
      throw new ShoalError('invalid_argument', message);
    }
    signal.throwIfAborted();
    setMaxListeners(0, signal);
    signal.addEventListener('abort', () => this.#timer?.cancel(), { once: true });
    const waitMs = sinceMs === undefined ? connectWaitMs : catchUpWaitMs;
    await within(this.#deps.clock, waitMs, this.#check(sinceMs));
  }

  async #check(sinceMs: number | undefined): Promise<void> {
    const laterSinceMs = this.#options.sinceMs ?? this.#startMs;
    this.#timer = this.#deps.clock.schedule(
      nodeCheckPeriodMs,
      () => void this.#check(laterSinceMs),
    );
    const calls = this.#deps.nodes().map((node) => {
      const state = this.#followed.get(node.id) ?? {
        after: undefined,
        isCalled: false,
        isLost: false,
      };
      this.#followed.set(node.id, state);
      if (state.isCalled) return undefined;
      if (sinceMs !== undefined)
        state.after ??= { timeMs: Math.max(0, Math.ceil(sinceMs)), count: 0 };
      return new Promise<void>((resolve) => void this.#call(node, state, resolve));
    });
    await Promise.all(calls);
  }

  /** Never rejects. */
  async #call(node: Node, state: Followed, onSettled: () => void): Promise<void> {
    state.isCalled = true;
    try {
      if (node.status?.state === NodeStatusState.DOWN)
        throw new ShoalError('unavailable', 'the node is down');
      if (
        [...this.#followed.values()].filter(({ isCalled }) => isCalled).length > followedNodesMax
      ) {
        throw new ShoalError(
          'resource_exhausted',
          `${followedNodesMax} nodes are followed already`,
        );
      }
      await this.#read(node, state, onSettled);
    } catch (error) {
      if (!state.isLost) this.#announce(node, 'unreachable', { reason: explain(error) });
      state.isLost = true;
    }
    state.isCalled = false;
    onSettled();
  }

  async #read(node: Node, state: Followed, onCaughtUp: () => void): Promise<void> {
    const { stream, agentOf } = this.#deps;
    const responses = agentOf(node.id).watchEvents(
      { after: state.after },
      { signal: this.#options.signal },
    );
    let pastLeft = replayEventsMax;
    for await (const { event, caughtUp } of responses) {
      if (state.isLost) this.#announce(node, 'reachable', {});
      state.isLost = false;
      if (event === undefined) {
        state.after = caughtUp;
        pastLeft = 0;
        onCaughtUp();
        continue;
      }
      const { timeMs } = event;
      state.after = { timeMs, count: state.after?.timeMs === timeMs ? state.after.count + 1 : 1 };
      if (!localTypes.has(event.type)) continue;
      if (pastLeft-- > 0) stream.replay([localEvent(node, event)]);
      else stream.offer(localEvent(node, event));
    }
  }

  #announce(node: Node, action: string, attributes: Record<string, string>): void {
    const timeMs = this.#deps.clock.now();
    this.#deps.stream.announce(
      localEvent(node, { type: 'node', action, id: node.id, attributes, timeMs }),
    );
  }
}
