/**
 * The leader's orders against pebble, over the real network code, all on loopback. A small server
 * stands in for the edge, and a hook passes DNS records to pebble's test server.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import type { AcmeNetwork } from '#lib/acme/network';
import { SystemNetwork } from '#lib/acme/system-network';
import { systemClock } from '#lib/clock';
import { tryConnection } from '#lib/ip/reach';
import { nullLogger } from '#lib/log';
import { systemRandom } from '#lib/random';
import { serverCertificate } from '#lib/tls/testing/server-certificate';
import { chainProblem } from '#lib/tls/verify';
import { edgeAnswer, setAcme, setRoutes, startLeader } from '#manager/certificates/testing/world';
import { createTestStore } from '#manager/store/testing/test-store';
import { HostCertificateIssuer } from '#proto/gen/swarm';
import { certificateOf } from '#proto/model/edge/certificates';
import { waitFor } from '../support/wait.ts';

const loopback = '127.0.0.1';
const folder = mkdtempSync(join(tmpdir(), 'shoal-acme-'));
const store = createTestStore(systemClock);
const tls = serverCertificate([loopback], Date.now() + 86_400_000);
const ports = { acme: 0, roots: 0, dns: 0, records: 0, edge: 0 };
const programs: ChildProcess[] = [];
const published = new Set<string>();
let pebbleLog = '';
let stopLeader: () => Promise<void>;
/** Runs when the authority fetches a token, before it gets the answer. */
let onValidation = async (): Promise<void> => {};

const edge = createServer(async (request, response) => {
  const last = request.url?.split('/').at(-1) ?? '';
  if (request.method === 'POST') {
    const { fqdn, value } = (await json(request)) as Record<'fqdn' | 'value', string>;
    const url = `http://${loopback}:${ports.records}/${last === 'present' ? 'set' : 'clear'}-txt`;
    await (
      await fetch(url, { method: 'POST', body: JSON.stringify({ host: fqdn, value }) })
    ).text();
    published[last === 'present' ? 'add' : 'delete'](value);
  } else if (request.headers['user-agent'] !== 'shoal') await onValidation();
  response.end(edgeAnswer(store, last));
});

const system = new SystemNetwork({
  proxyFor: () => '',
  roots: async () => [],
  lookup: (_host, _options, callback) => callback(null, [{ address: loopback, family: 4 }]),
});

const network: AcmeNetwork = {
  fetch: (request, signal) => system.fetch(request, signal),
  exchange: (server, message, signal) => system.exchange(server, message, signal),
  addressesOf: (host) => system.addressesOf(host),
  getFrom: (address, url, signal) =>
    system.getFrom(address, url.replace('/.well-known', `:${ports.edge}/.well-known`), signal),
  // The test server knows no zones, and is the only name server.
  aliasOf: async () => undefined,
  textsOf: async (name) => {
    const resolver = new Resolver();
    resolver.setServers([`${loopback}:${ports.dns}`]);
    return [(await resolver.resolveTxt(name).catch(() => [])).flat()];
  },
};

function lead(): () => Promise<void> {
  const challenges = { whenPublished: async (): Promise<void> => {} };
  const deps = { store, clock: systemClock, random: systemRandom, log: nullLogger };
  return startLeader({ ...deps, challenges, network });
}

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, loopback), 'listening');
  return (server.address() as AddressInfo).port;
}

function startPebble(): void {
  const at = (port: number): string => `${loopback}:${port}`;
  const file = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  const pebble = {
    listenAddress: at(ports.acme),
    managementListenAddress: at(ports.roots),
    certificate: file('chain.pem', tls.leaf + tls.intermediate),
    privateKey: file('key.pem', tls.key),
    httpPort: ports.edge,
    tlsPort: ports.edge,
  };
  const config = file('pebble.json', JSON.stringify({ pebble }));
  const env = { ...process.env, PEBBLE_VA_NOSLEEP: '1', PEBBLE_WFE_NONCEREJECT: '25' };
  const flags = ['-strict', '-config', config, '-dnsserver', at(ports.dns)];
  const authority = spawn('pebble', flags, { env });
  authority.stdout.on('data', (chunk) => {
    pebbleLog += chunk;
  });
  const unused = ['-http01=', '-https01=', '-tlsalpn01=', '-defaultIPv6='];
  const addresses = ['-dns01', at(ports.dns), '-management', at(ports.records)];
  programs.push(
    authority,
    spawn('pebble-challtestsrv', [...unused, ...addresses], { stdio: 'ignore' }),
  );
}

before(async () => {
  ports.edge = await listen(edge);
  const holders = (['acme', 'roots', 'dns', 'records'] as const).map(async (name) => {
    const server = createServer();
    ports[name] = await listen(server);
    return server;
  });
  for (const server of await Promise.all(holders)) await once(server.close(), 'close');
  startPebble();
  for (const port of [ports.acme, ports.roots, ports.records]) {
    await waitFor(
      `port ${port}`,
      10_000,
      async () => !(await tryConnection(loopback, port, 1_000)),
    );
  }
  stopLeader = lead();
});

after(async () => {
  for (const program of programs) program.kill('SIGKILL');
  edge.close().closeAllConnections();
  rmSync(folder, { recursive: true });
  await stopLeader();
});

async function assertIssued(host: string): Promise<void> {
  const { chain } = await waitFor(`a certificate for ${host}`, 30_000, async () => {
    const record = certificateOf(store.view, host);
    if (record?.issuer !== HostCertificateIssuer.ACME) throw new Error(record?.error);
    return record;
  });
  const url = `https://${loopback}:${ports.roots}/roots/0`;
  const root = await system.fetch(
    { url, method: 'GET', ca: tls.root },
    AbortSignal.timeout(30_000),
  );
  assert.equal(chainProblem(chain, root.body), undefined);
}

function orderCount(): number {
  return pebbleLog.split('Added order').length - 1;
}

test('pebble: its root is unknown → advice; with --acme-ca → a certificate by HTTP', async () => {
  const directory = `https://${loopback}:${ports.acme}/dir`;
  await setAcme(store, { email: 'ops@example.com', directory });
  await setRoutes(store, 'a.example.test');
  const error = await waitFor(
    'an error',
    10_000,
    async () => certificateOf(store.view, 'a.example.test')?.error || undefined,
  );
  assert.match(error, /signed by an unknown authority: give its root with --acme-ca/);
  await setAcme(store, { ca: tls.root });
  await assertIssued('a.example.test');
  assert.equal(orderCount(), 1);
});

test('pebble: the leader changes during the validation → the same order completes', async () => {
  const host = `${'b'.repeat(63)}.example.test`;
  const earlier = orderCount();
  let change: Promise<void> | undefined;
  onValidation = () => {
    change ??= stopLeader().then(() => {
      stopLeader = lead();
    });
    return change;
  };
  await setAcme(store, { email: 'new@example.com' });
  await setRoutes(store, host);
  await assertIssued(host);
  assert.notEqual(change, undefined);
  assert.equal(orderCount(), earlier + 1);
});

test('pebble: a wildcard and a hook → a certificate by DNS, and no record stays', async () => {
  await setAcme(store, { dns: `http://${loopback}:${ports.edge}/hook` });
  await setRoutes(store, '*.example.test');
  await assertIssued('*.example.test');
  await waitFor('the removal of the record', 10_000, async () => published.size === 0);
});
