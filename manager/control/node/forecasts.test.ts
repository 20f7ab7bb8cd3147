/** What the profile `losses` of the simulator leaves out: the edge, images, and the advice. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { changeNode } from '#manager/health/problems/testing/watch';
import { setDown, setNodeState } from '#manager/nodes/dispatcher/node-writes';
import { makeNode } from '#manager/tasks/scheduler/testing/objects';
import { stackLabel } from '#model/access/roles';
import { addressMoveKey, addressMoves } from '#model/edge/floating';
import { routePortsOf } from '#model/edge/routes';
import { ownLevel } from '#model/levels/table';
import { problemRecords } from '#model/problems/open';
import { type Labels, settings } from '#model/settings/table';
import { NodeImage } from '#proto/gen/shoal';
import {
  AddressMove,
  Annotations,
  ClusterSpec,
  ContainerSpec,
  Endpoint,
  FloatingReport,
  NodeDescription,
  NodeFitness,
  NodeStatusState,
  Placement,
  PrimaryStatus,
  Problem,
  ProblemSeverity,
  Service,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import {
  addCluster,
  context,
  createFixture,
  type Fixture,
  serviceSpec,
} from '../testing/fixture.ts';

const address = '192.0.2.7';
const onLan = { [settings.edgeAddress.name]: address };
const byJob = { ...onLan, [settings.edgeAddressJob.name]: 'mover' };

/** What n1, n2 and n3 answer about the image of the service with this name. Others are pulled. */
const imageAnswers: Readonly<Record<string, readonly string[]>> = {
  built: ['imported', 'absent', 'absent'],
  copied: ['imported', 'absent', 'imported'],
  pushed: ['imported', 'pulled', 'absent'],
  doubtful: ['imported', 'silent', 'absent'],
  removed: ['absent', 'absent', 'absent'],
};

async function findImage(nodeId: string, reference: string): Promise<NodeImage> {
  const answer = imageAnswers[reference.split(':')[1] ?? '']?.[Number(nodeId[1]) - 1];
  if (answer === 'silent') throw new ShoalError('deadline_exceeded', 'no answer');
  const digest = answer === 'absent' ? '' : 'sha256:1';
  return NodeImage.create({ digest, isImported: answer === 'imported' });
}

/** Three nodes. n1 holds the address. */
async function swarm(managers: number, labels: Labels = {}): Promise<Fixture> {
  const fixture = createFixture({
    agentOf: (id) => ({
      checkTaskPorts: () => assert.fail(),
      findPrograms: () => assert.fail(),
      measureRoom: () => assert.fail(),
      tryEncryption: () => assert.fail(),
      listHostContainers: () => assert.fail(),
      findImage: ({ reference }) => findImage(id, reference),
    }),
  });
  const cluster = await addCluster(fixture.store);
  await fixture.store.update((tx) => {
    const spec = ClusterSpec.create({
      ...cluster.spec,
      annotations: Annotations.create({ labels }),
    });
    tx.update('cluster', { ...cluster, spec });
    addressMoves.put(tx, addressMoveKey, AddressMove.create({ holderId: 'n1' }));
    for (const raftId of [1, 2, 3]) {
      const node = makeNode(`n${raftId}`);
      const floating = FloatingReport.create({
        addresses: [address],
        canHold: true,
        isHolding: raftId === 1,
      });
      const description = NodeDescription.create({
        ...node.description,
        floating,
        edge: { haproxyVersion: '2.6' },
        level: ownLevel,
      });
      tx.create('node', { ...node, description });
      if (raftId <= managers)
        fixture.members.push({ nodeId: node.id, raftId, address: '', reachable: true });
    }
  });
  return fixture;
}

async function run(
  { store }: Fixture,
  id: string,
  nodeId: string,
  { isPinned = false, labels = {} as Labels } = {},
): Promise<void> {
  const placement = Placement.create({ constraints: isPinned ? [`node.id==${nodeId}`] : [] });
  const task = TaskSpec.create({
    container: ContainerSpec.create({ image: `app:${id}` }),
    placement,
  });
  const spec = serviceSpec(id, {
    annotations: Annotations.create({ name: id, labels }),
    task,
    replicated: { replicas: 1 },
  });
  const status = TaskStatus.create({ state: TaskState.RUNNING });
  await store.update((tx) => {
    tx.create('service', Service.create({ id, spec, endpoint: Endpoint.create() }));
    tx.create(
      'task',
      Task.create({
        id,
        serviceId: id,
        slot: 1,
        nodeId,
        spec: task,
        status,
        desiredState: TaskState.RUNNING,
        routePorts: routePortsOf(spec),
      }),
    );
  });
}

async function without(
  { control }: Fixture,
  node: string,
  name: string,
): Promise<string | undefined> {
  const { forecasts } = await control.getForecast({ node }, context);
  const effect = must(forecasts[0], 'there is a forecast').effects.find(
    ({ objectName }) => objectName === name,
  );
  return (
    effect && `${['continues', 'pauses', 'stops', 'unknown'][effect.outcome]}: ${effect.detail}`
  );
}

async function adviceOf({ control }: Fixture): Promise<string | undefined> {
  const status = await control.getStatus({ onlyProblems: false }, context);
  return status.advice.find(({ kind }) => kind === 'node-needed')?.cause;
}

test('forecast: the holder of the address → it moves, but a job needs the quorum and a node', async () => {
  const moves = 'pauses: moves to one of n2, n3';
  const cases: readonly (readonly [number, Labels, boolean, string])[] = [
    [1, onLan, false, moves],
    [
      3,
      { ...onLan, [settings.edgeConstraint.name]: 'node.id==n1' },
      false,
      'stops: no other node can hold it',
    ],
    [3, byJob, false, moves],
    [1, byJob, false, 'stops: its job does not run without a quorum'],
    [3, byJob, true, 'stops: its job can run on no other node'],
  ];
  for (const [managers, labels, isPinned, expected] of cases) {
    const fixture = await swarm(managers, labels);
    await run(fixture, 'mover', 'n1', { isPinned });
    assert.equal(await without(fixture, 'n1', address), expected);
    assert.equal(await without(fixture, 'n2', address), undefined);
  }
});

test('forecast: the only edge node, login service or copy of an image → stops; the store is untouched', async () => {
  const fixture = await swarm(3, { [settings.edgeConstraint.name]: 'node.id==n3' });
  await run(fixture, 'login', 'n1', {
    isPinned: true,
    labels: { 'shoal.route': 'id.example.com:80' },
  });
  await run(fixture, 'wiki', 'n2', {
    labels: { 'shoal.route': 'wiki.example.com:80', 'shoal.route.auth': 'id.example.com/check' },
  });
  for (const name of ['built', 'pulled']) await run(fixture, name, 'n1');
  const { view } = fixture.store;
  const before = [view.task.all(), view.node.all()].flat();
  assert.equal(await without(fixture, 'n3', 'routes'), 'stops: no other node serves them');
  assert.match(
    `${await without(fixture, 'n1', 'wiki')}`,
    /^stops: .*id\.example\.com\/check, which stops$/,
  );
  assert.equal(await without(fixture, 'n1', 'built'), 'stops: only n1 has its image');
  assert.match(`${await without(fixture, 'n1', 'pulled')}`, /^pauses: 1 starts on n[23]$/);
  assert.deepEqual([view.task.all(), view.node.all()].flat(), before);
});

test('advice: a needed node → named after ten minutes, or after --without any', async () => {
  const fixture = await swarm(1);
  const { control, clock } = fixture;
  const advice = (): Promise<string | undefined> => adviceOf(fixture);
  await run(fixture, 'web', 'n2');
  assert.equal(await advice(), undefined);
  await run(fixture, 'db', 'n2', { isPinned: true });
  assert.equal(await advice(), undefined);
  clock.advance(10 * 60_000);
  assert.equal(await advice(), 'has a single point of failure in n2');
  await run(fixture, 'files', 'n3', { isPinned: true });
  await control.getForecast({ node: '' }, context);
  assert.match(`${await advice()}`, / in n2, n3$/);
});

for (const [members, expected] of [
  [['n1 primary', 'n2', 'n3'], /^pauses: needs a new primary; keeps 2 of 3/],
  [['n1 primary', 'n2'], /^pauses: needs a new primary; keeps 1 of 2/],
  [['n1 primary', 'n1', 'n2 unready'], /^stops: a minority .*keeps 1 of 3/],
  [['n1', 'n2', 'n3'], /^unknown: has no primary now/],
  [['n1 primary', 'n2 unready', 'n3 unready'], /^unknown: the ready check fails in 2 /],
  [['n1', 'n2 primary', 'n3 unready'], /^unknown: the ready check fails in 1 /],
  [['n1 unready', 'n2 primary', 'n3'], /^continues/],
  [['n1', 'n2 primary', 'n2', 'n3', 'n3 unready'], /^continues/],
] as const) {
  test(`forecast: a database has the members ${members} → ${expected.source}`, async () => {
    const fixture = await swarm(3);
    const labels = { 'shoal.primary-http': ':80/primary', 'shoal.ready-http': ':80/ready' };
    const task = TaskSpec.create({
      container: ContainerSpec.create({ image: 'db', labels }),
      placement: Placement.create({ constraints: ['node.id==n1'] }),
    });
    const spec = serviceSpec('db', { task, replicated: { replicas: members.length } });
    const running = { serviceId: 'db', spec: task, desiredState: TaskState.RUNNING };
    const at = members.findIndex((member) => member.endsWith('primary'));
    const primary = PrimaryStatus.create({ taskId: `db${at}`, isVacant: at < 0 });
    await fixture.store.update((tx) => {
      tx.create(
        'service',
        Service.create({ id: 'db', spec, primary, endpoint: Endpoint.create() }),
      );
      for (const [index, member] of members.entries()) {
        const [nodeId = '', role] = member.split(' ');
        const err = role === 'unready' ? 'not ready' : '';
        const status = TaskStatus.create({ state: TaskState.RUNNING, err });
        tx.create(
          'task',
          Task.create({ ...running, id: `db${index}`, slot: index + 1, nodeId, status }),
        );
      }
    });
    assert.match((await without(fixture, 'n1', 'db')) ?? '', expected);
  });
}

test('forecast: an image without a digest → asks the nodes, and is unknown without their answer', async () => {
  for (const [name, expected] of [
    ['built', /^stops: .*only n1 has its image$/],
    ['copied', /^pauses/],
    ['pushed', /^pauses/],
    ['doubtful', /^unknown: .*its image may be missing: n2 does not answer/],
    ['removed', /^unknown: .*no node has its image/],
  ] as const) {
    const fixture = await swarm(3, { ...onLan, [settings.edgeAddressJob.name]: name });
    await run(fixture, name, 'n1');
    for (const subject of [name, address])
      assert.match(`${await without(fixture, 'n1', subject)}`, expected);
  }
});

test('forecast: a service has a problem now → unknown if that is critical and not about backups', async () => {
  const { CRITICAL, WARNING } = ProblemSeverity;
  for (const [severity, objectType, kind, expected] of [
    [CRITICAL, 'route', 'route-hangs', /^unknown: has the critical problem route-hangs now/],
    [WARNING, 'service', 'crash-loop', /^pauses/],
    [CRITICAL, 'volume', 'backup', /^pauses/],
  ] as const) {
    const fixture = await swarm(3);
    await run(fixture, 'web', 'n1');
    const problem = Problem.create({ id: 'p', serviceId: 'web', severity, objectType, kind });
    await fixture.store.update((tx) => problemRecords.put(tx, 'p', problem));
    assert.match(`${await without(fixture, 'n1', 'web')}`, expected);
  }
});

test('forecast: a service stops → those that depend on it are unknown, also through others', async () => {
  const fixture = await swarm(3);
  const after = (names: string): Labels => ({ [settings.dependsOn.name]: names });
  await run(fixture, 'db', 'n1', { isPinned: true });
  await run(fixture, 'cache', 'n1');
  await run(fixture, 'api', 'n2', { labels: after('db,web') });
  await run(fixture, 'web', 'n2', { labels: after('api') });
  await run(fixture, 'guest', 'n2', { labels: { ...after('api'), [stackLabel]: 'other' } });
  await run(fixture, 'blog', 'n2', { labels: after('cache,db:healthy:optional') });
  for (const name of ['api', 'web'])
    assert.equal(await without(fixture, 'n1', name), 'unknown: depends on db, which stops');
  assert.match(`${await without(fixture, 'n1', 'guest')}`, /on a service outside its stack,/);
  assert.equal(await without(fixture, 'n1', 'blog'), undefined);
});

test('forecast: standbys have faults → names only the fit ones, and is unknown without any', async () => {
  const fixture = await swarm(3, onLan);
  await run(fixture, 'web', 'n2', { labels: { 'shoal.route': 'a.example.com:80' } });
  const fitness = NodeFitness.create({ faults: ['closed-ports'] });
  await changeNode(fixture.store, 'n2', { fitness });
  assert.equal(await without(fixture, 'n1', address), 'pauses: moves to n3');
  await changeNode(fixture.store, 'n3', { fitness });
  for (const subject of [address, 'routes'])
    assert.match(`${await without(fixture, 'n1', subject)}`, /^unknown: .*n2 \(its firewall/);
});

test('advice: only one node has an image → checked again after a minute', async () => {
  const fixture = await swarm(3);
  await run(fixture, 'built', 'n1');
  assert.equal(await adviceOf(fixture), 'has a single point of failure in n1');
  await fixture.store.update((tx) => tx.remove('task', 'built'));
  fixture.clock.advance(60_000);
  assert.equal(await adviceOf(fixture), undefined);
});

test('advice: --without any while a node is down → the advice is the same after its return', async () => {
  const fixture = await swarm(1);
  const { control, store } = fixture;
  await run(fixture, 'db', 'n2', { isPinned: true });
  await control.getForecast({ node: '' }, context);
  await store.update((tx) => setDown(tx, 'n2'));
  await control.getForecast({ node: '' }, context);
  await store.update((tx) => setNodeState(tx, 'n2', NodeStatusState.READY, ''));
  assert.equal(await adviceOf(fixture), 'has a single point of failure in n2');
});

test('advice: given during a problem → checked again when that has ended', async () => {
  const fixture = await swarm(3);
  await run(fixture, 'db', 'n2', { isPinned: true });
  await fixture.store.update((tx) => problemRecords.put(tx, 'p', Problem.create({ id: 'p' })));
  assert.equal(await adviceOf(fixture), 'has a single point of failure in n2');
  await fixture.store.update((tx) => {
    tx.remove('task', 'db');
    problemRecords.put(tx, 'p', undefined);
  });
  assert.equal(await adviceOf(fixture), undefined);
});
