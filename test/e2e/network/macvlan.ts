/**
 * Containers on the hosts' own LAN: managers assign the addresses, and hosts and containers reach
 * each other directly. Published ports and overlays also work.
 */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { long } from '../support/long.ts';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';
import {
  awaitVerified,
  type Container,
  containersOf,
  fetchFrom,
  inside,
  kernelState,
  lookUp,
  mustInside,
  repeated,
  startTraffic,
  verifyNetworks,
} from './support.ts';

const hosts = ['m1', 'w1', 'w2'] as const;
type Host = (typeof hosts)[number];
const addresses: Readonly<Record<Host, string>> = {
  m1: '10.77.0.11',
  w1: '10.77.0.21',
  w2: '10.77.0.22',
};
const deadlineMs = 90_000;
const meshPort = 8080;
const fast = ['--stop-grace-period', '2s', '--restart-delay', '1s'];
const checked = ['--health-cmd', 'wget -qO- http://127.0.0.1/'];
const sleeper = ['busybox', 'sleep', '3600'];
/** The lab's own network, with a range that contains no host. */
const subnet4 = ['--subnet', '10.77.0.0/24', '--gateway', '10.77.0.254'];
const range4 = ['--ip-range', '10.77.0.128/26'];
const both6 = ['--ipv6', '--subnet', 'fd77::/64', '--ip-range', 'fd77::8000/120'];

const docker = (...args: readonly string[]): Promise<string> => lab.mustDocker('m1', ...args);

async function on(host: string, script: string): Promise<string> {
  const { code, stdout, stderr } = await lab.exec(host, 'sh', '-c', script);
  if (code === 0) return stdout.trim();
  throw new Error(`${host}: ${script}: ${code}\n${stdout}${stderr}`);
}

/** Runs a docker command that must fail. Returns the daemon's error message. */
async function mustFail(...args: readonly string[]): Promise<string> {
  const { code, stderr } = await lab.docker('m1', ...args);
  assert.notEqual(code, 0, args.join(' '));
  return stderr.replace(/^Error response from daemon: /, '').trim();
}

/** The client address that the server at `url` sees. */
async function clientSeen(from: string, url: string): Promise<string> {
  const text = await on(from, `curl -sS -m 5 '${url}'`);
  return /client: (\S+)/.exec(text)?.[1] ?? text;
}

/** Runs one of the host's programs in the network namespace of a container. */
function net({ host, pid }: Container, command: string): Promise<string> {
  return on(host, `nsenter -t ${pid} -n -- ${command}`);
}

interface TaskAddresses {
  readonly NetworksAttachments: readonly {
    readonly Network: { readonly Spec: { readonly Name: string } };
    readonly Addresses?: readonly string[];
  }[];
}

interface LanContainer extends Container {
  readonly address6: string;
}

/** Tasks with their LAN addresses. The docker client sends the two subnets in random order. */
async function lanContainersOf(service: string): Promise<LanContainer[]> {
  const containers = await containersOf(lab, service, 'lan');
  return Promise.all(
    containers.map(async (container) => {
      const task = await lab.get<TaskAddresses>('m1', `/tasks/${container.taskId}`);
      const onLan = task.NetworksAttachments.find(({ Network }) => Network.Spec.Name === 'lan');
      const all = (onLan?.Addresses ?? []).map((text) => text.split('/')[0] ?? '');
      const of = (isV6: boolean) => all.find((text) => text.includes(':') === isV6) ?? '';
      return { ...container, address: of(false), address6: of(true) };
    }),
  );
}

/** All macvlan links in all namespaces of a host. */
const lanLinks = (host: string): Promise<string> =>
  on(
    host,
    'for n in $(ip netns list | cut -d" " -f1); do ip -n $n -o link show type macvlan; done',
  );

export function macvlanNetworks(): void {
  let web: LanContainer[] = [];

  before(async () => {
    await awaitVerified(lab);
    await docker(
      ...['network', 'create', '-d', 'macvlan', '--scope', 'swarm', ...subnet4, ...range4],
      ...[...both6, '--aux-address', 'printer=10.77.0.130', '-o', 'parent=eth0', 'lan'],
    );
    await docker(
      ...['service', 'create', '-d', '--name', 'web', '--mode', 'global', ...fast, ...checked],
      ...['--network', 'name=lan,alias=www', '-p', `${meshPort}:80`, 'whoami:1'],
    );
    await lab.awaitRunning('m1', 'web', hosts.length, deadlineMs);
    web = await lanContainersOf('web');
  });
  after(() => lab.clear());

  const at = (host: Host): LanContainer => {
    const container = web.find((each) => each.host === host);
    assert.ok(container !== undefined, `a replica on ${host}`);
    return container;
  };

  test('network ls and inspect → swarm scope, with parent and ranges', async () => {
    const filter = ['--filter', 'driver=macvlan'];
    const ls = await docker('network', 'ls', ...filter, '--format', '{{json .}}');
    const { Name, Driver, Scope } = JSON.parse(ls) as Record<string, string>;
    assert.deepEqual([Name, Driver, Scope], ['lan', 'macvlan', 'swarm']);
    const shown = await docker('network', 'inspect', 'lan', '--format', '{{json .}}');
    const { Options, IPAM } = JSON.parse(shown);
    assert.deepEqual(Options, { parent: 'eth0' });
    const ranges = (IPAM.Config as { IPRange: string }[]).map(({ IPRange }) => IPRange).sort();
    assert.deepEqual(ranges, ['10.77.0.128/26', 'fd77::8000/120']);
    assert.match(await mustFail('network', 'rm', 'lan'), /network lan is in use by service web/);
  });

  test('addresses → unique, from the range, none of the reserved ones', async () => {
    const given = web.map(({ address }) => address).sort();
    assert.deepEqual(given, ['10.77.0.128', '10.77.0.129', '10.77.0.131']);
    for (const container of web) {
      const shown = await net(container, 'ip -4 -o address show dev eth0');
      assert.match(shown, new RegExp(`inet ${container.address}/24 `));
      assert.match(await net(container, 'ip -d link show eth0'), /macvlan mode bridge/);
    }
  });

  test('containers → reach each other by address and name', async () => {
    const all = web.map(({ address }) => address).sort();
    for (const container of web) {
      for (const name of ['web', 'tasks.web', 'www']) {
        await waitFor(`${name} on ${container.host}`, deadlineMs, async () => {
          assert.deepEqual(await lookUp(lab, container, name), all);
          return true;
        });
      }
      for (const other of web.filter(({ host }) => host !== container.host)) {
        assert.match(
          await fetchFrom(lab, container, `http://${other.address}/`),
          new RegExp(`client: ${container.address}`),
        );
        const answer = await fetchFrom(lab, container, `http://[${other.address6}]/`);
        assert.ok(answer.includes(`client: ${container.address6}`), answer);
      }
    }
  });

  test('requests from other hosts → reach the container directly, which sees their address', async () => {
    const container = at('m1');
    for (const from of ['w1', 'w2'] as const) {
      assert.equal(await clientSeen(from, `http://${container.address}/`), addresses[from]);
      const seen = await clientSeen(from, `http://[${container.address6}]/`);
      assert.equal(seen, `fd77::${addresses[from].slice(-2)}`);
    }
  });

  test('default route → the router of the LAN', async () => {
    const container = at('w1');
    const route = await net(container, 'ip route get 192.0.2.1');
    assert.match(route, /via 10\.77\.0\.254 dev eth0 src 10\.77\.0\.1/);
    assert.match(await net(container, 'ip route show default'), /via 169\.254\.1\.1 dev eth1/);
    assert.match(await net(container, 'ip -6 route get 2001:db8::1'), /via fd77::1 dev eth0/);
    // The lab's switch is the router, so it must see the container's own address.
    await mustInside(lab, container, 'ping -c 1 -W 5 10.77.0.254');
    assert.match(await on('switch', 'ip neighbour show'), new RegExp(`${container.address} `));
  });

  test('published port → answers on every host, tasks see the client’s address', async () => {
    for (const from of hosts) {
      for (const to of hosts.filter((host) => host !== from)) {
        const url = `http://${addresses[to]}:${meshPort}/`;
        const text = await on(from, `curl -sS -m 5 ${repeated(url, 6)}`);
        const clients = [...text.matchAll(/client: (\S+)/g)].map((match) => match[1]);
        assert.deepEqual(clients, Array(6).fill(addresses[from]), `${from} → ${to}`);
        const tasks = [...text.matchAll(/hostname: (\S+)/g)].map((match) => match[1]);
        assert.equal(new Set(tasks).size, hosts.length, `${from} → ${to} reaches every task`);
      }
    }
    // The loopback address must work, too, although no link of the container leads there.
    for (const host of hosts) {
      assert.match(await on(host, `curl -sS -m 5 http://127.0.0.1:${meshPort}/`), /hostname: /);
    }
  });

  test(
    'service on macvlan and overlay → both work, interfaces in the order of the spec',
    long,
    async () => {
      await docker('network', 'create', '-d', 'overlay', 'back');
      await docker(
        ...['service', 'create', '-d', '--name', 'both', '--mode', 'global', ...fast, ...checked],
        ...['--network', 'back', '--network', 'lan', 'whoami:1'],
      );
      await lab.awaitRunning('m1', 'both', hosts.length, deadlineMs);
      const onLan = await lanContainersOf('both');
      const onBack = await containersOf(lab, 'both', 'back');
      const [first, second] = onLan;
      assert.ok(first !== undefined && second !== undefined);
      // The client sends networks in the order of their ids.
      const { NetworksAttachments } = await lab.get<TaskAddresses>('m1', `/tasks/${first.taskId}`);
      const order = NetworksAttachments.map(({ Network }) => Network.Spec.Name);
      assert.deepEqual([...order].sort(), ['back', 'lan']);
      const device = (name: string): string => `eth${order.indexOf(name)}`;
      const shown = await net(first, `ip -o -4 address show dev ${device('lan')}`);
      assert.match(shown, new RegExp(`inet ${first.address}/24 `));
      const back = onBack.find(({ taskId }) => taskId === second.taskId)?.address ?? '';
      for (const address of [second.address, back]) {
        const answer = await fetchFrom(lab, first, `http://${address}/`);
        assert.match(answer, /client: 10\./);
      }
      assert.match(await net(first, `ip route get ${back}`), new RegExp(`dev ${device('back')} `));
      const out = await net(first, 'ip route get 192.0.2.1');
      assert.match(out, new RegExp(`dev ${device('lan')} `));
      // A container on both networks gets names from the first one by name, one on the LAN from the
      // LAN.
      await waitFor('names of both', deadlineMs, async () => {
        assert.deepEqual(
          await lookUp(lab, first, 'tasks.both'),
          onBack.map(({ address }) => address).sort(),
        );
        assert.deepEqual(
          await lookUp(lab, at('m1'), 'both'),
          onLan.map(({ address }) => address).sort(),
        );
        return true;
      });
      await awaitVerified(lab);
      await docker('service', 'rm', 'both');
      await waitFor('its links are gone', deadlineMs, async () => {
        for (const host of hosts) {
          assert.equal((await lanLinks(host)).split('\n').length, 1, host);
        }
        return true;
      });
      await docker('network', 'rm', 'back');
    },
  );

  test(
    'daemons killed and restarted → no request fails, kernel state unchanged',
    long,
    async () => {
      await awaitVerified(lab);
      const before = new Map<string, string>();
      for (const container of web) {
        before.set(container.host, await kernelState(lab, container.host));
        before.set(`${container.host} link`, await net(container, 'ip -o link show eth0'));
      }
      const traffic = startTraffic(lab, 'w2', `http://${at('w1').address}/`);
      for (const host of ['w1', 'm1']) await lab.lab('kill', host);
      for (const host of ['w1', 'm1']) await lab.lab('start', host);
      await waitFor('all nodes are ready', deadlineMs, async () => {
        const nodes = await lab.nodes('m1');
        assert.ok(nodes.every(({ Status }) => Status.State === 'ready'));
        return true;
      });
      await awaitVerified(lab);
      const outcomes = await traffic.stop();
      assert.deepEqual([...outcomes.keys()], ['200 0']);
      for (const container of web) {
        const state = await kernelState(lab, container.host);
        assert.deepEqual(
          state.split('\n'),
          before.get(container.host)?.split('\n'),
          container.host,
        );
        assert.equal(
          await net(container, 'ip -o link show eth0'),
          before.get(`${container.host} link`),
        );
      }
    },
  );

  test('link deleted → reported by `network verify` and repaired', async () => {
    const container = at('w1');
    await net(container, 'ip link delete eth0');
    await waitFor('the difference is told', deadlineMs, async () => {
      const { Networks } = await verifyNetworks(lab);
      const nodes = Networks.find(({ Name }) => Name === 'lan')?.Nodes ?? [];
      const differences = nodes.find(({ Hostname }) => Hostname === 'w1')?.Differences ?? '';
      assert.match(differences, /^repaired: container [0-9a-f]{12}: missing link eth0$/);
      return true;
    });
    assert.equal(await clientSeen('w2', `http://${container.address}/`), addresses.w2);
    assert.match(await net(container, 'ip route get 192.0.2.1'), /dev eth0/);
    await awaitVerified(lab);
  });

  test('node without the parent interface → task rejected with the reason', long, async () => {
    await on('w1', 'ip link add lan9 type veth peer name lan9p && ip link set lan9 up');
    await docker(
      ...['network', 'create', '-d', 'macvlan', '-o', 'parent=lan9', '-o', 'macvlan_mode=private'],
      ...['--internal', '--subnet', '192.168.9.0/24', 'second'],
    );
    await docker(
      ...['service', 'create', '-d', '--name', 'lone', ...fast, '--network', 'second'],
      ...['--constraint', 'node.hostname==w2', ...sleeper],
    );
    await waitFor('the reason', deadlineMs, async () => {
      const tasks = await lab.tasks('m1', 'lone');
      const rejected = tasks.filter(({ Status }) => Status.State === 'rejected');
      assert.equal(
        rejected[0]?.Status.Err,
        'network second cannot be used on node w2: its parent, the interface lan9, does not exist; ' +
          'create it, or keep the service away from this node with a constraint',
      );
      return true;
    });
    await docker(
      ...['service', 'update', '-d', '--constraint-rm', 'node.hostname==w2'],
      ...['--constraint-add', 'node.hostname==w1', 'lone'],
    );
    await lab.awaitRunning('m1', 'lone', 1, deadlineMs);
    const [container] = await containersOf(lab, 'lone', 'second');
    assert.ok(container !== undefined);
    assert.match(await net(container, 'ip -d link show eth0'), /macvlan mode private/);
    // The network is internal: neither the LAN nor the node gives a route to the outside.
    assert.notEqual((await inside(lab, container, 'ping -c 1 -W 1 10.77.0.254')).code, 0);
    await mustInside(lab, container, 'nslookup lone');
    await docker('service', 'rm', 'lone');
  });

  test('network create, connect: invalid requests → errors name the reason', async () => {
    const make = (...args: readonly string[]) =>
      mustFail('network', 'create', '-d', 'macvlan', ...args, 'n');
    const free = ['--subnet', '192.168.50.0/24'];
    const parent = ['-o', 'parent=eth0'];
    assert.match(
      await make(...parent, '--subnet', '10.77.0.128/25'),
      /overlaps 10\.77\.0\.0\/24 of/,
    );
    assert.match(await make(...free), /^a macvlan network needs a parent: name the interface/);
    assert.match(await make(...parent), /^a macvlan network needs an IPv4 subnet: name that of/);
    const mode = (text: string) => make(...free, ...parent, '-o', `macvlan_mode=${text}`);
    assert.match(await mode('odd'), /^mode "odd" cannot be used: .* bridge, private, vepa/);
    assert.match(await mode('passthru'), /gives the whole interface to one container/);
    assert.match(await make(...free, '-o', 'parent=a/b'), /is not an interface name/);
    assert.match(await make(...free, ...parent, '--attachable'), /by their service only/);
    assert.match(await make(...free, ...parent, '--scope', 'local'), /has scope swarm, not local/);
    const third = ['--subnet', '192.168.8.0/24', 'third'];
    await docker('network', 'create', '-d', 'macvlan', ...parent, ...third);
    const [container] = await lab.containers('m1');
    const connect = await mustFail('network', 'connect', 'third', container?.Id ?? '');
    assert.match(connect, /third not manually attachable: .* by their service only/);
  });

  test('services and networks removed → no link left', async () => {
    await docker('service', 'rm', 'web');
    await waitFor('no macvlan link is left', deadlineMs, async () => {
      for (const host of hosts) assert.equal(await lanLinks(host), '', host);
      return true;
    });
    await waitFor('the networks are gone', deadlineMs, async () => {
      const left = (await docker('network', 'ls', '-q', '--filter', 'driver=macvlan')).trim();
      if (left !== '') await docker('network', 'rm', ...left.split('\n'));
      return true;
    });
    await awaitVerified(lab);
  });
}
