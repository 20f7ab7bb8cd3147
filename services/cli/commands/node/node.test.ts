import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shoal } from '../../testing/shoal.ts';

test('node promote: tasks need a worker → names them; one that would wait needs consent', async () => {
  const node = {
    ID: 'n',
    Version: { Index: 1 },
    Spec: { Role: 'worker' },
    Status: { State: 'ready' },
    Description: { Hostname: 'w1' },
  };
  const task = (ServiceID: string, constraint: string): object => ({
    ...{ ServiceID, Slot: 1, NodeID: 'n' },
    Spec: {
      Placement: { Constraints: [constraint] },
      ContainerSpec: { Mounts: [{ Type: 'volume', Source: 'data' }] },
    },
  });
  const answers = {
    'GET /nodes/w1': { body: node },
    'GET /tasks': { body: [task('s', 'node.role == worker'), task('t', 'node.role!=worker')] },
    'GET /services': { body: [{ ID: 's', Spec: { Name: 'db' } }] },
    'POST /nodes/n/update': {},
  };
  const words = ['node', 'promote', 'w1'];
  const { code, err, seen } = await shoal(words, { answers });
  assert.deepEqual([code, seen.filter(({ request }) => request.startsWith('POST'))], [1, []]);
  assert.match(
    err,
    /^[^\n]*w1 stops task db.1, which needs node.role == worker.\n {2}Move its volume data [^\n]*\nError.*--yes/,
  );
  assert.equal((await shoal([...words, '--yes'], { answers })).code, 0);
  const idle = { 'GET /nodes/w0': { body: { ...node, ID: 'idle' } } };
  const both = await shoal(['node', 'promote', 'w0', 'w1'], { answers: { ...answers, ...idle } });
  assert.deepEqual(
    [both.code, both.seen.some(({ request }) => request.startsWith('POST'))],
    [1, false],
  );
  const harmless = [
    { 'GET /nodes/w1': { body: { ...node, Status: { State: 'down' } } } },
    { 'GET /tasks': { body: [{ ...task('s', 'node.role==worker'), Slot: undefined }] } },
  ];
  for (const other of harmless) {
    const run = await shoal(words, { answers: { ...answers, ...other } });
    assert.deepEqual([run.code, run.err.includes('stops task db')], [0, true]);
  }
});

test('node update --label-rm: a name that every object inherits → no such label', async () => {
  const answers = { 'GET /nodes/w1': { body: { ID: 'n', Version: { Index: 1 }, Spec: {} } } };
  const { code, err } = await shoal(['node', 'update', '--label-rm', 'constructor', 'w1'], {
    answers,
  });
  assert.equal(code, 1);
  assert.match(err, /key constructor doesn't exist/);
});

test('node update --availability drain: replicas wait for volumes → names them', async () => {
  const node = (Labels = {}): object => ({
    ...{ ID: 'n', Version: { Index: 1 }, Description: { Hostname: 'm3' } },
    Spec: { Role: 'manager', Labels },
  });
  const services: [string, string, object?][] = [
    ['db', 'data-{{.Task.Slot}}'],
    ['files', 'share'],
    ['cache', 'data-1', { 'shoal.volumes.away': 'move' }],
    ['queue', 'data-1', { 'shoal.volumes.drain': 'move' }],
  ];
  const tasks = services.map(([ServiceID, Source]) => ({
    ...{ ServiceID, Slot: 1 },
    Spec: { ContainerSpec: { Mounts: [{ Type: 'volume', Source }] } },
  }));
  const Volumes = [
    { Name: 'data-1', NodeID: 'n', NodeBound: true },
    { Name: 'data-2', NodeID: 'other', NodeBound: true },
    { Name: 'share', NodeID: 'n' },
  ];
  const answers = {
    'GET /nodes/m3': { body: node() },
    'GET /nodes/n': { body: node() },
    'GET /tasks': { body: tasks },
    'GET /services': {
      body: services.map(([ID, , Labels]) => ({ ID, Spec: { Name: ID, Labels } })),
    },
    'GET /shoal/v1/volumes': { body: { Volumes } },
    'POST /nodes/n/update': {},
  };
  const drain = async (more = {}): Promise<string> => {
    const words = ['node', 'update', '--availability', 'drain', 'm3'];
    const { code, out, err } = await shoal(words, { answers: { ...answers, ...more } });
    assert.deepEqual([code, out], [0, 'm3\n']);
    return err;
  };
  assert.match(
    await drain(),
    /there:\n {2}db: data-1\nTo .*"shoal node drain m3".*"shoal volume move /,
  );
  assert.equal(
    await drain({ 'GET /nodes/n': { body: node({ 'shoal.volumes.drain': 'keep' }) } }),
    '',
  );
  assert.match(await drain({ 'GET /tasks': { status: 503 } }), /cannot tell which tasks wait/);
});
