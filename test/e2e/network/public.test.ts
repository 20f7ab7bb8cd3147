/** Nodes on public addresses: what the wire shows, what outsiders can send, and the admin's choice. */
import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { StatusJson } from '#services/shared/api-types/status';
import { release, skip, version } from '../apps/mixed-lab.ts';
import { mustRun } from '../support/command.ts';
import { long } from '../support/long.ts';
import { largeBytes, privateAddress, publicAddress } from '../support/providers.ts';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';
import { commits, root, type Version } from '../upgrade/lab.ts';
import { awaitVerified, type Container, containersOf, inNetworkOf } from './support.ts';
import { Counter, encryptedPort, inject, on, strangeSource } from './wire.ts';

const deadlineMs = 120_000;
const texts = { page: 'text-of-a-page', query: 'text-of-a-query', secret: 'text-of-a-secret' };
const domain = 'shop.internal';

/** The server runs on `host`, and its client on m1. Port 81 repeats what it gets. */
async function deploy(host: string): Promise<void> {
  const serve = `echo ${texts.page} | cat - /run/secrets/key >/page
    head -c ${largeBytes} /dev/zero >/large; nc -ll -p 81 -e cat & exec httpd -f -h /`;
  const file = join(lab.directory, 'key');
  writeFileSync(file, texts.secret);
  await lab.mustDocker('m1', 'secret', 'create', 'key', file);
  await lab.mustDocker('m1', 'network', 'create', '-d', 'overlay', 'back');
  const create = (name: string, node: string, ...rest: string[]): Promise<string> => {
    const place = ['--network', 'back', '--constraint', `node.hostname==${node}`, '--init'];
    return lab.mustDocker('m1', 'service', 'create', '-d', '--name', name, ...place, ...rest);
  };
  const ways = ['-p', '8080:80', '-p', '8081:81', '--label', `shoal.route=${domain}:80`];
  await create('web', host, ...ways, '--secret', 'key', 'busybox', 'sh', '-c', serve);
  await create('client', 'm1', 'busybox', 'sleep', '1d');
  await Promise.all(['web', 'client'].map((name) => lab.awaitRunning('m1', name, 1)));
}

async function taskOf(service: string): Promise<Container> {
  return (await containersOf(lab, service, 'back'))[0] ?? assert.fail(`${service} has no task`);
}

/** Asks the server through the overlay, the published port and the route, all from m1 itself. */
async function askAllWays(client: Container, path: string, filter = 'cat'): Promise<string[]> {
  const curl = (url: string): string => `curl -fsSk -m 30 --noproxy '*' ${url}${path} | ${filter}`;
  return [
    (await inNetworkOf(lab, client, curl('http://web'))).stdout.trim(),
    await on('m1', curl('http://127.0.0.1:8080')),
    await on('m1', curl(`--resolve ${domain}:443:127.0.0.1 https://${domain}`)),
  ];
}

async function awaitPages(client: Container): Promise<void> {
  await waitFor('the page on all ways', deadlineMs, async () => {
    const pages = await askAllWays(client, `/page?${texts.query}`);
    assert.deepEqual(pages, Array(3).fill(`${texts.page}\n${texts.secret}`));
    return true;
  });
}

async function assertLargePages(client: Container): Promise<void> {
  assert.deepEqual(await askAllWays(client, '/large', 'wc -c'), Array(3).fill(`${largeBytes}`));
}

/** The names of the texts that the switch sees. */
async function seenOnWire(client: Container): Promise<string[]> {
  await awaitPages(client);
  const wire = await lab.capture(() => awaitPages(client));
  return Object.entries(texts).flatMap(([name, text]) => (wire.includes(text) ? name : []));
}

/**
 * The outsider sends tunnel packets for the server to `to`, in the name of a node. Returns how many
 * have reached the server.
 */
async function forgedPacketsTaken(source: string, to: string, port: number): Promise<number> {
  const { host, address } = await taskOf('web');
  const [{ Id = '' } = {}] = (await lab.containers(host)).filter(({ Names }) =>
    `${Names}`.startsWith('/web.'),
  );
  const tunnel = await on(host, 'ip -n $(ip netns | grep -o "shoal-n-[^ ]*") link show type vxlan');
  const [, vni, hardware] = /vx(\d+).*?link\/ether (\S+)/s.exec(tunnel) ?? [];
  const [atNode, atTask] = [new Counter(host), new Counter(host, `shoal-c-${Id.slice(0, 12)}`)];
  await atNode.start(`udp dport ${port} @th,336,32 0x0a420606`);
  await atTask.start(`ip saddr ${strangeSource}`);
  const chain = `type filter hook postrouting priority 0; udp dport ${port} ip saddr set ${source};`;
  await on('outside', `nft 'table ip forge { chain out { ${chain} }; }'`);
  const sent = 10;
  await inject('outside', to, Number(vni), sent, { port, hardware, task: address });
  await on('outside', 'nft delete table ip forge');
  await waitFor(
    'the packets at the node',
    deadlineMs,
    async () => (await atNode.packets()) >= sent,
  );
  const taken = await atTask.packets();
  await Promise.all([atNode.stop(), atTask.stop()]);
  return taken;
}

function awaitProblem(kind: string, cause: RegExp): Promise<string | undefined> {
  return waitFor(`the problem ${cause}`, deadlineMs, async () => {
    const { Problems } = await lab.get<StatusJson>('m1', '/shoal/v1/status');
    const found = Problems.find(({ Kind, Cause }) => Kind === kind && cause.test(Cause));
    return (found ?? assert.fail(JSON.stringify(Problems))).Command ?? '';
  });
}

function choose(choice: string, ...flags: readonly string[]) {
  return lab.shoal('m1', 'swarm', 'update', '--public-traffic', choice, ...flags);
}

async function mustChoose(choice: string, ...flags: readonly string[]): Promise<void> {
  const { code, stderr } = await choose(choice, ...flags);
  assert.equal(code, 0, stderr);
  await awaitVerified(lab);
}

/** Sends lines of 3 KB on one connection each, until the result is called. That requires all echoes. */
async function keepConnections(client: Container): Promise<() => Promise<void>> {
  const file = join(lab.directory, `stop-${performance.now()}`);
  const talk = (host: string, port: number): string => `node -e '
    const socket = net.connect(${port}, "${host}");
    let [sent, got] = [0, 0];
    socket.on("data", (data) => { got += data.length; });
    socket.once("data", () => fs.writeFileSync("${file}-${port}", ""));
    socket.on("close", () => process.exit(1));
    setInterval(() => {
      if (!fs.existsSync("${file}")) socket.write("x".repeat(3000)), sent += 3000;
      else if (got === sent && sent > 0) process.exit(0);
    }, 100);'`;
  const talks = [
    inNetworkOf(lab, client, talk('web', 81)),
    lab.exec('outside', 'sh', '-c', talk(publicAddress('m1'), 8081)),
  ];
  await waitFor('both connections', deadlineMs, async () =>
    [81, 8081].every((port) => existsSync(`${file}-${port}`)),
  );
  return async () => {
    writeFileSync(file, '');
    for (const { code, stderr } of await Promise.all(talks)) assert.equal(code, 0, stderr);
  };
}

async function processes(): Promise<string[]> {
  const tasks = await Promise.all(['web', 'client'].map(taskOf));
  return tasks.map(({ taskId, pid }) => `${taskId} ${pid}`);
}

describe('nodes on public addresses', () => {
  const [m1, w1] = [publicAddress('m1'), publicAddress('w1')];
  let client: Container;
  before(async () => {
    await lab.up('--managers', '1', '--workers', '1', '--public', '--outside');
    await lab.loadImages(['m1', 'w1']);
    await deploy('w1');
    client = await taskOf('client');
  });
  after(() => lab.down());

  test('no setting → the wire shows no text, and forged packets reach no task', async () => {
    assert.deepEqual(await seenOnWire(client), []);
    await assertLargePages(client);
    for (const port of [4789, encryptedPort])
      assert.equal(await forgedPacketsTaken(m1, w1, port), 0);
  });

  test(
    'clear text → needs consent; then the wire shows all, and forged packets arrive',
    long,
    async () => {
      const refused = await choose('clear');
      assert.match(refused.stderr, /clear text.*nothing was changed: this opens access/s);
      const end = await keepConnections(client);
      await mustChoose('clear', '--yes');
      assert.match(await lab.mustShoal('m1', 'info'), /Public Traffic: clear text/);
      assert.deepEqual(await seenOnWire(client), Object.keys(texts));
      assert.equal(await forgedPacketsTaken(m1, w1, 4789), 10);
      await end();
    },
  );

  test(
    "a firewall closes a port of WireGuard's path → encryption is refused, and traffic goes on",
    long,
    async () => {
      const end = await keepConnections(client);
      const closed =
        /nothing was changed: .*m1 does not reach w1 through WireGuard: open UDP port 51821/;
      await lab.lab('close-port', 'w1', '51821/udp');
      assert.match((await choose('encrypted')).stderr, closed);
      await lab.lab('open-port', 'w1', '51821/udp');
      const chain = `chain input { type filter hook input priority 10; udp dport ${encryptedPort} reject; }`;
      await on('w1', `nft 'table inet own { ${chain}; }'`);
      assert.match((await choose('encrypted')).stderr, closed);
      await on('w1', 'nft delete table inet own');
      await mustChoose('encrypted');
      assert.deepEqual(await seenOnWire(client), []);
      await end();
    },
  );

  test(
    'the port closes later → a problem names it, and nothing is sent in clear text',
    long,
    async () => {
      await lab.lab('close-port', 'w1', '51821/udp');
      const wire = await lab.capture(async () => {
        await lab.exec('m1', 'curl', '-m', '2', `http://127.0.0.1:8080/?${texts.query}`);
        await awaitProblem('network', /does not carry WireGuard \(UDP port 51821\)/);
      });
      assert.ok(!wire.includes(texts.query));
      await lab.lab('open-port', 'w1', '51821/udp');
      await awaitPages(client);
    },
  );

  test('a node boots while no manager runs → its paths are encrypted again', long, async () => {
    await lab.lab('stop', 'm1');
    await lab.lab('power-off', 'w1');
    await lab.lab('power-on', 'w1');
    const ask = `curl -fsS -m 2 --noproxy '*' http://127.0.0.1:8080/large | wc -c`;
    await waitFor(
      'the large page',
      deadlineMs,
      async () => (await on('m1', ask)) === `${largeBytes}`,
    );
    assert.ok(Number(await on('w1', 'wg show shoal-wg transfer | cut -f3')) > largeBytes);
    await lab.lab('start', 'm1');
    await lab.awaitState('w1', 'ready');
  });

  test('a node loses WireGuard → its paths are closed, and a problem says why', long, async () => {
    await lab.lab('stop', 'w1');
    await on('w1', 'ip link delete shoal-wg; nft delete table inet shoal_wg');
    await on('w1', 'mount --bind /bin/false /usr/bin/wg');
    await lab.lab('start', 'w1');
    await awaitProblem(
      'network',
      /needs encryption, and this node has no WireGuard.*wireguard-tools/,
    );
    for (const port of [4789, encryptedPort])
      assert.equal(await forgedPacketsTaken(m1, w1, port), 0);
  });

  test('that node → keeps its task, and gets new ones once it can encrypt', long, async () => {
    const before = await processes();
    await lab.mustShoal('m1', 'service scale --detach web=2');
    const reason = /WireGuard for public addresses not possible on 1 node/;
    await waitFor('the reason', deadlineMs, async () =>
      reason.test(await lab.mustShoal('m1', 'service ps --no-trunc web')),
    );
    assert.deepEqual(await processes(), before);
    await lab.lab('stop', 'w1');
    await on('w1', 'umount /usr/bin/wg');
    await lab.lab('start', 'w1');
    await lab.awaitRunning('m1', 'web', 2);
    await awaitPages(client);
  });
});

describe('a public node joins a private swarm, and leaves it', long, () => {
  const join = async (host: string, dataPath: string): Promise<void> => {
    const token = (await lab.mustShoal('m1', 'swarm join-token -q worker')).trim();
    const flags = `--token ${token} --data-path-addr ${dataPath}`;
    await lab.mustShoal(host, `swarm join ${flags} ${privateAddress('m1')}:2377`);
  };
  const askThrough = (host: string, path: string): Promise<string> =>
    on(host, `curl -fsS -m 30 --noproxy '*' http://127.0.0.1:8080${path} | wc -c`);
  let client: Container;
  before(async () => {
    await lab.up('--managers', '1', '--workers', '2', '--bare', '--outside');
    for (const host of ['m1', 'w1', 'w2', 'outside']) {
      const address = host === 'outside' ? '203.0.113.240' : publicAddress(host);
      await on(host, `ip address add ${address}/24 dev eth0`);
    }
    await lab.loadImages(['m1', 'w1', 'w2']);
    await lab.mustShoal('m1', `swarm init --advertise-addr ${privateAddress('m1')}`);
    await join('w1', privateAddress('w1'));
    await deploy('w1');
    client = await taskOf('client');
    await awaitPages(client);
  });
  after(() => lab.down());

  test('forged packets to the public address of a private node → reach no task', async () => {
    const source = privateAddress('m1');
    assert.equal(await forgedPacketsTaken(source, publicAddress('w1'), 4789), 0);
    assert.equal(await forgedPacketsTaken(source, privateAddress('w1'), 4789), 10);
  });

  test('only its paths are encrypted, and the connections of the others stay', async () => {
    const end = await keepConnections(client);
    await join('w2', publicAddress('w2'));
    await waitFor('the large page on w2', deadlineMs, async () => {
      return (await askThrough('w2', '/large')) === `${largeBytes}`;
    });
    const wire = await lab.capture(() => askThrough('w2', '/page'));
    assert.ok(!wire.includes(texts.page));
    assert.deepEqual(await seenOnWire(client), Object.keys(texts));
    await assertLargePages(client);
    const far = ['--constraint', 'node.hostname==w2', '--network', 'back', '--init'];
    await lab.mustDocker(
      'm1',
      'service',
      'create',
      '-d',
      '--name',
      'far',
      ...far,
      'busybox',
      'sleep',
      '1d',
    );
    await lab.awaitRunning('m1', 'far', 1);
    await waitFor('the large page in the overlay', deadlineMs, async () => {
      const ask = `curl -fsS -m 30 --noproxy '*' http://web/large | wc -c`;
      return Number((await inNetworkOf(lab, await taskOf('far'), ask)).stdout) === largeBytes;
    });
    await awaitVerified(lab);
    await lab.mustShoal('w2', 'swarm leave');
    await lab.mustDocker('m1', 'node', 'rm', '--force', 'w2');
    await waitFor('no WireGuard on w1', deadlineMs, async () => {
      return !/shoal-wg|vx0/.test(await on('w1', 'ip link; ip -all netns exec ip link'));
    });
    await assertLargePages(client);
    await end();
  });
});

/** Lets the hosts that start from now on run this release. */
async function useRelease(one: Version): Promise<void> {
  const build = join(root, 'infra', 'commit-build.sh');
  const checkout = (await mustRun(build, [commits[one]], { timeoutMs: 15 * 60_000 })).trim();
  lab.environment.SHOALD = `node ${checkout}/dist/services/daemon/main.js`;
}

async function upgrade(host: string, expected: string): Promise<void> {
  await lab.lab('stop', host);
  await lab.lab('start', host);
  await waitFor(`${host} has registered`, deadlineMs, async () =>
    (await lab.nodes('m1')).some(
      ({ Description: { Hostname, Engine } }) =>
        Hostname === host && Engine?.EngineVersion === expected,
    ),
  );
  await lab.awaitState('w1', 'ready');
}

describe('a swarm that was made without encryption', { skip: long.skip ?? skip }, () => {
  before(async () => {
    await lab.buildCheckout();
    await useRelease('0.6.0');
    await lab.up('--managers', '1', '--workers', '1', '--public', '--outside');
    await lab.loadImages(['m1', 'w1']);
    await deploy('w1');
    await useRelease(release);
    for (const host of ['m1', 'w1']) await upgrade(host, release);
    delete lab.environment.SHOALD;
  });
  after(() => lab.down());

  test('encrypted by the command of its problem, in the middle of an upgrade → containers and connections stay', async () => {
    const client = await taskOf('client');
    await awaitPages(client);
    const [end, before] = [await keepConnections(client), await processes()];
    await upgrade('m1', version);
    const command = await awaitProblem('clear-text', /public addresses of m1, w1 in clear text/);
    await awaitVerified(lab);
    assert.deepEqual(await seenOnWire(client), Object.keys(texts));
    await lab.mustShoal('m1', command?.replace(/^shoal /, '') ?? '');
    await awaitVerified(lab);
    assert.deepEqual(await seenOnWire(client), []);
    await assertLargePages(client);
    await upgrade('w1', version);
    await awaitVerified(lab);
    assert.deepEqual(await seenOnWire(client), []);
    await end();
    assert.deepEqual(await processes(), before);
    await waitFor('the end of the problem', deadlineMs, async () => {
      const { Problems } = await lab.get<StatusJson>('m1', '/shoal/v1/status');
      return Problems.every(({ Kind }) => Kind !== 'clear-text');
    });
  });
});
