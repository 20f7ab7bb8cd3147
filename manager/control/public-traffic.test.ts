import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { judgeClearText } from '#manager/health/problems/clear-text';
import { makeNode, type NodeInit } from '#manager/tasks/scheduler/testing/objects';
import { publicTrafficOf } from '#model/network/public-traffic';
import { NodeRole, NodeStatusState, TakeoverGroup, UpdateClusterRequest } from '#proto/gen/swarm';
import { addCluster, context, createFixture, errorWith } from './testing/fixture.ts';

/** A swarm that an earlier version has made: m1 and w1 are private, and w2 is public. */
async function olderSwarm(w1: NodeInit = {}) {
  const asked: string[] = [];
  const answers: Record<string, string[] | ShoalError> = {};
  const agentOf = (id: string) => ({
    tryEncryption: async () => {
      asked.push(id);
      const answer = answers[id] ?? [];
      if (answer instanceof ShoalError) throw answer;
      return { silentNodes: answer };
    },
  });
  const { store, control } = createFixture({ agentOf: agentOf as never });
  const cluster = await addCluster(store);
  await store.update((tx) => {
    tx.update('cluster', { ...cluster, encryptsPublicTraffic: false });
    for (const [id, addr, init] of [
      ['m1', '10.0.0.1', { role: NodeRole.MANAGER }],
      ['w1', '10.0.0.2', w1],
      ['w2', '203.0.113.3', {}],
      ['engine', '203.0.113.4', { level: 0, canEncrypt: false }],
    ] as const) {
      const node = makeNode(id, { canEncrypt: true, ...init });
      tx.create('node', { ...node, status: node.status && { ...node.status, addr } });
    }
  });
  const stored = () => must(store.view.cluster.all()[0], 'it was created');
  const choose = (choice?: string) => {
    const { id, meta, spec } = stored();
    const labels: Record<string, string> =
      choice === undefined ? {} : { 'shoal.public-traffic': choice };
    const annotations = spec?.annotations && { ...spec.annotations, labels };
    const request = { clusterId: id, clusterVersion: meta?.version };
    return control.updateCluster(
      UpdateClusterRequest.create({ ...request, spec: spec && { ...spec, annotations } }),
      context,
    );
  };
  const problems = () => judgeClearText(store.view).map(({ problem }) => problem);
  return {
    store,
    control,
    asked,
    answers,
    choose,
    problems,
    traffic: () => publicTrafficOf(stored()),
  };
}

test('public traffic: an older swarm → a problem with the command, which asks each node with tunnels once', async () => {
  const { asked, choose, problems, traffic } = await olderSwarm();
  const [problem] = problems();
  assert.match(problem?.cause ?? '', /public addresses of w2 in clear text/);
  assert.equal(problem?.command, 'shoal swarm update --public-traffic encrypted');
  await choose();
  assert.deepEqual([traffic(), asked], ['undecided', []]);
  await choose('encrypted');
  await choose();
  assert.deepEqual([traffic(), asked, problems()], ['encrypted', ['m1', 'w1', 'w2'], []]);
  await assert.rejects(choose(''), errorWith('invalid_argument', 'encrypted or clear'));
});

test('public traffic: clear text is chosen → no check and no problem; the way back is checked', async () => {
  const { asked, choose, problems, traffic } = await olderSwarm();
  await choose('clear');
  assert.deepEqual([traffic(), asked, problems()], ['clear', [], []]);
  await choose('encrypted');
  assert.equal(asked.length, 3);
});

for (const [situation, init, message] of [
  ['has no WireGuard', { canEncrypt: false }, 'node w1 has no WireGuard'],
  ['is down', { state: NodeStatusState.DOWN }, 'node w1 is down'],
] as const) {
  test(`public traffic: a node ${situation} → encryption is refused`, async () => {
    const { asked, choose, traffic } = await olderSwarm(init);
    await assert.rejects(choose('encrypted'), errorWith('failed_precondition', message));
    assert.deepEqual([traffic(), asked], ['undecided', []]);
  });
}

test('public traffic: a machine has joined again → its former entry is no obstacle', async () => {
  const { store, choose, traffic } = await olderSwarm({ state: NodeStatusState.DOWN });
  const again = makeNode('w1', { canEncrypt: true, addr: '10.0.0.2' });
  await store.update((tx) => tx.create('node', { ...again, id: 'again' }));
  await choose('encrypted');
  assert.equal(traffic(), 'encrypted');
});

test('public traffic: a path is closed, or a node does not answer → refused, with the nodes', async () => {
  const { answers, choose, traffic } = await olderSwarm();
  answers.w2 = ['w1', 'm1'];
  const closed = 'node w2 does not reach m1, w1 through WireGuard: open UDP port 51821';
  await assert.rejects(choose('encrypted'), errorWith('failed_precondition', closed));
  answers.w2 = new ShoalError('deadline_exceeded', 'no answer');
  const unknown = 'node w2 could not try WireGuard: no answer';
  await assert.rejects(choose('encrypted'), errorWith('failed_precondition', unknown));
  assert.equal(traffic(), 'undecided');
});

test('public traffic: a path is closed in a takeover → no group begins to leave Docker', async () => {
  const { control, answers, choose } = await olderSwarm();
  await choose('encrypted');
  answers.w2 = ['m1'];
  const group = TakeoverGroup.create({ name: 'shop', phase: 'leaving-docker' });
  await assert.rejects(
    control.saveTakeoverGroup({ group }, context),
    errorWith('failed_precondition', 'on public addresses: node w2 does not reach m1'),
  );
});
