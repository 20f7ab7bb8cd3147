import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import type { DeploymentJson } from '#services/shared/api-types/deployments';
import type { RevisionJson } from '#services/shared/api-types/history';
import { runs } from '#test/support/runs';
import {
  deploymentsOf,
  nextNumber,
  returnOf,
  type ServiceHistory,
  usualTarget,
} from './deployments.ts';

interface History extends ServiceHistory {
  readonly revisions: RevisionJson[];
}

function addRevision({ revisions }: History, atMs: number, more: Partial<RevisionJson>): void {
  revisions.push({
    Revision: revisions.length + 1,
    Current: false,
    CreatedAt: new Date(atMs).toISOString(),
    Actor: 'user:ann',
    Cause: revisions.length === 0 ? 'create' : 'update',
    Image: '',
    Changes: [{ Field: 'Image', Kind: 'changed' }],
    ...more,
  });
}

const historiesOf = (...names: readonly string[]): History[] =>
  names.map((name) => ({ name, revisions: [] }));
const markOf = (number: number): Partial<RevisionJson> => ({
  Deployment: { Number: number, Removed: [] },
});

const steps = fc.array(
  fc.record({ isMarked: fc.boolean(), changed: fc.subarray([0, 1, 2], { minLength: 1 }) }),
  { minLength: 1, maxLength: 12 },
);

test('deployments by any client, old revisions dropped → a number restores its state, or is refused', async () => {
  const property = fc.property(steps, fc.integer({ min: 1, max: 12 }), (all, keptMax) => {
    const histories = historiesOf('a', 'b', 'c');
    const trimmed = (): ServiceHistory[] =>
      histories.map(({ name, revisions }) => ({ name, revisions: revisions.slice(-keptMax) }));
    /** The revisions of the services after each deployment, by its time. */
    const states = new Map<string | undefined, number[]>();
    for (const [at, { isMarked, changed }] of all.entries()) {
      const mark = isMarked ? markOf(nextNumber(deploymentsOf(trimmed()))) : {};
      const atMs = (at + 1) * 60_000;
      for (const index of changed) addRevision(must(histories[index], 'one of three'), atMs, mark);
      states.set(
        new Date(atMs).toISOString(),
        histories.map(({ revisions }) => revisions.length),
      );
    }
    const kept = trimmed();
    const deployments = deploymentsOf(kept);
    const numbers = deployments.flatMap(({ number }) => number ?? []);
    assert.deepEqual(
      numbers,
      [...new Set(numbers)].sort((a, b) => a - b),
    );
    for (const [at, { number, mark, changes }] of deployments.entries()) {
      if (mark !== undefined) assert.equal(number, mark.Number);
      const state = must(states.get(changes[0]?.revision.CreatedAt), 'a step has made it');
      for (const [index, history] of kept.entries()) {
        const found = returnOf(history, deployments.slice(0, at + 1), deployments.slice(at + 1));
        const [wanted = 0, oldest = 0] = [state[index], history.revisions[0]?.Revision];
        if (found.kind === 'changed') assert.equal(found.revision, wanted);
        else if (found.kind === 'added') assert.equal(wanted, 0);
        else if (found.kind === 'dropped') assert.ok(wanted < oldest);
        else assert.equal(history.revisions.at(-1)?.Revision ?? 0, wanted);
      }
    }
  });
  await fc.assert(property, { seed: 1, numRuns: runs(300) });
});

test("a leader's clock is behind → marks still give the order", () => {
  const [a, b] = historiesOf('a', 'b') as [History, History];
  addRevision(a, 90_000, markOf(1));
  addRevision(b, 1_000, markOf(2));
  const order = deploymentsOf([a, b]).map(({ number, changes }) => `${number} ${changes[0]?.name}`);
  assert.deepEqual(order, ['1 a', '2 b']);
});

test('one service was rolled back automatically → no deployment; the target is the one before', () => {
  const [a] = historiesOf('a') as [History];
  addRevision(a, 1_000, markOf(1));
  addRevision(a, 2_000, markOf(2));
  addRevision(a, 3_000, { Cause: 'auto-rollback' });
  const deployments = deploymentsOf([a]);
  assert.deepEqual([deployments.length, usualTarget(deployments, [a])], [2, 1]);
  addRevision(a, 4_000, markOf(3));
  const all = deploymentsOf([a]);
  const found = returnOf(a, all.slice(0, 2), all.slice(2));
  assert.deepEqual(found, { kind: 'changed', revision: 3, keepsReplicas: true });
});

test('a renaming was interrupted and repeated → a rollback returns to the time before both', () => {
  const site: History = { name: 'site', revisions: [] };
  const record = (number: number, ...removed: string[]): DeploymentJson => ({
    Number: number,
    Actor: 'user:ann',
    CreatedAt: new Date(number).toISOString(),
    State: number === 2 ? 'interrupted' : 'succeeded',
    Changes: [],
    Removed: removed.map((Name) => ({ ID: Name, Name })),
  });
  for (const number of [2, 3])
    addRevision(site, number, { Deployment: { Number: number, Removed: ['web'] } });
  assert.equal(
    usualTarget(deploymentsOf([site], [record(1), record(2), record(3, 'web')]), [site]),
    1,
  );
  assert.equal(
    usualTarget(deploymentsOf([site], [record(1), record(2, 'web'), record(3)]), [site]),
    2,
  );
});

test('a new leader has finished a commit under a second number → a rollback goes to the commit before', () => {
  const [web = assert.fail()] = historiesOf('web');
  const results = [
    ['a', 'succeeded'],
    ['b', 'interrupted'],
    ['b', 'succeeded'],
  ] as const;
  const records = results.map(([Commit, State], at): DeploymentJson => {
    addRevision(web, at * 60_000, markOf(at + 1));
    return {
      Number: at + 1,
      Actor: 'git:local:m1',
      CreatedAt: '',
      Commit,
      State,
      Changes: [],
      Removed: [],
    };
  });
  assert.equal(usualTarget(deploymentsOf([web], records), [web]), 1);
});

test('a service was scaled to 0 by hand before a deployment → its rollback keeps the replicas', () => {
  const [web = assert.fail()] = historiesOf('web');
  const scaled = (New: string): Partial<RevisionJson> => ({
    Changes: [{ Field: 'Replicas', Kind: 'changed', New }],
  });
  for (const [at, more] of [markOf(1), scaled('0'), { ...markOf(2), ...scaled('2') }].entries())
    addRevision(web, at * 60_000, more);
  const all = deploymentsOf([web]);
  assert.deepEqual(returnOf(web, all.slice(0, 1), all.slice(1)), {
    kind: 'changed',
    revision: 2,
    keepsReplicas: true,
  });
});
