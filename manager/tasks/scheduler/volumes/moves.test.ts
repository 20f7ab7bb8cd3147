import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { volumeGroup } from '#manager/state/places/inventory';
import { observedState } from '#model/base/task-state';
import { volumeUsers } from '#model/volumes/users';
import { NodeSpecAvailability, TaskState, VolumeOperationPhase } from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import { chooseDestination } from './destination.ts';
import { DataCluster, type Settings } from './testing/data-cluster.ts';
import { commit, enter, operationOf } from './testing/moves.ts';
import { awaitedVolume } from './volume-plan.ts';

const { COPYING, STOPPING, ABORTING, SUCCEEDED, FAILED } = VolumeOperationPhase;

/** A cluster whose database has started on node a. */
async function started(t?: TestContext, settings: Partial<Settings> = {}): Promise<DataCluster> {
  const cluster = await DataCluster.start();
  t?.after(() => cluster.stop());
  await cluster.deploy(settings);
  await cluster.run();
  assert.ok(cluster.host('a').volumes.size > 0);
  return cluster;
}

function runningOn(cluster: DataCluster, name = 'db'): string[] {
  const running = cluster.wanted(name).filter((task) => observedState(task) === TaskState.RUNNING);
  return running.map(({ nodeId }) => nodeId).sort();
}

const interrupted: readonly (readonly [string, Partial<Settings>, string[]])[] = [
  ['a replica', {}, ['a']],
  ['a replica that is never restarted', { restarts: false }, ['a']],
  ['a replica that may leave its volumes', { moves: true }, ['a']],
  ['a task of a global service', { mode: 'global' }, ['a', 'b', 'c']],
];

for (const [name, settings, nodes] of interrupted) {
  test(`an operation stops ${name}, which then starts again on its paused node`, async (t) => {
    const cluster = await started(t, settings);
    await cluster.changeNode('a', { availability: NodeSpecAvailability.PAUSE });
    const operation = operationOf('a', 'a');
    await enter(cluster, operation, STOPPING);
    await cluster.run();
    assert.deepEqual(runningOn(cluster), nodes.slice(1));
    assert.deepEqual(
      cluster.wanted().flatMap((task) => awaitedVolume(task) ?? []),
      [
        {
          reason: 'volume "db" is on node a, where it is being backed up',
          name: 'db',
          nodeId: 'a',
          hostname: 'a',
          isBrief: true,
          isInOperation: true,
        },
      ],
    );
    await enter(cluster, operation, SUCCEEDED);
    await cluster.run();
    assert.deepEqual(runningOn(cluster), nodes);
  });
}

test('an operation lets a job run to its end', async (t) => {
  const cluster = await started(t, { mode: 'job' });
  await enter(cluster, operationOf('a', 'b'), STOPPING);
  await cluster.run();
  assert.deepEqual(runningOn(cluster), ['a']);
  assert.equal(cluster.starts.length, 1);
});

test('a node that returns after a recovery does not resume its task, and gets no other', async (t) => {
  const cluster = await started(t);
  await cluster.connect('a', false);
  await cluster.run();
  const operation = operationOf('a', 'b');
  await commit(cluster, operation);
  await enter(cluster, operation, SUCCEEDED);
  await cluster.connect('a', true);
  await cluster.deploy({}, 'reader');
  await cluster.run();
  assert.deepEqual([runningOn(cluster), runningOn(cluster, 'reader')], [['b'], ['b']]);
  await cluster.deploy({ constraints: ['node.hostname==a'] }, 'pinned');
  await cluster.run();
  assert.match(cluster.wanted('pinned')[0]?.status?.err ?? '', /being moved or restored/);
});

test('volumes that tasks share form one group', async (t) => {
  const cluster = await started(t, { sources: ['db', 'wal'] });
  await cluster.deploy({ sources: ['wal', 'archive'] }, 'archiver');
  await cluster.deploy({ sources: ['other'], constraints: ['node.hostname==a'] }, 'other');
  await cluster.run();
  await cluster.deploy({ replicas: 0 }, 'archiver');
  await cluster.run();
  assert.deepEqual(volumeGroup(cluster.store.view, 'a', 'db'), ['db', 'wal', 'archive']);
});

const refusals: readonly (readonly [Partial<Settings>, RegExp])[] = [
  [{ mode: 'global' }, /service db is global/],
  [{ sources: ['db', 'on-{{.Node.Hostname}}'] }, /names its volumes after the node/],
  [{ constraints: ['node.hostname==a'] }, /--constraint-rm 'node.hostname==a' db/],
  [{ replicas: 3 }, /cannot go to node b: it has another volume db/],
  [
    { replicas: 3, maxReplicas: 1, sources: ['db{{.Task.Slot}}'] },
    /cannot go to node b: it has as many replicas/,
  ],
];

for (const [settings, message] of refusals) {
  test(`a move is refused: ${JSON.stringify(settings)}`, async (t) => {
    const cluster = await started(t, settings);
    const request = {
      names: [...cluster.host('a').volumes.keys()],
      fromNodeId: 'a',
      toNodeId: 'b',
    };
    assert.throws(() => chooseDestination(cluster.store.view, request), { message });
  });
}

test('the destination is a node that takes tasks, and that no other move is filling', async (t) => {
  const cluster = await started(t);
  await cluster.deploy({ sources: ['log'], constraints: ['node.hostname==a'] }, 'log');
  await cluster.run();
  const choose = (): string =>
    chooseDestination(cluster.store.view, { names: ['db'], fromNodeId: 'a' }).id;
  assert.equal(choose(), 'b');
  await enter(cluster, operationOf('a', 'b', ['log']), COPYING);
  assert.equal(choose(), 'c');
  await cluster.changeNode('c', { availability: NodeSpecAvailability.PAUSE });
  assert.equal(choose(), 'b');
  await cluster.connect('b', false);
  assert.throws(choose, /no node can take volume db: .*node c: it is paused/);
});

const disturbances: Readonly<Record<string, (cluster: DataCluster) => Promise<unknown>>> = {
  nothing: async () => {},
  update: (cluster) => cluster.restart(),
  crash: (cluster) => cluster.end('a'),
  'new leader': (cluster) => cluster.changeLeader(),
  'scale to 0': (cluster) => cluster.deploy({ replicas: 0 }),
  remove: (cluster) => cluster.removeService(),
  deploy: (cluster) => cluster.deploy({ replicas: 1 }),
  'late report': async (cluster) => Object.assign(cluster.host('b'), { report: 'late' }),
};

test('whatever happens during a move, the replica only starts with its data on the owner', async () => {
  const step = fc.tuple(fc.constantFrom(...Object.keys(disturbances)), fc.nat(4));
  const steps = fc.array(step, { minLength: 4, maxLength: 4 });
  const property = fc.property(steps, fc.boolean(), async (story, commits) => {
    const cluster = await started();
    const disturb = async (index: number): Promise<void> => {
      const [name, length] = must(story[index], 'the story has the step');
      await disturbances[name]?.(cluster);
      await cluster.run(length);
    };
    const operation = operationOf('a', 'b');
    await enter(cluster, operation, COPYING);
    await disturb(0);
    await enter(cluster, operation, STOPPING);
    await disturb(1);
    await cluster.run(3);
    assert.deepEqual(volumeUsers(cluster.store.view, 'a', ['db']), []);
    const before = cluster.starts.length;
    await (commits ? commit(cluster, operation) : enter(cluster, operation, ABORTING));
    await disturb(2);
    assert.equal(cluster.starts.length, before);
    await enter(cluster, operation, commits ? SUCCEEDED : FAILED);
    await disturb(3);
    await cluster.deploy({ replicas: 1 });
    await cluster.run();
    await cluster.stop();
    const owner = commits ? 'b' : 'a';
    assert.deepEqual(runningOn(cluster), [owner]);
    for (const { task } of cluster.starts.slice(before)) assert.equal(task.nodeId, owner);
    assert.equal(new Set(cluster.starts.map(({ volume }) => volume)).size, 1);
    assert.deepEqual(cluster.resets, []);
  });
  await fc.assert(property, { seed: 1, numRuns: runs(80) });
});
