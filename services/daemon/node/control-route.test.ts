import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import type { CallOptions, Client, Handlers } from '#lib/rpc/types';
import { FakeClock } from '#lib/testing/fake-clock';
import type { RaftStatus } from '#manager/state/raft/types';
import {
  type ControlService,
  CreateServiceRequest,
  CreateServiceResponse,
  ListNodesRequest,
  ListNodesResponse,
} from '#proto/gen/swarm';
import type { ClusterCallOptions } from '#services/daemon/api/backend';
import { leaderWaitMs, routeControl } from './control-route.ts';
import { explainNoLeader, offerForceMs, quorumLossMs } from './membership/no-leader.ts';

const member = (raftId: number, reachable: boolean) => ({
  raftId,
  nodeId: `n${raftId}`,
  address: `h${raftId}:2377`,
  learner: false,
  reachable,
});

function status(change: Partial<RaftStatus>): RaftStatus {
  return {
    condition: 'running',
    raftId: 1,
    term: 1,
    role: 'follower',
    isLeader: false,
    commit: 0,
    applied: 0,
    lastIndex: 0,
    members: [member(1, true), member(2, true), member(3, true)],
    removed: [],
    ...change,
  };
}

const led = (raftId: number) => ({ raftId, nodeId: `n${raftId}`, address: `h${raftId}:2377` });

function setUp(first: RaftStatus, problem?: string) {
  const clock = new FakeClock();
  const world = { status: first, calls: [] as string[] };
  const answers = new Map<string, () => Promise<unknown>>();
  const handlers: Handlers<typeof ControlService> = {
    createService: async () => {
      world.calls.push('here');
      return CreateServiceResponse.create();
    },
  };
  const ownCopy: Handlers<typeof ControlService> = {
    listNodes: async () => {
      world.calls.push('list here');
      return ListNodesResponse.create();
    },
  };
  const raced = (signal: AbortSignal, address: string) =>
    Promise.race([
      answers.get(address)?.(),
      new Promise((_resolve, reject) => {
        signal.addEventListener('abort', () => reject(signal.reason), { once: true });
      }),
    ]);
  const remote = (address: string) => {
    const call = async (_request: unknown, { signal }: CallOptions = {}) => {
      world.calls.push(address);
      if (signal !== undefined && answers.has(address)) await raced(signal, address);
      return address.startsWith('h') ? ListNodesResponse.create() : undefined;
    };
    return { createService: call, listNodes: call } as unknown as Client<typeof ControlService>;
  };
  const self = { role: 'manager', nodeId: 'n1', organization: 'c', address: '' } as const;
  const hostnameOf = (id: string): string | undefined => (id === 'n2' ? 'm2' : undefined);
  const known = { status: () => world.status, handlers, ownCopy, hostnameOf };
  const deps = { ...known, clock, connect: remote, self, certificateProblem: () => problem };
  return { clock, world, answers, control: routeControl(deps) };
}

const create = CreateServiceRequest.create();
const details = { refusal: 'leader-lost' };
const list = ListNodesRequest.create();

describe('control route', () => {
  test('leader: a request → its own handlers answer', async () => {
    const { control, world } = setUp(status({ isLeader: true, leader: led(1) }));
    await control.createService(create);
    assert.deepEqual(world.calls, ['here']);
  });

  test('follower: a request → sent to the leader', async () => {
    const { control, world } = setUp(status({ leader: led(2) }));
    await control.createService(create);
    assert.deepEqual(world.calls, ['h2:2377']);
  });

  test('no leader, and the certificate has expired → says that instead of blaming the network', async () => {
    const { control } = setUp(
      status({ noLeaderSinceMs: -2 * leaderWaitMs }),
      'certificate expired',
    );
    await assert.rejects(control.createService(create), /reaches no leader: certificate expired$/);
  });

  test('the leader refuses the expired certificate → says what to do on this manager', async () => {
    for (const problem of ['certificate expired; run this', undefined]) {
      const { control, answers } = setUp(status({ leader: led(2) }), problem);
      answers.set('h2:2377', () => Promise.reject(new ShoalError('unauthenticated', 'refused')));
      const expected = { code: 'unauthenticated', message: problem ?? 'refused' };
      await assert.rejects(control.createService(create), expected);
    }
  });

  test('election: a request → waits for the new leader, at most as long as an election', async () => {
    const { control, world, clock } = setUp(status({ noLeaderSinceMs: 0 }));
    const answer = control.createService(create);
    await clock.advanceAsync(1_000);
    world.status = status({ leader: led(3) });
    await clock.advanceAsync(100);
    await answer;
    assert.deepEqual(world.calls, ['h3:2377']);
  });

  test('no majority: a request → refused with the unreachable managers, at once after the first seconds', async () => {
    const members = [member(1, true), member(2, false), member(3, false)];
    const lost = status({ noLeaderSinceMs: 0, members });
    const { control, clock } = setUp(lost);
    const answer = control.createService(create);
    const refused = assert.rejects(answer, {
      code: 'unavailable',
      message: /1 of 3 managers/,
      details,
    });
    await clock.advanceAsync(quorumLossMs + 100);
    await refused;
    const again = {
      message: /2 are needed; not reachable: m2 at h2:2377, n3 at h3:2377; start them(?!.*force)/,
    };
    await assert.rejects(control.createService(create), again);
    await clock.advanceAsync(offerForceMs);
    await assert.rejects(control.createService(create), /lost for good.*--force-new-cluster/);
  });

  test('majority without a leader: a request → waits as long as an election may take', async () => {
    const { control, clock } = setUp(status({ noLeaderSinceMs: 0 }));
    let isRefused = false;
    const answer = control.createService(create).catch((error: unknown) => {
      isRefused = true;
      assert.match(String(error), /3 of 3 managers.*an election is under way/);
    });
    await clock.advanceAsync(quorumLossMs + 100);
    assert.equal(isRefused, false);
    await clock.advanceAsync(leaderWaitMs);
    await answer;
    assert.equal(isRefused, true);
  });

  test('majority lost during a write → its outcome is unknown, with the reason', async () => {
    const { control, world, answers, clock } = setUp(status({ leader: led(2) }));
    answers.set('h2:2377', () => new Promise(() => undefined));
    const refused = assert.rejects(control.createService(create), {
      code: 'unknown',
      details,
      message: /1 of 3 managers.*may or may not/,
    });
    const members = [member(1, true), member(2, false), member(3, false)];
    await clock.advanceAsync(100);
    world.status = status({ noLeaderSinceMs: 0, members });
    await clock.advanceAsync(quorumLossMs + 100);
    await refused;
  });

  test('stale read: no leader → answered locally at once and marked; a write is refused', async () => {
    const members = [member(1, true), member(2, false), member(3, false)];
    const { control, world, clock } = setUp(status({ noLeaderSinceMs: 0, members, applied: 42 }));
    await clock.advanceAsync(12_000);
    const notes: string[] = [];
    const options: ClusterCallOptions = { onStale: (note) => void notes.push(note) };
    await control.listNodes(list, options);
    assert.deepEqual(world.calls, ['list here']);
    assert.deepEqual(notes, ['no leader for 12 s; state as of log index 42']);
    await assert.rejects(control.listNodes(list), { code: 'unavailable' });
    await assert.rejects(control.createService(create, options), { code: 'unavailable' });
  });

  test('stale read: a leader is known → the leader answers, without a mark', async () => {
    const { control, world } = setUp(status({ leader: led(2) }));
    const options: ClusterCallOptions = { onStale: () => assert.fail('nothing is stale') };
    await control.listNodes(list, options);
    assert.deepEqual(world.calls, ['h2:2377']);
  });

  test('leader died before the request was sent → the next leader gets it', async () => {
    const { control, world, answers, clock } = setUp(status({ leader: led(2) }));
    answers.set('h2:2377', async () => {
      world.status = status({ leader: led(3) });
      throw new ShoalError('unavailable', 'refused', { details: { sent: 'no' } });
    });
    const answer = control.createService(create);
    await clock.advanceAsync(1_000);
    await answer;
    assert.deepEqual(world.calls, ['h2:2377', 'h3:2377']);
  });

  test('leader lost during a write → no retry, and its outcome is unknown', async () => {
    const { control, world, answers, clock } = setUp(status({ leader: led(2) }));
    answers.set('h2:2377', async () => {
      throw new ShoalError('unavailable', 'connection lost', { details: { sent: 'maybe' } });
    });
    const expected = { code: 'unknown', message: /connection lost; .*may or may not/ };
    const answer = assert.rejects(control.createService(create), expected);
    await clock.advanceAsync(1_000);
    await answer;
    assert.deepEqual(world.calls, ['h2:2377']);
  });

  test('leader lost during a read → retried', async () => {
    const { control, world, answers, clock } = setUp(status({ leader: led(2) }));
    answers.set('h2:2377', async () => {
      world.status = status({ leader: led(3) });
      throw new ShoalError('unavailable', 'connection lost');
    });
    const answer = control.listNodes(list);
    await clock.advanceAsync(1_000);
    await answer;
    assert.deepEqual(world.calls, ['h2:2377', 'h3:2377']);
  });

  test('failed disk: a request → the error says what failed and what to do', () => {
    const text = explainNoLeader(status({ condition: 'failed', failure: 'disk full' }), 0);
    assert.match(
      text,
      /^this manager has stopped taking part: disk full; "docker info" says what to do/,
    );
  });
});
