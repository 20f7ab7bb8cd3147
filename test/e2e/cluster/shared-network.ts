/** Two copies of one file on the network of a proxy, with servers that listen on their hostname. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { CommandResult } from '../support/command.ts';
import { long } from '../support/long.ts';
import { lab } from '../support/small-lab.ts';
import { waitFor } from '../support/wait.ts';

const deadlineMs = 60_000;
const common = {
  image: 'busybox',
  init: true,
  networks: ['default', 'proxy'],
  deploy: {
    update_config: { monitor: '100ms' },
    placement: { constraints: ['node.hostname==w1'] },
  },
};
const app = { ...common, command: 'sleep 9999', environment: { API_URL: 'http://api:3000' } };

function apiOf(stack: string, ports: readonly object[] = []): object {
  const serve = 'httpd -h /tmp -p 3000; exec httpd -f -h /tmp -p $$(hostname -i):3001';
  const command = ['sh', '-c', `echo ${stack} >/tmp/index.html; ${serve}`];
  const healthcheck = { http: ':3001/', interval: '1s', start_period: '1m' };
  return { ...common, command, hostname: 'box', healthcheck, ports };
}

async function deploy(stack: string, services: object, ...flags: string[]): Promise<CommandResult> {
  const file = join(lab.directory, `${stack}.yml`);
  const networks = { proxy: { external: true, name: 'front-door' } };
  await writeFile(file, JSON.stringify({ services, networks }, null, 1));
  const all = ['--strict', '--resolve-image', 'never', ...flags, '-c', file, stack];
  return lab.shoal('m1', 'stack', 'deploy', ...all);
}

/** Waits until all hosts answer, and returns the pages. */
function pagesFor(client: string, hosts: readonly string[]): Promise<string[]> {
  const urls = hosts.map((host) => `http://${host}:3000/`);
  return waitFor(`the pages of ${hosts} in ${client}`, deadlineMs, async () => {
    const pages = await lab.mustShoal('m1', `service exec ${client} wget -qO-`, ...urls);
    return pages.trim().split('\n');
  });
}

export function sharedNetwork(): void {
  before(async () => {
    await lab.mustShoal('m1', 'network create front-door');
    const ports = [
      { target: 3001, published: 8093 },
      { target: 3001, published: 8094, mode: 'host' },
    ];
    const results = await Promise.all([
      deploy('live', { app, api: apiOf('live', ports) }),
      deploy('trial', { app, api: apiOf('trial') }),
    ]);
    for (const { code, stderr } of results) assert.equal(code, 0, stderr);
  });
  after(() => lab.docker('m1', 'stack', 'rm', 'live', 'trial'));

  test('short names, on either network → the own stack; a full name → the other', async () => {
    const names = ['api', 'tasks.api', 'box', 'api.front-door', 'tasks.api.front-door'];
    for (const [own, other] of [
      ['live', 'trial'],
      ['trial', 'live'],
    ] as const) {
      const hosts = [...names, ...names, `api.${own}_default`];
      const pages = await pagesFor(`${own}_app`, [...hosts, `${other}_api`]);
      assert.deepEqual(pages, [...hosts.map(() => own), other]);
    }
  });

  test('a server on its hostname → answers at published ports of both modes', async () => {
    for (const [host, port] of [
      ['m1', 8093],
      ['w1', 8093],
      ['w1', 8094],
    ] as const) {
      const page = await waitFor(`port ${port} of ${host}`, deadlineMs, () =>
        lab.mustExec(host, 'busybox', 'wget', '-qO-', `http://127.0.0.1:${port}/`),
      );
      assert.equal(page.trim(), 'live');
    }
  });

  test('a server on its hostname → stays hidden from the other network of its task', async () => {
    const script = 'for net in front-door live_default; do wget -qO- api.$net:3001; done; true';
    assert.equal(await lab.mustShoal('m1', 'service exec live_app sh -c', script), 'live\n');
  });

  test('a third stack dials the name → the plan names the line and both stacks', long, async () => {
    const { code, stderr } = await deploy('third', { app }, '--dry-run');
    assert.equal(code, 1);
    assert.match(stderr, /line \d+: services\.app\.environment\.API_URL dials "api"/);
    assert.match(stderr, /front-door leads to several stacks: live_api, trial_api/);
  });

  test('the own service has no replicas → its names do not lead to the other stack', async () => {
    await lab.mustShoal('m1', 'service scale -d trial_api=0');
    const script = 'for name in api tasks.api box live_api; do wget -qO- $name:3000; done';
    await waitFor('only the full name leads to a page', deadlineMs, async () => {
      const pages = await lab.mustShoal('m1', 'service exec trial_app sh -c', script);
      return pages.trim() === 'live';
    });
  });
}
