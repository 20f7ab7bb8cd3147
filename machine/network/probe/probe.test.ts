import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { messagesOf } from '#model/reasons/lacks';
import { type ProbeReport, probeNetwork } from './probe.ts';
import { ProbedNode } from './testing/probed-node.ts';

function probe(node: ProbedNode, passed?: Set<string>): Promise<ProbeReport> {
  return probeNetwork({ namespacePrefix: 't-' }, node, passed);
}

test('probe: everything works → no warnings, and no namespace is left', async () => {
  const node = new ProbedNode();
  const { warnings, hasMacvlan, hasIpv6, hasConntrack } = await probe(node);
  assert.deepEqual([warnings, hasMacvlan, hasIpv6, hasConntrack], [[], true, true, true]);
  assert.deepEqual(await node.kernel.listNamespaces(''), new Set());
});

test('probe: no macvlan → a warning with the reason; other features are unaffected', async () => {
  const node = new ProbedNode();
  const details = { reason: 'Unknown device type' };
  node.refuse(/type macvlan/, new ShoalError('internal', '"link add": no', { details }));
  const report = await probe(node);
  assert.deepEqual(messagesOf(report.warnings), [
    'Without macvlan links (module macvlan), tasks of macvlan networks do not come to this node: ' +
      'Unknown device type',
  ]);
  assert.deepEqual([report.hasMacvlan, report.hasIpv6], [false, true]);
});

test('probe: tracked connections → missing if the kernel refuses, unknown if it is busy', async () => {
  for (const [code, expected] of [
    ['internal', [false, 1, 0]],
    ['unavailable', [true, 0, 1]],
  ] as const) {
    const node = new ProbedNode();
    node.refuse(/tracked connections/, new ShoalError(code, 'no'));
    const { hasConntrack, lacks, unanswered } = await probe(node);
    assert.deepEqual([hasConntrack, lacks.length, unanswered.length], expected);
  }
});

test('probe: SCTP is not loaded → missing unless its module is installed', async () => {
  const node = Object.assign(new ProbedNode(), { readProcNet: async () => 'TCP 1\n' });
  assert.match(messagesOf((await probe(node)).lacks).join(), /^Without SCTP .*: no such module$/);
  node.files.place('/lib/modules/model/modules.dep', 'kernel/net/sctp/sctp.ko.xz:\n');
  assert.deepEqual((await probe(node)).lacks, []);
});

test('probe: no namespace can be created → one warning', async () => {
  const node = new ProbedNode();
  node.refuse(/netns add/);
  assert.deepEqual(messagesOf((await probe(node)).warnings), [
    'Network namespaces cannot be created, so no container starts: no',
  ]);
});

test('probe: second start → repeats only failed probes and what can change', async () => {
  const passed = new Set<string>();
  const start = async (isMissing: boolean): Promise<string[]> => {
    const node = new ProbedNode();
    if (isMissing) node.refuse(/type macvlan/);
    assert.equal((await probe(node, passed)).hasMacvlan, !isMissing);
    return node.steps.sort();
  };
  const always = [
    'wg --version',
    'nft -s -t list ruleset',
    '/proc/net/ip_tables_names',
    '/proc/net/ip6_tables_names',
  ];
  const again = [
    ...['delete', 'add', 'delete'].map((verb) => `netns ${verb} t-probe`),
    'link add m0 type veth peer name m1',
    'link add link m0 name m2 type macvlan mode bridge',
  ];
  await start(true);
  assert.deepEqual(await start(true), [...always, ...again].sort());
  await start(false);
  assert.deepEqual(await start(false), always.sort(), 'no namespace is created');
});

test('probe: an earlier one was killed → its leftovers cause no false warnings', async () => {
  const node = new ProbedNode();
  await node.kernel.apply(undefined, [{ kind: 'add-namespace', name: 't-probe' }]);
  for (const name of ['v0', 'm0', 'w0']) node.kernel.namespace('t-probe').addLink({ name });
  const { warnings, hasMacvlan, wireguard } = await probe(node);
  assert.deepEqual([warnings, hasMacvlan, wireguard.kind], [[], true, 'kernel']);
});
