/**
 * The gateway network against the real kernel, with a node and an outside client in two namespaces.
 * Needs root and the programs ip and nft. The test removes everything that it creates.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { after, before, test } from 'node:test';
import { systemClock } from '#lib/clock';
import { isShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { anyProgram, runAny } from '#lib/process/testing/any-program';
import { systemRandom } from '#lib/random';
import { NodeNetwork } from '#machine/network/gateway/node-network';
import { probeNetwork } from '#machine/network/probe/probe';
import { NodeResolver } from '#machine/network/resolver/node-resolver';
import { resolverOnHost } from '#machine/network/resolver/process/placement';
import { planDns } from '#machine/network/resolver/render-dns';
import { noTables } from '#machine/network/table-source';
import { messagesOf } from '#model/reasons/lacks';
import { waitFor } from '../support/wait.ts';
import { kernelIn, probeDepsIn, runIn } from './fake-hosts.ts';

const netnsDirectory = '/run/netns';
const prefix = `st${process.pid}-`;
const host = `${prefix}host`;
const outside = `${prefix}outside`;
const hostAddress = '198.51.100.1';
const clientAddress = '198.51.100.77';
const isRoot = process.getuid?.() === 0;
const options = { skip: isRoot ? false : 'needs root', timeout: 300_000 };

const one = '1'.repeat(64);
const two = '2'.repeat(64);
const three = '3'.repeat(64);

const onHost = runIn(host);

const networkOptions = {
  nodeId: 'node1',
  namespacePrefix: prefix,
  mtuBytes: 1500,
  netnsDirectory,
  hasConntrack: true,
  hasIpv6: true,
  planContainer: planDns,
  chooseLocalBlock: async () => '172.30.0.0/16',
};
const networkDeps = {
  kernel: kernelIn(host),
  readProcNet: async (name: string) =>
    (await onHost(anyProgram('cat'), [`/proc/net/${name}`], '')).stdout,
  clock: systemClock,
  random: systemRandom,
  log: nullLogger,
};

async function must(program: string, args: readonly string[], input = ''): Promise<string> {
  const result = await runAny(program, args, input);
  assert.equal(result.code, 0, `${program} ${args.join(' ')}: ${result.stderr}`);
  return result.stdout;
}

interface Service {
  readonly stop: () => Promise<void>;
}

/** Starts a TCP server that answers with the client's address; resolves when it listens. */
function serve(netns: string, port: number): Promise<Service> {
  const program = `require('net').createServer((s) => s.end(s.remoteAddress))
    .listen(${port}, '0.0.0.0', () => console.log('up'))`;
  const child = spawn('nsenter', [`--net=${netnsDirectory}/${netns}`, 'node', '-e', program], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.stdout.once('data', () =>
      resolve({
        stop: () =>
          new Promise((stopped) => {
            child.once('close', () => stopped());
            child.kill('SIGKILL');
          }),
      }),
    );
  });
}

/** The server's answer, or the error code. */
async function ask(netns: string, address: string, port: number): Promise<string> {
  const program = `const s = require('net').connect({ host: '${address}', port: ${port} });
    s.setTimeout(3000, () => { console.log('timeout'); process.exit(); });
    s.on('data', (d) => console.log(String(d).replace('::ffff:', '')));
    s.on('error', (e) => console.log(e.code));`;
  const path = `--net=${netnsDirectory}/${netns}`;
  return (await must('nsenter', [path, 'node', '-e', program])).trim();
}

/** The error code of a DNS lookup in the container; ESERVFAIL is an answer of the resolver. */
async function lookUp(id: string): Promise<string> {
  const program = `const { Resolver } = require('dns').promises;
    const resolver = new Resolver({ timeout: 1000, tries: 2 });
    resolver.setServers(['127.0.0.11']);
    resolver.resolve4('example.com').catch((error) => console.log(error.code));`;
  const path = `--net=${netnsDirectory}/${namespaceOf(id)}`;
  return (await must('nsenter', [path, 'node', '-e', program])).trim();
}

const namespaceOf = (id: string): string => `${prefix}c-${id.slice(0, 12)}`;

let network: NodeNetwork;

before(async () => {
  if (!isRoot) return;
  await must('ip', ['-batch', '-'], `netns add ${host}\nnetns add ${outside}\n`);
  await must(
    'ip',
    ['-netns', host, '-batch', '-'],
    [
      'link set lo up',
      `link add eth0 type veth peer name eth0 netns ${outside}`,
      'link set eth0 up',
      `address add ${hostAddress}/24 dev eth0`,
      '',
    ].join('\n'),
  );
  await must(
    'ip',
    ['-netns', outside, '-batch', '-'],
    ['link set lo up', 'link set eth0 up', `address add ${clientAddress}/24 dev eth0`, ''].join(
      '\n',
    ),
  );
  network = new NodeNetwork(networkOptions, networkDeps);
  await network.recover();
  await network.ensureSandbox();
});

after(async () => {
  if (!isRoot) return;
  const names = (await must('ip', ['netns', 'list'])).split('\n').map((line) => line.split(' ')[0]);
  for (const name of names) {
    if (name?.startsWith(prefix)) await must('ip', ['netns', 'delete', name]);
  }
});

test('network: no address block yet → attach refused with the reason', options, async () => {
  await assert.rejects(network.attach(one), (error) => {
    assert.ok(isShoalError(error, 'unavailable'));
    assert.match(error.message, /waits for its address block/);
    return true;
  });
});

test(
  'network: attached → reaches the outside with the node’s address, but no other container',
  options,
  async () => {
    network.setBlock('10.240.4.0/23');
    const first = await network.attach(one);
    const second = await network.attach(two);
    assert.notEqual(first.address.v4, second.address.v4);
    assert.deepEqual(await network.attach(one), first, 'a second attach changes nothing');

    const world = await serve(outside, 9000);
    const neighbour = await serve(namespaceOf(two), 9001);
    try {
      assert.equal(await ask(namespaceOf(one), clientAddress, 9000), hostAddress);
      assert.equal(await ask(namespaceOf(one), second.address.v4, 9001), 'ECONNREFUSED');
      assert.equal(await ask(outside, clientAddress, 9000), clientAddress);
    } finally {
      await world.stop();
      await neighbour.stop();
    }
  },
);

test(
  'network: containers on the bridge network → reach each other by address',
  options,
  async () => {
    const { address } = await network.attach(two);
    const server = await serve(namespaceOf(two), 9001);
    try {
      await network.setReach(one, { isInternal: false, isBridged: true });
      assert.equal(
        await ask(namespaceOf(one), address.v4, 9001),
        'ECONNREFUSED',
        'one of them is not',
      );
      await network.setReach(two, { isInternal: false, isBridged: true });
      assert.match(await ask(namespaceOf(one), address.v4, 9001), /^10\.240\./);
      const local = await network.attach(three, { isBridged: true }, 'local');
      assert.match(await ask(namespaceOf(three), address.v4, 9001), /^172\.30\./);
      await network.detach(local.containerId);
    } finally {
      await server.stop();
    }
  },
);

test(
  'network: node firewall drops all input → containers still resolve names',
  options,
  async () => {
    const names = new NodeResolver({
      placeResolver: resolverOnHost(),
      ...networkDeps,
      networks: {
        sockets: network.resolverSockets,
        attachments: () =>
          network.attachments().map((each) => ({ ...each, networking: { taskId: '' } })),
        onChange: () => undefined,
      },
      tasks: () => [],
      containerIdOf: (taskId) => taskId,
      readResolvConf: () => '',
      tables: noTables,
    });
    const wall =
      'table inet wall { chain input { type filter hook input priority 0; policy drop; }; }';
    await must('nsenter', [`--net=${netnsDirectory}/${host}`, 'nft', wall]);
    const away = await lookUp(one);
    assert.equal(away, 'ETIMEOUT', 'the daemon is away: a client asks again and is not refused');
    names.start();
    const isAnswered = async (): Promise<true | undefined> =>
      (await lookUp(one)) === 'ESERVFAIL' ? true : undefined;
    try {
      await waitFor('the resolver answers', 20_000, isAnswered);
      await must('ip', ['netns', 'delete', `${prefix}gw`]);
      await network.reconcile();
      await network.reconcile();
      await waitFor('it answers in the new namespace', 20_000, isAnswered);
    } finally {
      await names.stop();
      await must('nsenter', [`--net=${netnsDirectory}/${host}`, 'nft', 'delete table inet wall']);
    }
  },
);

test(
  'network: host port → answers outside, the node, localhost and the container itself',
  options,
  async () => {
    const first = await network.attach(one);
    const requests = [{ protocol: 'tcp', targetPort: 80, publishedPort: 8080 }] as const;
    assert.deepEqual(await network.publish(one, 'web.1', requests), requests);
    const server = await serve(namespaceOf(one), 80);
    try {
      assert.equal(
        await ask(outside, hostAddress, 8080),
        clientAddress,
        "the client's own address",
      );
      assert.equal(await ask(host, '127.0.0.1', 8080), '169.254.200.1');
      assert.match(await ask(host, hostAddress, 8080), /^[\d.]+$/);
      assert.match(await ask(namespaceOf(two), hostAddress, 8080), /^[\d.]+$/, 'a neighbour');
      assert.match(await ask(namespaceOf(one), hostAddress, 8080), /^[\d.]+$/, 'itself');
      await must('ip', ['-netns', outside, 'route', 'add', '10.240.4.0/23', 'via', hostAddress]);
      assert.equal(await ask(outside, first.address.v4, 80), 'ECONNREFUSED', 'not by its address');
    } finally {
      await server.stop();
    }
  },
);

test(
  'network: host port is taken → refused, naming the container or process',
  options,
  async () => {
    const taken = [{ protocol: 'tcp', targetPort: 80, publishedPort: 8080 }] as const;
    await assert.rejects(network.publish(two, 'api.1', taken), /8080\/tcp for api\.1 .* web\.1/);
    const process = await serve(host, 8081);
    try {
      const busy = [{ protocol: 'tcp', targetPort: 80, publishedPort: 8081 }] as const;
      await assert.rejects(network.publish(two, 'api.1', busy), /listens on 0\.0\.0\.0:8081/);
    } finally {
      await process.stop();
    }
  },
);

test('network: agent restarted → recovers endpoints and ports', options, async () => {
  const before = network.find(one);
  network = new NodeNetwork(networkOptions, networkDeps);
  await network.recover();
  await network.ensureSandbox();
  assert.deepEqual(await network.attach(one), before, 'also before any manager was heard');
  const server = await serve(namespaceOf(one), 80);
  try {
    assert.equal(await ask(outside, hostAddress, 8080), clientAddress);
  } finally {
    await server.stop();
  }
  network.setBlock('10.240.4.0/23');
  await network.retain([one]);
  const left = await must('ip', ['netns', 'list']);
  assert.ok(!left.includes(namespaceOf(two)), 'the endpoint that is not retained is gone');
  await network.reconcile();
  assert.deepEqual(await network.reconcile(), [], 'nothing more to repair');
});

test('network: links, routes or rules deleted → repaired in one round', options, async () => {
  const attachment = await network.attach(one);
  const breaks: readonly (readonly string[])[] = [
    ['ip', '-netns', `${prefix}gw`, 'route', 'delete', attachment.address.v4],
    ['ip', '-netns', namespaceOf(one), 'route', 'delete', 'default'],
    ['nsenter', `--net=${netnsDirectory}/${host}`, 'nft', 'delete', 'table', 'ip', 'shoal'],
    [
      'nsenter',
      `--net=${netnsDirectory}/${host}`,
      'nft',
      'flush',
      'map',
      'ip',
      'shoal',
      'tcp_ports',
    ],
    ['ip', '-netns', host, 'route', 'delete', '10.240.4.0/23'],
    ['ip', '-netns', host, 'link', 'delete', 'up0'],
    ['ip', '-netns', `${prefix}gw`, 'link', 'delete', `v-${one.slice(0, 12)}`],
  ];
  const server = await serve(namespaceOf(one), 80);
  try {
    for (const [program = '', ...args] of breaks) {
      await must(program, args);
      assert.notDeepEqual(await network.reconcile(), [], `noticed: ${args.join(' ')}`);
      assert.deepEqual(await network.reconcile(), [], `repaired: ${args.join(' ')}`);
      assert.equal(await ask(outside, hostAddress, 8080), clientAddress, args.join(' '));
    }
  } finally {
    await server.stop();
  }
});

test('network: gateway namespace deleted → recreated', options, async () => {
  await must('ip', ['netns', 'delete', `${prefix}gw`]);
  await network.reconcile();
  await network.reconcile();
  const server = await serve(namespaceOf(one), 80);
  try {
    assert.equal(await ask(outside, hostAddress, 8080), clientAddress);
  } finally {
    await server.stop();
  }
});

test('network: namespace without a container → removed', options, async () => {
  await must('ip', ['netns', 'add', `${prefix}c-abcdefabcdef`]);
  assert.deepEqual(await network.reconcile(), ['leftover abcdefabcdef']);
  assert.ok(!(await must('ip', ['netns', 'list'])).includes('abcdefabcdef'));
});

test('network: detached → namespace removed, port free again', options, async () => {
  await network.detach(one);
  await network.detach(one);
  assert.equal(network.has(one), false);
  assert.ok(!(await must('ip', ['netns', 'list'])).includes(namespaceOf(one)));
  assert.equal(await ask(outside, hostAddress, 8080), 'ECONNREFUSED');
  await network.attach(three);
  const port = [{ protocol: 'tcp', targetPort: 80, publishedPort: 8080 }] as const;
  assert.deepEqual(await network.publish(three, 'web.2', port), port);
  await network.detach(three);
});

test('network: many concurrent attaches → all attached', options, async (t) => {
  const ids = Array.from({ length: 40 }, (_, index) =>
    index.toString(16).padStart(12, 'a').padEnd(64, '0'),
  );
  const start = performance.now();
  const attachments = await Promise.all(ids.map((id) => network.attach(id)));
  const burstMs = performance.now() - start;
  t.diagnostic(`attach: ${(burstMs / ids.length).toFixed(1)} ms each in a burst of ${ids.length}`);
  assert.equal(new Set(attachments.map(({ address }) => address.v4)).size, ids.length);
  await network.reconcile();
  assert.deepEqual(await network.reconcile(), []);
  await Promise.all(ids.map((id) => network.detach(id)));
  const serial = performance.now();
  await network.attach(three);
  t.diagnostic(`attach: ${(performance.now() - serial).toFixed(1)} ms alone`);
  await network.detach(three);
});

test('probe: this kernel → readable report, no leftovers', options, async (t) => {
  const report = await probeNetwork({ namespacePrefix: prefix }, probeDepsIn(host));
  t.diagnostic(messagesOf(report.warnings).join('; ') || 'nothing is missing');
  for (const warning of messagesOf(report.warnings)) assert.match(warning, /: ./);
  assert.ok(report.hasConntrack);
  const settings = '/proc/sys/net/ipv6/conf/default/disable_ipv6';
  const hasIpv6 = await onHost(anyProgram('grep'), ['-qx', '0', settings], '');
  assert.equal(report.hasIpv6, hasIpv6.code === 0);
  await onHost('sh', ['-c', `echo 1 >${settings}`], '');
  const off = await probeNetwork({ namespacePrefix: prefix }, probeDepsIn(host));
  await onHost('sh', ['-c', `echo 0 >${settings}`], '');
  assert.equal(off.hasIpv6, false);
  assert.match(messagesOf(off.warnings).join(), /Without IPv6, .*disable_ipv6 is 1/);
  assert.ok(!(await must('ip', ['netns', 'list'])).includes('probe'));
});
