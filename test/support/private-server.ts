/** An HTTPS server with a root of its own, for the issuers of tests. */
import { once } from 'node:events';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { systemClock } from '#lib/clock';
import { systemRandom } from '#lib/random';
import { createRoot } from '#lib/tls/certificate';
import { generateKey } from '#lib/tls/keys';
import { dayMs, issueServerPair } from '#services/daemon/api/access/tls/credentials';

export interface PrivateServer {
  readonly server: Server;
  readonly url: string;
  readonly caPem: string;
  readonly stop: () => Promise<void>;
}

export async function startPrivateServer(host = '127.0.0.1'): Promise<PrivateServer> {
  const nowMs = systemClock.now();
  const validity = { notBeforeMs: nowMs - dayMs, notAfterMs: nowMs + dayMs };
  const root = createRoot(generateKey(), { commonName: 'Test issuer' }, validity, systemRandom);
  const { certPem, keyPem } = issueServerPair(root, [host], nowMs, systemRandom);
  const server = createServer({ cert: certPem, key: keyPem });
  await once(server.listen(0, host), 'listening');
  const { port } = server.address() as AddressInfo;
  const stop = async (): Promise<void> => {
    const closed = new Promise((resolve) => server.close(resolve));
    server.closeAllConnections();
    await closed;
  };
  return { server, url: `https://${host}:${port}`, caPem: root.certPem, stop };
}
