import assert from 'node:assert/strict';
import { beforeEach, describe, test } from 'node:test';
import * as fc from 'fast-check';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { sha256Hex } from '#lib/sha256';
import { runs } from '#test/support/runs';
import { parseLock, renderLock } from './lock-file.ts';
import { RaftKeys } from './raft-keys.ts';
import { isSealed, openText, sealText } from './sealing.ts';
import { checkCrashes } from './testing/crashes.ts';
import { context, identity, key, other, random, Secrets, stepsOf } from './testing/secrets.ts';

let disk: MemoryDisk;

const textOf = (path: string): string => Buffer.from(disk.contentOf(path)).toString();
const contents = (): string => disk.paths().map(textOf).join('\n');

describe('sealing', () => {
  test('any text and name → opens with the same key and name only', async () => {
    await fc.assert(
      fc.property(fc.string(), fc.string(), fc.nat(), (plain, name, place) => {
        const sealed = sealText(key(1), name, plain, random);
        assert.ok(isSealed(sealed));
        assert.equal(openText(key(1), name, sealed, random), plain);
        assert.equal(openText(key(2), name, sealed, random), undefined);
        assert.equal(openText(key(1), `${name}.`, sealed, random), undefined);
        const bytes = Buffer.from(sealed.slice(sealed.indexOf(' ') + 1), 'base64');
        const at = place % bytes.length;
        bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
        const altered = sealed.slice(0, sealed.indexOf(' ') + 1) + bytes.toString('base64');
        assert.equal(openText(key(1), name, altered, random), undefined);
      }),
      { numRuns: runs(50) },
    );
  });

  test('content too short → does not open, no crash', () => {
    for (const text of ['shoal-sealed-1 ', 'shoal-sealed-1 AAAA\n']) {
      assert.equal(openText(key(1), 'n', text, random), undefined);
    }
  });
});

describe('lock file', () => {
  test('any record → parsed unchanged; anything else → data_loss with the path', () => {
    const sealedKey = sealText(key(1), 'n', 'x', random);
    for (const record of [
      { version: 7, sealedKey, exposed: 'ab' },
      { version: -1, sealedKey: undefined, exposed: '' },
    ]) {
      assert.deepEqual(parseLock(renderLock(record), 'f'), record);
    }
    const wrong = [
      '',
      '{}',
      '{"format":2}',
      '{"format":1,"exposed":""}',
      '{"format":1,"version":1}',
      '{"format":1,"version":1,"exposed":"","sealedKey":"open"}',
    ];
    for (const text of wrong) {
      assert.throws(() => parseLock(text, '/x/lock.json'), {
        code: 'data_loss',
        message: /\/x\/lock\.json is damaged/,
      });
    }
  });
});

describe('node lock', () => {
  beforeEach(() => {
    disk = new MemoryDisk();
  });

  test('restarted while locked: a wrong key → refused; the right key → unlocked', async () => {
    const first = new Secrets(disk.mount());
    const raftKeys = await first.openRaftKeys();
    await first.files.save(identity);
    assert.match(contents(), /PRIVATE KEY/);
    const sealed = raftKeys.cipher.seal(Buffer.from('entry'), context);
    const requested = { unlockKey: key(1), version: 5 };
    for (const step of stepsOf(first, raftKeys, requested)) await step();
    assert.doesNotMatch(contents(), /PRIVATE KEY|"key"/);
    const second = new Secrets(disk.mount());
    await second.lock.read();
    assert.equal(second.lock.isLocked, true);
    await assert.rejects(second.files.load(), { code: 'data_loss' });
    const before = contents();
    for (const wrong of [key(2), key(0)]) {
      assert.throws(() => second.lock.unlock(wrong), {
        code: 'unauthenticated',
        message: /invalid key/,
      });
    }
    assert.equal(contents(), before);
    assert.equal(second.lock.isLocked, true);
    second.lock.unlock(key(1));
    assert.deepEqual(await second.files.load(), identity);
    const again = await second.openRaftKeys();
    assert.equal(again.cipher.keyId, 2, 'a key that has lain in clear has a successor');
    assert.equal(again.hasOlder, true);
    assert.equal(Buffer.from(again.cipher.open(1, sealed, context)).toString(), 'entry');
    await again.forgetOlder();
    const third = new Secrets(disk.mount());
    await third.lock.read();
    third.lock.unlock(key(1));
    assert.equal((await third.openRaftKeys()).hasOlder, false);
  });

  test('locked from the start → no secret was in clear, none is replaced', async () => {
    const secrets = new Secrets(disk.mount());
    await secrets.lock.applySettings({ unlockKey: key(1), version: 0 }, undefined);
    await secrets.files.save(identity);
    const raftKeys = await secrets.openRaftKeys();
    assert.equal(secrets.lock.exposed, '');
    assert.deepEqual([raftKeys.cipher.keyId, raftKeys.hasOlder], [1, false]);
    assert.doesNotMatch(contents(), /PRIVATE KEY|"key"/);
  });

  test('a new unlock key → one file changes; an older cluster object → ignored', async () => {
    const secrets = new Secrets(disk.mount());
    await secrets.lock.applySettings({ unlockKey: key(1), version: 5 }, identity.certPem);
    await secrets.files.save(identity);
    assert.equal(secrets.lock.exposed, sha256Hex(identity.certPem));
    const path = '/data/swarm/certificates/swarm-node.key';
    const before = textOf(path);
    await secrets.lock.applySettings({ unlockKey: key(2), version: 9 }, identity.certPem);
    await secrets.lock.applySettings({ unlockKey: key(1), version: 5 }, identity.certPem);
    await secrets.lock.applySettings({ unlockKey: undefined, version: 4 }, identity.certPem);
    assert.equal(textOf(path), before);
    const second = new Secrets(disk.mount());
    await second.lock.read();
    assert.throws(() => second.lock.unlock(key(1)), { code: 'unauthenticated' });
    second.lock.unlock(key(2));
    assert.deepEqual(await second.files.load(), identity);
    await second.lock.identityReplaced();
    assert.equal(second.lock.exposed, '');
  });

  test('demoted → secrets in clear, the lock is removed', async () => {
    const { lock, files } = new Secrets(disk.mount());
    await lock.applySettings({ unlockKey: key(1), version: 5 }, undefined);
    await files.save(identity);
    lock.disable();
    await files.reseal();
    await lock.remove();
    const second = new Secrets(disk.mount());
    await second.lock.read();
    assert.equal(second.lock.isLocked, false);
    assert.deepEqual(await second.files.load(), identity);
    // After the removal any version of the cluster object counts as new.
    await second.lock.applySettings({ unlockKey: key(1), version: 5 }, undefined);
    assert.equal(second.lock.areSealed, true);
  });

  test('writes fail → unavailable, the former key stays in effect', async () => {
    const secrets = new Secrets(disk.mount());
    await secrets.lock.applySettings({ unlockKey: key(1), version: 5 }, undefined);
    disk.failNext('write', /lock/);
    const requested = { unlockKey: key(2), version: 6 };
    await assert.rejects(secrets.lock.applySettings(requested, undefined), {
      code: 'unavailable',
      message: /cannot write .*lock\.json/,
    });
    const second = new Secrets(disk.mount());
    await second.lock.read();
    second.lock.unlock(key(1));
    await secrets.lock.applySettings(requested, undefined);
    await second.lock.read();
    second.lock.unlock(key(2));
  });

  test('damaged secrets → data_loss that names the secret', async () => {
    const { lock, files } = new Secrets(disk.mount());
    await lock.applySettings({ unlockKey: key(1), version: 5 }, undefined);
    await files.save(identity);
    const path = '/data/swarm/certificates/swarm-node.key';
    disk.place(path, sealText(key(9), 'swarm-node.key', identity.keyPem, random));
    await assert.rejects(files.load(), { code: 'data_loss', message: /sealed swarm-node\.key/ });
    disk.place('/data/swarm/raft.key', '{}');
    const deps = { disk: disk.mount(), random, secrets: lock };
    const opened = RaftKeys.open('/data/swarm/raft.key', deps);
    await assert.rejects(opened, { code: 'data_loss', message: /raft\.key is damaged/ });
  });

  test('an interrupted renewal left a key in clear → removed when secrets are sealed', async () => {
    const { lock, files } = new Secrets(disk.mount());
    await files.save(identity);
    const next = '/data/swarm/certificates/swarm-node.key.next';
    for (const path of [next, `${next}.tmp`]) disk.place(path, other.keyPem);
    assert.deepEqual(await files.load(), identity);
    await lock.applySettings({ unlockKey: key(1), version: 5 }, identity.certPem);
    await files.reseal();
    assert.doesNotMatch(contents(), /PRIVATE KEY/);
    assert.deepEqual(await files.load(), identity);
  });
});

describe('node lock: crashes', () => {
  test('at any step of any changes → the previous or the current key opens everything', () =>
    checkCrashes({ seed: 1, numRuns: 4 }));
});
