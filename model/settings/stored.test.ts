/** Older managers store any label. Each keeps the meaning that it has in version 0.2.0. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  Annotations,
  ContainerSpec,
  Node,
  NodeRole,
  NodeSpec,
  ServiceSpec,
  Task,
  TaskSpec,
} from '#proto/gen/swarm';
import { allowedBy } from '../host-access/policy.ts';
import { tagTrustOf } from '../images/tag-trust.ts';
import { hasAffinity } from '../network/affinity.ts';
import { rebalancePolicyOf } from '../scaling/rebalance.ts';
import { scalePolicyOf } from '../scaling/scale-policy.ts';
import { mayLeaveVolumes } from '../volumes/away.ts';
import type { Labels } from './table.ts';

function service(labels: Labels): ServiceSpec {
  const annotations = Annotations.create({ labels });
  return ServiceSpec.create({ annotations, replicated: { replicas: 5 } });
}

test('stored settings: an invalid word → the default; for image tags, ignored', () => {
  for (const value of ['', 'yes', 'Trusted', ' client', 'move ']) {
    assert.equal(hasAffinity(service({ 'shoal.affinity': value })), false);
    const container = ContainerSpec.create({ labels: { 'shoal.volumes.away': value } });
    const task = Task.create({ spec: TaskSpec.create({ container }) });
    assert.equal(mayLeaveVolumes(task, { 'shoal.volumes.away': 'move' }), false);
    const annotations = Annotations.create({ labels: { 'shoal.image-tags': value } });
    const node = Node.create({ role: NodeRole.MANAGER, spec: NodeSpec.create({ annotations }) });
    assert.equal(tagTrustOf(node), 'ignored');
  }
  assert.equal(tagTrustOf(Node.create({ role: NodeRole.MANAGER })), 'trusted');
  assert.equal(tagTrustOf(Node.create({ role: NodeRole.WORKER })), 'fallback');
});

test('stored settings: a policy with unknown words → its known words count', () => {
  const text = `later,${'devices,'.repeat(2_000)}\nprivileged ,`;
  assert.deepEqual(allowedBy({ 'shoal.allow': text }), ['privileged', 'devices']);
  assert.deepEqual(allowedBy(undefined), []);
});

test('stored settings: a misspelt name → its feature is off, and the others stay on', () => {
  const valid = { 'shoal.scale.max': '9', 'shoal.scale.cpu': '70%', 'shoal.rebalance': 'auto' };
  const features = (name: string): boolean[] => {
    const spec = service({ ...valid, [name]: '5' });
    return [scalePolicyOf(spec) !== undefined, rebalancePolicyOf(spec) !== undefined];
  };
  assert.deepEqual(features('shoal.scale.minn'), [false, true]);
  assert.deepEqual(features('shoal.scale'), [false, true]);
  assert.deepEqual(features('shoal.rebalance.dealy'), [true, false]);
  assert.deepEqual(features('shoal.scaled'), [true, true]);
});
