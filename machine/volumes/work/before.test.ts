import assert from 'node:assert/strict';
import { test } from 'node:test';
import { never, WorkNode, workOf } from './testing/work-node.ts';

test('before: a pipe in a shell without pipefail → a warning with the error output', async () => {
  const node = await WorkNode.boot({ rows: '1' });
  await node.run('a');
  const notesOf = async (errors: string): Promise<string> => {
    node.runtime.container('a').program = {
      process: (started) => {
        started.write('stderr', errors);
        started.end(0);
      },
    };
    const notes: unknown[] = [];
    const request = { step: 'live', before: 'dump | gzip', taskId: 'a' } as const;
    await node.work.capture(workOf(), request, never, ({ note }) => notes.push(note));
    return notes.slice(1).join();
  };
  assert.equal(await notesOf('a remark\n'), '');
  const warning = /^warning: .* task a has no pipefail; .*: dump: not found$/;
  assert.match(await notesOf('shoal: no pipefail\ndump: not found\n'), warning);
});
