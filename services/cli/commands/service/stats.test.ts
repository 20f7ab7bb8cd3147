import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shoal } from '../../testing/shoal.ts';

test('service stats --format json → a line for each task, with numbers; also for past samples', async () => {
  const Tasks = [1, 2].map((slot) => ({ Name: `web.${slot}`, Node: 'n', Usage: { Memory: slot } }));
  const lines = Tasks.map((task) => `${JSON.stringify(task)}\n`).join('');
  const answers = {
    'GET /shoal/v1/services/web/stats': { body: { Tasks, Problems: ['w1 does not answer'] } },
    'GET /shoal/v1/services/web/stats/history': { body: lines },
  };
  const words = ['service', 'stats', 'web', '--format'];
  const now = await shoal([...words, 'json', '--no-stream'], { answers });
  assert.deepEqual([now.out, now.err], [lines, 'w1 does not answer\n']);
  assert.equal((await shoal([...words, 'json', '--since', '1h'], { answers })).out, lines);
  assert.match((await shoal([...words, 'yaml'])).err, /choices are text, json/);
});
