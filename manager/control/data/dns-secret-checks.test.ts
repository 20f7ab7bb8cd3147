/** Refusals about the secret for DNS challenges, through the control API. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import {
  Annotations,
  CreateSecretRequest,
  SecretSpec,
  UpdateClusterRequest,
} from '#proto/gen/swarm';
import { addCluster, context, createFixture, type Fixture } from '../testing/fixture.ts';

const token = 'T'.repeat(40);
const knotKey = 'key:\n  - id: acme\n    algorithm: hmac-sha256\n    secret: c2VjcmV0\n';

function put({ control }: Fixture, name: string, data: string | Buffer): Promise<unknown> {
  const spec = SecretSpec.create({
    annotations: Annotations.create({ name }),
    data: Buffer.from(data),
  });
  return control.createSecret(CreateSecretRequest.create({ spec, replace: true }), context);
}

/** With `isChecked` false, it stores the settings as `swarm init` or an older leader does. */
async function set(
  { control, store }: Fixture,
  values: Record<string, string>,
  isChecked = true,
): Promise<unknown> {
  const cluster = await addCluster(store);
  const stored = must(cluster.spec, 'the cluster has a spec');
  const labels = { ...stored.annotations?.labels };
  for (const [name, value] of Object.entries(values)) labels[`shoal.acme.${name}`] = value;
  const spec = { ...stored, annotations: Annotations.create({ ...stored.annotations, labels }) };
  if (!isChecked) return store.update((tx) => tx.update('cluster', { ...cluster, spec }));
  const request = { clusterId: cluster.id, clusterVersion: cluster.meta?.version, spec };
  return control.updateCluster(UpdateClusterRequest.create(request), context);
}

test('DNS secret: its provider cannot read it → the update of the swarm is refused', async () => {
  const fixture = createFixture();
  await put(fixture, 'knot', knotKey);
  await put(fixture, 'global', 'a'.repeat(37));
  const cases: readonly (readonly [string, string, RegExp])[] = [
    ['rfc2136://ns1', 'knot', /secret knot cannot serve .* as tsig-keygen writes it/],
    ['https://hook.test', 'knot', /neither USER:PASSWORD nor a token/],
    ['cloudflare', 'global', /it has a Global API Key/],
    ['cloudflare', '', /needs --acme-dns-secret, a secret with an API token/],
  ];
  for (const [dns, secret, message] of cases) {
    const update = set(fixture, { dns, 'dns-secret': secret });
    await assert.rejects(update, { code: 'invalid_argument', message });
  }
  await set(fixture, { dns: 'https://hook.test', 'dns-secret': 'global' });
  await assert.rejects(set(fixture, { dns: 'Cloudflare' }), /Global API Key/);
});

test('DNS secret: new data → refused unless the provider reads it, in any encoding', async () => {
  const fixture = createFixture();
  await set(fixture, { dns: 'cloudflare', 'dns-secret': 'dns' }, false);
  await assert.rejects(put(fixture, 'dns', knotKey), /secret dns cannot serve/);
  const line = `CF_DNS_API_TOKEN=${token}\r\n`;
  const wide = (text: string): Buffer => Buffer.from(text, 'utf16le');
  const marked = `\uFEFF${line}`;
  for (const data of [token, marked, wide(line), wide(marked), wide(marked).swap16()]) {
    await put(fixture, 'dns', data);
  }
  await assert.rejects(put(fixture, 'dns', knotKey), { code: 'invalid_argument' });
  await put(fixture, 'other', knotKey);
});

test('DNS secret: an older manager has stored an unreadable one → other changes still pass', async () => {
  const fixture = createFixture();
  await put(fixture, 'knot', knotKey);
  await set(fixture, { dns: 'rfc2136://ns1', 'dns-secret': 'knot' }, false);
  await set(fixture, { email: 'ops@example.com' });
  await put(fixture, 'knot', knotKey);
  await assert.rejects(set(fixture, { dns: 'rfc2136://ns2' }), /secret knot cannot serve/);
});
