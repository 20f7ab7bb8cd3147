import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RevisionJson } from '#services/shared/api-types/history';
import { withOutcomes } from './stable.ts';

test('outcomes: a daemon of version 0.6.0 names none → they follow from rollouts and releases', () => {
  const rows = [
    [{ Image: 'a:1' }, 'worked'],
    [{ Image: 'a:2', State: 'paused' }, 'failed'],
    [{ Image: 'a:2' }, 'failed'],
    [{ Image: 'a:1', State: 'superseded', Restored: 1 }, 'worked'],
    [{ Image: 'a:3', State: 'superseded', Release: { State: 'aborted', Step: 1 } }, 'aborted'],
    [{ Image: 'a:3', State: 'superseded' }, 'aborted'],
    [{ Image: 'a:4', State: 'superseded' }, 'unfinished'],
    [{ Image: 'a:5', State: 'updating' }, 'open'],
  ] as const;
  const revisions = rows.map(([fields], at) => ({ ...fields, Revision: at + 1 }) as RevisionJson);
  assert.deepEqual(
    withOutcomes(revisions).map(({ Outcome }) => Outcome),
    rows.map(([, outcome]) => outcome),
  );
});
