import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import type { Raft } from '#manager/state/raft/types';
import type { ReadTx } from '#manager/state/store/types';
import { oldestLevel, ownLevel } from '#model/levels/table';
import {
  JoinRequest,
  LeaveRequest,
  Node,
  NodeDescription,
  NodeRole,
  NodeSpec,
  RaftMember,
} from '#proto/gen/swarm';
import { Membership, reachableAddress } from './membership.ts';
import { planRoles } from './role-manager.ts';

const member = (raftId: number, nodeId: string) => ({
  raftId,
  nodeId,
  address: `${nodeId}:2377`,
  learner: false,
  reachable: true,
});

const { MANAGER, WORKER } = NodeRole;
const others = { log: nullLogger, dialBack: async () => {} };

function node(id: string, role: NodeRole, desiredRole: NodeRole): Node {
  return Node.create({ id, role, spec: NodeSpec.create({ desiredRole }) });
}

function viewOf(nodes: readonly Node[]): ReadTx {
  const get = (id: string) => nodes.find((each) => each.id === id);
  const empty = { all: () => [], where: () => [] };
  return { node: { get }, cluster: empty, service: empty, resource: empty } as unknown as ReadTx;
}

describe('membership', () => {
  const addresses: [string, string, string][] = [
    ['192.0.2.1:2377', '203.0.113.9', '192.0.2.1:2377'],
    ['0.0.0.0:2377', '203.0.113.9', '203.0.113.9:2377'],
    ['[::]:2377', '2001:db8::9', '[2001:db8::9]:2377'],
    [':2377', '203.0.113.9', '203.0.113.9:2377'],
  ];
  for (const [given, peer, expected] of addresses) {
    test(`address: ${given} from ${peer} → ${expected}`, () => {
      assert.equal(reachableAddress(given, peer), expected);
    });
  }

  test('address: no port → refused', () => {
    assert.throws(() => reachableAddress('host', '203.0.113.9'), { code: 'invalid_argument' });
  });

  test('join: desired role is not manager → refused', async () => {
    const added: string[] = [];
    const raft = {
      status: () => ({ members: [] }),
      addMember: async ({ nodeId }: { nodeId: string }) => {
        added.push(nodeId);
        return { raftId: 7, members: [], removed: [] };
      },
    } as unknown as Raft;
    const nodes = [
      node('wanted', MANAGER, MANAGER),
      node('demoted', MANAGER, WORKER),
      node('worker', WORKER, WORKER),
    ];
    const store = { view: viewOf(nodes) };
    const onJoined = (): void => void added.push('agents are told');
    const { join } = new Membership({ raft, store, ...others, onJoined }).handlers;
    const ask = async (nodeId: string) => {
      const peer = { role: 'manager', nodeId, organization: 'c', address: '192.0.2.9' } as const;
      const context = { peer, signal: new AbortController().signal };
      return join?.(JoinRequest.create({ addr: '192.0.2.9:2377', level: oldestLevel }), context);
    };
    for (const nodeId of ['demoted', 'worker', 'removed']) {
      await assert.rejects(ask(nodeId), { code: 'failed_precondition' });
    }
    assert.deepEqual(added, []);
    assert.equal((await ask('wanted'))?.raftId, 7);
    assert.deepEqual(added, ['wanted', 'agents are told']);
  });

  test('join: a version that is too old, or a Docker Engine → refused', async () => {
    const engine = { ...node('engine', MANAGER, MANAGER), description: NodeDescription.create() };
    const store = { view: viewOf([node('old', MANAGER, MANAGER), engine]) };
    const { join } = new Membership({ raft: {} as Raft, store, ...others }).handlers;
    const ask = async (nodeId: string) => {
      const peer = { role: 'manager', nodeId, organization: 'c', address: '192.0.2.9' } as const;
      return join?.(JoinRequest.create({ addr: ':2377' }), {
        peer,
        signal: new AbortController().signal,
      });
    };
    await assert.rejects(ask('old'), /before 0.7.0.*Install/);
    await assert.rejects(ask('engine'), /it is a Docker Engine/);
  });

  test('join: node demoted or removed meanwhile → member removed again, refused', async () => {
    for (const after of [[node('a', WORKER, WORKER)], []]) {
      let nodes = [node('a', MANAGER, MANAGER)];
      const removed: number[] = [];
      const raft = {
        status: () => ({ members: [] }),
        addMember: async () => {
          nodes = after;
          return { raftId: 7, members: [], removed: [] };
        },
        removeMember: async (id: number) => {
          removed.push(id);
        },
      } as unknown as Raft;
      const store = {
        get view() {
          return viewOf(nodes);
        },
      };
      const { join } = new Membership({ raft, store, ...others }).handlers;
      const peer = { role: 'manager', nodeId: 'a', organization: 'c', address: '' } as const;
      const context = { peer, signal: new AbortController().signal };
      const request = JoinRequest.create({ addr: '192.0.2.9:2377', level: oldestLevel });
      await assert.rejects(async () => join?.(request, context), { code: 'failed_precondition' });
      assert.deepEqual(removed, [7]);
    }
  });

  test('leave: another member → refused; itself → removed', async () => {
    const removed: number[] = [];
    const raft = {
      status: () => ({ members: [member(1, 'a'), member(2, 'b')] }),
      removeMember: async (id: number) => {
        removed.push(id);
      },
    } as unknown as Raft;
    const store = { view: viewOf([]) };
    const { leave } = new Membership({ raft, store, ...others }).handlers;
    const peer = { role: 'manager', nodeId: 'b', organization: 'c', address: '' } as const;
    const context = { peer, signal: new AbortController().signal };
    const request = (raftId: number) =>
      LeaveRequest.create({ node: RaftMember.create({ raftId }) });
    await assert.rejects(async () => leave?.(request(1), context), { code: 'permission_denied' });
    assert.deepEqual(removed, []);
    await leave?.(request(2), context);
    assert.deepEqual(removed, [2]);
  });
});

describe('role manager', () => {
  test('promotion → role set at once', () => {
    assert.deepEqual(planRoles([node('a', WORKER, MANAGER)], []), [
      { kind: 'set-role', nodeId: 'a', role: MANAGER },
    ]);
  });

  test('demotion → removed from the Raft group first, then role set', () => {
    const demoted = node('a', MANAGER, WORKER);
    const nodes = [demoted, node('b', MANAGER, MANAGER)];
    assert.deepEqual(planRoles(nodes, [member(1, 'a'), member(2, 'b')]), [
      { kind: 'remove-member', nodeId: 'a', raftId: 1 },
    ]);
    assert.deepEqual(planRoles(nodes, [member(2, 'b')]), [
      { kind: 'set-role', nodeId: 'a', role: WORKER },
    ]);
  });

  test('member without a node → removed, but not before the first node exists', () => {
    const wanted = [node('a', MANAGER, MANAGER)];
    assert.deepEqual(planRoles(wanted, [member(1, 'a'), member(2, 'gone')]), [
      { kind: 'remove-member', nodeId: 'gone', raftId: 2 },
    ]);
    assert.deepEqual(planRoles([], [member(1, 'a')]), []);
  });

  test('member whose node is already a worker → removed', () => {
    const nodes = [node('a', MANAGER, MANAGER), node('b', WORKER, WORKER)];
    assert.deepEqual(planRoles(nodes, [member(1, 'a'), member(2, 'b')]), [
      { kind: 'remove-member', nodeId: 'b', raftId: 2 },
    ]);
  });

  test('all roles as desired → no steps', () => {
    assert.deepEqual(planRoles([node('a', MANAGER, MANAGER), node('b', WORKER, WORKER)], []), []);
  });
});

test('join: no answer at the advertised address → refused, unless the node is a member', async () => {
  const added: string[] = [];
  const raft = {
    status: () => ({ members: [member(1, 'member')] }),
    addMember: async ({ nodeId }: { nodeId: string }) => {
      added.push(nodeId);
      return { raftId: 7, members: [], removed: [] };
    },
  } as unknown as Raft;
  const ids = ['answering', 'silent', 'member'];
  const store = { view: viewOf(ids.map((id) => node(id, MANAGER, MANAGER))) };
  const dialBack = async (address: string, nodeId: string): Promise<void> => {
    if (`${nodeId} ${address}` !== 'answering 192.0.2.9:2377')
      throw new ShoalError('unavailable', 'no route');
  };
  const { join } = new Membership({ raft, store, ...others, dialBack }).handlers;
  const ask = async (nodeId: string) => {
    const request = { addr: ':2377', level: ownLevel };
    const peer = { role: 'manager', nodeId, organization: 'c', address: '192.0.2.9' } as const;
    return join?.(request, { peer, signal: new AbortController().signal });
  };
  const message = /does not reach it at 192.0.2.9:2377.*no route/;
  await assert.rejects(ask('silent'), { code: 'failed_precondition', message });
  await ask('answering');
  await ask('member');
  assert.deepEqual(added, ['answering', 'member']);
});
