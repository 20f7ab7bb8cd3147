/**
 * The node's probe must find firewalls that drop container traffic. Tested in a namespace with the
 * real programs: nft, and both kinds of iptables if installed. Needs root.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { after, afterEach, before, test } from 'node:test';
import { systemClock } from '#lib/clock';
import { nullLogger } from '#lib/log';
import type { RunCommand } from '#lib/process/command';
import { runCommand } from '#lib/process/command';
import { DockerFirewall } from '#machine/network/firewall/docker-firewall';
import { probeNetwork } from '#machine/network/probe/probe';
import { messagesOf } from '#model/reasons/lacks';
import { must, netnsDirectory, prefix, probeDepsIn } from './fake-hosts.ts';

const isRoot = process.getuid?.() === 0;
const options = { skip: isRoot ? false : 'needs root', timeout: 300_000 };
const netns = `${prefix}-wall`;

/** The reason to skip tests that need the program. */
function skipWithout(program: string): string | false {
  if (!isRoot) return 'needs root';
  return spawnSync(program, ['-V']).error === undefined ? false : `${program} is not installed`;
}
const legacyOptions = { ...options, skip: skipWithout('iptables-legacy') };
const compatOptions = { ...options, skip: skipWithout('iptables-nft') };

const inside: RunCommand = (program, args, input) =>
  runCommand('nsenter', [`--net=${netnsDirectory}/${netns}`, program, ...args], input);

async function mustInside(program: string, ...args: readonly string[]): Promise<string> {
  return must('nsenter', [`--net=${netnsDirectory}/${netns}`, program, ...args]);
}

/** The warnings of the node's probe about firewalls. */
async function findWarnings(run: RunCommand = inside): Promise<string[]> {
  const settings = { namespacePrefix: `${prefix}w-` };
  const { warnings } = await probeNetwork(settings, { ...probeDepsIn(netns), runCommand: run });
  return messagesOf(warnings).filter((text) => /up0|nftables rules/.test(text));
}

/** Like `findWarnings`, without the commands that the warnings suggest. */
async function shortWarnings(): Promise<string[]> {
  return (await findWarnings()).map((text) => text.replace(/(as (?:in|out)put): .*$/, '$1'));
}

before(() => (isRoot ? must('ip', ['netns', 'add', netns]) : undefined));
afterEach(async () => {
  if (!isRoot) return;
  await mustInside('nft', 'flush', 'ruleset');
});
after(async () => {
  if (isRoot) await must('ip', ['netns', 'delete', netns]);
});

const dropsBothWays = (chain: string): string =>
  `The firewall chain ${chain} drops what is forwarded from and to containers: ` +
  'accept the interface up0 there, as input and as output';

/** Runs the commands that the warnings suggest. */
async function runSuggestions(warnings: readonly string[]): Promise<void> {
  for (const warning of warnings) {
    const [, commands = ''] = /as (?:in|out)put: (.*)$/.exec(warning) ?? [];
    await mustInside('sh', '-ec', commands);
  }
}

test('firewall: several nftables chains → warnings name those that drop', options, async () => {
  assert.deepEqual(await findWarnings(), []);
  const add = (text: string): Promise<string> => mustInside('nft', text);
  await add(`table inet site { chain forward {
    type filter hook forward priority 0; policy drop; ct state established accept; }; }`);
  await add(`table ip6 last { chain end {
    type filter hook forward priority 5; tcp dport 25 drop
    counter log prefix "accept " reject with icmpv6 admin-prohibited
    }; }`);
  await add(`table bridge frames { chain forward {
    type filter hook forward priority 0; policy drop; }; }`);
  assert.deepEqual(await shortWarnings(), [
    dropsBothWays('inet site forward'),
    dropsBothWays('ip6 last end'),
  ]);
  await add('insert rule inet site forward iifname "up0" counter accept comment "containers"');
  await add('insert rule inet site forward oifname { "up0", "tun0" } accept');
  await add('insert rule ip6 last end iifname "up0" accept');
  assert.deepEqual(await shortWarnings(), [
    'The firewall chain ip6 last end drops what is forwarded to containers: ' +
      'accept the interface up0 there, as output',
  ]);
  await runSuggestions(await findWarnings());
  assert.deepEqual(await findWarnings(), []);
});

test('firewall: iptables-nft → warnings name the chain', compatOptions, async () => {
  await mustInside('iptables-nft', '-P', 'FORWARD', 'DROP');
  await mustInside('iptables-nft', '-N', 'DOCKER-USER');
  await mustInside('iptables-nft', '-A', 'FORWARD', '-j', 'DOCKER-USER');
  assert.deepEqual(await shortWarnings(), [dropsBothWays('ip filter FORWARD')]);
  const comment = ['-m', 'comment', '--comment', 'a } drop'];
  for (const side of ['-i', '-o']) {
    await mustInside('iptables-nft', '-A', 'DOCKER-USER', side, 'up0', ...comment, '-j', 'ACCEPT');
  }
  assert.deepEqual(await findWarnings(), []);
});

test('firewall: legacy iptables, invisible to nft → found', legacyOptions, async () => {
  for (const program of ['iptables-legacy', 'ip6tables-legacy']) {
    const iptables = (...args: readonly string[]): Promise<string> => mustInside(program, ...args);
    await iptables('-P', 'FORWARD', 'DROP');
    assert.ok(!(await mustInside('nft', 'list', 'ruleset')).includes('FORWARD'), 'nft is blind');
    assert.deepEqual(await shortWarnings(), [dropsBothWays(`${program} FORWARD`)]);
    await runSuggestions(await findWarnings());
    assert.deepEqual(await findWarnings(), []);
    await iptables('-F', 'FORWARD');
    await iptables('-P', 'FORWARD', 'ACCEPT');
    assert.deepEqual(await findWarnings(), []);
    await iptables('-A', 'FORWARD', '-j', 'REJECT');
    assert.deepEqual(await shortWarnings(), [dropsBothWays(`${program} FORWARD`)]);
    const unreadable = await findWarnings(async (name, args, input) =>
      name.includes('tables')
        ? { code: 127, stdout: '', stderr: 'absent' }
        : inside(name, args, input),
    );
    assert.match(
      unreadable.join(),
      /legacy ip_tables .*cannot be read.*interface up0 there: absent/,
    );
    await iptables('-N', 'USER');
    await iptables('-I', 'FORWARD', '-j', 'USER');
    for (const side of ['-i', '-o']) await iptables('-A', 'USER', side, 'up0', '-j', 'ACCEPT');
    assert.deepEqual(await findWarnings(), []);
  }
});

for (const [variant, own] of Object.entries({ nft: compatOptions, legacy: legacyOptions })) {
  test(`firewall: Docker's rules in iptables-${variant} → containers pass`, own, async () => {
    const programs = [`iptables-${variant}`, `ip6tables-${variant}`];
    const rules = '-F; -P FORWARD DROP; -N DOCKER-USER; -I FORWARD -j DOCKER-USER'.split('; ');
    for (const program of programs) {
      for (const rule of rules) await mustInside(program, ...rule.split(' '));
    }
    const changes: string[] = [];
    const firewall = new DockerFirewall({
      ...{ ...probeDepsIn(netns), clock: systemClock, log: nullLogger },
      hasChain: async (_, table) => variant === 'nft' && table === 'filter',
      runCommand: (program, args, input) => {
        if (input !== '') changes.push(program.replace('-restore', ''));
        return inside(program, args, input);
      },
    });
    assert.equal((await findWarnings()).length, 2);
    await firewall.update();
    await firewall.update();
    assert.deepEqual(changes, programs);
    assert.deepEqual(await findWarnings(), []);
  });
}
