import assert from 'node:assert/strict';
import { test } from 'node:test';
import { templateContextOf } from '#model/templates/expand';
import type { NetworkAttachment, Task } from '#proto/gen/swarm';
import {
  createAnnotations,
  createDriver,
  createIPAMConfig,
  createIPAMOptions,
  createNetwork,
  createNetworkAttachment,
  createNetworkSpec,
  createTask,
} from '#proto/gen/swarm';
import { aliasEntries, networkingOf } from './task-networking.ts';

function attachment(
  name: string,
  driver: string,
  spec: { internal?: boolean; ingress?: boolean } = {},
): NetworkAttachment {
  return createNetworkAttachment({
    network: createNetwork({
      id: `id-${name}`,
      spec: createNetworkSpec({
        annotations: createAnnotations({ name }),
        driverConfig: driver === '' ? undefined : createDriver({ name: driver }),
        ...spec,
      }),
    }),
    addresses: ['10.0.1.2/24'],
  });
}

const taskOn = (...networks: NetworkAttachment[]): Task => createTask({ id: 't1', networks });

test('task networking: overlays → in the order of the spec, without ingress and prefix lengths', () => {
  const place = networkingOf(
    taskOn(
      attachment('ingress', 'overlay', { ingress: true }),
      attachment('back', 'overlay', { internal: true }),
      attachment('front', ''),
    ),
  );
  assert.deepEqual(place, {
    taskId: 't1',
    kind: 'own',
    networks: [
      { networkId: 'id-back', networkName: 'back', addresses: ['10.0.1.2'] },
      { networkId: 'id-front', networkName: 'front', addresses: ['10.0.1.2'] },
    ],
    isInternal: false,
    isBridged: false,
  });
  assert.equal(networkingOf(taskOn(attachment('bridge', 'bridge'))).isBridged, true);
});

test('task networking: aliases with templates → lines of /etc/hosts, on each network', () => {
  const entriesOf = (...aliases: string[]) => {
    const networks = [
      { ...attachment('back', 'overlay'), aliases },
      { ...attachment('front', 'overlay'), aliases: ['plain'] },
    ];
    const task = createTask({ id: 't1', slot: 3, networks });
    return aliasEntries(task, templateContextOf(task, undefined));
  };
  assert.deepEqual(entriesOf('db', 'db-{{.Task.Slot}}', '{{.Task.ID}}.db'), [
    '10.0.1.2 db-3 t1.db',
  ]);
  assert.deepEqual(entriesOf('db'), []);
  assert.deepEqual(entriesOf('db{{.task.slot}}.{{.node.platform.os}}x'), ['10.0.1.2 db3.x']);
  assert.throws(() => entriesOf('db {{.Task.Slot}}'), {
    code: 'invalid_argument',
    message:
      'network alias db {{.Task.Slot}} becomes "db 3", which is not a name that DNS can carry',
  });
});

function onLan(init: { internal?: boolean; mode?: string; mtu?: string } = {}): NetworkAttachment {
  const { internal = false, mode, mtu } = init;
  const options = {
    parent: 'eth0',
    ...(mode === undefined ? {} : { macvlan_mode: mode }),
    ...(mtu === undefined ? {} : { 'com.docker.network.driver.mtu': mtu }),
  };
  const driver = createDriver({ name: 'macvlan', options });
  const configs = [
    createIPAMConfig({ subnet: '192.168.6.0/24', gateway: '192.168.6.1' }),
    createIPAMConfig({ subnet: '192.168.7.0/24', gateway: '192.168.7.254' }),
    createIPAMConfig({ subnet: 'fd00:7::/64', gateway: 'fd00:7::1' }),
  ];
  return createNetworkAttachment({
    network: createNetwork({
      id: 'id-lan',
      spec: createNetworkSpec({
        annotations: createAnnotations({ name: 'lan' }),
        driverConfig: driver,
        internal,
      }),
      driverState: driver,
      ipam: createIPAMOptions({ configs }),
    }),
    addresses: ['192.168.7.9/24', 'fd00:7::9/64'],
  });
}

test('task networking: a LAN between overlays → in the same order, with the data for its link', () => {
  const { networks } = networkingOf(
    taskOn(attachment('front', 'overlay'), onLan(), attachment('back', 'overlay')),
  );
  assert.deepEqual(
    networks.map(({ networkName }) => networkName),
    ['front', 'lan', 'back'],
  );
  assert.deepEqual(networks[1], {
    networkId: 'id-lan',
    networkName: 'lan',
    addresses: ['192.168.7.9', 'fd00:7::9'],
    lan: {
      parent: 'eth0',
      mode: 'bridge',
      mtuBytes: undefined,
      addresses: ['192.168.7.9/24', 'fd00:7::9/64'],
      gateways: ['192.168.7.254', 'fd00:7::1'],
    },
  });
  const [other] = networkingOf(taskOn(onLan({ mode: 'vepa', mtu: '9000' }))).networks;
  assert.deepEqual([other?.lan?.mode, other?.lan?.mtuBytes], ['vepa', 9000]);
});

test('task networking: an internal LAN → no routers; internal only if all networks are', () => {
  const internal = onLan({ internal: true });
  assert.deepEqual(networkingOf(taskOn(internal)).networks[0]?.lan?.gateways, []);
  assert.ok(
    networkingOf(taskOn(internal, attachment('back', 'overlay', { internal: true }))).isInternal,
  );
  assert.ok(!networkingOf(taskOn(internal, attachment('front', 'overlay'))).isInternal);
  assert.ok(
    !networkingOf(taskOn(onLan(), attachment('back', 'overlay', { internal: true }))).isInternal,
  );
});

test('task networking: only internal networks → internal; no network → not internal', () => {
  assert.ok(networkingOf(taskOn(attachment('back', 'overlay', { internal: true }))).isInternal);
  assert.ok(!networkingOf(taskOn()).isInternal);
});

test('task networking: predefined networks → by driver or by name', () => {
  assert.equal(networkingOf(taskOn(attachment('host', 'host'))).kind, 'host');
  assert.equal(networkingOf(taskOn(attachment('host', ''))).kind, 'host');
  assert.equal(networkingOf(taskOn(attachment('none', 'null'))).kind, 'none');
  const bridge = networkingOf(taskOn(attachment('bridge', 'bridge')));
  assert.deepEqual([bridge.kind, bridge.networks], ['own', []]);
});

test('task networking: an isolated task → only its overlays, and no way out', () => {
  const ways = ['host', 'bridge', 'macvlan'].map((driver) => attachment(driver, driver));
  for (const networks of [[], ways, [...ways, attachment('front', 'overlay')]]) {
    const place = networkingOf({ ...taskOn(...networks), isIsolated: true });
    assert.deepEqual([place.kind, place.isInternal, place.isBridged], ['own', true, false]);
    assert.ok(place.networks.every(({ networkName }) => networkName === 'front'));
  }
});
