import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import type { Runtime } from '../runtime/types.ts';
import { type ExecRequest, Execs, execsBytesMax } from './execs.ts';

const request: ExecRequest = {
  command: ['x'.repeat(execsBytesMax / 3)],
  ...{ env: [], workingDirectory: '', user: '', detachKeys: '', size: undefined },
  ...{ hasTerminal: false, isPrivileged: false },
  streams: { stdin: false, stdout: false, stderr: false },
};

test('execs: large commands → refused when they fill the limit; ended ones make room', async () => {
  const deps = { clock: new FakeClock(), random: seededRandom(1), log: nullLogger };
  const execs = new Execs({ ...deps, runtime: {} as Runtime });
  const create = (): string =>
    execs.create({ nodeId: 'n' }, request, () => Promise.reject(new Error('no such program')));
  const [first, second] = [create(), create()];
  assert.throws(create, { code: 'resource_exhausted' });
  await assert.rejects(execs.start(first, { pid: 1, uid: 0 }), /no such program/);
  create();
  assert.throws(() => execs.get(first), { code: 'not_found' });
  assert.equal(execs.get(second).state, 'created');
});
