import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isShoalError } from '#lib/errors';
import { routePortsOf } from '#model/edge/routes';
import { Annotations, EndpointSpec, PortConfig, ServiceSpec } from '#proto/gen/swarm';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { chooseRoutePorts } from './route-ports.ts';

/** The label, and the targets of the published ports. */
type Routed = readonly [string, ...number[]];

function jsonOf([routes, ...targets]: Routed): ServiceSpecJson {
  return {
    Name: 'web',
    Labels: { 'shoal.route': routes },
    TaskTemplate: { ContainerSpec: { Image: 'web' } },
    EndpointSpec: {
      Ports: targets.map((TargetPort) => ({ TargetPort, Protocol: 'tcp', PublishMode: '' })),
    },
  };
}

function updated(stored: Routed, sent: Routed): Routed {
  const [routes, ...targets] = sent;
  return [
    chooseRoutePorts(jsonOf(sent), jsonOf(stored))?.labels['shoal.route'] ?? routes,
    ...targets,
  ];
}

function served([routes, ...targets]: Routed): Record<string, number> {
  const annotations = Annotations.create({ labels: { 'shoal.route': routes } });
  const ports = targets.map((targetPort) => PortConfig.create({ targetPort }));
  return routePortsOf(
    ServiceSpec.create({ annotations, endpoint: EndpointSpec.create({ ports }) }),
  );
}

const cases: readonly (readonly [string, Routed, Routed, string])[] = [
  ['the published port is closed', ['a', 8080], ['a'], 'a:8080'],
  ['a second port is published', ['a', 8080], ['a', 8080, 9100], 'a:8080'],
  ['a first port is published', ['a'], ['a', 9100], 'a:80'],
  ['a name is added', ['a:8080'], ['a:8080, b'], 'a:8080,b:8080'],
  ['the only name is replaced', ['a:8080'], ['b'], 'b:8080'],
  ['the others share no port', ['a:1,b:2'], ['a:1,b:2,c'], 'a:1,b:2,c'],
  ['a route stays on the default', ['a,a/api:9000'], ['a, a/api:9000'], 'a, a/api:9000'],
  ['the first routes are added', [''], ['a,a/api:9000'], 'a,a/api:9000'],
  ['an entry is invalid', ['a:8080'], ['b;,a'], 'b;,a'],
];
for (const [situation, stored, sent, label] of cases) {
  test(`ports of routes: ${situation} → ${label}`, () =>
    assert.equal(updated(stored, sent)[0], label));
}

test('ports of routes: the rest of the spec moves to another port → refused', () => {
  const advice = /write a:9090 to move the route, or a:8080 to keep it/;
  assert.throws(() => updated(['a', 8080], ['a', 9090]), advice);
  assert.throws(() => updated(['a:8080,b:8080'], ['a,b:9090']), advice);
});

test('ports of routes: any update → no route moves unasked, and a repetition changes nothing', async () => {
  const port = fc.constantFrom('', '', ':80', ':81');
  const specs = fc
    .tuple(fc.subarray(['a', 'b', 'c']), fc.tuple(port, port, port), fc.subarray([80, 81, 82]))
    .map(
      ([hosts, ports, targets]): Routed => [
        hosts.map((host, at) => host + ports[at]).join(),
        ...targets,
      ],
    );
  const property = fc.property(specs, specs, (stored, sent) => {
    let next: Routed;
    try {
      next = updated(stored, sent);
    } catch (error) {
      return assert.ok(isShoalError(error));
    }
    for (const [key, before] of Object.entries(served(stored))) {
      if (sent[0].split(',').includes(key)) assert.equal(served(next)[key], before);
    }
    assert.deepEqual(updated(next, sent), next);
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});
