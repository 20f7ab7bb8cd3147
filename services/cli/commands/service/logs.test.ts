import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Outcome, shoal } from '../../testing/shoal.ts';

const prefix = 'com.docker.swarm';
const details = `${prefix}.node.id=n1,${prefix}.service.id=s1,${prefix}.task.id=task1task1task1`;
const multiplexed = 'application/vnd.docker.multiplexed-stream';

function frame(stream: number, text: string): Buffer {
  const head = Buffer.from([stream, 0, 0, 0, 0, 0, 0, 0]);
  head.writeUInt32BE(text.length, 4);
  return Buffer.concat([head, Buffer.from(text)]);
}

const objects = {
  'GET /services/web': { body: { ID: 's1', Spec: { Name: 'web' } } },
  'GET /services/s1': {
    body: { ID: 's1', Spec: { Name: 'web', Mode: { Replicated: { Replicas: 12 } } } },
  },
  'GET /tasks/task1task1task1': { body: { ID: 'task1task1task1', Slot: 3 } },
  'GET /nodes/n1': { body: { ID: 'n1', Description: { Hostname: 'host1' } } },
};

function run(flags: readonly string[], lines: readonly Buffer[]): Promise<Outcome> {
  const logs = { type: multiplexed, body: Buffer.concat(lines) };
  return shoal(['service', 'logs', ...flags, 'web'], {
    answers: { ...objects, 'GET /services/s1/logs': logs },
  });
}

const lines = [frame(1, `${details} a b\n`), frame(2, `${details} oh\n`)];

test('service logs → each line with its task and node, looked up once; errors stay apart', async () => {
  const { out, err, seen, code } = await run(['--tail', '5'], lines);
  assert.equal(code, 0);
  assert.equal(out, 'web.3.task1task1ta@host1     | a b\n');
  assert.equal(err, 'web.3.task1task1ta@host1     | oh\n');
  assert.equal(seen.filter(({ request }) => request.includes('/nodes/')).length, 1);
  assert.ok(
    seen.some(
      ({ request }) =>
        request ===
        'GET /services/s1/logs?stdout=1&stderr=1&details=1&tail=5&archived=lost&frames=1',
    ),
  );
});

test('service logs: flags for names and times → shown as asked', async () => {
  const timed = [frame(1, `2026-01-01T00:00:00.000000000Z ${details} a\n`)];
  const { out } = await run(['-t', '--no-task-ids'], timed);
  assert.equal(out, '2026-01-01T00:00:00.000000000Z web.3@host1     | a\n');
  const ids = await run(['--no-resolve', '--no-trunc', '--details'], lines);
  assert.equal(ids.out, 's1.3.task1task1task1@n1    | a b\n');
  const raw = await run(['--raw'], [frame(1, 'a b\n')]);
  assert.equal(raw.out, 'a b\n');
});

test('service logs: the id of a task → its log; neither → refused in Docker’s words', async () => {
  const body = { ID: 't1' };
  const logs = { type: multiplexed, body: frame(1, `${details} ls\n`) };
  const task = await shoal(['service', 'logs', 't1'], {
    answers: { ...objects, 'GET /tasks/t1': { body }, 'GET /tasks/t1/logs': logs },
  });
  assert.equal(task.out, 'web.3.task1task1ta@host1     | ls\n');
  const none = await shoal(['service', 'logs', 'nope']);
  assert.deepEqual([none.code, none.err], [1, 'Error: no such task or service: nope\n']);
});

test('service logs NAME.SLOT → the log of the running task, or of the last one that ran', async () => {
  const rows = [
    ['old', 1, 'failed'],
    ['last', 1, 'failed'],
    ['next', 1, 'ready'],
    ['runs', 2, 'running'],
    ['comes', 2, 'starting'],
    ['global', 0, 'running'],
  ] as const;
  const tasks = rows.map(([ID, Slot, State], second) => ({
    ...{ ID, Slot, NodeID: 'n1', Status: { State }, DesiredState: 'running' },
    CreatedAt: `2026-01-01T00:00:0${second}Z`,
  }));
  const type = 'application/vnd.docker.raw-stream';
  const answers = {
    ...objects,
    'GET /tasks': { body: tasks },
    'GET /nodes': { body: [objects['GET /nodes/n1'].body] },
    ...Object.fromEntries(rows.map(([id]) => [`GET /tasks/${id}/logs`, { type, body: id }])),
  };
  const logOf = async (name: string): Promise<string> => {
    const { out, err } = await shoal(['service', 'logs', '--raw', name], { answers });
    return out + err;
  };
  assert.equal(await logOf('web.1'), 'last');
  assert.equal(await logOf('web.1.old'), 'old');
  assert.equal(await logOf('web.2'), 'runs');
  assert.equal(await logOf('web.host1'), 'global');
  assert.equal(await logOf('web.3'), 'Error: no such task or service: web.3\n');
});

test('service logs: pieces of a line → joined; a line without its end → apart from the next task’s', async () => {
  const other = `${details},${prefix}.task.slot=4,${prefix}.service.name=web,${prefix}.node.name=w`;
  const pieces = [`${details} lo`, `${details} ng\n`, `${details} bye`, `${other} hi`];
  const { out } = await run(
    ['--no-task-ids'],
    pieces.map((text) => frame(1, text)),
  );
  assert.equal(out, 'web.3@host1     | long\nweb.3@host1     | bye\nweb.4@w    | hi\n');
});

function search(args: readonly string[], body: Buffer): Promise<Outcome> {
  const logs = { type: multiplexed, body };
  return shoal(['service', 'logs', ...args, 'web'], {
    answers: { ...objects, 'GET /services/s1/logs': logs },
  });
}

test('service logs --grep → all matches on standard output, and notes on standard error', async () => {
  const note = frame(2, `${prefix}.note=1 warning: not covered: w1\n`);
  const args = ['--raw', '--grep', 'a|o', '-Ei', '-C', '2'];
  const { out, err, seen } = await search(args, Buffer.concat([note, ...lines]));
  assert.deepEqual([out, err], ['a b\noh\n', 'warning: not covered: w1\n']);
  assert.match(
    seen.at(-1)?.request ?? '',
    /earlier=\w+&grep=a\|o&regexp=\w+&ignore-case=\w+&context=2/,
  );
});

test('service logs --grep: a node has not answered → its matches so far, and the exit code 1', async () => {
  const note = frame(2, `${prefix}.failure=1,${prefix}.note=1 warning: not covered: w1\n`);
  const { code, out, err } = await search(
    ['--raw', '--grep', 'a'],
    Buffer.concat([note, ...lines]),
  );
  assert.deepEqual([code, out], [1, 'a b\noh\n']);
  assert.match(err, /w1\n.*the search is incomplete/);
});

test('service logs: a task as its lines name it → asked for by its id; bad times and texts → refused', async () => {
  const { seen } = await shoal(['service', 'logs', 'shop_web.2.qmm1hy3z8sgf@w1']);
  assert.match(seen.at(-1)?.request ?? '', /^GET \/services\/qmm1hy3z8sgf\/logs/);
  assert.match((await run(['--grep', 'a', '--grep', 'b'], lines)).err, /give --grep once/);
  assert.match((await run(['--since', '1m', '--until', '1h'], lines)).err, /later than --until/);
  for (const flag of ['--since=30', '--until=20270111']) {
    assert.match((await run([flag], lines)).err, /counts the seconds since 1970; add a unit/);
  }
  assert.doesNotMatch((await run(['--since=0', '--until=1767225600'], lines)).err, /invalid/);
  assert.match((await run(['--since', '2027-02-30'], lines)).err, /invalid time/);
});

test('service logs --grep: no match, or flags without it → each says so', async () => {
  const none = await search(['--grep', 'error|warn'], Buffer.alloc(0));
  assert.deepEqual(
    [none.code, none.err],
    [0, 'No line matches. For a regular expression, add -E.\n'],
  );
  assert.match((await run(['-C', '2'], lines)).err, /need --grep/);
});

test('service logs --all: task and node are forgotten → named by the details of the line', async () => {
  const ids = `${prefix}.node.id=n9,${prefix}.service.id=s9,${prefix}.task.id=old`;
  const names = `${prefix}.node.name=w9,${prefix}.service.name=api,${prefix}.task.slot=4`;
  const { out, seen } = await run(['--all', '--details'], [frame(1, `${ids},${names} bye\n`)]);
  assert.equal(out, 'api.4.old@w9    | bye\n');
  assert.ok(seen.some(({ request }) => request.includes('archived=all')));
});

test('stack logs → one request, printed like the logs of a service, but all on standard output', async () => {
  const logs = { type: multiplexed, body: Buffer.concat(lines) };
  const { out, seen } = await shoal(['stack', 'logs', '-n', '5', '--no-task-ids', 'shop'], {
    answers: { ...objects, 'GET /shoal/v1/stacks/shop/logs': logs },
  });
  assert.equal(out, 'web.3@host1     | a b\nweb.3@host1     | oh\n');
  assert.match(seen[0]?.request ?? '', /stacks\/shop\/logs\?.*tail=5/);
});
