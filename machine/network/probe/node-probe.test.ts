import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { messagesOf } from '#model/reasons/lacks';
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
    messagesOf(probe.warnings).join('\n'),
    /^Checks .* timed out.*: nftables masquerading.*; WireGuard$/,
  );
  node.onStep = () => undefined;
  await clock.advanceAsync(2 * repeatPeriodMs);
  assert.deepEqual([probe.warnings, probe.improved?.wireguard.kind], [[], 'kernel']);
});

test('node probe: a firewall stops dropping packets → the warning and the repeats end', async (t) => {
  const node = new ProbedNode();
  node.ruleset =
    'table ip filter {\n\tchain FORWARD {\n\t\ttype filter hook forward priority filter; policy drop;\n\t}\n}\n';
  const { probe, clock } = probeOf(t, node);
  await probe.start();
  await clock.advanceAsync(2 * repeatPeriodMs);
  assert.equal(probe.warnings[0]?.code, 'firewall-drops');
  node.ruleset = '';
  await clock.advanceAsync(2 * repeatPeriodMs);
  assert.deepEqual(probe.warnings, []);
  const { length } = node.steps;
  await clock.advanceAsync(2 * repeatPeriodMs);
  assert.equal(node.steps.length, length);
});

test('node probe: two checks answer in turn → each feature is gained once and kept', async (t) => {
  const node = new ProbedNode();
  node.refuse(/ip6|^wg /, timeout);
  const first = probeOf(t, node);
  const starting = first.probe.start();
  await first.clock.advanceAsync(2 * patienceMs);
  let known = await starting;
  await first.probe.stop();
  const gains: unknown[] = [];
  for (const failing of [/ip6/, /^wg /, /ip6/, /^wg /]) {
    node.refuse(failing, timeout);
    const { probe, clock } = probeOf(t, node);
    assert.equal(await probe.start(known), known);
    await clock.advanceAsync(2 * repeatPeriodMs);
    await probe.stop();
    known = probe.improved ?? known;
    gains.push(probe.improved && [known.wireguard.kind, known.hasIpv6]);
  }
  assert.deepEqual(gains, [['kernel', false], ['kernel', true], undefined, undefined]);
});

test('node probe: the kernel lacks IPv6 and WireGuard → no wait, and no further attempt', async (t) => {
  const node = new ProbedNode();
  node.refuse(/wireguard|table ip6/);
  const { probe, clock } = probeOf(t, node);
  const { hasIpv6, wireguard } = await probe.start();
  const steps = node.steps.length;
  await clock.advanceAsync(2 * repeatPeriodMs);
  assert.deepEqual([hasIpv6, wireguard.kind], [false, 'none']);
  assert.deepEqual([node.steps.length, probe.improved], [steps, undefined]);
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
