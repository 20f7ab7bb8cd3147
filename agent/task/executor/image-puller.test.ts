import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { abortable } from '#lib/signal';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import type { ImageInfo, Images, PullOptions } from '#machine/images/types';
import { plainImageConfig } from '#machine/runtime/testing/defaults';
import { ImageLocation } from '#proto/gen/shoal';
import { ImageCopier } from '../../images/image-copier.ts';
import { noCopies } from '../../images/testing/no-copies.ts';
import { ImagePuller, type ImagePullerDeps, type Waiter } from './image-puller.ts';
import { parseRegistryAuth } from './registry-auth.ts';

const info: ImageInfo = {
  name: 'web:1',
  digest: '',
  configDigest: '',
  sizeBytes: 0,
  createdAt: '',
  labels: {},
  architecture: '',
  os: '',
  healthcheck: undefined,
  volumes: [],
  config: plainImageConfig,
  layerBytes: [],
};

const present: ImageInfo = { ...info, name: 'docker.io/library/present:latest' };

function bench(copier: ImagePullerDeps['copier'] = noCopies) {
  const pulls: {
    readonly gate: PromiseWithResolvers<ImageInfo>;
    readonly signal: AbortSignal;
    readonly options: PullOptions;
  }[] = [];
  const images: Images = {
    find: async (reference) => (/^(present|sha256:)/.test(reference) ? present : undefined),
    list: async () => [],
    damaged: () => [],
    pull: (_reference, _auth, signal, _onProgress, options = {}) => {
      const gate = Promise.withResolvers<ImageInfo>();
      pulls.push({ gate, signal, options });
      return abortable(gate.promise, signal);
    },
    importArchive: async () => [],
    copyOut: async () => false,
    users: async () => ({ passwd: '', group: '' }),
    tag: async () => {},
    remove: async () => ({ untagged: [], deleted: [] }),
  };
  const clock = new FakeClock();
  return { pulls, keeper: new ImagePuller({ images, log: nullLogger, clock, copier }) };
}

const waiter = ({ signal }: AbortController): Waiter => ({
  taskId: 't',
  stack: 'shop',
  signal,
  onStatus: () => {},
});
const calm = waiter(new AbortController());

test('image puller: many tasks need the same missing image → one pull for all', async () => {
  const { pulls, keeper } = bench();
  const all = [1, 2, 3].map(() => keeper.ensure('web:1', undefined, calm));
  await settle();
  assert.equal(pulls.length, 1);
  pulls[0]?.gate.resolve(info);
  assert.deepEqual(await Promise.all(all), [info, info, info]);
});

test('image puller: a built image → the leader is asked at once, in the name of the task', async () => {
  const { pulls, keeper } = bench({
    locate: async ({ taskId }) => ImageLocation.create({ nodeId: taskId() }),
    copy: async (_wanted, { nodeId }) => ({ ...info, name: nodeId }),
  });
  const image = await keeper.ensure('web@sha256:1', undefined, { ...calm, isBuilt: true });
  assert.deepEqual([image.name, pulls], ['t', []]);
});

test('image puller: one of two tasks gives up → the pull continues; the last one → it is aborted', async () => {
  const { pulls, keeper } = bench();
  const first = new AbortController();
  const second = new AbortController();
  const results = Promise.allSettled([
    keeper.ensure('web:1', undefined, waiter(first)),
    keeper.ensure('web:1', undefined, waiter(second)),
  ]);
  await settle();
  first.abort();
  await settle();
  assert.equal(pulls[0]?.signal.aborted, false);
  second.abort();
  await settle();
  assert.equal(pulls[0]?.signal.aborted, true);
  assert.deepEqual(
    (await results).map(({ status }) => status),
    ['rejected', 'rejected'],
  );
  const again = keeper.ensure('web:1', undefined, calm);
  await settle();
  assert.equal(pulls.length, 2, 'a later task starts a new pull');
  pulls[1]?.gate.resolve(info);
  await again;
});

test('image puller: different credentials → separate pulls', async () => {
  const { pulls, keeper } = bench();
  const auth = { username: 'u', password: 'p' };
  const both = [keeper.ensure('web:1', undefined, calm), keeper.ensure('web:1', auth, calm)];
  await settle();
  assert.equal(pulls.length, 2);
  for (const { gate } of pulls) gate.resolve(info);
  await Promise.all(both);
});

test('image puller: the registry refuses → an error that explains what to do', async () => {
  const { pulls, keeper } = bench();
  const absent = keeper.ensure('web:1', undefined, calm);
  await settle();
  pulls[0]?.gate.reject(new ShoalError('not_found', 'manifest unknown'));
  await assert.rejects(absent, { code: 'not_found', message: 'No such image: web:1' });
  const secret = keeper.ensure('web:1', undefined, calm);
  await settle();
  pulls[1]?.gate.reject(new ShoalError('unauthenticated', 'login required'));
  await assert.rejects(secret, /pull access denied for web:1: login required: log in/);
});

test('image puller: a digest or id that is present → no request to the registry', async () => {
  const { pulls, keeper } = bench();
  const digest = `sha256:${'a'.repeat(64)}`;
  for (const reference of [`present@${digest}`, `present:latest@${digest}`, digest]) {
    const name = reference === digest ? present.name : `docker.io/library/present@${digest}`;
    assert.deepEqual(await keeper.ensure(reference, undefined, calm), { ...present, name });
  }
  assert.equal(pulls.length, 0);
});

test('image puller: tasks of two stacks → a pull for each, as their logins may differ', async () => {
  const { pulls, keeper } = bench();
  const both = ['shop', 'blog'].map((stack) =>
    keeper.ensure('web:1', undefined, { ...calm, stack }),
  );
  await settle();
  assert.deepEqual(
    pulls.map(({ options }) => options.stack),
    ['shop', 'blog'],
  );
  for (const { gate } of pulls) gate.resolve(info);
  await Promise.all(both);
});

test('image puller: a tag that is present → updated from its registry', async () => {
  const { pulls, keeper } = bench();
  const ensured = keeper.ensure('present', undefined, calm);
  await settle();
  assert.deepEqual(pulls[0]?.options, { isRefresh: true, stack: 'shop' });
  pulls[0]?.gate.resolve(info);
  assert.equal(await ensured, info);
});

test('image puller: the registry of a present tag does not answer or refuses → the present image', async () => {
  const { pulls, keeper } = bench();
  for (const code of ['not_found', 'unauthenticated', 'data_loss', 'unavailable'] as const) {
    const ensured = keeper.ensure('present', undefined, calm);
    await settle();
    pulls.pop()?.gate.reject(new ShoalError(code, 'no'));
    assert.equal(await ensured, present);
  }
});

const encode = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString('base64url');

test('registry auth: what clients send → user and password, or a token', () => {
  const cases: readonly [unknown, unknown][] = [
    [
      { username: 'u', password: 'p' },
      { username: 'u', password: 'p' },
    ],
    [{ auth: Buffer.from('u:p:q').toString('base64') }, { username: 'u', password: 'p:q' }],
    [
      { username: '<token>', identitytoken: 't' },
      { username: '<token>', password: '', identityToken: 't' },
    ],
    [{ registrytoken: 't' }, { username: '', password: '', registryToken: 't' }],
    [{}, undefined],
  ];
  for (const [sent, expected] of cases) assert.deepEqual(parseRegistryAuth(encode(sent)), expected);
  assert.equal(parseRegistryAuth(''), undefined);
  assert.throws(() => parseRegistryAuth('!!'), /credentials in the service cannot be read/);
});

test('image puller: the registry cannot be reached → a final error, so that another node may try', async () => {
  const { pulls, keeper } = bench();
  const waiting = keeper.ensure('web:1', undefined, calm);
  await settle();
  pulls[0]?.gate.reject(new ShoalError('unavailable', 'registry r is not reachable'));
  const message = 'No such image: web:1 (registry r is not reachable)';
  await assert.rejects(waiting, { code: 'not_found', message });
});

test('image puller: a node or the leader is silent about a digest → the error says so', async () => {
  const pinned = `web@sha256:${'a'.repeat(64)}`;
  const silent = 'node m1 did not answer, and may have the image';
  for (const [locate, end] of [
    [async () => ImageLocation.create({ warnings: [silent] }), `; ${silent}`],
    [
      () => Promise.reject(new ShoalError('unavailable', 'no leader')),
      '; the leader did not answer, and another node may have the image',
    ],
    [() => Promise.reject(new ShoalError('unimplemented', 'too old')), ''],
  ] as const) {
    const { pulls, keeper } = bench(
      new ImageCopier({
        clock: new FakeClock(),
        log: nullLogger,
        images: { find: async () => undefined, pull: async () => info },
        managers: { locate, fetch: () => assert.fail('no node has the image') },
        platform: 'linux/amd64',
      }),
    );
    const waiting = keeper.ensure(pinned, undefined, calm);
    await settle();
    pulls[0]?.gate.reject(new ShoalError('not_found', 'unknown'));
    await assert.rejects(waiting, { code: 'not_found', message: `No such image: ${pinned}${end}` });
    await assert.rejects(waiting, { taskReason: end === '' ? 'no-image' : 'image-away' });
  }
});
