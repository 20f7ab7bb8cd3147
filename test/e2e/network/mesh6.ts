/**
 * Published ports over IPv6 on three hosts with a custom tunnel port: every address of every host
 * answers, tasks see the client's address, and removal leaves nothing behind.
 */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { slowRuntimeCode } from '#model/service/runtimes';
import type { InfoJson } from '#services/shared/api-types/node';
import { joinSwarm } from '../membership/swarm.ts';
import { bareLab as lab, leaveAll } from '../support/bare-lab.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { askDatagrams, serveDatagrams } from './datagrams.ts';
import {
  awaitVerified,
  type Container,
  containersOf,
  kernelState,
  repeated,
  startTraffic,
} from './support.ts';

const addresses: Readonly<Record<string, string>> = {
  m1: 'fd77::11',
  w1: 'fd77::21',
  w2: 'fd77::22',
};
const hosts = Object.keys(addresses);
const tunnelPort = 5789;
const deadlineMs = 90_000;
const webPort = 8080;
const udpPort = 5353;
const stickyPort = 8090;
const boundPort = 8091;

const docker = (...args: readonly string[]): Promise<string> => lab.mustDocker('m1', ...args);

interface Info {
  readonly Swarm: { readonly Cluster: { readonly DataPathPort: number } };
}

/**
 * Sends ten requests from a host. Returns the tasks that answered and the client addresses they
 * saw.
 */
async function ask(from: string, address: string, port = webPort, options = '') {
  const url = `http://[${address}]:${port}/`;
  const curl = `curl -s -m 5 ${options} ${repeated(url, 10)}`;
  const { stdout } = await lab.exec(from, 'bash', '-c', curl);
  const seen = (pattern: RegExp): string[] =>
    [...stdout.matchAll(pattern)].map((match) => match[1] ?? '');
  return { tasks: seen(/hostname: (\S+)/g), clients: seen(/client: (\S+)/g) };
}

export function meshByIPv6(): void {
  const baseline = new Map<string, string>();
  let web: Container[];

  before(async () => {
    await lab.mustDocker('m1', 'swarm', 'init', '--data-path-port', String(tunnelPort));
    for (const host of ['w1', 'w2']) await joinSwarm(lab, host, 'worker', 'm1');
    await awaitVerified(lab);
    for (const host of hosts) {
      const state = await waitFor(`${host} knows its address`, deadlineMs, async () => {
        const text = await kernelState(lab, host);
        return text.includes('ip6 saddr ::1 snat to') ? text : undefined;
      });
      baseline.set(host, state);
    }
    const flags = ['--replicas', '3', '--replicas-max-per-node', '1'];
    const ports = ['-p', `${webPort}:80`, '-p', `${udpPort}:53/udp`];
    await docker('service', 'create', '-d', '--name', 'web', ...flags, ...ports, 'whoami:1');
    await lab.awaitRunning('m1', 'web', 3, deadlineMs);
    web = await containersOf(lab, 'web', 'ingress');
    await awaitVerified(lab);
  });
  after(leaveAll);

  test('custom tunnel port → in info, on every tunnel and in the filter', async () => {
    const { Swarm } = await lab.get<Info>('m1', '/info');
    assert.equal(Swarm.Cluster.DataPathPort, tunnelPort);
    for (const host of hosts) {
      const state = await lab.exec(
        host,
        'bash',
        '-c',
        'nft list ruleset; for n in $(ip netns list | cut -d" " -f1); do ip -n $n -d link; done',
      );
      assert.match(state.stdout, /udp dport 5789 ip saddr != @tunnel_peers drop/);
      assert.match(state.stdout, /udp dport 5789 ip6 saddr != @tunnel_peers drop/);
      assert.match(state.stdout, /vxlan id 4096 local \S+ .*dstport 5789/);
      assert.doesNotMatch(state.stdout, /4789/);
    }
  });

  test('requests between all hosts → reach every task, which sees the client’s address', async () => {
    for (const from of hosts) {
      for (const to of hosts.filter((host) => host !== from)) {
        const { tasks, clients } = await ask(from, addresses[to] ?? '');
        assert.deepEqual([...new Set(clients)], [addresses[from]], `${from} → ${to}`);
        assert.equal(clients.length, 10, `${from} → ${to}`);
        assert.equal(new Set(tasks).size, 3, `${from} → ${to}`);
      }
    }
  });

  test('requests of a host to ::1 and its own address → reach every task', async () => {
    for (const host of hosts) {
      for (const address of ['::1', addresses[host] ?? '']) {
        const { tasks } = await ask(host, address);
        assert.equal(tasks.length, 10, `${host} by ${address}`);
        assert.equal(new Set(tasks).size, 3, `${host} by ${address}`);
      }
    }
  });

  test('UDP datagrams → reach every task, which sees the client’s address', async () => {
    await Promise.all(web.map((container) => serveDatagrams(lab, container, 53)));
    const expected = ['1', '2', '3'].map((slot) => `${slot} ${addresses.w2}`);
    await waitFor('all servers answer', deadlineMs, async () => {
      const answers = await askDatagrams(lab, 'w2', addresses.w1 ?? '', udpPort, 6);
      assert.deepEqual([...new Set(answers)].sort(), expected);
      return true;
    });
  });

  test('`shoal service create`: session affinity and a port on one address → work', async () => {
    const bound = `published=${boundPort},target=80,host_ip=${addresses.w1}`;
    const { code, stderr } = await lab.shoal(
      'm1',
      ...['service', 'create', '-d', '--name', 'sticky', '--affinity', 'client'],
      ...['--replicas', '3', '--replicas-max-per-node', '1'],
      ...['-p', `${stickyPort}:80`, '-p', bound, 'whoami:1'],
    );
    assert.equal(code, 0, stderr);
    await lab.awaitRunning('m1', 'sticky', 3, deadlineMs);
    await awaitVerified(lab);
    const seen = new Set<string>();
    for (const host of ['m1', 'w1']) {
      const { tasks } = await ask('w2', addresses[host] ?? '', stickyPort);
      assert.equal(tasks.length, 10);
      for (const task of tasks) seen.add(task);
    }
    assert.equal(seen.size, 1, 'a client keeps its backend through every node');
    const others = new Set<string>();
    for (let last = 1; last <= 12; last++) {
      const source = `fd77::1:${last}`;
      await lab.exec('w2', 'ip', 'address', 'add', `${source}/128`, 'dev', 'eth0', 'nodad');
      const options = `--interface ${source}`;
      const { tasks, clients } = await ask('w2', addresses.m1 ?? '', stickyPort, options);
      assert.deepEqual([...new Set(clients)], [source]);
      assert.equal(new Set(tasks).size, 1);
      for (const task of tasks) others.add(task);
      await lab.exec('w2', 'ip', 'address', 'delete', `${source}/128`, 'dev', 'eth0');
    }
    assert.ok(others.size > 1, 'other clients have other backends');
    assert.equal((await ask('m1', addresses.w1 ?? '', boundPort)).tasks.length, 10);
    assert.equal((await ask('w1', addresses.w2 ?? '', boundPort)).tasks.length, 0);
    const v4 = await lab.exec('m1', 'curl', '-s', '-m', '5', `http://10.77.0.21:${boundPort}/`);
    assert.equal(v4.code, 7, 'refused');
    await docker('service', 'rm', 'sticky');
  });

  test('missing kernel features → listed on the node', async () => {
    interface NodeView {
      readonly Description: { readonly Lacks?: readonly string[] };
      readonly Status: { readonly Message?: string };
    }
    const { Description, Status } = await lab.get<NodeView>('m1', '/nodes/w1');
    const { Warnings, ShoalWarnings } = await lab.get<InfoJson>('w1', '/info');
    const slowRuntime = ShoalWarnings.find(({ Code }) => Code === slowRuntimeCode);
    const lacks = (Warnings ?? []).filter(
      (one) => !slowRuntime || !one.includes(slowRuntime.Message),
    );
    for (const warning of lacks) assert.ok(Description.Lacks?.includes(warning), warning);
    assert.equal(Status.Message, Description.Lacks?.join('; '));
    const { stdout } = await lab.shoal('m1', 'node', 'ls');
    assert.doesNotMatch(stdout, /LACKS|SCTP/, 'no service uses what the kernel lacks');
  });

  test('all daemons killed and restarted → no request fails', long, async (t) => {
    const traffic = [
      startTraffic(lab, 'm1', `http://[${addresses.w1}]:${webPort}/`),
      startTraffic(lab, 'w2', `http://[::1]:${webPort}/`),
    ];
    await Promise.all(hosts.map((host) => lab.lab('kill', host)));
    await Promise.all(hosts.map((host) => lab.lab('start', host)));
    await waitFor('the api of m1', deadlineMs, async () => {
      return (await lab.http('m1', 'GET', '/services')).status === 200;
    });
    await lab.awaitRunning('m1', 'web', 3, deadlineMs);
    await awaitVerified(lab);
    for (const each of traffic) {
      const outcomes = await each.stop();
      t.diagnostic(JSON.stringify([...outcomes]));
      assert.deepEqual([...outcomes.keys()], ['200 0']);
    }
  });

  test('service removed → kernel state of every host as before', long, async () => {
    await docker('service', 'rm', 'web');
    for (const host of hosts) {
      await waitFor(`${host} is clean`, deadlineMs, async () => {
        assert.equal(await kernelState(lab, host), baseline.get(host));
        return true;
      });
    }
  });
}
