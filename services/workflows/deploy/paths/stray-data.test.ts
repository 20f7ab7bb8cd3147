import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NodeJson } from '#services/shared/api-types/cluster';
import type { NodeVolumeJson } from '#services/shared/api-types/node';
import type { ServiceSpecJson } from '#services/shared/api-types/specs';
import { apartVolumes } from './stray-data.ts';

const nodes = ['w1', 'w2'].map(
  (name) => ({ ID: name, Spec: {}, Status: {}, Description: { Hostname: name } }) as NodeJson,
);

function serviceWith(...volumes: readonly string[]): ServiceSpecJson {
  const Mounts = volumes.map((Source) => ({ Type: 'volume', Source, Target: `/${Source}` }));
  const Labels = { 'shoal.files.volumes': volumes.join() };
  return { Name: 'one', TaskTemplate: { ContainerSpec: { Image: 'a', Labels, Mounts } } };
}

function remediesFor(
  before: readonly string[],
  places: Readonly<Record<string, string>>,
): string[] {
  const volumes = Object.entries(places).map(
    ([Name, Hostname]) => ({ Name, Hostname }) as NodeVolumeJson,
  );
  const specs = { running: [serviceWith(...before)], wanted: [serviceWith('a', 'b')] };
  return apartVolumes({ ...specs, volumes, nodes, absent: [] }).map(({ Remedy }) => Remedy);
}

test('a service gains a volume of another node → that volume must come to its own', () => {
  assert.match(
    remediesFor(['b'], { a: 'w1', b: 'w2' }).join(),
    /^Run "shoal volume move a --to w2"/,
  );
});

test('the volume is on its node, is new, or was mounted before → no finding', () => {
  assert.deepEqual(remediesFor(['b'], { a: 'w2', b: 'w2' }), []);
  assert.deepEqual(remediesFor(['b'], { b: 'w2' }), []);
  assert.deepEqual(remediesFor(['a', 'b'], { a: 'w1', b: 'w2' }), []);
});
