import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RequestJson } from '#services/shared/api-types/edge';
import { type Answer, type Outcome, shoal } from '../../testing/shoal.ts';

const TaskID = 'xo6zhqfyfg4sxo6zhqfyfg4sx';
const request: RequestJson = {
  ...{ Time: '2026-01-01T00:00:00.120Z', Node: 'm1', NodeID: 'n1', Client: '192.0.2.1', User: '' },
  ...{ Method: 'GET', Host: 'shop.test', Path: '/cart', Protocol: 'HTTP/2', Status: 200 },
  ...{
    Bytes: 512,
    DurationMs: 3,
    Service: 'web',
    ServiceID: 's1',
    Task: `web.1.${TaskID}`,
    TaskID,
  },
};
const refused = { ...request, User: 'a b\n\u001b[2J\u202e', Status: 403, Task: '', TaskID: '' };

function answerOf(...values: readonly object[]): Answer {
  return { body: values.map((value) => `${JSON.stringify(value)}\n`).join('') };
}

function run(flags: readonly string[], ...answers: readonly Answer[]): Promise<Outcome> {
  return shoal(['route', 'logs', ...flags], { answers: { 'GET /shoal/v1/routes/logs': answers } });
}

test('route logs: requests and a warning → twelve fields in each line; the warning on stderr', async () => {
  const answer = answerOf(request, { Warning: 'w1 is down' }, refused);
  const { out, err, seen } = await run(['-n', '5', 'shop.test'], answer);
  assert.deepEqual(out.split('\n'), [
    '2026-01-01T00:00:00.120Z m1 192.0.2.1 - GET shop.test /cart HTTP/2 200 512 3ms web.1.xo6zhqfyfg4s',
    '2026-01-01T00:00:00.120Z m1 192.0.2.1 a%20b%0A%1B[2J\\u202e GET shop.test /cart HTTP/2 403 512 3ms -',
    '',
  ]);
  assert.equal(err, 'w1 is down\n');
  assert.equal(seen[0]?.request, 'GET /shoal/v1/routes/logs?tail=5&host=shop.test');
});

test('route logs: --format → JSON lines, or a template without control characters', async () => {
  assert.deepEqual(JSON.parse((await run(['--format', 'json'], answerOf(request))).out), request);
  const { out } = await run(['--format', '{{.Status}} {{.User}}'], answerOf(refused));
  assert.equal(out, '403 a b\\n\\u001b[2J\\u202e\n');
});

test('route logs: the daemon stops → an error; with -f it resumes after the last line', async () => {
  const stopped = answerOf(request, { Stopped: true });
  for (const end of [stopped, { ...answerOf(request), breaksOff: true }]) {
    assert.match((await run([], end)).err, /stopped before the end of the log/);
    const { out, seen, code } = await run(
      ['-f', '-n', '5'],
      end,
      { status: 503 },
      answerOf(refused),
    );
    assert.deepEqual([code, out.split('\n').length], [0, 3]);
    assert.match(seen.at(-1)?.request ?? '', /follow=1&tail=all&since=2026-01-01T00:00:00.121Z$/);
  }
});

test('route logs: --status and --slower-than → sent, unless they are invalid', async () => {
  const ask = (...flags: readonly string[]): Promise<Outcome> =>
    shoal(['route', 'logs', ...flags], {
      answers: {
        'GET /shoal/v1/routes/logs': answerOf(request),
      },
    });
  const { seen } = await ask('--status=404,0', '--status=5xx', '--slower-than=1s');
  assert.match(seen.at(-1)?.request ?? '', /&status=404,0,5xx&slowerThan=1s$/);
  for (const [flag, reason] of [
    ['--status=', /invalid status ""/],
    ['--slower-than=', /invalid duration ""/],
  ] as const) {
    const { code, out, err } = await ask(flag);
    assert.deepEqual([code, out], [1, '']);
    assert.match(err, reason);
  }
});
