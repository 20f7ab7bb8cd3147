/**
 * Services on two networks, one of which also has IPv6: ping, TCP and UDP by each address, virtual
 * address and name. A service on only one of them must not reach the other.
 */

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { long } from '../support/long.ts';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';
import { askDatagrams, serveDatagrams } from './datagrams.ts';
import { type Container, containersOf, fetchFrom, inside, lookUp, mustInside } from './support.ts';

const deadlineMs = 60_000;
const udpPort = 5300;

const docker = (...args: readonly string[]): Promise<string> => lab.mustDocker('m1', ...args);

async function onEveryHost(name: string, networks: readonly string[], image: readonly string[]) {
  const on = networks.flatMap((network) => ['--network', network]);
  const flags = ['--replicas', '3', '--replicas-max-per-node', '1', '--stop-grace-period', '1s'];
  await docker('service', 'create', '-d', '--name', name, ...flags, ...on, ...image);
  await lab.awaitRunning('m1', name, 3, deadlineMs);
  return containersOf(lab, name, networks[0] ?? '');
}

/** All addresses of the service's tasks on a network, by slot. */
async function addressesOn(service: string, network: string): Promise<Map<number, string[]>> {
  const tasks = await lab.tasks('m1', service);
  return new Map(
    tasks.map(({ Slot, NetworksAttachments }) => {
      const attachment = NetworksAttachments?.find(({ Network }) => Network?.Spec.Name === network);
      return [Slot, (attachment?.Addresses ?? []).map((address) => address.split('/')[0] ?? '')];
    }),
  );
}

async function virtualAddresses(service: string, network: string): Promise<string[]> {
  const { Id } = await lab.get<{ Id: string }>('m1', `/networks/${network}`);
  const { Endpoint } = await lab.get<ServiceJson>('m1', `/services/${service}`);
  const own = (Endpoint.VirtualIPs ?? []).filter(({ NetworkID }) => NetworkID === Id);
  return own.map(({ Addr }) => Addr?.split('/')[0] ?? '');
}

function urlOf(address: string): string {
  return `http://${address.includes(':') ? `[${address}]` : address}/`;
}

/** The interfaces in the output of `ip -o -4 address`, each with its subnet if a test has chosen it. */
function interfacesIn(text: string): string[] {
  return [...text.matchAll(/(eth\S+) +inet (\S+)\.\d+(\/\d+) brd/g)].map(
    ([, name, start, length]) =>
      start?.startsWith('10.98.') ? `${name} ${start}.0${length}` : `${name} gateway`,
  );
}

export function twoNetworks(): void {
  let servers: Container[];
  let clients: Container[];

  before(async () => {
    const six = ['--ipv6', '--subnet', 'fd00:5e::/64'];
    await docker('network', 'create', '-d', 'overlay', '--subnet', '10.98.1.0/24', ...six, 'front');
    await docker(
      'network',
      'create',
      '-d',
      'overlay',
      '--attachable',
      '--subnet',
      '10.98.2.0/24',
      'back',
    );
    servers = await onEveryHost('server', ['front', 'back'], ['whoami:1']);
    clients = await onEveryHost('client', ['front', 'back'], ['busybox', 'sleep', '100000']);
    await Promise.all(servers.map((server) => serveDatagrams(lab, server, udpPort)));
  });
  after(() => lab.clear());

  test('interfaces of a task → its networks from eth0 with their prefixes, then the gateway', async () => {
    const [task] = await lab.tasks('m1', 'client');
    const own = (task?.NetworksAttachments ?? []).map(
      ({ Network }, at) => `eth${at} 10.98.${Network?.Spec.Name === 'front' ? 1 : 2}.0/24`,
    );
    for (const client of clients) {
      const shown = await mustInside(lab, client, 'ip -o -4 address');
      assert.deepEqual(interfacesIn(shown), [...own, 'eth2 gateway']);
    }
  });

  test(
    'interfaces of a container → its network is eth0; a later one gets a free name',
    long,
    async (t) => {
      await docker('network', 'create', '--subnet', '10.98.3.0/25', 'near');
      t.after(() => docker('network', 'rm', 'near'));
      const subnets = { back: '10.98.2.0/24', near: '10.98.3.0/25' };
      for (const [first, later] of [
        ['back', 'near'],
        ['near', 'back'],
      ] as const) {
        await docker('run', '-d', '--name', 'solo', '--network', first, 'busybox', 'sleep', '1000');
        await docker('network', 'connect', later, 'solo');
        const shown = await docker('exec', 'solo', 'ip', '-o', '-4', 'address');
        await docker('rm', '-f', 'solo');
        const own = [`eth0 ${subnets[first]}`, `eth2 ${subnets[later]}`];
        assert.deepEqual(interfacesIn(shown), [...own, 'eth1 gateway']);
      }
    },
  );

  test('ping, TCP and UDP to each address of every task → answered', long, async () => {
    for (const network of ['front', 'back']) {
      const addresses = await addressesOn('server', network);
      const own = await addressesOn('client', network);
      assert.equal(addresses.get(1)?.length, network === 'front' ? 2 : 1, 'IPv6 on one of them');
      for (const client of clients) {
        for (const [slot, each] of addresses) {
          for (const [family, address] of each.entries()) {
            const self = own.get(client.slot)?.[family] ?? '';
            const ping = address.includes(':') ? 'ping -6' : 'ping';
            await mustInside(lab, client, `${ping} -c 1 -W 2 ${address}`);
            const page = await fetchFrom(lab, client, urlOf(address));
            const seen = page.match(/client: (\S+)/)?.[1]?.replace('::ffff:', '');
            assert.equal(seen, self, `${network}: ${client.host} to ${address}`);
            await waitFor(`a datagram comes back from ${address}`, deadlineMs, async () => {
              const [answer = ''] = await askDatagrams(lab, client, address, udpPort, 1);
              assert.equal(answer.replace('::ffff:', ''), `${slot} ${self}`);
              return true;
            });
          }
        }
      }
    }
  });

  test(
    'TCP and UDP to the virtual addresses of both networks → reach every task',
    long,
    async () => {
      for (const network of ['front', 'back']) {
        const virtual = await virtualAddresses('server', network);
        assert.equal(virtual.length, network === 'front' ? 2 : 1);
        for (const address of virtual) {
          for (const client of clients) {
            await mustInside(lab, client, `ping -c 1 -W 2 ${address}`);
            const pages = [];
            for (let n = 0; n < 6; n++) pages.push(await fetchFrom(lab, client, urlOf(address)));
            assert.equal(new Set(pages.map((page) => page.match(/hostname: \S+/)?.[0])).size, 3);
            const answers = await askDatagrams(lab, client, address, udpPort, 6);
            const slots = new Set(answers.map((answer) => answer.split(' ')[0]));
            assert.deepEqual([...slots].sort(), ['1', '2', '3'], `${address} from ${client.host}`);
          }
        }
      }
    },
  );

  test('service name → virtual address of the first network by name', async () => {
    const [first = ''] = await virtualAddresses('server', 'back');
    const [other = ''] = await virtualAddresses('server', 'front');
    for (const client of clients) {
      assert.deepEqual(await lookUp(lab, client, 'server'), [first]);
      assert.deepEqual(await lookUp(lab, client, 'server.front'), [other]);
      assert.match(await fetchFrom(lab, client, 'http://server/'), /hostname: /);
      const answers = await askDatagrams(lab, client, first, udpPort, 3);
      assert.ok(
        answers.every((answer) => /^[123] /.test(answer)),
        `${answers}`,
      );
    }
  });

  test('service on one network → reaches that network only', long, async () => {
    const [alone] = await onEveryHost('alone', ['back'], ['busybox', 'sleep', '100000']);
    assert.ok(alone !== undefined);
    for (const [address = ''] of (await addressesOn('server', 'back')).values()) {
      await mustInside(lab, alone, `ping -c 1 -W 2 ${address}`);
    }
    for (const [address = ''] of (await addressesOn('server', 'front')).values()) {
      assert.notEqual((await inside(lab, alone, `ping -c 1 -W 1 ${address}`)).code, 0);
    }
    const [virtual] = await virtualAddresses('server', 'back');
    assert.deepEqual(await lookUp(lab, alone, 'server'), [virtual]);
  });
}
