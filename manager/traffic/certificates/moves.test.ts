/** When routes take over from the fallback. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serverCertificate } from '#lib/tls/testing/server-certificate';
import { whyRouteWaits } from '#manager/traffic/edge/wait-reasons';
import { deepEqual } from '#model/base/equal';
import { routePortsOf } from '#model/edge/routes';
import { Annotations, Service, ServiceSpec, Task, TaskState, TaskStatus } from '#proto/gen/swarm';
import { otherServer, setAcme, setSecret, World } from './testing/world.ts';

const fallback = { 'shoal.route.fallback': 'true' };
const shop = 'shop.example.com';

class Moves extends World {
  /** Creates or replaces a service with one task. Without labels, removes them. */
  async put(
    id: string,
    labels?: Record<string, string>,
    state: TaskState = TaskState.RUNNING,
  ): Promise<void> {
    const spec = ServiceSpec.create({
      annotations: Annotations.create({ name: id, labels: labels ?? {} }),
    });
    const status = TaskStatus.create({ state });
    const changing = { status, routePorts: routePortsOf(spec) };
    await this.store.update((tx) => {
      const [service, task] = [tx.service.get(id), tx.task.get(id)];
      if (labels === undefined) {
        tx.remove('task', id);
        tx.remove('service', id);
      } else if (service && task) {
        if (!deepEqual(service.spec, spec)) tx.update('service', { ...service, spec });
        tx.update('task', { ...task, ...changing });
      } else {
        tx.create('service', Service.create({ id, spec }));
        const desiredState = TaskState.RUNNING;
        tx.create('task', Task.create({ id, serviceId: id, desiredState, ...changing }));
      }
    });
    await this.run();
  }

  why(host: string, path = ''): string {
    return whyRouteWaits(this.store.view, { host, path }, this.clock.now()) ?? 'served';
  }
}

async function behindFallback(): Promise<Moves> {
  const world = new Moves();
  await world.put('proxy', fallback);
  return world;
}

test('moves: a public name → waits for an authority, its certificate and a task, then never again', async () => {
  const world = await behindFallback();
  const labels = { 'shoal.route': shop };
  await world.put('web', labels, TaskState.STARTING);
  assert.match(world.why(shop), /^waits behind the fallback: .*--acme-email/);
  world.addresses.set(shop, [otherServer]);
  await setAcme(world.store, { email: 'ops@example.com' });
  await world.run();
  assert.match(world.why(shop), /has not been issued/);
  world.addresses.clear();
  await world.changeLeader();
  await world.run(10_000);
  assert.match(world.why(shop), /route shop.example.com has no ready task/);
  await world.put('web', labels);
  assert.equal(world.why(shop), 'served');
  await world.put('web', labels, TaskState.FAILED);
  await world.changeLeader();
  await world.run();
  assert.equal(world.why(shop), 'served');
  // Its certificate is kept, but the fallback has the host again.
  await world.put('web');
  await world.put('web', labels, TaskState.STARTING);
  assert.match(world.why(shop), /no ready task/);
});

test('moves: served before the fallback came, or the fallback goes → no wait', async () => {
  const world = new Moves();
  await world.put('web', { 'shoal.route': shop }, TaskState.FAILED);
  await world.put('proxy', fallback);
  await world.put('wiki', { 'shoal.route': 'wiki.example.com' });
  assert.deepEqual(
    [world.why(shop), world.why('wiki.example.com') === 'served'],
    ['served', false],
  );
  await world.put('proxy');
  assert.equal(world.why('wiki.example.com'), 'served');
  await world.put('proxy', fallback);
  assert.equal(world.why('wiki.example.com'), 'served');
});

test('moves: secrets of the certificate and of the users → waits for both, also for a private name', async () => {
  const world = await behindFallback();
  const secrets = { 'shoal.route.certificate': 'tls', 'shoal.route.users': 'staff' };
  await world.put('web', { 'shoal.route': 'a.internal', ...secrets });
  assert.match(world.why('a.internal'), /has not been issued/);
  const { leaf, key } = serverCertificate(['a.internal'], world.clock.now() + 86_400_000);
  await setSecret(world.store, 'tls', leaf + key);
  await world.run();
  assert.match(world.why('a.internal'), /would be closed: secret staff does not exist/);
  await setSecret(world.store, 'staff', 'ann:a long password');
  await world.run();
  assert.equal(world.why('a.internal'), 'served');
});

test('moves: a login → its route moves first, or with it on the same host', async () => {
  const world = await behindFallback();
  await world.put('web', { 'shoal.route': 'a.internal', 'shoal.route.auth': `${shop}/check?x=1` });
  assert.match(world.why('a.internal'), /login service shop.example.com\/check has no route/);
  await world.put('login', { 'shoal.route': shop });
  assert.match(world.why('a.internal'), /check waits behind the fallback/);
  await world.put('login', { 'shoal.route': 'a.internal/in' }, TaskState.STARTING);
  await world.put('web', {
    'shoal.route': 'a.internal',
    'shoal.route.auth': 'a.internal/in/check',
  });
  assert.match(world.why('a.internal'), /no ready task/);
  await world.put('login', { 'shoal.route': 'a.internal/in' });
  assert.deepEqual([world.why('a.internal'), world.why('a.internal', '/in')], ['served', 'served']);
});

test('moves: a new path of a host that has moved → waits alone, unless a route covers it', async () => {
  const world = await behindFallback();
  await world.put('web', { 'shoal.route': 'a.internal/app' });
  await world.put('api', { 'shoal.route': 'a.internal/apps,a.internal/app/x' }, TaskState.STARTING);
  const served = (): boolean[] =>
    ['/app', '/apps', '/app/x'].map((path) => world.why('a.internal', path) === 'served');
  assert.deepEqual(served(), [true, false, true]);
  await world.put('api', { 'shoal.route': 'a.internal/apps,a.internal/app/x' });
  assert.deepEqual(served(), [true, true, true]);
});

test('moves: a wildcard or a whole host → waits for the services that Traefik has there', async () => {
  const world = await behindFallback();
  const rule = { 'traefik.http.routers.a.rule': 'Host(`A.b.internal`) && PathPrefix(`/api`)' };
  await world.put('api', rule);
  await world.put('all', { 'shoal.route': '*.b.internal' });
  await world.put('web', { 'shoal.route': 'a.b.internal', ...rule });
  for (const host of ['*.b.internal', 'a.b.internal']) {
    assert.match(world.why(host), /another service has a Traefik rule for a.b.internal/);
  }
  const labels = { 'shoal.route': 'a.b.internal/api', ...rule };
  await world.put('api', labels, TaskState.STARTING);
  assert.match(world.why('*.b.internal'), /a.b.internal has not moved yet/);
  await world.put('api', labels);
  assert.deepEqual([world.why('*.b.internal'), world.why('a.b.internal')], ['served', 'served']);
});
