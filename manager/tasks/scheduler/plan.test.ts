import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { sentenceOf } from '#model/reasons/sentences';
import {
  ContainerSpec,
  Driver,
  GenericResource,
  Mount,
  MountType,
  MountVolumeOptions,
  NodeCondition,
  NodeDescription,
  NodeRole,
  NodeSpecAvailability,
  NodeStatusState,
  Platform,
  ResourceRequirements,
  type Task,
  TaskSpec,
  TaskState,
} from '#proto/gen/swarm';
import type { Decision } from './decision.ts';
import type { NodeSet } from './node-set.ts';
import { planSchedule } from './plan.ts';
import { makeNode, makeSet, makeTask, type NodeInit, type TaskInit } from './testing/objects.ts';

function tasks(count: number, init: TaskInit = {}): Task[] {
  return Array.from({ length: count }, (_, i) => makeTask(`t${i}`, init));
}

function perNode(decisions: readonly Decision[]): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const decision of decisions) {
    const key = decision.kind === 'assign' ? decision.nodeId : sentenceOf(decision.reason);
    counts[key] = (counts[key] ?? 0) + 1;
  }
  return counts;
}

function plan(pending: readonly Task[], nodes: NodeSet): Record<string, number> {
  return perNode(planSchedule(pending, nodes, 0));
}

describe('schedule', () => {
  test('spread: ten tasks on three nodes → 4, 3, 3', () => {
    const set = makeSet(['a', 'b', 'c'].map((id) => makeNode(id)));
    assert.deepEqual(Object.values(plan(tasks(10), set)).sort(), [3, 3, 4]);
  });

  test('spread: a node has a task of the service → the other node gets the next one', () => {
    const set = makeSet(
      [makeNode('a'), makeNode('b')],
      [makeTask('x', { nodeId: 'a', state: TaskState.RUNNING })],
    );
    assert.deepEqual(plan(tasks(1), set), { b: 1 });
  });

  test('spread: same number of tasks of the service → the less loaded node', () => {
    const other = { serviceId: 'db', state: TaskState.RUNNING };
    const set = makeSet(
      [makeNode('a'), makeNode('b')],
      [makeTask('x', { ...other, nodeId: 'a' }), makeTask('y', { ...other, nodeId: 'a' })],
    );
    assert.deepEqual(plan(tasks(1), set), { b: 1 });
  });

  test('encrypted network → only nodes that can encrypt; if there are none, explained', () => {
    const able = makeNode('c', { canEncrypt: true });
    const unable = [makeNode('a'), makeNode('b')];
    const secret = { networkOptions: { encrypted: '' } };
    assert.deepEqual(plan(tasks(3, secret), makeSet([...unable, able])), { c: 3 });
    assert.deepEqual(plan(tasks(1, secret), makeSet(unable)), {
      'no suitable node (encrypted networks not possible on 2 nodes)': 1,
    });
    assert.deepEqual(plan([makeTask('x', { ...secret, nodeId: 'a' })], makeSet(unable)), {
      'no suitable node (encrypted networks not possible on 1 node)': 1,
    });
    const plain = { networkOptions: { encrypted: 'false' } };
    assert.deepEqual(plan(tasks(2, plain), makeSet(unable)), { a: 1, b: 1 });
  });

  test('macvlan network → only nodes with macvlan; if there are none, explained', () => {
    const able = makeNode('c', { hasMacvlan: true });
    const unable = [makeNode('a'), makeNode('b', { canEncrypt: true })];
    const lan = { networkDriver: 'macvlan' };
    assert.deepEqual(plan(tasks(3, lan), makeSet([...unable, able])), { c: 3 });
    assert.deepEqual(plan(tasks(1, lan), makeSet(unable)), {
      'no suitable node (macvlan networks not possible on 2 nodes)': 1,
    });
  });

  test('node without network tables → no tasks with overlay networks or ingress ports', () => {
    const engine = makeNode('a', { level: 0 });
    const ours = makeNode('b');
    for (const init of [{ networkDriver: 'overlay' }, { meshPort: 80 }]) {
      assert.deepEqual(plan(tasks(2, init), makeSet([engine, ours])), { b: 2 });
      assert.deepEqual(plan(tasks(1, init), makeSet([engine])), {
        'no suitable node (networks of the swarm not possible on 1 node)': 1,
      });
    }
    for (const init of [{}, { hostPort: 80 }]) {
      assert.deepEqual(plan(tasks(1, init), makeSet([engine])), { a: 1 });
    }
  });

  test('tasks of one revision, of which one has taken over later settings → each by its own', () => {
    const nowhere = { constraints: ['node.id==none'] };
    const mixed = [makeTask('old', { placement: nowhere }), makeTask('adopted')];
    assert.equal(plan(mixed, makeSet([makeNode('a')])).a, 1);
    const ports = [
      makeTask('t1', { hostPort: 80 }),
      makeTask('t2', { hostPort: 80 }),
      makeTask('t3'),
    ];
    assert.equal(plan(ports, makeSet([makeNode('a')])).a, 2);
  });

  test('secrets as variables, an HTTP check → only nodes that have them; or else explained', () => {
    const cases = [
      [{ 'shoal.secret-env': 'A=b' }, 'secrets as variables'],
      [{ 'shoal.health-http': ':80' }, 'HTTP health checks'],
      [{ 'shoal.primary-cmd': 'true' }, 'primary checks'],
    ] as const;
    for (const [labels, feature] of cases) {
      const old = makeNode('a', { level: 0 });
      const spec = TaskSpec.create({ container: ContainerSpec.create({ labels }) });
      const pending = tasks(2).map((task) => ({ ...task, spec }));
      assert.deepEqual(plan(pending, makeSet([old, makeNode('b')])), { b: 2 });
      assert.deepEqual(plan(pending, makeSet([old])), {
        [`no suitable node (${feature} need shoald on 1 node)`]: 2,
      });
    }
  });

  test('an image that needs a signature → not on Docker Engines; other images → anywhere', () => {
    const old = makeNode('a', { level: 0 });
    const planOn = (image: string, ...nodes: (typeof old)[]): Record<string, number> => {
      const set = makeSet(nodes);
      set.swarm.signatureRules = new Map([['r.test/shop', ['key']]]);
      const spec = TaskSpec.create({ container: ContainerSpec.create({ image }) });
      return plan(
        tasks(2).map((task) => ({ ...task, spec })),
        set,
      );
    };
    assert.deepEqual(planOn('r.test/shop/web', old, makeNode('b')), { b: 2 });
    assert.deepEqual(planOn('r.test/blog', old), { a: 2 });
    assert.deepEqual(planOn('r.test/shop/web', old), {
      'no suitable node (signed images need shoald on 1 node)': 2,
    });
  });

  test('mount of an image → only nodes that can mount it; if there are none, explained', () => {
    const [old, able] = [makeNode('a', { level: 0 }), makeNode('b')];
    const mounts = [Mount.create({ type: MountType.IMAGE, source: 'web', target: '/web' })];
    const spec = TaskSpec.create({ container: ContainerSpec.create({ mounts }) });
    const pending = tasks(2).map((task) => ({ ...task, spec }));
    assert.deepEqual(plan(pending, makeSet([old, able])), { b: 2 });
    assert.deepEqual(plan(pending.slice(0, 1), makeSet([old])), {
      'no suitable node (mounts of type image not possible on 1 node)': 1,
    });
  });

  test('routes → only nodes that know them; if there are none, explained', () => {
    const [old, able] = [makeNode('a', { level: 0 }), makeNode('b')];
    const routed = tasks(2).map((task) => ({ ...task, routePorts: { 'a.test': 80 } }));
    assert.deepEqual(plan(routed, makeSet([old, able])), { b: 2 });
    assert.deepEqual(plan([makeTask('plain'), ...routed], makeSet([old])), {
      a: 1,
      'no suitable node (routes need shoald on 1 node)': 2,
    });
  });

  test('swappiness → only nodes that know it; if there are none, explained', () => {
    const resources = ResourceRequirements.create({ memorySwappiness: { value: 0 } });
    const pending = tasks(2).map((task) => ({ ...task, spec: TaskSpec.create({ resources }) }));
    const old = makeNode('a', { level: 0 });
    assert.deepEqual(plan(pending, makeSet([old, makeNode('b')])), { b: 2 });
    assert.deepEqual(plan(pending, makeSet([old])), {
      'no suitable node (swap settings need a newer Docker on 1 node)': 2,
    });
  });

  const unusable: [string, NodeInit][] = [
    ['drained', { availability: NodeSpecAvailability.DRAIN }],
    ['paused', { availability: NodeSpecAvailability.PAUSE }],
    ['down', { state: NodeStatusState.DOWN }],
    ['unknown after a leader change', { state: NodeStatusState.UNKNOWN }],
    ['disconnected', { state: NodeStatusState.DISCONNECTED }],
  ];
  for (const [name, init] of unusable) {
    test(`ready: node ${name} → no tasks`, () => {
      const set = makeSet([makeNode('a', init)]);
      const why = ['drained', 'paused', 'down'].find((word) => word === name) ?? 'not ready';
      const reason = `no suitable node (1 node not available for new tasks: ${why})`;
      assert.deepEqual(plan(tasks(2), set), { [reason]: 2 });
    });
  }

  test('resources: the node is full → the remaining task is explained', () => {
    const set = makeSet([makeNode('a', { nanoCpus: 2e9 })]);
    const reason = 'no suitable node (insufficient resources on 1 node: 1 CPU)';
    assert.deepEqual(plan(tasks(3, { reserve: { nanoCpus: 1e9 } }), set), { a: 2, [reason]: 1 });
  });

  test('resources: a task has ended → its reservation is free', () => {
    const reserve = { memoryBytes: 8e9 };
    const ended = makeTask('x', { nodeId: 'a', state: TaskState.FAILED, reserve });
    assert.deepEqual(plan(tasks(1, { reserve }), makeSet([makeNode('a')], [ended])), { a: 1 });
  });

  test('generic resources: named ones → each assigned to one task', () => {
    const named = (value: string) =>
      GenericResource.create({ namedResourceSpec: { kind: 'gpu', value } });
    const wanted = GenericResource.create({ discreteResourceSpec: { kind: 'gpu', value: 1 } });
    const set = makeSet([makeNode('a', { generic: [named('g1'), named('g2')] })]);
    const decisions = planSchedule(tasks(3, { reserve: { generic: [wanted] } }), set, 0);
    const given = decisions.flatMap((d) =>
      d.kind === 'assign' ? d.generic.map((g) => g.namedResourceSpec?.value) : ['none'],
    );
    assert.deepEqual(given, ['g1', 'g2', 'none']);
  });

  test('generic resources: requested by name → only on the node that has it, only once', () => {
    const named = (value: string) =>
      GenericResource.create({ namedResourceSpec: { kind: 'gpu', value } });
    const set = makeSet([
      makeNode('a', { generic: [named('g1')] }),
      makeNode('b', { generic: [named('g2'), named('g3')] }),
    ]);
    const reserve = { generic: [named('g3')] };
    const decisions = planSchedule(tasks(2, { reserve }), set, 0);
    const [given, refused] = decisions;
    assert.deepEqual(given?.kind === 'assign' && [given.nodeId, given.generic], [
      'b',
      [named('g3')],
    ]);
    assert.match(refused?.kind === 'explain' ? sentenceOf(refused.reason) : '', /gpu=g3/);
  });

  test('constraints: some nodes match → only those; none match → explained', () => {
    const set = makeSet([makeNode('a'), makeNode('m', { role: NodeRole.MANAGER })]);
    const placement = { constraints: ['node.role==manager'] };
    assert.deepEqual(plan(tasks(2, { placement }), set), { m: 2 });
    const nowhere = { constraints: ['node.labels.disk==ssd'] };
    const reason =
      'no suitable node (scheduling constraints not satisfied on 2 nodes: node.labels.disk==ssd)';
    assert.deepEqual(plan(tasks(1, { placement: nowhere }), set), { [reason]: 1 });
  });

  test('constraints: nodes fail different ones → all named, the most frequent first', () => {
    const nodes = ['a', 'b', 'c'].map((id) =>
      makeNode(id, { labels: id === 'a' ? { x: '1' } : {} }),
    );
    const placement = { constraints: ['node.labels.x==1', 'node.labels.y==1'] };
    const details = 'node.labels.x==1 (2), node.labels.y==1 (1)';
    const reason = `no suitable node (scheduling constraints not satisfied on 3 nodes: ${details})`;
    assert.deepEqual(plan(tasks(1, { placement }), makeSet(nodes)), { [reason]: 1 });
  });

  test('platform: the image is for another architecture → explained', () => {
    const placement = { platforms: [Platform.create({ architecture: 'arm64', os: 'linux' })] };
    const reason = 'no suitable node (unsupported platform on 1 node: linux/amd64)';
    assert.deepEqual(plan(tasks(1, { placement }), makeSet([makeNode('a')])), { [reason]: 1 });
  });

  test('condition: a node with a full disk → gets no task, and the reason names the disk', () => {
    const conditions = [NodeCondition.create({ summary: 'disk full: /data', refusesTasks: true })];
    const full = { ...makeNode('a'), description: NodeDescription.create({ conditions }) };
    const reason = 'no suitable node (no new tasks on 1 node: disk full: /data)';
    assert.deepEqual(plan([makeTask('t')], makeSet([full])), { [reason]: 1 });
    assert.deepEqual(plan([makeTask('t'), makeTask('u')], makeSet([full, makeNode('b')])), {
      b: 2,
    });
  });

  test('plugin: the node lacks the log or volume driver → explained', () => {
    const set = makeSet([makeNode('a', { hasLogDrivers: true })]);
    const reason = (what: string): string =>
      `no suitable node (missing plugin on 1 node: ${what} driver fluentd)`;
    const driver = Driver.create({ name: 'fluentd' });
    const task = makeTask('t');
    assert.deepEqual(plan([{ ...task, logDriver: driver }], set), { [reason('log')]: 1 });
    const volumeOptions = MountVolumeOptions.create({ driverConfig: driver });
    const mounts = [Mount.create({ type: MountType.VOLUME, volumeOptions })];
    const spec = TaskSpec.create({ container: ContainerSpec.create({ mounts }) });
    assert.deepEqual(plan([{ ...task, spec }], set), { [reason('volume')]: 1 });
    const logDriver = Driver.create({ name: 'syslog' });
    assert.deepEqual(plan([{ ...task, logDriver }], set), { a: 1 });
  });

  test('host port: more tasks than nodes → one task per node', () => {
    const set = makeSet([makeNode('a'), makeNode('b')]);
    const reason = 'no suitable node (host-mode port already in use on 2 nodes: 8080)';
    assert.deepEqual(plan(tasks(3, { hostPort: 8080 }), set), { a: 1, b: 1, [reason]: 1 });
  });

  test('max replicas: the limit is reached on the node → explained', () => {
    const set = makeSet([makeNode('a')]);
    const reason = 'no suitable node (max replicas per node limit exceed)';
    assert.deepEqual(plan(tasks(3, { placement: { maxReplicas: 2 } }), set), { a: 2, [reason]: 1 });
  });

  test('failures: a revision failed five times on a node → other nodes first', () => {
    const set = makeSet([makeNode('a'), makeNode('b')]);
    for (let i = 0; i < 5; i++) set.get('a')?.recordFailure('web@1', 0);
    assert.deepEqual(plan(tasks(3), set), { b: 3 });
  });

  test('preassigned: its node is drained → explained, even if other nodes are free', () => {
    const set = makeSet([
      makeNode('a', { availability: NodeSpecAvailability.DRAIN }),
      makeNode('b'),
    ]);
    const task = makeTask('g', { nodeId: 'a' });
    set.setTask(task);
    const reason = 'no suitable node (1 node not available for new tasks: drained)';
    assert.deepEqual(plan([task], set), { [reason]: 1 });
  });

  test('preassigned: it needs a host port → no conflict with itself', () => {
    const set = makeSet([makeNode('a')]);
    const task = makeTask('g', { nodeId: 'a', hostPort: 80 });
    set.setTask(task);
    assert.deepEqual(plan([task], set), { a: 1 });
  });

  test('preassigned: it does not fit on its node → other tasks are still placed there', () => {
    const set = makeSet([makeNode('a')]);
    const large = makeTask('g', { serviceId: 'all', nodeId: 'a', reserve: { memoryBytes: 64e9 } });
    set.setTask(large);
    const small = makeTask('t', { reserve: { memoryBytes: 1e9 } });
    const reason = 'no suitable node (insufficient resources on 1 node: 61036 MiB of memory)';
    assert.deepEqual(plan([large, small], set), { [reason]: 1, a: 1 });
  });

  test('preassigned: two tasks need the same host port of a node → the first gets it', () => {
    const set = makeSet([makeNode('a')]);
    const [first, second] = ['x', 'y'].map((serviceId) =>
      makeTask(serviceId, { serviceId, nodeId: 'a', hostPort: 80 }),
    );
    const both = [first, second].filter((task) => task !== undefined);
    for (const task of both) set.setTask(task);
    const reason = 'no suitable node (host-mode port already in use on 1 node: 80)';
    assert.deepEqual(plan(both, set), { a: 1, [reason]: 1 });
  });

  test('preference: spread over a label → evenly over its values, then over the nodes', () => {
    const nodes = ['a', 'b', 'c', 'd'].map((id) =>
      makeNode(id, { labels: { zone: id === 'a' ? 'east' : 'west' } }),
    );
    const preferences = [{ spread: { spreadDescriptor: 'node.labels.zone' } }];
    const counts = plan(tasks(6, { placement: { preferences } }), makeSet(nodes));
    assert.deepEqual(counts, { a: 3, b: 1, c: 1, d: 1 });
  });

  test('preference: one value has no suitable node → the others get all tasks', () => {
    const nodes = [
      makeNode('a', { labels: { zone: 'east' } }),
      makeNode('b', { labels: { zone: 'west' } }),
    ];
    const placement = {
      preferences: [{ spread: { spreadDescriptor: 'node.labels.zone' } }],
      constraints: ['node.id==b'],
    };
    assert.deepEqual(plan(tasks(4, { placement }), makeSet(nodes)), { b: 4 });
  });

  test('property: equal nodes → all tasks are placed, loads differ by at most one', async () => {
    const cases = fc.record({
      nodes: fc.integer({ min: 1, max: 12 }),
      rounds: fc.array(fc.integer({ min: 0, max: 30 }), { maxLength: 4 }),
    });
    await fc.assert(
      fc.property(cases, ({ nodes, rounds }) => {
        const set = makeSet(Array.from({ length: nodes }, (_, i) => makeNode(`n${i}`)));
        for (const [round, count] of rounds.entries()) {
          const pending = Array.from({ length: count }, (_, i) => makeTask(`t${round}-${i}`));
          const decisions = planSchedule(pending, set, 0);
          assert.equal(decisions.filter((d) => d.kind === 'assign').length, count);
          const loads = [...set.all()].map((info) => info.activeCount);
          assert.ok(Math.max(...loads) - Math.min(...loads) <= 1, loads.join(','));
        }
      }),
    );
  });

  test('property: any reservations → never more than the node has', async () => {
    const task = fc.record({
      nanoCpus: fc.integer({ min: 0, max: 3 }).map((n) => n * 1e9),
      memoryBytes: fc.integer({ min: 0, max: 5 }).map((n) => n * 1e9),
      serviceId: fc.constantFrom('a', 'b', 'c'),
    });
    await fc.assert(
      fc.property(fc.array(task, { maxLength: 40 }), (inits) => {
        const set = makeSet([makeNode('x'), makeNode('y', { nanoCpus: 2e9 })]);
        const pending = inits.map(({ serviceId, ...reserve }, i) => ({
          ...makeTask(`t${i}`, { serviceId, reserve }),
          specVersion: undefined,
        }));
        planSchedule(pending, set, 0);
        for (const info of set.all()) {
          const capacity = info.node.description?.resources;
          assert.ok(info.reservedNanoCpus <= (capacity?.nanoCpus ?? 0));
          assert.ok(info.reservedMemoryBytes <= (capacity?.memoryBytes ?? 0));
        }
      }),
    );
  });
});
