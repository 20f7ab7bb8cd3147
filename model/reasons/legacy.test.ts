import assert from 'node:assert/strict';
import { test } from 'node:test';
import { adviceFor } from './advice.ts';
import { legacyTaskReason, legacyUpdateReason } from './legacy.ts';
import { type Reason, sentenceOf, updateMessageOf } from './sentences.ts';
import { statusFor } from './task.ts';

const reasons: readonly Reason[] = [
  { code: 'no-node' },
  { code: 'no-node', detail: 'insufficient resources on 1 node', oldTask: 'stopping' },
  { code: 'service-awaited', service: 'registry', detail: 'start' },
  { code: 'service-missing', service: 'db' },
  { code: 'service-result-unknown', service: 'db' },
  { code: 'service-cycle' },
  { code: 'evicted' },
  { code: 'node-unfit' },
  { code: 'not-listening' },
  { code: 'listens-elsewhere', detail: 'port 80 of its route: it listens on 8080' },
  { code: 'unhealthy', detail: 'No such image; only the task that it replaces is in the way' },
  { code: 'exited' },
  { code: 'out-of-memory' },
  { code: 'machine-stopped' },
  { code: 'killed' },
  { code: 'bad-command', detail: 'starting container failed: exec: "x": not found' },
  { code: 'port-taken', detail: 'Bind for 0.0.0.0:80 failed: port is already allocated' },
  { code: 'other', detail: 'bind source path does not exist: /srv/registry' },
];

test("legacy: an older leader has dropped a task's reason → its sentence gives the same", () => {
  for (const written of reasons) {
    const { err, reason } = statusFor(written);
    assert.deepEqual(statusFor(legacyTaskReason(err)).reason, reason, err);
  }
});

test("legacy: an older leader has dropped an update's reason → its message gives the same", () => {
  const summary = 'update rolled back due to failure or early termination of task t1: boom';
  for (const [wait, waitCode] of [
    ['', ''],
    ['waiting for task t2: waiting for service db to start', 'other'],
    [sentenceOf({ code: 'service-result-unknown', service: 'db' }), 'service-result-unknown'],
  ] as const) {
    for (const hasStoppedFirst of [true, false]) {
      const reason = { summary, failedTaskId: 't1', hasStoppedFirst, wait, waitCode };
      assert.deepEqual(legacyUpdateReason(updateMessageOf(reason)), reason);
    }
  }
});

test('legacy: a silent node may have the image → the advice is to wait for it, not to build', () => {
  const adviceOf = (err: string): string => adviceFor(legacyTaskReason(err).code) ?? '';
  for (const doubt of [
    'node m1 did not answer, and may have the image',
    'the leader did not answer, and another node may have the image',
  ]) {
    assert.match(adviceOf(`No such image: web; ${doubt}`), /when its node is back/);
  }
  assert.match(adviceOf('No such image: web'), /add --build/);
});
