import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  Annotations,
  ContainerSpec,
  Mount,
  MountType,
  ServiceSpec,
  TaskSpec,
} from '#proto/gen/swarm';
import { droppedKeptWarnings, keptVolumeName } from './kept.ts';

function specWith(...sources: string[]): ServiceSpec {
  const mounts = sources.map((source) =>
    Mount.create({ type: MountType.VOLUME, source, target: '/data' }),
  );
  const task = TaskSpec.create({ container: ContainerSpec.create({ mounts }) });
  return ServiceSpec.create({ annotations: Annotations.create({ name: 'db' }), task });
}

test('an update drops a mount → a warning only for a volume that a takeover has kept', () => {
  const kept = keptVolumeName('db', '/data', '{{.Task.Slot}}');
  assert.match(
    droppedKeptWarnings(specWith(), specWith(kept)).join(),
    /without the data at \/data/,
  );
  assert.deepEqual(droppedKeptWarnings(specWith(kept), specWith(kept)), []);
  assert.deepEqual(droppedKeptWarnings(specWith(), specWith('db-data')), []);
});
