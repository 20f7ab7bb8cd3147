import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, type TestContext, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { FakeClock } from '#lib/testing/fake-clock';
import { parseImageConfig } from '#machine/images/registry-client/image-config';
import type { Images, Registries } from '#machine/images/types';
import { plainImageConfig } from '#machine/runtime/testing/defaults';
import { ImageLocation, NodeImage } from '#proto/gen/shoal';
import { ContainerSpec, Mount, MountType, Task, TaskSpec } from '#proto/gen/swarm';
import { registryLookupDeadlineMs } from '../../limits.ts';
import { silentRegistries } from '../../testing/fake-backend.ts';
import { Harness, type Loose } from '../../testing/harness.ts';
import { busybox, fillRuntime, makeContainer, makeImage } from '../../testing/objects.ts';
import { filters, lines, runPending } from '../../testing/reading.ts';
import { checkPlatform } from './find-image.ts';

const auth = Buffer.from(JSON.stringify({ username: 'ann', password: 'pw' })).toString('base64url');

let harness: Harness;
let clock: FakeClock;
before(async () => {
  clock = new FakeClock();
  harness = await Harness.start(clock, 'worker');
});
after(() => harness.stop());
function refill(): void {
  fillRuntime(harness.backend.runtime);
  harness.backend.registries = silentRegistries;
}

/** Plays the registry until the test ends. */
function onPull(t: TestContext, pull: Images['pull']): void {
  t.mock.method(harness.backend.runtime.images, 'pull', pull);
}

describe('images', () => {
  beforeEach(refill);

  test('list: filters → matching images; an invalid one → 400', async () => {
    const tags = async (wanted: unknown): Promise<string[]> =>
      (await harness.get(`/images/json?${filters(wanted)}`)).flatMap(
        (image: Loose) => image.RepoTags,
      );
    assert.deepEqual(await tags({}), ['busybox:latest', 'localhost:5000/team/app:1.2']);
    assert.deepEqual(await tags({ reference: ['busybox'] }), ['busybox:latest']);
    assert.deepEqual(await tags({ reference: ['*/*/app'] }), ['localhost:5000/team/app:1.2']);
    assert.deepEqual(await tags({ reference: ['busy*:lat*'] }), ['busybox:latest']);
    assert.deepEqual(await tags({ dangling: ['true'] }), []);
    assert.equal((await harness.call('GET', `/images/json?${filters({ x: ['1'] })}`)).status, 400);
  });

  test('list: before, since, until → filtered by creation time', async () => {
    const made = (name: string, createdAt: string, hex: string) =>
      makeImage(`docker.io/library/${name}:1`, hex, { createdAt, configDigest: hex });
    harness.backend.runtime.imageFacts = [
      made('old', '2025-01-01T00:00:00Z', '1'),
      made('middle', '2025-06-01T00:00:00Z', '2'),
      made('new', '2025-12-31T23:00:00Z', '3'),
    ];
    const cases: readonly [wanted: object, names: string[]][] = [
      [{ before: ['middle:1'] }, ['old:1']],
      [{ since: ['middle:1'] }, ['new:1']],
      [{ since: ['old:1'], before: ['new:1'] }, ['middle:1']],
      [{ until: ['24h'] }, ['middle:1', 'old:1']],
      [{ until: ['2025-03-01T00:00:00Z'] }, ['old:1']],
    ];
    for (const [wanted, names] of cases) {
      const found: Loose[] = await harness.get(`/images/json?${filters(wanted)}`);
      assert.deepEqual(
        found.flatMap(({ RepoTags }) => RepoTags),
        names,
      );
    }
    const unknown = `/images/json?${filters({ before: ['nope'] })}`;
    assert.equal((await harness.call('GET', unknown)).status, 404);
  });

  test('inspect and history: → all details of the image', async () => {
    const imageFile = {
      ...{ architecture: 'arm64', variant: 'v8', author: 'ann', comment: 'c' },
      config: {
        ...{ User: 'www', Env: ['A=1'], Cmd: ['-x'], Entrypoint: ['/run'], WorkingDir: '/srv' },
        ...{ ExposedPorts: { '80/tcp': {} }, Volumes: { '/data': {} }, Labels: { a: 'b' } },
        ...{ StopSignal: 'SIGINT', Shell: ['/bin/ash'], OnBuild: ['RUN x'] },
        Healthcheck: { Test: ['CMD', 'true'], Interval: 1_000_000_000, Retries: 2 },
      },
      rootfs: { diff_ids: ['sha256:1', 'sha256:2'] },
      history: [
        { created: '2025-01-01T00:00:00Z', created_by: 'ADD a', comment: 'first' },
        { created: '2025-01-02T00:00:00Z', created_by: 'CMD x', empty_layer: true },
        { created: '2025-01-03T00:00:00Z', created_by: 'RUN b' },
      ],
    };
    const config = parseImageConfig(Buffer.from(JSON.stringify(imageFile)), 'image');
    const { healthcheck, volumes, labels } = config;
    const info = { config, healthcheck, volumes, labels, layerBytes: [10, 20] };
    harness.backend.runtime.imageFacts = [makeImage(busybox, 'a', info)];
    const image = await harness.get('/images/busybox/json');
    const { Healthcheck, ...others } = imageFile.config;
    const { Healthcheck: shown, ...shownOthers } = image.Config;
    assert.deepEqual(shownOthers, others);
    assert.deepEqual([shown.Test, shown.Interval, shown.Retries], [['CMD', 'true'], 1e9, 2]);
    assert.deepEqual(image.RootFS, { Type: 'layers', Layers: imageFile.rootfs.diff_ids });
    assert.deepEqual([image.Author, image.Comment, image.Variant], ['ann', 'c', 'v8']);
    const history: Loose[] = await harness.get('/images/busybox/history');
    assert.deepEqual(
      history.map(({ Id, CreatedBy, Size, Tags }) => [Id, CreatedBy, Size, Tags]),
      [
        [image.Id, 'RUN b', 20, ['busybox:latest']],
        ['<missing>', 'CMD x', 0, null],
        ['<missing>', 'ADD a', 10, null],
      ],
    );
  });

  test('platform: the local image has another one → 404, so that the client pulls', async (t) => {
    const { backend } = harness;
    const config = parseImageConfig(Buffer.from('{"os":"linux","architecture":"amd64"}'), 'image');
    backend.runtime.imageFacts = [makeImage(busybox, 'a', { config })];
    await checkPlatform(backend, 'busybox', '');
    await checkPlatform(backend, 'busybox', 'linux/amd64');
    const other = checkPlatform(backend, 'busybox', 'linux/arm64/v8');
    const message = 'image busybox was found, but it is for linux/amd64, not for linux/arm64';
    await assert.rejects(other, { code: 'not_found', message });
    await assert.rejects(checkPlatform(backend, 'busybox', 'a/b/c/d'), {
      code: 'invalid_argument',
    });
    let requested: unknown;
    onPull(t, async (reference, _auth, _signal, _progress, options) => {
      requested = options;
      return makeImage(reference);
    });
    await harness.call('POST', '/images/create?fromImage=busybox&platform=linux%2Farm64');
    assert.deepEqual(requested, { platform: 'linux/arm64' });
  });

  test('inspect: by name, full name, id and short id → the same image', async () => {
    for (const name of ['busybox', busybox, `sha256:${'b'.repeat(64)}`, 'bbbbbbbb']) {
      const image = await harness.get(`/images/${encodeURIComponent(name)}/json`);
      assert.equal(image.Id, `sha256:${'b'.repeat(64)}`);
    }
    const app = await harness.get('/images/localhost:5000/team/app:1.2/json');
    assert.deepEqual(app.RepoTags, ['localhost:5000/team/app:1.2']);
    const missing = await harness.call('GET', '/images/nope/json');
    assert.deepEqual([missing.status, missing.value], [404, { message: 'No such image: nope' }]);
  });

  test('load: an archive larger than any JSON body → streamed', async () => {
    // An archive of the fake runtime is a list of names. This one has its only name at the end.
    const raw = 'loaded'.padStart(6_000_000, '\n');
    const headers = { 'content-type': 'application/x-tar' };
    const { status, text } = await harness.call('POST', '/images/load', { raw, headers });
    assert.equal(status, 200);
    assert.deepEqual(lines(text), [{ stream: 'Loaded image: loaded:latest\n' }]);
  });

  test('load: the archive names no image → its id', async (t) => {
    const id = `sha256:${'c'.repeat(64)}`;
    t.mock.method(harness.backend.runtime.images, 'importArchive', async () => [id]);
    const { text } = await harness.call('POST', '/images/load', { raw: Buffer.alloc(1) });
    assert.deepEqual(lines(text), [{ stream: `Loaded image ID: ${id}\n` }]);
  });

  test('load: invalid archive → an error line, as in Docker', async (t) => {
    t.mock.method(harness.backend.runtime.images, 'importArchive', async () => {
      throw new ShoalError('invalid_argument', 'not an image archive');
    });
    const raw = Buffer.from('abc');
    const { status, text } = await harness.call('POST', '/images/load', { raw });
    const message = 'not an image archive';
    assert.deepEqual([status, lines(text)], [200, [{ errorDetail: { message }, error: message }]]);
  });

  test('delete: in use → 409; unused → what was removed', async () => {
    const used = await harness.call('DELETE', '/images/busybox');
    assert.equal(used.status, 409);
    assert.match(used.text, /unable to remove busybox:latest .* web.1.t1/);
    const forced = await harness.call('DELETE', '/images/bbbbbbbb?force=1');
    assert.match(forced.text, /cannot be forced/);
    const gone = await harness.call('DELETE', '/images/localhost:5000/team/app:1.2');
    assert.deepEqual(gone.value, [
      { Untagged: 'localhost:5000/team/app:1.2' },
      { Deleted: `sha256:${'c'.repeat(64)}` },
    ]);
  });

  test('delete: mounted into a container → 409', async () => {
    const { runtime } = harness.backend;
    const source = 'localhost:5000/team/app:1.2';
    const plain = makeContainer('a'.repeat(64), 'reader');
    const mounts = [{ type: 'image', source, target: '/m', options: ['ro'] }] as const;
    runtime.containerFacts = [{ ...plain, request: { ...plain.request, mounts } }];
    const refused = await harness.call('DELETE', `/images/${source}`);
    assert.equal(refused.status, 409);
    assert.match(refused.text, /unable to remove localhost:5000\/team\/app:1.2 .* reader/);
  });

  test('delete: by id → all names of the image; in several repositories only with force', async () => {
    const { runtime } = harness.backend;
    const configDigest = `sha256:${'f'.repeat(64)}`;
    const named = (...names: readonly string[]) =>
      names.map((name) => makeImage(`docker.io/library/${name}`, 'e', { configDigest }));
    const gone = async (query = ''): Promise<unknown> => {
      const { status, value } = await harness.call('DELETE', `/images/ffffffffffff${query}`);
      return status === 200 ? (value as Loose[]).flatMap(({ Untagged }) => Untagged ?? []) : status;
    };
    runtime.imageFacts = named('a:1', 'a:2');
    assert.deepEqual(await gone(), ['a:1', 'a:2']);
    runtime.imageFacts = named('a:1', 'b:1');
    assert.equal(await gone(), 409);
    const events = await harness.open('GET', '/events');
    const received: Loose[] = [];
    events.on('data', (data) => received.push(...lines(data.toString())));
    assert.deepEqual(await gone('?force=1'), ['a:1', 'b:1']);
    assert.deepEqual(runtime.imageFacts, []);
    while (received.length < 3) await runPending();
    events.destroy();
    const names = received.map(({ Action, Actor }) => [Action, Actor.Attributes.name]);
    assert.deepEqual(names, [
      ['untag', 'a:1'],
      ['untag', 'b:1'],
      ['delete', 'a:1'],
    ]);
  });

  test('prune: → unused images without a tag; with dangling=false all unused images', async () => {
    const { backend } = harness;
    const { runtime } = backend;
    const image = (name: string, hex: string, layers: readonly (readonly [string, number])[]) => {
      const config = { ...plainImageConfig, diffIds: layers.map(([id]) => id) };
      const layerBytes = layers.map(([, bytes]) => bytes);
      const configDigest = `sha256:${hex.repeat(64)}`;
      return makeImage(name, hex, { config, layerBytes, configDigest });
    };
    const base = ['sha256:1', 100] as const;
    const byDigest = (name: string, hex: string) =>
      `localhost:5000/${name}@sha256:${hex.repeat(64)}`;
    const app = byDigest('app', '2');
    runtime.imageFacts = [
      image(busybox, '1', [base]),
      image(app, '2', [base, ['sha256:2', 20]]),
      image(byDigest('old', '3'), '3', [base, ['sha256:3', 3]]),
      image('docker.io/library/idle:1', '4', [['sha256:4', 4]]),
    ];
    const prune = async (wanted: object): Promise<unknown[]> => {
      const { value } = await harness.call('POST', `/images/prune?${filters(wanted)}`);
      const { ImagesDeleted, SpaceReclaimed } = value as Loose;
      const gone = (ImagesDeleted ?? []).flatMap(
        ({ Deleted }: Loose) => Deleted?.slice(7, 8) ?? [],
      );
      return [gone.join(), SpaceReclaimed];
    };
    // The task has no container yet.
    const models = byDigest('models', '5');
    runtime.imageFacts = [...runtime.imageFacts, image(models, '5', [['sha256:5', 5]])];
    const mounts = [Mount.create({ type: MountType.IMAGE, source: models, target: '/m' })];
    const container = ContainerSpec.create({ image: app, mounts });
    backend.assigned = [Task.create({ id: 't1', spec: TaskSpec.create({ container }) })];
    try {
      assert.deepEqual(await prune({ until: ['24h'] }), ['', 0]);
      assert.deepEqual(await prune({ dangling: { true: true } }), ['3', 3]);
      assert.deepEqual(await prune({}), ['', 0]);
      assert.deepEqual(await prune({ dangling: ['false'] }), ['4', 4]);
      assert.deepEqual(
        runtime.imageFacts.map(({ name }) => name),
        [busybox, app, models],
      );
    } finally {
      backend.assigned = [];
    }
    const cache = await harness.call('POST', '/build/prune');
    assert.deepEqual(cache.value, { CachesDeleted: null, SpaceReclaimed: 0 });
  });

  test('pull: progress and credentials → a line each, the result last', async (t) => {
    let seen: unknown;
    onPull(t, async (reference, credentials, _signal, progress) => {
      seen = { reference, credentials };
      progress?.({ id: 'layer1', status: 'Downloading', current: 1, total: 2 });
      return makeImage(reference, 'e');
    });
    const headers = { 'x-registry-auth': auth };
    const path = '/images/create?fromImage=alpine&tag=3.20';
    const { status, text } = await harness.call('POST', path, { headers });
    assert.equal(status, 200);
    assert.deepEqual(seen, {
      reference: 'docker.io/library/alpine:3.20',
      credentials: { username: 'ann', password: 'pw' },
    });
    assert.deepEqual(lines(text), [
      { status: 'Pulling from library/alpine', id: '3.20' },
      { status: 'Downloading', progressDetail: { current: 1, total: 2 }, id: 'layer1' },
      { status: `Digest: sha256:${'e'.repeat(64)}` },
      { status: 'Status: Downloaded newer image for alpine:3.20' },
    ]);
  });

  test('pull: a digest as tag → pulled by digest', async (t) => {
    let requested = '';
    onPull(t, async (reference) => {
      requested = reference;
      return makeImage(reference);
    });
    const digest = `sha256:${'1'.repeat(64)}`;
    await harness.call('POST', `/images/create?fromImage=alpine&tag=${digest}`);
    assert.equal(requested, `docker.io/library/alpine@${digest}`);
  });

  test('pull: fails before any progress → HTTP error; later → an error line', async (t) => {
    onPull(t, async () => {
      throw new ShoalError('not_found', 'alpine not found: manifest unknown');
    });
    const early = await harness.call('POST', '/images/create?fromImage=alpine');
    assert.equal(early.status, 404);
    onPull(t, async () => {
      throw new ShoalError('unauthenticated', 'registry: wrong password');
    });
    const denied = await harness.call('POST', '/images/create?fromImage=alpine');
    assert.equal(denied.status, 404, 'a 401 would make the client ask for a password');
    assert.match(denied.text, /pull access denied for alpine.*wrong password/);
    onPull(t, async (_reference, _auth, _signal, progress) => {
      progress?.({ id: 'layer1', status: 'Downloading' });
      await new Promise((resolve) => setImmediate(resolve));
      throw new ShoalError('unavailable', 'registry went away');
    });
    const late = await harness.call('POST', '/images/create?fromImage=alpine');
    assert.equal(late.status, 200);
    assert.deepEqual(lines(late.text).at(-1), {
      errorDetail: { message: 'registry went away' },
      error: 'registry went away',
    });
  });

  test('pull: no name, malformed name, malformed credentials → 400', async () => {
    const call = (query: string, headers = {}) =>
      harness.call('POST', `/images/create?${query}`, { headers });
    assert.equal((await call('')).status, 400);
    assert.equal((await call('fromImage=UPPER')).status, 400);
    const broken = await call('fromImage=alpine', { 'x-registry-auth': 'bm8' });
    assert.equal(broken.status, 400);
    assert.match(broken.text, /invalid X-Registry-Auth header/);
  });
});

describe('distribution', () => {
  beforeEach(refill);

  const digest = `sha256:${'9'.repeat(64)}`;
  const platforms = [{ architecture: 'arm64', os: 'linux' }];
  const remote = { mediaType: 'index', digest, sizeBytes: 7, platforms };
  const registriesThat = (resolve: Registries['resolve']): void => {
    harness.backend.registries = { resolve, login: async () => '' };
  };

  test('registry answers → its digest and platforms, even if this node has the image', async () => {
    registriesThat(async () => remote);
    for (const name of ['alpine', 'busybox']) {
      assert.deepEqual(await harness.get(`/distribution/${name}/json`), {
        Descriptor: { mediaType: 'index', digest, size: 7 },
        Platforms: platforms,
      });
    }
  });

  test('a digest that this node has → no request to the registry', async () => {
    registriesThat(async () => assert.fail('the registry is asked'));
    const name = `busybox@sha256:${'a'.repeat(64)}`;
    const { runtime } = harness.backend;
    runtime.imageFacts = [makeImage(`docker.io/library/${name}`)];
    const { Descriptor } = await harness.get(`/distribution/${name}/json`);
    assert.equal(Descriptor.digest, `sha256:${'a'.repeat(64)}`);
  });

  test('a digest that this node has → the platforms of its index, or of its only manifest', async () => {
    const { runtime } = harness.backend;
    const known = `sha256:${'a'.repeat(64)}`;
    runtime.imageFacts = [makeImage(`docker.io/library/busybox@${known}`)];
    const part = { digest, size: 1 };
    const platformsOf = async (document: object): Promise<unknown> => {
      runtime.content.blobs.set(known, Buffer.from(JSON.stringify(document)));
      return (await harness.get(`/distribution/busybox@${known}/json`)).Platforms;
    };
    const own = { architecture: 'amd64', os: 'linux' };
    const manifests = [own, ...platforms].map((platform) => ({ ...part, platform }));
    assert.deepEqual(await platformsOf({ manifests }), [own, ...platforms]);
    assert.deepEqual(await platformsOf({ config: part, layers: [] }), [own]);
    runtime.content.blobs.delete(known);
  });

  test('registry does not answer → the local digest; without one an error', async () => {
    const seen: unknown[] = [];
    registriesThat(async (_name, _auth, _signal, isOptional) => {
      seen.push(isOptional);
      throw new ShoalError('unavailable', 'registry docker.io does not answer');
    });
    const { Descriptor, Platforms } = await harness.get('/distribution/busybox/json');
    assert.equal(Descriptor.digest, `sha256:${'a'.repeat(64)}`);
    assert.deepEqual(Platforms, []);
    harness.backend.runtime.imageFacts = [makeImage(busybox, 'a', { digest: '' })];
    for (const name of ['busybox', 'nope']) {
      assert.equal((await harness.call('GET', `/distribution/${name}/json`)).status, 503);
    }
    assert.deepEqual(seen, [true, true, false], 'a local image makes the registry optional');
  });

  test('registry does not have the tag → 404 outside a swarm, although this node has it', async () => {
    registriesThat(async () => {
      throw new ShoalError('not_found', 'busybox:latest not found');
    });
    assert.equal((await harness.call('GET', '/distribution/busybox/json')).status, 404);
  });

  test('only a worker has the tag → its digest, unless the registry withholds the image', async (t) => {
    const image = NodeImage.create({ digest, isImported: true, ...platforms[0] });
    t.mock.method(harness.backend, 'resolveImage', async () => ImageLocation.create({ image }));
    registriesThat(() => Promise.reject(new ShoalError('unauthenticated', 'denied')));
    const { Descriptor, Platforms } = await harness.get('/distribution/own/json');
    assert.deepEqual([Descriptor.digest, Platforms], [digest, platforms]);
    assert.equal((await harness.call('GET', '/distribution/r.test/own/json')).status, 401);
  });

  test('registry never answers → error after the deadline', async () => {
    registriesThat(() => Promise.withResolvers<never>().promise);
    const pending = clock.pendingCount;
    const reply = harness.call('GET', '/distribution/alpine/json');
    while (clock.pendingCount === pending) await runPending();
    await clock.advanceAsync(registryLookupDeadlineMs);
    assert.equal((await reply).status, 500);
    assert.match((await reply).text, /did not answer within 10000 ms/);
  });
});

describe('login', () => {
  beforeEach(refill);

  const body = { username: 'ann', password: 'pw', serveraddress: 'reg:5000' };
  test('credentials: valid, invalid, registry down → 200, 401, 503', async () => {
    assert.equal((await harness.call('POST', '/auth', { body })).status, 503);
    const resolve = () => Promise.withResolvers<never>().promise;
    harness.backend.registries = { resolve, login: async () => 'token' };
    assert.deepEqual((await harness.call('POST', '/auth', { body })).value, {
      Status: 'Login Succeeded',
      IdentityToken: 'token',
    });
    harness.backend.registries = {
      resolve,
      login: async () => {
        throw new ShoalError('unauthenticated', 'reg:5000: wrong password');
      },
    };
    assert.equal((await harness.call('POST', '/auth', { body })).status, 401);
  });
});
