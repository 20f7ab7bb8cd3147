/** Tests the steps that only look: the inventory, what runs, the comparisons and the guard. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { type AddressInfo, Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { systemDisk } from '#lib/disk/system-disk';
import { FakeClock } from '#lib/testing/fake-clock';
import { writeTakeoverFile } from '#services/daemon/node/takeover/takeover-file';
import { type ExamineDeps, examine } from './examine.ts';
import { findingJson } from './finding.ts';
import { refuseDockerUsers } from './guard.ts';
import { readStorage } from './inventory.ts';
import { requireIdleEngine, runningOf, startMsMax } from './running.ts';
import type { SavedContainer } from './steps.ts';
import { cannedDaemon, containerOf, taskOf } from './testing/canned-daemon.ts';

const mountsOf = (Name: string) => ({ Mounts: [{ Name, Destination: '/data' }] });

test('inventory: plugins, their volumes and the anonymous volume of a task → findings', async () => {
  const nfs = { type: 'nfs', device: ':/x' };
  const Volumes = [
    { Name: 'db', Driver: 'local', Options: null },
    { Name: 'share', Driver: 'local', Options: nfs },
    { Name: 'odd', Driver: 'local', Options: { o: 'uid=1' } },
    { Name: 'cloud', Driver: 'rexray' },
    ...['a', 'b', 'c'].map((letter) => ({
      Name: letter.repeat(64),
      Driver: 'local',
      Options: letter === 'c' ? nfs : null,
    })),
    { Name: 'csi', Driver: 'ebs', ClusterVolume: {} },
  ];
  const IPAM = { Config: [{ Subnet: '192.0.2.0/24' }] };
  const { findings, volumes, images, networkSettings, dataRoot } = await readStorage(
    cannedDaemon({
      '/info': {
        Name: 'w1',
        ServerVersion: '29.0.0',
        DockerRootDir: '/d',
        Swarm: { NodeID: 'n1' },
      },
      '/volumes': { Volumes, Warnings: ['plugin sshfs does not answer'] },
      '/containers/json': [
        taskOf('pg', mountsOf('a'.repeat(64))),
        taskOf('web', mountsOf('db')),
        taskOf('lender', mountsOf('b'.repeat(64))),
        containerOf('borrower', mountsOf('b'.repeat(64))),
        taskOf('remote', mountsOf('c'.repeat(64))),
      ],
      '/images/json': [{ Id: 'i', RepoTags: ['<none>:<none>'], RepoDigests: ['a@b'], Size: 7 }],
      '/networks': [{ Name: 'bridge' }, { Name: 'lan', ConfigOnly: true, IPAM }],
      '/plugins': [
        { Name: 'rexray', Enabled: true },
        { Name: 'old', Enabled: false },
      ],
    }),
  );
  assert.deepEqual(
    findings.map(findingJson).map(({ severity, kind, name }) => `${severity} ${kind} ${name}`),
    [
      'differs node w1',
      'blocks node w1',
      'blocks volume odd',
      'differs service pg',
      'differs service lender',
    ],
  );
  assert.deepEqual(
    findings.filter((one) => one.DeletesVolume).map(({ Name }) => Name),
    ['lender'],
  );
  assert.deepEqual(
    volumes.filter((v) => v.isNodeBound).map((v) => v.name),
    ['db', 'odd', 'a'.repeat(64), 'b'.repeat(64)],
  );
  assert.deepEqual(images, [{ id: 'i', references: ['a@b'], bytes: 7 }]);
  assert.equal(dataRoot, '/d');
  const pools = [{ subnet: '192.0.2.0/24', range: '', gateway: '' }];
  assert.deepEqual(networkSettings, [{ name: 'lan', options: {}, pools }]);
});

test('running: each state of a container → it counts unless it has ended or cannot start by itself', () => {
  const members = { serviceIds: ['db'], containerIds: ['id-solo'] };
  const counted = (State: string, nowMs = 0): readonly string[] => {
    const more = { State, Created: 0 };
    const all = [taskOf('db', more), containerOf('solo', more), taskOf('web'), containerOf('x')];
    const { docker, shoal } = runningOf(members, { docker: all, shoal: all }, nowMs);
    assert.deepEqual(docker, shoal);
    return docker;
  };
  for (const state of ['running', 'paused', 'restarting', 'removing', 'unheard-of']) {
    assert.deepEqual(counted(state), ['db.1.t1', 'solo'], state);
  }
  assert.deepEqual(counted('created'), ['db.1.t1']);
  assert.deepEqual([counted('created', startMsMax), counted('exited'), counted('dead')].flat(), []);
});

const examineDeps: ExamineDeps = {
  ...{ clock: new FakeClock(), engine: undefined, shoal: cannedDaemon({}) },
  ...{ dockerRoot: '', hostname: 'w1', addresses: ['127.0.0.2', '127.0.0.1'] },
  volumes: { find: async () => undefined },
};

test('examine: a port answers on one address, then on none → fine, then a problem', async () => {
  let greeting = 'hello';
  const server = new Server((socket) => socket.on('error', () => undefined).end(greeting));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const ports = ['tcp', 'udp'].map((protocol) => ({ port, protocol, mode: 'host' as const }));
  const look = () => examine({ containers: [], volumes: [], ports }, examineDeps);
  const open = await look();
  // As Docker's proxy does if nothing listens in the container.
  greeting = '';
  const [proxied] = await look().finally(() => server.close());
  assert.equal(proxied?.problem, 'connections are refused', 'the problem of the first address');
  const subject = `port ${port}/tcp on w1`;
  assert.deepEqual(open, [{ subject, problem: '' }]);
  assert.deepEqual(await look(), [{ subject, problem: 'connections are refused' }]);
});

test('examine: containers → a problem for each that is worse off than in Docker', async () => {
  const sick = { Running: true, Health: { Status: 'unhealthy', FailingStreak: 3 } };
  const states = { up: { Running: true }, down: {}, resting: {}, sick, chronic: sick };
  const shoal = cannedDaemon({
    '/containers/json': Object.keys(states).map((name) => containerOf(name)),
    ...Object.fromEntries(
      Object.entries(states).map(([name, State]) => [`/containers/id-${name}/json`, { State }]),
    ),
  });
  const engine = cannedDaemon({
    '/containers/json': [],
    '/containers/id-chronic/json': { State: sick },
  });
  const containers = [...Object.keys(states), 'lost'].map(
    (name) => ({ id: `id-${name}`, name, isRunning: name !== 'resting' }) as SavedContainer,
  );
  const found = await examine(
    { containers, volumes: [], ports: [] },
    { ...examineDeps, shoal, engine },
  );
  assert.deepEqual(
    found.map(({ problem }) => problem),
    ['', 'it does not run', '', 'it is unhealthy', '', 'Shoal does not have it'],
  );
});

test("guard: Docker's task or moved container has the volume, or Docker fails → no start", async (t) => {
  const dataRoot = await mkdtemp(join(tmpdir(), 'shoal-guard-'));
  let status = 200;
  const containers = [
    taskOf('db', mountsOf('ofTask')),
    taskOf('old', { ...mountsOf('ofEnded'), State: 'exited' }),
    containerOf('solo', mountsOf('ofMoved')),
    containerOf('backup', mountsOf('ofBackup')),
  ];
  const server = createServer(({ url }, response) => {
    const answer = url === '/version' ? { ApiVersion: '1.41' } : containers;
    response.writeHead(status).end(JSON.stringify(answer));
  }).listen(join(dataRoot, 'engine.sock'));
  t.after(() => server.close());
  t.after(() => rm(dataRoot, { recursive: true }));
  const dockerHost = `unix://${dataRoot}/engine.sock`;
  await writeTakeoverFile(systemDisk, dataRoot, { dockerHost, dockerRoot: '' });
  const start = (volume: string): Promise<void> =>
    refuseDockerUsers([volume], ['solo'], { clock: new FakeClock(), disk: systemDisk, dataRoot });
  await assert.rejects(start('ofTask'), /volume ofTask is in use by Docker's container db.1.t1/);
  await assert.rejects(start('ofMoved'), /Docker's container solo/);
  for (const volume of ['ofEnded', 'ofBackup', 'other']) await start(volume);
  status = 500;
  await assert.rejects(start('other'), /cannot tell whether Docker uses volume other/);
  server.close().closeAllConnections();
  await start('ofTask');
});

test('retire: Docker has started a container since the last move → refused', () => {
  const parked = containerOf('solo', { State: 'exited' });
  requireIdleEngine([parked], 0);
  const late = [parked, containerOf('late'), taskOf('db')];
  assert.throws(() => requireIdleEngine(late, 0), /\(late, db\.1\.t1\): stop them/);
});
