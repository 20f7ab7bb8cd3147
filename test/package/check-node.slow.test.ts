/** Checks the pinned Node.js against a folder that stands in for the releases of the Node.js project. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { appendFileSync, cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { damage, makeKey, root, run } from './tools.ts';

describe('check-node.sh', () => {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-check-node-'));
  const sumOf = (text: string): string => createHash('sha256').update(text).digest('hex');
  let [trusted, stranger] = ['', ''];

  /** Returns the folder of all releases. The program for each architecture is its name. */
  async function publish(keyHome: string, arm = 'arm64'): Promise<string> {
    const releases = mkdtempSync(join(folder, 'dist-'));
    const release = join(releases, 'v24.1.0');
    for (const [arch, program] of Object.entries({ x64: 'x64', arm64: arm })) {
      const name = `node-v24.1.0-linux-${arch}`;
      mkdirSync(join(release, name, 'bin'), { recursive: true });
      writeFileSync(join(release, name, 'bin/node'), program);
      await run(['tar', '--create', '--gzip', '--file', `${name}.tar.gz`, name], {}, release);
    }
    const sign = 'sha256sum *.gz >SHASUMS256.txt; gpg -b SHASUMS256.txt; gpgconf --kill all';
    await run(['sh', '-ec', sign], { GNUPGHOME: keyHome }, release);
    return releases;
  }

  function check(step: string, releases: string): Promise<string> {
    return run([join(folder, 'infra/release/check-node.sh'), step], {
      SHOAL_NODE_RELEASES: `file://${releases}`,
      SHOAL_NODE_KEYRING: `file://${trusted}/pubring.kbx`,
      GITHUB_ACTIONS: '',
    });
  }

  /** A release with a `!` is a security release. */
  function checkNewest(...versions: string[]): Promise<string> {
    const index = versions.map((each) => ({
      version: each.replace('!', ''),
      security: each.endsWith('!'),
    }));
    writeFileSync(join(folder, 'index.json'), JSON.stringify(index));
    return check('newest', folder);
  }

  before(async () => {
    cpSync(join(root, 'infra'), join(folder, 'infra'), { recursive: true });
    const sums = `BUNDLED_NODE_SHA256_amd64=${sumOf('x64')} BUNDLED_NODE_SHA256_arm64=${sumOf('arm64')}`;
    writeFileSync(join(folder, 'infra/bundled-node.sh'), `BUNDLED_NODE=24.1.0 ${sums}\n`);
    trusted = dirname(await makeKey(folder, false));
    stranger = dirname(await makeKey(folder, false));
  });
  after(() => rmSync(folder, { recursive: true }));

  test('the signed release has the pinned programs → passes', async () => {
    assert.match(await check('signed', await publish(trusted)), /is that of the signed release/);
  });

  test('it has another program → fails, and prints the line to pin', async () => {
    const line = new RegExp(`has:\nBUNDLED_NODE_SHA256_arm64=${sumOf('other')}\n`);
    await assert.rejects(check('signed', await publish(trusted, 'other')), line);
  });

  test('an unknown key, changed checksums or a changed archive → fails', async () => {
    await assert.rejects(check('signed', await publish(stranger)), /no key of the Node\.js/);
    const releases = await publish(trusted);
    damage(join(releases, 'v24.1.0/node-v24.1.0-linux-x64.tar.gz'));
    await assert.rejects(check('signed', releases), /does not have the signed checksum/);
    appendFileSync(join(releases, 'v24.1.0/SHASUMS256.txt'), '\n');
    await assert.rejects(check('signed', releases), /no key of the Node\.js/);
  });

  test('newer releases → only a security release of the same line fails', async () => {
    assert.match(await checkNewest('v26.0.1!', 'v24.1.0!', 'v24.0.1!'), /^Node\.js 24\.1\.0 has/);
    assert.match(await checkNewest('v24.2.0', 'v24.1.0'), /a newer Node\.js: v24\.2\.0\n/);
    await assert.rejects(checkNewest('v24.2.0', 'v24.1.1!', 'v24.1.0'), /lacks security fixes/);
  });

  test('no list of releases, or one without the pinned release → fails', async () => {
    await assert.rejects(check('newest', join(folder, 'none')), /could not be fetched/);
    await assert.rejects(checkNewest('v22.0.0'), /does not list Node\.js 24\.1\.0/);
  });
});
