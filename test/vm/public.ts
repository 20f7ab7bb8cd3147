/** Two machines on public addresses, behind the install guide's ufw, with the kernel's WireGuard. */
import assert from 'node:assert/strict';
import { largeBytes, publicAddress } from '../e2e/support/providers.ts';
import { doctor } from './install.ts';
import { eventually, hosts, type VmLab } from './lab.ts';
import { enableUfw } from './manual.ts';
import { testSteps } from './steps.ts';

const marker = 'text-of-a-page';
const domain = 'site.test';

async function join(lab: VmLab): Promise<void> {
  const settings = '/etc/systemd/network/lab.network.d';
  for (const host of hosts) {
    await lab.sh(
      host,
      `mkdir -p ${settings}; ip address add ${publicAddress(host)}/24 dev eth0
      printf '[Network]\\nAddress=${publicAddress(host)}/24\\n' >${settings}/public.conf`,
    );
    await lab.sh(host, enableUfw(hosts.map(publicAddress)));
  }
  const printed = await lab.sh('m1', `shoal swarm init --advertise-addr ${publicAddress('m1')}`);
  const command = /shoal swarm join .*/.exec(printed)?.[0] ?? assert.fail(printed);
  // Without its rule, ufw would still admit w1's packets as answers to those that m1 sends.
  const rule = 'INPUT -p udp --dport 51821 -j DROP';
  await lab.sh('m1', `iptables -I ${rule}`);
  assert.match((await lab.exec('w1', 'sh', '-c', command)).stderr, /51821/);
  await lab.sh('m1', `iptables -D ${rule}`);
  await lab.sh('w1', command);
  await lab.awaitReady();
}

/** Waits until m1 gets the page of w1's task by the overlay, the published port and the route. */
async function awaitPage(lab: VmLab, path: string, filter: string, expected: string) {
  const curl = `curl -fsSk -m 120 --resolve ${domain}:443:127.0.0.1`;
  await eventually(`${path} on all ways`, async () => {
    const wget = `shoal exec ${await lab.containerOf('m1', 'client')} wget -qO-`;
    const ways = [
      `${wget} http://web`,
      `${curl} http://127.0.0.1:8080`,
      `${curl} https://${domain}`,
    ];
    for (const way of ways) assert.equal(await lab.sh('m1', `${way}${path} | ${filter}`), expected);
    return true;
  });
}

async function serve(lab: VmLab): Promise<void> {
  await lab.loadImages(hosts);
  await lab.mustDocker('m1', 'network', 'create', '--driver', 'overlay', 'back');
  const on = (host: string): string[] => [
    ...['--network', 'back', '--init', '--constraint', `node.hostname==${host}`],
  ];
  const ways = ['--publish', '8080:80', '--label', `shoal.route=${domain}:80`];
  const pages = `echo ${marker} >/page; head -c ${largeBytes} /dev/zero >/large; exec httpd -f -h /`;
  await lab.createService('web', ...on('w1'), ...ways, 'busybox', 'sh', '-c', pages);
  await lab.createService('client', ...on('m1'), 'busybox', 'sleep', '1d');
  await awaitPage(lab, '/large', 'wc -c', `${largeBytes}`);
  for (const host of hosts) {
    assert.match(await lab.sh(host, 'ip -json -details link show shoal-wg'), /_kind":"wireguard"/);
    assert.deepEqual(await doctor(lab, host), []);
  }
}

async function isSeen(lab: VmLab, before?: () => Promise<unknown>): Promise<boolean> {
  const wire = await lab.capture(async () => {
    await before?.();
    await awaitPage(lab, '/page', 'cat', marker);
  });
  return wire.includes(marker);
}

async function cutPower(lab: VmLab): Promise<void> {
  const cut = async (): Promise<void> => {
    await lab.lab('power-cut', 'w1');
    await lab.lab('power-on', 'w1');
  };
  assert.equal(await isSeen(lab, cut), false);
}

async function choose(lab: VmLab): Promise<void> {
  for (const choice of ['clear', 'encrypted']) {
    await lab.sh('m1', `shoal swarm update --yes --public-traffic ${choice}`);
    await eventually(`${choice} traffic`, async () => (await isSeen(lab)) === (choice === 'clear'));
  }
}

export function publicAddresses(lab: VmLab): void {
  testSteps(lab, {
    "a firewall drops WireGuard's packets → the join names it, and succeeds once it is open": join,
    'an overlay, a published port and a route → 5 MB cross the nodes': serve,
    'a power cut of the worker → it returns, and the switch sees no page': cutPower,
    'clear text, and encryption again → the switch sees the page only in between': choose,
  });
}
