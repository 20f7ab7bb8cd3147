/** Builds the Debian package without Node.js, and checks its metadata, files and scripts. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { promisify } from 'node:util';
import { passageChain } from '#machine/network/firewall/docker-rules';
import { hostLink, hostTable } from '#machine/network/names';
import { wireguardLink, wireguardTable } from '#machine/network/wireguard/numbers';
import { namespacePrefix } from '#services/shared/host/paths';

const root = join(import.meta.dirname, '..', '..');
const commandDeadlineMs = 120_000;
const units = ['shoald-docker.socket', 'shoald.service', 'shoald.socket'];

async function run(command: string, ...args: readonly string[]): Promise<string> {
  const options = { timeout: commandDeadlineMs };
  return (await promisify(execFile)(command, args, options)).stdout;
}

describe('Debian package', () => {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-debian-'));
  const tree = join(folder, 'tree');
  const read = (path: string): string => readFileSync(join(tree, path), 'utf8');
  let archive = '';

  async function build(name: string, umask: string): Promise<string> {
    const output = join(folder, name);
    const script = `umask ${umask}; exec "$0" --node system --output "$1"`;
    return (await run('sh', '-c', script, join(root, 'infra/package.sh'), output)).trim();
  }

  before(async () => {
    archive = await build('first', '022');
    await run('dpkg-deb', '--raw-extract', archive, tree);
  });
  after(() => rmSync(folder, { recursive: true }));

  test('built twice, with another umask → the same bytes', async () => {
    const second = await build('second', '077');
    assert.ok(readFileSync(archive).equals(readFileSync(second)));
  });

  test('a source archive, which has no .git → a package with the time of its files', async () => {
    const source = mkdtempSync(join(folder, 'source-'));
    const script = `tar --create --directory "$0" --exclude ./.git --exclude ./node_modules . |
      tar --extract --no-same-owner --directory "$1"
      ln -s "$0/node_modules" "$1"
      touch --date 2026-01-02T03:04:05Z "$1/package.json"
      echo '## Unreleased' >"$1/CHANGELOG.md"
      exec "$1/infra/package.sh" --node system`;
    const built = await run('sh', '-ec', script, root, source);
    assert.match(built, /\/shoal_[\d.]+~20260102\.030405_all\.deb\n$/);
  });

  test('metadata: without Node.js → for all architectures, depends on what a node runs', () => {
    const control = read('DEBIAN/control');
    assert.match(control, /^Architecture: all$/m);
    assert.match(control, /^Depends: nodejs \(>= 26\), containerd \| containerd\.io, runc/m);
    for (const name of ['nftables', 'iproute2']) {
      assert.match(control, new RegExp(`^Depends: .*\\b${name}\\b`, 'm'));
    }
    assert.equal(
      read('DEBIAN/conffiles'),
      '/etc/default/shoald\n/etc/needrestart/conf.d/shoal.conf\n',
    );
  });

  test('units: packaged → start the packaged program, and the scripts manage each of them', () => {
    assert.deepEqual(readdirSync(join(tree, 'usr/lib/systemd/system')), units);
    const service = read('usr/lib/systemd/system/shoald.service');
    assert.match(service, /^ExecStart=\/usr\/bin\/shoald /m);
    for (const script of ['postinst', 'prerm', 'postrm']) {
      for (const unit of units) assert.ok(read(`DEBIAN/${script}`).includes(unit), unit);
    }
  });

  test('purge: interfaces, tables and namespaces → have the names that the agent gives them', () => {
    const script = read('DEBIAN/postrm');
    const names = [hostLink, wireguardLink, passageChain, `"${hostTable}"`, `"${wireguardTable}"`];
    for (const name of [...names, `/^${namespacePrefix}/`]) assert.ok(script.includes(name), name);
  });

  for (const [command, expected] of [
    ['shoal', /^shoal version \d+\.\d+\.\d+\n$/],
    ['shoald', /^shoald version \d+\.\d+\.\d+\n$/],
  ] as const) {
    test(`${command}: unpacked anywhere → runs, and has a man page`, async () => {
      assert.match(await run(join(tree, 'usr/bin', command), '--version'), expected);
      const section = command === 'shoal' ? 1 : 8;
      const page = join(tree, `usr/share/man/man${section}/${command}.${section}.gz`);
      assert.match(await run('zcat', page), /^\.SH NAME$/m);
    });
  }
});
