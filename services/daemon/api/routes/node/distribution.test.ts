import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Site, serviceOf } from '../../access/testing/site.ts';

test("distribution: an operator → the stored login and the helper of the operator's stacks only", async (t) => {
  const site = await Site.start();
  t.after(() => site.stop());
  const headers = { 'x-registry-auth': btoa('{"username":"me","password":"x"}') };
  const body = serviceOf('shop', 'web', { Image: 'r.test/web:1' });
  const created = await site.api.call('POST', '/services/create', { body, headers });
  const { ID } = created.value as { readonly ID: string };
  const used: unknown[] = [];
  site.api.backend.registries = {
    login: async () => '',
    resolve: async (_name, auth, _signal, _isOptional, stack) => {
      used.push([auth?.username, stack]);
      return { mediaType: 'index', digest: 'sha256:1', sizeBytes: 1, platforms: [] };
    },
  };
  for (const stack of ['shop', 'blog']) {
    const operator = await site.user(stack, 'operator', [stack]);
    await operator.ok(`GET /distribution/r.test/web:1/json?check=1&service=${ID}&stack=shop`);
  }
  assert.deepEqual(used, [
    ['me', 'shop'],
    [undefined, undefined],
  ]);
});
