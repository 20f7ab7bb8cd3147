import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { nullLogger } from '#lib/log';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { sentenceOf } from '#model/reasons/sentences';
import { settings } from '#model/settings/table';
import {
  Annotations,
  Cluster,
  ClusterSpec,
  ContainerSpec,
  GenericResource,
  type Node,
  NodeDescription,
  NodeGpus,
  type Task,
  TaskSpec,
  TaskState,
} from '#proto/gen/swarm';
import { planSchedule } from './plan.ts';
import { Scheduler } from './scheduler.ts';
import { makeNode, makeSet, makeTask, type TaskInit } from './testing/objects.ts';

const prefix = 'nvidia.com/gpu=';
const amount = (value: number, kind = 'GPU') =>
  GenericResource.create({ discreteResourceSpec: { kind, value } });
const named = (value: string) =>
  GenericResource.create({ namedResourceSpec: { kind: 'GPU', value } });

/** Without `count`, the node does not tell its cards. */
function nodeWith(
  id: string,
  count?: number,
  generic: GenericResource[] = [],
  hasHook = false,
): Node {
  const node = makeNode(id, { generic });
  const cards = Array.from({ length: count ?? 0 }, (_, at) => ({
    name: `${prefix}GPU-${at}f`,
    aliases: [`${prefix}${at}`],
  }));
  const gpus = count === undefined ? undefined : NodeGpus.create({ cards, hasHook });
  return { ...node, description: NodeDescription.create({ ...node.description, gpus }) };
}

function asking(slot: number, gpus: string, init: TaskInit = {}, label = settings.gpus.name): Task {
  const task = makeTask(`${init.serviceId ?? 'web'}.${slot}`, init);
  const container = ContainerSpec.create({ labels: gpus === '' ? {} : { [label]: gpus } });
  return { ...task, slot, spec: TaskSpec.create({ ...task.spec, container }) };
}

const running = (slot: number, gpus: string, serviceId: string, ...cards: string[]): Task => ({
  ...asking(slot, gpus, { serviceId, nodeId: 'a', state: TaskState.RUNNING }),
  assignedGpus: cards.map((card) => prefix + card),
});

/** For each task: its node and cards, or why it waits. */
function plan(nodes: readonly Node[], pending: readonly Task[], others: Task[] = []): string[] {
  return planSchedule(pending, makeSet(nodes, others), 0, undefined, ['devices']).map((one) =>
    one.kind === 'assign'
      ? [one.nodeId, ...one.gpus].join(' ').replaceAll(prefix, '')
      : sentenceOf(one.reason),
  );
}

test('GPUs: any kind of request → the node that has them, though it is the busiest', () => {
  const nodes = [nodeWith('plain', 0), nodeWith('a', 1)];
  const load = [running(1, '', 'load')];
  const device = asking(1, `${prefix}0`, {}, settings.devices.name);
  for (const task of [asking(1, 'all'), asking(1, 'device=GPU-0f'), device])
    assert.deepEqual(plan(nodes, [task], load), ['a']);
  assert.deepEqual(plan(nodes, [asking(1, 'driver=nvidia,count=1')], load), ['a GPU-0f']);
});

test('GPUs: no node has them → the task waits, and says what each lacks', () => {
  const nodes = [nodeWith('plain', 0), nodeWith('a', 1)];
  const why = (gpus: string): string => plan(nodes, [asking(1, gpus)]).join();
  assert.match(why('2'), /GPUs not available on 2 nodes: no GPU \(1\), only 1 of 2 GPUs \(1\)/);
  assert.match(why('device=3'), /no device nvidia.com\/gpu=3/);
  assert.match(why('driver=amd'), /on 2 nodes: no amd GPU/);
});

test('GPUs: an older node, or one with only the hook → it may have them', () => {
  for (const node of [nodeWith('a'), nodeWith('a', 0, [], true)])
    assert.deepEqual(plan([nodeWith('plain', 0), node], [asking(1, '2')]), ['a']);
});

test('GPUs: three replicas and two cards → two differ, and the third shares', () => {
  const replicas = [1, 2, 3].map((slot) => asking(slot, '1'));
  assert.deepEqual(plan([nodeWith('a', 2)], replicas), ['a GPU-0f', 'a GPU-1f', 'a GPU-0f']);
  const others = [1, 2].map((slot) => running(slot, '1', 'other', 'GPU-0f'));
  assert.deepEqual(plan([nodeWith('a', 2)], replicas.slice(0, 2), others), [
    'a GPU-1f',
    'a GPU-0f',
  ]);
});

test('GPUs: running tasks, also from before an upgrade → their cards count, except those of the slot', () => {
  for (const first of [running(1, '1', 'web'), running(1, 'device=0', 'other')])
    assert.deepEqual(plan([nodeWith('a', 2)], [asking(2, '1')], [first]), ['a GPU-1f']);
  const both = [running(1, '1', 'web', 'GPU-0f'), running(2, '1', 'web', 'GPU-1f')];
  assert.deepEqual(plan([nodeWith('a', 2)], [{ ...asking(2, '1'), id: 'new' }], both), [
    'a GPU-1f',
  ]);
});

test('GPUs: reservations → each gives its card, and the third task waits', () => {
  const offers = [[amount(2)], [named('GPU-0f'), named('GPU-1')], [named('x'), named('y')]];
  for (const generic of offers) {
    for (const gpus of ['', '1']) {
      const reserve = { generic: [amount(1)] };
      const replicas = [1, 2, 3].map((slot) => asking(slot, gpus, { reserve }));
      const [first, second, third] = plan([nodeWith('a', 2, generic)], replicas);
      assert.deepEqual([first, second], ['a GPU-0f', 'a GPU-1f']);
      assert.match(third ?? '', /insufficient resources/);
    }
  }
});

test('GPUs: a reservation of a named card, or of something else → that card, or none', () => {
  const node = nodeWith('a', 2, [named('GPU-1f'), amount(9, 'gpu_memory')]);
  const reserving = (one: GenericResource) => [asking(1, '', { reserve: { generic: [one] } })];
  assert.deepEqual(plan([node], reserving(amount(1))), ['a GPU-1f']);
  assert.deepEqual(plan([node], reserving(amount(2, 'gpu_memory'))), ['a']);
});

test('GPUs: any number of cards and replicas → each gets its count, and the cards are used evenly', async () => {
  const size = fc.integer({ min: 1, max: 8 });
  const property = fc.property(size, size, size, (spare, count, replicas) => {
    const cards = count + spare - 1;
    const tasks = Array.from({ length: replicas }, (_, at) => asking(at + 1, String(count)));
    const given = plan([nodeWith('a', cards)], tasks).map((line) => line.split(' ').slice(1));
    assert.ok(given.every((names) => new Set(names).size === count));
    const uses = Array.from(
      { length: cards },
      (_, at) => given.filter((names) => names.includes(`GPU-${at}f`)).length,
    );
    assert.ok(Math.max(...uses) - Math.min(...uses) <= 1);
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

/** Has a new leader assign each task, and returns the stored cards of all. */
async function assignInTurn(allowed: string, tasks: readonly Task[]): Promise<string[]> {
  const clock = new FakeClock();
  const store = createTestStore(clock);
  const annotations = Annotations.create({ labels: { [settings.allow.name]: allowed } });
  await store.update((tx) => {
    tx.create('cluster', Cluster.create({ id: 'c', spec: ClusterSpec.create({ annotations }) }));
    tx.create('node', nodeWith('a', 2, [amount(2)]));
  });
  for (const task of tasks) {
    const scheduler = new Scheduler({ store, clock, log: nullLogger });
    scheduler.start();
    await store.update((tx) => tx.create('task', task));
    await settle();
    await scheduler.stop();
  }
  return tasks.map(({ id }) => store.view.task.get(id)?.assignedGpus.join() ?? 'gone');
}

test('GPUs: a new leader → the tasks keep their cards, and it counts them', async () => {
  const cards = await assignInTurn(
    'devices',
    [1, 2, 3, 4].map((slot) => asking(slot, '1')),
  );
  assert.deepEqual(
    cards,
    [0, 1, 0, 1].map((at) => `${prefix}GPU-${at}f`),
  );
});

test('GPUs: only a reservation → the device only if the policy allows devices', async () => {
  const tasks = [asking(1, '', { reserve: { generic: [amount(1)] } })];
  assert.deepEqual(await assignInTurn('devices', tasks), [`${prefix}GPU-0f`]);
  assert.deepEqual(await assignInTurn('', tasks), ['']);
});
