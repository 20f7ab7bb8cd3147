import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tagFindings } from './tags.ts';
import { inventory, service } from './testing/docker-swarm.ts';

/** The nodes n0, n1, … have `app:latest` with these ids. */
function problems(image: string, ...ids: readonly string[]): string[] {
  const inventories = ids.map((id, index) =>
    inventory(`n${index}`, { images: [{ id, references: ['app:latest'], bytes: 1 }] }),
  );
  const services = [service('app', { container: { image } })];
  return tagFindings(services, inventories).map(({ Text }) => Text);
}

test('check: a tag is another image on one node → named with ids and nodes, unless pinned', () => {
  assert.deepEqual(problems('docker.io/library/app', 'sha256:a', 'sha256:b', 'sha256:b'), [
    'Its tag docker.io/library/app is not the same image on all nodes: a on n0; b on n1, n2',
  ]);
  assert.deepEqual(problems('app:latest', 'sha256:a', 'sha256:a'), []);
  assert.deepEqual(problems('app:latest@sha256:c', 'sha256:a', 'sha256:b'), []);
});
