/** Downloads go straight into the files of a real containerd, which still verifies them. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { it, type TestContext } from 'node:test';
import { must } from '#lib/assert';
import { Connection } from '#machine/containerd-client/connection';
import { ContentStore } from '#machine/images/content-store';
import { withLease } from '#machine/images/lease';
import { sha256Digest } from '#machine/images/registry-client/registry';
import { WriteContentRequest } from '#proto/gen/containerd/content';
import { deps, never } from './support.ts';

const size = 3_000_000;
const cutAt = 1_000_000;

interface Scene {
  readonly store: ContentStore;
  readonly blob: Buffer;
  /** Writes the blob from a source that sends `bytes` as the content from `offset` on. */
  write(bytes: Buffer, offset?: number): Promise<unknown>;
}

/** Checks that the blob is stored after `story`. Returns how many bytes went through gRPC. */
async function play(
  context: TestContext,
  socketPath: string,
  story: (scene: Scene) => Promise<void>,
): Promise<number> {
  const connection = new Connection({ socketPath, namespace: 'shoal' });
  context.after(() => connection.close());
  const { mock } = context.mock.method(WriteContentRequest, 'create');
  const blob = Buffer.alloc(size, deps.random.bytes(101));
  const digest = sha256Digest(blob);
  const wanted = { ref: digest, size, digest, labels: {}, isDirect: true };
  await withLease({ ...deps, connection }, async (clients) => {
    const store = new ContentStore(clients);
    const write = (bytes: Buffer, offset = 0): Promise<unknown> =>
      store.write(wanted, async () => ({ offset, body: Readable.from([bytes]) }), never);
    await story({ store, blob, write });
    assert.ok(blob.equals(await readFile(must(await store.files.pathOf(digest), digest))));
  });
  return mock.calls.reduce((sum, { result }) => sum + (result?.data.length ?? 0), 0);
}

export function directWrites(socketPath: () => string): void {
  for (const offset of [cutAt, 0]) {
    it(`download: cut off, then sent from byte ${offset} → stored without gRPC`, async (t) => {
      const sent = await play(t, socketPath(), async ({ blob, write }) => {
        await assert.rejects(write(blob.subarray(0, cutAt)), { code: 'unavailable' });
        await write(blob.subarray(offset), offset);
      });
      assert.equal(sent, 0);
    });
  }

  it('download: other bytes, or too many → data_loss; the next attempt works', async (t) => {
    await play(t, socketPath(), async ({ blob, write }) => {
      await assert.rejects(write(Buffer.alloc(size)), { code: 'data_loss' });
      await assert.rejects(write(Buffer.concat([blob, blob])), { code: 'data_loss' });
      await write(blob);
    });
  });

  for (const [fault, path] of [
    ['is out of reach', undefined],
    ['takes no writes', '/dev/full'],
  ]) {
    it(`download: containerd's file ${fault} → stored through gRPC`, async (t) => {
      const sent = await play(t, socketPath(), async ({ store, blob, write }) => {
        t.mock.method(store.files, 'transferPath', async () => path);
        await write(blob);
      });
      assert.equal(sent, size);
    });
  }
}
