import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Annotations, Cluster, ClusterSpec, ContainerSpec, Task, TaskSpec } from '#proto/gen/swarm';
import { oneOffLabels } from '../service/one-off.ts';
import { getsOwnUserns, isPrivate, needsOwnUserns } from './mode.ts';

function clusterOf(mode: string): Cluster {
  const annotations = Annotations.create({ labels: { 'shoal.default-userns': mode } });
  const spec = ClusterSpec.create({ annotations });
  return Cluster.create({ spec, hostUsernsServiceIds: ['kept'] });
}

function specOf(label?: string): TaskSpec {
  const labels = label === undefined ? {} : { 'shoal.userns': label };
  return TaskSpec.create({ container: ContainerSpec.create({ labels }) });
}

function oneOff(serviceId: string, targetTaskId: string, label?: string): Task {
  const labels = oneOffLabels({ serviceId, targetTaskId, actor: '', columns: 0, rows: 0 });
  return Task.create({ annotations: Annotations.create({ labels }), spec: specOf(label) });
}

test('userns mode: the label decides, else the default; a mistyped label protects', () => {
  const cases: readonly (readonly [string | undefined, string, string, boolean])[] = [
    [undefined, 'host', 'web', false],
    [undefined, 'private', 'web', true],
    [undefined, 'private', 'kept', false],
    ['', 'private', 'web', true],
    ['', 'private', 'kept', false],
    ['host', 'private', 'web', false],
    ['private', 'host', 'web', true],
    ['private', 'private', 'kept', true],
    ['hots', 'host', 'web', true],
  ];
  for (const [label, mode, id, expected] of cases)
    assert.equal(isPrivate(specOf(label), id, clusterOf(mode)), expected, `${label} ${mode} ${id}`);
});

test('userns mode: service run → as its service; service debug and attachments → none of their own', () => {
  const cluster = clusterOf('private');
  assert.equal(getsOwnUserns(oneOff('web', ''), cluster), true);
  assert.equal(getsOwnUserns(oneOff('kept', ''), cluster), false);
  assert.equal(getsOwnUserns(oneOff('web', 't', 'private'), cluster), false);
  assert.equal(getsOwnUserns(Task.create({ spec: TaskSpec.create() }), cluster), false);
});

test("userns mode: on the node → the leader's mark or the label is enough", () => {
  assert.equal(needsOwnUserns(Task.create({ spec: specOf(), hasOwnUserns: true })), true);
  assert.equal(needsOwnUserns(Task.create({ spec: specOf('private') })), true);
  assert.equal(needsOwnUserns(Task.create({ spec: specOf() })), false);
});
