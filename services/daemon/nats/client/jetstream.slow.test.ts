import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect } from 'node:net';
import { pipeline } from 'node:stream';
import { describe, type TestContext, test } from 'node:test';
import { createServer } from 'node:tls';
import { nkeys } from '@nats-io/transport-node';
import { systemRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { createRoot, issueLeaf, type KeyPair } from '#lib/tls/certificate';
import { generateKey, privateKeyOf, publicKeyDer } from '#lib/tls/keys';
import type { Broker, Message, ReadStart } from '../broker.ts';
import { collect, settingsOf } from '../testing/fixtures.ts';
import { MemoryServer } from '../testing/memory-server.ts';
import { NatsServer, natsProgram } from '../testing/nats-server.ts';
import { checkFiles, connector } from './connect.ts';
import { consumerIdleMs } from './pages.ts';

const clock = new FakeClock();
const { signal } = new AbortController();
const message = (subject: string, id: string): Message => ({ subject, id, body: `"${id}"` });

interface Bench {
  readonly server: NatsServer;
  open(options?: Record<string, string>): Promise<Broker>;
}

function benchOf(t: TestContext): Bench {
  const server = new NatsServer();
  t.after(() => server.remove());
  const open = (options: Record<string, string> = {}): Promise<Broker> => {
    const settings = settingsOf({ url: `127.0.0.1:${server.port}`, ...options });
    return connector(settings, clock)({ clusterId: 'c1', nodeId: 'n1' });
  };
  return { server, open };
}

async function idsOf(broker: Broker, filter: string, start: ReadStart): Promise<string> {
  const pages = await collect(broker.read('logs', filter, start, signal));
  return pages.flatMap((page) => page.map(({ id }) => id)).join('');
}

async function checkContract(broker: Broker): Promise<void> {
  assert.equal(await broker.last('logs', '>'), undefined);
  assert.equal(await idsOf(broker, '>', { sequence: 1 }), '');
  await broker.prepare('logs', false);
  const first = [message('x.1', 'a'), message('x.2', 'b')];
  assert.equal(await broker.append('logs', first, 0), true);
  assert.equal(await broker.append('logs', first, 0), false);
  // The second one would fit by its number alone.
  assert.equal(await broker.append('logs', first, 1), false);
  assert.equal(await broker.publish('logs', message('x.1', 'c'), 0), undefined);
  assert.equal(await broker.publish('logs', message('x.1', 'c'), 1), 3);
  assert.equal(await broker.publish('logs', message('x.1', 'c'), 1), undefined);
  assert.equal(await broker.publish('logs', message('y.1', 'd'), 0), 4);
  assert.equal(await broker.head('logs'), 4);
  assert.deepEqual(await broker.subjects('logs', '*.1'), ['x.1', 'y.1']);
  assert.deepEqual(await broker.subjects('logs', 'z.*'), []);
  assert.deepEqual((await broker.last('logs', 'x.*'))?.body, '"c"');
  assert.equal((await broker.last('logs', '>'))?.subject, 'y.1');
  assert.equal(await idsOf(broker, '*.1', { sequence: 2 }), 'cd');
  assert.equal(await idsOf(broker, 'x.*', 'last-of-each'), 'bc');
  assert.equal(await idsOf(broker, 'z.*', 'last-of-each'), '');
  assert.equal(await idsOf(broker, '>', { timeMs: 1_000 }), 'abcd');
  assert.equal(await idsOf(broker, '>', { timeMs: 1e15 }), '');
}

function certificates(): Record<'root' | 'leaf', KeyPair> {
  const validity = { notBeforeMs: 0, notAfterMs: Date.UTC(2099, 0) };
  const root = createRoot(generateKey(), { commonName: 'root' }, validity, systemRandom);
  const keyPem = generateKey();
  const publicKey = publicKeyDer(privateKeyOf(keyPem));
  const content = { ...validity, subject: { commonName: 'nats' }, names: ['127.0.0.1'], publicKey };
  return { root, leaf: { keyPem, certPem: issueLeaf(content, root, systemRandom) } };
}

function asWindowsWrites(text: string): Buffer {
  return Buffer.from(`\uFEFF${text}\n`.replaceAll('\n', '\r\n'), 'utf16le');
}

const needsServer = { skip: natsProgram === undefined && 'nats-server is not installed' };

test('memory server: conditions, filters and starts → as the real one', () =>
  checkContract(new MemoryServer(clock).connect()));

describe('nats-server: streams', needsServer, () => {
  test('conditions, filters and starts → hold, also after a crash', async (t) => {
    const { server, open } = benchOf(t);
    await server.start();
    const broker = await open();
    await checkContract(broker);
    await Promise.all([once(broker.closed, 'abort'), server.kill()]);
    await assert.rejects(broker.head('logs'), { code: 'unavailable' });
    await assert.rejects(open(), /nats:\/\/127.0.0.1:\d+: connection refused/);
    await server.start();
    const next = await open();
    assert.equal(await next.publish('logs', message('x.1', 'c'), 1), undefined);
    assert.equal(await next.append('logs', [message('x.1', 'e'), message('x.1', 'f')], 4), true);
    assert.equal(await idsOf(next, '>', { sequence: 1 }), 'abcdef');
  });

  test('a reader pauses → it gets each message once; the server dies → an error', async (t) => {
    const { server, open } = benchOf(t);
    await server.start();
    const broker = await open();
    await broker.prepare('logs', false);
    const ids = Array.from({ length: 600 }, (_, index) => String(index));
    await broker.append(
      'logs',
      ids.map((id) => message('x', id)),
      0,
    );
    const seen: string[] = [];
    for await (const page of broker.read('logs', 'x', { sequence: 1 }, signal)) {
      seen.push(...page.map(({ id }) => id));
      clock.advance(consumerIdleMs);
    }
    assert.deepEqual(seen, ids);
    await assert.rejects(
      async () => {
        for await (const _ of broker.read('logs', 'x', { sequence: 1 }, signal))
          await server.kill();
      },
      { code: 'unavailable' },
    );
  });

  test('a lower size limit → applied by the leader only; too high → advice', async (t) => {
    const { server, open } = benchOf(t);
    await server.start();
    await (await open()).prepare('logs', false);
    const broker = await open({ 'max-size': '1m,stats=1t', 'max-age': '100s,audit=3650d' });
    const body = 'x'.repeat(400_000);
    for (const id of 'abcc') await broker.publish('logs', { subject: 'x', id, body });
    await broker.prepare('logs', false);
    assert.equal(await idsOf(broker, '>', { sequence: 1 }), 'abc');
    await broker.prepare('logs', true);
    assert.equal(await idsOf(broker, '>', { sequence: 1 }), 'bc');
    await broker.prepare('audit', true);
    await assert.rejects(broker.prepare('stats', true), /lower --nats-max-size/);
  });
});

describe('nats-server: logins', needsServer, () => {
  test('password and NKey, also in files from Windows → accepted; others → advice', async (t) => {
    const { server, open } = benchOf(t);
    const user = nkeys.createUser();
    const users = `{ user: ann, password: "p:w" }, { nkey: ${user.getPublicKey()} }`;
    await server.start(`authorization { timeout: 30, users: [${users}] }`, false);
    const address = `127.0.0.1:${server.port}`;
    await assert.rejects(open({ url: `ann:wrong@${address}` }), {
      message: `nats://${address}: Authorization Violation (check --nats-creds)`,
    });
    await open({ url: `ann:wrong@${address},ann:p%3Aw@${address}` });
    await open({ creds: server.write('password', asWindowsWrites('ann:p:w')) });
    const seed = asWindowsWrites(Buffer.from(user.getSeed()).toString());
    const broker = await open({ creds: server.write('seed', seed) });
    await assert.rejects(broker.prepare('logs', false), /start nats-server with --jetstream/);
    await assert.rejects(open({ url: `tls://ann:p%3Aw@${address}` }), /does not support 'tls'/);
  });

  test('TLS with a token → both certificates and the name are checked', async (t) => {
    const { server, open } = benchOf(t);
    const { root, leaf } = certificates();
    const tlscert = server.write('cert', leaf.certPem);
    const tlskey = server.write('key', leaf.keyPem);
    const paths = `cert_file: "${tlscert}", key_file: "${tlskey}", ca_file: "${server.write('ca', root.certPem)}"`;
    const login = 'authorization { timeout: 30, token: secret }';
    await server.start(`tls { ${paths}, verify: true, timeout: 30 }\n${login}`);
    const tlscacert = server.write('ca-copy', asWindowsWrites(root.certPem));
    const files = { tlscert, tlskey, tlscacert, creds: server.write('token', 'secret\n') };
    await (await open(files)).prepare('logs', false);
    await assert.rejects(open({ ...files, tlscacert: '' }), /--nats-tlscacert/);
    await assert.rejects(open({ ...files, url: `localhost:${server.port}` }), /does not match/);
    await assert.rejects(open({ ...files, tlscert: '', tlskey: '' }), { code: 'unavailable' });
    const check = (other: object): Promise<void> =>
      checkFiles(settingsOf({ url: 'a', ...files, ...other }));
    await assert.rejects(check({ tlskey: server.write('k', root.keyPem) }), /tlskey .*mismatch/);
    await assert.rejects(check({ tlscacert: files.creds }), /tlscacert .*not in PEM/);
    await assert.rejects(check({ creds: tlskey }), /creds .*must hold user:password/);
  });
});

/**
 * Stands for a server with `handshake_first`, which Debian's nats-server lacks. It takes the TLS
 * handshake, and then relays to a plain server whose greeting it marks as one with TLS.
 */
async function listenHandshakeFirst(t: TestContext, leaf: KeyPair, port: number): Promise<number> {
  const front = createServer({ cert: leaf.certPem, key: leaf.keyPem }, (client) => {
    const backend = connect(port, '127.0.0.1');
    backend.once('data', (greeting) => {
      client.write(greeting.toString().replace('{', '{"tls_required":true,'));
      pipeline(client, backend, client, () => {});
    });
  }).listen(0, '127.0.0.1');
  t.after(() => front.close());
  await once(front, 'listening');
  return (front.address() as AddressInfo).port;
}

describe('nats-server: layouts', needsServer, () => {
  test('the server waits for the TLS handshake → connected, with the same checks', async (t) => {
    const { server, open } = benchOf(t);
    await server.start();
    const { root, leaf } = certificates();
    const url = `tls://127.0.0.1:${await listenHandshakeFirst(t, leaf, server.port)}`;
    await checkContract(await open({ url, tlscacert: server.write('ca', root.certPem) }));
    await assert.rejects(open({ url }), /--nats-tlscacert/);
  });

  test('a domain → its streams; an unknown one → advice', async (t) => {
    const { server, open } = benchOf(t);
    await server.start(
      `jetstream { store_dir: "${server.folder}", max_file_store: 10G, domain: hub }`,
      false,
    );
    await checkContract(await open({ domain: 'hub' }));
    await assert.rejects((await open({ domain: 'other' })).head('logs'), /--nats-domain/);
    assert.throws(() => open({ domain: 'a.b' }), /--nats-domain: must be a name without/);
  });
});
