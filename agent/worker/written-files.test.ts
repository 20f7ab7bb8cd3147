import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AnonymousVolumes } from '#machine/volumes/anonymous/anonymous-volumes';
import { anonymousVolumeName } from '#model/volumes/anonymous';
import { type Task, TaskState } from '#proto/gen/swarm';
import { image, type Node, onNode, taskOf } from './testing/node.ts';

const folder = `/data/volumes/${anonymousVolumeName('a', '/data')}`;
const rows = `${folder}/_data/rows`;
const recordOf = ({ memory }: Node) =>
  JSON.parse(Buffer.from(memory.contentOf(`${folder}/volume.json`)).toString());
const reported = (node: Node) => node.reports.at(-1)?.status.container?.writtenPaths;

async function start(node: Node, task: Task = taskOf('a')): Promise<void> {
  node.runtime.fake.addImage(image, { volumes: ['/data', '/unused'] });
  await node.complete([task]);
  await node.until('running', () => node.reports.at(-1)?.status.state === TaskState.RUNNING);
}

async function remove(node: Node): Promise<void> {
  await node.complete([]);
  await node.until('removed', () => node.worker.tasks().length === 0);
}

test('written files: a task writes to a volume of its image → reported, and set aside at its end', () =>
  onNode(async (node) => {
    await start(node);
    assert.deepEqual(reported(node), []);
    node.memory.place(rows, 'data');
    await node.until('reported', () => reported(node)?.join() === '/data');
    assert.equal(recordOf(node).aside, undefined);
    await node.complete([taskOf('a', TaskState.SHUTDOWN)]);
    await node.until('set aside', () => recordOf(node).aside?.kind === 'discarded');
    await remove(node);
    const left = node.memory.paths().filter((path) => path.startsWith('/data/volumes/'));
    assert.deepEqual(left, [rows, `${folder}/volume.json`]);
  }));

test('written files: the task is removed before the node has looked → set aside all the same', () =>
  onNode(async (node) => {
    await start(node);
    node.memory.place(rows, 'data');
    await remove(node);
    assert.equal(recordOf(node).origin.service, 'web');
    assert.ok(node.memory.has(rows));
  }));

test('written files: the former version has started the task → its files are kept, too', () =>
  onNode(async (node) => {
    await start(node);
    const { origin: _, ...older } = recordOf(node);
    node.memory.place(`${folder}/volume.json`, JSON.stringify(older));
    node.memory.place(rows, 'data');
    await node.memory.mount().setModified(rows, node.clock.now() + 1);
    await node.crash();
    await node.complete([taskOf('a')]);
    await node.until('reported', () => reported(node)?.join() === '/data');
    await remove(node);
    assert.ok(node.memory.has(rows));
  }));

test('written files: those of a job → removed with its task', () =>
  onNode(async (node) => {
    await start(node, { ...taskOf('a'), jobIteration: { index: 1 } });
    node.memory.place(rows, 'data');
    await remove(node);
    assert.ok(!node.memory.has(rows));
  }));

test('written files: a task never writes → its volumes are examined about once a minute', (t) =>
  onNode(async (node) => {
    await start(node);
    await node.clock.advanceAsync(120_000);
    const looks = t.mock.method(AnonymousVolumes.prototype, 'writtenPaths');
    await node.clock.advanceAsync(180_000);
    assert.equal(looks.mock.callCount(), 3);
  }));
