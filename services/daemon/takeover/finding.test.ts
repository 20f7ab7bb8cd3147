import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type FindingJson, findingJson, findingOf } from './finding.ts';

const plain = { kind: 'service', name: 'db', problem: 'p', remedy: 'r' } as const;

test('finding: each JSON form → is read and written again without a change', () => {
  const forms: FindingJson[] = [
    { ...plain, severity: 'differs' },
    { ...plain, severity: 'blocks', node: 'w1', nodeId: 'n1', blocksAllGroups: true },
    { ...plain, severity: 'differs', deletesData: true, harm: 'data' },
    { ...plain, severity: 'differs', atFinish: true, harm: 'unknown' },
  ];
  for (const json of forms) assert.deepEqual(findingJson(findingOf(json)), json);
});
