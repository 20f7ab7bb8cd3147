import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { NetworkExecutor } from '../executor.ts';
import { ModelKernel } from '../kernel/testing/model-kernel.ts';
import { Reconciler } from './reconciler.ts';
import { findWrongSysctls, nodeSysctls, routerSysctls, type Sysctls } from './sysctls.ts';

const halfClose = 'net.netfilter.nf_conntrack_tcp_timeout_close_wait';
const tunnel = { vni: 4097, port: 4789, local: '192.0.2.1', hardware: '02:76:00:00:00:01' };
const veth = { namespace: 'task', device: 'eth0', hardware: '02:67:00:00:00:01' };
const wanted = {
  ...routerSysctls,
  'net.ipv4.conf.vx4097.rp_filter': '0',
  'net.ipv4.conf.v-task.rp_filter': '1',
};

test('sysctls: any of a sandbox are changed → a verification names and restores just those', async () => {
  const always = fc.property(fc.subarray(Object.entries(wanted)), async (changed) => {
    const kernel = new ModelKernel();
    await kernel.apply(undefined, [{ kind: 'add-namespace', name: 'task' }]);
    const links = new Map([
      ['vx4097', { isUp: true, tunnel }],
      ['v-task', { isUp: true, veth }],
    ]);
    const reconciler = new Reconciler(
      {
        name: 'net',
        ownership: { ownsDevice: (name) => name !== 'lo', ownsLoopback: false },
        desired: () => [{ namespace: 'net', creation: {}, links, sysctls: routerSysctls }],
      },
      { kernel, executor: new NetworkExecutor({ kernel }) },
    );
    await reconciler.change();
    const { sysctls } = kernel.namespace('net');
    for (const [key, value] of Object.entries(wanted)) sysctls.set(key, value);
    for (const [key] of changed) sysctls.set(key, '2');
    const { repaired, remaining } = await reconciler.verify();
    const texts = changed.map(([key, value]) => `sysctl ${key} is 2 instead of ${value}`);
    assert.deepEqual([repaired.map(({ text }) => text), remaining], [texts, []]);
    assert.deepEqual(Object.fromEntries(sysctls), wanted);
  });
  await fc.assert(always, { seed: 1, numRuns: 30 });
});

test("sysctls: a longer timeout, systemd's loose filter, or a setting that is missing → not wrong", async () => {
  const kernel = new ModelKernel();
  const wrong = async (timeout: string, filter: string): Promise<string[]> => {
    kernel.sysctls.set(halfClose, timeout).set('net.ipv4.conf.up0.rp_filter', filter);
    return (await findWrongSysctls(kernel, undefined, nodeSysctls(true))).map(({ key }) => key);
  };
  assert.deepEqual(await wrong('86400', '2'), []);
  assert.deepEqual(await wrong('60', '1'), ['net.ipv4.conf.up0.rp_filter', halfClose]);
});

test('sysctls: a hardened system, with the default timeout → each setting that cuts traffic is wrong', async () => {
  const hardened = {
    readSysctl: async (_: unknown, key: string) => (key === halfClose ? '60' : '0'),
  };
  const wrong = async (settings: Sysctls): Promise<string[]> =>
    (await findWrongSysctls(hardened, undefined, settings)).map(({ key }) => key).sort();
  const forwarding = ['net.ipv4.ip_forward', 'net.ipv6.conf.all.forwarding'];
  const ofLink = ['net.ipv4.conf.up0.forwarding', 'net.ipv4.conf.up0.route_localnet'];
  assert.deepEqual(await wrong(nodeSysctls(true)), [...ofLink, ...forwarding, halfClose]);
  const filter = 'net.ipv4.conf.default.rp_filter';
  assert.deepEqual(await wrong(routerSysctls), [filter, ...forwarding, halfClose]);
});
