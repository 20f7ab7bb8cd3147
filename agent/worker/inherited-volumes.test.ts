import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { containerIdOf } from '#model/base/container-ids';
import { anonymousVolumeName } from '#model/volumes/anonymous';
import { AnonymousVolumes, type Task, TaskState } from '#proto/gen/swarm';
import { image, type Node, onNode, taskOf } from './testing/node.ts';

const { READY, RUNNING, SHUTDOWN, FAILED } = TaskState;
const name = anonymousVolumeName('a', '/data');
const rows = `/data/volumes/${name}/_data/rows`;
const recordOf = ({ memory }: Node) =>
  JSON.parse(Buffer.from(memory.contentOf(`/data/volumes/${name}/volume.json`)).toString());
const requestOf = (node: Node, id: string) =>
  node.runtime.fake.container(containerIdOf(id)).request;
const volumeOf = (node: Node, id: string) =>
  requestOf(node, id).mounts.find(({ target }) => target === '/data')?.volume;

function heir(id: string, desired: TaskState = RUNNING, nodeId = 'node1'): Task {
  const inheritance = AnonymousVolumes.create({ nodeId, firstTaskId: 'a' });
  return { ...taskOf(id, desired), inheritance };
}

const reaches = (node: Node, id: string, state: TaskState): Promise<void> =>
  node.until(`${id} has state ${state}`, () => node.stateOf(id) === state);

async function startFirst(node: Node, task = taskOf('a')): Promise<void> {
  node.runtime.fake.addImage(image, { volumes: ['/data'] });
  await node.complete([task]);
  await reaches(node, 'a', RUNNING);
}

async function keepOnly(node: Node, tasks: readonly Task[]): Promise<void> {
  await node.complete(tasks);
  await node.until('removed', () => node.worker.tasks().length === tasks.length);
}

test('inherited volume: a crash → the next task has the files, and says so before it starts', () =>
  onNode(async (node) => {
    await startFirst(node);
    node.memory.place(rows, 'data');
    await node.runtime.end(containerIdOf('a'), 1);
    await reaches(node, 'a', FAILED);
    await node.until('set aside', () => recordOf(node).aside !== undefined);
    await node.complete([taskOf('a', SHUTDOWN), heir('b', READY)]);
    const written = () => node.worker.tasks().at(-1)?.status.container?.writtenPaths.join();
    await node.until('reported', () => written() === '/data');
    await node.crash();
    await keepOnly(node, [heir('b')]);
    await reaches(node, 'b', RUNNING);
    assert.equal(volumeOf(node, 'b'), name);
    assert.deepEqual([recordOf(node).ownerTaskId, recordOf(node).aside], ['b', undefined]);
    assert.ok(node.memory.has(rows));
  }));

test('inherited volume: all tasks are removed, and the machine reboots → the next task has the files', () =>
  onNode(async (node) => {
    await startFirst(node);
    node.memory.place(rows, 'data');
    await keepOnly(node, []);
    assert.equal(recordOf(node).aside.isKept, true);
    await node.reboot();
    await node.complete([heir('b')]);
    await reaches(node, 'b', RUNNING);
    assert.equal(volumeOf(node, 'b'), name);
    await keepOnly(node, []);
    assert.deepEqual([recordOf(node).origin.taskId, node.memory.has(rows)], ['b', true]);
  }));

test('inherited volume: the former task is slow to stop → the next one waits, and says why', () =>
  onNode(async (node) => {
    node.runtime.ignoresStopSignal = true;
    await startFirst(node);
    await node.complete([heir('b')]);
    await node.until('it waits', () =>
      node.reports.some(({ status }) => /waiting for task web.1.a to stop/.test(status.err)),
    );
    assert.deepEqual(await node.runtime.running(), ['web.1.a']);
    node.memory.place(rows, 'saved at the stop');
    await reaches(node, 'b', RUNNING);
    assert.deepEqual([volumeOf(node, 'b'), node.memory.has(rows)], [name, true]);
  }));

test('inherited volume: it is on another node → the task gets its own', () =>
  onNode(async (node) => {
    await startFirst(node);
    await node.complete([taskOf('a'), heir('b', RUNNING, 'node2')]);
    await reaches(node, 'b', RUNNING);
    assert.equal(volumeOf(node, 'b'), anonymousVolumeName('b', '/data'));
  }));

test('inherited volume: nothing was written, and the last task goes first → nothing stays', () =>
  onNode(async (node) => {
    await startFirst(node);
    await node.complete([taskOf('a', SHUTDOWN), heir('b')]);
    await reaches(node, 'b', RUNNING);
    await keepOnly(node, [taskOf('a', SHUTDOWN)]);
    assert.ok(!node.memory.paths().some((path) => path.includes(name)));
  }));

test('inherited volume: any assignments and crashes → one container at a time, and the files stay', async () => {
  const tasks = [taskOf('a'), heir('b'), heir('c'), heir('d')];
  const step = fc.record({
    assigned: fc.subarray(tasks),
    fault: fc.constantFrom('none', 'none', 'exit', 'crash'),
    rounds: fc.integer({ min: 0, max: 12 }),
  });
  const property = fc.asyncProperty(fc.array(step, { maxLength: 5 }), (steps) =>
    onNode(async (node) => {
      await startFirst(node);
      node.memory.place(rows, 'data');
      for (const { assigned, fault, rounds } of steps) {
        await node.complete(assigned);
        let left = rounds;
        await node.until('time has passed', async () => {
          assert.ok((await node.runtime.running()).length <= 1);
          return left-- === 0;
        });
        if (fault === 'crash') await node.crash();
        for (const id of fault === 'exit' ? await node.runtime.ids() : [])
          await node.runtime.end(id, 1);
      }
      assert.ok(node.memory.has(rows));
    }),
  );
  await fc.assert(property, { seed: 1, numRuns: 30 });
});

test('kept hostname: only with data, and the API finds the container by it', () =>
  onNode(async (node) => {
    const keptHostname = 'abc123abc123';
    await startFirst(node, { ...taskOf('a'), keptHostname });
    const { hostname, idAlias, id } = requestOf(node, 'a');
    assert.deepEqual([hostname, idAlias], [keptHostname, keptHostname]);
    const file = Buffer.from(node.memory.contentOf(`/data/containers/${id}/hostname`));
    assert.equal(file.toString(), `${keptHostname}\n`);
    node.runtime.fake.addImage(image, { volumes: [] });
    await node.complete([{ ...taskOf('b'), keptHostname }]);
    await reaches(node, 'b', RUNNING);
    assert.equal(requestOf(node, 'b').hostname, containerIdOf('b').slice(0, 12));
  }));
