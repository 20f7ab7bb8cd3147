import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { seededRandom } from '#lib/random';
import { bridgeSpec } from '../../network/bridge/testing/fake-bridges.ts';
import { resolve } from '../../network/resolver/answer.ts';
import { clientsOf } from '../../network/resolver/directory/clients.ts';
import { onNetworks } from './testing/records.ts';
import { inWorld, type World } from './testing/world.ts';
import type { NetworkSettings, WantedNetwork } from './types.ts';

function wanted(target: string, settings: Partial<WantedNetwork> = {}): WantedNetwork {
  return { target, aliases: [], addresses: [], ...settings };
}

function on(...networks: readonly WantedNetwork[]): NetworkSettings {
  return { ...onNetworks(), networks, isOnBridge: false };
}

/** What the resolver tells the container about each name. */
function lookUp({ node }: World, id: string, ...names: readonly string[]): string[] {
  const { clients, localTables } = clientsOf([...node.network.attached.values()], [], String);
  const client = must(
    clients.get(node.network.attached.get(id)?.address.v4 ?? ''),
    'it is a client',
  );
  const tables = { table: (networkId: string) => localTables.get(networkId) };
  return names.map((name) => {
    const found = resolve({ name, type: 'A' }, client, tables, seededRandom(1));
    return found.kind === 'answer' ? found.records.map(({ data }) => data).join() : found.kind;
  });
}

test('bridge network: names, aliases and links → known on that network, while the container runs', () =>
  inWorld(async (world) => {
    for (const name of ['a', 'b']) await world.bridges.create(bridgeSpec(name));
    const db = await world.run({ name: 'DB', place: on(wanted('a', { aliases: ['store'] })) });
    const links = [{ name: 'DB', alias: 'sql' }];
    const web = await world.run({ name: 'web', place: on(wanted('a', { links })) });
    const other = await world.run({ name: 'other', place: on(wanted('b')) });
    const answers = lookUp(world, web, 'db', 'store.a', 'sql', db.slice(0, 12));
    assert.deepEqual([...new Set(answers)], ['172.18.0.2']);
    assert.deepEqual(lookUp(world, other, 'db'), ['forward']);
    await world.standalone.rename(db, 'old');
    assert.deepEqual(lookUp(world, web, 'db', 'old'), ['forward', '172.18.0.2']);
    await world.standalone.stopContainer(db, 0);
    await world.until('the name is gone', () => lookUp(world, web, 'old')[0] === 'forward');
  }));

test('internal network: alone, then beside bridge → way out, ports and outside names follow', () =>
  inWorld(async (world) => {
    await world.bridges.create({ ...bridgeSpec('inner'), internal: true });
    const ports = [{ protocol: 'tcp', targetPort: 80, publishedPort: 80 }] as const;
    const id = await world.run({ place: { ...on(wanted('inner')), ports } });
    const { reaches, attached } = world.node.network;
    const state = (): unknown[] => [
      reaches.get(id)?.isInternal,
      attached.get(id)?.ports.length,
      ...lookUp(world, id, 'example.org'),
    ];
    assert.deepEqual(state(), [true, 0, 'no such name']);
    await world.standalone.connect(id, wanted('bridge'));
    assert.deepEqual(state(), [false, 1, 'forward']);
    await world.standalone.disconnect(id, 'bridge');
    assert.deepEqual(state(), [true, 0, 'no such name']);
  }));

test('connect: the address is taken → refused, and the container is as before', () =>
  inWorld(async (world) => {
    await world.bridges.create(bridgeSpec('a'));
    const id = await world.run();
    const before = world.standalone.find(id);
    const taken = wanted('a', { addresses: ['172.18.0.1'] });
    await assert.rejects(world.standalone.connect(id, taken), /the gateway has 172.18.0.1/);
    assert.deepEqual(world.standalone.find(id), before);
  }));

test('reboot: the container does not start again → its address is freed', () =>
  inWorld(async (world) => {
    const id = await world.create({ place: on(wanted('later')) });
    await world.bridges.create(bridgeSpec('later'));
    await world.standalone.start(id);
    assert.equal(world.bridges.networksOf(id).length, 1);
    await world.crash(false);
    world.runtime.end(id, 255);
    await world.until('freed', () => world.bridges.networksOf(id).length === 0);
  }));

test('network bridge: a link → only the linking container knows the name, until it is removed', () =>
  inWorld(async (world) => {
    const db = await world.run({ name: 'db' });
    const defaultEndpoint = { links: [{ name: 'db', alias: 'sql' }] };
    const web = await world.run({
      name: 'web',
      place: { ...on(), isOnBridge: true, defaultEndpoint },
    });
    assert.deepEqual(lookUp(world, web, 'sql'), [world.node.network.attached.get(db)?.address.v4]);
    assert.deepEqual(lookUp(world, db, 'web'), ['forward']);
    await world.standalone.unlink(web, 'sql');
    assert.deepEqual(lookUp(world, web, 'sql'), ['forward']);
  }));
