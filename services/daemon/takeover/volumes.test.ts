import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, test } from 'node:test';
import * as fc from 'fast-check';
import { systemDisk } from '#lib/disk/system-disk';
import { FakeClock } from '#lib/testing/fake-clock';
import type { ContainerInfo } from '#machine/runtime/types';
import { LocalVolumes } from '#machine/volumes/volumes';
import { anonymousLabel } from '#model/volumes/report';
import type { DockerVolume } from './docker-volumes.ts';
import { examine } from './examine.ts';
import { keepVolume, unkeepVolume } from './replicas.ts';
import { serviceIdLabel } from './running.ts';
import { keepOwnVolumes, ownVolumes } from './shoal-data.ts';
import { cannedDaemon } from './testing/canned-daemon.ts';
import { shareVolumes } from './volumes.ts';

const clock = new FakeClock();
const anonymous = 'a'.repeat(64);
const nfs = { type: 'nfs', device: ':/export', o: 'addr=192.0.2.1' };
const plain = { labels: {}, options: {}, ownerTaskId: '' };
const no = async (): Promise<boolean> => false;
const seed = (directory: string): Promise<void> => writeFile(join(directory, 'seed'), '');

let root: string;
let volumes: LocalVolumes;
let ofDocker: DockerVolume[];
let users: string[];

const dataOf = (name: string): string => join(root, 'docker/volumes', name, '_data');
const dockerFiles = async (): Promise<string[]> =>
  (await readdir(join(root, 'docker'), { recursive: true })).sort();

function restart(): void {
  volumes = new LocalVolumes({ directory: join(root, 'shoal') }, { clock, disk: systemDisk });
}

async function addToDocker(Name: string, more: Partial<DockerVolume> = {}): Promise<void> {
  await mkdir(dataOf(Name), { recursive: true });
  await writeFile(join(dataOf(Name), 'rows'), Name);
  ofDocker.push({ Name, Driver: 'local', Mountpoint: dataOf(Name), ...more });
}

function engine(): ReturnType<typeof cannedDaemon> {
  const each = ofDocker.map((volume) => [`/volumes/${volume.Name}`, volume]);
  return cannedDaemon({ '/volumes': { Volumes: ofDocker }, ...Object.fromEntries(each) });
}

async function share(): Promise<readonly string[]> {
  const directory = join(root, 'shoal');
  const deps = { disk: systemDisk, volumes, directory, usersOf: async () => users };
  const unshared = await shareVolumes(engine(), deps, assert.fail, new AbortController().signal);
  for (const { name, problem } of unshared) assert.ok(problem.startsWith(`volume ${name}`));
  return unshared.map(({ problem }) => problem);
}

const restore = (name: string): Promise<void> =>
  volumes.replace(name, { check: async () => {}, write: seed, isUsed: no });
const fill = async (name: string): Promise<void> =>
  volumes.fill(await volumes.inspect(name), no, (path) => seed(path).then(() => true));

describe('volumes of Docker', () => {
  beforeEach(async () => {
    root = await mkdtemp(join(tmpdir(), 'shoal-shared-'));
    [ofDocker, users] = [[], []];
    restart();
    await addToDocker('db', { Labels: { stack: 'shop' } });
  });
  afterEach(() => rm(root, { recursive: true, force: true }));

  test('share: each kind of volume → linked, recreated or left out; Docker keeps its files', async () => {
    await addToDocker(anonymous);
    await addToDocker('share', { Options: nfs });
    await addToDocker('cloud', { Driver: 'rexray' });
    const before = await dockerFiles();
    assert.deepEqual(await share(), []);
    const listed = await volumes.list();
    assert.deepEqual(
      listed.map(({ name, labels, options, link }) => [name, labels, options, link?.target]),
      [
        [anonymous, { [anonymousLabel]: '' }, {}, dataOf(anonymous)],
        ['db', { stack: 'shop' }, {}, dataOf('db')],
        ['share', {}, nfs, undefined],
      ],
    );
    assert.deepEqual(await share(), []);
    assert.deepEqual(await volumes.list(), listed);
    assert.deepEqual(await dockerFiles(), before);
  });

  test("shared: any history of requests and damage → Docker's files stay as they are", async () => {
    const inShoal = (path: string): string => join(root, 'shoal', path);
    const actions: Readonly<Record<string, () => Promise<unknown>>> = {
      share,
      restart: async () => restart(),
      remove: () => volumes.remove('db', []),
      restore: () => restore('db'),
      fill: () => fill('db'),
      create: () => volumes.create({ name: 'db', ...plain }),
      use: () => volumes.use(['db'], no),
      damageRecord: () => writeFile(inShoal('db/volume.json'), '{'),
      damageState: () => writeFile(inShoal('.docker'), 'own').then(restart),
    };
    const before = await dockerFiles();
    const histories = fc.array(fc.constantFrom(...Object.keys(actions)), { minLength: 5 });
    const property = fc.property(histories, async (history) => {
      await rm(inShoal(''), { recursive: true, force: true });
      restart();
      await share();
      // Some are refused, which is fine here.
      for (const name of history) await actions[name]?.().catch(() => undefined);
      assert.deepEqual(await dockerFiles(), before);
      assert.equal(await readFile(join(dataOf('db'), 'rows'), 'utf8'), 'db');
    });
    await fc.assert(property, { seed: 1, numRuns: 12 });
  });

  test('shared: removed → the data is not given up, and the next share brings the same volume', async () => {
    await share();
    const first = await volumes.inspect('db');
    await assert.rejects(restore('db'), /shared with Docker until "shoal takeover finish"/);
    await volumes.remove('db', []);
    assert.deepEqual(await volumes.removals(), []);
    await seed(dataOf('db'));
    await share();
    assert.deepEqual(await volumes.inspect('db'), first);
  });

  test('linked: filled, restored and removed after the takeover → one inode, then the data is freed', async () => {
    await rm(join(dataOf('db'), 'rows'));
    await share();
    const { ino } = await stat(dataOf('db'));
    await fill('db');
    assert.deepEqual(await readdir(dataOf('db')), ['seed']);
    await volumes.links.takeOwnership();
    restart();
    await writeFile(join(dataOf('db'), 'old'), '');
    await restore('db');
    assert.deepEqual(
      [await readdir(dataOf('db')), (await stat(dataOf('db'))).ino],
      [['seed'], ino],
    );
    await volumes.remove('db', []);
    assert.deepEqual([await dockerFiles(), await volumes.list()], [['volumes'], []]);
  });

  test("linked: Docker's directory is gone → never an empty volume; an anonymous link is dropped", async () => {
    await addToDocker(anonymous);
    await share();
    await rm(join(root, 'docker/volumes'), { recursive: true });
    assert.match((await share()).join(), /volume db has no directory/);
    const request = { name: 'db', ...plain };
    const missing = /volume db was taken over from Docker, but its data in .* is missing/;
    await assert.rejects(volumes.provide(request), missing);
    await assert.rejects(volumes.create(request), missing);
    await assert.rejects(volumes.use(['db'], no), missing);
    await assert.rejects(restore('db'), missing);
    assert.deepEqual(await dockerFiles(), []);
    assert.deepEqual(
      (await volumes.list()).map(({ name }) => name),
      ['db'],
    );
  });

  test('share: Shoal has the name → refused, unless its volume is empty and unused', async () => {
    const { mountpoint } = await volumes.create({ name: 'db', ...plain });
    const conflict = /^volume db exists in Docker and in Shoal, with separate data[^;]*$/;
    const examined = async (): Promise<string | undefined> => {
      const daemons = { engine: engine(), shoal: cannedDaemon({}) };
      const deps = { ...daemons, clock, volumes, dockerRoot: '', hostname: 'w1', addresses: [] };
      return (await examine({ containers: [], ports: [], volumes: ['db'] }, deps))[0]?.problem;
    };
    users = ['c1'];
    assert.match((await share()).join(';'), conflict);
    users = [];
    await seed(mountpoint);
    assert.match((await share()).join(';'), conflict);
    assert.match((await examined()) ?? '', /its data is in .*shoal\/db\/_data, not in Docker's/);
    await rm(join(mountpoint, 'seed'));
    assert.deepEqual([await share(), await examined()], [[], '']);
    ofDocker = [];
    await addToDocker('db', { Options: nfs });
    assert.match((await share()).join(';'), conflict);
  });

  test("share: Shoal's directory is a link to Docker's → refused, and nothing is deleted", async () => {
    await symlink(join(root, 'docker/volumes'), join(root, 'shoal'));
    await rm(join(dataOf('db'), 'rows'));
    assert.match((await share()).join(), /is Docker's directory/);
    assert.deepEqual(await readdir(dataOf('db')), []);
  });
});

describe('anonymous volumes of tasks', () => {
  beforeEach(async () => {
    root = await mkdtemp(join(tmpdir(), 'shoal-kept-'));
    [ofDocker, users] = [[], []];
    restart();
  });
  afterEach(() => rm(root, { recursive: true, force: true }));

  async function keep(source: string): Promise<string[]> {
    const lines: string[] = [];
    const post = async <T>(_: string, { body }: { body?: unknown } = {}): Promise<T> => {
      const { Name } = body as DockerVolume;
      const volume = { Name, Driver: 'local', Mountpoint: dataOf(Name) };
      await mkdir(volume.Mountpoint, { recursive: true });
      if (!ofDocker.some((one) => one.Name === Name)) ofDocker.push(volume);
      return volume as T;
    };
    const deps = { clock, disk: systemDisk, engine: { ...engine(), post } };
    await keepVolume({ source, name: 'kept', target: '/data' }, deps, (line) => lines.push(line));
    return lines;
  }

  test('keep: repeated → the same directory is that of a named volume, which Shoal shares', async () => {
    await addToDocker(anonymous);
    const { ino } = await stat(dataOf(anonymous));
    assert.deepEqual([await keep(anonymous), await keep(anonymous), await share()], [[], [], []]);
    assert.equal((await stat((await volumes.inspect('kept')).mountpoint)).ino, ino);
  });

  test('unkeep: repeated → the anonymous volume has its directory again', async () => {
    await addToDocker(anonymous);
    await keep(anonymous);
    const deps = { clock, disk: systemDisk, engine: { ...engine(), post: assert.fail } };
    const volume = { source: anonymous, name: 'kept', target: '/data' };
    for (let round = 0; round < 2; round++) await unkeepVolume(volume, deps);
    assert.equal(await readFile(join(dataOf(anonymous), 'rows'), 'utf8'), anonymous);
    assert.deepEqual(await readdir(dataOf('kept')), []);
  });

  test('keep: the name has the data of an earlier move → that gets another name', async () => {
    await addToDocker('kept');
    await addToDocker(anonymous);
    const [, aside = ''] = /^volume (\S+) now has/.exec((await keep(anonymous)).join()) ?? [];
    assert.equal(await readFile(join(dataOf(aside), 'rows'), 'utf8'), 'kept');
    assert.equal(await readFile(join(dataOf('kept'), 'rows'), 'utf8'), anonymous);
  });

  test('undo: volumes that Shoal has created → named, and the anonymous one outlasts its task', async () => {
    await addToDocker('db-1');
    await share();
    for (const name of ['db-2', 'other'])
      await seed((await volumes.create({ ...plain, name })).mountpoint);
    await volumes.create({ ...plain, name: anonymous, ownerTaskId: 't1' });
    const mounts = [anonymous, 'db-1'].map((volume) => ({ volume, target: '/data' }));
    const containers = [
      {
        name: 'db.1.t1',
        state: 'running',
        labels: { [serviceIdLabel]: 's' },
        request: { mounts },
      } as unknown as ContainerInfo,
    ];
    const deps = { disk: systemDisk, volumes };
    const own = await ownVolumes(containers, ['db-{{.Task.Slot}}'], deps);
    assert.deepEqual(
      own.map(({ name, user, hasFiles }) => [name, user, hasFiles]),
      [
        [anonymous, '/data of db.1.t1', false],
        ['db-2', '', true],
      ],
    );
    assert.equal((await keepOwnVolumes(containers, ['s'], deps)).length, 1);
    await volumes.removeOwnedBy('t1');
    assert.deepEqual((await volumes.inspect(anonymous)).labels, {});
  });
});
