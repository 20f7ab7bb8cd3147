import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KeyedMutex } from '#lib/keyed-mutex';
import { seededRandom } from '#lib/random';
import { instantClock } from '../runtime/testing/defaults.ts';
import { never, withCode } from '../runtime/testing/runtime-suite.ts';
import { type PullDeps, pullImage } from './pull.ts';
import { resolveEndpoint } from './registry-client/endpoint.ts';
import { nodePlatform } from './registry-client/platform.ts';
import { parseReference } from './registry-client/reference.ts';
import { Repository } from './registry-client/registry.ts';
import type { Fetch } from './registry-client/transport/http.ts';

test('pull: a layer is still rate limited (429) after the retries of its request → fails', async () => {
  const clients = {
    content: {
      info: async () => ({}),
      write: () => ({
        send: async () => {},
        end: () => {},
        responses: (async function* () {
          for (;;) yield { offset: 0 };
        })(),
      }),
    },
    leases: { create: async () => ({}), delete: async () => ({}) },
  };
  const deps = {
    connection: { clients, withLease: () => clients },
    clock: instantClock,
    random: seededRandom(1),
    platform: nodePlatform('x64'),
    transfers: new KeyedMutex(),
  } as unknown as PullDeps;
  const blob = { digest: `sha256:${'1'.repeat(64)}`, size: 1 };
  let blobRequests = 0;
  const fetch: Fetch = async ({ url }) => {
    const isBlob = url.includes('/blobs/');
    if (isBlob) blobRequests++;
    const body = (async function* () {
      yield Buffer.from(JSON.stringify({ config: blob, layers: [] }));
    })();
    return { status: isBlob ? 429 : 200, headers: {}, body, cancel: () => {} };
  };
  const reference = parseReference('reg.test/web');
  const endpoint = resolveEndpoint(reference.domain, []);
  const pulled = pullImage(deps, {
    reference,
    repository: new Repository(reference, undefined, endpoint, { fetch }),
    platform: undefined,
    signal: never,
    onProgress: () => {},
  });
  await assert.rejects(pulled, withCode('resource_exhausted'));
  assert.equal(blobRequests, 1);
});
