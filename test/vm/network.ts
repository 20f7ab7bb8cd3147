/** Traffic between the nodes, with ufw on both and the kernel's VXLAN and WireGuard. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { doctor } from './install.ts';
import { addresses, eventually, hosts, type VmLab } from './lab.ts';
import { assertWebOnBothNodes, awaitWeb } from './web.ts';

/** Many packets of the full size, which a wrong MTU would lose. */
const fileBytes = 300_000;
const curlTimedOut = 28;

/** Starts a task on each node that serves a file, on a new network with the service's name. */
export async function createPair(lab: VmLab, name: string, ...options: string[]): Promise<void> {
  await lab.mustDocker('m1', 'network', 'create', '--driver', 'overlay', ...options, name);
  const serve = `head -c ${fileBytes} /dev/zero >/www/file; exec serve`;
  const flags = ['--mode', 'global', '--network', name];
  await lab.createService(name, ...flags, 'whoami:1', 'sh', '-c', serve);
  await lab.awaitRunning('m1', name, hosts.length);
}

/** Waits until the task on each node has fetched the file from both tasks, found by their name. */
export async function awaitPair(lab: VmLab, name: string): Promise<void> {
  const fetch = `for address in $(nslookup -type=a tasks.${name}. | sed -n 's/^Address: //p'); do
    timeout 30 wget -qO- $address/file | wc -c; done`;
  for (const host of hosts) {
    await eventually(`the task of ${name} on ${host} reaches both tasks`, async () => {
      const id = await lab.containerOf(host, name);
      const sizes = await lab.mustDocker(host, 'exec', id, 'sh', '-c', fetch);
      assert.equal(sizes, `${fileBytes}\n${fileBytes}`);
      return true;
    });
  }
}

async function closedPort(lab: VmLab): Promise<void> {
  // Without the firewall, the connection would be refused.
  const { code } = await lab.exec('switch', 'curl', '--max-time', '5', `${addresses.w1}:8081`);
  assert.equal(code, curlTimedOut);
  const rule = `allow from ${addresses.m1} to any port 4789,51821 proto udp`;
  await lab.sh('w1', `ufw delete ${rule}`);
  try {
    assert.match((await doctor(lab, 'w1')).join('\n'), /ufw allow from [\d.]+ to any port 4789 /);
  } finally {
    await lab.sh('w1', `ufw ${rule}`);
  }
}

async function wireguard(lab: VmLab): Promise<void> {
  await createPair(lab, 'vault', '--opt', 'encrypted');
  await awaitPair(lab, 'vault');
  for (const host of hosts) {
    // wireguard-go would make a link of the kind tun.
    assert.match(await lab.sh(host, 'ip -json -details link show shoal-wg'), /_kind":"wireguard"/);
    const [, received, sent] = (await lab.sh(host, 'wg show shoal-wg transfer')).split('\t');
    assert.ok(Number(received) > fileBytes && Number(sent) > fileBytes, `${received}, ${sent}`);
  }
}

async function partition(lab: VmLab): Promise<void> {
  const call = ['curl', '--max-time', '5', `${addresses.w1}:8080`];
  await lab.lab('partition', 'w1');
  try {
    assert.equal((await lab.exec('m1', ...call)).code, curlTimedOut);
  } finally {
    await lab.lab('heal');
  }
  await lab.awaitReady();
  await awaitWeb(lab);
  // The manager may have replaced the worker's replica, and later tests look into one there.
  await lab.sh('m1', 'shoal service rebalance web');
  await assertWebOnBothNodes(lab);
}

/** ufw drops all packets while it reloads, which can outlast the lab's ssh connection to a slow guest. */
async function reloadUfw(lab: VmLab, host: string): Promise<void> {
  await lab.sh(host, 'systemd-run --unit reload-ufw --remain-after-exit ufw reload');
  const state = await eventually('ufw has reloaded', async () => {
    const found = await lab.sh(host, 'systemctl show --property SubState --value reload-ufw');
    return found !== 'running' && found;
  });
  assert.equal(state, 'exited');
}

export function network(lab: VmLab): void {
  test('a published port → each node leads to the replicas of both', () =>
    assertWebOnBothNodes(lab));
  test('an overlay network → names resolve, and full packets cross', async () => {
    await createPair(lab, 'plain');
    await awaitPair(lab, 'plain');
  });
  test("an encrypted network → its traffic goes through the kernel's WireGuard", () =>
    wireguard(lab));
  test('a port without a rule → ufw drops its packets, and doctor names the rule', () =>
    closedPort(lab));
  test('ufw reload → all traffic goes on', async () => {
    await Promise.all(hosts.map((host) => reloadUfw(lab, host)));
    await awaitWeb(lab);
    await awaitPair(lab, 'plain');
    await awaitPair(lab, 'vault');
  });
  test('a partition that heals → the published port works again', () => partition(lab));
}
