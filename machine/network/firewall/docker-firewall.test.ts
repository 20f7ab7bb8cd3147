import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { nullLogger } from '#lib/log';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { ModelKernel } from '../kernel/testing/model-kernel.ts';
import { DockerFirewall, groupMs, pollMs } from './docker-firewall.ts';
import { planPassage } from './docker-rules.ts';
import { parseTable } from './iptables.ts';
import { planExemptions } from './oracle-rules.ts';

const engine = [
  '-P FORWARD DROP',
  '-N DOCKER-USER',
  '-N DOCKER-BRIDGE',
  '-A FORWARD -j DOCKER-USER',
  '-A DOCKER-BRIDGE -o docker0 -j DOCKER',
];
const passage = [
  '-A SHOAL-FORWARD -o up0 -j ACCEPT',
  '-A SHOAL-FORWARD -i up0 -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT',
  '-A SHOAL-FORWARD -o docker0 -j RETURN',
  '-A SHOAL-FORWARD -i up0 -j ACCEPT',
];
const jump = '-A FORWARD -j SHOAL-FORWARD';
const unjump = '-D FORWARD -j SHOAL-FORWARD';
const plan = (...lines: readonly string[]): string[] => planPassage(parseTable(lines.join('\n')));

describe("the passage through Docker's firewall", () => {
  test('an Engine → a chain at the end of FORWARD, once', () => {
    assert.deepEqual(plan(...engine), [':SHOAL-FORWARD - [0:0]', ...passage, jump]);
    assert.deepEqual(plan(...engine, ...passage, jump), []);
  });

  test('a later rule of the operator, or a second jump → the jump moves to the end', () => {
    const rule = '-A FORWARD -d 192.0.2.1/32 -j DROP';
    assert.deepEqual(plan(...engine, ...passage, jump, rule), [unjump, jump]);
    assert.deepEqual(plan(...engine, ...passage, jump, jump), [unjump, unjump, jump]);
  });

  test('a rule that rejects the rest → the jump is before it, but never before DOCKER-USER', () => {
    const reject = '-A FORWARD -j REJECT --reject-with icmp-host-prohibited';
    assert.deepEqual(plan(...engine, ...passage, reject), ['-I FORWARD 2 -j SHOAL-FORWARD']);
    assert.deepEqual(plan(...engine, ...passage, jump, reject), []);
    assert.deepEqual(plan(reject, ...engine, ...passage), [jump]);
  });

  test('no jump to DOCKER-USER → a passage only if other rules of Docker are in use', () => {
    assert.equal(plan('-N DOCKER-USER', '-A FORWARD -j DOCKER-FORWARD').at(-1), jump);
    assert.deepEqual(plan('-P FORWARD DROP', '-N DOCKER-USER'), []);
  });
});

const oracle = ['-N InstanceServices', '-A InstanceServices -d 169.254.0.0/16 -p udp -j REJECT'];

test("Oracle's chain → exemptions at its head, once, and again if a rejection comes first", () => {
  const planFor = (...lines: string[]): string[] => planExemptions(parseTable(lines.join('\n')));
  const inserted = planFor(...oracle);
  assert.deepEqual(inserted, [
    '-I InstanceServices -o shoal-wg -m comment --comment Shoal -j RETURN',
    '-I InstanceServices -d 169.254.200.2/32 -m comment --comment Shoal -j RETURN',
  ]);
  const listed = inserted.map((line) => line.replace('-I', '-A'));
  assert.deepEqual(planFor(...listed, ...oracle), []);
  assert.deepEqual(planFor(...oracle, ...listed), inserted);
  assert.deepEqual(planFor(...engine), []);
  const dropping = oracle.map((line) => line.replace('REJECT', 'DROP'));
  assert.deepEqual(planFor(...dropping, ...listed), inserted);
  const ofOracleLinux = (line: string): string => line.replace(' Instance', ' BareMetalInstance');
  assert.deepEqual(planFor(...oracle.map(ofOracleLinux)), inserted.map(ofOracleLinux));
});

function machine() {
  const clock = new FakeClock();
  const kernel = new ModelKernel();
  const state = { variant: '', filter: engine, nat: [] as string[], fails: false, changes: 0 };
  const commands: string[] = [];
  const firewall = new DockerFirewall({
    ...{ clock, kernel, log: nullLogger },
    hasChain: async (family, table, chain) =>
      state.variant === 'nft' &&
      `${family} ${table}` === 'ip filter' &&
      state.filter.includes(`-N ${chain}`),
    readProcNet: async (name) =>
      state.variant === 'legacy' && name === 'ip_tables_names' ? 'nat\nfilter\n' : undefined,
    runCommand: async (program, args) => {
      commands.push(program);
      const stdout = (args.includes('nat') ? state.nat : state.filter).join('\n');
      return { code: state.fails ? 4 : 0, stdout, stderr: '' };
    },
  });
  firewall.start(() => state.changes++);
  const after = async (ms: number): Promise<string[]> => {
    await settle();
    await clock.advanceAsync(ms);
    await settle();
    return commands.splice(0);
  };
  return { firewall, state, kernel, after };
}

const ruleAdded = { kind: 'tablePart', family: 2, table: 'filter', isDeleted: false } as const;

describe("Docker's firewall", () => {
  test('no Engine → no program runs, whatever changes', async () => {
    const { firewall, after } = machine();
    firewall.notice(ruleAdded);
    firewall.notice({ kind: 'changed' });
    assert.deepEqual(await after(10 * pollMs), []);
    assert.equal(firewall.isPresent, false);
  });

  test('an Engine starts later → its rules cause ours; a failure is tried again', async () => {
    const { firewall, state, after } = machine();
    await after(0);
    Object.assign(state, { variant: 'nft', fails: true });
    firewall.notice(ruleAdded);
    firewall.notice(ruleAdded);
    assert.deepEqual(await after(groupMs), ['iptables-nft']);
    state.fails = false;
    assert.deepEqual(await after(pollMs), ['iptables-nft', 'iptables-nft-restore']);
    assert.deepEqual([firewall.isPresent, state.changes], [true, 1]);
    assert.deepEqual(await after(10 * pollMs), []);
  });

  test('legacy tables, whose chain comes after the bridge → found, and polled until the stop', async () => {
    const { firewall, state, after } = machine();
    await after(0);
    Object.assign(state, { variant: 'legacy', filter: [] });
    firewall.notice({ kind: 'changed' });
    assert.deepEqual(await after(groupMs), ['iptables-legacy']);
    state.filter = engine;
    assert.deepEqual(await after(pollMs), ['iptables-legacy', 'iptables-legacy-restore']);
    assert.equal((await after(pollMs))[0], 'iptables-legacy');
    await firewall.stop();
    assert.deepEqual(await after(10 * pollMs), []);
  });

  test("Oracle's rules are loaded → ours follow, and no Engine is assumed", async () => {
    const { firewall, state, after } = machine();
    await after(0);
    Object.assign(state, { variant: 'nft', filter: oracle });
    firewall.notice(ruleAdded);
    assert.deepEqual(await after(groupMs), ['iptables-nft', 'iptables-nft-restore']);
    assert.equal(firewall.isPresent, false);
  });

  test("Oracle's rules in the legacy tables → polled, so that ours return after a reload", async () => {
    const { firewall, state, after } = machine();
    await after(0);
    Object.assign(state, { variant: 'legacy', filter: oracle });
    firewall.notice({ kind: 'changed' });
    for (const ms of [groupMs, pollMs, pollMs, pollMs])
      assert.deepEqual(await after(ms), ['iptables-legacy', 'iptables-legacy-restore']);
  });

  test("a UDP port returns to Docker's mesh → its flows are deleted, once", async () => {
    const { firewall, state, kernel } = machine();
    Object.assign(state, { variant: 'nft', filter: [...engine, '-N DOCKER-INGRESS'] });
    state.nat = ['tcp -m tcp --dport 80', 'udp -m udp --dport 53'].map(
      (port) => `-A DOCKER-INGRESS -p ${port} -j DNAT --to-destination 172.18.0.2:53`,
    );
    await firewall.update();
    await firewall.update();
    assert.equal(kernel.applied.length, 1);
    assert.match(kernel.applied.join(), /forget udp ports 53$/);
  });
});
