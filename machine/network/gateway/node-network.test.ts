import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { ModelKernel } from '../kernel/testing/model-kernel.ts';
import { sandboxName, uplinkAddress } from '../names.ts';
import { NodeNetwork } from './node-network.ts';

const clusterBlock = '10.240.4.0/23';

const freeBlocks = ['172.17.0.0/16', '172.18.0.0/16'] as const;

/** A node on which an earlier run has left the sandbox, with these containers. */
async function bench(
  containers: readonly { readonly address: string; readonly link: string }[] = [],
  hasIpv6 = false,
) {
  const blocks: string[] = [...freeBlocks];
  const clock = new FakeClock();
  const kernel = new ModelKernel();
  const sandbox = sandboxName('test-');
  await kernel.apply(undefined, [
    { kind: 'add-namespace', name: sandbox },
    {
      kind: 'add-link',
      name: 'up0',
      type: { kind: 'veth', peer: { name: 'upl', namespace: sandbox } },
    },
    { kind: 'replace-route', destination: clusterBlock, via: uplinkAddress, device: 'up0' },
  ]);
  for (const { address, link } of containers) {
    const namespace = `test-c-${link.slice(2)}`;
    await kernel.apply(undefined, [{ kind: 'add-namespace', name: namespace }]);
    await kernel.apply(sandbox, [
      { kind: 'add-link', name: link, type: { kind: 'veth', peer: { name: 'eth0', namespace } } },
      { kind: 'replace-route', destination: address, device: link },
    ]);
  }
  const lines = kernel.applied;
  const options = { namespacePrefix: 'test-', mtuBytes: 1500, netnsDirectory: '/nowhere' };
  const network = new NodeNetwork(
    {
      ...options,
      nodeId: 'a',
      hasConntrack: false,
      hasIpv6,
      clusterBlock,
      chooseLocalBlock: async () => blocks.shift(),
    },
    {
      kernel,
      readProcNet: async () => '',
      clock,
      random: seededRandom(1),
      log: nullLogger,
    },
  );
  const linesWith = (words: string): string[] => lines.filter((line) => line.startsWith(words));
  return { network, kernel, linesWith };
}

test('network: restart of the daemon → keeps the routes to running containers', async () => {
  const { network, linesWith } = await bench();
  await network.recover();
  await network.ensureSandbox();
  await network.attach('a'.repeat(64));
  assert.ok(linesWith('link set up0 up').length > 0, 'the node’s side was written');
  assert.deepEqual(linesWith('route delete'), []);
});

test('network: restart of the daemon → knows containers before they are attached again', async () => {
  const id = 'a'.repeat(64);
  const { network } = await bench([{ address: '10.240.4.9', link: `v-${id.slice(0, 12)}` }]);
  await network.recover();
  const known = () => network.attachments().map((found) => [found.containerId, found.address.v4]);
  assert.deepEqual(known(), [[id.slice(0, 12), '10.240.4.9']]);
  await network.attach(id);
  assert.deepEqual(known(), [[id, '10.240.4.9']]);
});

test('network: restart of the daemon after a route was deleted → the container keeps its address', async () => {
  const id = 'a'.repeat(64);
  const [address, device] = ['10.240.4.9', `v-${id.slice(0, 12)}`];
  const { network, kernel, linesWith } = await bench([{ address, link: device }]);
  await kernel.apply(`test-c-${id.slice(0, 12)}`, [
    { kind: 'replace-address', address: `${address}/32`, device: 'eth0' },
  ]);
  await kernel.apply(sandboxName('test-'), [
    { kind: 'delete-route', destination: address, device },
  ]);
  await network.recover();
  assert.equal((await network.attach(id)).address.v4, address);
  assert.deepEqual(linesWith('link delete'), []);
});

test('network: block for standalone containers → chosen again for the first one, no route before', async () => {
  const { network, linesWith } = await bench();
  await network.recover();
  await network.ensureSandbox();
  await network.attach('a'.repeat(64));
  assert.deepEqual(linesWith('route replace 172.'), []);
  // The first free block has been taken meanwhile.
  const { address } = await network.attach('b'.repeat(64), {}, 'local');
  assert.match(address.v4, /^172\.18\./);
  const routes = freeBlocks.map((block) => linesWith(`route replace ${block} via `).length);
  assert.deepEqual(routes, [0, 1]);
});

test('network: a port on each family that the node has → one port on all addresses', async () => {
  const published = async (hasIpv6: boolean, ...hostIps: readonly string[]): Promise<unknown[]> => {
    const { network } = await bench([], hasIpv6);
    await network.recover();
    await network.ensureSandbox();
    const id = 'a'.repeat(64);
    await network.attach(id);
    const port = { protocol: 'tcp', publishedPort: 0, targetPort: 80 } as const;
    const ports = await network.publish(
      id,
      'web',
      hostIps.map((hostIp) => ({ ...port, hostIp })),
    );
    return ports.map(({ hostIp }) => hostIp);
  };
  assert.deepEqual(await published(true, '0.0.0.0'), ['0.0.0.0']);
  assert.deepEqual(await published(true, '0.0.0.0', '::'), [undefined]);
  assert.deepEqual(await published(false, '0.0.0.0'), [undefined]);
});
