/**
 * The leader's orders against pebble, over the real network code, all on loopback. A small server
 * stands in for the edge. A hook, and a stand-in for Cloudflare's API, pass DNS records to pebble's
 * test server.
 */

import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json, text } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { cloudflareApi } from '#lib/acme/cloudflare';
import type { AcmeNetwork } from '#lib/acme/network';
import { SystemNetwork } from '#lib/acme/system-network';
import { StubCloudflare } from '#lib/acme/testing/stub-cloudflare';
import { systemClock } from '#lib/clock';
import type { WebRequest } from '#lib/http/web';
import { tryConnection } from '#lib/ip/reach';
import { nullLogger } from '#lib/log';
import { systemRandom } from '#lib/random';
import { serverCertificate } from '#lib/tls/testing/server-certificate';
import { chainProblem } from '#lib/tls/verify';
import { createTestStore } from '#manager/state/store/testing/test-store';
import {
  edgeAnswer,
  setAcme,
  setRoutes,
  setSecret,
  startLeader,
} from '#manager/traffic/certificates/testing/world';
import { certificateOf } from '#model/edge/certificates';
import { HostCertificateIssuer } from '#proto/gen/swarm';
import { waitFor } from '../support/wait.ts';

const loopback = '127.0.0.1';
const folder = mkdtempSync(join(tmpdir(), 'shoal-acme-'));
const store = createTestStore(systemClock);
const tls = serverCertificate([loopback], Date.now() + 86_400_000);
const ports = { acme: 0, roots: 0, dns: 0, records: 0, edge: 0, cloudflare: 0 };
const programs: ChildProcess[] = [];
const published = new Set<string>();
let pebbleLog = '';
let stopLeader: () => Promise<void>;
/** Runs when the authority fetches a token, before it gets the answer. */
let onValidation = async (): Promise<void> => {};

async function changeText(action: 'set' | 'clear', host: string, value = ''): Promise<void> {
  const url = `http://${loopback}:${ports.records}/${action}-txt`;
  await (await fetch(url, { method: 'POST', body: JSON.stringify({ host, value }) })).text();
}

const cloudflare = new StubCloudflare();
/** How many records it had when the DNS server last got all of them. */
let copiedRecords = 0;
const cloudflareServer = createTlsServer(
  { cert: tls.leaf + tls.intermediate, key: tls.key },
  async (request, response) => {
    const before = cloudflare.records.map(({ name }) => name);
    const { status, headers, body } = cloudflare.fetch({
      url: `https://${loopback}${request.url}`,
      method: request.method as WebRequest['method'],
      headers: request.headers as Record<string, string>,
      body: await text(request),
      ca: '',
    });
    for (const name of new Set([...before, ...cloudflare.records.map((one) => one.name)])) {
      await changeText('clear', `${name}.`);
      for (const value of cloudflare.textsOf(name)) await changeText('set', `${name}.`, value);
    }
    copiedRecords = cloudflare.records.length;
    response.writeHead(status, headers).end(body);
  },
);

const edge = createServer(async (request, response) => {
  const last = request.url?.split('/').at(-1) ?? '';
  if (request.method === 'POST') {
    const { fqdn, value } = (await json(request)) as Record<'fqdn' | 'value', string>;
    await changeText(last === 'present' ? 'set' : 'clear', fqdn, value);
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
  fetch: (request, signal) => {
    const url = request.url.replace(new URL(cloudflareApi).host, `${loopback}:${ports.cloudflare}`);
    return system.fetch({ ...request, url }, signal);
  },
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
  ports.cloudflare = await listen(cloudflareServer);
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
  for (const server of [edge, cloudflareServer]) server.close().closeAllConnections();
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

test('pebble: Cloudflare, with a token that lacks a permission, then a good one → advice, a certificate', async () => {
  const [host, name] = ['*.apps.example.test', '_acme-challenge.apps.example.test'];
  const [weak, good] = ['W'.repeat(40), 'G'.repeat(40)];
  const foreign = cloudflare.addRecord(cloudflare.addZone('example.test'), name, '"of another"');
  cloudflare.tokens.set(weak, { permissions: ['Zone:Read'] });
  cloudflare.tokens.set(good, { permissions: ['Zone:Read', 'DNS:Edit'], zones: ['example.test'] });
  const earlier = orderCount();
  await setSecret(store, 'cloudflare', weak);
  await setAcme(store, { dns: 'cloudflare', 'dns-secret': 'cloudflare' });
  await setRoutes(store, host);
  const error = await waitFor(
    'an error',
    30_000,
    async () => certificateOf(store.view, host)?.error || undefined,
  );
  assert.match(error, /refuses to add the record .* needs the permission DNS:Edit/);
  await setSecret(store, 'cloudflare', `\uFEFFCF_DNS_API_TOKEN=${good}\r\n`);
  await assertIssued(host);
  await waitFor('the removal of the record', 10_000, async () => copiedRecords === 1);
  assert.deepEqual([cloudflare.records, orderCount()], [[foreign], earlier + 1]);
});
