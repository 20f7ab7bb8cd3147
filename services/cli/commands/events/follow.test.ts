import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { type Answer, type Outcome, shoal } from '../../testing/shoal.ts';

const headers = { 'shoal-cursor': '1' };
const line = (value: object): string => `${JSON.stringify(value)}\n`;
const event = (cursor: string, name = 'web'): string =>
  line({
    Type: 'service',
    Action: 'update',
    Actor: { ID: 's', Attributes: { name } },
    cursor,
    by: 'user:ann',
  });
const bookmark = (Action: string, cursor: string): string =>
  line({ Type: 'bookmark', Action, cursor });
const events = (answers: readonly Answer[], ...flags: readonly string[]): Promise<Outcome> =>
  shoal(['events', ...flags], { answers: { 'GET /events': answers } });

describe('shoal events', () => {
  test('connection: lost within a line, refused, ended early → each event once', async () => {
    const run = await events(
      [
        { headers, body: `${event('2')}${event('3').slice(0, 20)}`, breaksOff: true },
        { status: 503 },
        { headers, body: event('3') + bookmark('progress', '7') },
        { headers, body: event('8') + bookmark('end', '8') },
      ],
      '--format',
      '{{.Cursor}}',
    );
    assert.deepEqual([run.code, run.out], [0, '2\n3\n8\n']);
    assert.deepEqual(
      run.seen.map(({ request }) => /after=(\d)/.exec(request)?.[1]),
      [undefined, '2', '2', '7'],
    );
  });

  test('daemon: stays away → fails and names the cursor', async () => {
    const run = await events([{ headers, body: event('2') }, { status: 503 }]);
    assert.equal(run.code, 1);
    assert.match(run.err, /Continue on any manager with --after 2/);
  });

  test('cursor: too old → fails at once', async () => {
    const run = await events([{ headers }, { status: 410, body: { message: 'no longer kept' } }]);
    assert.deepEqual([run.code, run.seen.length], [1, 2]);
    assert.match(run.err, /no longer kept/);
  });

  test('without --all → the events and lines of docker; with it → all types and actors', async () => {
    const answers = [{ headers, body: event('2') + bookmark('end', '2') }];
    const [plain, all] = [await events(answers), await events(answers, '--all')];
    assert.match(`${plain.seen[0]?.request} ${plain.out}`, /all=0.*\(name=web\)\n$/);
    assert.match(`${all.seen[0]?.request} ${all.out}`, /all=1.* by user:ann\n$/);
  });

  test('--audit: a line feed in a name → one line that ends with the actor', async () => {
    const run = await events(
      [{ headers, body: event('2', 'a\nb') + bookmark('end', '2') }],
      '--audit',
    );
    assert.match(run.out, /^\S+ service update s \(name=a\\nb\) by user:ann\n$/);
    assert.match(run.seen[0]?.request ?? '', /after=oldest&audit=1/);
  });

  test('--audit: a Docker Engine → an error instead of other events', async () => {
    const run = await events([{ body: event('2') }], '--audit');
    assert.deepEqual([run.code, run.out], [1, '']);
    assert.match(run.err, /need a daemon of Shoal/);
  });
});
