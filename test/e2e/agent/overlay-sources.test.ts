/**
 * Containers cannot forge source addresses on an overlay, for IPv4 and IPv6; valid packets pass.
 * Against the real kernel, with the same requirements as overlay.test.ts.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ask, askUdp, ipIn, must, netnsDirectory } from './fake-hosts.ts';
import {
  address6,
  clientTask,
  internalTask,
  namespaceOf,
  networkId,
  one,
  options,
  sandboxOf,
  sorted,
  until,
  useOverlayFixture,
  vip,
  vip6,
  webs,
} from './overlay-fixture.ts';

useOverlayFixture();

const sender = namespaceOf(clientTask);
const inside = (netns: string, ...args: readonly string[]): Promise<string> =>
  must('nsenter', [`--net=${netnsDirectory}/${netns}`, ...args]);

interface Case {
  readonly what: string;
  readonly source: string;
  readonly isValid: boolean;
}

/** The valid address comes last: once its packet arrives, the others would have arrived, too. */
const cases4: readonly Case[] = [
  { what: 'a container of another node', source: webs[1].address, isValid: false },
  { what: 'an unused address', source: '10.0.1.99', isValid: false },
  { what: 'the first address, used for hairpins', source: '10.0.1.1', isValid: false },
  { what: 'a virtual address', source: vip, isValid: false },
  { what: 'an address outside the network', source: '198.51.100.7', isValid: false },
  { what: 'another node’s tunnel', source: '169.254.2.2', isValid: false },
  { what: 'its own', source: clientTask.address, isValid: true },
];
const cases6: readonly Case[] = [
  { what: 'a container of another node', source: address6(webs[1]), isValid: false },
  { what: 'an unused address', source: 'fd00:0:0:1::99', isValid: false },
  { what: 'the first address, used for hairpins', source: 'fd00:0:0:1::1', isValid: false },
  { what: 'a virtual address', source: vip6, isValid: false },
  { what: 'an address outside the network', source: '2001:db8:1::7', isValid: false },
  { what: 'a link-local address', source: 'fe80::bad', isValid: false },
  { what: 'its own', source: address6(clientTask), isValid: true },
];
const firstPort = 7_001;

/** Sends one datagram per case, each to another port, so that arrivals can be counted by port. */
async function sendAll(cases: readonly Case[], target: string): Promise<void> {
  const list = cases.map(({ source }, index) => [source, firstPort + index]);
  const program = `
    const send = ([source, port]) => new Promise((done, fail) => {
      const scope = source.startsWith('fe80:') ? '%eth0' : '';
      const s = require('dgram').createSocket('${target.includes(':') ? 'udp6' : 'udp4'}');
      s.on('error', fail);
      s.bind(0, source + scope, () => s.send('x', port, '${target}', (error) => {
        s.close();
        error ? fail(error) : done();
      }));
    });
    (async () => { for (const each of ${JSON.stringify(list)}) await send(each); })();`;
  await inside(sender, 'node', '-e', program);
}

async function counts(netns: string, cases: readonly Case[]): Promise<number[]> {
  const rules = await inside(netns, 'nft', 'list', 'table', 'inet', 'watch');
  return cases.map((_, index) => {
    const rule = new RegExp(`udp dport ${firstPort + index} counter packets (\\d+)`).exec(rules);
    return Number(rule?.[1]);
  });
}

for (const [family, cases] of [
  ['IPv4', cases4],
  ['IPv6', cases6],
] as const) {
  const addressOf = (web: typeof clientTask): string =>
    family === 'IPv4' ? web.address : address6(web);
  const length = family === 'IPv4' ? '32' : '128';
  test(`overlay, ${family}: forged sources → dropped, own address arrives`, options, async () => {
    const forged = cases.filter(({ isValid }) => !isValid).map(({ source }) => source);
    const suffix = family === 'IPv4' ? '' : ' nodad';
    await ipIn(
      sender,
      ...forged.map((source) => `address add ${source}/${length} dev eth0${suffix}`),
    );
    try {
      // One target on the same node, one behind the tunnel.
      for (const web of [webs[0], internalTask]) {
        const netns = namespaceOf(web);
        const rules = cases.map((_, index) => `udp dport ${firstPort + index} counter`).join('\n');
        const watch = `table inet watch {
          chain c { type filter hook prerouting priority -400; policy accept;
          ${rules}
          }
        }`;
        await inside(netns, 'nft', watch);
        await sendAll(cases, addressOf(web));
        await until('its own arrives', async () => (await counts(netns, cases)).at(-1) === 1);
        const seen = await counts(netns, cases);
        assert.deepEqual(
          cases.map(({ what }, index) => `${what}: ${seen[index]}`),
          cases.map(({ what, isValid }) => `${what}: ${isValid ? 1 : 0}`),
          `to ${web.taskId}`,
        );
        await inside(netns, 'nft', 'delete', 'table', 'inet', 'watch');
      }
    } finally {
      await ipIn(sender, ...forged.map((source) => `address delete ${source}/${length} dev eth0`));
    }
  });

  test(
    `overlay, ${family}: valid packets → reach all backends, also by hairpin`,
    options,
    async () => {
      const target = family === 'IPv4' ? vip : vip6;
      const expected = webs.map(({ taskId }) => `${taskId} ${addressOf(clientTask)}`);
      assert.deepEqual(sorted(await ask(sender, target, 80, 3)), expected);
      assert.deepEqual(sorted(await askUdp(sender, target, 80, 3)), expected);
      const hairpin = await ask(namespaceOf(webs[0]), target, 80, 3);
      assert.ok(hairpin.includes(`task11 ${family === 'IPv4' ? '10.0.1.1' : 'fd00:0:0:1::1'}`));
      assert.equal(new Set(hairpin).size, 3, hairpin.join());
    },
  );
}

test('overlay, IPv6: neighbour discovery of the gateway → answered', options, async () => {
  await must('ip', ['-6', '-netns', sender, 'neighbour', 'flush', 'dev', 'eth0']);
  assert.deepEqual(await ask(sender, address6(webs[1]), 80), [`task12 ${address6(clientTask)}`]);
  const found = await must('ip', ['-6', '-netns', sender, 'neighbour', 'show', 'dev', 'eth0']);
  assert.match(found, /^fe80::1 lladdr /m);
});

test('overlay, IPv6: source check deleted → reported and repaired', options, async () => {
  await inside(sandboxOf(one), 'nft', 'delete', 'table', 'ip6', 'sources');
  const found = await one.networks.verifyForManager();
  assert.equal(found.get(networkId), 'repaired: missing nft table ip6 sources');
  assert.equal((await one.networks.verify()).get(networkId), '');
  const rules = await inside(sandboxOf(one), 'nft', 'list', 'table', 'ip6', 'sources');
  assert.match(rules, /fib saddr \. iif oif missing drop/);
});
