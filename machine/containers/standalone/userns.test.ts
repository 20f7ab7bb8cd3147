import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inWorld } from './testing/world.ts';
import type { StandaloneRequest } from './types.ts';

test("userns: a container → its own choice, else the swarm's default", () =>
  inWorld(async (world) => {
    const hasIds = async (changes: Partial<StandaloneRequest>): Promise<boolean> => {
      const info = await world.runtime.containers.inspect(
        await world.run({ name: '', ...changes }),
      );
      return info?.request.firstId !== undefined;
    };
    assert.deepEqual([await hasIds({}), await hasIds({ userns: 'private' })], [false, true]);
    world.defaultUserns.isPrivate = true;
    assert.deepEqual([await hasIds({}), await hasIds({ userns: 'host' })], [true, false]);
  }));

test('userns: a container that could not work in one → refused, and nothing is made', () =>
  inWorld(async (world) => {
    world.defaultUserns.isPrivate = true;
    const bind = { type: 'bind', source: '/srv', target: '/srv', options: [] } as const;
    const cases: readonly (readonly [Partial<StandaloneRequest>, RegExp])[] = [
      [{ access: { isPrivileged: true } }, /it is privileged.*shoal\.userns=host/],
      [{ access: { namespaces: { pid: 'host' } } }, /shares its pid namespace/],
      [{ borrowedMounts: [bind] }, /\/srv is not read-only/],
      [{ user: '65536' }, /is above 65535/],
    ];
    for (const [changes, reason] of cases) await assert.rejects(world.create(changes), reason);
    assert.deepEqual(await world.runtime.containers.list(), []);
  }));
