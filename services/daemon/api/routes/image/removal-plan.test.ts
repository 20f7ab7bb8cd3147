import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import type { ContainerState } from '#machine/runtime/types';
import { makeContainer, makeImage } from '../../testing/objects.ts';
import { planRemoval, type RemovalPlan } from './removal-plan.ts';
import { containersByImage } from './users.ts';

const [a1, a2, b1] = ['r.io/a:1', 'r.io/a:2', 'r.io/b:1'];
const pinned = `r.io/a@sha256:${'a'.repeat(64)}`;
const id = 'bbbbbbbb';

function plan(
  wanted: string,
  names: readonly string[],
  state?: ContainerState,
  force = false,
): RemovalPlan {
  const records = names.map((name) => makeImage(name));
  const users = state === undefined ? [] : [{ ...makeContainer('c', 'web'), state }];
  return planRemoval({ wanted, force, records, users, found: must(records[0], 'a record') });
}

test('rmi: the last tag of a repository → its digests go, too', () => {
  assert.deepEqual(plan(a1, [a1, pinned, b1]).names, [a1, pinned]);
  assert.deepEqual(plan(a1, [a1, pinned, a2]).names, [a1]);
});

test('rmi: a container uses the image → only its last name needs force', () => {
  assert.deepEqual(plan(a1, [a1, b1], 'running').names, [a1]);
  assert.throws(() => plan(a1, [a1, pinned], 'exited'), /must be forced.*web/);
  assert.throws(() => plan(id, [a1], 'exited'), /must be forced/);
  assert.equal(plan(a1, [a1], 'exited', true).keepsImage, false);
});

test('rmi: the container runs or is paused → the image stays, even with force', () => {
  for (const state of ['running', 'paused'] as const) {
    assert.deepEqual(plan(a1, [a1], state, true), { names: [a1], keepsImage: true });
    assert.throws(() => plan(id, [a1], state, true), /cannot be forced/);
  }
});

test('users: the tag has moved → the container still uses its old image', () => {
  const container = { ...makeContainer('c', 'web'), image: a1, imageId: 'old' };
  assert.deepEqual([...containersByImage([container], [makeImage(a1)]).keys()], ['old']);
});
