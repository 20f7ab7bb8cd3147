import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { timestampOfMs } from '#model/base/time';
import {
  AcmeProgress,
  type HostCertificate,
  HostCertificateIssuer,
  NodeDescription,
} from '#proto/gen/swarm';
import { started } from './testing/site.ts';

test('route problems: certificates → listed if they fail or end soon, not while an order waits', async (t) => {
  const site = await started(t);
  const { ACME, SECRET } = HostCertificateIssuer;
  const waits = AcmeProgress.create({ unreachableAt: timestampOfMs(site.clock.now()) });
  const cases: readonly (readonly [number, Partial<HostCertificate>, string, RegExp])[] = [
    [80, { acme: AcmeProgress.create() }, '', /^$/],
    [80, { acme: waits, error: 'no answer' }, '', /^no answer$/],
    [80, { acme: { ...waits, failures: 1 }, error: 'refused' }, 'warning', /^refused$/],
    [13, { issuer: ACME }, '', /^$/],
    [13, { issuer: SECRET }, 'warning', /^the certificate expires at /],
    [-1, { issuer: SECRET }, 'critical', /expired at .*secret update tls/],
    [15, { issuer: SECRET }, '', /^$/],
  ];
  for (const [leftDays, init, severity, error] of cases) {
    await site.certify(leftDays, init);
    await site.serve(20);
    assert.deepEqual(site.list, severity === '' ? [] : [`${severity} certificate`]);
    assert.match(site.route.error, error);
  }
});

test('route problems: a proxy fails, or no node can serve → critical', async (t) => {
  const site = await started(t);
  site.proxyProblem = 'port 80 is taken';
  await site.serve(20);
  assert.deepEqual(site.list, ['critical proxy']);
  await site.store.update((tx) => {
    const description = NodeDescription.create({ hostname: 'n1' });
    tx.update('node', { ...must(tx.node.get('n1'), 'added'), description });
  });
  await site.serve(20);
  assert.match(site.problems.map(({ cause }) => cause).join(), /^no node serves routes[^,]*$/);
});

test('a node lags → route ls names it at once, and status once it stalls, also under a new leader', async (t) => {
  const site = await started(t);
  const listAfter = async (...stalls: readonly number[]): Promise<string[]> => {
    site.lags = stalls.map((ms) => ({ nodeId: 'n1', serviceIds: new Set(['web']), stalledMs: ms }));
    await site.serve(40);
    return site.list;
  };
  assert.deepEqual(await listAfter(500), []);
  assert.match(site.route.error, /n1 may still serve it without its newest protections/);
  assert.equal(site.route.laggingNodes[0]?.hostname, 'n1');
  assert.deepEqual(await listAfter(10_000), ['warning protection-lags']);
  await site.lead(t);
  assert.deepEqual(await listAfter(0), ['warning protection-lags']);
  assert.deepEqual(await listAfter(), []);
});
