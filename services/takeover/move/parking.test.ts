/** The specs that a move writes to Docker, and the places that it gives to Shoal. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { replicaVolumes } from '#model/volumes/replica-volumes';
import { Node, Service, StoreSnapshot } from '#proto/gen/swarm';
import { serviceSpec } from '#services/daemon/api/convert/spec/service-spec';
import { renumbered } from './homes.ts';
import { parkedSpec, restoredSpec, returningSpec } from './parking.ts';
import { withHomes } from './places.ts';
import { specOf } from './testing/world.ts';

test('parkedSpec: unknown fields and large integers → kept to the last digit', () => {
  const container =
    '{"Image":"a","Env":["N=99999999999999999999"],"Ulimits":[{"Hard":9223372036854775807}]}';
  const json = `{"Name":"a","Future":[1.5e-7],"TaskTemplate":{"ContainerSpec":${container}},"Mode":{"Global":{}}}`;
  for (const written of [
    parkedSpec(json, 'a'),
    returningSpec(json, 0, undefined),
    restoredSpec(json),
  ]) {
    assert.ok(written.includes(container) && written.includes('"Future":[1.5e-7]'), written);
  }
});

test('parkedSpec: a slow update with rollback, and ports → stops at once, without mesh ports', () => {
  const port = { Protocol: 'tcp', TargetPort: 80, PublishMode: 'ingress' };
  const kept = [{ ...port, PublishedPort: 81, PublishMode: 'host' }];
  const spec = specOf('web', {
    UpdateConfig: { Parallelism: 1, Delay: 1e10, FailureAction: 'rollback', Order: 'start-first' },
    EndpointSpec: { Ports: [{ ...port, PublishedPort: 80 }, ...kept] },
  });
  const { UpdateConfig, EndpointSpec, Mode } = JSON.parse(parkedSpec(JSON.stringify(spec), 'shop'));
  const { Parallelism, Delay, FailureAction, Order } = UpdateConfig;
  assert.deepEqual(
    [Parallelism, Delay, FailureAction, Order],
    [0, undefined, 'continue', 'stop-first'],
  );
  assert.deepEqual([EndpointSpec.Ports, Mode.Replicated.Replicas], [kept, 0]);
});

test('parkedSpec: Docker has chosen the number of a port → all ports stay, so that it keeps it', () => {
  const port = { Protocol: 'tcp', TargetPort: 80, PublishMode: 'ingress' };
  const spec = specOf('web', { EndpointSpec: { Ports: [port, { ...port, PublishedPort: 80 }] } });
  const { EndpointSpec } = JSON.parse(parkedSpec(JSON.stringify(spec), 'shop'));
  assert.deepEqual(EndpointSpec, spec.EndpointSpec);
});

test('renumbered: a gap in the slots → the high replica keeps its node under the free number', () => {
  const spec = specOf('db', { Mode: { Replicated: { Replicas: 2 } } }, 'data');
  assert.deepEqual(renumbered({ 2: 'a', 5: 'b' }, spec), { 1: 'b', 2: 'a' });
});

test('withHomes: a parked service without tasks → a place for each replica', () => {
  const parked = parkedSpec(JSON.stringify(specOf('db', {}, 'data{{.Task.Slot}}')), 'db');
  const services = [Service.create({ id: 'id', spec: serviceSpec.decode(JSON.parse(parked), '') })];
  const store = StoreSnapshot.create({
    services,
    nodes: ['a', 'b'].map((id) => Node.create({ id })),
  });
  const records = withHomes(store, { id: { 1: 'b', 3: 'a' } }).resources.map((one) =>
    replicaVolumes.of(one),
  );
  assert.deepEqual(
    records.map(({ places }) => [places[0]?.name, places[0]?.nodeId]),
    [
      ['data1', 'b'],
      ['data3', 'a'],
    ],
  );
});

test('restoredSpec: a ForceUpdate of 64 bits → another number that Docker takes', () => {
  const task = '{"RestartPolicy":{"Condition":"none"},"ForceUpdate":17989128890047888000}';
  const restored = restoredSpec(`{"TaskTemplate":${task},"Mode":{"Global":{}}}`);
  assert.match(restored, /"ForceUpdate":128890047888001}/);
});
