/**
 * A node repairs its networks by itself, and `shoal network verify` reports that once. It also
 * reports a small MTU and nodes that do not answer. Names resolve while a daemon is away.
 */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import { long } from '../support/long.ts';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';
import { droppingFirewalls } from './firewall.ts';
import { type Container, containersOf, fetchFrom, inNetworkOf } from './support.ts';

const deadlineMs = 60_000;
/** Less than the time between two checks that no deletion has caused. */
const repairDeadlineMs = 25_000;
const sandbox = 'shoal-gw';
/** Prefix of the interfaces that connect containers to the gateway network. */
const linkPrefix = 'v-';

const docker = (...args: readonly string[]): Promise<string> => lab.mustDocker('m1', ...args);

async function on(host: string, script: string): Promise<string> {
  const { code, stdout, stderr } = await lab.exec(host, 'sh', '-c', script);
  assert.equal(code, 0, `${host}: ${script}: ${stderr}`);
  return stdout;
}

/** One line per network and node with a problem: `NETWORK NODE STATE DETAILS`. */
async function findProblems(): Promise<{ readonly code: number; readonly lines: string[] }> {
  const { code, stdout } = await lab.shoal('m1', 'network', 'verify');
  const rows = stdout.trim().split('\n').slice(1);
  const lines = rows
    .map((row) => row.trim().replace(/ {2,}/g, ' | '))
    .filter((row) => !/ \| ok \| /.test(row));
  return { code, lines };
}

async function awaitHealthy(): Promise<void> {
  await waitFor('all nodes say that all is well', deadlineMs, async () => {
    const { code, lines } = await findProblems();
    if (code === 0 && lines.length === 0) return true;
    throw new Error(lines.join('\n'));
  });
}

function countRepairs(host: string): number {
  return readFileSync(lab.path(host, 'shoald.log'), 'utf8').split('"network repaired"').length;
}

export function networkVerify(): void {
  let client: Container;

  before(async () => {
    await docker('network', 'create', '-d', 'overlay', 'backend');
    const everywhere = ['--mode', 'global', '--network', 'backend'];
    const ports = ['-p', '8080:80', '-p', 'published=8090,target=80,mode=host'];
    await docker('service', 'create', '-d', '--name', 'web', ...everywhere, ...ports, 'whoami:1');
    await lab.awaitRunning('m1', 'web', 3, deadlineMs);
    const containers = await containersOf(lab, 'web', 'backend');
    client = containers.find(({ host }) => host === 'w1') ?? assert.fail('a task on w1');
    await awaitHealthy();
  });
  after(() => lab.clear());

  /**
   * What is broken, the script that breaks it on w1, the network that reports it, and the report.
   */
  const damages: readonly (readonly [string, string, 'ingress' | 'backend', RegExp])[] = [
    ['published ports', 'nft flush map ip shoal tcp_ports', 'ingress', /element .* tcp_ports/],
    ['ports of the mesh', 'nft flush set ip shoal mesh_ports', 'ingress', /element .* mesh_ports/],
    ['the node’s rules', 'nft delete table ip shoal', 'ingress', /missing nft table ip shoal/],
    ['the node’s routes', 'ip route flush dev up0', 'ingress', /missing route/],
    ['the way to the sandbox', 'ip link delete up0', 'ingress', /missing link upl/],
    [
      'a container’s cable',
      `ip -n ${sandbox} link delete $(ip -n ${sandbox} -o link | grep -o '${linkPrefix}[^@:]*' | head -n 1)`,
      'ingress',
      /endpoint [0-9a-f]{12}/,
    ],
    ['the balancing of the mesh', `ip netns exec ${sandbox} nft flush ruleset`, 'ingress', /./],
    [
      'the tunnel of a network',
      `for n in $(ip netns list | grep -o '^shoal-n-[^ ]*'); do ip -n $n link delete $(ip -n $n -o link show type vxlan | grep -o 'vx[^@:]*' | head -n 1); done`,
      'backend',
      /vx|link|tunnel/,
    ],
    [
      'the balancing of a network',
      `for n in $(ip netns list | grep -o '^shoal-n-[^ ]*'); do ip netns exec $n nft flush ruleset; done`,
      'backend',
      /./,
    ],
    [
      'the namespace of a network',
      `for n in $(ip netns list | grep -o '^shoal-n-[^ ]*'); do ip netns delete $n; done`,
      'backend',
      /missing namespace/,
    ],
  ];
  for (const [index, [what, script, network, words]] of damages.entries()) {
    const options = index === 0 ? {} : long;
    test(`deleted: ${what} → repaired unasked, logged, and reported once`, options, async () => {
      const repairs = countRepairs('w1');
      await on('w1', script);
      await waitFor(
        'a repair is logged',
        repairDeadlineMs,
        async () => countRepairs('w1') > repairs,
      );
      const { code, lines } = await findProblems();
      assert.equal(code, 0, lines.join('\n'));
      const own = lines.filter((line) => line.startsWith(`${network} | w1 | repaired | `));
      assert.equal(own.length, 1, lines.join('\n'));
      assert.match(own[0]?.split(' | ').slice(5).join(' ') ?? '', words);
      assert.match(await on('m1', 'curl -sS -m 5 http://10.77.0.21:8080/'), /hostname: /);
      assert.match(await on('m1', 'curl -sS -m 5 http://10.77.0.21:8090/'), /hostname: /);
      for (let n = 0; n < 4; n++) {
        assert.match(await fetchFrom(lab, client, 'http://web/'), /hostname: /);
      }
      await awaitHealthy();
    });
  }

  test('a port is published that the registry gets later → the registry answers', async () => {
    const range = '/proc/sys/net/ipv4/ip_local_port_range';
    const before = (await on('w2', `cat ${range}`)).trim();
    await on('w2', `echo 8080 8080 >${range}`);
    const registry = await lab.shoal('w2', 'registry', '-f', '{{.Address}}');
    await on('w2', `echo ${before} >${range}`);
    assert.match(registry.stdout, /:8080\n/, registry.stderr);
    const status = `curl -s -m 5 -o /dev/null -w '%{http_code}'`;
    assert.equal(await on('w2', `${status} http://${registry.stdout.trim()}/v2/`), '401');
    assert.equal(await on('w2', `${status} http://127.0.0.1:8080/`), '200');
  });

  test('a namespace of the node → mounted once, because runc reads all mounts', async () => {
    assert.equal(await on('w1', `grep -c '/${sandbox} ' /proc/self/mountinfo`), '1\n');
  });

  droppingFirewalls(() => client);

  test(
    'daemon stopped → names resolve; reported as not answering until it is back',
    long,
    async () => {
      // A killed daemon's node is down within seconds, and such nodes are left out.
      await lab.lab('stop', 'w1');
      const { code, lines } = await findProblems();
      const byUdp = await inNetworkOf(lab, client, 'curl -sS -m 4 http://web/');
      const byTcp = await inNetworkOf(lab, client, 'RES_OPTIONS=use-vc getent ahostsv4 web');
      await lab.lab('start', 'w1');
      assert.deepEqual([byUdp.code, byTcp.code], [0, 0], byUdp.stderr);
      assert.equal(code, 1);
      assert.deepEqual(
        lines
          .filter((line) => !line.startsWith('last report: '))
          .map((line) => line.split(' | ').slice(0, 3).join(' ')),
        ['backend w1 no answer', 'ingress w1 no answer'],
      );
      await awaitHealthy();
    },
  );
}
