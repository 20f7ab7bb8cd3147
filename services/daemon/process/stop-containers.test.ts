import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import type { ContainerInfo, ContainerState, Containers } from '#machine/runtime/types';
import { stopContainers } from './stop-containers.ts';

test('shutdown: running containers → stopped in parallel, each with its grace period up to the limit', async () => {
  const states: Record<string, ContainerState> = {
    database: 'running',
    web: 'running',
    plain: 'paused',
    broken: 'running',
    ended: 'exited',
  };
  const graces: Record<string, number> = { database: 600_000, web: 2_000 };
  const stopped = new Map<string, number>();
  const containers: Pick<Containers, 'list' | 'stop'> = {
    list: async () => Object.entries(states).map(([id, state]) => ({ id, state }) as ContainerInfo),
    stop: async (id, graceMs) => {
      stopped.set(id, graceMs);
      if (id === 'broken') throw new ShoalError('unavailable', 'the runtime does not answer');
      // All stop requests are sent before the first container has stopped.
      await new Promise((resolve) => setImmediate(resolve));
      assert.equal(stopped.size, 4);
      return { code: 0 } as Awaited<ReturnType<Containers['stop']>>;
    },
  };
  const runtime = { containers: containers as Containers };
  const options = { limitMs: 90_000, graceMs: (id: string) => graces[id] };
  await stopContainers(options, { runtime, log: nullLogger });
  assert.deepEqual(Object.fromEntries(stopped), {
    database: 90_000,
    web: 2_000,
    plain: 10_000,
    broken: 10_000,
  });
});
