/** The commands of docs/guides/traefik.md, with a real Traefik and certificates from pebble. */

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { after, before, type TestContext, test } from 'node:test';
import { clientPath } from '../../support/current-clients.ts';
import { waitFor } from '../support/wait.ts';
import { type Ask, type Echo, echo, openWebSocket } from './client.ts';
import { libraries, switchAddress } from './edge-lab.ts';
import { deadlineMs, lab } from './lab.ts';
import { type Pebble, startPebble } from './pebble.ts';
import { proxyOf, underLoad } from './traefik-load.ts';

const page = readFileSync(join(import.meta.dirname, '../../../docs/guides/traefik.md'), 'utf8');
const sites = ['shop', 'wiki', 'forum'];
let pebble: Pebble;

/** Runs the commands below a heading of the guide for one site. Returns all their output. */
async function follow(heading: string, site = 'shop'): Promise<string> {
  const [, block = ''] = page.split(`## ${heading}\n`)[1]?.split('```') ?? [];
  const lines = [...block.matchAll(/^shoal (.*?)(?: +#.*)?$/gm)].map(([, line = '']) => line);
  assert.notEqual(lines.length, 0, `the guide has commands below "${heading}"`);
  let output = '';
  for (const line of lines) {
    const own = line.replaceAll('shop', site).replace(/--acme-email \S+/, pebble.flags);
    const { code, stdout, stderr } = await lab.shoal('m1', ...own.split(' '));
    assert.equal(code, 0, `${own}: ${stdout}${stderr}`);
    output += stdout + stderr;
  }
  return output;
}

function traefikSettings(): string[] {
  const acme = (name: string, challenge: string): string[] =>
    [challenge, `caServer=${pebble.directory}`, `storage=/data/${name}.json`].map(
      (setting) => `certificatesResolvers.${name}.acme.${setting}`,
    );
  return [
    ...['global.checkNewVersion=false', 'global.sendAnonymousUsage=false'],
    ...['entryPoints.web.address=:8000', 'entryPoints.secure.address=:443'],
    ...['exposedByDefault=false', 'network=proxy', 'refreshSeconds=1s'].map(
      (setting) => `providers.swarm.${setting}`,
    ),
    ...acme('http', 'httpChallenge.entryPoint=web'),
    ...acme('tls', 'tlsChallenge=true'),
  ];
}

/** In host mode, Traefik has variables instead of arguments. */
function deployTraefik(mode: 'ingress' | 'host'): ReturnType<typeof lab.shoal> {
  const settings = traefikSettings();
  const variables = settings.map((setting) =>
    setting.replace(/^[^=]+/, (name) => `TRAEFIK_${name.toUpperCase().replaceAll('.', '_')}`),
  );
  const traefik = {
    image: 'busybox',
    entrypoint: ['/traefik'],
    command: mode === 'host' ? [] : settings.map((setting) => `--${setting}`),
    environment: ['LEGO_CA_CERTIFICATES=/pebble.crt', ...(mode === 'host' ? variables : [])],
    ports: [
      { published: 80, target: 8000, mode },
      { published: 443, target: 443, mode },
    ],
    volumes: [
      `${clientPath('traefik')}:/traefik:ro`,
      ...libraries.map((path) => `${path}:${path}:ro`),
      `${pebble.caFile}:/pebble.crt:ro`,
      '/var/run/docker.sock:/var/run/docker.sock:ro',
      'acme:/data',
    ],
    networks: ['proxy'],
    deploy: {
      placement: { constraints: ['node.hostname == m1'] },
      update_config: { monitor: '1s' },
      rollback_config: { monitor: '1s' },
    },
  };
  const stack = {
    services: { traefik },
    volumes: { acme: {} },
    networks: { proxy: { external: true } },
  };
  const file = join(lab.directory, 'proxy.yml');
  writeFileSync(file, JSON.stringify(stack));
  return lab.shoal('m1', 'stack', 'deploy', '--resolve-image=never', '-c', file, 'proxy');
}

function routerFlags(name: string, resolver: string, flag: string): string {
  const router = `${flag} traefik.http.routers.${name}`;
  return `${router}.rule=Host(\`${name}.example.com\`) ${router}.tls.certResolver=${resolver}`;
}

function createSite(site: string): Promise<string> {
  const labels = [
    `com.docker.stack.namespace=${site}`,
    'traefik.enable=true',
    `traefik.http.services.${site}.loadbalancer.server.port=8080`,
  ].map((label) => `--label ${label}`);
  const flags = `--network proxy ${labels.join(' ')} ${routerFlags(site, 'http', '--label')}`;
  return lab.createApp(`${site}_web`, flags);
}

function askFor(site: string, node = 'm1'): Ask {
  return { gate: lab.gate(node, 443), host: `${site}.example.com`, ca: pebble.root };
}

function servedBy(proxy: 'traefik' | 'edge', site: string, node = 'm1'): Promise<Echo> {
  return waitFor(`${proxy} serves ${site} on ${node}`, deadlineMs, async () => {
    const answer = await echo(askFor(site, node));
    return proxyOf(answer) === proxy && answer;
  });
}

/** An open WebSocket makes Traefik use its whole time for a graceful stop. */
async function putBehindEdge(t: TestContext, mode: 'ingress' | 'host'): Promise<string> {
  const { code, stderr } = await deployTraefik(mode);
  assert.equal(code, 0, stderr);
  for (const site of sites) await servedBy('traefik', site);
  const socket = await openWebSocket(askFor('shop'));
  let output = '';
  const { interruptionMs } = await underLoad([askFor('shop')], async () => {
    output = await follow('Put Traefik behind the edge');
  }).finally(() => socket.destroy());
  t.diagnostic(`${mode} mode: interrupted for ${interruptionMs} ms at a load of ${loadavg()[0]}`);
  for (const node of ['m1', 'w1']) {
    assert.equal((await servedBy('traefik', 'wiki', node)).headers['x-real-ip'], switchAddress);
  }
  return output;
}

async function move(site: string): Promise<void> {
  await follow('Move a site', site);
  for (const node of lab.hosts) await servedBy('edge', site, node);
}

/** One of them is asked on a node without Traefik. */
function everySite(): Ask[] {
  return sites.map((site, at) => askFor(site, at === 1 ? 'w1' : 'm1'));
}

export function traefikTests(): void {
  before(async () => {
    pebble = await startPebble(lab, 'w1');
    for (const site of sites) await pebble.point(`${site}.example.com`, lab.address('m1'));
    await lab.mustShoal('m1', 'network create --driver overlay proxy');
    await Promise.all(sites.map(createSite));
  });
  after(() => lab.shoal('m1', 'service', 'rm', 'proxy_traefik', ...sites.map((it) => `${it}_web`)));

  test('Traefik with host ports and variables → goes behind the edge, and back', async (t) => {
    const output = await putBehindEdge(t, 'host');
    assert.match(output, /- TRAEFIK_ENTRYPOINTS_WEB_PROXYPROTOCOL_TRUSTEDIPS=169\.254/);
    await lab.mustShoal('m1', /"shoal (service rollback .*)"/.exec(output)?.[1] ?? '');
    await servedBy('traefik', 'shop');
  });

  test('Traefik with ingress ports → goes behind the edge; its old stack file is refused', async (t) => {
    const output = await putBehindEdge(t, 'ingress');
    const advice =
      /In the stack file.*shoal\.route\.fallback: "8000,443"/s.exec(output)?.[0] ?? '?';
    assert.ok((await follow('Put Traefik behind the edge')).includes(advice), output);
    const { code, stderr } = await deployTraefik('ingress');
    assert.deepEqual([code, /lacks the settings.*--entryPoints/s.test(stderr)], [1, true], stderr);
  });

  test('three sites move, and one returns → no request fails; Traefik obtains certificates meanwhile', async (t) => {
    const routers = ['http', 'tls'].map((kind) => routerFlags(`by${kind}`, kind, '--label-add'));
    await lab.mustShoal('m1', `service update -d ${routers.join(' ')} wiki_web`);
    const { requests, failures } = await underLoad(everySite(), async () => {
      for (const site of sites) await move(site);
    });
    // These clients begin with connections that the edge has decrypted.
    const back = await underLoad(everySite(), async () => {
      await follow('Move a site back');
      for (const node of lab.hosts) await servedBy('traefik', 'shop', node);
    });
    t.diagnostic(`${requests + back.requests} requests`);
    assert.deepEqual([...failures, ...back.failures], []);
    for (const name of ['byhttp', 'bytls']) await servedBy('traefik', name);
  });

  test('the last site moves, and Traefik is removed → no request fails', async () => {
    await move('shop');
    const { failures } = await underLoad(everySite(), async () => {
      await follow('Remove Traefik');
      await waitFor('Traefik has ended', deadlineMs, async () =>
        (await lab.containers('m1')).every(({ Names }) => !String(Names).includes('traefik')),
      );
    });
    assert.deepEqual(failures, []);
  });
}
