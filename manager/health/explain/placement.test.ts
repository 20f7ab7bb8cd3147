import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { serviceSpec } from '#manager/control/testing/fixture';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { Mirror } from '#manager/tasks/scheduler/mirror';
import { Pipeline } from '#manager/tasks/scheduler/pipeline';
import { makeNode, makeTask } from '#manager/tasks/scheduler/testing/objects';
import { ownLevel } from '#model/levels/table';
import { statusFor } from '#model/reasons/task';
import {
  Annotations,
  Cluster,
  Endpoint,
  Node,
  NodeDescription,
  NodeSpec,
  NodeSpecAvailability,
  NodeStatus,
  NodeStatusState,
  Placement,
  PortConfig,
  PortConfigPublishMode,
  ResourceRequirements,
  Resources,
  Service,
  Task,
  TaskReplacement,
  TaskSpec,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { type Diagnosis, listedMax } from './finding.ts';
import { explainPending } from './placement.ts';

const GiB = 2 ** 30;

interface Wants {
  readonly slot?: number;
  readonly gib?: number;
  readonly cpus?: number;
  readonly port?: number;
  readonly constraints?: readonly string[];
  readonly maxReplicas?: number;
  /** The task that a stop-first update replaces with this one. */
  readonly oldTaskId?: string;
}

/** A node with 2 CPUs and 4 GiB, which may run one task. */
interface Host {
  readonly zone?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly isDrained?: boolean;
  readonly runs?: Wants;
  readonly owner?: string;
}

function taskOf(serviceId: string, nodeId: string, wants: Wants): Task {
  const { gib = 0, cpus = 0, port = 0, constraints = [], maxReplicas = 0, oldTaskId } = wants;
  const reservations = Resources.create({ memoryBytes: gib * GiB, nanoCpus: cpus * 1e9 });
  const ports = [
    PortConfig.create({ publishedPort: port, publishMode: PortConfigPublishMode.HOST }),
  ];
  return Task.create({
    id: `task-${nodeId}`,
    serviceId,
    nodeId,
    slot: wants.slot ?? 0,
    serviceAnnotations: Annotations.create({ name: serviceId }),
    desiredState: TaskState.RUNNING,
    status: TaskStatus.create({ state: nodeId === '' ? TaskState.PENDING : TaskState.RUNNING }),
    endpoint: Endpoint.create({ ports }),
    replacement: oldTaskId === undefined ? undefined : TaskReplacement.create({ oldTaskId }),
    spec: TaskSpec.create({
      resources: ResourceRequirements.create({ reservations }),
      placement: Placement.create({ constraints, maxReplicas }),
    }),
  });
}

function nodeOf(id: string, { zone = '', isDrained, labels }: Host): Node {
  const resources = Resources.create({ memoryBytes: 4 * GiB, nanoCpus: 2e9 });
  const availability = isDrained ? NodeSpecAvailability.DRAIN : NodeSpecAvailability.ACTIVE;
  return Node.create({
    id,
    spec: NodeSpec.create({
      availability,
      annotations: Annotations.create({ labels: { ...labels, zone } }),
    }),
    status: NodeStatus.create({ state: NodeStatusState.READY }),
    description: NodeDescription.create({ hostname: id, resources }),
  });
}

/** Also returns whether the scheduler would place the task. */
async function explain(hosts: readonly Host[], wants: Wants): Promise<[Diagnosis, boolean]> {
  const store = createTestStore();
  await store.update((tx) => {
    for (const [index, host] of hosts.entries()) {
      const { id } = tx.create('node', nodeOf(`n${index}`, host));
      if (host.runs !== undefined) tx.create('task', taskOf(host.owner ?? 'db', id, host.runs));
    }
  });
  const task = taskOf('web', '', wants);
  const service = Service.create({ id: 'web', spec: serviceSpec('web') });
  const [explained] = await explainPending({ view: store.view, service, nowMs: 0 }, [task]);
  const nodes = [...new Mirror(store.view).nodes.all()];
  return [
    must(explained, 'one task').diagnosis,
    nodes.some((info) => new Pipeline(task).allows(info)),
  ];
}

function commandsOf({ hints = [] }: Diagnosis): string[] {
  return hints.map(({ command }) => command).filter(Boolean);
}

/** Undefined for commands that the model does not have. */
function afterCommand(command: string, hosts: Host[], wants: Wants): [Host[], Wants] | undefined {
  const [, , , flag, value = '', name] = command.split(' ');
  const onNode = (change: Host): Host[] =>
    hosts.map((host, index) => (name === `n${index}` ? { ...host, ...change } : host));
  const effects: Record<string, [Host[], Wants]> = {
    '--availability': [onNode({ isDrained: false }), wants],
    '--label-add': [onNode({ zone: value.slice('zone='.length) }), wants],
    '--label-rm': [onNode({ zone: '' }), wants],
    '--constraint-rm': [
      hosts,
      { ...wants, constraints: wants.constraints?.filter((one) => !value.includes(one)) ?? [] },
    ],
    '--reserve-cpu': [hosts, { ...wants, cpus: Number(value) }],
    '--reserve-memory': [hosts, { ...wants, gib: Number.parseInt(value, 10) / 1024 }],
  };
  return effects[flag ?? ''];
}

test('placement: any cluster → agrees with the scheduler, and each proposed command helps', async () => {
  const uses = { gib: fc.nat(4), cpus: fc.nat(2), port: fc.constantFrom(0, 0, 80) };
  const host = fc.record({
    zone: fc.constantFrom('', 'a', 'b'),
    isDrained: fc.constantFrom(false, false, true),
    runs: fc.record(uses),
    owner: fc.constantFrom('web', 'db'),
  });
  const constraints = fc.subarray(['==a', '==b', '!=b'].map((end) => `node.labels.zone${end}`));
  const wanted = fc.record({ ...uses, constraints, maxReplicas: fc.nat(1) });
  let tried = 0;
  const property = fc.property(
    fc.array(host, { minLength: 2, maxLength: 4 }),
    wanted,
    async (hosts, wants) => {
      const [diagnosis, fits] = await explain(hosts, wants);
      assert.equal(diagnosis.needsAction, !fits);
      if (diagnosis.refusals?.[0]?.onlyCount === 0) return;
      for (const command of commandsOf(diagnosis)) {
        const next = afterCommand(command, hosts, wants);
        if (next === undefined) continue;
        tried++;
        assert.ok((await explain(...next))[1], command);
      }
    },
  );
  await fc.assert(property, { numRuns: 50, seed: 1 });
  assert.ok(tried > 10, `${tried} commands`);
});

test('placement: a node fails several conditions → all are shown, with what the node has', async () => {
  const wants = { gib: 2, cpus: 3, port: 80, constraints: ['node.labels.zone==a'] };
  const [{ refusals, hints }] = await explain([{ zone: 'b', runs: { gib: 3, port: 80 } }], wants);
  assert.deepEqual(
    refusals?.map(({ reason, nodes }) => `${reason}: ${nodes[0]?.detail}`),
    [
      'needs 3 CPUs: 2 of 2 free',
      'needs 2GiB of memory: 1GiB of 4GiB free',
      'needs node.labels.zone==a: is b',
      'needs its host-mode ports: 80 is used by service db',
    ],
  );
  assert.match(hints?.[0]?.text ?? '', /No single change is enough: n0 .* 4 conditions/);
});

const addNode = 'shoal node add --help';

test('placement: the task that it replaces has the port → stop-first, if another replica serves', async () => {
  const host = { owner: 'web', runs: { port: 80 } };
  const [ofTwo] = await explain([host, host], { port: 80 });
  assert.equal(commandsOf(ofTwo)[0], 'shoal service update --update-order stop-first web');
  const [ofOne] = await explain([host], { port: 80 });
  assert.deepEqual(commandsOf(ofOne), [addNode]);
  assert.match(ofOne.hints?.[0]?.text ?? '', /may be down during each update.* stop-first$/);
});

test('placement: the update is stop-first already → does not propose that order', async () => {
  const host = { owner: 'web', runs: { maxReplicas: 1 } };
  const [diagnosis] = await explain([host, host], { maxReplicas: 1, oldTaskId: 'task-n0' });
  assert.deepEqual(commandsOf(diagnosis), [addNode]);
});

test('placement: a third replica has lost its node → no command changes the two that run', async () => {
  for (const wants of [{ maxReplicas: 1 }, { gib: 3 }, { cpus: 1.5 }]) {
    const hosts = [1, 2].map((slot) => ({ owner: 'web', runs: { ...wants, slot } }));
    const commands = commandsOf((await explain(hosts, wants))[0]);
    assert.deepEqual(
      commands.filter((one) => !one.startsWith('shoal node ps')),
      [addNode],
    );
  }
});

test('placement: a new label would drive out another service → does not propose it', async () => {
  const inZone = (end: string): Wants => ({ constraints: [`node.labels.zone${end}`] });
  for (const [needed, wanted, isProposed] of [
    ['==a', '==b', false],
    ['==a', '!=a', false],
    ['!=b', '==b', false],
    ['!=c', '==b', true],
  ] as const) {
    const [diagnosis] = await explain([{ zone: 'a', runs: inZone(needed) }], inZone(wanted));
    assert.equal(commandsOf(diagnosis).join().includes('--label-'), isProposed, needed + wanted);
  }
});

test('placement: a node is drained for its reboot → does not propose to end the drain', async () => {
  const labels = { 'shoal.reboot': 'active:0b0e7a52-5c1f-4d0e-9a3b-6f1d2c3e4a5b' };
  const [diagnosis] = await explain([{ isDrained: true, labels }], {});
  assert.deepEqual(commandsOf(diagnosis), []);
});

test('placement: many nodes → counts all and lists the closest', async () => {
  const hosts = Array.from({ length: 50 }, (_, index) => ({ runs: { gib: index === 42 ? 1 : 3 } }));
  const [{ refusals: [first] = [] }] = await explain(hosts, { gib: 4 });
  assert.deepEqual(
    [first?.nodeCount, first?.nodes.length, first?.nodes[0]?.id],
    [50, listedMax, 'n42'],
  );
});

test('placement: only the old task is in the way → the first remedy is stop-first', async () => {
  const status = TaskStatus.create({
    state: TaskState.PENDING,
    ...statusFor({ code: 'no-node', oldTask: 'in-the-way' }),
  });
  const service = Service.create({ id: 'web', spec: serviceSpec('web') });
  const scope = { view: createTestStore().view, service, nowMs: 0 };
  const [explained] = await explainPending(scope, [{ ...taskOf('web', '', {}), status }]);
  assert.equal(
    explained?.diagnosis.hints?.[0]?.command,
    'shoal service update --update-order stop-first web',
  );
});

test('placement: the only fitting node has no WireGuard for its public paths → says so', async () => {
  const store = createTestStore();
  await store.update((tx) => {
    tx.create('cluster', Cluster.create({ id: 'c', encryptsPublicTraffic: true }));
    for (const id of ['m1', 'w1']) {
      const init = { level: ownLevel, addr: '203.0.113.1', canEncrypt: id === 'm1' };
      tx.create('node', makeNode(id, init));
    }
  });
  const service = Service.create({ id: 'web', spec: serviceSpec('web') });
  const task = makeTask('t', { meshPort: 80, nodeId: 'w1' });
  const [explained] = await explainPending({ view: store.view, service, nowMs: 0 }, [task]);
  const { refusals, hints } = must(explained, 'one task').diagnosis;
  assert.deepEqual(
    refusals?.map(({ condition }) => condition),
    ['public-paths'],
  );
  assert.match(hints?.[0]?.text ?? '', /^Node w1 has no WireGuard: "shoal doctor" there/);
});
