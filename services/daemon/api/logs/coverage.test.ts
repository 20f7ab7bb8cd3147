import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createKeptService, createLogGap, LogGapReason } from '#proto/gen/shoal';
import { Node } from '#proto/gen/swarm';
import { coverageNotes } from './coverage.ts';

/** Nodes w1 and w2 have a gap up to one minute, and w3 up to two. */
function gapNotes(reason: LogGapReason): string[] {
  const surveys = [1, 1, 2].map((minutes, index) => {
    const gaps = [createLogGap({ reason, untilMs: minutes * 60_000 })];
    const services = [{ ...createKeptService({ name: 'web', gaps }), visibleSinceMs: 0 }];
    return { node: Node.create({ id: `w${index + 1}` }), services, upgradedAtMs: 0 };
  });
  const facts = { cluster: undefined, surveys, sinceMs: 0, nowMs: 180_000, listed: [] };
  return coverageNotes({ ...facts, hasArchive: false }).map(
    ({ data }) => /on .*Z/.exec(Buffer.from(data).toString())?.[0] ?? '',
  );
}

test('nodes lack lines up to different times → the latest time, but each own time of an erasure', () => {
  assert.deepEqual(gapNotes(LogGapReason.GAP_ROOM), ['on w1, w2, w3 before 1970-01-01T00:02:00Z']);
  assert.deepEqual(gapNotes(LogGapReason.GAP_ERASED), [
    'on w1, w2 before 1970-01-01T00:01:00Z',
    'on w3 before 1970-01-01T00:02:00Z',
  ]);
});
