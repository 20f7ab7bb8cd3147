import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { predefinedLabel } from '#model/network/network';
import { EndpointSpec, Mount, PortConfig, type StoreSnapshot } from '#proto/gen/swarm';
import type { Finding } from '#services/daemon/takeover/finding';
import { blocks, differs } from '#services/daemon/takeover/findings';
import type { Inventory } from '#services/daemon/takeover/steps';
import { runs } from '#test/support/runs';
import {
  container,
  inventory,
  local,
  named,
  overlay,
  service,
  swarm,
  task,
} from '../import/testing/docker-swarm.ts';
import { blockersOf, withConsent } from './blockers.ts';
import { groupsOf } from './groups.ts';
import type { Group } from './types.ts';

const overlays = ['a', 'b', 'c', 'd'];
const networks = [
  ...overlays.map((id, at) => overlay(id, 4097 + at)),
  overlay('ingress', 4096, { ingress: true }),
  local('host', 'host', { annotations: named('host', { [predefinedLabel]: 'true' }) }),
];

function membersOf({ services, containers }: Group): string[] {
  return [...services, ...containers].map(({ name }) => name);
}

function listing(parts: Partial<StoreSnapshot>, ...inventories: readonly Inventory[]): string[] {
  const groups = groupsOf(swarm({ networks, ...parts }), inventories, []);
  return groups.map((group) => `${group.name}: ${membersOf(group).join(' ')}`);
}

const few = (names: readonly string[]) => fc.subarray([...names], { maxLength: 1 });
const arbitraryMember = fc.record({
  nodeId: fc.constantFrom('', '', 'n1', 'n2'),
  networks: fc.oneof(few(overlays), fc.subarray(overlays, { maxLength: 2 })),
  volumes: few(['v1', 'v2', 'v3', 'v4']),
  stack: fc.constantFrom('', 'shop', 'm1', '-\u001b'),
});

test('groups: any swarm → members are together if and only if networks or volumes connect them', async () => {
  const property = fc.property(fc.array(arbitraryMember, { maxLength: 10 }), (given) => {
    // A member without a node is a service.
    const members = given.map((member, at) => ({ ...member, name: `m${at}` }));
    const on = (id: string) => members.filter(({ nodeId }) => nodeId === id);
    const services = on('').map((member) => service(member.name, member));
    const inventories = ['n1', 'n2'].map((id) =>
      inventory(id, {
        containers: on(id).map(({ name, volumes, networks }) =>
          container(name, { volumes, swarmNetworks: networks }),
        ),
      }),
    );
    const groups = groupsOf(swarm({ networks, services }), inventories, []);
    type Member = (typeof members)[number];
    const shares = (a: Member, b: Member): boolean =>
      a.networks.some((one) => b.networks.includes(one)) ||
      (a.volumes.some((one) => b.volumes.includes(one)) &&
        (a.nodeId === b.nodeId || a.nodeId === '' || b.nodeId === ''));
    assert.deepEqual(groups.flatMap(membersOf).sort(), members.map(({ name }) => name).sort());
    for (const group of groups) {
      const reached = new Set(members.filter(({ name }) => name === membersOf(group)[0]));
      for (const one of reached)
        for (const other of members) if (shares(one, other)) reached.add(other);
      assert.deepEqual(membersOf(group).sort(), [...reached].map(({ name }) => name).sort());
      assert.match(group.name, /^[a-z0-9][\w.-]*$/);
    }
    assert.equal(new Set(groups.map(({ name }) => name)).size, groups.length);
    const reversed = swarm({ networks, services: services.toReversed() });
    assert.deepEqual(groupsOf(reversed, inventories.toReversed(), []), groups);
    // The other groups keep their names and their order when one has moved.
    assert.deepEqual(groupsOf(reversed, inventories, groups.slice(0, 1)), groups);
  });
  await fc.assert(property, { seed: 1, numRuns: runs(300) });
});

test('groups: ingress, host and bind mounts → link nothing; a host port does', () => {
  const mounts = [Mount.create({ source: '/srv', target: '/srv' })];
  const ports = [PortConfig.create({ publishedPort: 80, publishMode: 1 })];
  const services = [
    ...['x', 'y'].map((id) =>
      service(id, { networks: ['host', 'ingress'], container: { mounts } }),
    ),
    ...['p', 'q'].map((id) => service(id, { spec: { endpoint: EndpointSpec.create({ ports }) } })),
  ];
  assert.deepEqual(listing({ services }), ['x: x', 'y: y', 'p: p q']);
});

test('groups: volumes with templates → linked by each name that a slot or node gives', () => {
  const replicated = { replicas: 2 };
  const shard = service('shard', { volumes: ['s{{.Task.Slot}}'], spec: { replicated } });
  const services = [
    shard,
    service('agent', { volumes: ['{{.Node.Hostname}}'], spec: { global: {} } }),
    ...['s2', 's3', 's7', 'n3'].map((name) => service(`to-${name}`, { volumes: [name] })),
  ];
  const docker = { services, tasks: [task(shard, 7, 'n2')] };
  assert.deepEqual(listing(docker), [
    'to-s3: to-s3',
    'agent: agent to-n3',
    'shard: shard to-s2 to-s7',
  ]);
  const examined = inventory('n1', { volumes: [{ name: 's1', driver: 'local' }] });
  assert.deepEqual(groupsOf(swarm(docker), [examined], []).at(-1)?.volumes, [
    { nodeId: 'n1', name: 's1' },
    { nodeId: 'n2', name: 's7' },
  ]);
});

test('groups: containers → linked by project, local network and needs on their own node', () => {
  const n1 = inventory('n1', {
    containers: [
      ...[container('blog-db', { project: 'blog' }), container('blog-web', { project: 'blog' })],
      ...[container('vpn', { localNetworks: ['net'] }), container('app', { needs: ['vpn'] })],
      container('peer', { localNetworks: ['net'] }),
    ],
  });
  const other = container('other', { project: 'blog', localNetworks: ['net'] });
  assert.deepEqual(listing({}, n1, inventory('n2', { containers: [other] })), [
    'blog-2: other',
    'blog: blog-db blog-web',
    'app: app peer vpn',
  ]);
});

test('groups: order → without data first, watchers of the Engine last; named by their stacks', () => {
  const mounts = [Mount.create({ source: '/run/docker.sock', target: '/run/docker.sock' })];
  const db = service('shop_db', { stack: 'shop', networks: ['a'], volumes: ['data'] });
  const services = [
    ...[service('agent', { container: { mounts } }), db],
    service('shop_web', { stack: 'shop', networks: ['a'] }),
    ...[service('tools_x', { stack: 'tools' }), service('tools_y', { stack: 'tools' })],
  ];
  assert.deepEqual(listing({ services, tasks: [task(db, 1, 'n1')] }), [
    'tools_x: tools_x',
    'tools_y: tools_y',
    'shop: shop_db shop_web',
    'agent: agent',
  ]);
});

test("blockers: findings about members, their parts, nodes and the swarm → the group's", () => {
  const inventories = [
    inventory('n1', { containers: [container('box', { swarmNetworks: ['a'] })] }),
  ];
  const docker = swarm({ networks, services: [service('web', { networks: ['a'] })] });
  const group = must(groupsOf(docker, inventories, [])[0], 'there is one');
  const finding = (kind: Finding['Kind'], name: string, more?: Partial<Finding>): Finding => ({
    ...blocks({ kind, name }, '', ''),
    ...more,
  });
  const own = [
    ...[finding('swarm', ''), finding('node', 'n3'), finding('service', 'web')],
    ...[finding('network', 'a'), finding('container', 'box', { NodeId: 'n1' })],
  ];
  const others = [
    ...[differs({ kind: 'service', name: 'web' }, '', ''), finding('service', 'box')],
    ...[finding('network', 'b'), finding('container', 'box', { NodeId: 'n2' })],
  ];
  assert.deepEqual(blockersOf(group, [...others, ...own]), own);
  const lossy = ['web', 'box'].map((name) => ({
    ...differs({ kind: 'service', name }, '', ''),
    DeletesVolume: true,
  }));
  assert.deepEqual(blockersOf(group, lossy), []);
  assert.deepEqual(blockersOf(group, withConsent(lossy, false)), [{ ...lossy[0], Refuses: true }]);
});
