import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shoal } from '../../testing/shoal.ts';

test('stack stats: more services than the terminal has lines → the first ones stay in view', async () => {
  const Services = Array.from({ length: 50 }, (_, at) => ({
    Name: `s${at}`,
    Tasks: 0,
    Measured: 0,
  }));
  const answers = { 'GET /shoal/v1/stats': { body: { Services, Problems: ['w1 is down'] } } };
  const { out } = await shoal(['stack', 'stats'], { answers, isTerminal: true });
  assert.match(out, /\ns0 .*\ns25 [^\n]*\nand 24 more: --no-stream shows all\n$/s);
  const once = await shoal(['stack', 'stats', '--no-stream'], { answers, isTerminal: true });
  assert.match(once.out, /\ns49 /);
  assert.match((await shoal(['stack', 'stats'], { answers })).out, /\ns49 /);
});
