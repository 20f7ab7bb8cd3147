import assert from 'node:assert/strict';
import { generateKeyPairSync, sign } from 'node:crypto';
import { test } from 'node:test';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { sha256Hex } from '#lib/sha256';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import type { FetchedManifest, TaggedSource } from '../registry-client/registry.ts';
import type { ImageInfo } from '../types.ts';
import { signatureType } from './find.ts';
import { ImageGate } from './gate.ts';
import { SignatureVerifier, verifyDeadlineMs } from './verifier.ts';

const name = 'r.test/shop/web:1';
const id = `sha256:${'1'.repeat(64)}`;
const payloadType = 'application/vnd.in-toto+json';
const own = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const rule = `r.test/shop=${own.publicKey.export({ format: 'der', type: 'spki' }).toString('base64')}`;

/** A node, and a registry with an index of one platform under the tag. */
class World {
  /** The files that cannot grow. */
  fullFiles: RegExp | undefined;
  readonly disk = new MemoryDisk({
    refusal: ({ path, addedBytes }) =>
      addedBytes > 0 && this.fullFiles?.test(path) ? 'ENOSPC' : undefined,
  }).mount();
  readonly clock = new FakeClock();
  readonly #documents = new Map<string, FetchedManifest>();
  readonly platform = this.#put({ config: { digest: id, size: 1 }, layers: [] });
  readonly index = this.#put({ manifests: [this.platform] }, '1');
  /** As after `docker pull --platform`. */
  readonly image = { name, configDigest: id, targetDigest: this.platform.digest } as ImageInfo;
  isSilent = false;
  bundleReads = 0;

  #put(json: object, tag = ''): { digest: string; size: number } {
    const bytes = Buffer.from(JSON.stringify(json));
    const digest = `sha256:${sha256Hex(bytes)}`;
    for (const key of [digest, tag]) this.#documents.set(key, { mediaType: '', digest, bytes });
    return { digest, size: bytes.length };
  }

  /** Attaches a bundle to the index, for the referrers API. */
  sign(predicateType = signatureType, subject = this.index.digest): void {
    const statement = { predicateType, subject: [{ digest: { sha256: subject.slice(7) } }] };
    const text = JSON.stringify(statement);
    const signed = Buffer.from(`DSSEv1 28 ${payloadType} ${text.length} ${text}`);
    const signatures = [{ sig: sign('sha256', signed, own.privateKey).toString('base64') }];
    const bundle = this.#put({ dsseEnvelope: { payloadType, payload: btoa(text), signatures } });
    const layers = [{ ...bundle, mediaType: 'application/vnd.dev.sigstore.bundle.v0.3+json' }];
    const manifests = [this.#put({ config: bundle, layers })];
    this.#put({ manifests }, `referrers/${this.index.digest}`);
  }

  readonly #read = async (target: string): Promise<FetchedManifest> => {
    if (this.isSilent) await new Promise(() => {});
    const found = this.#documents.get(target);
    if (found === undefined) throw new ShoalError('not_found', target);
    return found;
  };

  async boot(rules?: string): Promise<ImageGate> {
    const source: Partial<TaggedSource> = {
      manifest: this.#read,
      referrers: (digest) => this.#read(`referrers/${digest}`),
      document: async (digest) => {
        this.bundleReads++;
        return (await this.#read(digest)).bytes;
      },
    };
    const verifier = new SignatureVerifier({
      clock: this.clock,
      registries: { withRepository: (_a, _b, _c, _d, read) => read(source as TaggedSource) },
    });
    const images = { list: async () => [this.image] };
    const gate = await ImageGate.open('/data', {
      disk: this.disk,
      log: nullLogger,
      images,
      verifier,
    });
    if (rules !== undefined) await gate.setRules(rules);
    return gate;
  }
}

test('gate: many tasks with a platform of a signed index → verified once', async () => {
  const world = new World();
  world.sign();
  const gate = await world.boot(rule);
  const all = await Promise.all([name, name, id].map((one) => gate.admit(one, world.image)));
  assert.deepEqual(all, Array(3).fill({ admittedId: id }));
  assert.equal(world.bundleReads, 1);
  const other = { ...world.image, configDigest: 'sha256:2', targetDigest: 'sha256:3' };
  await assert.rejects(gate.admit(`${name}@${world.index.digest}`, other), /is not the signed/);
});

test('gate: an attestation, or the signature of another digest → not signed', async () => {
  const world = new World();
  const gate = await world.boot(rule);
  world.sign('https://spdx.dev/Document');
  await assert.rejects(gate.admit(name, world.image), /it is not signed/);
  world.sign(signatureType, world.platform.digest);
  await assert.rejects(gate.admit(name, world.image), /it is not signed/);
  assert.deepEqual(await gate.admit('r.test/blog', world.image), {});
});

test('gate: reboot without a registry → admitted digests run until their key goes', async () => {
  const world = new World();
  world.sign();
  await (await world.boot(`r.test/shop=b,${rule}`)).admit(name, world.image);
  world.isSilent = true;
  const gate = await world.boot();
  assert.deepEqual(await gate.admit(name, world.image), { admittedId: id });
  await gate.setRules('r.test/shop=b');
  const refused = assert.rejects(gate.admit(name, world.image), /its registry is away/);
  await settle();
  await world.clock.advance(verifyDeadlineMs);
  await refused;
});

test('gate: a damaged file → closed until the rules come; after a leave → open', async () => {
  const world = new World();
  await world.boot(rule);
  await world.disk.overwrite('/data/signatures.json', '{"rul', 0o600);
  const gate = await world.boot();
  await assert.rejects(gate.admit('nginx', world.image), /are damaged/);
  await gate.setRules(rule);
  assert.deepEqual(await gate.admit('nginx', world.image), {});
  await gate.leave();
  assert.deepEqual(await (await world.boot()).admit(name, world.image), {});
});

test('gate: new rules on a full disk, and a restart → they hold, or nothing is admitted', async () => {
  for (const [former, full, refusal] of [
    ['', /json/, /are damaged/],
    ['r.test/blog=b', /json/, /are damaged/],
    ['r.test/blog=b', /json.tmp/, /it is not signed/],
  ] as const) {
    const world = new World();
    await world.disk.makeDurableDirectory('/data');
    const gate = await world.boot(former);
    world.fullFiles = full;
    await gate.setRules(rule);
    await assert.rejects((await world.boot()).admit(name, world.image), refusal);
  }
});
