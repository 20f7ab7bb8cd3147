import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import type { Volume } from '#machine/volumes/volumes';
import { validateNodeDescription } from '#manager/model/node-description';
import { anonymousLabel, volumeReportPeriodMs } from '#model/volumes/report';
import { NodeDescription } from '#proto/gen/swarm';
import { Describer } from './describer.ts';
import { reportedVolumes, VolumeReport } from './volume-report.ts';

const volume = (name: string, changes: Partial<Volume> = {}): Volume => ({
  name,
  driver: 'local',
  labels: {},
  options: {},
  createdAt: '2026-01-01T10:00:00.500Z',
  ownerTaskId: '',
  mountpoint: `/v/${name}/_data`,
  ...changes,
});

test('volume report: → named volumes, oldest first; shares and memory are not bound to the node', () => {
  const share = { type: 'nfs', device: ':/x', o: 'addr=nas' };
  const memory = { type: 'tmpfs', device: 'tmpfs' };
  const directory = { type: 'none', device: '/srv', o: 'bind' };
  const { volumes: reported, hasUnlistedVolumes } = reportedVolumes(
    [
      volume('young', { createdAt: '2026-02-01T10:00:00Z' }),
      volume('share', { options: share }),
      volume('memory', { options: memory }),
      volume('directory', { options: directory }),
      volume('0123', { labels: { [anonymousLabel]: '' } }),
    ],
    [],
  );
  assert.equal(hasUnlistedVolumes, false);
  assert.deepEqual(
    reported.map(({ name, driver, nodeBound }) => [name, driver, nodeBound]),
    [
      ['directory', '', true],
      ['memory', '', false],
      ['share', '', false],
      ['young', '', true],
    ],
  );
  assert.deepEqual(reported[0]?.createdAt, { seconds: 1_767_261_600, nanos: 0 });
});

test('volume report: more than fit → says so, keeps those that may have options, and is accepted', () => {
  const many = Array.from({ length: 5000 }, (_, index) => volume(`volume-${10_000 + index}`));
  const young = {
    createdAt: '2026-03-01T10:00:00Z',
    options: { type: 'none', device: '/', o: 'bind' },
  };
  const special = [
    volume('bound', young),
    volume('broken', { createdAt: '', damage: 'is empty' }),
    volume('nameless', { ...young, labels: { [anonymousLabel]: '' } }),
  ];
  const removals = ['bound', ...many.map(({ name }) => `old-${name}`)].map((name) => ({
    name,
    atMs: 5,
  }));
  const reported = reportedVolumes([...many, ...special], removals);
  const { volumes, removedVolumes, hasUnlistedVolumes } = reported;
  assert.ok(volumes.length > 300 && hasUnlistedVolumes);
  assert.deepEqual(
    volumes.slice(0, 4).map(({ name }) => name),
    ['broken', 'bound', 'nameless', 'volume-10000'],
  );
  assert.equal(removedVolumes[0]?.name, 'old-volume-10000');
  validateNodeDescription(NodeDescription.create(reported));
});

test('volume report: the list cannot be read → keeps the last one, says so, and tries again', async () => {
  const clock = new FakeClock();
  let all: Volume[] | undefined = [volume('a')];
  let listener = (): void => {};
  const volumes = {
    list: async () => all ?? Promise.reject(new Error('EIO')),
    removals: async () => [],
    watch: (added: () => void) => {
      listener = added;
      return () => {};
    },
  };
  const report = new VolumeReport({ volumes, clock, log: nullLogger, onChange: () => {} });
  const read = async (): Promise<unknown> => {
    clock.advance(60_000);
    await report.refresh();
    return [report.reported.volumes.length, report.reported.hasUnlistedVolumes];
  };
  await report.start();
  all = undefined;
  listener();
  assert.deepEqual(await read(), [1, true]);
  all = [volume('a'), volume('b')];
  assert.deepEqual(await read(), [2, false]);
});

test('node description: volumes change → one new description for all; no change → none', async () => {
  const clock = new FakeClock();
  const all = [volume('a')];
  let listener = (): void => {};
  let reads = 0;
  const sent: string[][] = [];
  const describer = new Describer({
    volumeWork: {
      operationIds: [],
      watch: () => () => undefined,
      versions: { rsyncVersion: '', resticVersion: '' },
      lookForPrograms: async () => undefined,
    },
    clock,
    random: seededRandom(1),
    log: nullLogger,
    volumes: {
      list: async () => {
        reads++;
        return all;
      },
      removals: async () => [],
      watch: (added) => {
        listener = added;
        return () => {
          listener = () => {};
        };
      },
    },
    describe: () => NodeDescription.create({ hostname: 'host1' }),
    onChange: ({ volumes }) => sent.push(volumes.map(({ name }) => name)),
  });
  await describer.readVolumes();
  assert.deepEqual(
    describer.refresh().volumes.map(({ name }) => name),
    ['a'],
  );
  describer.start();
  await clock.advanceAsync(60_000);
  assert.deepEqual([sent, reads], [[], 1], 'nothing is read while nothing changes');
  for (const name of ['b', 'c']) {
    all.push(volume(name));
    listener();
    await clock.advanceAsync(100);
  }
  await clock.advanceAsync(volumeReportPeriodMs);
  assert.deepEqual([sent, reads], [[['a', 'b', 'c']], 2]);
  listener();
  await clock.advanceAsync(volumeReportPeriodMs);
  assert.deepEqual([sent.length, reads], [1, 3], 'the same volumes are not sent again');
  await describer.stop();
});

test('volume report: a name fits several stacks → it has the stack that has created it', () => {
  const labels = { 'com.docker.stack.namespace': 'shop' };
  const all = ['bank_eu_db', 'shop_db', 'shop_eu_db'].map((name) => volume(name, { labels }));
  assert.deepEqual(
    reportedVolumes(all, []).volumes.map(({ stack }) => stack),
    ['', '', 'shop'],
  );
});
