/** A worker with a running container restarts with a daemon.json. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { after, before, describe, test } from 'node:test';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';
import { forwarding } from './forwarding.ts';

const host = 'w2';
const deadlineMs = 60_000;
const settings = {
  'log-opts': { 'max-size': '1m' },
  dns: ['192.168.200.5'],
  'dns-search': ['corp.test'],
  bip: '192.168.200.5/24',
  'default-address-pools': [{ base: '10.60.0.0/16', size: 24 }],
  mtu: 1400,
  icc: false,
  'default-ulimits': { core: { Name: 'core', Soft: 0, Hard: 0 } },
  'live-restore': true,
};

/** Answers every question for an address with 192.0.2.7, and ends after the given number. */
const nameServer = (answers: number): string => `
  let left = ${answers};
  const record = Buffer.from('c00c00010001000000050004c0000207', 'hex');
  const socket = dgram.createSocket('udp4', (query, from) => {
    const answer = Buffer.concat([query, record]);
    answer.write('818000010001', 2, 'hex');
    socket.send(answer, from.port, from.address, () => --left || process.exit());
  });
  socket.bind(53, '${settings.dns[0]}');`;

const docker = async (...args: readonly string[]): Promise<string> =>
  (await lab.mustDocker(host, ...args)).trim();
const inspect = (name: string, format: string): Promise<string> =>
  docker('inspect', '-f', format, name);

async function restart(args: string): Promise<void> {
  const usual = lab.environment.SHOALD_ARGS ?? '';
  await lab.lab('stop', host);
  lab.environment.SHOALD_ARGS = `${usual} ${args}`;
  await lab.lab('start', host).finally(() => {
    lab.environment.SHOALD_ARGS = usual;
  });
  await waitFor('the node', deadlineMs, async () => {
    const { stdout } = await lab.docker(host, 'info', '-f', '{{.Swarm.LocalNodeState}}');
    return stdout.trim() === 'active';
  });
}

export function nodeSettings(): void {
  const serve = ['busybox', 'httpd', '-f', '-h', '/etc'];
  let oldPid = '';
  let task = '';
  before(async () => {
    await docker('run', '-d', '--name', 'old', '-p', '8490:80', '-h', 'old', ...serve);
    oldPid = await inspect('old', '{{.State.Pid}}');
    const path = lab.path(host, 'daemon.json');
    await writeFile(path, JSON.stringify(settings));
    await restart(`--config-file ${path}`);
    await docker('run', '-d', '--name', 'new', ...serve);
    const place = ['--constraint', `node.hostname==${host}`, '--stop-grace-period', '0s'];
    const create = ['service', 'create', '-d', '--no-resolve-image', '--name', 'defaults'];
    await lab.mustDocker('m1', ...create, ...place, ...serve);
    await lab.awaitRunning('m1', 'defaults', 1);
    task = await docker('ps', '-qf', 'name=defaults');
  });
  after(async () => {
    await lab.docker('m1', 'service', 'rm', 'defaults');
    await lab.docker(host, 'rm', '-f', 'old', 'new');
    await lab.docker(host, 'network', 'rm', 'pooled');
    await restart('');
  });

  test('a new container and a task → have the log options, DNS, MTU and ulimits', async () => {
    const served = lab.exec(host, 'timeout', '30', 'node', '-e', nameServer(2));
    for (const name of ['new', task]) {
      const script = 'cat /sys/class/net/eth0/mtu; ulimit -Hc; grep search /etc/resolv.conf';
      assert.equal(await docker('exec', name, 'sh', '-c', script), '1400\n0\nsearch corp.test');
      const log = await inspect(name, '{{json .HostConfig.LogConfig.Config}}');
      assert.equal(log, '{"max-size":"1m"}');
      await waitFor('an answer of the DNS server', deadlineMs, async () => {
        const { stdout } = await lab.docker(host, 'exec', name, 'nslookup', '-type=a', 'x.test.');
        return stdout.includes('192.0.2.7');
      });
    }
    await served;
  });

  test('new containers and networks → addresses of bip and the pool', async () => {
    const address = await inspect('new', '{{.NetworkSettings.Networks.bridge.IPAddress}}');
    assert.match(address, /^192\.168\.200\./);
    await docker('network', 'create', 'pooled');
    assert.equal(await inspect('pooled', '{{(index .IPAM.Config 0).Subnet}}'), '10.60.0.0/24');
    assert.equal(
      await docker('info', '-f', '{{json .DefaultAddressPools}}'),
      '[{"Base":"10.60.0.0/16","Size":24}]',
    );
  });

  test('the running container → keeps its process and its port, but icc keeps others away', async () => {
    assert.equal(await inspect('old', '{{.State.Pid}}'), oldPid);
    assert.equal(
      (await lab.exec(host, 'curl', '-sm', '5', 'localhost:8490/hostname')).stdout,
      'old\n',
    );
    const address = await inspect('old', '{{.NetworkSettings.Networks.bridge.IPAddress}}');
    const { stderr } = await lab.docker(host, 'exec', 'new', 'wget', '-qO-', `${address}/hostname`);
    assert.match(stderr, /refused/);
  });

  // After the restart above, which has found forwarding turned on.
  describe('forwarding', () => forwarding(host, restart));
}
