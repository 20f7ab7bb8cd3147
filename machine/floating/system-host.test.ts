import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { type NetworkInterfaceInfo, tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { type SystemFloatingDeps, SystemFloatingHost } from './system-host.ts';
import { noAddresses } from './types.ts';

test("floating host: a new daemon → tells the addresses from the machine's own, and removes only them", async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'shoal-floating-'));
  t.after(() => rm(directory, { recursive: true, force: true }));
  const present = new Set(['192.0.2.1/24']);
  const deps: SystemFloatingDeps = {
    clock: new FakeClock(),
    log: nullLogger,
    networkInterfaces: () => ({
      eth0: [...present].map((cidr) => ({ cidr }) as NetworkInterfaceInfo),
    }),
    kernel: {
      apply: async (_namespace, [operation]) => {
        if (operation?.kind === 'replace-address') present.add(operation.address);
        if (operation?.kind === 'delete-address') present.delete(operation.address);
      },
    },
  };
  const addresses = [{ device: 'eth0', address: '192.0.2.200/32' }];
  await new SystemFloatingHost(directory, deps).apply({ addresses, vrrp: undefined });
  const host = new SystemFloatingHost(directory, deps);
  await host.load();
  assert.deepEqual(host.ownInterfaces(), { eth0: [{ cidr: '192.0.2.1/24' }] });
  assert.deepEqual((await host.read()).held, addresses);
  await host.apply(noAddresses);
  assert.deepEqual([...present], ['192.0.2.1/24']);
});
