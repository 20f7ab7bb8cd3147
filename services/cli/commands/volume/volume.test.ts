import assert from 'node:assert/strict';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { shoal } from '../../testing/shoal.ts';

const data = {
  Name: 'data',
  Driver: 'local',
  Scope: 'local',
  Mountpoint: '/v/data/_data',
  Labels: { team: 'web' },
};

const worker = { 'GET /info': { body: { Swarm: { ControlAvailable: false } } } };

test('volume create: flags → the request; prints the name', async () => {
  const answers = { 'POST /volumes/create': { status: 201, body: data } };
  const words =
    'volume create --label team=web -o type=tmpfs -o device=tmpfs -o o=size=1m,uid=5 data';
  const { code, out, seen } = await shoal(words.split(' '), { answers });
  assert.deepEqual([code, out], [0, 'data\n']);
  assert.deepEqual(seen[0]?.body, {
    Name: 'data',
    Driver: 'local',
    DriverOpts: { type: 'tmpfs', device: 'tmpfs', o: 'size=1m,uid=5' },
    Labels: { team: 'web' },
  });
});

test('volume ls: on a worker → a table or only the names, sorted', async () => {
  const body = { Volumes: [data, { ...data, Name: 'cache' }], Warnings: null };
  const answers = { ...worker, 'GET /volumes': { body } };
  const { out, seen } = await shoal(['volume', 'ls', '-f', 'dangling=true'], { answers });
  assert.match(out, /^DRIVER +VOLUME NAME\nlocal +cache\nlocal +data\n$/);
  assert.match(seen[1]?.request ?? '', /^GET \/volumes\?filters=\{"dangling":/);
  assert.equal((await shoal(['volume', 'ls', '-q'], { answers })).out, 'cache\ndata\n');
  const none = { answers: { 'GET /volumes': { body: { Volumes: null } } } };
  assert.equal((await shoal(['volume', 'ls', '-q', '--local'], none)).out, '');
});

test('volume ls: on a manager → the volumes of all nodes; --local → of this node', async () => {
  const on = (Name: string, Hostname: string, NodeState = 'ready') => {
    return { Name, Driver: 'local', CreatedAt: '', NodeID: `id-${Hostname}`, Hostname, NodeState };
  };
  const body = { Volumes: [on('db', 'w2', 'down'), on('data', 'w1'), on('db', 'w1')] };
  const answers = {
    'GET /info': { body: { Swarm: { ControlAvailable: true } } },
    'GET /shoal/v1/volumes': { body },
    'GET /volumes': { body: { Volumes: [data] } },
  };
  const { out } = await shoal(['volume', 'ls'], { answers });
  assert.deepEqual(
    out.split('\n').map((line) => line.split(/ {2,}/)),
    [
      ['DRIVER', 'VOLUME NAME', 'NODE'],
      ['local', 'data', 'w1'],
      ['local', 'db', 'w1'],
      ['local', 'db', 'w2 (down)'],
      [''],
    ],
  );
  const refused = await shoal(['volume', 'ls', '-f', 'label=x'], { answers });
  assert.match(refused.err, /add --local/);
  const local = await shoal(['volume', 'ls', '--local', '-f', 'label=x'], { answers });
  assert.match(local.out, /^DRIVER +VOLUME NAME\nlocal +data\n$/);
});

test('volume inspect and rm: one of two is missing → the other is handled, exit code 1', async () => {
  const answers = { 'GET /volumes/data': { body: data }, 'DELETE /volumes/data': { status: 204 } };
  const shown = await shoal(['volume', 'inspect', '-f', '{{.Name}}', 'data', 'x'], { answers });
  assert.deepEqual([shown.code, shown.out], [1, 'data\n']);
  const removed = await shoal(['volume', 'rm', 'x', 'data'], { answers });
  assert.deepEqual([removed.code, removed.out], [1, 'data\n']);
  assert.match(removed.err, /DELETE \/volumes\/x not found/);
});

test('volume rm --node: → never the route for the volumes of this node', async () => {
  const answers = { 'DELETE /shoal/v1/volumes/data': { status: 204 } };
  const { code, out, seen } = await shoal(['volume', 'rm', '--node', 'w1', 'data'], { answers });
  assert.deepEqual([code, out, seen.length], [0, 'data\n', 1]);
  assert.equal(seen[0]?.request, 'DELETE /shoal/v1/volumes/data?node=w1');
  const older = { answers: { 'DELETE /volumes/data': { status: 204 } } };
  assert.equal((await shoal(['volume', 'rm', '--node', 'w1', 'data'], older)).code, 1);
  const empty = await shoal(['volume', 'rm', '--node', '', 'data'], { answers });
  assert.deepEqual([empty.code, empty.seen], [1, []]);
});

test('volume backup: → standard output or a file, which only appears when it is complete', async () => {
  const route = 'GET /shoal/v1/volumes/db/archive';
  const answers = { [route]: { type: 'application/x-tar', body: 'tar' } };
  const { out, seen } = await shoal(['volume', 'backup', 'db', '--node', 'w1'], { answers });
  assert.deepEqual([out, seen[0]?.request], ['tar', `${route}?node=w1`]);
  const folder = await mkdtemp(join(tmpdir(), 'shoal-volume-'));
  try {
    const words = ['volume', 'backup', 'db', '-o', join(folder, 'db.tar')];
    const broken = { [route]: { body: 'ta', breaksOff: true } };
    const { code, err } = await shoal(words, { answers: broken });
    assert.deepEqual([code, await readdir(folder)], [1, []]);
    assert.match(err, /the backup is incomplete/);
    assert.equal((await shoal(words, { answers })).code, 0);
    assert.equal(await readFile(join(folder, 'db.tar'), 'utf8'), 'tar');
  } finally {
    await rm(folder, { recursive: true });
  }
});

test('volume restore: → sends standard input; prints notes and the name', async () => {
  const route = 'PUT /shoal/v1/volumes/db/archive';
  const answers = { [route]: { body: { Notes: ['null: device left out'] } } };
  const words = ['volume', 'restore', '--force', 'db'];
  const { out, err, seen } = await shoal(words, { answers, input: 'tar' });
  assert.equal(out, 'db\n');
  assert.match(err, /^Note: null: device left out\nNote: .*"shoal backup run db"\n$/);
  assert.deepEqual([seen[0]?.request, seen[0]?.body], [`${route}?force=1`, 'tar']);
});

test('inspect: a volume of another node → found and named, but after a service of its name', async () => {
  const remote = { 'GET /shoal/v1/volumes/data': { body: { ...data, Hostname: 'w1' } } };
  for (const words of [['volume', 'inspect'], ['inspect'], ['inspect', '--type', 'volume']]) {
    const { out, err } = await shoal([...words, '-f', '{{.Name}}', 'data'], { answers: remote });
    assert.deepEqual([out, err], ['data\n', 'Note: volume data is on node w1\n']);
  }
  const answers = { ...remote, 'GET /services/data': { body: { ID: 's1' } } };
  assert.equal((await shoal(['inspect', '-f', '{{.ID}}', 'data'], { answers })).out, 's1\n');
});

function infoOf(ServerVersion: string, LocalNodeState = 'active'): { body: object } {
  return { body: { ServerVersion, Swarm: { LocalNodeState } } };
}

test('volume prune: → asks first; --all sends the filter', async () => {
  const body = { VolumesDeleted: ['data'], SpaceReclaimed: 2000 };
  const answers = { 'POST /volumes/prune': { body } };
  const declined = await shoal(['volume', 'prune'], { answers, input: 'n\n' });
  assert.match(
    declined.err,
    /WARNING! This will remove anonymous local volumes that no container uses/,
  );
  assert.ok(declined.seen.every(({ request }) => request.startsWith('GET')));
  const { out, seen } = await shoal(['volume', 'prune', '--all', '--force'], { answers });
  assert.equal(out, 'Deleted Volumes:\ndata\n\nTotal reclaimed space: 2kB\n');
  assert.match(seen.at(-1)?.request ?? '', /filters=\{"all":(\["true"\]|\{"true":true\})\}$/);
});

test('volume prune --all: named volumes → listed first, and only those go, with consent', async () => {
  const answers = {
    'GET /info': infoOf('29.0.0+shoal-0-7-0'),
    'GET /shoal/v1/volume-prune': { body: { Names: ['shop_db'], Anonymous: 2 } },
    'POST /shoal/v1/volume-prune': { body: { VolumesDeleted: ['shop_db'] } },
  };
  const words = ['volume', 'prune', '--all'];
  const piped = await shoal(words, { answers, input: 'y\n' });
  assert.match(piped.err, /deletes volume shop_db.*2 unused anonymous volumes.*add --yes/s);
  assert.equal(piped.code, 1);
  assert.ok(piped.seen.every(({ request }) => request.startsWith('GET')));
  const asked = await shoal(words, { answers, input: 'y\n', isTerminal: true });
  assert.match(asked.err, /volume shop_db.*Are you sure/s);
  assert.deepEqual([asked.code, asked.seen.at(-1)?.body], [0, { Names: ['shop_db'] }]);
});
