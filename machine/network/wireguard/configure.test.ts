import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { type ConfigureDeps, configureLink } from './configure.ts';

/** A node whose `wg` opens only files below /etc/wireguard. `loaded` has what it has read. */
function confinedNode(hasProfile: boolean): ConfigureDeps & { readonly loaded: string[] } {
  const files = new MemoryDisk();
  if (hasProfile) files.place('/etc/apparmor.d/wg', '');
  const disk = files.mount();
  const loaded: string[] = [];
  const run: ConfigureDeps['run'] = async (_program, [, , path = '']) => {
    if (!path.startsWith('/etc/wireguard/')) {
      return { code: 1, stdout: '', stderr: 'fopen: Permission denied\n' };
    }
    loaded.push(`${(await disk.stat(path))?.permissions.toString(8)} ${await disk.read(path)}`);
    return { code: 0, stdout: '', stderr: '' };
  };
  return { disk, run, loaded };
}

test("wireguard: Ubuntu's profile confines wg → a private file, which does not stay", async () => {
  const node = confinedNode(true);
  await configureLink('shoal-wg', '[Interface]', node);
  assert.deepEqual(node.loaded, ['600 [Interface]']);
  assert.deepEqual(await node.disk.list('/etc/wireguard'), []);
});

test('wireguard: another profile confines wg → the error names AppArmor', async () => {
  await assert.rejects(configureLink('shoal-wg', '', confinedNode(false)), /denied; .*AppArmor/);
});
