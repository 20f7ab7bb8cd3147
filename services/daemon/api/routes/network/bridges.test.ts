import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { FakeClock } from '#lib/testing/fake-clock';
import { builtInDefaults } from '#machine/containers/defaults';
import { requestOf } from '#machine/network/bridge/testing/fake-bridges';
import { Harness, type Loose } from '../../testing/harness.ts';
import { linkVariables } from './links.ts';

describe('routes of bridge networks', () => {
  let harness: Harness;
  beforeEach(async () => {
    harness = await Harness.start(new FakeClock());
  });
  afterEach(() => harness.stop());

  const create = async (body: object): Promise<number> =>
    (await harness.call('POST', '/networks/create', { body })).status;
  const names = async (filters: object): Promise<string[]> =>
    (await harness.get(`/networks?filters=${JSON.stringify(filters)}`)).map(
      ({ Name }: Loose) => Name,
    );

  test('outside a swarm: one in use, one not → inspect, filters, remove and prune tell them apart', async () => {
    harness.backend.swarmRole = 'outside';
    for (const Name of ['used', 'idle']) assert.equal(await create({ Name }), 201);
    await harness.backend.bridges.join('used', requestOf('web'));
    const { Driver, Scope, Containers } = await harness.get('/networks/used');
    assert.deepEqual(
      [Driver, Scope, Containers.web.IPv4Address],
      ['bridge', 'local', '172.18.0.2/16'],
    );
    assert.deepEqual(await names({ type: ['custom'] }), ['used', 'idle']);
    assert.deepEqual(await names({ dangling: ['true'] }), ['idle']);
    assert.equal((await harness.call('DELETE', '/networks/used')).status, 403);
    const pruned = await harness.call('POST', '/networks/prune');
    assert.deepEqual(JSON.parse(pruned.text), { NetworksDeleted: ['idle'] });
  });

  test('default options of the node → for new networks, unless they set their own', async (t) => {
    const [mtu, ipv6] = ['com.docker.network.driver.mtu', 'com.docker.network.enable_ipv6'];
    const networkOptions = { bridge: { [mtu]: '1400', [ipv6]: 'true' } };
    const machine = {
      ...harness.backend.machine(),
      defaults: { ...builtInDefaults, networkOptions },
    };
    t.mock.method(harness.backend, 'machine', () => machine);
    await create({ Name: 'plain' });
    await create({ Name: 'own', EnableIPv6: false, Options: { [mtu]: '1300' } });
    const shown = async (name: string): Promise<unknown[]> => {
      const { Options, EnableIPv6 } = await harness.get(`/networks/${name}`);
      return [Options[mtu], EnableIPv6];
    };
    assert.deepEqual(await shown('plain'), ['1400', true]);
    assert.deepEqual(await shown('own'), ['1300', false]);
  });

  test('prune on a manager that has stopped → the networks of the node are pruned', async (t) => {
    harness.backend.swarmRole = 'manager';
    assert.equal(await create({ Name: 'idle' }), 201);
    t.mock.method(harness.backend.swarm, 'control', () => {
      throw new ShoalError('unavailable', 'this manager has stopped taking part');
    });
    const pruned = await harness.call('POST', '/networks/prune');
    assert.deepEqual(JSON.parse(pruned.text), { NetworksDeleted: ['idle'] });
  });

  test('service on a bridge network → refused with the driver to use', async () => {
    harness.backend.swarmRole = 'manager';
    assert.equal(await create({ Name: 'here' }), 201);
    const TaskTemplate = { ContainerSpec: { Image: 'web' }, Networks: [{ Target: 'here' }] };
    const body = { TaskTemplate };
    const { status, text } = await harness.call('POST', '/services/create', { body });
    assert.equal(status, 403);
    assert.match(text, /network here exists only on this node.*--driver overlay/);
  });

  test('on a manager: the name of a network of the other scope → refused', async () => {
    harness.backend.swarmRole = 'manager';
    for (const [first, second] of [
      ['bridge', 'overlay'],
      ['overlay', 'bridge'],
    ]) {
      assert.equal(await create({ Name: `a-${first}`, Driver: first }), 201);
      assert.equal(await create({ Name: `a-${first}`, Driver: second }), 409);
    }
  });
});

test('link: ports and environment of the other container → variables under the alias', () => {
  const linked = { name: 'db', alias: 'my-db', env: ['PATH=/bin', 'A=1'], exposed: ['53/udp'] };
  assert.deepEqual(linkVariables('web', linked), [
    'MY_DB_NAME=/web/my-db',
    'MY_DB_PORT=udp://my-db:53',
    'MY_DB_PORT_53_UDP=udp://my-db:53',
    'MY_DB_PORT_53_UDP_ADDR=my-db',
    'MY_DB_PORT_53_UDP_PORT=53',
    'MY_DB_PORT_53_UDP_PROTO=udp',
    'MY_DB_ENV_A=1',
  ]);
});
