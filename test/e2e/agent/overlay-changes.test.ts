/**
 * Overlays and the mesh during changes, against the real kernel: draining backends, deleted links
 * and rules, restarted agents, unreachable nodes. Has the same requirements as overlay.test.ts.
 */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { createNetworkTable, EndpointState } from '#proto/gen/shoal';
import { long } from '../support/long.ts';
import { openConnections } from './connections.ts';
import { ask, client, ipIn, must, netnsDirectory, serve } from './fake-hosts.ts';
import {
  announce,
  attach,
  clientTask,
  gatewayId,
  holdConnection,
  internalTask,
  namespaceOf,
  networkId,
  one,
  options,
  overlayTable,
  publish,
  sandboxOf,
  setPresent,
  sorted,
  tables,
  three,
  two,
  until,
  useOverlayFixture,
  vip,
  webs,
} from './overlay-fixture.ts';

useOverlayFixture();

describe('open connections', long, openConnections);

test(
  'drain → no new connections, old ones stay until the endpoint is removed',
  options,
  async () => {
    const held = holdConnection(namespaceOf(clientTask), vip, 80);
    const name = (await held.next()).split(' ')[0] ?? '';
    const web = webs.find(({ taskId }) => taskId === name);
    assert.ok(web !== undefined, name);
    try {
      web.state = EndpointState.ENDPOINT_DRAINING;
      await publish();
      const others = await ask(namespaceOf(clientTask), vip, 80, 6);
      assert.ok(!others.some((text) => text.startsWith(name)), others.join());
      assert.equal(await held.speak(), `still ${name}`);
      const meshed = await ask(client, one.address, 8080, 4);
      assert.ok(!meshed.some((text) => text.startsWith(name)), meshed.join());

      const over = new AbortController();
      let isOver = false;
      const draining = web.host.networks.waitForDrain(web.taskId, over.signal).then(() => {
        isOver = true;
      });
      // A change of the tables alone does not end the drain.
      tables.notify();
      await publish();
      assert.equal(isOver, false, 'waits until the managers report the drain as complete');
      tables.drained.add(web.taskId);
      tables.notify();
      await draining;

      setPresent([...webs, clientTask, internalTask].filter((each) => each !== web));
      await publish();
      assert.equal(await held.speak(), 'ECONNRESET');
    } finally {
      held.stop();
      web.state = EndpointState.ENDPOINT_READY;
      setPresent([...webs, clientTask, internalTask]);
      await publish();
    }
  },
);

test('verify: while tables change → pending changes are not reported', options, async () => {
  const [web] = webs;
  const words = (found: ReadonlyMap<string, string>): string => [...found.values()].join('');
  await one.networks.verify();
  const announceWith = (isThere: boolean): void => {
    setPresent([...webs, clientTask, internalTask].filter((each) => each !== web || isThere));
    announce();
  };
  for (let round = 0; round < 10; round++) {
    announceWith(round % 2 === 1);
    // The first change is being applied while the second one is still queued.
    await new Promise((resolve) => setImmediate(resolve));
    announceWith(round % 2 === 0);
    assert.equal(words(await one.networks.verify()), '', `round ${round}`);
  }
  setPresent([...webs, clientTask, internalTask]);
  await publish();
});

test('verify: links, routes or rules deleted → reported and repaired', options, async () => {
  const sandbox = sandboxOf(one);
  const inside = [`--net=${netnsDirectory}/${sandbox}`];
  const gateway = [`--net=${netnsDirectory}/${one.prefix}gw`];
  const breaks: readonly (readonly [RegExp, string, readonly string[]])[] = [
    [/missing route 10\.0\.1\.12 /, 'ip', ['-netns', sandbox, 'route', 'delete', '10.0.1.12']],
    [
      /extra route 10\.0\.1\.77 /,
      'ip',
      ['-netns', sandbox, 'route', 'add', '10.0.1.77', 'dev', 'vx4097'],
    ],
    [
      /missing tunnel entry 02:76:00:00:00:02/,
      'bridge',
      ['-netns', sandbox, 'fdb', 'del', '02:76:00:00:00:02', 'dev', 'vx4097', 'dst', two.address],
    ],
    [
      /missing nft element inet balancer vips4 10\.0\.1\.200/,
      'nsenter',
      [...inside, 'nft', 'delete', 'element', 'inet', 'balancer', 'vips4', '{', vip, '}'],
    ],
    [/missing nft table inet balancer/, 'nsenter', [...inside, 'nft', 'flush', 'ruleset']],
    [/missing link vx4097/, 'ip', ['-netns', sandbox, 'link', 'delete', 'vx4097']],
    [/missing link vx4096/, 'ip', ['-netns', `${one.prefix}gw`, 'link', 'delete', 'vx4096']],
    [
      /missing rule fwmark/,
      'ip',
      [
        '-netns',
        `${one.prefix}gw`,
        'rule',
        'del',
        'fwmark',
        '0x1000000/0xff000000',
        'lookup',
        '1000',
      ],
    ],
    [/missing nft table ip mesh/, 'nsenter', [...gateway, 'nft', 'delete', 'table', 'ip', 'mesh']],
    [/missing namespace/, 'ip', ['-netns', sandbox, 'link', 'delete', 'vx4097']],
  ];
  const findProblems = async (): Promise<string> => {
    // The node's own check may repair the fault first. A manager's request reports that, too.
    const found = await one.networks.verifyForManager();
    return [found.get(networkId), found.get(gatewayId)].filter((text) => text !== '').join('\n');
  };
  await findProblems();
  assert.equal(await findProblems(), '', 'nothing is wrong');
  for (const [words, program, args] of breaks) {
    await must(program, args);
    if (words.source === 'missing namespace') await must('ip', ['netns', 'delete', sandbox]);
    assert.match(await findProblems(), words, args.join(' '));
    assert.equal(await findProblems(), '', `repaired: ${args.join(' ')}`);
    const seen = await ask(namespaceOf(clientTask), vip, 80, 3);
    const all = new Set(seen.map((text) => text.split(' ')[0])).size;
    assert.equal(all, 3, `after ${args.join(' ')}: ${seen.join()}`);
    assert.match((await ask(client, one.address, 8080))[0] ?? '', /^task1/);
  }
});

test('agent: restarted → connections stay open, all backends reachable', options, async () => {
  const held = holdConnection(namespaceOf(clientTask), vip, 80);
  await held.next();
  try {
    await one.restart();
    assert.match(await held.speak(), /^still task1/);
    await one.networks.retain([webs[0].containerId, clientTask.containerId]);
    assert.match(await held.speak(), /^still task1/, 'before the containers are asked for');
    for (const web of [webs[0], clientTask]) await attach(web);
    await publish();
    assert.match(await held.speak(), /^still task1/);
    assert.equal((await one.networks.verify()).get(networkId), '');
    assert.deepEqual(sorted(await ask(namespaceOf(clientTask), vip, 80, 3)), [
      'task11 10.0.1.50',
      'task12 10.0.1.50',
      'task13 10.0.1.50',
    ]);
  } finally {
    held.stop();
  }
});

test('node: does not answer probes → gets no connections until it answers', options, async () => {
  await until('no node is silent', () => one.networks.report().silentNodes.length === 0);
  await ipIn(two.netns, 'link set eth0 down');
  await until(
    'node2 is silent',
    () => one.networks.report().silentNodes.join() === 'node2',
    30_000,
  );
  await until('the kernel has it', () => one.networks.report().applied.size === 2);
  await one.networks.verify();
  const seen = await ask(namespaceOf(clientTask), vip, 80, 4);
  assert.deepEqual(new Set(seen), new Set(['task11 10.0.1.50', 'task13 10.0.1.50']));
  await ipIn(two.netns, 'link set eth0 up');
  await until('node2 answers', () => one.networks.report().silentNodes.length === 0, 30_000);
  await one.networks.verify();
  assert.equal(new Set(await ask(namespaceOf(clientTask), vip, 80, 3)).size, 3);
});

test('networks host and none → the node’s namespace; only a loopback link', options, async () => {
  const networking = { taskId: 'x', networks: [], isInternal: false };
  const onHost = await one.networks.attach('e'.repeat(64), { ...networking, kind: 'host' });
  assert.equal(onHost.netnsPath, '');
  const alone = await one.networks.attach('f'.repeat(64), { ...networking, kind: 'none' });
  const links = await must('ip', [
    '-json',
    '-netns',
    alone.netnsPath.split('/').at(-1) ?? '',
    'link',
  ]);
  assert.deepEqual(
    (JSON.parse(links) as { ifname: string }[]).map(({ ifname }) => ifname),
    ['lo'],
  );
  await one.networks.detach('e'.repeat(64));
  await one.networks.detach('f'.repeat(64));
});

test('encrypted network: node without encryption → refused with the reason', options, async () => {
  const id = 'cryptcryptcryptcryptcrypt';
  const secret = createNetworkTable({
    ...overlayTable(),
    networkId: id,
    vni: 4098,
    encrypted: true,
  });
  tables.set([...tables.tables(), secret]);
  const network = { networkId: id, networkName: 'secret', addresses: ['10.0.1.90'] };
  const networking = { taskId: 'y', kind: 'own' as const, networks: [network], isInternal: false };
  await assert.rejects(
    one.networks.attach('d'.repeat(64), networking),
    /front is encrypted.*WireGuard/,
  );
  await one.networks.detach('d'.repeat(64));
});

test(
  'overlay: last container of a node detached → network removed, and created again on attach',
  options,
  async () => {
    await three.networks.detach(webs[2].containerId);
    const list = await must('ip', ['netns', 'list']);
    assert.ok(!list.includes(sandboxOf(three)), list);
    await attach(webs[2]);
    const again = await serve(namespaceOf(webs[2]), 'task13', 80);
    try {
      assert.deepEqual(await ask(namespaceOf(clientTask), '10.0.1.13', 80), ['task13 10.0.1.50']);
    } finally {
      await again.stop();
    }
  },
);
