import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CommandResult, RunCommand } from '../command.ts';
import { probeNetwork } from './probe.ts';

const done: CommandResult = { code: 0, stdout: '', stderr: '' };

/** Probes a machine on which only the commands fail that `fails` names. */
function probe(fails: (input: string) => boolean) {
  return probeNetwork({ namespacePrefix: 'test-', netnsDirectory: '/ns' }, async (_, __, input) =>
    fails(input) ? { code: 1, stdout: '', stderr: 'Error: Unknown device type.\n' } : done,
  );
}

test('probe: everything works → no warnings', async () => {
  const report = await probe(() => false);
  assert.deepEqual([report.warnings, report.hasMacvlan, report.hasIpv6], [[], true, true]);
});

test('probe: no macvlan → a warning; other features are unaffected', async () => {
  const report = await probe((input) => input.includes('type macvlan'));
  assert.deepEqual(report.warnings, [
    'Without macvlan links (module macvlan), tasks of macvlan networks do not come to this node: ' +
      'Error: Unknown device type.',
  ]);
  assert.deepEqual([report.hasMacvlan, report.hasIpv6], [false, true]);
});

test('probe: second start → repeats only failed probes and what can change', async () => {
  const passed = new Set<string>();
  const memory = {
    hasPassed: (probe: string) => passed.has(probe),
    passed: (probe: string) => void passed.add(probe),
  };
  const runs: string[][] = [];
  const start = async (isMissing: boolean): Promise<boolean> => {
    const commands: string[] = [];
    runs.push(commands);
    const run: RunCommand = async (program, args, input) => {
      commands.push([program, ...args, input.trim().split('\n')[0]].join(' '));
      return isMissing && input.includes('type macvlan') ? { ...done, code: 1 } : done;
    };
    const report = await probeNetwork(
      { namespacePrefix: 't-', netnsDirectory: '/ns' },
      run,
      memory,
    );
    return report.hasMacvlan;
  };
  assert.deepEqual(
    [await start(true), await start(true), await start(false)],
    [false, false, true],
  );
  await start(false);
  const always = [
    'grep -qx 0 /proc/sys/net/ipv6/conf/default/disable_ipv6 ',
    'nft -s -t list ruleset ',
    'cat /proc/net/ip_tables_names ',
    'cat /proc/net/ip6_tables_names ',
  ];
  const again = [
    'ip -batch - netns add t-probe',
    'nsenter --net=/ns/t-probe ip -batch - link add m0 type veth peer name m1',
    'ip netns delete t-probe ',
  ];
  assert.deepEqual(runs[1]?.sort(), [...always, ...again].sort());
  assert.deepEqual(runs[3]?.sort(), [...always].sort(), 'no namespace is created');
});

test('probe: an earlier one was killed → its leftovers cause no false warnings', async () => {
  const exists: CommandResult = { code: 1, stdout: '', stderr: 'RTNETLINK answers: File exists\n' };
  const names = new Set(['test-probe']);
  const links = new Set(['v0', 'm0', 'w0']);
  const run: RunCommand = async (program, args, input) => {
    const words = [...args, ...input.split(/\s+/)];
    const name = words.includes('test-probe') ? 'test-probe' : '';
    if (program === 'ip' && words.includes('delete')) {
      names.delete(name);
      links.clear();
    } else if (words.includes('netns')) {
      if (names.has(name)) return exists;
      names.add(name);
    } else if (words.includes('add') && words.some((word) => links.has(word))) return exists;
    return done;
  };
  const report = await probeNetwork({ namespacePrefix: 'test-', netnsDirectory: '/ns' }, run);
  assert.deepEqual([report.warnings, report.hasMacvlan], [[], true]);
  assert.equal(report.wireguard.kind, 'kernel');
  assert.equal(names.size, 0);
});
