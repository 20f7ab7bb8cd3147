/**
 * Makes the same changes by netlink in one namespace and by `ip` and `nft` in another, and compares
 * what these programs then show. Needs root.
 */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { systemClock } from '#lib/clock';
import { type RunCommand, runCommand } from '#machine/network/command';
import { NetworkExecutor } from '#machine/network/executor';
import { createRelay, operations } from '#machine/network/netlink/relay';
import { planDns } from '#machine/network/resolver/render-dns';
import { balanceRules } from '#machine/network/sandbox/balancer';
import type { NetworkStep } from '#machine/network/types';
import { must, netnsDirectory, prefix, removeHosts } from './fake-hosts.ts';

const isRoot = process.getuid?.() === 0;
const options = { skip: isRoot ? false : 'needs root', timeout: 300_000 };
const [direct, reference] = [`${prefix}-a`, `${prefix}-b`] as const;

const executorOf = (run: RunCommand): NetworkExecutor =>
  new NetworkExecutor({ netnsDirectory }, { run });
const noProgram: RunCommand = async (program, _, input) => assert.fail(`${program} got ${input}`);
const byNetlink = executorOf(Object.assign(noProgram, { netlink: runCommand.netlink }));
const byPrograms = executorOf((...args) => runCommand(...args));

type Plan = (namespace: string) => NetworkStep[];

function ip(...lines: readonly string[]): Plan {
  return (namespace) => [
    { kind: 'ip', namespace, lines: lines.map((line) => line.replace('PEER', `${namespace}p`)) },
  ];
}

function nft(...lines: readonly string[]): Plan {
  return (namespace) => [{ kind: 'nft', namespace, text: `${lines.join('\n')}\n` }];
}

function veth(number: number): string[] {
  const peer = `peer name eth${number} mtu 1400 address 02:00:00:00:00:0${number} netns PEER`;
  return [
    `link add v-${number} mtu 1400 type veth ${peer}`,
    `link set v-${number} address 02:00:00:00:01:0${number}`,
  ];
}

/** Without what the kernel changes by itself a moment later. */
async function show(namespace: string): Promise<string> {
  const script = `ip -d address; ip -d route; ip -6 -d route; ip neighbour show nud permanent | sort
    ip -n ${namespace}p -d link; nft list ruleset; cat /proc/sys/net/ipv4/conf/*/route_localnet`;
  const text = await must('nsenter', [`--net=${netnsDirectory}/${namespace}`, 'sh', '-ec', script]);
  return text.replaceAll(namespace, '').replaceAll(/state \w+|NO-CARRIER,|linkdown /g, '');
}

async function compare(plan: Plan): Promise<string> {
  await byNetlink.submit('test', plan(direct));
  await byPrograms.submit('test', plan(reference));
  const [actual, expected] = await Promise.all([show(direct), show(reference)]);
  assert.equal(actual, expected);
  return actual;
}

before(async () => {
  if (!isRoot) return;
  const create: Plan = (name) => [
    { kind: 'ip', namespace: undefined, lines: [`netns add ${name}`, `netns add ${name}p`] },
  ];
  await byPrograms.submit('test', create(reference));
  await byNetlink.submit('test', create(direct));
});
after(() => (isRoot ? removeHosts() : undefined));

test('netlink: links, addresses, routes, neighbours → as by ip', options, async () => {
  const routes = [
    '10.0.0.2 dev v-1',
    'default via 10.0.0.2 dev v-1',
    '10.1.0.0/16 via 10.9.9.9 dev v-1 onlink src 10.0.0.1',
    'unreachable 10.2.0.0/16',
    'unreachable fd02::/64',
    'fd00::2/128 dev v-1',
    '::/0 via fe80::1 dev v-1 onlink',
  ];
  await compare(
    ip(
      ...[1, 2, 3, 4].flatMap(veth),
      'link set lo up',
      'link set v-1 up',
      'address replace 10.0.0.1/32 dev v-1',
      'address replace fd00::1/64 dev v-1 nodad',
      ...routes.map((route) => `route replace ${route}`),
      ...['10.0.0.2', 'fd00::2'].map(
        (to) => `neighbour replace ${to} dev v-1 lladdr 02:00:00:00:00:01 nud permanent`,
      ),
    ),
  );
  const deletions = routes.toReversed().map((route) => `route delete ${route}`);
  const left = await compare(
    ip('link delete v-2', 'link delete v-3', ...deletions, 'link delete v-4'),
  );
  assert.deepEqual(left.match(/v-\d(?=@)/g), ['v-1']);
});

test('netlink: DNS rules of a container, written twice → as by nft', options, async () => {
  const plan: Plan = (namespace) => planDns(namespace, 'lo');
  assert.match(await compare((name) => [...plan(name), ...plan(name)]), /masquerade/);
});

for (const [family, type, address] of [
  ['inet', 'ipv4_addr', '10.0.0.'],
  ['inet', 'ipv6_addr', 'fd00::'],
  ['ip', 'ipv4_addr', '10.0.0.'],
  ['ip6', 'ipv6_addr', 'fd00::'],
] as const) {
  test(`netlink: balancers and elements, ${family} with ${type} → as by nft`, options, async () => {
    const table = `${family} of_${type}`;
    const prepare = nft(
      `table ${table} {`,
      `map vips { type ${type} : verdict; }`,
      `map ports { type inet_service : ${type} . inet_service; }`,
      `set bound { type ${type} . inet_proto . inet_service; }`,
      '}',
    );
    await byPrograms.submit('test', [direct, reference].flatMap(prepare));
    const backends = Array.from({ length: 200 }, (_, index) => `${address}${index + 1}`);
    const port = family === 'inet' ? {} : { port: { protocol: 'sctp', targetOf: () => 8080 } };
    const rules = [true, false].flatMap((affinity) =>
      balanceRules({ key: 'web', backends, affinity, ...port }),
    );
    const listed = await compare(
      nft(
        `add chain ${table} web`,
        ...rules.map((rule) => `add rule ${table} web ${rule}`),
        `add element ${table} vips { ${address}1 : goto web }`,
        `add element ${table} ports { 80 : ${address}1 . 8080 }`,
        `add element ${table} bound { ${address}1 . udp . 53 }`,
      ),
    );
    for (const rule of rules) assert.ok(listed.includes(rule), rule);
    await compare(
      nft(
        `delete element ${table} vips { ${address}1 }`,
        `flush map ${table} ports`,
        `flush chain ${table} web`,
        `delete chain ${table} web`,
      ),
    );
  });
}

test(
  'netlink: kernel refuses a change → the program explains it, others go on',
  options,
  async () => {
    const executor = executorOf(runCommand);
    const submit = (owner: string, plan: Plan): Promise<void> =>
      executor.submit(owner, plan(direct));
    await Promise.all([
      submit('before', ip(...veth(5), ...veth(6))),
      assert.rejects(submit('faulty', ip('link set absent up')), /absent up.*Cannot find device/),
      submit('after', ip('link delete v-5', 'link delete absent')),
      assert.rejects(
        submit('rules', nft('table ip half', 'flush chain ip half c')),
        /No such file/,
      ),
    ]);
    const shown = await show(direct);
    assert.match(shown, /v-6@/);
    assert.doesNotMatch(shown, /v-5@|half/);
    const elsewhere = executor.submit('test', ip('link set lo up')(`${prefix}-absent`));
    await assert.rejects(elsewhere, /Cannot open network namespace/);
  },
);

test('relay: killed during a request → unavailable; the next one works', options, async () => {
  const relay = createRelay(systemClock);
  const askPid = async (): Promise<number> =>
    Number.parseInt((await relay([operations.read('/proc/self/stat')])).data.toString(), 10);
  const pid = await askPid();
  process.kill(pid, 'SIGKILL');
  await assert.rejects(askPid(), { code: 'unavailable', message: 'shoald-netlink has ended' });
  const next = await askPid();
  assert.ok(next > 0 && next !== pid);
});

test('relay: Perl is not installed → nothing is done, so programs run', options, async () => {
  const { PATH } = process.env;
  process.env.PATH = '/nowhere';
  const answer = createRelay(systemClock)([operations.read('/proc/self/stat')]);
  process.env.PATH = PATH;
  assert.equal((await answer).done, 0);
});
