import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { systemDisk as disk } from '#lib/disk/system-disk';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { isWireguardKey } from '#model/network/wireguard';
import { keyPath, loadKey, WireguardKey } from './key.ts';

const random = seededRandom(1);

async function withFolder(story: (path: string) => Promise<void>): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-key-'));
  try {
    await story(keyPath(folder));
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Created by `wg genkey` and `wg pubkey`. */
const example = {
  privateKey: 'KPRuin8zYuJSOuSY+/ybvmDb8qS8nGJ3+WGsLcHjX2g=',
  publicKey: 'nzorrBz1MjQdHpfHzL0jFV/ncDX4ovUhSdi+xbxejVg=',
};

test('wireguard key: private key → same public key as from wg', () => {
  const key = WireguardKey.parse(example.privateKey);
  assert.equal(key?.publicKey, example.publicKey);
  assert.equal(key?.reveal(), example.privateKey);
  for (const text of ['', 'key', example.privateKey.slice(4), `${example.privateKey}\n`]) {
    assert.equal(WireguardKey.parse(text), undefined, text);
  }
});

test('wireguard key: first start → created, readable by its owner only; later starts → the same', () =>
  withFolder(async (path) => {
    const first = await loadKey(path, { disk, log: nullLogger, random });
    assert.ok(isWireguardKey(first.publicKey), first.publicKey);
    assert.ok(isWireguardKey(first.reveal()));
    assert.notEqual(first.publicKey, first.reveal());
    assert.equal((await stat(path)).mode & 0o777, 0o600);
    const again = await loadKey(path, { disk, log: nullLogger, random });
    assert.equal(again.publicKey, first.publicKey);
  }));

test('wireguard key: file removed or damaged → new key', () =>
  withFolder(async (path) => {
    const first = await loadKey(path, { disk, log: nullLogger, random });
    await rm(path);
    const second = await loadKey(path, { disk, log: nullLogger, random });
    assert.notEqual(second.publicKey, first.publicKey);
    await writeFile(path, 'torn');
    const third = await loadKey(path, { disk, log: nullLogger, random });
    assert.notEqual(third.publicKey, second.publicKey);
    assert.equal((await readFile(path, 'utf8')).trim(), third.reveal());
  }));

test('wireguard key: printed or rendered as JSON → without the private key', () => {
  const key = WireguardKey.generate(random);
  const text = `${inspect(key, { showHidden: true, depth: 9 })} ${JSON.stringify(key)} ${key}`;
  assert.ok(!text.includes(key.reveal()));
});
