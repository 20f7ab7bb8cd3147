/** Publishes with the real npm. A server on loopback stands in for GitHub and for the registry. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { parse } from 'yaml';
import { root, run } from './tools.ts';

/** By request: the token that it needs, and the answer. */
const answers: Readonly<Record<string, readonly [string, object]>> = {
  'GET /identity': ['job', { value: 'identity' }],
  'POST /-/npm/v1/oidc/token/exchange/package/shoal': ['identity', { token: 'short-lived' }],
  'PUT /shoal': ['short-lived', {}],
};

test('publish.sh npm: in a job with an identity → published without a stored token', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-npm-publish-'));
  t.after(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'package'));
  writeFileSync(join(folder, 'package/package.json'), '{"name": "shoal", "version": "1.0.0"}');
  const pack = 'tar czf shoal-1.0.0.tgz package && sha256sum *.tgz >SHA256SUMS';
  await run(['sh', '-c', pack], {}, folder);
  await run(['infra/node-release.sh', 'bundled', 'true']);

  const published: string[] = [];
  const server = createServer(async (request, response) => {
    const body = await text(request);
    const [token, answer] = answers[`${request.method} ${request.url?.split('?')[0]}`] ?? [];
    if (request.headers.authorization !== `Bearer ${token}`) return response.writeHead(404).end();
    if (request.method === 'PUT') published.push(...Object.keys(JSON.parse(body).versions));
    return response.end(JSON.stringify(answer));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const publish = (identityUrl: string): Promise<string> =>
    run(['infra/release/publish.sh', 'npm', folder], {
      NPM_PUBLISH: 'yes',
      GITHUB_ACTIONS: 'true',
      ACTIONS_ID_TOKEN_REQUEST_URL: identityUrl,
      ACTIONS_ID_TOKEN_REQUEST_TOKEN: 'job',
      npm_config_registry: url,
      npm_config_noproxy: '127.0.0.1',
      npm_config_update_notifier: 'false',
    });

  await assert.rejects(publish(''), /the permission 'id-token: write'/);
  await publish(`${url}/identity`);
  assert.deepEqual(published, ['1.0.0']);
  const workflow = parse(readFileSync(join(root, '.github/workflows/release.yml'), 'utf8'));
  assert.equal(workflow.jobs.publish.permissions['id-token'], 'write');
});
