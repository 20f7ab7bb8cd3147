import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { stepUlimits } from './ulimits.ts';

const hard = { nofile: 20_000, nproc: Number.POSITIVE_INFINITY, core: 0 };

describe('ulimits of steps', () => {
  test('the daemon cannot raise its limits → buildah gets none above them', () => {
    const limits = stepUlimits([], { hard, ceilings: hard });
    assert.deepEqual(
      limits.map(({ name, soft, hard }) => `${name}=${soft}:${hard}`),
      ['nofile=20000:20000', 'nproc=4194304:4194304', 'core=0:0'],
    );
  });

  test('the client names a limit → it wins, unless the node does not allow it', () => {
    const wanted = { name: 'nofile', soft: 10, hard: 30_000 };
    assert.deepEqual(stepUlimits([wanted], { hard, ceilings: { nofile: 1e6 } })[0], wanted);
    assert.throws(() => stepUlimits([wanted], { hard, ceilings: hard }), /above what this node/);
  });
});
