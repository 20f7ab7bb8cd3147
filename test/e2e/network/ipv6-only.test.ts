/** A swarm of hosts that have only IPv6 addresses. No command names an address of its own host. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import type { StatusJson } from '#services/shared/api-types/status';
import { bareLab as lab } from '../support/bare-lab.ts';
import { long } from '../support/long.ts';
import { largeBytes } from '../support/providers.ts';
import { waitFor } from '../support/wait.ts';
import { assertLaterOnesArrive, serveDatagrams } from './datagrams.ts';
import { awaitVerified, containersOf, inNetworkOf } from './support.ts';

const hosts = ['m1', 'm2', 'w1'] as const;
const deadlineMs = 90_000;
const curl = `curl -fsS -m 10 -o /dev/null -w '%{size_download}'`;

const stack = `
x-server: &server
  image: busybox
  command: [sh, -c, 'head -c ${largeBytes} /dev/zero >/large; exec httpd -f -h /']
  stop_grace_period: 0s
services:
  web:
    <<: *server
    ports: ['8080:80', '5140:5140/udp']
    deploy:
      labels: { shoal.route: 'shop.internal:80' }
      placement: { constraints: [node.hostname==w1] }
      update_config: { monitor: 0s }
  db:
    <<: *server
    deploy:
      placement: { constraints: [node.hostname==m2] }
      update_config: { monitor: 0s }
`;

async function awaitPage(what: string, get: () => Promise<{ stdout: string; stderr: string }>) {
  await waitFor(what, deadlineMs, async () => {
    const { stdout, stderr } = await get();
    assert.equal(stdout, `${largeBytes}`, stderr);
    return true;
  });
}

/** Returns the arguments of the join command that m1 prints. */
async function joinCommand(role: string): Promise<string[]> {
  const printed = await lab.mustShoal('m1', `swarm join-token ${role}`);
  const [words = ''] = /swarm join --token .*/.exec(printed) ?? [];
  return words.split(' ');
}

function swarmOn(subnet: string, ...options: readonly string[]): void {
  const addresses = { m1: `${subnet}::11`, m2: `${subnet}::12`, w1: `${subnet}::21` };

  before(async () => {
    await lab.up(...'--managers 2 --workers 1 --bare --ipv6-only --outside'.split(' '), ...options);
    await lab.loadImages(hosts);
  });
  after(() => lab.down());

  test('init and the printed joins, by both clients → each node has its address', async () => {
    assert.equal(await lab.mustExec('m1', 'ip', '-4', 'address', 'show', 'eth0'), '');
    await lab.mustShoal('m1', 'swarm init');
    await lab.mustDocker('m2', ...(await joinCommand('manager')));
    await lab.mustShoal('w1', (await joinCommand('worker')).join(' '));
    for (const host of hosts) await lab.awaitState(host, 'ready');
    const nodes = (await lab.nodes('m2')).map(({ Description, Status, ManagerStatus }) => [
      Description.Hostname,
      Status.Addr,
      ManagerStatus?.Addr,
    ]);
    assert.deepEqual(nodes.sort(), [
      ['m1', addresses.m1, `[${addresses.m1}]:2377`],
      ['m2', addresses.m2, `[${addresses.m2}]:2377`],
      ['w1', addresses.w1, undefined],
    ]);
  });

  test('a stack → its overlay carries 5 MB between nodes', async () => {
    const file = lab.path('switch', 'shop.yml');
    writeFileSync(file, stack);
    await lab.mustShoal('m2', 'stack deploy --resolve-image never shop -c', file);
    const [web] = await containersOf(lab, 'shop_web', 'shop_default');
    assert.ok(web);
    await awaitPage('web reaches db', () => inNetworkOf(lab, web, `${curl} http://db/large`));
    await awaitVerified(lab);
  });

  test('its route and its published port → answer through each node', async () => {
    for (const host of hosts) {
      const address = `[${addresses[host]}]`;
      const route = `-k --resolve 'shop.internal:443:${address}' https://shop.internal/large`;
      for (const target of [route, `'http://${address}:8080/large'`]) {
        await awaitPage(target, () => lab.exec('outside', 'sh', '-c', `${curl} ${target}`));
      }
      const local = `${curl} http://127.0.0.1:8080/large`;
      await awaitPage(`localhost of ${host}`, () => lab.exec(host, 'sh', '-c', local));
    }
  });

  test("datagrams that are too large for the task's link → the client learns the MTU", async () => {
    const [web] = await containersOf(lab, 'shop_web', '');
    await serveDatagrams(lab, web ?? assert.fail(), 5140);
    // With its headers, this fits the tunnel, but not a container behind WireGuard.
    await assertLaterOnesArrive(lab, 'outside', addresses.m1, 5140, 1_380);
  });

  test('a program that listens only on IPv4 → the status says so', async () => {
    const create = 'service create --no-resolve-image --update-monitor 0s --name mail -p 25:25';
    await lab.mustShoal('m1', `${create} --stop-grace-period 0s busybox httpd -f -p 0.0.0.0:25`);
    const causes = await waitFor('the advice', deadlineMs, async () => {
      const { Advice } = await lab.get<StatusJson>('m2', '/shoal/v1/status');
      const found = Advice.filter(({ Kind }) => Kind === 'ipv4-only');
      return found.length > 0 && found.map(({ Cause }) => Cause);
    });
    assert.deepEqual(causes, [
      'refuses IPv6 clients on port 25, because its program listens only on IPv4',
    ]);
  });
}

describe('hosts with only private IPv6 addresses', () => swarmOn('fd77'));
describe('hosts with only public IPv6 addresses', long, () => swarmOn('2001:db8', '--public'));
