import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import type { LogFields, Logger } from '#lib/log';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { createTaskStatus, TaskState } from '#proto/gen/swarm';
import { TaskFile } from './task-file.ts';
import type { StoredTask, TaskChange } from './task-record.ts';
import { applyChanges, decodeFile, encodeFrame, fileHeader } from './task-record.ts';
import { taskOf } from './testing/node.ts';

const path = '/worker/tasks';

const assign = (id: string): TaskChange => ({ kind: 'assign', task: taskOf(id) });
const status = (taskId: string, state: TaskState): TaskChange => ({
  kind: 'status',
  taskId,
  status: createTaskStatus({ state }),
});

async function reopen(disk: MemoryDisk): Promise<ReadonlyMap<string, StoredTask>> {
  const file = await TaskFile.open(disk.mount(), path, nullLogger);
  await file.close();
  return file.tasks;
}

test('task file: written and reopened → the same tasks', async () => {
  const disk = new MemoryDisk();
  const file = await TaskFile.open(disk.mount(), path, nullLogger);
  await Promise.all([
    file.append([assign('a'), assign('b')]),
    file.append([status('a', TaskState.RUNNING)]),
    file.append([{ kind: 'removing', taskId: 'b' }]),
  ]);
  await file.close();
  const tasks = await reopen(disk);
  assert.deepEqual(tasks, file.tasks);
  assert.equal(tasks.get('a')?.status?.state, TaskState.RUNNING);
  assert.equal(tasks.get('b')?.isRemoved, true);
});

test('task file: changes at the same time → one frame', async () => {
  const disk = new MemoryDisk();
  const file = await TaskFile.open(disk.mount(), path, nullLogger);
  const before = disk.contentOf(path).length;
  await Promise.all(['a', 'b', 'c'].map((id) => file.append([assign(id)])));
  const bytes = disk.contentOf(path);
  assert.equal(bytes.length, before + encodeFrame([assign('a'), assign('b'), assign('c')]).length);
  await file.close();
});

test('task file: truncated anywhere → the frames before that point are read', () => {
  const frames = [[assign('a')], [status('a', TaskState.READY)], [assign('b')]].map(encodeFrame);
  const whole = Buffer.concat([fileHeader, ...frames]);
  const lastStart = whole.length - (frames[2]?.length ?? 0);
  for (let length = lastStart + 1; length < whole.length; length++) {
    const decoded = decodeFile(whole.subarray(0, length));
    assert.equal(decoded.kind, 'torn');
    assert.ok(decoded.kind === 'torn' && decoded.goodBytes === lastStart, `cut at ${length}`);
    const tasks = new Map<string, StoredTask>();
    applyChanges(tasks, decoded.changes);
    assert.deepEqual([...tasks.keys()], ['a']);
  }
});

test('task file: a changed byte in the middle → damaged, with the reason', () => {
  const frames = [[assign('a')], [assign('b')]].map(encodeFrame);
  const whole = Buffer.concat([fileHeader, ...frames]);
  const middle = fileHeader.length + 20;
  whole.writeUInt8(whole.readUInt8(middle) ^ 0xff, middle);
  const decoded = decodeFile(whole);
  assert.deepEqual(decoded, {
    kind: 'damaged',
    offset: fileHeader.length,
    reason: 'a checksum does not match',
  });
});

test('task file: damaged → kept under another name, and the node starts without tasks', async () => {
  const disk = new MemoryDisk();
  await reopen(disk);
  disk.place(path, 'not a task file at all');
  const errors: LogFields[] = [];
  const log: Logger = { ...nullLogger, error: (_message, fields) => errors.push(fields ?? {}) };
  const file = await TaskFile.open(disk.mount(), path, log);
  assert.equal(file.tasks.size, 0);
  await file.append([assign('a')]);
  await file.close();
  assert.equal((await reopen(disk)).size, 1);
  assert.equal(errors[0]?.keptAs, `${path}.damaged`);
  assert.deepEqual(disk.paths(), [path, `${path}.damaged`]);
});

test('task file: far more changes than tasks → stays small', async () => {
  const disk = new MemoryDisk();
  const file = await TaskFile.open(disk.mount(), path, nullLogger);
  const task = { ...taskOf('a'), serviceId: 's'.repeat(20_000) };
  for (let round = 0; round < 60; round++) await file.append([{ kind: 'assign', task }]);
  assert.ok(disk.contentOf(path).length < 400_000, 'compacted');
  await file.close();
  assert.deepEqual(await reopen(disk), file.tasks);
});

test('task file: a power cut at any step → every change that was confirmed is read', async () => {
  for (let seed = 0; seed < 200; seed++) {
    const random = seededRandom(seed);
    let stepsLeft = random.integer(30);
    const disk: MemoryDisk = new MemoryDisk({
      delay: async () => {
        if (stepsLeft-- === 0) disk.powerCut(random);
      },
    });
    const file = await TaskFile.open(disk.mount(), path, nullLogger);
    const confirmed: string[] = [];
    for (const id of 'abcdefghijkl') {
      await file.append([assign(id)]).then(
        () => confirmed.push(id),
        (error: unknown) => assert.match(String(error), /power cut/),
      );
    }
    const found = [...(await reopen(disk)).keys()];
    assert.deepEqual(found.slice(0, confirmed.length), confirmed, `seed ${seed}`);
  }
});

const anyId = fc.constantFrom('a', 'b', 'c');
const anyChange: fc.Arbitrary<TaskChange> = fc.oneof(
  anyId.map(assign),
  fc
    .tuple(anyId, fc.constantFrom(TaskState.READY, TaskState.RUNNING))
    .map(([id, state]) => status(id, state)),
  anyId.map((taskId): TaskChange => ({ kind: 'removing', taskId })),
  anyId.map((taskId): TaskChange => ({ kind: 'forget', taskId })),
);

test('task file: any changes in any batches → the same after reading', async () => {
  await fc.assert(
    fc.property(fc.array(fc.array(anyChange, { minLength: 1, maxLength: 5 })), (batches) => {
      const expected = new Map<string, StoredTask>();
      for (const batch of batches) applyChanges(expected, batch);
      const decoded = decodeFile(Buffer.concat([fileHeader, ...batches.map(encodeFrame)]));
      assert.ok(decoded.kind === 'whole', decoded.kind);
      const tasks = new Map<string, StoredTask>();
      applyChanges(tasks, decoded.changes);
      assert.deepEqual(tasks, expected);
    }),
  );
});
