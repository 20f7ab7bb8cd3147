import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import type { RunCommand } from './command.ts';
import { hostTable, uplinkAddress } from './names.ts';
import { NodeNetwork } from './network.ts';

const clusterBlock = '10.240.4.0/23';

const freeBlocks = ['172.17.0.0/16', '172.18.0.0/16'] as const;

/**
 * A node with a route to the managers' block, on which all commands succeed. `containerRoutes` are
 * those of an earlier run in the sandbox.
 */
function bench(containerRoutes: readonly { readonly dst: string; readonly dev: string }[] = []) {
  const blocks: string[] = [...freeBlocks];
  const clock = new FakeClock();
  const lines: string[] = [];
  const routes = JSON.stringify([{ dst: clusterBlock, gateway: uplinkAddress, dev: 'up0' }]);
  const run: RunCommand = async (_program, args, input) => {
    lines.push(...input.split('\n'));
    const inSandbox = args.includes('-netns') && containerRoutes.length > 0;
    const isLook = args.includes('-json') && (inSandbox || !args.includes('-netns'));
    const found = inSandbox ? JSON.stringify(containerRoutes) : routes;
    const stdout = isLook ? `[]\n[]\n${found}\n` : `table ip ${hostTable} {\n}\n`;
    return { code: 0, stdout, stderr: '' };
  };
  const options = { namespacePrefix: 'test-', mtuBytes: 1500, netnsDirectory: '/nowhere' };
  const network = new NodeNetwork(
    {
      ...options,
      nodeId: 'a',
      hasConntrack: false,
      hasIpv6: false,
      clusterBlock,
      chooseLocalBlock: async () => blocks.shift(),
    },
    { run, readProcNet: async () => '', clock, random: seededRandom(1), log: nullLogger },
  );
  const linesWith = (words: string): string[] => lines.filter((line) => line.startsWith(words));
  return { network, linesWith };
}

test('network: restart of the daemon → keeps the routes to running containers', async () => {
  const { network, linesWith } = bench();
  await network.recover();
  await network.ensureSandbox();
  await network.attach('a'.repeat(64));
  assert.ok(linesWith('link set up0 up').length > 0, 'the node’s side was written');
  assert.deepEqual(linesWith('route delete'), []);
});

test('network: restart of the daemon → knows containers before they are attached again', async () => {
  const id = 'a'.repeat(64);
  const { network } = bench([{ dst: '10.240.4.9', dev: `v-${id.slice(0, 12)}` }]);
  await network.recover();
  const known = () => network.attachments().map((found) => [found.containerId, found.address.v4]);
  assert.deepEqual(known(), [[id.slice(0, 12), '10.240.4.9']]);
  await network.attach(id);
  assert.deepEqual(known(), [[id, '10.240.4.9']]);
});

test('network: block for standalone containers → chosen again for the first one, no route before', async () => {
  const { network, linesWith } = bench();
  await network.recover();
  await network.ensureSandbox();
  await network.attach('a'.repeat(64));
  assert.deepEqual(linesWith('route replace 172.'), []);
  // The first free block has been taken meanwhile.
  const { address } = await network.attach('b'.repeat(64), {}, 'local');
  assert.match(address.v4, /^172\.18\./);
  const routes = freeBlocks.map((block) => linesWith(`route replace ${block} `).length);
  assert.deepEqual(routes, [0, 1]);
});
