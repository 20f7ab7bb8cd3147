import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Outcome, shoal } from '../../testing/shoal.ts';

function runWith(ExitCode: number | null, End: string): Promise<Outcome> {
  const events = [{ Task: { Node: 'w1' } }, { ExecID: 'e' }, { End }];
  const answers = {
    'POST /shoal/v1/services/web/run': {
      body: events.map((event) => `${JSON.stringify(event)}\n`).join(''),
    },
    'POST /exec/e/start': { body: '' },
    'GET /exec/e/json': { body: { ExitCode } },
  };
  return shoal(['service', 'run', 'web', 'migrate'], { answers });
}

test('service run: the command ends → its exit code, and the reason if it was killed', async () => {
  assert.equal((await runWith(0, '')).code, 0);
  assert.equal((await runWith(7, 'task: non-zero exit (7)')).code, 7);
  const { code, err } = await runWith(137, 'node w1 is down');
  assert.equal(code, 137);
  assert.match(err, /the command did not complete: node w1 is down/);
});

test('service run: a proxy closes the stream while the command runs → no success', async () => {
  const { code, err } = await runWith(null, '');
  assert.equal(code, 1);
  assert.match(err, /the node stops the command/);
});
