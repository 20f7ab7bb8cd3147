/**
 * A swarm across providers: `m1` and `w1` are behind one-to-one NAT, and `w2` has its public address.
 * No host reaches a private address of another, and only `swarm init` names an address.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import { assertOutside } from '../membership/joining.ts';
import { bareLab as lab, leaveAll } from '../support/bare-lab.ts';
import { mustRun } from '../support/command.ts';
import { long } from '../support/long.ts';
import {
  largeBytes,
  largePageServer,
  privateAddress,
  publicAddress,
} from '../support/providers.ts';
import { waitFor } from '../support/wait.ts';
import { assertLaterOnesArrive, serveDatagrams } from './datagrams.ts';
import { awaitVerified, containersOf, inNetworkOf, mustInside } from './support.ts';

const hosts = ['m1', 'w1', 'w2'] as const;
const deadlineMs = 60_000;
const wireguardPort = '51821/udp';
const cli = `${import.meta.dirname}/../../../dist/services/cli/main.js`;

async function join(host: string, role: string, ...flags: readonly string[]) {
  const token = (await lab.mustShoal('m1', `swarm join-token -q ${role}`)).trim();
  return lab.docker(host, 'swarm', 'join', '--token', token, ...flags, publicAddress('m1'));
}

async function mustJoin(host: string, role = 'worker'): Promise<void> {
  const { code, stderr } = await join(host, role);
  assert.equal(code, 0, stderr);
}

async function assertRefused(
  host: string,
  role: string,
  remedy: RegExp,
  ...flags: readonly string[]
): Promise<void> {
  const nodes = (await lab.nodes('m1')).length;
  assert.match((await join(host, role, ...flags)).stderr, remedy);
  assert.equal((await lab.nodes('m1')).length, nodes);
  await assertOutside(host);
}

function curl(url: string): string {
  return `curl -fsS -m 10 -o /dev/null -w '%{size_download}' ${url}`;
}

/** Each container gets 5 MB from each other one, and clients get them through each node. */
async function assertLargePagesCross(): Promise<void> {
  const awaitPage = async (what: string, get: () => Promise<{ stdout: string }>): Promise<void> => {
    await waitFor(what, deadlineMs, async () => (await get()).stdout === `${largeBytes}`);
  };
  for (const network of ['plain', 'secret']) {
    const containers = await containersOf(lab, 'all', network);
    assert.equal(containers.length, hosts.length);
    for (const from of containers) {
      for (const { host, address } of containers.filter((other) => other !== from)) {
        const get = () => inNetworkOf(lab, from, curl(`http://${address}/large`));
        await awaitPage(`${from.host} reaches ${host} on ${network}`, get);
      }
    }
  }
  for (const host of hosts) {
    const outside = curl(`http://${publicAddress(host)}:8080/large`);
    await awaitPage(`the port of ${host}`, () => lab.exec('outside', 'sh', '-c', outside));
    const local = curl('http://127.0.0.1:8080/large');
    await awaitPage(`localhost of ${host}`, () => lab.exec(host, 'sh', '-c', local));
  }
}

function firstTries(): void {
  after(leaveAll);

  test('the manager advertises its private address → the join fails, and its remedy works', async () => {
    await lab.mustShoal('m1', 'swarm init');
    const remedy = `swarm init --force-new-cluster --advertise-addr`;
    await assertRefused('w1', 'worker', RegExp(`advertises ${privateAddress('m1')}.*${remedy}`));
    await lab.mustShoal('m1', `${remedy} ${publicAddress('m1')}`);
    await mustJoin('w2');
  });

  test('a closed WireGuard port → a manager is refused, and the quorum stays', async () => {
    await lab.lab('close-port', 'w1', wireguardPort);
    await assertRefused('w1', 'manager', /node m1 .*UDP port 51821.*--public-traffic clear/);
    await lab.lab('open-port', 'w1', wireguardPort);
  });

  test("a manager advertises a wrong address, or the leader's → refused", async () => {
    const advertising = (address: string, remedy: RegExp) =>
      assertRefused('w1', 'manager', remedy, '--advertise-addr', address);
    await advertising(publicAddress('m1'), /which is the leader's address/);
    await advertising(
      privateAddress('w1'),
      /the leader does not reach it at 10\..*--advertise-addr/,
    );
  });

  test('a machine without WireGuard → refused with the package', async () => {
    await lab.mustExec('w1', 'sh', '-c', 'mount --bind /bin/false "$(command -v wg)"');
    await assertRefused('w1', 'worker', /this machine lacks it.*wireguard-tools/);
    await lab.mustExec('w1', 'sh', '-c', 'umount "$(command -v wg)"');
  });

  test("another program has WireGuard's port → the join and doctor name it", async () => {
    const hold = 'IO::Socket::INET->new(Proto => "udp", LocalPort => 51821) // die';
    const perl = ['perl', '-MIO::Socket::INET', '-e', `my $socket = ${hold}; sleep`];
    const pid = await lab.spawn('w1', 'holder', ...perl);
    await waitFor('the port is taken', deadlineMs, async () =>
      (await lab.mustExec('w1', 'ss', '-Huln')).includes(':51821'),
    );
    const named = RegExp(`port ${wireguardPort} is taken by perl \\(process ${pid}\\)`);
    await assertRefused('w1', 'worker', named);
    const { stdout } = await lab.exec('w1', 'node', cli, 'doctor');
    await lab.mustExec('w1', 'kill', pid);
    assert.match(stdout, named);
    assert.doesNotMatch(stdout, /docker swarm leave/);
  });

  test("only another worker's port is closed → joined, with a warning that names it", async () => {
    await lab.lab('close-port', 'w2', wireguardPort);
    const token = (await lab.mustShoal('m1', 'swarm join-token -q manager')).trim();
    const joined = await lab.shoal('w1', 'swarm', 'join', '--token', token, publicAddress('m1'));
    await lab.lab('open-port', 'w2', wireguardPort);
    assert.match(joined.stdout, /joined a swarm as a manager/, joined.stderr);
    assert.match(joined.stderr, /node w2 .*UDP port 51821/);
  });
}

function runningSwarm(): void {
  test('joins without flags → each node is known by its public address', async () => {
    await lab.mustShoal('m1', `swarm init --advertise-addr ${publicAddress('m1')}`);
    const wire = await lab.capture(async () => {
      await Promise.all([mustJoin('w1'), mustJoin('w2')]);
    });
    // No probe for an address of containers has left a machine: 10.240.0.1, and the probes' port.
    assert.doesNotMatch(wire.toString('hex'), /0af00001[0-9a-f]{4}2746/);
    for (const { Description, Status } of await lab.nodes('m1')) {
      const own = await lab.mustDocker(Description.Hostname, 'info', '-f', '{{.Swarm.NodeAddr}}');
      const address = publicAddress(Description.Hostname);
      assert.deepEqual([Status.Addr, own.trim()], [address, address]);
    }
  });

  test('overlays and a published port → carry 5 MB between all nodes', async () => {
    await lab.mustShoal('m1', 'network create plain');
    await lab.mustShoal('m1', 'network create --opt encrypted secret');
    const create = 'service create --no-resolve-image --update-monitor 0s --stop-grace-period 0s';
    const all = `${create} --name all --mode global --network plain --network secret`;
    await lab.mustShoal('m1', all, ...largePageServer);
    const one = `${create} --name one --constraint node.hostname==w1 --publish 8080:80 --publish 5140:5140/udp`;
    await lab.mustShoal('m1', one, ...largePageServer);
    await assertLargePagesCross();
  });

  test("datagrams too large for the task's link → the dialled node says so, and later ones arrive", async () => {
    const [server] = await containersOf(lab, 'one', '');
    await serveDatagrams(lab, server ?? assert.fail(), 5140);
    const wire = await lab.capture(async () => {
      for (const address of ['m1', 'w2'].map(publicAddress)) {
        // The tunnel takes 1,400 bytes, and the container 1,320. Headers add 28.
        await assertLaterOnesArrive(lab, 'outside', address, 5140, 1_340);
      }
    });
    const file = lab.path('switch', 'errors.pcap');
    writeFileSync(file, wire);
    const errors = await mustRun('tcpdump', ['-nr', file, 'icmp']);
    assert.match(errors, /203\.0\.113\.22 > \S+ ICMP 203\.0\.113\.22 unreachable .*mtu 1320/);
    assert.doesNotMatch(errors, /169\.254\.|10\.240\./);
  });

  test('clear text → the same through plain VXLAN, with the MTU of the route', async () => {
    await lab.mustShoal('m1', 'swarm update --yes --public-traffic clear');
    await lab.mustShoal('m1', 'service update --force --update-parallelism 0 all');
    const [container] = await containersOf(lab, 'all', 'plain');
    const mtus = container && (await mustInside(lab, container, 'cat /sys/class/net/eth*/mtu'));
    assert.deepEqual(mtus?.trim().split('\n').sort(), ['1320', '1400', '1400']);
    await assertLargePagesCross();
    await awaitVerified(lab);
  });

  test('a volume moves from behind NAT → it takes the direct way', long, async () => {
    const create = 'service create --name data --no-resolve-image --mount src=data,dst=/data';
    const place = '--constraint node.role==worker --stop-grace-period 0s';
    await lab.mustShoal('m1', `${create} ${place} busybox sh -c`, 'echo >>/data/starts; sleep 1d');
    const wire = await lab.capture(async () => {
      // There and back, so that each worker sends once.
      for (const _ of [1, 2]) await lab.mustShoal('m1', 'volume move data');
    });
    const file = lab.path('switch', 'moves.pcap');
    writeFileSync(file, wire);
    const filter = `src ${publicAddress('w1')} and src port 7946 and tcp[tcpflags] & tcp-push != 0`;
    assert.notEqual(await mustRun('tcpdump', ['-nr', file, filter]), '');
    const [container] = await containersOf(lab, 'data', '');
    assert.equal(container && (await mustInside(lab, container, 'wc -l </data/starts')), '3\n');
    await lab.mustShoal('m1', 'service rm data');
  });

  test('the workers are promoted, and the leader is lost → they elect another', long, async () => {
    await lab.mustShoal('m1', 'node promote w1 w2');
    await waitFor('three voters', deadlineMs, async () => {
      const managers = (await lab.nodes('m1')).map(({ ManagerStatus }) => ManagerStatus);
      assert.deepEqual(
        managers.map((status) => `${status?.Addr} ${status?.Reachability}`).sort(),
        hosts.map((host) => `${publicAddress(host)}:2377 reachable`),
      );
      return true;
    });
    const [lost] = await containersOf(lab, 'all', 'plain');
    await lab.lab('power-off', 'm1');
    await waitFor('another leader', deadlineMs, async () => (await lab.leader('w1')) !== 'm1');
    await lab.lab('power-on', 'm1');
    await waitFor('a new task on m1', deadlineMs, async () => {
      const [first] = await containersOf(lab, 'all', 'plain');
      return first?.host === 'm1' && first.taskId !== lost?.taskId;
    });
    await assertLargePagesCross();
  });
}

describe('nodes behind one-to-one NAT', () => {
  before(async () => {
    const network = '--nat m1 --nat w1 --apart --mtu 1450 --drop-foreign --outside';
    await lab.up(...`--managers 1 --workers 2 --bare ${network}`.split(' '));
    await lab.loadImages(hosts);
  });
  after(() => lab.down());

  describe('first tries', long, firstTries);
  describe('a running swarm', runningSwarm);
});
