/** Makes whole releases from clones. They have the last commit, without later changes of the checkout. */
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { Component, Materials } from '#infra/release/materials';
import { Apt, damage, makeKey, passphrase, root, run } from './tools.ts';

describe('release', () => {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-release-'));
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  after(() => rmSync(folder, { recursive: true }));

  async function clone(umask: string): Promise<string> {
    const checkout = mkdtempSync(join(folder, 'clone-'));
    const script = `umask ${umask}; git clone --quiet --no-tags --shared "$0" "$1"`;
    await run(['sh', '-c', script, root, checkout]);
    return checkout;
  }

  test('a checkout or directory that does not fit → refused before anything is written', async () => {
    const checkout = await clone('022');
    const output = join(folder, 'refused');
    const git = (...args: string[]): Promise<string> => run(['git', ...args], {}, checkout);
    const refuses = (args: readonly string[], message: RegExp): Promise<void> =>
      assert.rejects(run(['infra/release.sh', ...args], {}, checkout), message);
    await refuses([folder], /is not an empty directory/);
    await refuses(['--url', 'https://example.com', output], /needs --key/);
    await refuses(['--key', 'LICENSE', output], /has no OpenPGP key/);
    writeFileSync(join(checkout, 'stray'), '');
    await refuses([output], /not clean.*\n\?\? stray/);
    rmSync(join(checkout, 'stray'));
    await git('tag', `v${version}1`);
    await refuses([output], /but package\.json has the version/);
    await git('tag', '--delete', `v${version}1`);
    await git('tag', `v${version}`, 'HEAD^');
    await refuses([output], /raise the version/);
    assert.equal(existsSync(output), false);
  });

  describe('made twice', () => {
    const [signed, plain] = [join(folder, 'signed'), join(folder, 'plain')];
    const repository = join(signed, 'apt');
    const read = (...path: string[]): string => readFileSync(join(...path), 'utf8');
    const tarball = join(signed, `shoal-${version}.tgz`);
    let debVersion = '';
    const deb = (arch: string): string => `shoal_${debVersion}_${arch}.deb`;

    async function release(umask: string, args: string[], env: NodeJS.ProcessEnv): Promise<void> {
      const script = `umask ${umask}; exec infra/release.sh "$@"`;
      const origin = ['--repository', 'https://example.com/shoal'];
      await run(['sh', '-c', script, 'sh', ...origin, ...args], env, await clone(umask));
    }

    before(async () => {
      const options = ['--key', await makeKey(folder, true), '--url', `file:${repository}`];
      const first = { TZ: 'UTC', LC_ALL: 'C', SHOAL_KEY_PASSPHRASE: passphrase };
      const both = [
        release('022', [...options, signed], first),
        release('077', [plain], { TZ: 'Pacific/Chatham', LC_ALL: 'et_EE.UTF-8' }),
      ];
      await Promise.allSettled(both);
      await Promise.all(both);
      debVersion = /shoal_(.*)_amd64\.deb/.exec(read(signed, 'SHA256SUMS'))?.[1] ?? '';
    });

    test('another directory, umask, time zone and locale → the same bytes', async () => {
      const bill = `shoal-${version}.cdx.json`;
      const files = ['NOTES.md', bill, `shoal-${version}.tgz`, deb('amd64'), deb('arm64')];
      assert.deepEqual(readdirSync(plain).sort(), [...files, 'SHA256SUMS'].sort());
      for (const directory of [signed, plain]) {
        assert.equal(await run(['sha256sum', ...files], {}, directory), read(plain, 'SHA256SUMS'));
      }
      const keyring = join(repository, 'shoal.gpg');
      await run(['gpgv', '--keyring', keyring, 'SHA256SUMS.asc', 'SHA256SUMS'], {}, signed);
    });

    test('a commit without a tag → newer than 0.3.0, and older than its release', async () => {
      await run(['dpkg', '--compare-versions', '0.3.0', 'lt', debVersion]);
      await run(['dpkg', '--compare-versions', debVersion, 'lt', version]);
    });

    test('npm package: installed → runs, has no scripts, and may be published', async () => {
      const prefix = join(folder, 'prefix');
      await run(
        ['npm', 'install', '--global', '--offline', '--prefix', prefix, tarball],
        {},
        folder,
      );
      const printed = await run([join(prefix, 'bin/shoal'), '--version']);
      assert.equal(printed, `shoal version ${version}\n`);
      const manifest = JSON.parse(read(prefix, 'lib/node_modules/shoal/package.json'));
      assert.deepEqual([manifest.private, manifest.scripts], [undefined, undefined]);
      assert.equal(manifest.repository.url, 'git+https://example.com/shoal.git');
    });

    test('bill of materials: names what the packages have, and no tool of the build', async () => {
      const { components }: Materials = JSON.parse(read(signed, `shoal-${version}.cdx.json`));
      const find = (ref: string): Component | undefined =>
        components.find((each) => each['bom-ref'] === ref);
      const partsOf = (name: string): string[] =>
        find(`node_modules/${name}`)?.properties?.map(({ value }) => value) ?? [];
      assert.ok(partsOf('@grpc/grpc-js').includes('daemon'));
      assert.ok(partsOf('commander').includes('cli'));
      assert.deepEqual(partsOf('preact'), ['dashboard']);
      assert.deepEqual(partsOf('@koromix/koffi-linux-arm64'), ['native']);
      assert.deepEqual(['esbuild', 'fast-check', 'yargs'].flatMap(partsOf), []);
      const tree = join(folder, 'arm64');
      await run(['dpkg-deb', '--extract', join(signed, deb('arm64')), tree]);
      const node = createHash('sha256').update(readFileSync(join(tree, 'usr/lib/shoal/bin/node')));
      assert.equal(find('node-arm64')?.hashes?.[0]?.content, node.digest('hex'));
    });

    for (const arch of ['amd64', 'arm64']) {
      test(`apt on ${arch}: accepts the repository, and refuses a changed package`, async () => {
        const apt = new Apt(folder, repository, arch);
        assert.deepEqual(await apt.update(), [debVersion]);
        assert.ok((await apt.download(debVersion)).equals(readFileSync(join(signed, deb(arch)))));
        damage(join(repository, 'pool', deb(arch)));
        await assert.rejects(apt.download(debVersion), /Hash Sum mismatch/);
      });
    }
  });
});
