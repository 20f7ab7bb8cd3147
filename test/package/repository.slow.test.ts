/** Makes apt repositories of empty packages, publishes them, and lets the real apt read them. */
import assert from 'node:assert/strict';
import {
  copyFileSync,
  existsSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { skipWithoutStorageTools, storageToolPath } from '#test/support/storage-tools';
import { Apt, damage, makeKey, makePackage, passphrase, run } from './tools.ts';

describe('apt repository', () => {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-apt-'));
  const script = 'infra/release/apt-repository.sh';
  const deb = (version: string, arch = 'amd64'): Promise<string> =>
    makePackage(folder, version, arch);
  const newPath = (): string => join(mkdtempSync(join(folder, 'served-')), 'apt');
  let key = '';

  const add = (repository: string, packages: readonly string[], by = key): Promise<string> =>
    run([script, '--key', by, '--url', `file:${repository}`, repository, ...packages]);

  before(async () => {
    key = await makeKey(folder, false);
  });
  after(() => rmSync(folder, { recursive: true }));

  test('a later release → apt prefers it, and still has the earlier ones of its architecture', async () => {
    const repository = newPath();
    const old = await deb('0.3.0~20260101.000000.aaaaaaaa');
    await add(repository, [old, await deb('0.2.0', 'all'), await deb('0.1.0', 'arm64')]);
    await add(repository, [await deb('0.4.0'), await deb('0.4.0~20260102.000000.bbbbbbbb'), old]);
    const apt = new Apt(folder, repository, 'amd64');
    assert.deepEqual(await apt.update(), [
      '0.4.0',
      '0.4.0~20260102.000000.bbbbbbbb',
      '0.3.0~20260101.000000.aaaaaaaa',
      '0.2.0',
    ]);
    assert.deepEqual(await apt.download('0.3.0~20260101.000000.aaaaaaaa'), readFileSync(old));
    assert.deepEqual(await new Apt(folder, repository, 'arm64').update(), ['0.2.0', '0.1.0']);
  });

  test('other bytes for a published version → refused, and the repository is unchanged', async () => {
    const repository = newPath();
    const first = await deb('0.4.0');
    await add(repository, [first]);
    await assert.rejects(
      add(repository, [await deb('0.5.0'), await deb('0.4.0')]),
      /differs from the shoal_0\.4\.0_amd64\.deb that the repository has/,
    );
    const apt = new Apt(folder, repository, 'amd64');
    assert.deepEqual(await apt.update(), ['0.4.0']);
    assert.deepEqual(await apt.download('0.4.0'), readFileSync(first));
  });

  test('a package was changed on the server → the next release does not sign it', async () => {
    const repository = newPath();
    await add(repository, [await deb('0.4.0')]);
    damage(join(repository, 'pool/shoal_0.4.0_amd64.deb'));
    await assert.rejects(
      add(repository, [await deb('0.5.0')]),
      /0\.4\.0_amd64\.deb was not signed/,
    );
  });

  test('another key → signs only packages that are named, and apt refuses it', async () => {
    const repository = newPath();
    await add(repository, [await deb('0.4.0')]);
    const apt = new Apt(folder, repository, 'amd64');
    const other = await makeKey(folder, false);
    await assert.rejects(add(repository, [], other), /was not signed with the key/);
    await add(repository, [join(repository, 'pool/shoal_0.4.0_amd64.deb')], other);
    await assert.rejects(apt.update(), /NO_PUBKEY|Missing key/);
    assert.deepEqual(await new Apt(folder, repository, 'amd64').update(), ['0.4.0']);
  });

  test('a locked key in the keyring → needs its passphrase', async (t) => {
    const GNUPGHOME = dirname(await makeKey(folder, true));
    t.after(() => run(['gpgconf', '--kill', 'all'], { GNUPGHOME }));
    const repository = newPath();
    const command = [script, '--key', 'test@example.com', repository, await deb('0.4.0')];
    await assert.rejects(run(command, { GNUPGHOME, SHOAL_KEY_PASSPHRASE: 'no' }), /cannot sign/);
    assert.equal(existsSync(repository), false);
    await run(command, { GNUPGHOME, SHOAL_KEY_PASSPHRASE: passphrase });
    assert.ok(existsSync(join(repository, 'dists/stable/InRelease')));
  });

  describe('publish.sh', () => {
    async function release(version: string): Promise<string> {
      const directory = mkdtempSync(join(folder, 'release-'));
      copyFileSync(await deb(version), join(directory, 'shoal.deb'));
      const sums = await run(['sha256sum', 'shoal.deb'], {}, directory);
      writeFileSync(join(directory, 'SHA256SUMS'), sums);
      return directory;
    }
    const publish = (step: string, directory: string, env: NodeJS.ProcessEnv): Promise<string> =>
      run(['infra/release/publish.sh', step, directory], env);

    test('no settings → each step is skipped with a notice', async () => {
      const directory = await release('0.4.0');
      const needs = { sign: 'SIGNING_KEY', apt: 'APT_DESTINATION', npm: 'NPM_PUBLISH' };
      for (const [step, name] of Object.entries(needs)) {
        assert.equal(
          await publish(step, directory, { GITHUB_ACTIONS: 'true', [name]: '' }),
          `::notice::skipped the step ${step}, because ${name} is not set\n`,
        );
      }
    });

    const skip = skipWithoutStorageTools;
    test('two releases, one of them twice → the server has both', { skip }, async () => {
      const repository = newPath();
      const settings = {
        PATH: `${dirname(storageToolPath('rclone'))}:${process.env.PATH}`,
        SIGNING_KEY: readFileSync(key, 'utf8'),
        APT_RCLONE_CONFIG: '[server]\ntype = local',
        APT_DESTINATION: `server:${repository}`,
        APT_URL: `file:${repository}`,
      };
      const second = await release('0.5.0');
      for (const each of [await release('0.4.0'), second, second]) {
        await publish('apt', each, settings);
      }
      assert.deepEqual(await new Apt(folder, repository, 'amd64').update(), ['0.5.0', '0.4.0']);
      await publish('sign', second, settings);
      const keyring = join(repository, 'shoal.gpg');
      await run(['gpgv', '--keyring', keyring, 'SHA256SUMS.asc', 'SHA256SUMS'], {}, second);
    });
  });
});
