import assert from 'node:assert/strict';
import { getPriority, setPriority } from 'node:os';
import { test } from 'node:test';
import { startDetached } from './detached.ts';
import { raisedNice, raiseOwnPriority } from './priority.ts';
import { programAt } from './programs.ts';
import { mustRun } from './run.ts';
import { smallJob } from './start.ts';

function mayRaise(): boolean {
  try {
    setPriority(-1);
    setPriority(0);
    return true;
  } catch {
    return false;
  }
}

test('priority: the daemon raises its own → servers get it, and no other program does', async (t) => {
  const before = getPriority();
  if (!mayRaise()) return t.skip('needs CAP_SYS_NICE');
  t.after(() => setPriority(before));
  const niceOfServer = async (isOrdinary: boolean): Promise<number> => {
    const pid = await startDetached(programAt('haproxy', 'sleep'), ['60'], { isOrdinary });
    t.after(() => process.kill(pid));
    return getPriority(pid);
  };
  setPriority(3);
  await raiseOwnPriority();
  assert.equal(getPriority(), 3);
  setPriority(0);
  await raiseOwnPriority();
  assert.deepEqual([getPriority(), await niceOfServer(false)], [raisedNice, raisedNice]);
  assert.deepEqual([Number(await mustRun(['nice'], smallJob)), await niceOfServer(true)], [0, 0]);
});
