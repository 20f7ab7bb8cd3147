import assert from 'node:assert/strict';
import { test } from 'node:test';
import { on, operation, refusal, replica } from '../../testing/operations.ts';
import { type Answers, type Outcome, type RunOptions, shoal } from '../../testing/shoal.ts';

const all = 'GET /shoal/v1/volume-operations';
const [progress, replicas] = [`${all}/op1`, `${all}/op1/replicas`];
const succeeded = { body: operation({ Phase: 'succeeded' }) };

function move(more: Answers, options: RunOptions = {}, flags = '--to w2'): Promise<Outcome> {
  const answers = {
    'POST /shoal/v1/volumes/db/move': { status: 201, body: operation() },
    [progress]: succeeded,
    [replicas]: { body: [] },
    ...more,
  };
  return shoal(`volume move db ${flags}`.split(' '), { ...options, answers });
}

function copied(DoneBytes: number): { body: unknown } {
  return { body: operation({ Message: 'pass 1', DoneBytes, TotalBytes: 2e9 }) };
}

test('volume move: in a pipe, with an election → a line per step, until the task runs', async () => {
  const { code, out, err, seen } = await move({
    [progress]: [copied(1e6), copied(2e6), refusal(503, 'no leader'), succeeded],
    [replicas]: [replica('starting'), replica('running')],
  });
  assert.deepEqual([code, out, seen[0]?.body], [0, 'Moved db from w1 to w2\n', { To: 'w2' }]);
  assert.deepEqual(err.trimEnd().split('\n'), [
    'move of db from w1 to w2: copying',
    'move of db from w1 to w2: pass 1 (1MB of 2GB)',
    'waiting for the managers to answer',
    'task pg.1: starting',
    'task pg.1: running',
  ]);
});

test('volume move: the operation has notes → a warning for each', async () => {
  const body = operation({ Phase: 'succeeded', Notes: ['the files in /x stay'] });
  const { code, err } = await move({ [progress]: { body } });
  assert.equal(code, 0);
  assert.match(err, /^warning: the files in \/x stay$/m);
});

test('volume move: on a terminal → one line that fits, with each amount', async () => {
  const long = { body: operation({ Message: 'x'.repeat(200) }) };
  const answers = { [progress]: [copied(1e6), copied(2e6), long, succeeded] };
  const { err } = await move(answers, { isTerminal: true });
  assert.match(err, /1MB of 2GB.*2MB of 2GB.* move of db from w1 to w2: x+…x{39,41} /s);
});

test('volume move: it fails, or the managers stay away → exit code 1 and the reason', async () => {
  const failed = await move({
    [progress]: { body: operation({ Phase: 'failed', Error: 'full' }) },
  });
  assert.deepEqual([failed.code, failed.out], [1, '']);
  assert.match(failed.err, /Error: the move of db from w1 to w2 has failed: full\n$/);
  const unknown = await move({ [progress]: refusal(503, 'no leader') });
  assert.equal(unknown.code, 1);
  assert.match(unknown.err, /the outcome is not known, .*: no leader\n$/);
});

test('volume move: the task runs for a moment and keeps failing → exit code 1', async () => {
  const failing = replica('ready', { TaskID: 't2', Problem: 'exit 1' });
  const { code, err } = await move({ [replicas]: [replica('running'), failing] });
  assert.equal(code, 1);
  assert.match(err, /the data is in place, but task pg.1 does not run: exit 1; .*explain pg"/);
});

test('volume move: Ctrl-C or --detach → the move goes on; an empty node → refused', async () => {
  const left = await move({}, { interrupt: true });
  assert.deepEqual([left.code, left.seen.length], [130, 1]);
  assert.match(left.err, /go on in the background/);
  const detached = await move({}, {}, '-d');
  assert.deepEqual([detached.code, detached.out, detached.seen.length], [0, 'op1\n', 1]);
  const empty = await move({}, {}, '--to=');
  assert.deepEqual([empty.code, empty.seen], [1, []]);
});

test('volume operations: → the open ones; --all → also those that have ended', async () => {
  const ended = operation({ ID: 'op0', Phase: 'failed', Error: 'full' });
  const answers = { [all]: { body: [ended, operation()] } };
  assert.equal((await shoal(['volume', 'operations', '-q'], { answers })).out, 'op1\n');
  const { out } = await shoal(['volume', 'operations', '--all'], { answers });
  assert.match(out, /\nop0 +move +db +w1 -> w2 +failed .* full\nop1 /);
});

test('volume cancel: → waits for the end; a name with two operations → asks for an id', async () => {
  const answers = {
    [all]: { body: [operation(), operation({ ID: 'op2', From: on('w3') })] },
    'POST /shoal/v1/volume-operations/op1/cancel': { body: operation({ Phase: 'aborting' }) },
    [progress]: { body: operation({ Phase: 'failed' }) },
  };
  const unclear = await shoal(['volume', 'cancel', 'db'], { answers });
  assert.match(unclear.err, /name one of op1 \(move of db from w1 to w2\), op2 /);
  const { code, out, seen } = await shoal(['volume', 'cancel', 'op1'], { answers });
  assert.deepEqual([code, out, seen.at(-1)?.request], [0, 'op1\n', progress]);
});

test('volume ls: backups, moves and copies → further columns, and the warnings', async () => {
  const volume = { Driver: 'local', ...on('w1'), NodeState: 'ready' };
  const Volumes = [
    { ...volume, Name: 'a', Backups: { LastAt: '2025-12-31T22:00:00Z' }, NodeState: 'removed' },
    { ...volume, Name: 'b', Backups: { Warning: 'no space' }, Operation: operation() },
    { ...volume, Name: 'c', SetAside: 'moved' },
    { ...volume, Name: 'd', Discarded: { Service: 'db', Path: '/data', At: '', Kept: true } },
  ];
  const answers = {
    'GET /info': { body: { Swarm: { ControlAvailable: true } } },
    'GET /shoal/v1/volumes': { body: { Volumes } },
  };
  const { out, err } = await shoal(['volume', 'ls'], { answers });
  assert.deepEqual(out.replace(/ {2,}/g, '|').trimEnd().split('\n'), [
    'DRIVER|VOLUME NAME|NODE|LAST BACKUP|STATUS',
    'local|a|w1 (removed)|2 hours ago',
    'local|b|w1|never (!)|moving to w2',
    'local|c|w1|set aside (moved)',
    'local|d|w1|kept for a restart (/data of db)',
  ]);
  assert.equal(err, 'warning: b on w1: no space\n');
});

test('volume move: the task had to be killed → one warning, and exit code 0', async () => {
  const running = { Name: 'pg.1', TaskID: 't2', State: 'running', StopError: 'killed' };
  const answers = {
    'POST /shoal/v1/volumes/db/move': { body: operation({ Phase: 'succeeded' }) },
    'GET /shoal/v1/volume-operations/op1/replicas': { body: [running] },
  };
  const { code, err } = await shoal(['volume', 'move', '-q', 'db'], { answers });
  assert.deepEqual([code, err], [0, 'warning: task pg.1: killed\n']);
});
