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
  const type = 'application/vnd.docker.raw-stream';
  const task = await shoal(['service', 'logs', 't1'], {
    answers: { 'GET /tasks/t1': { body }, 'GET /tasks/t1/logs': { type, body: '$ ls\r\n' } },
  });
  assert.equal(task.out, '$ ls\r\n');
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

test('service logs: a terminal’s output without frames → named line by line', async () => {
  const body = `${details} a b\r\n${details} $ `;
  const logs = { type: 'application/vnd.docker.raw-stream', body };
  const { out } = await shoal(['service', 'logs', 'web'], {
    answers: { ...objects, 'GET /services/s1/logs': logs },
  });
  assert.equal(out, 'web.3.task1task1ta@host1     | a b\r\nweb.3.task1task1ta@host1     | $ ');
});

test('service logs --all: task and node are forgotten → named by the details of the line', async () => {
  const ids = `${prefix}.node.id=n9,${prefix}.service.id=s9,${prefix}.task.id=old`;
  const names = `${prefix}.node.name=w9,${prefix}.service.name=api,${prefix}.task.slot=4`;
  const { out, seen } = await run(['--all', '--details'], [frame(1, `${ids},${names} bye\n`)]);
  assert.equal(out, 'api.4.old@w9    | bye\n');
  assert.ok(seen.some(({ request }) => request.includes('archived=all')));
});

test('stack logs → one request, printed like the logs of a service', async () => {
  const logs = { type: multiplexed, body: Buffer.concat(lines) };
  const { out, seen } = await shoal(['stack', 'logs', '-n', '5', '--no-task-ids', 'shop'], {
    answers: { ...objects, 'GET /shoal/v1/stacks/shop/logs': logs },
  });
  assert.equal(out, 'web.3@host1     | a b\n');
  assert.match(seen[0]?.request ?? '', /stacks\/shop\/logs\?.*tail=5/);
});
