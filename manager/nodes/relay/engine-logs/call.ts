/** `Agent.ReadLogs` of a Docker Engine for any manager: the call goes to the leader instead. */
import { type Clock, sleep, within } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import type { CallOptions, Client } from '#lib/rpc/types';
import { ignoreRejection } from '#lib/signal';
import {
  type AgentService,
  ReadEngineLogsRequest,
  type ReadLogsResponse,
  type RelayService,
} from '#proto/gen/shoal';
import type { Node } from '#proto/gen/swarm';
import { nameOfNode } from '../node-name.ts';
import { isTransient } from '../summon.ts';
import { confirmDeadlineMs, listenDeadlineMs, retryPeriodMs } from './limits.ts';

export interface EngineCallDeps {
  readonly clock: Clock;
  /** Throws if there is no leader. */
  leader(): Pick<Client<typeof RelayService>, 'readEngineLogs'>;
}

type AgentCall = ReturnType<Client<typeof AgentService>['readLogs']>;
type LeaderCall = ReturnType<Client<typeof RelayService>['readEngineLogs']>;

export function callEngineLogs(
  node: Node,
  deps: EngineCallDeps,
  options: CallOptions = {},
): AgentCall {
  const opening = ignoreRejection(open(node, deps, options));
  async function* responses(): AsyncGenerator<ReadLogsResponse> {
    yield* (await opening).responses;
  }
  return {
    send: async (read) => (await opening).send(ReadEngineLogsRequest.create({ read })),
    end: () => void ignoreRejection(opening.then((call) => call.end())),
    responses: responses(),
  };
}

/** Waits for an election, and for the Engine to find the new leader. */
async function open(node: Node, deps: EngineCallDeps, options: CallOptions): Promise<LeaderCall> {
  const { clock } = deps;
  const beginMs = clock.monotonic();
  for (;;) {
    try {
      return await openOnce(node.id, deps, options);
    } catch (error) {
      if (!isShoalError(error) || options.signal?.aborted === true) throw error;
      const isLate = clock.monotonic() - beginMs >= listenDeadlineMs;
      if (isLate || !isTransient(error)) throw naming(node, error);
    }
    await sleep(clock, retryPeriodMs, options.signal);
  }
}

/** Takes the leader's confirmation, which must not count as an answer of the node. */
async function openOnce(
  nodeId: string,
  { clock, leader }: EngineCallDeps,
  options: CallOptions,
): Promise<LeaderCall> {
  const call = leader().readEngineLogs(options);
  // If it fails, so do the responses.
  ignoreRejection(call.send(ReadEngineLogsRequest.create({ nodeId })));
  const iterator = call.responses[Symbol.asyncIterator]();
  if ((await within(clock, confirmDeadlineMs, iterator.next())) === undefined) {
    await iterator.return?.();
    throw new ShoalError('deadline_exceeded', 'the leader of the swarm does not answer');
  }
  return {
    send: (request) => call.send(request),
    end: () => call.end(),
    responses: { [Symbol.asyncIterator]: () => iterator },
  };
}

function naming(node: Node, error: ShoalError): ShoalError {
  if (error.message.includes(node.id)) return error;
  const message = `${nameOfNode(node)} is a Docker Engine, whose logs come through the leader: ${error.message}`;
  return new ShoalError(error.code, message, { cause: error });
}
