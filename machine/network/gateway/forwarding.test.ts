import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { nullLogger } from '#lib/log';
import { ModelKernel } from '../kernel/testing/model-kernel.ts';
import { claimForwarding, forwardingTables } from './forwarding.ts';

/** One boot of a machine. Each call is a start of the daemon with these values of the switches. */
async function boot(): Promise<(ipv4: string, ipv6: string) => Promise<string[]>> {
  const deps = { kernel: new ModelKernel(), disk: new MemoryDisk().mount(), log: nullLogger };
  await deps.disk.makeDirectory('/run/shoal', 0o755);
  return (ipv4, ipv6) => {
    deps.kernel.sysctls.set('net.ipv4.ip_forward', ipv4);
    deps.kernel.sysctls.set('net.ipv6.conf.all.forwarding', ipv6);
    return claimForwarding('/run/shoal', deps);
  };
}

test('forwarding: off at the first start → ours, also after a restart that finds it on', async () => {
  const start = await boot();
  assert.deepEqual(await start('0', '0'), ['ip', 'ip6']);
  assert.deepEqual(await start('1', '1'), ['ip', 'ip6']);
});

test('forwarding: turned on by another program or an older version → not ours', async () => {
  assert.deepEqual(await (await boot())('1', '1'), []);
  const start = await boot();
  assert.deepEqual(await start('1', '0'), ['ip6']);
  assert.deepEqual(await start('1', '1'), ['ip6']);
});

test('forwarding: a kernel without IPv6 → no table for it', () => {
  const tables = forwardingTables({ families: ['ip', 'ip6'], isOpen: false }, false);
  assert.deepEqual(
    tables.map(({ family }) => family),
    ['ip'],
  );
});
