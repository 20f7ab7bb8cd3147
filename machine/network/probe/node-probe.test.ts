import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { attemptsMax, NodeProbe, patienceMs, repeatPeriodMs } from './node-probe.ts';
import { ProbedNode } from './testing/probed-node.ts';

const timeout = new ShoalError('unavailable', 'nft timed out: is the machine overloaded?');

function probeOf(t: TestContext, node: ProbedNode) {
  const clock = new FakeClock();
  const options = { execRoot: '/run', namespacePrefix: 't-' };
  const probe = new NodeProbe(options, { ...node, clock, log: nullLogger });
  t.after(() => probe.stop());
  return { probe, clock };
}

test('node probe: any one step times out or cannot start once → nothing is missing or left', async (t) => {
  const healthy = new ProbedNode();
  await probeOf(t, healthy).probe.start();
  for (const [unlucky, step] of healthy.steps.entries()) {
    const node = new ProbedNode();
    node.onStep = () => {
      if (node.steps.length === unlucky + 1) throw timeout;
    };
    const { warnings, hasIpv6, hasEgressHook, wireguard } = await probeOf(t, node).probe.start();
    const found = [warnings, hasIpv6, hasEgressHook, wireguard.kind];
    assert.deepEqual(found, [[], true, true, 'kernel'], step);
    assert.equal(node.kernel.namespaces.has('t-probe'), false, step);
  }
});

test('node probe: the kernel lacks memory for 3 s → IPv6 and WireGuard are in use', async (t) => {
  const node = new ProbedNode();
  node.refuse(/type wireguard|ip6/, new ShoalError('unavailable', 'Cannot allocate memory'));
  const { probe, clock } = probeOf(t, node);
  const starting = probe.start();
  await clock.advanceAsync(3_000);
  node.onStep = () => undefined;
  await clock.advanceAsync(patienceMs);
  const { warnings, hasIpv6, wireguard } = await starting;
  assert.deepEqual([warnings, hasIpv6, wireguard.kind], [[], true, 'kernel']);
});

test('node probe: checks keep timing out → said so, and repeated until they answer', async (t) => {
  const node = new ProbedNode();
  node.refuse(/type wireguard|masquerade/, timeout);
  const { probe, clock } = probeOf(t, node);
  const starting = probe.start();
  await clock.advanceAsync(2 * patienceMs);
  const { lacks, wireguard } = await starting;
  assert.ok(node.steps.filter((step) => step.includes('type wireguard')).length >= attemptsMax);
  assert.deepEqual([lacks, wireguard.kind], [[], 'none']);
  assert.match(
    probe.warnings.join('\n'),
    /^Checks .* timed out.*: nftables masquerading.*; WireGuard$/,
  );
  node.onStep = () => undefined;
  while (/timed out/.test(probe.warnings.join()) || probe.warnings.length === 0) {
    await clock.advanceAsync(repeatPeriodMs);
  }
  assert.match(probe.warnings.join('\n'), /^The check of WireGuard passed only after .*WireGuard$/);
});

test('node probe: the machine has booted again → the checks are repeated', async (t) => {
  const node = new ProbedNode();
  const counts: number[] = [];
  for (const boot of ['first', 'first', 'second']) {
    node.kernel.sysctls.set('kernel.random.boot_id', boot);
    await probeOf(t, node).probe.start();
    counts.push(node.steps.filter((step) => step.includes('vxlan')).length);
  }
  assert.deepEqual(counts, [1, 1, 2]);
});
