/** Pulls images from real and from faulty registries into containerd. */
import assert from 'node:assert/strict';
import { mkdir, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { after, before, describe, it } from 'node:test';
import { gzipSync } from 'node:zlib';
import type { ContainerdRuntime } from '#machine/containerd/containerd';
import { ownId, requestOf, withCode } from '#machine/runtime/testing/runtime-suite';
import { busyboxArchive, tarOf } from './busybox-archive.ts';
import { directWrites } from './direct-writes.ts';
import {
  type Faults,
  type FaultyRegistry,
  push,
  type RegistryImage,
  registryImage,
  startFaultyRegistry,
  startRegistry,
} from './registry-server.ts';
import { slowPulls } from './slow-pulls.ts';
import { createFixture, type Fixture, never, skipReason } from './support.ts';

const openPort = 15071;
const closedPort = 15072;
const alice = { username: 'alice', password: 'secret' };

const reason = skipReason();
describe('images of a registry', reason === undefined ? {} : { skip: reason }, () => {
  let fixture: Fixture;
  let runtime: ContainerdRuntime;
  let image: RegistryImage;
  let open: { readonly host: string; stop(): void };
  let closed: { readonly host: string; stop(): void };
  const faulty: FaultyRegistry[] = [];
  before(async () => {
    fixture = await createFixture();
    runtime = await fixture.open();
    image = await registryImage();
    open = await startRegistry(join(fixture.folder, 'open'), openPort, false);
    closed = await startRegistry(join(fixture.folder, 'closed'), closedPort, true);
    await push(open.host, 'team/web', '1', image);
    const authorization = `Basic ${Buffer.from('alice:secret').toString('base64')}`;
    await push(closed.host, 'team/web', '1', image, { authorization });
  });
  after(async () => {
    open?.stop();
    closed?.stop();
    for (const registry of faulty) await registry.close();
    await fixture?.close();
  });

  const serve = async (faults: Faults): Promise<FaultyRegistry> => {
    const registry = await startFaultyRegistry(image, faults);
    faulty.push(registry);
    return registry;
  };
  /** Removes all images, so that the next pull has to fetch everything. */
  const removeAll = async (): Promise<void> => {
    for (const { name } of await runtime.images.list()) await runtime.images.remove(name);
  };

  it('pull: open registry → image that runs, with progress', async () => {
    const name = `${open.host}/team/web:1`;
    const seen = new Set<string>();
    const info = await runtime.images.pull(name, undefined, never, ({ status }) => {
      seen.add(status);
    });
    assert.equal(info.name, name);
    assert.ok(info.sizeBytes > 100_000);
    for (const status of ['Download complete', 'Pull complete']) assert.ok(seen.has(status));
    const id = ownId('r1');
    await runtime.containers.create(requestOf(id, name, ['sh', '-c', 'exit 5']));
    await runtime.containers.start(id);
    assert.equal((await runtime.containers.wait(id, never)).code, 5);
    await runtime.containers.remove(id);
  });

  it('pull: wrong or no password → unauthenticated; right one → image', async () => {
    const name = `${closed.host}/team/web:1`;
    const { images } = runtime;
    const wrong = { ...alice, password: 'guess' };
    await assert.rejects(images.pull(name, undefined, never), withCode('unauthenticated'));
    await assert.rejects(images.pull(name, wrong, never), withCode('unauthenticated'));
    assert.equal((await images.pull(name, alice, never)).name, name);
  });

  it('pull: unknown tag or repository → not_found with the name', async () => {
    for (const name of [`${open.host}/team/web:none`, `${open.host}/nobody/none:1`]) {
      await assert.rejects(runtime.images.pull(name, undefined, never), (error: Error) => {
        assert.ok(error.message.includes(name), error.message);
        return withCode('not_found')(error);
      });
    }
  });

  it('pull: connection refused → unavailable', async () => {
    const pulling = runtime.images.pull('127.0.0.1:1/x:1', undefined, never);
    await assert.rejects(pulling, withCode('unavailable'));
  });

  it('pull: the registry never answers → ends when the caller gives up', async () => {
    const { host } = await serve({ isSilent: true });
    const signal = AbortSignal.timeout(300);
    await assert.rejects(runtime.images.pull(`${host}/x:1`, undefined, signal), /timeout|aborted/);
  });

  it('pull: by digest → found by digest and by tag@digest', async () => {
    const tagged = await runtime.images.pull(`${open.host}/team/web:1`, undefined, never);
    const name = `${open.host}/team/web@${tagged.digest}`;
    assert.equal((await runtime.images.pull(name, undefined, never)).name, name);
    const both = await runtime.images.find(`${open.host}/team/web:1@${tagged.digest}`);
    assert.equal(both?.digest, tagged.digest);
  });

  it('pull: index of several platforms → only the own platform', async () => {
    await removeAll();
    const { host } = await serve({ isIndex: true });
    const info = await runtime.images.pull(`${host}/x:1`, undefined, never);
    assert.equal(info.architecture, process.arch === 'x64' ? 'amd64' : process.arch);
    assert.equal((await runtime.images.list()).length, 1);
  });

  it('pull: a transfer breaks off → resumed where it stopped', async () => {
    await removeAll();
    const { host, requests } = await serve({ cutBlobsAt: 2_500_000 });
    await runtime.images.pull(`${host}/x:1`, undefined, never);
    const resumed = requests.filter((request) => request.includes('bytes='));
    assert.equal(resumed.length, 1, requests.join('\n'));
    assert.match(resumed[0] ?? '', /bytes=2\d{6}-$/);
    await runtime.containers.create(requestOf('r2', `${host}/x:1`, ['true']));
    await runtime.containers.remove('r2');
  });

  directWrites(() => runtime.daemon?.paths.socket ?? '');
  slowPulls(() => ({ images: runtime.images, image, root: runtime.daemon?.paths.root ?? '' }));

  it('pull: each request is rate limited once → pulled', async () => {
    await removeAll();
    const { host } = await serve({ firstStatus: 429 });
    assert.equal((await runtime.images.pull(`${host}/x:1`, undefined, never)).name, `${host}/x:1`);
  });

  it('pull: damaged blob → data_loss, no image', async () => {
    await removeAll();
    const { host } = await serve({ isDamaged: true });
    await assert.rejects(
      runtime.images.pull(`${host}/x:1`, undefined, never),
      withCode('data_loss'),
    );
    assert.equal(await runtime.images.find(`${host}/x:1`), undefined);
  });

  it('pull: bearer token → fetched once and used', async () => {
    await removeAll();
    const { host, requests } = await serve({ needsToken: true });
    await runtime.images.pull(`${host}/x:1`, undefined, never);
    assert.ok(requests.some((request) => request.includes('scope=repository%3Ax%3Apull')));
  });

  it('pull: two concurrent pulls of one image → one transfer', async () => {
    await removeAll();
    const { host, requests } = await serve({});
    const pull = () => runtime.images.pull(`${host}/x:1`, undefined, never);
    const [first, second] = await Promise.all([pull(), pull()]);
    assert.deepEqual(first, second);
    assert.equal(requests.filter((request) => request.includes('/manifests/1')).length, 1);
    assert.equal(requests.length, 1 + image.blobs.size);
  });

  it('find and create: image is present → no request to the registry', async () => {
    await removeAll();
    const { host, requests } = await serve({});
    await runtime.images.pull(`${host}/x:1`, undefined, never);
    const before = requests.length;
    await runtime.images.find(`${host}/x:1`);
    await runtime.containers.create(requestOf('r3', `${host}/x:1`, ['true']));
    await runtime.containers.remove('r3');
    assert.equal(requests.length, before);
  });

  it('import: gzip, several tags, twice → same image, without a registry digest', async () => {
    await removeAll();
    const tags = ['shoal.test/a:1', 'busybox'];
    const archive = gzipSync(await busyboxArchive([{ tags }]));
    const pieces = async function* (): AsyncGenerator<Uint8Array> {
      for (let at = 0; at < archive.length; at += 10_000) yield archive.subarray(at, at + 10_000);
    };
    const names = ['shoal.test/a:1', 'docker.io/library/busybox:latest'];
    assert.deepEqual(await runtime.images.importArchive(pieces(), never), names);
    assert.deepEqual(await runtime.images.importArchive(pieces(), never), names);
    const info = await runtime.images.find('busybox');
    assert.ok(info !== undefined);
    assert.equal(info.digest, '');
    assert.equal((await runtime.images.find(info.configDigest))?.configDigest, info.configDigest);
    const garbage = async function* (): AsyncGenerator<Uint8Array> {
      yield Buffer.from('this is no archive'.repeat(100));
    };
    const refused = runtime.images.importArchive(garbage(), never);
    await assert.rejects(refused, withCode('invalid_argument'));
    const removed = await runtime.images.remove('busybox');
    assert.deepEqual(removed, { untagged: [names[1]], deleted: [] });
    const byId = await runtime.images.remove(info.configDigest);
    assert.deepEqual(byId, { untagged: [names[0]], deleted: [info.configDigest] });
  });

  it('import and pull under one name → only the pulled image has a digest', async () => {
    await removeAll();
    const name = `${open.host}/team/web:1`;
    const archive = await busyboxArchive([{ tags: [name] }]);
    const load = async (): Promise<string | undefined> => {
      const pieces = async function* (): AsyncGenerator<Uint8Array> {
        yield archive;
      };
      await runtime.images.importArchive(pieces(), never);
      return (await runtime.images.find(name))?.digest;
    };
    assert.equal(await load(), '');
    const { digest } = await runtime.images.pull(name, undefined, never);
    assert.match(digest, /^sha256:/);
    assert.equal((await runtime.images.find(`${name}@${digest}`))?.name, name);
    assert.equal(await load(), '');
    assert.equal(
      (await runtime.images.find(`${name}@${digest}`))?.name,
      `${open.host}/team/web@${digest}`,
    );
  });

  it('registries: resolve a name to a digest, check a login', async () => {
    const { registries } = runtime;
    const remote = await registries.resolve(`${open.host}/team/web:1`, undefined, never);
    const pulled = await runtime.images.pull(`${open.host}/team/web:1`, undefined, never);
    assert.equal(remote.digest, pulled.digest);
    assert.deepEqual(
      remote.platforms.map(({ os }) => os),
      ['linux'],
    );
    const missing = registries.resolve(`${open.host}/team/web:none`, undefined, never);
    await assert.rejects(missing, withCode('not_found'));
    assert.equal(await registries.login(closed.host, alice, never), '');
    const wrong = registries.login(closed.host, { ...alice, password: 'x' }, never);
    await assert.rejects(wrong, withCode('unauthenticated'));
  });

  it('copy out: a folder of the image → copied to the node, nothing left mounted', async () => {
    await runtime.images.pull(`${open.host}/team/web:1`, undefined, never);
    const name = `${open.host}/team/web:1`;
    const target = join(fixture.folder, 'copied');
    await mkdir(target);
    assert.equal(await runtime.images.copyOut(name, '/bin', target, never), true);
    assert.ok((await readdir(target)).includes('sh'));
    assert.equal(await runtime.images.copyOut(name, '/absent', target, never), false);
    const mounts = await readFile('/proc/self/mountinfo', 'utf8');
    const left = mounts.split('\n').filter((line) => line.includes('/image-mounts/'));
    assert.deepEqual(
      left.filter((line) => line.includes(fixture.folder)),
      [],
    );
  });

  it('push: pulled from an index → its manifest; known layers are not sent again', async () => {
    await removeAll();
    const { host } = await serve({ isIndex: true });
    const pulled = await runtime.images.pull(`${host}/x:1`, undefined, never);
    const outcomes = async (path: string, auth?: typeof alice): Promise<string[]> => {
      const name = `${closed.host}/${path}`;
      const last = new Map<string, string>();
      await runtime.images.tag(pulled.name, name);
      const { digest } = await runtime.imageTransfers.push(name, auth, never, ({ id, status }) =>
        last.set(id, status),
      );
      assert.equal((await runtime.registries.resolve(name, auth, never)).digest, digest);
      assert.equal(
        (await runtime.images.find(`${name}@${digest}`))?.configDigest,
        pulled.configDigest,
      );
      return [...new Set(last.values())];
    };
    await assert.rejects(outcomes('one:1'), /push access denied/);
    assert.deepEqual(await outcomes('one:1', alice), ['Pushed']);
    assert.deepEqual(await outcomes('one:2', alice), ['Layer already exists']);
    assert.deepEqual(await outcomes('two:1', alice), ['Mounted from one']);
  });

  it('save: the image is removed meanwhile → the archive loads', async () => {
    const { name, configDigest } = await runtime.images.pull(
      `${open.host}/team/web:1`,
      undefined,
      never,
    );
    const chunks: Uint8Array[] = [];
    for await (const chunk of runtime.imageTransfers.save([name], never)) {
      if (chunks.push(chunk) === 1) await runtime.images.remove(configDigest);
    }
    assert.deepEqual(await runtime.images.importArchive(Readable.from(chunks), never), [name]);
    assert.equal((await runtime.images.find(name))?.configDigest, configDigest);
  });

  it('import twice under one name → the first image stays; the second survives a push', async () => {
    const name = `${open.host}/files:1`;
    const tar = await tarOf([{ name: 'file', content: Buffer.from('text') }]);
    const make = (comment: string): Promise<string> => {
      const request = { name, comment, config: {}, platform: '' };
      return runtime.imageTransfers.importFiles(Readable.from([tar]), request, never);
    };
    const [first, second] = [await make('first'), await make('second')];
    assert.deepEqual(await runtime.images.remove(first), { untagged: [], deleted: [first] });
    await runtime.imageTransfers.push(name, undefined, never, () => {});
    await runtime.images.remove(second);
    assert.equal((await runtime.images.pull(name, undefined, never)).configDigest, second);
  });

  it('remove: last name of an image → content and snapshots deleted', async () => {
    await removeAll();
    const { host, requests } = await serve({});
    await runtime.images.pull(`${host}/x:1`, undefined, never);
    const removed = await runtime.images.remove(`${host}/x:1`);
    assert.equal(removed.deleted.length, 1);
    const before = requests.length;
    await runtime.images.pull(`${host}/x:1`, undefined, never);
    assert.equal(requests.length - before, 1 + image.blobs.size);
    await assert.rejects(runtime.images.remove('none.example/x'), withCode('not_found'));
  });
});
