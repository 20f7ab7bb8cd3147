import assert from 'node:assert/strict';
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

/** A node, and a registry with an index of one platform under the tag. */
class World {
  readonly disk = new MemoryDisk().mount();
  readonly clock = new FakeClock();
  readonly #documents = new Map<string, FetchedManifest>();
  readonly platform = this.#put({ config: { digest: id, size: 1 }, layers: [] });
  readonly index = this.#put({ manifests: [this.platform] }, '1');
  /** As after `docker pull --platform`. */
  readonly image = { name, configDigest: id, targetDigest: this.platform.digest } as ImageInfo;
  isSilent = false;
  cosigns = 0;

  #put(json: object, tag = ''): { digest: string; size: number } {
    const bytes = Buffer.from(JSON.stringify(json));
    const digest = `sha256:${sha256Hex(bytes)}`;
    for (const key of [digest, tag]) this.#documents.set(key, { mediaType: '', digest, bytes });
    return { digest, size: bytes.length };
  }

  /** Attaches a bundle to the index, for the referrers API. */
  sign(key: string, predicateType = signatureType, subject = this.index.digest): void {
    const statement = { predicateType, subject: [{ digest: { sha256: subject.slice(7) } }] };
    const bundle = this.#put({ key, dsseEnvelope: { payload: btoa(JSON.stringify(statement)) } });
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
      document: async (digest) => (await this.#read(digest)).bytes,
    };
    const verifier = new SignatureVerifier({
      clock: this.clock,
      registries: { withRepository: (_a, _b, _c, _d, read) => read(source as TaggedSource) },
      cosign: async ({ signature, key }) => {
        this.cosigns++;
        return JSON.parse(signature.bytes.toString()).key === key;
      },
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

test('gate: many tasks with a platform of a signed index → admitted by one cosign', async () => {
  const world = new World();
  world.sign('a');
  const gate = await world.boot('r.test/shop=a');
  const all = await Promise.all([name, name, id].map((one) => gate.admit(one, world.image)));
  assert.deepEqual(all, Array(3).fill({ admittedId: id }));
  assert.equal(world.cosigns, 1);
  const other = { ...world.image, configDigest: 'sha256:2', targetDigest: 'sha256:3' };
  await assert.rejects(gate.admit(`${name}@${world.index.digest}`, other), /is not the signed/);
});

test('gate: an attestation, or the signature of another digest → not signed', async () => {
  const world = new World();
  const gate = await world.boot('r.test/shop=a');
  world.sign('a', 'https://spdx.dev/Document');
  await assert.rejects(gate.admit(name, world.image), /it is not signed/);
  world.sign('a', signatureType, world.platform.digest);
  await assert.rejects(gate.admit(name, world.image), /it is not signed/);
  assert.deepEqual(await gate.admit('r.test/blog', world.image), {});
});

test('gate: reboot without a registry → admitted digests run until their key goes', async () => {
  const world = new World();
  world.sign('a');
  await (await world.boot('r.test/shop=b,r.test/shop=a')).admit(name, world.image);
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
  await world.boot('r.test/shop=a');
  await world.disk.overwrite('/data/signatures.json', '{"rul', 0o600);
  const gate = await world.boot();
  await assert.rejects(gate.admit('nginx', world.image), /are damaged/);
  await gate.setRules('r.test/shop=a');
  assert.deepEqual(await gate.admit('nginx', world.image), {});
  await gate.leave();
  assert.deepEqual(await (await world.boot()).admit(name, world.image), {});
});
