import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { FakeClock } from '#lib/testing/fake-clock';
import {
  Annotations,
  Network,
  NetworkAttachment,
  Task,
  TaskSpec,
  TaskStatus,
} from '#proto/gen/swarm';
import { RemovedTasks } from './removed-tasks.ts';

const text = fc.string({ unit: 'grapheme' });
const attachments = fc
  .tuple(fc.option(text, { nil: undefined }), fc.array(text))
  .map(([id, aliases]) =>
    NetworkAttachment.create({ network: id === undefined ? id : Network.create({ id }), aliases }),
  );
const tasks = fc
  .record({
    id: text,
    nodeId: fc.constant('n1'),
    slot: fc.nat(),
    spec: fc.nat().map((forceUpdate) => TaskSpec.create({ forceUpdate })),
    serviceAnnotations: text.map((name) => Annotations.create({ name })),
    status: text.map((err) => TaskStatus.create({ err })),
    networks: fc.array(attachments),
  })
  .map(Task.create);

test('removed tasks: always → listed as they were, without a copy of their specs', async () => {
  const property = fc.property(fc.uniqueArray(tasks, { selector: ({ id }) => id }), async (all) => {
    const removed = new RemovedTasks(new FakeClock());
    const changes = all.map(
      (object) => ({ table: 'task', kind: 'remove', object, previous: object }) as const,
    );
    removed.follow({ version: 1, changes });
    const listed: Task[] = [];
    for await (const part of removed.slices(3)) listed.push(...part);
    assert.deepEqual(listed, all);
    assert.ok(listed.every(({ spec }, at) => spec === all[at]?.spec));
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});
