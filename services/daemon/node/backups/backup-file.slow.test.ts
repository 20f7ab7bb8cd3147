import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { describe, test } from 'node:test';
import { seededRandom } from '#lib/random';
import { type Backup, openBackup as openChunks, sealBackup } from './backup-file.ts';

const head = { clusterId: 'c1', createdAt: '2030-01-01T00:00:00Z', shoal: '1.2.3' };
const state = Buffer.from('the whole state of a cluster');
const passphrase = 'correct horse battery';

/** Made once: deriving the key is slow on purpose. */
const sealed = sealBackup({ head, state: [state] }, passphrase, seededRandom(1)).then((chunks) =>
  Buffer.concat(chunks),
);

/** The file arrives in pieces that end anywhere. */
function openBackup(file: Buffer, given: string): Promise<Backup> {
  const starts = Array.from({ length: Math.ceil(file.length / 7) }, (_, at) => 7 * at);
  return openChunks(
    starts.map((at) => file.subarray(at, at + 7)),
    given,
  );
}

/** Replaces the checksum by a valid one. */
function resealed(file: Buffer): Buffer {
  const body = file.subarray(0, -32);
  return Buffer.concat([body, createHash('sha256').update(body).digest()]);
}

describe('backup file', () => {
  test('sealed and opened → the same state and header; the state is not in clear', async () => {
    const file = await sealed;
    assert.equal(file.includes('whole state'), false);
    const opened = await openBackup(file, passphrase);
    assert.deepEqual(opened.head, head);
    assert.deepEqual(Buffer.concat(opened.state), state);
  });

  test('wrong passphrase → refused, with the cluster and the time of the backup', async () => {
    await assert.rejects(openBackup(await sealed, 'another passphrase'), {
      code: 'invalid_argument',
      message: /passphrase is not that of this backup of cluster c1, made 2030-01-01/,
    });
  });

  test('too short a passphrase → no backup is made', async () => {
    const short = sealBackup({ head, state: [state] }, 'short', seededRandom(1));
    await assert.rejects(short, { message: /at least 8 characters/ });
  });

  test('any byte changed, or truncated anywhere → refused before the passphrase is checked', async () => {
    const file = await sealed;
    for (let at = 0; at < file.length; at++) {
      const changed = Buffer.from(file);
      changed.writeUInt8((changed.readUInt8(at) + 1) % 256, at);
      const why = /not a Shoal backup|damaged or cut off/;
      await assert.rejects(openBackup(changed, passphrase), { message: why }, `byte ${at}`);
      await assert.rejects(openBackup(file.subarray(0, at), passphrase), { message: why });
    }
  });

  test('another format → refused with both versions', async () => {
    const file = await sealed;
    const text = file.toString('latin1').replace('"format":1', '"format":9');
    const foreign = resealed(Buffer.from(text, 'latin1'));
    await assert.rejects(openBackup(foreign, passphrase), {
      message: /format 9, written by Shoal 1\.2\.3; this version reads format 1/,
    });
  });

  test('header of another cluster → refused', async () => {
    const file = await sealed;
    const text = file.toString('latin1').replace('"c1"', '"c2"');
    const forged = resealed(Buffer.from(text, 'latin1'));
    await assert.rejects(openBackup(forged, passphrase), { message: /passphrase is not that/ });
  });
});
