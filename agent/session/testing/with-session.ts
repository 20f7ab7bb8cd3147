/** A running session with fake managers and a fake clock. */
import assert from 'node:assert/strict';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import type { AssignmentsMessage } from '#proto/gen/swarm';
import { createNodeDescription } from '#proto/gen/swarm';
import type { ManagerAddress } from '../remotes.ts';
import { Session } from '../session.ts';
import { add, FakeManager } from './fake-manager.ts';

export interface Bench {
  readonly clock: FakeClock;
  readonly session: Session;
  /** Connections, in the order in which they were opened. */
  readonly connections: FakeManager[];
  readonly heard: string[];
  readonly applied: AssignmentsMessage[];
  readonly last: () => FakeManager;
  /** Delays the processing of every later message until the gate opens. */
  readonly makeBusy: () => PromiseWithResolvers<void>;
}

export const describe = (hostname: string) => createNodeDescription({ hostname });

export async function withSession(
  addresses: readonly string[],
  story: (bench: Bench) => Promise<void>,
  runningIds?: readonly string[],
): Promise<void> {
  const clock = new FakeClock();
  const connections: FakeManager[] = [];
  const heard: string[] = [];
  const applied: AssignmentsMessage[] = [];
  let work = Promise.withResolvers<void>();
  work.resolve();
  const makeBusy = (): PromiseWithResolvers<void> => {
    work = Promise.withResolvers();
    return work;
  };
  const managers: ManagerAddress[] = addresses.map((address) => ({ nodeId: address, address }));
  const session = new Session(
    { managers },
    {
      clock,
      random: seededRandom(7),
      log: nullLogger,
      connect: (address) => add(connections, new FakeManager(address)).client(),
      startingTasks: () => ['t1'],
      startedTasks: () => ['t2'],
      runningTasks: async () => runningIds,
      listener: {
        onConnected: () => heard.push('connected'),
        onDismissed: () => heard.push('dismissed'),
        onDisconnected: () => heard.push('disconnected'),
        onNode: (node) => heard.push(`node ${node.id}`),
        onRootCa: () => heard.push('root'),
        onManagers: (list) => heard.push(`managers ${list.map(({ address }) => address)}`),
        onAssignments: async (message) => {
          applied.push(message);
          await work.promise;
        },
      },
    },
  );
  const last = (): FakeManager => {
    const found = connections.at(-1);
    assert.ok(found !== undefined, 'a connection was opened');
    return found;
  };
  session.start(describe('host1'));
  await settle();
  try {
    await story({ clock, session, connections, heard, applied, last, makeBusy });
  } finally {
    const stopped = session.stop();
    await clock.advanceAsync(10);
    await stopped;
  }
}
