import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { seededRandom } from '#lib/random';
import { adviceOf } from '#manager/health/problems/advice';
import { judgeFloating } from '#manager/health/problems/floating';
import { changeNode } from '#manager/health/problems/testing/watch';
import { doubtMs } from '#manager/traffic/edge/floating/decide';
import { AddressMover } from '#manager/traffic/edge/floating/mover';
import { floatingOf, floatingRowOf } from '#model/edge/floating';
import { ownLevel } from '#model/levels/table';
import {
  Annotations,
  CreateServiceRequest,
  EndpointSpec,
  FloatingReport,
  NodeDescription,
  NodeFitness,
  NodeRole,
  NodeStatus,
  NodeStatusState,
  PortConfig,
  PortConfigPublishMode,
  Task,
  TaskState,
  TaskStatus,
  UpdateClusterRequest,
} from '#proto/gen/swarm';
import { floatingStatusOf } from './floating.ts';
import { planOneOffTask } from './one-off.ts';
import { addCluster, addNode, context, createFixture, serviceSpec } from './testing/fixture.ts';

const { READY, DOWN, UNKNOWN } = NodeStatusState;
const address = '192.0.2.100';

class Swarm {
  readonly fixture = createFixture();
  readonly store = this.fixture.store;
  readonly #mover = new AddressMover({ ...this.fixture, random: seededRandom(1), planOneOffTask });

  static async with(job = ''): Promise<Swarm> {
    const swarm = new Swarm();
    await addCluster(swarm.store);
    for (const id of ['1', '2', '3']) {
      await addNode(swarm.fixture, id, NodeRole.MANAGER);
      await swarm.report(id, {});
    }
    const request = CreateServiceRequest.create({ spec: serviceSpec('move-ip') });
    await swarm.fixture.control.createService(request, context);
    await swarm.set('address', address);
    await swarm.set('address-job', job);
    return swarm;
  }

  async set(name: string, value: string): Promise<void> {
    const { id, meta, spec } = must(this.store.view.cluster.all()[0], 'there is a cluster');
    const annotations = Annotations.create({
      name: 'default',
      labels: { [`shoal.edge.${name}`]: value },
    });
    const request = {
      clusterId: id,
      clusterVersion: meta?.version,
      spec: spec && { ...spec, annotations },
    };
    await this.fixture.control.updateCluster(UpdateClusterRequest.create(request), context);
  }

  /** Without `fields`, the node has not applied the setting. */
  async report(
    id: string,
    fields?: Partial<FloatingReport>,
    state: NodeStatusState = READY,
  ): Promise<void> {
    const description = NodeDescription.create({
      hostname: `m${id}`,
      edge: { haproxyVersion: '2.6' },
      level: ownLevel,
      floating: fields && FloatingReport.create({ addresses: [address], canHold: true, ...fields }),
    });
    const status = NodeStatus.create({ state, addr: `192.0.2.${id}` });
    await this.store.update((tx) =>
      tx.update('node', {
        ...must(tx.node.get(id), 'it exists'),
        number: Number(id),
        description,
        status,
      }),
    );
  }

  symptoms(): string[] {
    return judgeFloating(this.store.view).map(({ problem }) =>
      `${problem?.kind} ${problem?.rootId}`.trim(),
    );
  }

  /** Returns the target of the job that is then under way. */
  async jobAfter(ms = 0): Promise<string | undefined> {
    for (const delayMs of [0, 0, ms]) {
      this.fixture.clock.advance(delayMs);
      await this.store.update((tx) => this.#mover.fill(tx));
    }
    return this.#run()?.spec?.container?.env[1]?.replace('SHOAL_NODE=', '');
  }

  async setRun(state: TaskState, nodeId = '3'): Promise<void> {
    const task = {
      ...must(this.#run(), 'a job runs'),
      nodeId,
      status: TaskStatus.create({ state }),
    };
    await this.store.update((tx) => tx.update('task', task));
  }

  #run(): Task | undefined {
    return this.store.view.task
      .all()
      .find(({ desiredState }) => desiredState === TaskState.RUNNING);
  }
}

test('floating address: bad settings → refused with the reason', async () => {
  const swarm = await Swarm.with();
  const nine = Array.from({ length: 9 }, (_, at) => `192.0.2.1${at}`).join();
  const cases = [
    ['address', '192.0.2.9/24', /without a prefix length/],
    ['address', 'fe80::1', /clients cannot reach/],
    ['address', nine, /8 are allowed/],
    ['address', '192.0.2.2', /belongs to node m2/],
    ['address', '10.240.0.9', /containers get/],
    ['router-id', '256', /from 1 to 255/],
    ['address-job', 'other', /create it first/],
  ] as const;
  for (const [name, value, reason] of cases) await assert.rejects(swarm.set(name, value), reason);
});

test('floating address: a node reports a source that is no address → its peers do not get it', async () => {
  const swarm = await Swarm.with();
  await swarm.report('1', { source: '192.0.2.1\n}' });
  const { node, cluster } = swarm.store.view;
  assert.equal(floatingRowOf(must(node.get('1'), 'it exists'), cluster.all()[0])?.source, '');
});

test('floating address: a lost daemon or machine → one holder and no symptom; two ready holders → one', async () => {
  const swarm = await Swarm.with();
  const seen = (): unknown => [
    floatingOf(swarm.store.view)?.holders.map(({ id }) => id),
    swarm.symptoms(),
  ];
  await swarm.report('1', { isHolding: true }, DOWN);
  assert.deepEqual(seen(), [['1'], []]);
  await swarm.report('2', { isHolding: true });
  assert.deepEqual(seen(), [['2'], []]);
  await swarm.report('3', { isHolding: true });
  assert.deepEqual(swarm.symptoms(), ['address-split']);
  await swarm.report('2', { canHold: false, problem: 'another LAN', isOutside: true });
  await swarm.report('3', { canHold: false, problem: 'no keepalived' });
  assert.deepEqual(swarm.symptoms(), ['address-unheld node/1', 'address-node address/holder']);
});

test('floating address: a firewall closes the ports of a node, or VRRP → a symptom of that node', async () => {
  const swarm = await Swarm.with();
  await swarm.report('1', { isHolding: true });
  for (const [fields, expected] of [
    [
      { faults: ['closed-ports'], ports: [80, 443] },
      /^address-firewall m2 .* closes port 80 and 443$/,
    ],
    [{ standsAside: true }, /^address-split m2 VRRP .* m1 does not reach m2/],
    [{ faults: ['cut-off'] }, /^$/],
  ] as const) {
    await changeNode(swarm.store, '2', { fitness: NodeFitness.create(fields) });
    const found = judgeFloating(swarm.store.view).flatMap(({ problem }) => problem ?? []);
    assert.match(found.map((one) => `${one.kind} ${one.objectName} ${one.cause}`).join(), expected);
  }
});

test('floating address: a standby has a fault → the status says so, unless clients would not notice', async () => {
  const swarm = await Swarm.with();
  for (const [fields, expected] of [
    [{ faults: ['closed-ports'] }, 'its firewall closes port 80 or 443'],
    [{ standsAside: true }, 'VRRP does not reach it'],
    [{ faults: ['broken-link'] }, ''],
  ] as const) {
    await changeNode(swarm.store, '2', { fitness: NodeFitness.create(fields) });
    const reasons = floatingStatusOf(swarm.store.view)?.nodes.map(({ unfitness }) => unfitness);
    assert.deepEqual(reasons, ['', expected, '']);
  }
});

test('floating address: a new leader has not heard from the holder → it is unknown, not absent', async () => {
  const swarm = await Swarm.with();
  for (const [state, expected] of [
    [UNKNOWN, true],
    [READY, false],
    [DOWN, false],
  ] as const) {
    for (const id of ['1', '2', '3']) await swarm.report(id, { isHolding: id === '2' }, state);
    assert.equal(floatingStatusOf(swarm.store.view)?.isHolderUnknown, expected);
  }
});

test('floating address: a host port → advice, until each possible holder has a task', async () => {
  const swarm = await Swarm.with();
  const publishMode = PortConfigPublishMode.HOST;
  const ports = [PortConfig.create({ targetPort: 53, publishedPort: 53, publishMode })];
  const spec = { ...serviceSpec('dns'), endpoint: EndpointSpec.create({ ports }) };
  const { service } = await swarm.fixture.control.createService(
    CreateServiceRequest.create({ spec }),
    context,
  );
  for (const [id, expected] of [
    ['1', /port 53 .* no task on m2, m3:.* global mode, or .* the mesh/],
    ['2', /no task on m3:/],
    ['3', /^$/],
  ] as const) {
    const task = { id, nodeId: id, serviceId: service?.id ?? '', desiredState: TaskState.RUNNING };
    await swarm.store.update((tx) => tx.create('task', Task.create(task)));
    const found = adviceOf(swarm.store.view, 0, []).filter(
      ({ kind }) => kind === 'address-host-port',
    );
    assert.match(found.map(({ cause, remedy }) => `${cause} ${remedy}`).join(), expected);
  }
});

test('address job: the holder is unknown, unfit or down → it runs only if another node is better', async () => {
  const swarm = await Swarm.with('move-ip');
  assert.equal(await swarm.jobAfter(), 'm1');
  await swarm.setRun(TaskState.COMPLETE);
  await swarm.report('1', {}, UNKNOWN);
  assert.equal(await swarm.jobAfter(), undefined);
  for (const id of ['1', '2', '3']) await swarm.report(id, { isUnfit: true });
  assert.equal(await swarm.jobAfter(), undefined);
  await swarm.report('2', {});
  assert.equal(await swarm.jobAfter(), 'm2');
  await swarm.setRun(TaskState.COMPLETE);
  await swarm.report('2', {}, DOWN);
  assert.equal(await swarm.jobAfter(), 'm1');
  assert.deepEqual(swarm.symptoms(), ['address-unheld node/2']);
});

test('address job: it fails → repeated after growing pauses, then for another node', async () => {
  const swarm = await Swarm.with('move-ip');
  const targets = [await swarm.jobAfter()];
  for (const pauseMs of [2_000, 4_000, 8_000]) {
    await swarm.setRun(TaskState.FAILED);
    assert.equal(await swarm.jobAfter(pauseMs - 1), undefined);
    targets.push(await swarm.jobAfter(1));
  }
  assert.deepEqual(targets, ['m1', 'm1', 'm1', 'm2']);
  assert.deepEqual(swarm.symptoms(), ['address-unheld address/job', 'address-job']);
});

test('address job: its node is lost → repeated, and once more when the lost run must have ended', async () => {
  const swarm = await Swarm.with('move-ip');
  await swarm.jobAfter();
  await swarm.setRun(TaskState.RUNNING, '1');
  await swarm.report('1', {}, DOWN);
  assert.equal(await swarm.jobAfter(2_000), 'm2');
  await swarm.setRun(TaskState.COMPLETE);
  assert.equal(await swarm.jobAfter(doubtMs - 1), undefined);
  assert.equal(await swarm.jobAfter(1), 'm2');
  await swarm.setRun(TaskState.COMPLETE);
  assert.equal(await swarm.jobAfter(doubtMs), undefined);
});

test('address job: the lost run returns after the repetition → the job runs again when that has ended', async () => {
  const swarm = await Swarm.with('move-ip');
  await swarm.jobAfter();
  await swarm.setRun(TaskState.RUNNING, '1');
  const [lost] = swarm.store.view.task.where('node', '1');
  await swarm.report('1', {}, DOWN);
  for (const pauseMs of [2_000, doubtMs]) {
    assert.equal(await swarm.jobAfter(pauseMs), 'm2');
    await swarm.setRun(TaskState.COMPLETE);
  }
  await swarm.report('1', {});
  assert.equal(await swarm.jobAfter(doubtMs), undefined);
  await swarm.store.update((tx) => tx.remove('task', lost?.id ?? ''));
  assert.equal(await swarm.jobAfter(), 'm2');
  await swarm.setRun(TaskState.COMPLETE);
  assert.equal(await swarm.jobAfter(doubtMs), undefined);
});
