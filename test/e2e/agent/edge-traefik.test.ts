/** Sends the same requests through Traefik and through the route that `route suggest` derives. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, get, type IncomingMessage, type RequestListener } from 'node:http';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createGunzip } from 'node:zlib';
import { isAtLeast } from '#lib/program-finder';
import { readOptions } from '#model/edge/options';
import { keysOfYaml } from '#services/workflows/traefik/suggest/keys';
import { suggestRoutes } from '#services/workflows/traefik/suggest/plan';
import { app, proxy } from '#services/workflows/traefik/suggest/testing/specs';
import { clientPath, skipWithoutClients } from '../../support/current-clients.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { type Call, Edge, freePorts } from './edge-fixture.ts';
import { basic, routeWith, serving, startServer, usersOf } from './edge-options-fixture.ts';

const rule = 'Host(`shop.test`) && PathPrefix(`/app`)';
const middlewares = {
  safe: { headers: { frameDeny: true, customResponseHeaders: { Server: '' } } },
  office: { ipAllowList: { sourceRange: ['127.0.0.0/30'] } },
  rate: { rateLimit: { average: 10, burst: 100 } },
  staff: {
    basicAuth: {
      users: [`ann:{SHA}${createHash('sha1').update('pw').digest('base64')}`],
      removeHeader: true,
    },
  },
  strip: { stripPrefix: { prefixes: ['/app'] } },
  gzip: { compress: { minResponseBodyBytes: 1 } },
};
const names = Object.keys(middlewares).map((name) => `${name}@file`);

/** Answers with a line about the request. The answer to `/stream` never ends. */
const site: RequestListener = ({ url, headers }, response) => {
  response.writeHead(200, { 'content-type': 'text/plain', server: 'site' });
  response.write(`${url} ${headers.authorization} ${headers['x-forwarded-prefix']}\n`);
  if (url !== '/stream') response.end();
};

/** The status and, for the site's own answer, its headers and its first line. */
async function ask(port: number, path: string, call: Call = {}): Promise<unknown[]> {
  const headers = {
    host: 'shop.test',
    'accept-encoding': 'gzip',
    ...basic('ann:pw'),
    ...call.headers,
  };
  const request = get({ ...call, host: '127.0.0.1', port, path, headers, agent: false });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  const { server, 'content-encoding': encoding, 'x-frame-options': frames } = response.headers;
  let line = '';
  for await (const part of encoding ? response.pipe(createGunzip()) : response) {
    line += part;
    if (line.endsWith('\n')) break;
  }
  response.destroy();
  return response.statusCode === 200
    ? [200, line, server, encoding, frames]
    : [response.statusCode];
}

async function startTraefik(t: TestContext, directory: string, sitePort: number): Promise<number> {
  const [port = 0] = await freePorts(1);
  const file = join(directory, 'traefik.yml');
  const routers = { site: { rule, service: 'site', middlewares: names } };
  const services = {
    site: { loadBalancer: { servers: [{ url: `http://127.0.0.1:${sitePort}` }] } },
  };
  writeFileSync(file, JSON.stringify({ http: { middlewares, routers, services } }));
  const flags = [
    '--global.checkNewVersion=false',
    `--entryPoints.web.address=127.0.0.1:${port}`,
    `--providers.file.filename=${file}`,
  ];
  const traefik = spawn(clientPath('traefik'), flags, { stdio: 'ignore' });
  t.after(() => traefik.kill());
  await waitFor('Traefik', 60_000, async () => (await ask(port, '/app/'))[0] === 200);
  return port;
}

test('suggest: a site with six middlewares → its route answers as Traefik does', {
  skip: skipWithoutClients,
  timeout: 180_000,
  ...long,
}, async (t) => {
  const [edge, backend] = await Promise.all([
    Edge.open(t),
    startServer(t, 'site', createServer(site)),
  ]);
  const spec = app('site', { 'routers.r.rule': rule, 'routers.r.middlewares': names.join() });
  const [suggestion] = suggestRoutes(
    [proxy(), spec],
    [keysOfYaml(JSON.stringify({ http: { middlewares } }), 'file')],
  );
  assert.ok(typeof suggestion === 'object');
  const { options, usersSecret } = readOptions(suggestion.Labels);
  const users = usersSecret === undefined ? [] : usersOf('site', { ann: 'pw' });
  await edge.proxy.apply(
    serving([{ ...routeWith('shop.test/app', backend, { ...options, users }), allowsHttp: true }]),
  );
  const traefikPort = await startTraefik(t, edge.directory, backend.port);
  const compare = async (status: number, path: string, call?: Call): Promise<void> => {
    const [own, peer] = await Promise.all(
      [edge.ports.http, traefikPort].map((port) => ask(port, path, call)),
    );
    assert.deepEqual([own, own?.[0]], [peer, status], path);
  };
  await Promise.all(Array.from({ length: 60 }, (_, file) => compare(200, `/app/${file}.js?v=1`)));
  await compare(200, '/app');
  await compare(200, '/app/stream', { headers: { 'accept-encoding': 'identity' } });
  await compare(401, '/app/', { headers: basic('ann:wrong') });
  await compare(401, '/app/', { method: 'OPTIONS', headers: { authorization: '' } });
  await compare(403, '/app/', { localAddress: '127.0.0.9' });
  await compare(404, '/other');
  const skip = !isAtLeast(await edge.proxy.version(), '2.9') && 'this HAProxy may not flush gzip';
  await t.test('a compressed stream → its line arrives', { skip }, () =>
    compare(200, '/app/stream'),
  );
});
