import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { StandaloneRequest } from '#machine/containers/standalone/types';
import { createRequestOf } from '#services/daemon/api/convert/run/create';
import { peerNamesOf } from '#services/daemon/api/convert/run/peers';
import { type Container, type Network, nameOf } from './docker-json.ts';
import { containerNotes } from './findings.ts';
import { startOrder } from './order.ts';
import { named, sample } from './testing/fake-daemon.ts';
import { creationOf, type Source } from './translate.ts';

/** What Shoal makes of the translation. */
function requestOf(container: Container): StandaloneRequest {
  const body = JSON.parse(JSON.stringify(creationOf(container, sample)));
  const peers = new Map(peerNamesOf(body).map((id) => [id, { id, hostname: 'peer', mounts: [] }]));
  return createRequestOf(body, nameOf(container), { image: undefined, cgroupVersion: '2', peers });
}

const volumesOf = (container: Container): string[] =>
  requestOf(container)
    .mounts.filter(({ tmpfsOptions }) => tmpfsOptions === undefined)
    .map(({ source, target }) => `${source} ${target}`)
    .sort();

const shownVolumesOf = ({ Mounts }: Container): string[] =>
  (Mounts ?? []).map(({ Name, Destination }) => `${Name} ${Destination}`).sort();

function blockersOf(container: Container, source: Source = sample): string {
  const notes = containerNotes(container, source).filter(({ Refuses }) => Refuses);
  return notes.map(({ Text }) => Text).join('\n');
}

test('translation: containers of docker run and Compose → accepted, with their labels', () => {
  for (const container of sample.containers) {
    assert.equal(blockersOf(container), '');
    assert.deepEqual(requestOf(container).labels, container.Config.Labels);
  }
});

test('translation: anonymous volumes, also of the image or of a removed lender → named', () => {
  for (const container of [
    named('app'),
    named('shop-db-1'),
    named('done', { VolumesFrom: ['gone'] }),
  ]) {
    assert.equal(shownVolumesOf(container).length, 2);
    assert.deepEqual(volumesOf(container), shownVolumesOf(container));
  }
});

test('translation: the image has another id in Shoal → so has the label of Compose', () => {
  const db = named('shop-db-1');
  const Labels = { ...db.Config.Labels, 'com.docker.compose.image': 'sha256:1' };
  assert.deepEqual(creationOf(db, sample, 'sha256:1').Labels, Labels);
});

test('translation: the entrypoint of the image was removed → it stays removed', () => {
  const { command, args } = requestOf(named('app'));
  assert.deepEqual([command[0], args], ['sh', []]);
});

test('translation: networks → aliases and fixed addresses, but none that Docker has chosen', () => {
  const [db] = requestOf(named('shop-db-1')).place.networks;
  assert.deepEqual(
    [db?.target, db?.addresses, db?.hardware],
    ['shop_back', ['172.30.0.2'], undefined],
  );
  assert.ok(db?.aliases.includes('database'));
  const id = named('shop-web-1').NetworkSettings.Networks?.shop_default?.NetworkID ?? '';
  const targetsWith = (NetworkMode: string): string[] =>
    requestOf(named('shop-web-1', { NetworkMode })).place.networks.map(
      (each) => each.target + each.addresses,
    );
  assert.deepEqual(targetsWith(id), ['shop_default', 'shop_back']);
  assert.deepEqual(targetsWith('disconnected'), ['shop_back', 'shop_default']);
  const alone = { ...named('app'), NetworkSettings: { Networks: {} } };
  assert.equal(requestOf(alone).place.kind, 'none');
});

test('start order: a fixed address on a shared network → that container first', () => {
  const order = startOrder(sample);
  const [db, web] = [named('shop-db-1'), named('shop-web-1')];
  const plain = { ...web, Config: { ...web.Config, Labels: {} } };
  assert.deepEqual(
    startOrder({ ...sample, containers: [plain, db] }).get(web.Id),
    new Set([db.Id]),
  );
  assert.deepEqual(order.get(named('onov').Id), new Set());
});

test('findings: what Shoal cannot do, or could not give back → blocks, with the reason', () => {
  const app = named('app');
  const withBack = (change: Partial<Network>): Source => ({
    ...sample,
    networks: sample.networks.map((each) =>
      each.Name === 'shop_back' ? { ...each, ...change } : each,
    ),
  });
  const stopped = { ...sample, containers: [{ ...app, State: { Running: false } }] };
  const Mounts = (app.Mounts ?? []).map((mount) => ({ ...mount, Driver: 'rexray' }));
  assert.equal(blockersOf({ ...app, Mounts }, sample), '');
  const cases: readonly [Container, Source, RegExp][] = [
    [named('app', { Runtime: 'io.containerd.runsc.v1' }), sample, /Runtime is not available/],
    [named('app', { LogConfig: { Type: 'awslogs' } }), sample, /awslogs/],
    [named('linked', { AutoRemove: true }), sample, /--rm/],
    [{ ...app, State: { Running: true, Paused: true } }, sample, /paused/],
    [{ ...app, Image: 'sha256:0' }, sample, /no longer has its image/],
    [named('hostnet', { PidMode: 'container:web.1.abc' }), sample, /which is a task/],
    [named('linked'), stopped, /app, which is stopped/],
    [named('shop-db-1'), withBack({ Driver: 'macvlan' }), /driver macvlan/],
    [
      named('shop-db-1'),
      withBack({ IPAM: { Config: [{ Subnet: '10.241.0.0/24' }] } }),
      /10\.240\./,
    ],
  ];
  for (const [container, source, message] of cases)
    assert.match(blockersOf(container, source), message);
});
