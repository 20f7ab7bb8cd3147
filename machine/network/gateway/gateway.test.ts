import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { describeOperation } from '../kernel/describe.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { ModelKernel } from '../kernel/testing/model-kernel.ts';
import type { Endpoint } from '../types.ts';
import { Gateway, type GatewayDeps } from './gateway.ts';
import { desired, endpoint, settings } from './testing/gateway.ts';

/** A node on which all operations succeed, while links and addresses are always missing. */
function bench(init: Partial<GatewayDeps> = {}, namespaces: readonly string[] = []) {
  const lines: string[] = [];
  const reads: unknown[] = [];
  const empty = new ModelKernel();
  const kernel = Object.assign<ModelKernel, Partial<Kernel>>(new ModelKernel(), {
    listNamespaces: async () => new Set(namespaces),
    listTable: async () => 'table ip any {\n}\n',
    apply: async (_, operations) =>
      void lines.push(...operations.flatMap((each) => describeOperation(each).split('\n'))),
    read: (namespace) => {
      reads.push(namespace);
      return empty.read(undefined);
    },
  });
  const gateway = new Gateway(
    { ...settings, hasIpv6: false, hasConntrack: true },
    {
      kernel,
      log: nullLogger,
      desired: () => desired,
      exclusive: (_, work) => work(),
      onSandboxRemoved: async () => {},
      ...init,
    },
  );
  return { gateway, lines, reads };
}

test('gateway: new node → limits the DNS queries of each container, once', async () => {
  const { gateway, lines } = bench();
  await gateway.change();
  await gateway.change();
  const rules = lines.filter((line) => line.includes('@askers'));
  assert.equal(rules.length, 1, lines.join('\n'));
  assert.match(
    rules[0] ?? '',
    /update @askers \{ ip saddr limit rate over 5000\/second burst 5000 packets \} drop$/,
  );
});

test('gateway: a UDP port is published, then withdrawn → its flows are deleted each time', async () => {
  let state = desired;
  const { gateway, lines } = bench({ desired: () => state });
  const forgotten = async (): Promise<string[]> => {
    await gateway.change();
    return lines.splice(0).filter((line) => line.startsWith('forget'));
  };
  assert.deepEqual(await forgotten(), ['forget udp ports 5353']);
  assert.deepEqual(await forgotten(), []);
  state = { ...desired, endpoints: [] };
  assert.deepEqual(await forgotten(), ['forget udp ports 5353']);
});

test('gateway: a container attaches, also after a restart → the kernel is not read', async () => {
  const { gateway, lines, reads } = bench();
  await gateway.ensureSandbox();
  reads.length = 0;
  await gateway.attach(endpoint, false);
  await gateway.attach(endpoint, true);
  assert.deepEqual(reads, []);
  assert.equal(lines.filter((line) => line === 'netns add shoal-c-0123456789ab').length, 1);
});

test('gateway: containers come and go during a round → neither repaired nor removed', async () => {
  const coming = { ...endpoint, containerId: 'c'.repeat(64) };
  const namespaces = [...'cd'].map((letter) => `shoal-c-${letter.repeat(12)}`);
  let endpoints: readonly Endpoint[] = [endpoint];
  const { gateway } = bench(
    {
      desired: () => ({ ...desired, endpoints }),
      exclusive: (_, work) => {
        endpoints = [coming];
        return work();
      },
    },
    namespaces,
  );
  const round = async (): Promise<string[]> =>
    (await gateway.round()).repaired.filter((text) => /^(endpoint|leftover) /.test(text));
  assert.deepEqual(await round(), ['leftover dddddddddddd']);
  assert.deepEqual(await round(), ['endpoint cccccccccccc', 'leftover dddddddddddd']);
});

test('gateway: many containers → a full round looks into all, others into 16', async () => {
  const ids = Array.from({ length: 20 }, (_, at) => String(100 + at).repeat(4));
  const endpoints = ids.map((id) => ({ ...endpoint, containerId: id.padEnd(64, '0') }));
  const namespaces = ids.map((id) => `shoal-c-${id}`);
  const { gateway, reads } = bench(
    { desired: () => ({ ...desired, endpoints }), exclusive: async () => [] as never },
    namespaces,
  );
  const inspected = async (stampOf?: () => undefined): Promise<number> => {
    reads.length = 0;
    await gateway.round(stampOf);
    return namespaces.filter((name) => reads.includes(name)).length;
  };
  assert.equal(await inspected(() => undefined), 16);
  assert.equal(await inspected(), 20);
});
