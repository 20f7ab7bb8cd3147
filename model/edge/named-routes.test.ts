import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Annotations, EndpointSpec, PortConfig, ServiceSpec } from '#proto/gen/swarm';
import { withProtectionsOf } from './named-routes.ts';

function specOf(labels: Record<string, string>, ...targets: readonly number[]): ServiceSpec {
  const ports = targets.map((targetPort) => PortConfig.create({ targetPort }));
  return ServiceSpec.create({
    annotations: Annotations.create({ name: 'web', labels }),
    endpoint: EndpointSpec.create({ ports }),
  });
}

const users = { 'shoal.route.users': 'staff' };

test('automatic rollback: the update has added a password and closed the port → it stays closed', () => {
  const route = { 'shoal.route': 'a.test:3000' };
  const spec = withProtectionsOf(specOf({ ...route, ...users }, 22), specOf(route, 3000, 22));
  assert.deepEqual(spec, specOf({ ...route, ...users }, 22));
});

test('automatic rollback: the route has its number from the port → the route names the closed port', () => {
  const route = { 'shoal.route': 'a.test, b.test/b:81' };
  const spec = withProtectionsOf(specOf({ ...route, ...users }), specOf(route, 3000));
  assert.deepEqual(spec, specOf({ 'shoal.route': 'a.test:3000,b.test/b:81', ...users }));
});

test('automatic rollback: the update has removed the password → the earlier spec returns whole', () => {
  const route = { 'shoal.route': 'a.test:3000' };
  const earlier = specOf({ ...route, ...users }, 3000);
  for (const failed of [specOf(route, 3000), specOf(route)]) {
    assert.deepEqual(withProtectionsOf(failed, earlier), earlier);
  }
});
