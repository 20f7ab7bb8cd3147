/**
 * The contract of `Kernel`. The same operations run by netlink, by `ip` and `nft`, and in the model
 * of the unit tests. What the programs then show, and what `read` reports, must be equal. Needs root.
 */
import assert from 'node:assert/strict';
import { mkdtemp, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { after, before, test } from 'node:test';
import { tryLock } from '#lib/linux/files';
import { killedCode, runCommand } from '#lib/process/command';
import type { Kernel } from '#machine/network/kernel/kernel';
import { localTable, type Route, type Rule } from '#machine/network/kernel/objects';
import { openKernel } from '#machine/network/kernel/open';
import { loopbackUp, type Operation } from '#machine/network/kernel/operations';
import { commandKernel } from '#machine/network/kernel/testing/command-kernel';
import { ModelKernel } from '#machine/network/kernel/testing/model-kernel';
import type { KernelEvent } from '#machine/network/kernel/watch';
import { planDns } from '#machine/network/resolver/render-dns';
import { type Balanced, balanceTarget } from '#machine/network/sandbox/balancer';
import { difference } from '#machine/network/sandbox/difference';
import {
  describeChange,
  type NftMap,
  type NftTable,
  parseTable,
  planTables,
  type Target,
} from '#machine/network/sandbox/nft-table';
import { observeSandbox } from '#machine/network/sandbox/observe';
import { createTableRelease } from '#proto/gen/shoal';
import { waitFor } from '../support/wait.ts';
import { must, netnsDirectory, prefix, realKernel, removeHosts } from './fake-hosts.ts';

/** Chains with and without affinity, and each of them with the least and the greatest canary. */
function targetsOf(balanced: Omit<Balanced, 'affinity'>): [string, Target][] {
  const sides = { canaries: new Set(balanced.backends.slice(0, 3)), serviceId: 's', nodeId: 'n' };
  return [true, false].flatMap((affinity): [string, Target][] => [
    [`svc_${affinity}`, balanceTarget({ ...balanced, affinity })],
    ...[1, 99].map((canaryPercent): [string, Target] => {
      const split = { ...sides, release: createTableRelease({ canaryPercent }) };
      return [`svc_${affinity}_${canaryPercent}`, balanceTarget({ ...balanced, affinity, split })];
    }),
  ]);
}

const isRoot = process.getuid?.() === 0;
const options = { skip: isRoot ? false : 'needs root', timeout: 300_000 };
const [direct, reference] = [`${prefix}-a`, `${prefix}-b`] as const;
const model = new ModelKernel();
const kernels = [
  [realKernel, direct],
  [commandKernel(runCommand, netnsDirectory), reference],
  [model, direct],
] as const;

/** Without what the kernel chooses at random or changes by itself a moment later. */
async function show(namespace: string): Promise<string> {
  const script = `ip -d address; ip -d route show table all | grep -v 'fe80::.*kernel\\|ff00::/8'
    ip neighbour show nud permanent | sort; ip -d rule; ip -6 -d rule; bridge fdb | grep dst || true
    ip -n ${namespace}p -d link; nft list ruleset; cat /proc/sys/net/ipv4/conf/*/route_localnet`;
  const text = await must('nsenter', [`--net=${netnsDirectory}/${namespace}`, 'sh', '-ec', script]);
  const unstable = /state \w+|NO-CARRIER,|linkdown |\w+_timer +[\d.]+/g;
  return text.replaceAll(namespace, '').replaceAll(unstable, '');
}

/** `plan` gets the name of a second namespace. Resolves to what the programs show. */
async function compare(plan: (other: string) => readonly Operation[]): Promise<string> {
  for (const [kernel, namespace] of kernels) await kernel.apply(namespace, plan(`${namespace}p`));
  const [actual, expected] = await Promise.all([show(direct), show(reference)]);
  assert.equal(actual, expected);
  for (const namespace of [direct, `${direct}p`]) {
    for (const rules of ['marks', 'sources'] as const) {
      const ownership = {
        ownsDevice: (name: string) => /^(v-|eth)/.test(name),
        ownsLoopback: true,
        rules,
      };
      const [real, modelled] = await Promise.all(
        [realKernel, model].map((kernel) => observeSandbox(kernel, namespace, ownership)),
      );
      assert.ok(real !== undefined && modelled !== undefined);
      // `difference` wants every link up, so those that are down in the model must be reported.
      const down = [...modelled.links].flatMap(([name, { isUp }]) =>
        isUp ? [] : `link ${name} is down`,
      );
      assert.deepEqual(difference(real, modelled, namespace).descriptions, down);
    }
  }
  return actual;
}

const hardware = (number: number): string => `02:00:00:00:00:${`${number}`.padStart(2, '0')}`;
const up = (name: string): Operation => ({ kind: 'set-link', name, isUp: true });
const deleteLink = (name: string): Operation => ({ kind: 'delete-link', name });

function veth(number: number, namespace: string): Operation {
  const peer = { name: `eth${number}`, mtu: 1400, hardware: hardware(50 + number), namespace };
  const own = { name: `v-${number}`, mtu: 1400, hardware: hardware(number) };
  return { kind: 'add-link', ...own, type: { kind: 'veth', peer } };
}

before(async () => {
  for (const [kernel, name] of isRoot ? kernels : []) {
    await kernel.apply(
      undefined,
      [name, `${name}p`].map((each) => ({ kind: 'add-namespace', name: each })),
    );
  }
});
after(() => (isRoot ? removeHosts() : undefined));

test('kernel: links, addresses, routes, neighbours, rules → as by ip', options, async () => {
  const device = 'v-1';
  const routes: Route[] = [
    { destination: '10.0.0.2', device },
    { destination: 'default', via: '10.0.0.2', device },
    { destination: '10.1.0.0/16', via: '10.9.9.9', device, isOnlink: true, source: '10.0.0.1' },
    { destination: 'default', via: '10.0.0.2', device, table: 70_000 },
    { destination: '224.0.0.0/4', device, metric: 2 ** 30 },
    { destination: '10.2.0.0/16', type: 'unreachable' },
    { destination: 'fd02::/64', type: 'unreachable' },
    { destination: 'fd00::2', device },
    { destination: '::/0', via: 'fe80::1', device, isOnlink: true },
    { destination: '::1', type: 'local', device, table: localTable },
    { destination: 'ff80::/9', type: 'multicast', device, table: localTable, metric: 7 },
  ];
  const rules: Rule[] = [
    { family: 4, mark: 0x100_0000, mask: 0xff00_0000, table: 70_000 },
    { family: 6, mark: 0x100_0001, table: 100 },
    { family: 4, source: '10.0.0.1', table: 7600, priority: 7600 },
    { family: 6, source: 'fd00::1', table: 7600, priority: 7600 },
  ];
  const address = { device, address: '10.5.0.1/16' };
  await compare((other) => [
    ...[1, 2, 3, 4].map((number) => veth(number, other)),
    loopbackUp,
    { kind: 'set-link', name: device, mtu: 1300, hardware: hardware(9), group: 7, isUp: true },
    { kind: 'replace-address', device, address: '10.0.0.1/32', hasBroadcast: true },
    { kind: 'replace-address', device, address: 'fd00::1/64' },
    { kind: 'replace-address', ...address, hasBroadcast: true, isLinkLocal: true },
    ...routes.map((route): Operation => ({ kind: 'replace-route', ...route })),
    ...rules.map((rule): Operation => ({ kind: 'add-rule', ...rule })),
    ...['10.0.0.2', 'fd00::2'].map(
      (to): Operation => ({
        kind: 'replace-neighbour',
        device,
        address: to,
        hardware: hardware(1),
      }),
    ),
  ]);
  const left = await compare(() => [
    ...['v-2', 'v-3'].map(deleteLink),
    ...routes.toReversed().map((route): Operation => ({ kind: 'delete-route', ...route })),
    ...rules.map((rule): Operation => ({ kind: 'delete-rule', ...rule })),
    { kind: 'delete-address', ...address },
    deleteLink('v-4'),
  ]);
  assert.deepEqual(left.match(/v-\d(?=@)/g), ['v-1']);
});

test('kernel: tunnels, bridges and macvlan links → as by ip and bridge', options, async () => {
  const tunnel = (name: string, vni: number, local: string): Operation => {
    const type = { kind: 'vxlan', vni, port: 4789, local } as const;
    return { kind: 'add-link', name, mtu: 1350, hardware: hardware(vni), type };
  };
  const entry = (device: string, address: string) => ({ device, address, hardware: hardware(30) });
  const macvlan = (name: string, number: number, namespace?: string): Operation => {
    const type = { kind: 'macvlan', parent: 'v-1', mode: 'private' } as const;
    return { kind: 'add-link', name, namespace, mtu: 1280, hardware: hardware(number), type };
  };
  await compare((other) => [
    tunnel('v-x4', 20, '10.0.0.1'),
    tunnel('v-x6', 21, 'fd00::1'),
    { kind: 'replace-tunnel-entry', ...entry('v-x4', '10.0.0.7') },
    { kind: 'replace-tunnel-entry', ...entry('v-x4', '10.0.0.8') },
    { kind: 'replace-tunnel-entry', ...entry('v-x6', 'fd00::8'), hardware: hardware(31) },
    { kind: 'add-link', name: 'v-br', mtu: 1400, hardware: hardware(22), type: { kind: 'bridge' } },
    veth(7, other),
    { kind: 'set-link', name: 'v-7', master: 'v-br' },
    { kind: 'set-link', name: 'v-7', isIsolated: true },
    macvlan('eth8', 23, other),
    macvlan('v-m', 24),
    { kind: 'set-link', name: 'v-m', macvlanMode: 'bridge' },
  ]);
  const shown = await compare(() => [
    { kind: 'delete-tunnel-entry', ...entry('v-x4', '10.0.0.8') },
  ]);
  assert.deepEqual(shown.match(/dst \S+/g), ['dst fd00::8']);
});

test('kernel: DNS rules of a container, written twice → as by nft', options, async () => {
  const operations = planDns('', 'lo').flatMap((step) => step.operations);
  assert.match(await compare(() => [...operations, ...operations]), /masquerade/);
});

test('kernel: a redirect of refused connections, written twice → as by nft', options, async () => {
  const redirect = (...addresses: string[]): Operation => {
    const rule = { table: { family: 'ip', name: 'hostname' }, addresses, target: '10.0.1.5' };
    return { kind: 'change-tables', changes: [{ kind: 'redirect-refused', ...rule }] };
  };
  const shown = await compare(() => [redirect('10.9.9.9'), redirect('10.240.0.2', '10.0.2.5')]);
  assert.equal(shown.match(/dnat to 10\.0\.1\.5/g)?.length, 2);
});

for (const [family, type, address] of [
  ['inet', 'ipv4_addr', '10.0.0.'],
  ['inet', 'ipv6_addr', 'fd00::'],
  ['ip', 'ipv4_addr', '10.0.0.'],
  ['ip6', 'ipv6_addr', 'fd00::'],
] as const) {
  test(`kernel: balancers and elements, ${family} with ${type} → as by nft`, options, async () => {
    const backends = Array.from({ length: 200 }, (_, index) => `${address}${index + 1}`);
    const port = family === 'inet' ? {} : { port: { protocol: 'sctp', targetOf: () => 8080 } };
    const contents = [
      ['vips', `${type} : verdict`, `${address}1`, 'goto svc_true'],
      ['ports', `inet_service : ${type} . inet_service`, '80', `${address}1 . 8080`],
      ['bound', `${type} . inet_proto . inet_service`, `${address}1 . udp . 53`, ''],
      ['marks', 'ether_addr : mark', hardware(1), '0x01000002'],
      ['nodes', 'mark : ether_addr', '0x01000002', hardware(1)],
    ] as const;
    const tableOf = (isFull: boolean): NftTable => ({
      family,
      name: `of_${type}`,
      hooks: new Map(),
      maps: new Map(
        contents.map(([name, types, key, value]): [string, NftMap] => [
          name,
          {
            kind: value ? 'map' : 'set',
            type: types,
            elements: new Map(isFull ? [[key, value]] : []),
          },
        ]),
      ),
      targets: new Map(isFull ? targetsOf({ key: 'web', backends, ...port }) : []),
    });
    let old: NftTable | undefined;
    for (const table of [false, true, false].map(tableOf)) {
      await compare(() => planTables([old], [table]));
      for (const kernel of [realKernel, model]) {
        const text = await kernel.listTable(direct, table);
        assert.deepEqual(describeChange(parseTable(text), table), []);
      }
      const inModel = model.namespace(direct);
      const { backends: wanted = [] } = table.targets.get('svc_true')?.balancer ?? {};
      for (const [set, { elements }] of table.maps) {
        assert.equal(inModel.elements(set).length, elements.size);
        for (const [key] of [...elements].filter(([, value]) => value.startsWith('goto ')))
          assert.deepEqual(
            inModel.backends(key),
            wanted.map(({ address, port }) => [address, port].filter(Boolean).join(' . ')),
          );
      }
      old = table;
    }
  });
}

for (const [title, kernel] of Object.entries<Kernel>({ kernel: realKernel, model })) {
  test(
    `${title}: a change is refused → the error names it, and others go on`,
    options,
    async () => {
      const apply = (...operations: readonly Operation[]) => kernel.apply(direct, operations);
      const table = { family: 'ip', name: 'of_ipv4_addr' };
      await apply(veth(5, `${direct}p`), veth(6, `${direct}p`));
      await Promise.all([
        assert.rejects(apply(up('absent')), { code: 'internal', message: /link set absent up/ }),
        assert.rejects(apply(veth(6, `${direct}p`)), /link add v-6.*exists/),
        apply(deleteLink('v-5'), deleteLink('absent'), {
          kind: 'delete-route',
          destination: '10.8.0.0/16',
        }),
        assert.rejects(
          apply({
            kind: 'change-tables',
            changes: [
              { kind: 'delete-table', table },
              { kind: 'delete-chain', table, chain: 'absent' },
            ],
          }),
          /delete chain ip of_ipv4_addr absent/,
        ),
      ]);
      const names = (await kernel.read(`${direct}p`))?.links.map(({ name }) => name) ?? [];
      assert.deepEqual([names.includes('eth5'), names.includes('eth6')], [false, true]);
      assert.notEqual(await kernel.listTable(direct, table), '');
      await assert.rejects(kernel.apply(`${prefix}-absent`, [loopbackUp]), { code: 'internal' });
      assert.equal(await kernel.read(`${prefix}-absent`), undefined);
    },
  );

  test(`${title}: what exists is listed; what does not → nothing`, options, async () => {
    const absent = `${prefix}-absent`;
    assert.deepEqual(await kernel.listNamespaces(direct), new Set([direct, `${direct}p`]));
    assert.notEqual(await kernel.namespaceId(direct), await kernel.namespaceId(`${direct}p`));
    assert.equal(await kernel.namespaceId(absent), undefined);
    for (const namespace of [direct, absent])
      assert.equal(await kernel.listTable(namespace, { family: 'ip', name: 'absent' }), '');
    assert.equal(await kernel.readSysctl(direct, 'net.ipv6.conf.default.disable_ipv6'), '0');
    assert.equal(await kernel.readSysctl(direct, 'net.absent'), undefined);
    await kernel.apply(direct, [{ kind: 'check-flows' }]);
  });
}

test('kernel: objects are deleted → the model reports what a watch does', options, async (t) => {
  const name = `${prefix}-watched`;
  const [device, table] = ['v-1', { family: 'ip', name: 'watched' }];
  const address = { device, address: '10.0.0.1/32' };
  const route = { destination: '10.0.0.2', device };
  const eventsOf = async (kernel: Kernel): Promise<string[]> => {
    await kernel.apply(undefined, [{ kind: 'add-namespace', name }]);
    t.after(() => kernel.apply(undefined, [{ kind: 'delete-namespace', name }]));
    await kernel.apply(name, [
      ...[veth(1, name), up(device), up('eth1')],
      { kind: 'replace-address', ...address },
      { kind: 'replace-route', ...route },
      { kind: 'write-tables', text: 'table ip watched {\n  set s { type ipv4_addr; }\n}\n' },
    ]);
    const events: KernelEvent[] = [];
    t.after(kernel.watch(name, (event) => events.push(event)));
    const count = (kind: string): number => events.filter((event) => event.kind === kind).length;
    await kernel.apply(name, [
      { kind: 'delete-route', ...route },
      { kind: 'delete-address', ...address },
      { kind: 'change-tables', changes: [{ kind: 'delete-table', table }] },
    ]);
    // An event names its device only if that still exists when the event is read.
    await waitFor('the entries', 10_000, async () => count('entryDeleted') > 1);
    await kernel.apply(name, [deleteLink(device)]);
    await waitFor('the rest', 10_000, async () => count('linkDeleted') + count('table') === 3);
    return events.map((event) => JSON.stringify(event));
  };
  const [real, modelled] = [await eventsOf(realKernel), await eventsOf(model)];
  // The kernel also reports the entries that it has made itself.
  const invented = modelled.filter((event) => !real.includes(event));
  assert.deepEqual(invented, []);
  assert.equal(modelled.length, 8);
});

test('kernel: nft fails or times out → its table does not count as missing', options, async () => {
  for (const code of [1, killedCode]) {
    const run = async () => ({ code, stdout: '', stderr: 'out of memory' });
    const table = { family: 'ip', name: 'of_ipv4_addr' };
    await assert.rejects(openKernel({ netnsDirectory }, { run }).listTable(direct, table), {
      code: 'unavailable',
    });
  }
  const unreadable = openKernel({ netnsDirectory: process.execPath }, { run: runCommand });
  await assert.rejects(unreadable.listNamespaces(''), { code: 'unavailable', message: /ENOTDIR/ });
});

test(
  'kernel: one of several links cannot be deleted → only its caller fails',
  options,
  async () => {
    await Promise.all([
      assert.rejects(realKernel.apply(direct, [deleteLink('lo')]), /link delete lo/),
      realKernel.apply(direct, [deleteLink('v-6')]),
    ]);
    assert.doesNotMatch(await show(direct), /v-6@/);
  },
);

test(
  'kernel: another program mounts the directory of namespaces → unavailable',
  options,
  async (t) => {
    const directory = await mkdtemp(`${tmpdir()}/shoal-netns-`);
    t.after(() => rm(directory, { recursive: true }));
    const lock = await open(directory);
    t.after(() => lock.close());
    assert.ok(tryLock(lock.fd));
    const kernel = openKernel({ netnsDirectory: directory }, { run: runCommand });
    await assert.rejects(kernel.apply(undefined, [{ kind: 'add-namespace', name: 'a' }]), {
      code: 'unavailable',
    });
  },
);
