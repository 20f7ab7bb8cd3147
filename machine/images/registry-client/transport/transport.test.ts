import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type RequestListener, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { seededRandom } from '#lib/random';
import { createRoot, issueLeaf, type KeyPair } from '#lib/tls/certificate';
import { generateKey, privateKeyOf, publicKeyDer } from '#lib/tls/keys';
import { never } from '../../../runtime/testing/runtime-suite.ts';
import { type RegistrySettings, registrySettings } from '../settings.ts';
import { type HttpRequest, RegistryClient, readAll } from './http.ts';

const random = seededRandom(1);
const validity = { notBeforeMs: 0, notAfterMs: Date.UTC(2090, 0, 1) };
const subject = (commonName: string) => ({ commonName, organizationalUnit: '', organization: '' });

function issue(root: KeyPair, name: string): KeyPair {
  const keyPem = generateKey();
  const publicKey = publicKeyDer(privateKeyOf(keyPem));
  const content = { ...validity, subject: subject(name), names: [name], publicKey };
  return { certPem: issueLeaf(content, root, random), keyPem };
}

async function listen(server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as AddressInfo).port;
}

describe('registry client', () => {
  const root = createRoot(generateKey(), subject('company'), validity, random);
  const servers: Server[] = [];
  const clients: RegistryClient[] = [];
  let folder: string;
  let certificates: string;
  let tlsPort: number;
  let connections = 0;
  const peers: string[] = [];

  const serve = async (listener: RequestListener): Promise<number> => {
    const server = createServer(listener);
    servers.push(server);
    return listen(server);
  };
  const clientWith = (settings: Partial<RegistrySettings>): RegistryClient => {
    const client = new RegistryClient(
      registrySettings({ certificateFolders: [certificates], ...settings }),
    );
    clients.push(client);
    return client;
  };
  const ask = async (
    client: RegistryClient,
    url: string,
    changes: Partial<HttpRequest> = {},
  ): Promise<string> => {
    const registry = new URL(url).host;
    const request = { url, headers: {}, insecure: false, registry, ...changes };
    return (await readAll(await client.fetch(request, never), 1_000)).toString();
  };

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'shoal-registry-'));
    certificates = join(folder, 'certs.d');
    const options = { ca: root.certPem, requestCert: true, rejectUnauthorized: false };
    const identity = issue(root, 'localhost');
    const server = createTlsServer(
      { ...options, cert: identity.certPem, key: identity.keyPem },
      (request, response) => {
        const socket = request.socket as import('node:tls').TLSSocket;
        peers.push(String(socket.getPeerCertificate().subject?.CN ?? ''));
        response.end('secure');
      },
    );
    server.on('secureConnection', () => connections++);
    servers.push(server);
    tlsPort = await listen(server);
  });
  after(async () => {
    for (const client of clients) await client.close();
    for (const server of servers) server.close();
    await rm(folder, { recursive: true });
  });

  it('private CA: unknown → the error says where to put it; in certs.d → works', async () => {
    const host = `localhost:${tlsPort}`;
    const url = `https://${host}/`;
    const client = clientWith({});
    await assert.rejects(ask(client, url), {
      name: 'HttpFailure',
      message: new RegExp(`unknown authority: .* /etc/docker/certs.d/${host}/ca.crt on this node`),
    });
    await mkdir(join(certificates, host), { recursive: true });
    // The encoding of PowerShell.
    await writeFile(join(certificates, host, 'ca.crt'), `\uFEFF${root.certPem}`, 'utf16le');
    connections = 0;
    assert.equal(await ask(client, url), 'secure');
    assert.equal(await ask(client, url), 'secure');
    assert.equal(connections, 1);
    const mine = issue(root, 'node-1');
    await writeFile(join(certificates, host, 'client.cert'), mine.certPem);
    await assert.rejects(ask(client, url), /each .cert needs its .key/);
    await writeFile(join(certificates, host, 'client.key'), mine.keyPem);
    await ask(client, url);
    assert.deepEqual(peers, ['', '', 'node-1']);
  });

  it('the node’s certificate store → trusted, and reloaded after a change', async () => {
    const authoritiesFile = join(folder, 'authorities.pem');
    const other = createRoot(generateKey(), subject('other'), validity, random);
    await writeFile(authoritiesFile, other.certPem);
    const client = clientWith({ authoritiesFile, certificateFolders: [] });
    const url = `https://localhost:${tlsPort}/`;
    await assert.rejects(ask(client, url), /unknown authority/);
    await writeFile(authoritiesFile, `${other.certPem}\n${root.certPem}`);
    assert.equal(await ask(client, url), 'secure');
  });

  it('plain HTTP instead of TLS → names the option; connection refused → says so', async () => {
    const port = await serve((_request, response) => response.end());
    const client = clientWith({});
    await assert.rejects(ask(client, `https://localhost:${port}/`), {
      message: `localhost:${port} speaks HTTP: add --insecure-registry localhost:${port} on this node`,
    });
    const closed = servers.pop();
    await new Promise((resolve) => closed?.close(resolve));
    const refused = new RegExp(`: localhost:${port} is not reachable: connect ECONNREFUSED`);
    await assert.rejects(ask(client, `http://localhost:${port}/`), refused);
  });

  it('proxy → forwards HTTP, tunnels TLS; exceptions connect directly', async () => {
    const seen: string[] = [];
    const listener: RequestListener = (request, response) => {
      seen.push(`${request.url} ${request.headers['proxy-authorization']}`);
      response.end('by proxy');
    };
    const proxy = createServer(listener);
    proxy.on('connect', (request, socket) => {
      seen.push(`${request.url} ${request.headers['proxy-authorization']}`);
      const target = connect(tlsPort, '127.0.0.1', () => {
        socket.write('HTTP/1.1 200 OK\r\n\r\n');
        target.pipe(socket).pipe(target);
      });
    });
    servers.push(proxy);
    const url = `http://user:pa%20ss@127.0.0.1:${await listen(proxy)}`;
    const client = clientWith({ proxies: { http: url, https: url, none: '.direct.invalid' } });
    const basic = `Basic ${Buffer.from('user:pa ss').toString('base64')}`;
    assert.equal(await ask(client, 'http://reg.test/v2/'), 'by proxy');
    assert.equal(await ask(client, 'https://reg.test/v2/', { insecure: true }), 'secure');
    assert.deepEqual(seen, [`http://reg.test/v2/ ${basic}`, `reg.test:443 ${basic}`]);
    await assert.rejects(ask(client, 'http://a.direct.invalid/'), /not reachable/);
    assert.equal(seen.length, 2);
  });

  it('redirects → followed, no credentials to other hosts; loop → an error', async () => {
    const seen: (string | undefined)[] = [];
    const store = await serve((request, response) => {
      seen.push(request.headers.authorization);
      response.end('blob');
    });
    const port = await serve((request, response) => {
      const location = request.url === '/circle' ? '/circle' : `http://localhost:${store}/`;
      response.writeHead(307, { location }).end();
    });
    const client = clientWith({});
    const headers = { authorization: 'secret' };
    assert.equal(await ask(client, `http://localhost:${port}/`, { headers }), 'blob');
    assert.deepEqual(seen, [undefined]);
    await assert.rejects(ask(client, `http://localhost:${port}/circle`), /redirects more than 5/);
  });
});
